# Generated from scripts/etcd-chart/values by `make manifests`; do not edit.
kind: "section"
description: "The values of the etcd chart."
rows:
  replicaCount:
    kind: "honored"
    description: "The number of members. 0 stops the cluster and keeps its data."
    type: "integer"
    default: 3
    choices:
      - 0
      - 1
      - 2
      - 3
      - 4
      - 5
      - 6
      - 7
      - 8
      - 9
  version:
    kind: "honored"
    description: "The etcd version. The default is the version in `image.tag`, or else 3.6.16."
    type: "text"
    default: ""
    format:
      - "^v?3\\.[0-9]+\\.[0-9]+$"
      - "a version, such as 3.6.16"
  image:
    kind: "section"
    description: "The etcd image. The program `etcd` must be on its PATH, with `etcdutl` in the same directory."
    rows:
      registry:
        kind: "honored"
        description: "Replaces the registry in `repository`."
        type: "text"
        default: ""
      repository:
        kind: "honored"
        description: "The repository of the image."
        type: "text"
        default: "quay.io/coreos/etcd"
      tag:
        kind: "honored"
        description: "The tag. The default is `v` followed by `version`."
        type: "text"
        default: ""
      digest:
        kind: "honored"
        description: "A digest to use instead of the tag."
        type: "text"
        default: ""
        format:
          - "^sha[0-9]+:[0-9a-f]+$"
          - "a digest that starts with sha256:"
      pullPolicy:
        kind: "honored"
        description: "The pull policy."
        type: "text"
        default: "IfNotPresent"
        choices:
          - "Always"
          - "IfNotPresent"
          - "Never"
      pullSecrets:
        kind: "honored"
        description: "The names of the image pull Secrets for all Pods."
        type: "any"
        default: []
      debug:
        kind: "honored"
        description: "Whether to set `logLevel` to `debug`."
        type: "boolean"
        default: false
  agent:
    kind: "section"
    description: "The sidecar that manages each member. The Jobs use the same image."
    otherKeys: "refuse"
    rows:
      image:
        kind: "section"
        description: "The quorate image."
        otherKeys: "refuse"
        rows:
          repository:
            kind: "honored"
            description: "The repository of the image."
            type: "text"
            default: "quorate"
          tag:
            kind: "honored"
            description: "The tag. The default is the version of the chart."
            type: "text"
            default: ""
          digest:
            kind: "honored"
            description: "A digest to use instead of the tag."
            type: "text"
            default: ""
          pullPolicy:
            kind: "honored"
            description: "The pull policy."
            type: "text"
            default: "IfNotPresent"
            choices:
              - "Always"
              - "IfNotPresent"
              - "Never"
      resources:
        kind: "honored"
        description: "Replaces the default resources of the agent."
        type: "object"
        default: {}
        keys:
          - "requests"
          - "limits"
          - "claims"
  resources:
    kind: "honored"
    description: "Replaces the default resources of etcd: requests of 100m and 128Mi, and limits of 1000m and 1Gi."
    type: "object"
    default: {}
    keys:
      - "requests"
      - "limits"
      - "claims"
  resourcesPreset:
    kind: "honored"
    description: "One of Bitnami’s sizes for etcd, if `resources` is empty. `none` sets no requests or limits."
    type: "text"
    default: ""
    choices:
      - "none"
      - "nano"
      - "micro"
      - "small"
      - "medium"
      - "large"
      - "xlarge"
      - "2xlarge"
  autoCompactionMode:
    kind: "honored"
    description: "The mode of automatic compaction."
    type: "text"
    default: "periodic"
    choices:
      - "periodic"
      - "revision"
  autoCompactionRetention:
    kind: "honored"
    description: "How much key history to keep: a duration, or a number of revisions. An empty string disables compaction."
    type: "text"
    default: "1h"
    isNullable: true
  logLevel:
    kind: "honored"
    description: "The log level of etcd. The default is `info`."
    type: "text"
    default: ""
    choices:
      - "debug"
      - "info"
      - "warn"
      - "error"
      - "panic"
      - "fatal"
  maxProcs:
    kind: "honored"
    description: "The variable `GOMAXPROCS` of etcd."
    type: "text"
    default: ""
  extraArgs:
    kind: "honored"
    description: "etcd flags by name, such as `quota-backend-bytes`. Flags that the agent manages are rejected."
    type: "map"
    default: {}
  extraEnvVars:
    kind: "honored"
    description: "Variables for the etcd container. `ETCD_*` variables are treated as `extraArgs`."
    type: "list"
    default: []
  extraEnvVarsCM:
    kind: "refused"
    description: "etcd would ignore the `ETCD_*` variables in it. List the variables in `extraEnvVars`."
    usual: []
  extraEnvVarsSecret:
    kind: "refused"
    description: "etcd would ignore the `ETCD_*` variables in it. List the variables in `extraEnvVars`."
    usual: []
  configuration:
    kind: "refused"
    description: "The agent writes the configuration of etcd. Put the etcd flags in `extraArgs`."
    usual: []
  existingConfigmap:
    kind: "refused"
    description: "The agent writes the configuration of etcd. Put the etcd flags in `extraArgs`."
    usual: []
  command:
    kind: "refused"
    description: "The agent writes the configuration of etcd. Put the etcd flags in `extraArgs`."
    usual: []
  args:
    kind: "refused"
    description: "The agent writes the configuration of etcd. Put the etcd flags in `extraArgs`."
    usual: []
  diagnosticMode:
    kind: "section"
    description: "Bitnami’s mode without etcd."
    switch: "enabled"
    rows:
      enabled:
        kind: "refused"
        description: "Use `kubectl debug` to inspect a Pod, and `replicaCount: 0` to stop the members."
        usual: []
      command:
        kind: "ignored"
        description: "It belongs to `diagnosticMode.enabled`."
        usual: []
      args:
        kind: "ignored"
        description: "It belongs to `diagnosticMode.enabled`."
        usual: []
  initialClusterState:
    kind: "ignored"
    description: "The agents form the cluster, and a running cluster keeps its ID."
    usual: []
  initialClusterToken:
    kind: "ignored"
    description: "The agents form the cluster, and a running cluster keeps its ID."
    usual:
      - "etcd-cluster-k8s"
  removeMemberOnContainerTermination:
    kind: "ignored"
    description: "A member is removed only in a scale-down."
    usual:
      - true
  persistence:
    kind: "section"
    description: "The volumes of the members. These values cannot change after the installation."
    switch: "enabled"
    rows:
      enabled:
        kind: "honored"
        description: "If false, each member stores its data in an `emptyDir` volume, which is deleted with the Pod."
        type: "boolean"
        default: true
      size:
        kind: "honored"
        description: "The size of each volume."
        type: "text"
        default: "8Gi"
        format:
          - "^[0-9.]+([KMGTP]i|[kMGTP])?$"
          - "a size, such as 8Gi"
      storageClass:
        kind: "honored"
        description: "The StorageClass. The default is that of the Kubernetes cluster, and `-` means none."
        type: "text"
        default: ""
      accessModes:
        kind: "honored"
        description: "The access modes of the PVCs."
        type: "texts"
        default:
          - "ReadWriteOnce"
      accessMode:
        kind: "honored"
        description: "A single access mode, instead of `accessModes`."
        type: "text"
      selector:
        kind: "honored"
        description: "A selector for existing PersistentVolumes."
        type: "object"
        default: {}
      labels:
        kind: "honored"
        description: "Labels for the PVCs."
        type: "map"
        default: {}
      annotations:
        kind: "honored"
        description: "Annotations for the PVCs."
        type: "map"
        default: {}
  persistentVolumeClaimRetentionPolicy:
    kind: "section"
    description: "Whether Kubernetes deletes the PVCs."
    switch: "enabled"
    rows:
      enabled:
        kind: "honored"
        description: "If false, the PVCs are always kept."
        type: "boolean"
        default: false
      whenDeleted:
        kind: "honored"
        description: "`Delete` deletes the data with the release."
        type: "text"
        default: "Retain"
        choices:
          - "Retain"
          - "Delete"
      whenScaled:
        kind: "honored"
        description: "`Delete` deletes the PVCs of the members that a scale-down removes."
        type: "text"
        default: "Retain"
        choices:
          - "Retain"
          - "Delete"
  skipHealthChecks:
    kind: "honored"
    description: "Skips the checks of images and certificates, and allows an upgrade that could lose the quorum."
    type: "boolean"
    default: false
  auth:
    kind: "section"
    description: "etcd authentication."
    rows:
      rbac:
        kind: "section"
        description: "The root user. The chart leaves other users and roles alone."
        rows:
          create:
            kind: "honored"
            description: "Whether to enable authentication. Without `tls.enabled`, clients send the password unencrypted."
            type: "boolean"
            default: true
            isNullable: true
          enabled:
            kind: "honored"
            description: "If true, enables authentication even if `create` is false."
            type: "boolean"
          allowNoneAuthentication:
            kind: "honored"
            description: "If false, the chart refuses to run without authentication."
            type: "boolean"
            default: true
          rootPassword:
            kind: "honored"
            description: "The password. By default, a password is generated once and stored in the Secret `NAME`."
            type: "text"
            default: ""
          existingSecret:
            kind: "honored"
            description: "A Secret of yours that has the password. It takes precedence over `rootPassword`."
            type: "text"
            default: ""
          existingSecretPasswordKey:
            kind: "honored"
            description: "The key of the password. The default is `etcd-root-password`."
            type: "text"
            default: ""
      token:
        kind: "section"
        description: "The tokens of clients that use a password. JWTs stay valid when members restart."
        switch: "enabled"
        rows:
          enabled:
            kind: "honored"
            description: "If false, the members issue simple tokens."
            type: "boolean"
            default: true
          type:
            kind: "honored"
            description: "`simple` or `jwt`. The default is `jwt` if `signMethod`, `ttl` or `privateKey.existingSecret` is set, or if Helm finds the Secret `NAME-jwt-token`."
            type: "text"
            default: ""
            choices:
              - "simple"
              - "jwt"
          privateKey:
            kind: "section"
            description: "The key that signs JWTs."
            rows:
              existingSecret:
                kind: "honored"
                description: "A Secret of yours that has the key. By default, a key is generated once and stored in the Secret `NAME-jwt-token`."
                type: "text"
                default: ""
              filename:
                kind: "honored"
                description: "The entry of the Secret."
                type: "text"
                default: "jwt-token.pem"
                format:
                  - "^[-._a-zA-Z0-9]+$"
                  - "the key of a Secret"
          signMethod:
            kind: "honored"
            description: "The signing method of JWTs. The default is `RS256`."
            type: "text"
            default: ""
            choices:
              - "RS256"
              - "RS384"
              - "RS512"
              - "PS256"
              - "PS384"
              - "PS512"
              - "ES256"
              - "ES384"
              - "ES512"
              - "HS256"
              - "HS384"
              - "HS512"
          ttl:
            kind: "honored"
            description: "How long a JWT is valid. The default is `10m`."
            type: "text"
            default: ""
            format:
              - "^[1-9][0-9]{0,5}[smh]([0-9]{1,2}[sm]){0,2}$"
              - "a duration, such as 10m"
      client:
        kind: "section"
        description: "Bitnami’s TLS for the client port. These values exist only because parent charts read them."
        switch: "secureTransport"
        rows:
          secureTransport:
            kind: "refused"
            description: "For a new release, set `tls.enabled` and `tls.existingSecret`. A running release with TLS needs a live migration to an EtcdCluster (docs/how-to/migrating.md)."
            usual: []
            default: false
          useAutoTLS:
            kind: "ignored"
            description: "It belongs to `auth.client.secureTransport`."
            usual:
              - false
            default: false
          enableAuthentication:
            kind: "ignored"
            description: "It belongs to `auth.client.secureTransport`."
            usual:
              - false
            default: false
          existingSecret:
            kind: "ignored"
            description: "It belongs to `auth.client.secureTransport`."
            usual:
              - ""
            default: ""
          certFilename:
            kind: "ignored"
            description: "It belongs to `auth.client.secureTransport`."
            usual:
              - "cert.pem"
            default: "cert.pem"
          certKeyFilename:
            kind: "ignored"
            description: "It belongs to `auth.client.secureTransport`."
            usual:
              - "key.pem"
            default: "key.pem"
          caFilename:
            kind: "ignored"
            description: "It belongs to `auth.client.secureTransport`."
            usual:
              - ""
            default: ""
      peer:
        kind: "section"
        description: "Bitnami’s TLS for the peer port. These values exist only because parent charts read them."
        switch: "secureTransport"
        rows:
          secureTransport:
            kind: "refused"
            description: "For a new release, set `tls.enabled` and `tls.existingSecret`. A running release with TLS needs a live migration to an EtcdCluster (docs/how-to/migrating.md)."
            usual: []
            default: false
          useAutoTLS:
            kind: "ignored"
            description: "It belongs to `auth.peer.secureTransport`."
            usual:
              - false
            default: false
          enableAuthentication:
            kind: "ignored"
            description: "It belongs to `auth.peer.secureTransport`."
            usual:
              - false
            default: false
          existingSecret:
            kind: "ignored"
            description: "It belongs to `auth.peer.secureTransport`."
            usual:
              - ""
            default: ""
          certFilename:
            kind: "ignored"
            description: "It belongs to `auth.peer.secureTransport`."
            usual:
              - "cert.pem"
            default: "cert.pem"
          certKeyFilename:
            kind: "ignored"
            description: "It belongs to `auth.peer.secureTransport`."
            usual:
              - "key.pem"
            default: "key.pem"
          caFilename:
            kind: "ignored"
            description: "It belongs to `auth.peer.secureTransport`."
            usual:
              - ""
            default: ""
  usePasswordFiles:
    kind: "honored"
    description: "In a Bitnami image, whether scripts find the root password in `ETCD_ROOT_PASSWORD_FILE` as well as in `ETCD_ROOT_PASSWORD`."
    type: "boolean"
    default: true
  tls:
    kind: "section"
    description: "Mutual TLS for clients and members. Only `extraSANs` can change after the installation."
    otherKeys: "refuse"
    rows:
      enabled:
        kind: "honored"
        description: "Whether to use TLS, which cannot change after the installation. By default, the chart generates a CA and certificates that are valid for ten years."
        type: "boolean"
        default: false
      existingSecret:
        kind: "honored"
        description: "A Secret with the server certificate (`tls.crt`, `tls.key` and `ca.crt`). It must be valid for `*.NAME-headless.NAMESPACE.svc.DOMAIN`."
        type: "text"
        default: ""
      issuerRef:
        kind: "honored"
        description: "The `name`, `kind` and `group` of a cert-manager issuer for all certificates. The issuer must provide `ca.crt`."
        type: "map"
        default: {}
        keys:
          - "name"
          - "kind"
          - "group"
        requiredKeys:
          - "name"
      extraSANs:
        kind: "honored"
        description: "Additional DNS names and IP addresses for the server certificate."
        type: "texts"
        default: []
  connectionSecret:
    kind: "section"
    description: "The Secret `NAME-connection`."
    otherKeys: "refuse"
    rows:
      keys:
        kind: "honored"
        description: "Other key names, as in `spec.connectionSecret.keys` of an EtcdCluster."
        type: "map"
        default: {}
        keys:
          - "endpoint"
          - "endpoints"
          - "address"
          - "addresses"
          - "username"
          - "password"
          - "caCertificate"
          - "certificate"
          - "privateKey"
  networkPolicy:
    kind: "section"
    description: "NetworkPolicies that allow the connections of the members and the Jobs, and close the peer and agent ports to other Pods."
    switch: "enabled"
    rows:
      enabled:
        kind: "honored"
        description: "Whether to create the NetworkPolicies."
        type: "boolean"
        default: true
        isNullable: true
      allowExternal:
        kind: "honored"
        description: "If false, only Pods with the label `NAME-client: \"true\"` can reach the client port."
        type: "boolean"
        default: true
        isNullable: true
      ingressNSMatchLabels:
        kind: "honored"
        description: "The labels of namespaces that can also reach the client port."
        type: "map"
        default: {}
      ingressNSPodMatchLabels:
        kind: "honored"
        description: "The labels that Pods in those namespaces must have."
        type: "map"
        default: {}
      extraIngress:
        kind: "honored"
        description: "Additional ingress rules."
        type: "list"
        default: []
      allowExternalEgress:
        kind: "honored"
        description: "If true, members can connect to any destination. If false, they can reach only each other, the Jobs, DNS, and the usual ports of the Kubernetes API (443, 6443 and 8443)."
        type: "boolean"
        default: true
      extraEgress:
        kind: "honored"
        description: "Additional egress rules, if `allowExternalEgress` is false."
        type: "list"
        default: []
  backup:
    kind: "section"
    description: "Scheduled backups. Set one of `s3`, `gcs`, `azure` and `local`."
    otherKeys: "refuse"
    rows:
      schedule:
        kind: "honored"
        description: "A cron expression. If empty, no backups are taken."
        type: "text"
        default: ""
      timeZone:
        kind: "honored"
        description: "The time zone of the schedule."
        type: "text"
        default: "Etc/UTC"
      s3:
        kind: "honored"
        description: "An S3 store: `bucket`, `region`, `endpoint`, `path`, `forcePathStyle`, `serverSideEncryption`, `kmsKeyID`."
        type: "object"
        default: {}
        keys:
          - "bucket"
          - "region"
          - "endpoint"
          - "path"
          - "forcePathStyle"
          - "serverSideEncryption"
          - "kmsKeyID"
        requiredKeys:
          - "bucket"
      gcs:
        kind: "honored"
        description: "A GCS store: `bucket`, `path`, `endpoint`, `kmsKeyName`."
        type: "object"
        default: {}
        keys:
          - "bucket"
          - "path"
          - "endpoint"
          - "kmsKeyName"
        requiredKeys:
          - "bucket"
      azure:
        kind: "honored"
        description: "An Azure store: `account`, `container`, `path`, `endpoint`, `encryptionScope`."
        type: "object"
        default: {}
        keys:
          - "account"
          - "container"
          - "path"
          - "endpoint"
          - "encryptionScope"
        requiredKeys:
          - "account"
          - "container"
      local:
        kind: "honored"
        description: "A store on an existing PVC: `claimName`, `path`."
        type: "object"
        default: {}
        keys:
          - "claimName"
          - "path"
        requiredKeys:
          - "claimName"
      credentialsSecret:
        kind: "honored"
        description: "The Secret with the credentials for the store."
        type: "text"
        default: ""
      credentialsKeys:
        kind: "honored"
        description: "The key names in that Secret, if they are not the defaults of an EtcdBackup, such as `accessKey: id`."
        type: "map"
        default: {}
        keys:
          - "accessKey"
          - "secretKey"
          - "sessionToken"
          - "serviceAccount"
          - "accountKey"
          - "sasToken"
      serviceAccountName:
        kind: "honored"
        description: "An existing ServiceAccount with a cloud identity, to use instead of a Secret."
        type: "text"
        default: ""
      caSecret:
        kind: "honored"
        description: "The Secret with the `ca.crt` of an S3 endpoint."
        type: "text"
        default: ""
      encryptionKeySecret:
        kind: "honored"
        description: "The Secret with the encryption key in `key`. If empty, backups are not encrypted."
        type: "text"
        default: ""
      compression:
        kind: "honored"
        description: "Whether to compress backups."
        type: "boolean"
        default: true
      maxBackups:
        kind: "honored"
        description: "How many backups to keep. 0 means no limit."
        type: "integer"
        default: 14
        isNullable: true
      maxAge:
        kind: "honored"
        description: "How long to keep backups, such as `720h`. If empty, there is no limit."
        type: "text"
        default: ""
        format:
          - "^([0-9]+[smh])+$"
          - "a duration, such as 720h"
  restore:
    kind: "section"
    description: "A restore, which replaces all data."
    otherKeys: "refuse"
    rows:
      name:
        kind: "honored"
        description: "A name of your choice. Setting it starts the restore, and each name runs only once."
        type: "text"
        default: ""
        format:
          - "^.{1,63}$"
          - "at most 63 characters long"
      path:
        kind: "honored"
        description: "A file, or a directory that ends with `/`, in the backup store. The default is the newest backup of this release."
        type: "text"
        default: ""
      notAfter:
        kind: "honored"
        description: "The restore does not start after this time (RFC 3339). Set it if the values are kept in Git."
        type: "text"
        default: ""
        format:
          - "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(Z|[-+][0-9:]{5})$"
          - "a time, such as 2026-01-31T12:00:00Z"
      time:
        kind: "honored"
        description: "Restores the newest backup at or before this time (RFC 3339)."
        type: "text"
        default: ""
        format:
          - "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(Z|[-+][0-9:]{5})$"
          - "a time, such as 2026-01-31T12:00:00Z"
      history:
        kind: "honored"
        description: "The ID of the backup history, if the directory has several."
        type: "text"
        default: ""
      survivor:
        kind: "honored"
        description: "Recovers from quorum loss with the data of this member, or of the most recent member if set to `Newest`."
        type: "text"
        default: ""
  disasterRecovery:
    kind: "section"
    description: "Bitnami’s values for backups to a PVC, as an alternative to `backup`."
    switch: "enabled"
    rows:
      enabled:
        kind: "honored"
        description: "Whether to take these backups. Only `restore.name` restores one; the chart never does so automatically."
        type: "boolean"
        default: false
      cronjob:
        kind: "section"
        description: "The CronJob `NAME-backup`."
        rows:
          schedule:
            kind: "honored"
            description: "A cron expression."
            type: "text"
            default: "*/30 * * * *"
          snapshotHistoryLimit:
            kind: "honored"
            description: "How many backups to keep."
            type: "integer"
            default: 1
          snapshotsDir:
            kind: "honored"
            description: "The directory of the backups, where `/snapshots` is the root of the PVC."
            type: "text"
            default: "/snapshots"
            format:
              - "^/snapshots(/.*)?$"
              - "a directory in /snapshots"
          historyLimit:
            kind: "honored"
            description: "How many successful Jobs to keep."
            type: "integer"
            default: 1
          podLabels:
            kind: "honored"
            description: "Labels for the Pods of this Job."
            type: "map"
            default: {}
          podAnnotations:
            kind: "honored"
            description: "Annotations for the Pods of this Job."
            type: "map"
            default: {}
          resources:
            kind: "ignored"
            description: "The Job runs the agent image, which needs other resources. Use `jobs.resources`."
            usual:
              - limits: {}
                requests: {}
          resourcesPreset:
            kind: "ignored"
            description: "The Job runs the agent image, which needs other resources. Use `jobs.resources`."
            usual:
              - "none"
              - "nano"
              - "micro"
          podSecurityContext:
            kind: "ignored"
            description: "The Jobs run as the same user as the members."
            usual: []
          containerSecurityContext:
            kind: "ignored"
            description: "The Jobs run as the same user as the members."
            usual: []
          nodeSelector:
            kind: "honored"
            description: "Replaces `nodeSelector` for this Job."
            type: "map"
            default: {}
          tolerations:
            kind: "honored"
            description: "Replaces `tolerations` for this Job."
            type: "list"
            default: []
          serviceAccountName:
            kind: "ignored"
            description: "The Job has its own ServiceAccount, with the permissions that it needs."
            usual: []
          command:
            kind: "refused"
            description: "The Job runs no script. Define your own CronJob in `extraDeploy`."
            usual: []
      pvc:
        kind: "section"
        description: "The PVC for the backups."
        rows:
          existingClaim:
            kind: "honored"
            description: "A PVC of yours. By default, the chart creates `NAME-snapshotter`, and never deletes it."
            type: "text"
            default: ""
          size:
            kind: "honored"
            description: "The size of `NAME-snapshotter`."
            type: "text"
            default: "2Gi"
            format:
              - "^[0-9.]+([KMGTP]i|[kMGTP])?$"
              - "a size, such as 8Gi"
          storageClassName:
            kind: "honored"
            description: "Its StorageClass, which must support `ReadWriteMany`."
            type: "text"
            default: "nfs"
            canBeEmpty: true
          subPath:
            kind: "honored"
            description: "A directory of the PVC to use as its root."
            type: "text"
            default: ""
  startFromSnapshot:
    kind: "section"
    description: "Bitnami’s restore into a new release."
    rows:
      enabled:
        kind: "refused"
        description: "If the release already has its data, set it to false. Otherwise, put the PVC in `backup.local.claimName` and the file in `restore.path`, and set `restore.name`."
        usual: []
      existingClaim:
        kind: "honored"
        description: "The default of `disasterRecovery.pvc.existingClaim`."
        type: "text"
        default: ""
      snapshotFilename:
        kind: "ignored"
        description: "Use `restore.path`."
        usual: []
  defrag:
    kind: "section"
    description: "Scheduled defragmentation of one member at a time."
    switch: "enabled"
    rows:
      enabled:
        kind: "honored"
        description: "Whether to defragment."
        type: "boolean"
        default: false
      cronjob:
        kind: "section"
        description: "The CronJob `NAME-defrag`."
        rows:
          schedule:
            kind: "honored"
            description: "A cron expression."
            type: "text"
            default: "0 0 * * *"
          suspend:
            kind: "honored"
            description: "Whether to suspend the schedule."
            type: "boolean"
            default: false
          startingDeadlineSeconds:
            kind: "honored"
            description: "How late a Job may start."
            type: "integer"
          activeDeadlineSeconds:
            kind: "honored"
            description: "How long a Job may run."
            type: "integer"
          successfulJobsHistoryLimit:
            kind: "honored"
            description: "How many successful Jobs to keep."
            type: "integer"
            default: 1
          failedJobsHistoryLimit:
            kind: "honored"
            description: "How many failed Jobs to keep."
            type: "integer"
            default: 1
          labels:
            kind: "honored"
            description: "Labels for the CronJob."
            type: "map"
            default: {}
          annotations:
            kind: "honored"
            description: "Annotations for the CronJob."
            type: "map"
            default: {}
          podLabels:
            kind: "honored"
            description: "Labels for the Pods of this Job."
            type: "map"
            default: {}
          podAnnotations:
            kind: "honored"
            description: "Annotations for the Pods of this Job."
            type: "map"
            default: {}
          resources:
            kind: "ignored"
            description: "The Job runs the agent image, which needs other resources. Use `jobs.resources`."
            usual:
              - limits: {}
                requests: {}
          resourcesPreset:
            kind: "ignored"
            description: "The Job runs the agent image, which needs other resources. Use `jobs.resources`."
            usual:
              - "none"
              - "nano"
              - "micro"
          podSecurityContext:
            kind: "ignored"
            description: "The Jobs run as the same user as the members."
            usual: []
          containerSecurityContext:
            kind: "ignored"
            description: "The Jobs run as the same user as the members."
            usual: []
          nodeSelector:
            kind: "honored"
            description: "Replaces `nodeSelector` for this Job."
            type: "map"
            default: {}
          tolerations:
            kind: "honored"
            description: "Replaces `tolerations` for this Job."
            type: "list"
            default: []
          serviceAccountName:
            kind: "ignored"
            description: "The Job has its own ServiceAccount, with the permissions that it needs."
            usual: []
          command:
            kind: "refused"
            description: "The Job runs no script. Define your own CronJob in `extraDeploy`."
            usual: []
          args:
            kind: "refused"
            description: "The Job runs no script. Define your own CronJob in `extraDeploy`."
            usual: []
          concurrencyPolicy:
            kind: "ignored"
            description: "Two Jobs could block two members at once, so only one runs."
            usual:
              - "Forbid"
          restartPolicy:
            kind: "ignored"
            description: "A failed Job retries in a new Pod."
            usual:
              - "OnFailure"
              - "Never"
          extraEnvVars:
            kind: "ignored"
            description: "The Job reads no variables."
            usual: []
          extraEnvVarsCM:
            kind: "ignored"
            description: "The Job reads no variables."
            usual: []
          extraEnvVarsSecret:
            kind: "ignored"
            description: "The Job reads no variables."
            usual: []
  jobs:
    kind: "section"
    description: "The Pods of the Jobs."
    otherKeys: "refuse"
    rows:
      resources:
        kind: "honored"
        description: "Replaces the default resources of the main container. The small containers of a restore take the requests and limits that they lack from here."
        type: "object"
        default: {}
        keys:
          - "requests"
          - "limits"
          - "claims"
      workVolume:
        kind: "honored"
        description: "The source of the volume in which a restore prepares the data, such as `ephemeral` or `persistentVolumeClaim`. It needs twice the size of the database. The default is an `emptyDir`."
        type: "object"
        default: {}
      env:
        kind: "honored"
        description: "Environment variables, such as `HTTPS_PROXY` for the backup store."
        type: "list"
        default: []
      podLabels:
        kind: "honored"
        description: "Labels for these Pods."
        type: "map"
        default: {}
      podAnnotations:
        kind: "honored"
        description: "Annotations for these Pods, for example to disable the sidecar of a service mesh."
        type: "map"
        default: {}
  preUpgradeJob:
    kind: "section"
    description: "Bitnami’s name for the hook `NAME-prepare`."
    rows:
      podLabels:
        kind: "honored"
        description: "Labels for the Pods of this Job."
        type: "map"
        default: {}
      podAnnotations:
        kind: "honored"
        description: "Annotations for the Pods of this Job."
        type: "map"
        default: {}
      resources:
        kind: "ignored"
        description: "The Job runs the agent image, which needs other resources. Use `jobs.resources`."
        usual:
          - limits: {}
            requests: {}
      resourcesPreset:
        kind: "ignored"
        description: "The Job runs the agent image, which needs other resources. Use `jobs.resources`."
        usual:
          - "none"
          - "nano"
          - "micro"
      podSecurityContext:
        kind: "ignored"
        description: "The Jobs run as the same user as the members."
        usual: []
      containerSecurityContext:
        kind: "ignored"
        description: "The Jobs run as the same user as the members."
        usual: []
      enabled:
        kind: "ignored"
        description: "The hook always runs, because it creates the Secrets and refuses unsafe changes."
        usual:
          - true
      annotations:
        kind: "ignored"
        description: "The annotations of the hook decide when it runs. Use `commonAnnotations` for others."
        usual: []
      startDelay:
        kind: "ignored"
        description: "The hook waits for the members automatically."
        usual: []
      affinity:
        kind: "ignored"
        description: "The hook runs near the members, with their `nodeSelector` and `tolerations`."
        usual: []
      nodeAffinityPreset:
        kind: "ignored"
        description: "The hook runs near the members, with their `nodeSelector` and `tolerations`."
        usual:
          - type: ""
            key: ""
            values: []
      podAffinityPreset:
        kind: "ignored"
        description: "The hook runs near the members, with their `nodeSelector` and `tolerations`."
        usual: []
      podAntiAffinityPreset:
        kind: "ignored"
        description: "The hook runs near the members, with their `nodeSelector` and `tolerations`."
        usual:
          - "soft"
      nodeSelector:
        kind: "honored"
        description: "Replaces `nodeSelector` for this Job."
        type: "map"
        default: {}
      tolerations:
        kind: "honored"
        description: "Replaces `tolerations` for this Job."
        type: "list"
        default: []
  clusterDomain:
    kind: "honored"
    description: "The DNS domain of the Kubernetes cluster."
    type: "text"
    default: "cluster.local"
    format:
      - "^[-a-z0-9]+(\\.[-a-z0-9]+)*$"
      - "a DNS domain, such as cluster.local"
  containerPorts:
    kind: "section"
    description: "The ports of etcd."
    rows:
      client:
        kind: "honored"
        description: "The client port. It can change only while no member runs."
        type: "integer"
        default: 2379
        format:
          - "^([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"
          - "a port"
      peer:
        kind: "honored"
        description: "The peer port. It cannot change after the installation."
        type: "integer"
        default: 2380
        format:
          - "^([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"
          - "a port"
      metrics:
        kind: "honored"
        description: "The metrics port, if `metrics.useSeparateEndpoint` is true."
        type: "integer"
        default: 9090
        format:
          - "^([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"
          - "a port"
  service:
    kind: "section"
    description: "The Service `NAME`, which clients use."
    rows:
      enabled:
        kind: "honored"
        description: "Whether to create the Service. `NAME-connection` names it in either case."
        type: "boolean"
        default: true
      type:
        kind: "honored"
        description: "The type of the Service."
        type: "text"
        default: "ClusterIP"
        choices:
          - "ClusterIP"
          - "NodePort"
          - "LoadBalancer"
      annotations:
        kind: "honored"
        description: "Annotations for the Service."
        type: "map"
        default: {}
      ports:
        kind: "section"
        description: "The ports of the Service."
        rows:
          client:
            kind: "honored"
            description: "The client port."
            type: "integer"
            default: 2379
            format:
              - "^([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"
              - "a port"
          peer:
            kind: "honored"
            description: "The peer port. A `NodePort` or `LoadBalancer` has it only if `nodePorts.peer` is set."
            type: "integer"
            default: 2380
            format:
              - "^([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"
              - "a port"
          metrics:
            kind: "honored"
            description: "The metrics port, if `metrics.useSeparateEndpoint` is true."
            type: "integer"
            default: 9090
            format:
              - "^([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"
              - "a port"
      port:
        kind: "honored"
        description: "An additional client port. Bitnami’s charts before 6.13 use this name for `ports.client`."
        type: "integer"
        format:
          - "^([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"
          - "a port"
      peerPort:
        kind: "ignored"
        description: "Members do not connect through this Service. Use `service.ports.peer`."
        usual:
          - 2380
      nodePorts:
        kind: "section"
        description: "Node ports, for the other types."
        rows:
          client:
            kind: "honored"
            description: "The node port for clients."
            type: "text"
            default: ""
            format:
              - "^[0-9]{1,5}$"
              - "a port"
          peer:
            kind: "honored"
            description: "The node port for the peer port."
            type: "text"
            default: ""
            format:
              - "^[0-9]{1,5}$"
              - "a port"
          metrics:
            kind: "honored"
            description: "The node port for metrics."
            type: "text"
            default: ""
            format:
              - "^[0-9]{1,5}$"
              - "a port"
          clientPort:
            kind: "honored"
            description: "An older name of `client`."
            type: "text"
            format:
              - "^[0-9]{1,5}$"
              - "a port"
          peerPort:
            kind: "honored"
            description: "An older name of `peer`."
            type: "text"
            format:
              - "^[0-9]{1,5}$"
              - "a port"
      clientPortNameOverride:
        kind: "honored"
        description: "Replaces the port name `client` in both Services."
        type: "text"
        default: ""
      peerPortNameOverride:
        kind: "honored"
        description: "Replaces the port name `peer` in both Services."
        type: "text"
        default: ""
      metricsPortNameOverride:
        kind: "honored"
        description: "Replaces the port name `metrics` in both Services."
        type: "text"
        default: ""
      extraPorts:
        kind: "honored"
        description: "Additional ports, for example of a sidecar."
        type: "list"
        default: []
      clusterIP:
        kind: "honored"
        description: "A fixed address, or `None`."
        type: "text"
        default: ""
      externalIPs:
        kind: "honored"
        description: "External addresses of the Service."
        type: "texts"
        default: []
      externalTrafficPolicy:
        kind: "honored"
        description: "`Cluster` or `Local`, for the other types."
        type: "text"
        default: ""
        choices:
          - "Cluster"
          - "Local"
      loadBalancerIP:
        kind: "honored"
        description: "The address of the load balancer."
        type: "text"
        default: ""
      loadBalancerClass:
        kind: "honored"
        description: "The class of the load balancer."
        type: "text"
        default: ""
      loadBalancerSourceRanges:
        kind: "honored"
        description: "The networks that the load balancer accepts."
        type: "texts"
        default: []
      sessionAffinity:
        kind: "honored"
        description: "`None` or `ClientIP`."
        type: "text"
        default: ""
        choices:
          - "None"
          - "ClientIP"
      sessionAffinityConfig:
        kind: "honored"
        description: "The settings of the session affinity."
        type: "object"
        default: {}
      headless:
        kind: "section"
        description: "The Service `NAME-headless`."
        rows:
          annotations:
            kind: "honored"
            description: "Annotations for that Service."
            type: "map"
            default: {}
  metrics:
    kind: "section"
    description: "Monitoring. etcd serves its metrics on port 2381, and the agent on port 2386."
    rows:
      enabled:
        kind: "honored"
        description: "Whether to add the `prometheus.io` annotations to the Pods."
        type: "boolean"
        default: false
      podAnnotations:
        kind: "honored"
        description: "Replaces or extends those annotations."
        type: "map"
        default: {}
      useSeparateEndpoint:
        kind: "honored"
        description: "Whether to serve the metrics of etcd on `containerPorts.metrics` instead, and through the Service."
        type: "boolean"
        default: false
      podMonitor:
        kind: "section"
        description: "A PodMonitor for the Prometheus Operator."
        switch: "enabled"
        rows:
          enabled:
            kind: "honored"
            description: "Whether to create the PodMonitor."
            type: "boolean"
            default: false
          namespace:
            kind: "honored"
            description: "Its namespace. The default is that of the release."
            type: "text"
            default: ""
          interval:
            kind: "honored"
            description: "The scrape interval."
            type: "text"
            default: "30s"
          scrapeTimeout:
            kind: "honored"
            description: "The scrape timeout."
            type: "text"
            default: ""
          additionalLabels:
            kind: "honored"
            description: "Labels for the PodMonitor."
            type: "map"
            default: {}
          relabelings:
            kind: "honored"
            description: "Additional relabelings."
            type: "list"
            default: []
          scheme:
            kind: "ignored"
            description: "The metrics port always serves plain HTTP."
            usual:
              - "http"
          tlsConfig:
            kind: "ignored"
            description: "The metrics port always serves plain HTTP."
            usual: []
      prometheusRule:
        kind: "section"
        description: "Alerts for quorum loss, members that are down, the quota, slow disks, leader changes, failed backups and expiring certificates. They need the PodMonitor."
        switch: "enabled"
        rows:
          enabled:
            kind: "honored"
            description: "Whether to create the PrometheusRule."
            type: "boolean"
            default: false
          namespace:
            kind: "honored"
            description: "Its namespace. The default is that of the release."
            type: "text"
            default: ""
          additionalLabels:
            kind: "honored"
            description: "Labels for the PrometheusRule."
            type: "map"
            default: {}
          rules:
            kind: "honored"
            description: "Additional rules."
            type: "list"
            default: []
          runbooks:
            kind: "honored"
            description: "The URL at which you publish `docs/runbooks`. It is the prefix of each `runbook_url`."
            type: "text"
            default: "docs/runbooks"
  enabled:
    kind: "honored"
    description: "Parent charts use this value as the condition of the dependency."
    type: "boolean"
  global:
    kind: "section"
    description: "Values that a parent chart shares with its dependencies."
    otherKeys: "keep"
    rows:
      imageRegistry:
        kind: "honored"
        description: "Replaces the registry of all images."
        type: "text"
      imagePullSecrets:
        kind: "honored"
        description: "Additional image pull Secrets."
        type: "any"
      storageClass:
        kind: "honored"
        description: "Takes precedence over `persistence.storageClass`."
        type: "text"
      defaultStorageClass:
        kind: "honored"
        description: "The default of `persistence.storageClass`."
        type: "text"
      compatibility:
        kind: "section"
        description: "Other platforms."
        otherKeys: "keep"
        rows:
          openshift:
            kind: "section"
            description: "OpenShift."
            otherKeys: "keep"
            rows:
              adaptSecurityContext:
                kind: "honored"
                description: "Whether to omit user and group IDs: `auto` (the default), `force` or `disabled`."
                type: "text"
      security:
        kind: "ignored"
        description: "The chart accepts any image."
        usual:
          - allowInsecureImages: false
          - allowInsecureImages: true
  nameOverride:
    kind: "honored"
    description: "Replaces `etcd` in `NAME`, which is `RELEASE-etcd` by default."
    type: "text"
    default: ""
  fullnameOverride:
    kind: "honored"
    description: "Replaces `NAME`."
    type: "text"
    default: ""
  namespaceOverride:
    kind: "honored"
    description: "Replaces the namespace of the release."
    type: "text"
    default: ""
  kubeVersion:
    kind: "ignored"
    description: "The chart uses the same API versions on every supported Kubernetes."
    usual: []
  commonLabels:
    kind: "honored"
    description: "Labels for all objects."
    type: "map"
    default: {}
  commonAnnotations:
    kind: "honored"
    description: "Annotations for all objects."
    type: "map"
    default: {}
  extraDeploy:
    kind: "honored"
    description: "Additional objects of the release."
    type: "any"
    default: []
  pdb:
    kind: "section"
    description: "The PodDisruptionBudget. By default, one member can be unavailable."
    switch: "create"
    rows:
      create:
        kind: "honored"
        description: "Whether to create the PodDisruptionBudget."
        type: "boolean"
        default: true
        isNullable: true
      minAvailable:
        kind: "honored"
        description: "The number or percentage of members that must be available."
        type: "text"
        default: ""
        format:
          - "^[0-9]+%?$"
          - "a number or a percentage"
      maxUnavailable:
        kind: "honored"
        description: "The number or percentage of members that can be unavailable."
        type: "text"
        default: ""
        format:
          - "^[0-9]+%?$"
          - "a number or a percentage"
  podManagementPolicy:
    kind: "ignored"
    description: "The members must start together, because none is ready without a quorum."
    usual:
      - "Parallel"
  updateStrategy:
    kind: "section"
    description: "The update strategy of the StatefulSet."
    rows:
      type:
        kind: "refused"
        description: "Kubernetes must replace the Pods one at a time, which the hook and the setup Job rely on. Remove the value."
        usual:
          - "RollingUpdate"
      rollingUpdate:
        kind: "refused"
        description: "Kubernetes must replace the Pods one at a time, which the hook and the setup Job rely on. Remove the value."
        usual:
          - partition: 0
          - maxUnavailable: 1
  podLabels:
    kind: "honored"
    description: "Labels for the member Pods."
    type: "map"
    default: {}
  podAnnotations:
    kind: "honored"
    description: "Annotations for the member Pods."
    type: "map"
    default: {}
  podAntiAffinityPreset:
    kind: "honored"
    description: "Whether members prefer (`soft`) or require (`hard`) different nodes."
    type: "text"
    default: "soft"
    choices:
      - "soft"
      - "hard"
    isNullable: true
  podAffinityPreset:
    kind: "honored"
    description: "Whether members prefer (`soft`) or require (`hard`) the same node."
    type: "text"
    default: ""
    choices:
      - "soft"
      - "hard"
    isNullable: true
  nodeAffinityPreset:
    kind: "section"
    description: "The nodes of the members."
    rows:
      type:
        kind: "honored"
        description: "Whether members prefer (`soft`) or require (`hard`) these nodes."
        type: "text"
        default: ""
        choices:
          - "soft"
          - "hard"
        isNullable: true
      key:
        kind: "honored"
        description: "A label of the nodes."
        type: "text"
        default: ""
      values:
        kind: "honored"
        description: "The accepted values of that label."
        type: "texts"
        default: []
  affinity:
    kind: "honored"
    description: "Replaces the affinity of the members, and the presets."
    type: "object"
    default: {}
  topologySpreadConstraints:
    kind: "honored"
    description: "Replaces the default constraint, which prefers different zones."
    type: "list"
    default: []
  nodeSelector:
    kind: "honored"
    description: "The node selector of all Pods."
    type: "map"
    default: {}
  tolerations:
    kind: "honored"
    description: "The tolerations of all Pods."
    type: "list"
    default: []
  priorityClassName:
    kind: "honored"
    description: "The PriorityClass of all Pods."
    type: "text"
    default: ""
  schedulerName:
    kind: "honored"
    description: "The scheduler of all Pods."
    type: "text"
    default: ""
  runtimeClassName:
    kind: "honored"
    description: "The RuntimeClass of all Pods."
    type: "text"
    default: ""
  hostAliases:
    kind: "honored"
    description: "Entries for `/etc/hosts` in the member Pods."
    type: "list"
    default: []
  shareProcessNamespace:
    kind: "honored"
    description: "Whether the containers of a member share their process namespace."
    type: "boolean"
    default: false
  terminationGracePeriodSeconds:
    kind: "honored"
    description: "The time that a member has to leave the cluster. The default is 60."
    type: "text"
    default: ""
    format:
      - "^[0-9]+$"
      - "a number of seconds"
  livenessProbe:
    kind: "section"
    description: "The liveness probe of etcd."
    switch: "enabled"
    rows:
      enabled:
        kind: "honored"
        description: "Whether to use the probe."
        type: "boolean"
        default: true
      initialDelaySeconds:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
      periodSeconds:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
      timeoutSeconds:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
      successThreshold:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
      failureThreshold:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
  readinessProbe:
    kind: "section"
    description: "The readiness probe of etcd."
    switch: "enabled"
    rows:
      enabled:
        kind: "honored"
        description: "Whether to use the probe."
        type: "boolean"
        default: true
      initialDelaySeconds:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
      periodSeconds:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
      timeoutSeconds:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
      successThreshold:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
      failureThreshold:
        kind: "honored"
        description: "Replaces this field of the probe."
        type: "integer"
  startupProbe:
    kind: "section"
    description: "The startup probe of etcd."
    switch: "enabled"
    rows:
      enabled:
        kind: "ignored"
        description: "The startup probe is always on, and waits without a limit, because etcd can wait a long time for its peers."
        usual:
          - true
      initialDelaySeconds:
        kind: "ignored"
        description: "The startup probe is always on, and waits without a limit, because etcd can wait a long time for its peers."
        usual: []
      periodSeconds:
        kind: "ignored"
        description: "The startup probe is always on, and waits without a limit, because etcd can wait a long time for its peers."
        usual:
          - 10
      timeoutSeconds:
        kind: "ignored"
        description: "The startup probe is always on, and waits without a limit, because etcd can wait a long time for its peers."
        usual:
          - 5
      successThreshold:
        kind: "ignored"
        description: "The startup probe is always on, and waits without a limit, because etcd can wait a long time for its peers."
        usual:
          - 1
      failureThreshold:
        kind: "ignored"
        description: "The startup probe is always on, and waits without a limit, because etcd can wait a long time for its peers."
        usual:
          - 60
  customLivenessProbe:
    kind: "honored"
    description: "Replaces the liveness probe. If it runs a command, or uses a port that etcd does not serve, only its timing is used."
    type: "object"
    default: {}
  customReadinessProbe:
    kind: "honored"
    description: "Replaces the readiness probe. If it runs a command, or uses a port that etcd does not serve, only its timing is used."
    type: "object"
    default: {}
  customStartupProbe:
    kind: "ignored"
    description: "The startup probe is always on, and waits without a limit, because etcd can wait a long time for its peers."
    usual: []
  lifecycleHooks:
    kind: "section"
    description: "The hooks of the etcd container."
    rows:
      preStop:
        kind: "ignored"
        description: "The agent needs this hook. It transfers leadership, and removes the member only in a scale-down."
        usual: []
      postStart:
        kind: "refused"
        description: "The hook would run before etcd has its configuration. Run the commands in a Job in `extraDeploy`."
        usual: []
  initContainers:
    kind: "honored"
    description: "Additional init containers, which run before the agent."
    type: "list"
    default: []
  sidecars:
    kind: "honored"
    description: "Additional containers."
    type: "list"
    default: []
  extraVolumes:
    kind: "honored"
    description: "Additional volumes of the member Pods."
    type: "list"
    default: []
  extraVolumeMounts:
    kind: "honored"
    description: "Additional mounts of the etcd container."
    type: "list"
    default: []
  extraVolumeClaimTemplates:
    kind: "honored"
    description: "Additional PVC templates. They cannot change after the installation."
    type: "list"
    default: []
  serviceAccount:
    kind: "section"
    description: "The ServiceAccount of the members. It gets the Role of the agents, which can read the root password."
    rows:
      create:
        kind: "honored"
        description: "Whether to create the ServiceAccount that `name` names."
        type: "boolean"
        default: true
      name:
        kind: "honored"
        description: "Its name. If empty or `default`, the chart creates `NAME-agent`."
        type: "text"
        default: ""
      labels:
        kind: "honored"
        description: "Labels for the ServiceAccount."
        type: "map"
        default: {}
      annotations:
        kind: "honored"
        description: "Annotations for the ServiceAccount."
        type: "map"
        default: {}
      automountServiceAccountToken:
        kind: "ignored"
        description: "The Pod decides. Use `automountServiceAccountToken`."
        usual:
          - true
  automountServiceAccountToken:
    kind: "honored"
    description: "Whether containers other than the agent get the token of the ServiceAccount."
    type: "boolean"
    default: false
  podSecurityContext:
    kind: "section"
    description: "Other keys are passed to the Pods. If neither this nor `containerSecurityContext` is enabled, or on OpenShift, the chart sets no IDs."
    otherKeys: "keep"
    rows:
      enabled:
        kind: "honored"
        description: "Whether to apply these values."
        type: "boolean"
        default: true
        isNullable: true
      fsGroup:
        kind: "honored"
        description: "The group that owns the volumes."
        type: "integer"
        default: 1001
        isNullable: true
  containerSecurityContext:
    kind: "section"
    description: "The IDs and `seLinuxOptions` apply to all containers. Other keys are passed to the etcd container."
    otherKeys: "keep"
    rows:
      enabled:
        kind: "honored"
        description: "See `podSecurityContext`."
        type: "boolean"
        default: true
        isNullable: true
      runAsUser:
        kind: "honored"
        description: "The user ID."
        type: "integer"
        default: 1001
        isNullable: true
      runAsGroup:
        kind: "honored"
        description: "The group ID."
        type: "integer"
        default: 1001
        isNullable: true
  volumePermissions:
    kind: "section"
    description: "An init container that runs as root, for storage that ignores `fsGroup`."
    switch: "enabled"
    rows:
      enabled:
        kind: "honored"
        description: "Whether to change the owner of the volume."
        type: "boolean"
        default: false
      image:
        kind: "section"
        description: "An image that has `chown`. Without a tag or a digest, and instead of Bitnami’s withdrawn images, the agent image is used."
        rows:
          registry:
            kind: "honored"
            description: "Replaces the registry in `repository`."
            type: "text"
            default: ""
          repository:
            kind: "honored"
            description: "The repository of the image."
            type: "text"
            default: ""
          tag:
            kind: "honored"
            description: "The tag."
            type: "text"
            default: ""
          digest:
            kind: "honored"
            description: "A digest to use instead of the tag."
            type: "text"
            default: ""
          pullPolicy:
            kind: "honored"
            description: "The pull policy."
            type: "text"
            default: "IfNotPresent"
            choices:
              - "Always"
              - "IfNotPresent"
              - "Never"
          pullSecrets:
            kind: "honored"
            description: "Additional image pull Secrets."
            type: "any"
            default: []
      resources:
        kind: "honored"
        description: "The resources of the container. The default is those of the agent."
        type: "object"
        default: {}
        keys:
          - "requests"
          - "limits"
          - "claims"
      resourcesPreset:
        kind: "ignored"
        description: "Use `volumePermissions.resources`."
        usual:
          - "none"
          - "nano"
