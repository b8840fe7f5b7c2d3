# A nightly backup to an S3 bucket, kept for 30 days, with continuous backup for point-in-time recovery (PITR).
# See docs/how-to/backup.md.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdBackup
metadata:
  name: my-etcd-nightly
spec:
  clusterName: my-etcd
  storageType: S3
  schedule: 0 2 * * *
  s3:
    bucket: etcd-backups
    region: eu-central-1
    path: my-etcd
    accessKeySecret: s3-credentials
    secretKeySecret: s3-credentials
  retentionPolicy:
    maxBackups: 30
    maxAge: 30d
  compression: true
  continuous:
    maxLag: 10s
