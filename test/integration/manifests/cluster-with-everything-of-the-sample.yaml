# A version without the "v" prefix, all four TLS switches, and requests and limits.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcdcluster-sample
  labels:
    app.kubernetes.io/name: some-operator
spec:
  size: 3
  version: "3.5.9"
  repository: quay.io/coreos/etcd
  storage:
    size: 10Gi
  security:
    tls:
      enabled: true
      clientTLSEnabled: true
      peerTLSEnabled: true
      autoTLS: true
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      cpu: 1000m
      memory: 1Gi
