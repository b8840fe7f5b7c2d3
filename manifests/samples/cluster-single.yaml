# A single-member cluster for development. It is unavailable while its Pod is down. You can set `size: 3` at any time.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-single
spec:
  etcd:
    autoCompactionRetention: 1h
  size: 1
  storage:
    size: 1Gi
    retentionPolicy:
      whenDeleted: Delete
