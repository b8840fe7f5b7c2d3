# A cluster with the most commonly used settings, without TLS. For production, see cluster-production.yaml.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: my-etcd
spec:
  size: 3
  version: v3.6.16
  repository: quay.io/coreos/etcd
  storage:
    size: 10Gi
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      cpu: 500m
      memory: 512Mi
  etcd:
    autoCompactionRetention: 1h
