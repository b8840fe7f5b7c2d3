# Restores the newest backup of the schedule my-etcd-nightly into a new cluster. See docs/how-to/restore.md.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdRestore
metadata:
  name: my-etcd-restored
spec:
  backupName: my-etcd-nightly
  clusterName: my-etcd-restored
  restoreType: New
  clusterTemplate:
    size: 3
    storage:
      size: 10Gi
