# A typical first example, with the fields that most users set.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: my-etcd
  namespace: default
spec:
  size: 3
  version: v3.5.21
  repository: quay.io/coreos/etcd
  storage:
    size: 10Gi
    storageClassName: fast-ssd
  security:
    tls:
      enabled: true
      autoTLS: true
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      cpu: 500m
      memory: 512Mi
