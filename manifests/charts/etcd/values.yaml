# Generated from scripts/etcd-chart/values.ts by `make manifests`; do not edit.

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

# The mode of automatic compaction.
autoCompactionMode: periodic

# How much key history to keep: a duration, or a number of revisions. An empty string disables compaction.
autoCompactionRetention: 1h

# etcd flags by name, such as `quota-backend-bytes`. Flags that the agent manages are rejected.
extraArgs: {}

# Variables for the etcd container. `ETCD_*` variables are treated as `extraArgs`.
extraEnvVars: []

# The volumes of the members. These values cannot change after the installation.
persistence:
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

# Skips the checks of images and certificates, and allows an upgrade that could lose the quorum.
skipHealthChecks: false

# etcd authentication.
auth:
  # The root user. The chart leaves other users and roles alone.
  rbac:
    # Whether to enable authentication.
    create: true
    # The password. By default, a password is generated once and stored in the Secret `NAME`.
    rootPassword: ""
    # A Secret of yours that has the password.
    existingSecret: ""
    # The key of the password. The default is `etcd-root-password`.
    existingSecretPasswordKey: ""
  # The tokens of clients that use a password. JWTs stay valid when members restart.
  token:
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

# Mutual TLS for clients and members. Only `extraSANs` can change after the installation.
tls:
  # Whether to use TLS. By default, the chart generates a CA and certificates that are valid for ten years.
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

# A NetworkPolicy that closes the peer and agent ports to other Pods.
networkPolicy:
  # Whether to create the NetworkPolicy.
  enabled: true
  # If false, only Pods with the label `NAME-client: "true"` can reach the client port.
  allowExternal: true
  # Additional ingress rules.
  extraIngress: []

# Scheduled backups. Set one of `s3`, `gcs`, `azure` and `local`.
backup:
  # A cron expression. If empty, no backups are taken.
  schedule: ""
  # The time zone of the schedule.
  timeZone: Etc/UTC
  # An S3 store: `bucket`, `path`, `region`, `endpoint`, `forcePathStyle`, `serverSideEncryption` and
  # `kmsKeyID`.
  s3: {}
  # A GCS store: `bucket`, `path`, `endpoint` and `kmsKeyName`.
  gcs: {}
  # An Azure store: `account`, `container`, `path`, `endpoint` and `encryptionScope`.
  azure: {}
  # A store on an existing PVC: `claimName` and `path`.
  local: {}
  # The Secret with the credentials for the store, under the default key names of an EtcdBackup.
  credentialsSecret: ""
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
  # Restores the newest backup at or before this time (RFC 3339).
  time: ""
  # The ID of the backup history, if the directory has several.
  history: ""
  # Recovers from quorum loss with the data of this member, or of the most recent member if set to `Newest`.
  survivor: ""

# Monitoring. etcd always serves its metrics on port 2381, and the agent on port 2386.
metrics:
  # Whether to add the `prometheus.io` annotations to the Pods.
  enabled: false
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

# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

# Labels for all objects.
commonLabels: {}

# Annotations for all objects.
commonAnnotations: {}

# The Service `NAME`, which clients use.
service:
  # The type of the Service.
  type: ClusterIP
  # Annotations for the Service.
  annotations: {}
  # Node ports, for the other types.
  nodePorts:
    # The node port for clients.
    client: ""
  # The class of the load balancer.
  loadBalancerClass: ""
  # The networks that the load balancer accepts.
  loadBalancerSourceRanges: []
  # The Service `NAME-headless`.
  headless:
    # Annotations for that Service.
    annotations: {}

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

# Replaces the affinity of the members.
affinity: {}

# Replaces the default constraint, which prefers different zones.
topologySpreadConstraints: []

# The node selector of all Pods.
nodeSelector: {}

# The tolerations of all Pods.
tolerations: []

# The PriorityClass of all Pods.
priorityClassName: ""

# The time that a member has to leave the cluster. The default is 60.
terminationGracePeriodSeconds: ""

# If neither this nor `containerSecurityContext` is enabled, or on OpenShift, the chart sets no IDs.
podSecurityContext:
  # Whether to set `fsGroup`.
  enabled: true
  # The group that owns the volumes.
  fsGroup: 1001

# The user of all containers.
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
  # The `registry`, `repository` and `tag` of an image that has `chown`.
  image: {}

# The Pods of the Jobs.
jobs:
  # Replaces the default resources.
  resources: {}
  # Labels for these Pods.
  podLabels: {}
  # Annotations for these Pods, for example to disable the sidecar of a service mesh.
  podAnnotations: {}
