# Generated from scripts/etcd-chart/values by `make manifests`; do not edit.

# The number of members. 0 stops the cluster and keeps its data.
replicaCount: 3

# The etcd version. The default is the version in `image.tag`, or else 3.6.16.
version: ""

# The etcd image. The program `etcd` must be on its PATH, with `etcdutl` in the same directory.
image:
  # Replaces the registry in `repository`.
  registry: ""
  # The repository of the image.
  repository: quay.io/coreos/etcd
  # The tag. The default is `v` followed by `version`.
  tag: ""
  # A digest to use instead of the tag.
  digest: ""
  # The pull policy.
  pullPolicy: IfNotPresent
  # The names of the image pull Secrets for all Pods.
  pullSecrets: []
  # Whether to set `logLevel` to `debug`.
  debug: false

# The sidecar that manages each member. The Jobs use the same image.
agent:
  # The quorate image.
  image:
    # The repository of the image.
    repository: quorate
    # The tag. The default is the version of the chart.
    tag: ""
    # A digest to use instead of the tag.
    digest: ""
    # The pull policy.
    pullPolicy: IfNotPresent
  # Replaces the default resources of the agent.
  resources: {}

# Replaces the default resources of etcd: requests of 100m and 128Mi, and limits of 1000m and 1Gi.
resources: {}

# One of Bitnami’s sizes for etcd, if `resources` is empty. `none` sets no requests or limits.
resourcesPreset: ""

# The mode of automatic compaction.
autoCompactionMode: periodic

# How much key history to keep: a duration, or a number of revisions. An empty string disables compaction.
autoCompactionRetention: 1h

# The log level of etcd. The default is `info`.
logLevel: ""

# The variable `GOMAXPROCS` of etcd.
maxProcs: ""

# etcd flags by name, such as `quota-backend-bytes`. Flags that the agent manages are rejected.
extraArgs: {}

# Variables for the etcd container. `ETCD_*` variables are treated as `extraArgs`.
extraEnvVars: []

# The volumes of the members. These values cannot change after the installation.
persistence:
  # If false, each member stores its data in an `emptyDir` volume, which is deleted with the Pod.
  enabled: true
  # The size of each volume.
  size: 8Gi
  # The StorageClass. The default is that of the Kubernetes cluster, and `-` means none.
  storageClass: ""
  # The access modes of the PVCs.
  accessModes:
    - ReadWriteOnce
  # A selector for existing PersistentVolumes.
  selector: {}
  # Labels for the PVCs.
  labels: {}
  # Annotations for the PVCs.
  annotations: {}

# Whether Kubernetes deletes the PVCs.
persistentVolumeClaimRetentionPolicy:
  # If false, the PVCs are always kept.
  enabled: false
  # `Delete` deletes the data with the release.
  whenDeleted: Retain
  # `Delete` deletes the PVCs of the members that a scale-down removes.
  whenScaled: Retain

# Skips the checks of images and certificates, and allows an upgrade that could lose the quorum.
skipHealthChecks: false

# etcd authentication.
auth:
  # The root user. The chart leaves other users and roles alone.
  rbac:
    # Whether to enable authentication. Without `tls.enabled`, clients send the password unencrypted.
    create: true
    # If false, the chart refuses to run without authentication.
    allowNoneAuthentication: true
    # The password. By default, a password is generated once and stored in the Secret `NAME`.
    rootPassword: ""
    # A Secret of yours that has the password. It takes precedence over `rootPassword`.
    existingSecret: ""
    # The key of the password. The default is `etcd-root-password`.
    existingSecretPasswordKey: ""
  # The tokens of clients that use a password. JWTs stay valid when members restart.
  token:
    # If false, the members issue simple tokens.
    enabled: true
    # `simple` or `jwt`. The default is `jwt` if `signMethod`, `ttl` or `privateKey.existingSecret` is set, or
    # if Helm finds the Secret `NAME-jwt-token`.
    type: ""
    # The key that signs JWTs.
    privateKey:
      # A Secret of yours that has the key. By default, a key is generated once and stored in the Secret
      # `NAME-jwt-token`.
      existingSecret: ""
      # The entry of the Secret.
      filename: jwt-token.pem
    # The signing method of JWTs. The default is `RS256`.
    signMethod: ""
    # How long a JWT is valid. The default is `10m`.
    ttl: ""
  # Bitnami’s TLS for the client port. These values exist only because parent charts read them.
  client:
    # Not supported. For a new release, set `tls.enabled` and `tls.existingSecret`. A running release with TLS
    # needs a live migration to an EtcdCluster (docs/how-to/migrating.md).
    secureTransport: false
    # Has no effect. It belongs to `auth.client.secureTransport`.
    useAutoTLS: false
    # Has no effect. It belongs to `auth.client.secureTransport`.
    enableAuthentication: false
    # Has no effect. It belongs to `auth.client.secureTransport`.
    existingSecret: ""
    # Has no effect. It belongs to `auth.client.secureTransport`.
    certFilename: cert.pem
    # Has no effect. It belongs to `auth.client.secureTransport`.
    certKeyFilename: key.pem
    # Has no effect. It belongs to `auth.client.secureTransport`.
    caFilename: ""
  # Bitnami’s TLS for the peer port. These values exist only because parent charts read them.
  peer:
    # Not supported. For a new release, set `tls.enabled` and `tls.existingSecret`. A running release with TLS
    # needs a live migration to an EtcdCluster (docs/how-to/migrating.md).
    secureTransport: false
    # Has no effect. It belongs to `auth.peer.secureTransport`.
    useAutoTLS: false
    # Has no effect. It belongs to `auth.peer.secureTransport`.
    enableAuthentication: false
    # Has no effect. It belongs to `auth.peer.secureTransport`.
    existingSecret: ""
    # Has no effect. It belongs to `auth.peer.secureTransport`.
    certFilename: cert.pem
    # Has no effect. It belongs to `auth.peer.secureTransport`.
    certKeyFilename: key.pem
    # Has no effect. It belongs to `auth.peer.secureTransport`.
    caFilename: ""

# In a Bitnami image, whether scripts find the root password in `ETCD_ROOT_PASSWORD_FILE` as well as in
# `ETCD_ROOT_PASSWORD`.
usePasswordFiles: true

# Mutual TLS for clients and members. Only `extraSANs` can change after the installation.
tls:
  # Whether to use TLS, which cannot change after the installation. By default, the chart generates a CA and
  # certificates that are valid for ten years.
  enabled: false
  # A Secret with the server certificate (`tls.crt`, `tls.key` and `ca.crt`). It must be valid for
  # `*.NAME-headless.NAMESPACE.svc.DOMAIN`.
  existingSecret: ""
  # The `name`, `kind` and `group` of a cert-manager issuer for all certificates. The issuer must provide
  # `ca.crt`.
  issuerRef: {}
  # Additional DNS names and IP addresses for the server certificate.
  extraSANs: []

# The Secret `NAME-connection`.
connectionSecret:
  # Other key names, as in `spec.connectionSecret.keys` of an EtcdCluster.
  keys: {}

# NetworkPolicies that allow the connections of the members and the Jobs, and close the peer and agent ports
# to other Pods.
networkPolicy:
  # Whether to create the NetworkPolicies.
  enabled: true
  # If false, only Pods with the label `NAME-client: "true"` can reach the client port.
  allowExternal: true
  # The labels of namespaces that can also reach the client port.
  ingressNSMatchLabels: {}
  # The labels that Pods in those namespaces must have.
  ingressNSPodMatchLabels: {}
  # Additional ingress rules.
  extraIngress: []
  # If true, members can connect to any destination. If false, they can reach only each other, the Jobs, DNS,
  # and the usual ports of the Kubernetes API (443, 6443 and 8443).
  allowExternalEgress: true
  # Additional egress rules, if `allowExternalEgress` is false.
  extraEgress: []

# Scheduled backups. Set one of `s3`, `gcs`, `azure` and `local`.
backup:
  # A cron expression. If empty, no backups are taken.
  schedule: ""
  # The time zone of the schedule.
  timeZone: Etc/UTC
  # An S3 store: `bucket`, `region`, `endpoint`, `path`, `forcePathStyle`, `serverSideEncryption`, `kmsKeyID`.
  s3: {}
  # A GCS store: `bucket`, `path`, `endpoint`, `kmsKeyName`.
  gcs: {}
  # An Azure store: `account`, `container`, `path`, `endpoint`, `encryptionScope`.
  azure: {}
  # A store on an existing PVC: `claimName`, `path`.
  local: {}
  # The Secret with the credentials for the store.
  credentialsSecret: ""
  # The key names in that Secret, if they are not the defaults of an EtcdBackup, such as `accessKey: id`.
  credentialsKeys: {}
  # An existing ServiceAccount with a cloud identity, to use instead of a Secret.
  serviceAccountName: ""
  # The Secret with the `ca.crt` of an S3 endpoint.
  caSecret: ""
  # The Secret with the encryption key in `key`. If empty, backups are not encrypted.
  encryptionKeySecret: ""
  # Whether to compress backups.
  compression: true
  # How many backups to keep. 0 means no limit.
  maxBackups: 14
  # How long to keep backups, such as `720h`. If empty, there is no limit.
  maxAge: ""

# A restore, which replaces all data.
restore:
  # A name of your choice. Setting it starts the restore, and each name runs only once.
  name: ""
  # A file, or a directory that ends with `/`, in the backup store. The default is the newest backup of this
  # release.
  path: ""
  # The restore does not start after this time (RFC 3339). Set it if the values are kept in Git.
  notAfter: ""
  # Restores the newest backup at or before this time (RFC 3339).
  time: ""
  # The ID of the backup history, if the directory has several.
  history: ""
  # Recovers from quorum loss with the data of this member, or of the most recent member if set to `Newest`.
  survivor: ""

# Bitnami’s values for backups to a PVC, as an alternative to `backup`.
disasterRecovery:
  # Whether to take these backups. Only `restore.name` restores one; the chart never does so automatically.
  enabled: false
  # The CronJob `NAME-backup`.
  cronjob:
    # A cron expression.
    schedule: "*/30 * * * *"
    # How many backups to keep.
    snapshotHistoryLimit: 1
    # The directory of the backups, where `/snapshots` is the root of the PVC.
    snapshotsDir: /snapshots
    # How many successful Jobs to keep.
    historyLimit: 1
    # Labels for the Pods of this Job.
    podLabels: {}
    # Annotations for the Pods of this Job.
    podAnnotations: {}
    # Replaces `nodeSelector` for this Job.
    nodeSelector: {}
    # Replaces `tolerations` for this Job.
    tolerations: []
  # The PVC for the backups.
  pvc:
    # A PVC of yours. By default, the chart creates `NAME-snapshotter`, and never deletes it.
    existingClaim: ""
    # The size of `NAME-snapshotter`.
    size: 2Gi
    # Its StorageClass, which must support `ReadWriteMany`.
    storageClassName: nfs
    # A directory of the PVC to use as its root.
    subPath: ""

# Bitnami’s restore into a new release.
startFromSnapshot:
  # The default of `disasterRecovery.pvc.existingClaim`.
  existingClaim: ""

# Scheduled defragmentation of one member at a time.
defrag:
  # Whether to defragment.
  enabled: false
  # The CronJob `NAME-defrag`.
  cronjob:
    # A cron expression.
    schedule: 0 0 * * *
    # Whether to suspend the schedule.
    suspend: false
    # How many successful Jobs to keep.
    successfulJobsHistoryLimit: 1
    # How many failed Jobs to keep.
    failedJobsHistoryLimit: 1
    # Labels for the CronJob.
    labels: {}
    # Annotations for the CronJob.
    annotations: {}
    # Labels for the Pods of this Job.
    podLabels: {}
    # Annotations for the Pods of this Job.
    podAnnotations: {}
    # Replaces `nodeSelector` for this Job.
    nodeSelector: {}
    # Replaces `tolerations` for this Job.
    tolerations: []

# The Pods of the Jobs.
jobs:
  # Replaces the default resources of the main container. The small containers of a restore take the requests
  # and limits that they lack from here.
  resources: {}
  # The source of the volume in which a restore prepares the data, such as `ephemeral` or
  # `persistentVolumeClaim`. It needs twice the size of the database. The default is an `emptyDir`.
  workVolume: {}
  # Environment variables, such as `HTTPS_PROXY` for the backup store.
  env: []
  # Labels for these Pods.
  podLabels: {}
  # Annotations for these Pods, for example to disable the sidecar of a service mesh.
  podAnnotations: {}

# Bitnami’s name for the hook `NAME-prepare`.
preUpgradeJob:
  # Labels for the Pods of this Job.
  podLabels: {}
  # Annotations for the Pods of this Job.
  podAnnotations: {}
  # Replaces `nodeSelector` for this Job.
  nodeSelector: {}
  # Replaces `tolerations` for this Job.
  tolerations: []

# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

# The ports of etcd.
containerPorts:
  # The client port. It can change only while no member runs.
  client: 2379
  # The peer port. It cannot change after the installation.
  peer: 2380
  # The metrics port, if `metrics.useSeparateEndpoint` is true.
  metrics: 9090

# The Service `NAME`, which clients use.
service:
  # Whether to create the Service. `NAME-connection` names it in either case.
  enabled: true
  # The type of the Service.
  type: ClusterIP
  # Annotations for the Service.
  annotations: {}
  # The ports of the Service.
  ports:
    # The client port.
    client: 2379
    # The peer port. A `NodePort` or `LoadBalancer` has it only if `nodePorts.peer` is set.
    peer: 2380
    # The metrics port, if `metrics.useSeparateEndpoint` is true.
    metrics: 9090
  # Node ports, for the other types.
  nodePorts:
    # The node port for clients.
    client: ""
    # The node port for the peer port.
    peer: ""
    # The node port for metrics.
    metrics: ""
  # Replaces the port name `client` in both Services.
  clientPortNameOverride: ""
  # Replaces the port name `peer` in both Services.
  peerPortNameOverride: ""
  # Replaces the port name `metrics` in both Services.
  metricsPortNameOverride: ""
  # Additional ports, for example of a sidecar.
  extraPorts: []
  # A fixed address, or `None`.
  clusterIP: ""
  # External addresses of the Service.
  externalIPs: []
  # `Cluster` or `Local`, for the other types.
  externalTrafficPolicy: ""
  # The address of the load balancer.
  loadBalancerIP: ""
  # The class of the load balancer.
  loadBalancerClass: ""
  # The networks that the load balancer accepts.
  loadBalancerSourceRanges: []
  # `None` or `ClientIP`.
  sessionAffinity: ""
  # The settings of the session affinity.
  sessionAffinityConfig: {}
  # The Service `NAME-headless`.
  headless:
    # Annotations for that Service.
    annotations: {}

# Monitoring. etcd serves its metrics on port 2381, and the agent on port 2386.
metrics:
  # Whether to add the `prometheus.io` annotations to the Pods.
  enabled: false
  # Replaces or extends those annotations.
  podAnnotations: {}
  # Whether to serve the metrics of etcd on `containerPorts.metrics` instead, and through the Service.
  useSeparateEndpoint: false
  # A PodMonitor for the Prometheus Operator.
  podMonitor:
    # Whether to create the PodMonitor.
    enabled: false
    # Its namespace. The default is that of the release.
    namespace: ""
    # The scrape interval.
    interval: 30s
    # The scrape timeout.
    scrapeTimeout: ""
    # Labels for the PodMonitor.
    additionalLabels: {}
    # Additional relabelings.
    relabelings: []
  # Alerts for quorum loss, members that are down, the quota, slow disks, leader changes, failed backups and
  # expiring certificates. They need the PodMonitor.
  prometheusRule:
    # Whether to create the PrometheusRule.
    enabled: false
    # Its namespace. The default is that of the release.
    namespace: ""
    # Labels for the PrometheusRule.
    additionalLabels: {}
    # Additional rules.
    rules: []
    # The URL at which you publish `docs/runbooks`. It is the prefix of each `runbook_url`.
    runbooks: docs/runbooks

# Replaces `etcd` in `NAME`, which is `RELEASE-etcd` by default.
nameOverride: ""

# Replaces `NAME`.
fullnameOverride: ""

# Replaces the namespace of the release.
namespaceOverride: ""

# Labels for all objects.
commonLabels: {}

# Annotations for all objects.
commonAnnotations: {}

# Additional objects of the release.
extraDeploy: []

# The PodDisruptionBudget. By default, one member can be unavailable.
pdb:
  # Whether to create the PodDisruptionBudget.
  create: true
  # The number or percentage of members that must be available.
  minAvailable: ""
  # The number or percentage of members that can be unavailable.
  maxUnavailable: ""

# Labels for the member Pods.
podLabels: {}

# Annotations for the member Pods.
podAnnotations: {}

# Whether members prefer (`soft`) or require (`hard`) different nodes.
podAntiAffinityPreset: soft

# Whether members prefer (`soft`) or require (`hard`) the same node.
podAffinityPreset: ""

# The nodes of the members.
nodeAffinityPreset:
  # Whether members prefer (`soft`) or require (`hard`) these nodes.
  type: ""
  # A label of the nodes.
  key: ""
  # The accepted values of that label.
  values: []

# Replaces the affinity of the members, and the presets.
affinity: {}

# Replaces the default constraint, which prefers different zones.
topologySpreadConstraints: []

# The node selector of all Pods.
nodeSelector: {}

# The tolerations of all Pods.
tolerations: []

# The PriorityClass of all Pods.
priorityClassName: ""

# The scheduler of all Pods.
schedulerName: ""

# The RuntimeClass of all Pods.
runtimeClassName: ""

# Entries for `/etc/hosts` in the member Pods.
hostAliases: []

# Whether the containers of a member share their process namespace.
shareProcessNamespace: false

# The time that a member has to leave the cluster. The default is 60.
terminationGracePeriodSeconds: ""

# The liveness probe of etcd.
livenessProbe:
  # Whether to use the probe.
  enabled: true

# The readiness probe of etcd.
readinessProbe:
  # Whether to use the probe.
  enabled: true

# Replaces the liveness probe. If it runs a command, or uses a port that etcd does not serve, only its timing
# is used.
customLivenessProbe: {}

# Replaces the readiness probe. If it runs a command, or uses a port that etcd does not serve, only its timing
# is used.
customReadinessProbe: {}

# Additional init containers, which run before the agent.
initContainers: []

# Additional containers.
sidecars: []

# Additional volumes of the member Pods.
extraVolumes: []

# Additional mounts of the etcd container.
extraVolumeMounts: []

# Additional PVC templates. They cannot change after the installation.
extraVolumeClaimTemplates: []

# The ServiceAccount of the members. It gets the Role of the agents, which can read the root password.
serviceAccount:
  # Whether to create the ServiceAccount that `name` names.
  create: true
  # Its name. If empty or `default`, the chart creates `NAME-agent`.
  name: ""
  # Labels for the ServiceAccount.
  labels: {}
  # Annotations for the ServiceAccount.
  annotations: {}

# Whether containers other than the agent get the token of the ServiceAccount.
automountServiceAccountToken: false

# Other keys are passed to the Pods. If neither this nor `containerSecurityContext` is enabled, or on
# OpenShift, the chart sets no IDs.
podSecurityContext:
  # Whether to apply these values.
  enabled: true
  # The group that owns the volumes.
  fsGroup: 1001

# The IDs and `seLinuxOptions` apply to all containers. Other keys are passed to the etcd container.
containerSecurityContext:
  # See `podSecurityContext`.
  enabled: true
  # The user ID.
  runAsUser: 1001
  # The group ID.
  runAsGroup: 1001

# An init container that runs as root, for storage that ignores `fsGroup`.
volumePermissions:
  # Whether to change the owner of the volume.
  enabled: false
  # An image that has `chown`. Without a tag or a digest, and instead of Bitnami’s withdrawn images, the agent
  # image is used.
  image:
    # Replaces the registry in `repository`.
    registry: ""
    # The repository of the image.
    repository: ""
    # The tag.
    tag: ""
    # A digest to use instead of the tag.
    digest: ""
    # The pull policy.
    pullPolicy: IfNotPresent
    # Additional image pull Secrets.
    pullSecrets: []
  # The resources of the container. The default is those of the agent.
  resources: {}
