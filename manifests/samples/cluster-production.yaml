# A production cluster: five members on separate nodes and spread across zones, with TLS, authentication, nightly
# defragmentation and continuous backup. See docs/install/production-checklist.md.
#
# Before you apply this file:
#
# 1. Set the StorageClass, the S3 bucket and the region to your own.
# 2. Give the operator access to Secrets in this namespace, for example with the chart value `certificateNamespaces`.
# 3. Create the credentials for the bucket:
#
#      kubectl create secret generic s3-credentials --from-literal=accessKey=... --from-literal=secretKey=...
#
# When the cluster is ready, take a backup and check the installation:
#
#   kubectl etcd backup etcd-production
#   kubectl etcd doctor etcd-production
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-production
spec:
  size: 5
  version: v3.6.16
  storage:
    size: 50Gi
    # Use low-latency disks, because each write waits for the disks of a quorum. The class must allow volume expansion.
    storageClassName: fast-ssd
    retentionPolicy:
      whenDeleted: Retain
      whenScaled: Retain
  # The memory limit is 1.5 times `etcd.quotaBackendBytes`, so that a full database fits in memory. Change both together.
  resources:
    requests:
      cpu: '1'
      memory: 12Gi
    limits:
      memory: 12Gi
  etcd:
    quotaBackendBytes: 8Gi
    autoCompactionMode: periodic
    autoCompactionRetention: 1h
  security:
    networkPolicy: true
    tls:
      enabled: true
      autoTLS: true
    auth:
      enabled: true
      users:
        # Authenticates with the client certificate in the Secret etcd-production-user-app-tls.
        - name: app
          roles: [app]
      roles:
        - name: app
          permissions:
            - access: ReadWrite
              key: /app/
              prefix: true
  podTemplate:
    priorityClassName: system-cluster-critical
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                etcd.etcd.io/cluster: etcd-production
    topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
        labelSelector:
          matchLabels:
            etcd.etcd.io/cluster: etcd-production
  maintenance:
    defrag:
      schedule: 30 2 * * *
      freeRatio: 0.4
---
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdBackup
metadata:
  name: etcd-production-nightly
spec:
  clusterName: etcd-production
  schedule: 0 1 * * *
  storageType: S3
  s3:
    bucket: etcd-backups
    region: eu-central-1
    path: etcd-production
    credentialsSecret:
      name: s3-credentials
  compression: true
  # Stores every change between the nightly backups, for point-in-time recovery (PITR).
  continuous:
    maxLag: 10s
  retentionPolicy:
    maxAge: 30d
  # A weekly restore test verifies that the newest backup can be restored.
  drill:
    schedule: 0 4 * * 0
