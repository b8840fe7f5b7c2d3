# A nightly backup to a bucket, retained for a month, with both keys in one Secret.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdBackup
metadata:
  name: etcdbackup-sample
spec:
  clusterName: etcdcluster-sample
  storageType: S3
  schedule: "0 2 * * *"
  s3:
    bucket: etcd-backups
    region: us-west-2
    path: /backups/etcd
    accessKeySecret: s3-credentials
    secretKeySecret: s3-credentials
  retentionPolicy:
    maxBackups: 30
    maxAge: "30d"
  compression: true
