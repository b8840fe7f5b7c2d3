# A cluster template that enables TLS and sets no other TLS field.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-sample
spec:
  backupName: etcdbackup-sample
  clusterName: etcdcluster-restored
  restoreType: New
  clusterTemplate:
    size: 3
    version: "3.5.9"
    repository: quay.io/coreos/etcd
    storage:
      size: 10Gi
    security:
      tls:
        enabled: true
        autoTLS: true
    resources:
      requests:
        cpu: 100m
        memory: 128Mi
      limits:
        cpu: 1000m
        memory: 1Gi
