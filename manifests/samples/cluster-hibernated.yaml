# A hibernated cluster. It runs no Pods, and keeps its data and membership. To resume the cluster, set `size` to 1 or more.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-hibernated
spec:
  etcd:
    autoCompactionRetention: 1h
  size: 0
  storage:
    size: 10Gi
