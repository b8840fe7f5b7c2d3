# The quorate operator and its CRDs. On Kubernetes 1.30 and later, also apply admission.yaml.
# Generated from manifests/charts/etcd-operator by `make manifests`; do not edit.
# Sources: sha256:7bade574ee847203e448465b7feb38314351a1c1b5d27f8f59be8bb5c8934d2a
#
#   kubectl apply --server-side -f install.yaml
---
apiVersion: v1
kind: Namespace
metadata:
  name: quorate-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdbackups.etcd.etcd.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: etcd.etcd.io
  scope: Namespaced
  names:
    kind: EtcdBackup
    listKind: EtcdBackupList
    plural: etcdbackups
    singular: etcdbackup
    shortNames:
      - etcdbackup
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Cluster
          type: string
          jsonPath: .spec.clusterName
        - name: Storage
          type: string
          jsonPath: .spec.storageType
        - name: Size
          type: integer
          jsonPath: .status.backupSize
        - name: Last-Success
          type: date
          jsonPath: .status.lastSuccessfulTime
        - name: Recovery-Point
          type: date
          jsonPath: .status.recoveryPoint
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Revision
          type: integer
          jsonPath: .status.etcdRevision
          priority: 1
        - name: Path
          type: string
          jsonPath: .status.storagePath
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: A one-time or scheduled backup of an EtcdCluster in the same namespace.
          type: object
          required:
            - spec
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: The cluster to back up, the schedule, and the storage location.
              type: object
              required:
                - clusterName
                - storageType
              properties:
                clusterName:
                  description: The name of the EtcdCluster to back up.
                  type: string
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                  maxLength: 52
                clusterNamespace:
                  description: Accepted for compatibility. If set, the value must be the namespace of this EtcdBackup, because
                    cross-namespace references are not supported.
                  type: string
                  maxLength: 63
                schedule:
                  description: "When to take backups: a five-field cron expression, a macro such as `@daily`, or an interval
                    such as `@every 6h`. If not set, one backup is taken immediately. If more than ten
                    EtcdBackups share a schedule, each is delayed by up to 29 minutes."
                  type: string
                  maxLength: 128
                  x-kubernetes-validations:
                    - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                        +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                        +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                      message: 'schedule must have five fields (minute, hour, day of month, month, day of week) such as "0 2 * * *",
                        or be a macro such as @daily, or an interval of at least one minute such as "@every
                        6h": remove any field for seconds or years'
                    - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ @=]+( +[^ ]+){4} *$') || self.matches('(?i)^
                        *((CRON_)?TZ=[^ ]+
                        +)?([*?]|(0*([1-5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*([1-\
                        5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?)*,*
                        +([*?]|(0*(1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*\
                        (1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?)*,*
                        +([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?)(/0*[1-9][0-9]{0,3}\
                        )?(,+([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?)(/0*[1-9][0-9]{\
                        0,3})?)*,*
                        +([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0*([1-9]|\
                        1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/0*[1-9][0-9]{0,3})?(,+([\
                        *?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0*([1-9]|1[0\
                        -2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/0*[1-9][0-9]{0,3})?)*,*
                        +([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri|sat)(-(0*([0-7])|sun|mon|tue|wed|thu|fri|sa\
                        t))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri|sat)(-(0*([0-7]\
                        )|sun|mon|tue|wed|thu|fri|sat))?)(/0*[1-9][0-9]{0,3})?)*,* *$')"
                      message: "schedule contains an invalid cron value (L, W and # are not supported): use 0-59 for minutes, 0-23
                        for hours, 1-31 for days, 1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for weekdays"
                    - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                        +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                      message: "schedule specifies a day that does not exist in its month, so it would never run: choose another
                        day, or set suspend to true to pause a backup schedule"
                    - rule: "!self.matches('=[^ ]') || (self.matches('^ *[^= ]+=[A-Z][A-Za-z0-9+_/-]*( |$)') &&
                        !self.matches('=Local( |$)') &&
                        timestamp('2020-01-01T00:00:00Z').getHours(self.findAll('[^= ]+', 2)[1]) >= 0)"
                      message: "CRON_TZ in schedule must be an IANA time zone with exact capitalization, such as Europe/Berlin,
                        Asia/Shanghai or UTC, and not an offset such as UTC+8 or an abbreviation such as CEST:
                        correct the time zone"
                timeZone:
                  description: The time zone of the schedule, such as `Europe/Berlin`. Defaults to UTC.
                  type: string
                  maxLength: 64
                  x-kubernetes-validations:
                    - rule: self.matches('^[A-Z][A-Za-z0-9+_-]*(\\/[A-Za-z0-9+_-]+)*$') && self != 'Local' &&
                        timestamp('2020-01-01T00:00:00Z').getHours(self) >= 0
                      message: "timeZone must be an IANA time zone with exact capitalization, such as Europe/Berlin, Asia/Shanghai
                        or UTC, and not an offset such as UTC+8 or an abbreviation such as CEST: correct the
                        time zone"
                suspend:
                  description: If true, no further scheduled backups are taken.
                  type: boolean
                  default: false
                drill:
                  description: Periodically restores the newest backup as a test, and compares its keys. Requires `schedule`.
                  type: object
                  required:
                    - schedule
                  properties:
                    schedule:
                      description: "When to run the restore test: a five-field cron expression or a macro such as `@weekly`, in the
                        time zone of the backup schedule."
                      type: string
                      maxLength: 128
                      x-kubernetes-validations:
                        - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                            +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                            +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                          message: 'drill.schedule must have five fields (minute, hour, day of month, month, day of week) such as "0 2 *
                            * *", or be a macro such as @daily, or an interval of at least one minute such as
                            "@every 6h": remove any field for seconds or years'
                        - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ @=]+( +[^ ]+){4} *$') || self.matches('(?i)^
                            *((CRON_)?TZ=[^ ]+
                            +)?([*?]|(0*([1-5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*\
                            ([1-5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?)*,*
                            +([*?]|(0*(1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?(,+([*?]\
                            |(0*(1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?)*,*
                            +([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?)(/0*[1-9][0-9]{\
                            0,3})?(,+([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?)(/0*[1-\
                            9][0-9]{0,3})?)*,*
                            +([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0*([1\
                            -9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/0*[1-9][0-9]{0,3\
                            })?(,+([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(\
                            0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/0*[1-9][0-9\
                            ]{0,3})?)*,*
                            +([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri|sat)(-(0*([0-7])|sun|mon|tue|wed|thu|fr\
                            i|sat))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri|sat)(-(\
                            0*([0-7])|sun|mon|tue|wed|thu|fri|sat))?)(/0*[1-9][0-9]{0,3})?)*,* *$')"
                          message: "drill.schedule contains an invalid cron value (L, W and # are not supported): use 0-59 for minutes,
                            0-23 for hours, 1-31 for days, 1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for
                            weekdays"
                        - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                            +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                          message: "drill.schedule specifies a day that does not exist in its month, so it would never run: choose
                            another day, or set suspend to true to pause a backup schedule"
                        - rule: "!self.matches('=[^ ]') || (self.matches('^ *[^= ]+=[A-Z][A-Za-z0-9+_/-]*( |$)') &&
                            !self.matches('=Local( |$)') &&
                            timestamp('2020-01-01T00:00:00Z').getHours(self.findAll('[^= ]+', 2)[1]) >= 0)"
                          message: "CRON_TZ in drill.schedule must be an IANA time zone with exact capitalization, such as
                            Europe/Berlin, Asia/Shanghai or UTC, and not an offset such as UTC+8 or an
                            abbreviation such as CEST: correct the time zone"
                retentionPolicy:
                  description: Which scheduled backups to keep. If not set, all backups are kept. If several limits are set, a
                    backup must meet all of them to be kept. Requires `schedule`.
                  type: object
                  properties:
                    maxBackups:
                      description: The maximum number of backups to keep.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 10000
                    maxAge:
                      description: The maximum age of a backup, such as `30d`. Must be longer than zero.
                      type: string
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+[smhdw])+$')
                          message: "retentionPolicy.maxAge must be a duration of integers with the units s, m, h, d or w, such as 30s,
                            1h30m or 90d: use 365d for a year, and 30d for a month"
                    changesMaxAge:
                      description: The maximum age of the changes that continuous backup has stored, such as `7d`. Older backups
                        stay restorable without their changes. If not set, all changes since the oldest backup
                        are kept.
                      type: string
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+[smhdw])+$')
                          message: "retentionPolicy.changesMaxAge must be a duration of integers with the units s, m, h, d or w, such as
                            30s, 1h30m or 90d: use 365d for a year, and 30d for a month"
                    keep:
                      description: Keeps one backup (the last) per hour, day, week or month, for as many recent periods as you
                        specify. All other backups are deleted. At least one count must be set.
                      type: object
                      properties:
                        hourly:
                          description: The number of hourly backups to keep.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                        daily:
                          description: The number of daily backups to keep.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                        weekly:
                          description: The number of weekly backups to keep. A week starts on Monday.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                        monthly:
                          description: The number of monthly backups to keep.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                  x-kubernetes-validations:
                    - rule: "!has(self.changesMaxAge) || !self.changesMaxAge.matches('^(0+[smhdw])+$')"
                      message: "retentionPolicy.changesMaxAge must be longer than zero, or every change would expire at once: set a
                        duration such as 7d, or remove changesMaxAge"
                continuous:
                  description: "Enables continuous backup for point-in-time recovery (PITR). Every change between scheduled
                    backups is also stored, so you can restore any revision or time since the oldest retained
                    backup. Changes to users and roles are not stored: a restored cluster has the users and
                    roles of the last snapshot before the restored point. Requires `schedule`."
                  type: object
                  properties:
                    maxLag:
                      description: The maximum time that a change may wait before continuous backup stores it, such as `10s`. A
                        restore can lose the changes of this last period. Values below one second are treated
                        as one second.
                      type: string
                      maxLength: 16
                      default: 10s
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+[smhdw])+$')
                          message: "continuous.maxLag must be a duration of integers with the units s, m, h, d or w, such as 30s, 1h30m
                            or 90d: use 365d for a year, and 30d for a month"
                compression:
                  description: Compresses the snapshot with zstd.
                  type: boolean
                  default: false
                rateLimit:
                  description: The maximum number of bytes per second for uploading the backup and for reading it back for
                    verification, such as `20Mi`. Must be at least `1Mi`. If not set, there is no limit.
                  anyOf:
                    - type: integer
                    - type: string
                  pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                  x-kubernetes-int-or-string: true
                encryption:
                  description: Encrypts the snapshot before it is uploaded.
                  type: object
                  required:
                    - keySecret
                  properties:
                    keySecret:
                      description: "The Secret with the encryption key: 32 bytes, base64-encoded. The default key name is `key`.
                        Additional lines of the value can hold previous encryption keys, which are used only
                        for decryption."
                      type: object
                      required:
                        - name
                      properties:
                        key:
                          description: "The key of the Secret that holds the value. When absent: the default key in the description of
                            the parent field."
                          type: string
                          minLength: 1
                          maxLength: 253
                        name:
                          description: The name of the object.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                includeSecrets:
                  description: "Also stores the cluster's CA with its private key, the passwords, and the other Secrets that
                    `spec.security` of the cluster names, so that clients keep their credentials after a
                    restore at another site. Requires `encryption`. When absent: false."
                  type: boolean
                serviceAccountName:
                  description: The ServiceAccount of the backup Pod, for example a ServiceAccount with cloud permissions for the
                    backup store. The operator grants this ServiceAccount permission to report the backup's
                    status. If not set, the operator creates a ServiceAccount.
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                podTemplate:
                  description: Settings for the Pods of this backup, applied on top of the cluster's `jobPodTemplate`. Restores
                    of this backup inherit these settings.
                  type: object
                  properties:
                    metadata:
                      description: Labels and annotations to add to the Pods.
                      type: object
                      properties:
                        labels:
                          description: Labels to add, in addition to those that the operator sets.
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                        annotations:
                          description: Annotations to add.
                          type: object
                          additionalProperties:
                            type: string
                    nodeSelector:
                      description: "The node selector of the Pods. When absent: inherited from the member Pods."
                      type: object
                      additionalProperties:
                        description: The value of a label.
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                    affinity:
                      description: "The affinity rules of the Pods. When absent: the node affinity of the members."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      description: "The tolerations of the Pods. When absent: inherited from the member Pods."
                      type: array
                      items:
                        description: A Kubernetes structure that is passed through unchanged.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: atomic
                      maxItems: 64
                    priorityClassName:
                      description: "The PriorityClass of the Pods. When absent: inherited from the member Pods."
                      type: string
                      maxLength: 253
                    spec:
                      description: A partial Pod spec, merged in the same way as `podTemplate.spec` of an EtcdCluster. The container
                        name `job` matches the main container of every Job Pod. The names `backup`, `archive`,
                        `check`, `drill`, `restore` and `defrag` each match the main container of one kind of
                        Pod.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                resources:
                  description: "The compute resources of each container in the backup Pods. The values that you set replace the
                    defaults completely, and are not merged with the defaults. When absent: built-in defaults
                    for each container, with a CPU limit if etcd has one."
                  type: object
                  properties:
                    requests:
                      description: The minimum amount of each resource to reserve.
                      type: object
                      additionalProperties:
                        description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                      maxProperties: 16
                    limits:
                      description: The maximum amount of each resource that may be used.
                      type: object
                      additionalProperties:
                        description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                      maxProperties: 16
                  x-kubernetes-validations:
                    - rule: "!(has(self.requests) && has(self.limits) && 'cpu' in self.requests && 'cpu' in self.limits) ||
                        (type(self.requests['cpu']) == int ? double(self.requests['cpu']) :
                        double(self.requests['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.requests['cpu'].find('[a-zA-Z]*$')]) <=
                        (type(self.limits['cpu']) == int ? double(self.limits['cpu']) :
                        double(self.limits['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                        0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                        1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0,
                        'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0,
                        'Ei': 1152921504606847000.0}[self.limits['cpu'].find('[a-zA-Z]*$')])"
                      message: "resources.requests.cpu must not exceed resources.limits.cpu, or Kubernetes cannot create the Pod:
                        increase the limit, or decrease the request"
                    - rule: "!(has(self.requests) && has(self.limits) && 'memory' in self.requests && 'memory' in self.limits) ||
                        (type(self.requests['memory']) == int ? double(self.requests['memory']) :
                        double(self.requests['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.requests['memory'].find('[a-zA-Z]*$')]) <=
                        (type(self.limits['memory']) == int ? double(self.limits['memory']) :
                        double(self.limits['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.limits['memory'].find('[a-zA-Z]*$')])"
                      message: "resources.requests.memory must not exceed resources.limits.memory, or Kubernetes cannot create the
                        Pod: increase the limit, or decrease the request"
                ttl:
                  description: How long to keep the EtcdBackup object after the backup completes, such as `72h`. With a
                    schedule, this time applies to the EtcdBackup object that each scheduled run creates. The
                    stored backup is not deleted.
                  type: string
                  maxLength: 16
                  x-kubernetes-validations:
                    - rule: self.matches('^([0-9]+[smhdw])+$')
                      message: "ttl must be a duration of integers with the units s, m, h, d or w, such as 30s, 1h30m or 90d: use
                        365d for a year, and 30d for a month"
                storageType:
                  description: The type of storage. `Local` is a PersistentVolumeClaim in the same namespace.
                  type: string
                  enum:
                    - S3
                    - GCS
                    - Azure
                    - Local
                s3:
                  description: The S3 bucket. Required if `storageType` is `S3`.
                  type: object
                  required:
                    - bucket
                  properties:
                    bucket:
                      description: The name of the bucket.
                      type: string
                      minLength: 3
                      maxLength: 63
                    region:
                      description: The region of the bucket.
                      type: string
                      maxLength: 63
                    endpoint:
                      description: The URL of an S3-compatible store other than AWS, such as `https://minio.storage:9000`.
                      type: string
                      maxLength: 2048
                    path:
                      description: The prefix of the object names.
                      type: string
                      maxLength: 512
                    forcePathStyle:
                      description: Uses path-style URLs, with the bucket in the path instead of the host name. Most stores other
                        than AWS need this.
                      type: boolean
                      default: false
                    credentialsSecret:
                      description: The Secret with the access key ID and the secret access key. If no Secret is set, the Pod's cloud
                        identity is used.
                      type: object
                      required:
                        - name
                      properties:
                        keys:
                          description: The key names in the Secret, if they differ from the defaults.
                          type: object
                          properties:
                            accessKey:
                              description: "The key of the Secret that holds the access key ID. When absent: `accessKey`,
                                `AWS_ACCESS_KEY_ID` or `ACCESS_KEY_ID`."
                              type: string
                              minLength: 1
                              maxLength: 253
                            secretKey:
                              description: "The key of the Secret that holds the secret access key. When absent: `secretKey`,
                                `AWS_SECRET_ACCESS_KEY` or `SECRET_ACCESS_KEY`."
                              type: string
                              minLength: 1
                              maxLength: 253
                            sessionToken:
                              description: "The key of the Secret that holds the session token of temporary credentials. When absent:
                                `sessionToken` or `AWS_SESSION_TOKEN`, if the Secret has one of them."
                              type: string
                              minLength: 1
                              maxLength: 253
                        name:
                          description: The name of the object.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                    accessKeySecret:
                      description: The name of a Secret with the access key ID in the key `accessKey`. Requires `secretKeySecret`.
                        To use one Secret for both values, set `credentialsSecret` instead.
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    secretKeySecret:
                      description: The name of a Secret with the secret access key in the key `secretKey`. Requires
                        `accessKeySecret`.
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    caSecret:
                      description: The Secret with the CA certificate of a store that uses a private CA. The default key is
                        `ca.crt`.
                      type: object
                      required:
                        - name
                      properties:
                        key:
                          description: "The key of the Secret that holds the value. When absent: the default key in the description of
                            the parent field."
                          type: string
                          minLength: 1
                          maxLength: 253
                        name:
                          description: The name of the object.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                    serverSideEncryption:
                      description: "Server-side encryption of the objects. When absent: `aws:kms` if `kmsKeyID` is set, and
                        otherwise the default of the bucket."
                      type: string
                      enum:
                        - AES256
                        - aws:kms
                        - aws:kms:dsse
                    kmsKeyID:
                      description: The ID, ARN or alias of the KMS key for server-side encryption.
                      type: string
                      maxLength: 2048
                  x-kubernetes-validations:
                    - rule: has(self.accessKeySecret) == has(self.secretKeySecret) && !(has(self.credentialsSecret) &&
                        has(self.accessKeySecret))
                      message: "s3 has an incomplete or conflicting set of credentials: set only credentialsSecret, set both
                        accessKeySecret and secretKeySecret, or set none of them to use the Pod's cloud
                        identity"
                    - rule: "!has(self.endpoint) ||
                        self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:\
                        [0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
                      message: "s3.endpoint must be a URL without credentials or a query, such as https://storage.example.com:9000:
                        start it with https:// or http://, and remove any credentials or query"
                    - rule: "!has(self.bucket) || self.bucket.matches('^(arn:[^ ]+|[A-Za-z0-9._:-]+)$')"
                      message: "s3.bucket must be only the bucket name, such as etcd-backups: remove s3://, and move any prefix to
                        s3.path"
                    - rule: "!has(self.region) || self.region.matches('^[A-Za-z0-9._-]*$')"
                      message: "s3.region must be a region code, such as eu-central-1: use the code, and move any URL to
                        s3.endpoint"
                    - rule: "!has(self.kmsKeyID) || !has(self.serverSideEncryption) || self.serverSideEncryption != 'AES256'"
                      message: "s3.kmsKeyID has no effect with serverSideEncryption AES256: use aws:kms, or remove kmsKeyID"
                gcs:
                  description: The Google Cloud Storage bucket. Required if `storageType` is `GCS`.
                  type: object
                  required:
                    - bucket
                  properties:
                    bucket:
                      description: The name of the bucket.
                      type: string
                      minLength: 3
                      maxLength: 222
                    path:
                      description: The prefix of the object names.
                      type: string
                      maxLength: 512
                    credentialsSecret:
                      description: The Secret with the service account credentials. The default key is `serviceAccount`,
                        `credentials.json` or `key.json`. If no Secret is set, the Pod's cloud identity is
                        used.
                      type: object
                      required:
                        - name
                      properties:
                        key:
                          description: "The key of the Secret that holds the value. When absent: the default key in the description of
                            the parent field."
                          type: string
                          minLength: 1
                          maxLength: 253
                        name:
                          description: The name of the object.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                    endpoint:
                      description: The URL of a private or regional endpoint under `googleapis.com`, or of an emulator.
                      type: string
                      maxLength: 2048
                    kmsKeyName:
                      description: The Cloud KMS key for server-side encryption, as `projects/…/cryptoKeys/NAME`.
                      type: string
                      maxLength: 2048
                  x-kubernetes-validations:
                    - rule: "!has(self.endpoint) ||
                        self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:\
                        [0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
                      message: "gcs.endpoint must be a URL without credentials or a query, such as https://storage.example.com:9000:
                        start it with https:// or http://, and remove any credentials or query"
                    - rule: "!has(self.bucket) || self.bucket.matches('^[a-z0-9._-]+$')"
                      message: "gcs.bucket must be only the bucket name, in lowercase: remove gs://, and move any prefix to
                        gcs.path"
                azure:
                  description: The Azure Blob Storage container. Required if `storageType` is `Azure`.
                  type: object
                  required:
                    - account
                    - container
                  properties:
                    account:
                      description: The name of the storage account.
                      type: string
                      minLength: 3
                      maxLength: 24
                    container:
                      description: The name of the container.
                      type: string
                      minLength: 3
                      maxLength: 63
                    path:
                      description: The prefix of the blob names.
                      type: string
                      maxLength: 512
                    credentialsSecret:
                      description: The Secret with an account key or a SAS token. If no Secret is set, the Pod's cloud identity is
                        used.
                      type: object
                      required:
                        - name
                      properties:
                        keys:
                          description: The key names in the Secret, if they differ from the defaults.
                          type: object
                          properties:
                            accountKey:
                              description: "The key of the Secret that holds the storage account key. When absent: `accountKey`,
                                `AZURE_STORAGE_KEY` or `AZURE_STORAGE_ACCOUNT_KEY`."
                              type: string
                              minLength: 1
                              maxLength: 253
                            sasToken:
                              description: "The key of the Secret that holds the SAS token. When absent: `sasToken` or
                                `AZURE_STORAGE_SAS_TOKEN`."
                              type: string
                              minLength: 1
                              maxLength: 253
                        name:
                          description: The name of the object.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                    endpoint:
                      description: "The URL of the blob service, such as `https://ACCOUNT.blob.core.chinacloudapi.cn`. When absent:
                        `https://ACCOUNT.blob.core.windows.net`."
                      type: string
                      maxLength: 2048
                    encryptionScope:
                      description: The encryption scope for server-side encryption.
                      type: string
                      maxLength: 63
                  x-kubernetes-validations:
                    - rule: "!has(self.endpoint) ||
                        self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:\
                        [0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
                      message: "azure.endpoint must be a URL without credentials or a query, such as
                        https://storage.example.com:9000: start it with https:// or http://, and remove any
                        credentials or query"
                    - rule: "!has(self.account) || self.account.matches('^[A-Za-z0-9]+$')"
                      message: "azure.account must be only the storage account name, with letters and digits: move any URL to
                        azure.endpoint"
                    - rule: "!has(self.container) || self.container.matches('^[$]?[a-z0-9-]+$')"
                      message: "azure.container must be only the container name, with lowercase letters, digits and hyphens: move
                        any prefix to azure.path"
                local:
                  description: The volume. Required if `storageType` is `Local`.
                  type: object
                  required:
                    - claimName
                  properties:
                    claimName:
                      description: The name of the PersistentVolumeClaim.
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    path:
                      description: The directory on the volume.
                      type: string
                      maxLength: 512
                  x-kubernetes-validations:
                    - rule: "!has(self.path) || !self.path.matches('(^|/)[.][.](/|$)')"
                      message: 'local.path must not point outside the volume: remove ".." from the path'
              x-kubernetes-validations:
                - rule: has(self.s3) == (self.storageType == 'S3') && has(self.gcs) == (self.storageType == 'GCS') &&
                    has(self.azure) == (self.storageType == 'Azure') && has(self.local) == (self.storageType
                    == 'Local')
                  message: "exactly one backup store must be set, and it must match storageType: set s3 for S3, gcs for GCS,
                    azure for Azure or local for Local, and remove the others"
                - rule: "!has(self.timeZone) || !has(self.schedule) || !self.schedule.contains('=')"
                  message: "timeZone and CRON_TZ in schedule must not both be set: remove one of them"
                - rule: "!has(self.rateLimit) || (type(self.rateLimit) == int ? double(self.rateLimit) :
                    double(self.rateLimit.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                    0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                    1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                    1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                    1152921504606847000.0}[self.rateLimit.find('[a-zA-Z]*$')]) >= 1048576.0"
                  message: "rateLimit must be at least 1Mi, or a large backup cannot finish within its six-hour deadline: set it
                    to 1Mi or more"
                - rule: "!has(self.suspend) || !self.suspend || has(self.schedule)"
                  message: "suspend applies only to scheduled backups: remove suspend, or set schedule"
                - rule: "!has(self.timeZone) || has(self.schedule)"
                  message: "timeZone applies only to scheduled backups: remove timeZone, or set schedule"
                - rule: "!has(self.continuous) || has(self.schedule)"
                  message: "continuous requires a schedule, because it stores the changes between scheduled backups: remove
                    continuous, or set schedule"
                - rule: "!has(self.drill) || has(self.schedule)"
                  message: "drill (restore tests) applies only to scheduled backups: remove drill, or set schedule"
                - rule: "!has(self.retentionPolicy) || has(self.schedule)"
                  message: "retentionPolicy applies only to scheduled backups: remove retentionPolicy, or set schedule"
                - rule: "!has(self.includeSecrets) || !self.includeSecrets || has(self.encryption)"
                  message: "includeSecrets requires encryption, because it stores private keys and passwords: set
                    encryption.keySecret, or remove includeSecrets"
                - rule: "has(oldSelf.schedule) || ((has(self.clusterName) ? has(oldSelf.clusterName) && self.clusterName ==
                    oldSelf.clusterName : !(has(oldSelf.clusterName))) && (has(self.schedule) ?
                    has(oldSelf.schedule) && self.schedule == oldSelf.schedule : !(has(oldSelf.schedule))) &&
                    (has(self.storageType) ? has(oldSelf.storageType) && self.storageType ==
                    oldSelf.storageType : !(has(oldSelf.storageType))) && (has(self.s3) ? has(oldSelf.s3) &&
                    self.s3 == oldSelf.s3 : !(has(oldSelf.s3))) && (has(self.gcs) ? has(oldSelf.gcs) &&
                    self.gcs == oldSelf.gcs : !(has(oldSelf.gcs))) && (has(self.azure) ? has(oldSelf.azure) &&
                    self.azure == oldSelf.azure : !(has(oldSelf.azure))) && (has(self.local) ?
                    has(oldSelf.local) && self.local == oldSelf.local : !(has(oldSelf.local))) &&
                    (has(self.compression) ? has(oldSelf.compression) && self.compression ==
                    oldSelf.compression : !(has(oldSelf.compression))) && (has(self.encryption) ?
                    has(oldSelf.encryption) && self.encryption == oldSelf.encryption :
                    !(has(oldSelf.encryption))))"
                  message: "the cluster, schedule, store, compression and encryption of a one-time backup cannot be changed,
                    because it runs only once: create another EtcdBackup"
                - rule: "!has(oldSelf.schedule) || (has(self.schedule) && self.clusterName == oldSelf.clusterName)"
                  message: "schedule cannot be removed from a scheduled backup, and clusterName cannot be changed: set suspend
                    to true to stop the backups, or create another EtcdBackup"
                - rule: "!has(self.retentionPolicy) || !has(self.retentionPolicy.keep) || has(self.retentionPolicy.keep.hourly)
                    || has(self.retentionPolicy.keep.daily) || has(self.retentionPolicy.keep.weekly) ||
                    has(self.retentionPolicy.keep.monthly) || !(!has(oldSelf.retentionPolicy) ||
                    !has(oldSelf.retentionPolicy.keep) || has(oldSelf.retentionPolicy.keep.hourly) ||
                    has(oldSelf.retentionPolicy.keep.daily) || has(oldSelf.retentionPolicy.keep.weekly) ||
                    has(oldSelf.retentionPolicy.keep.monthly))"
                  message: "retentionPolicy.keep must not be empty, because it would select no backups to keep: set hourly,
                    daily, weekly or monthly, or remove keep"
                - rule: "!has(self.retentionPolicy) || !has(self.retentionPolicy.maxAge) ||
                    !self.retentionPolicy.maxAge.matches('^(0+[smhdw])+$') || !(!has(oldSelf.retentionPolicy)
                    || !has(oldSelf.retentionPolicy.maxAge) ||
                    !oldSelf.retentionPolicy.maxAge.matches('^(0+[smhdw])+$'))"
                  message: "retentionPolicy.maxAge must be longer than zero, or every backup would expire at once: set a
                    duration such as 30d, or remove maxAge for no age limit"
            status:
              description: The observed state of the backup.
              type: object
              properties:
                phase:
                  description: The phase of the backup.
                  type: string
                  enum:
                    - Pending
                    - Running
                    - Completed
                    - Failed
                conditions:
                  description: The conditions of the backup.
                  type: array
                  items:
                    description: A standard Kubernetes status condition, which `kubectl wait` can wait for.
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    properties:
                      type:
                        description: The type of the condition.
                        type: string
                        minLength: 1
                        maxLength: 316
                      status:
                        description: The status of the condition.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        description: A CamelCase reason for the status.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: A human-readable explanation of what was observed and what action is taken or needed.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: The `metadata.generation` that this condition describes.
                        type: integer
                        format: int64
                        minimum: 0
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                backupSize:
                  description: The size of the stored backup, in bytes.
                  type: integer
                  format: int64
                snapshotSize:
                  description: The size of the snapshot before compression and encryption, in bytes.
                  type: integer
                  format: int64
                progressBytes:
                  description: The number of bytes processed so far.
                  type: integer
                  format: int64
                sha256:
                  description: The SHA-256 of the stored backup, in hexadecimal.
                  type: string
                storagePath:
                  description: The location of the stored backup.
                  type: string
                earlierBackups:
                  description: The newest three backups that earlier EtcdBackups of this name have stored, newest first. If this
                    field is set, a restore of this EtcdBackup needs `spec.newest`.
                  type: array
                  items:
                    description: A backup that an earlier EtcdBackup of the same name has stored.
                    type: object
                    required:
                      - storagePath
                      - revision
                      - time
                    properties:
                      storagePath:
                        description: The location of the stored backup.
                        type: string
                      revision:
                        description: The revision.
                        type: integer
                        format: int64
                      time:
                        description: When the snapshot was taken, or when continuous backup received the change.
                        type: string
                        format: date-time
                  x-kubernetes-list-type: atomic
                etcdVersion:
                  description: The version of the etcd member that the snapshot was taken from.
                  type: string
                etcdRevision:
                  description: The etcd revision of the snapshot.
                  type: integer
                  format: int64
                memberID:
                  description: The ID of the member that the snapshot was taken from, in hexadecimal.
                  type: string
                startTime:
                  description: When the backup started.
                  type: string
                  format: date-time
                completionTime:
                  description: When the backup was stored and verified.
                  type: string
                  format: date-time
                lastSuccessfulTime:
                  description: When a backup of this schedule last completed.
                  type: string
                  format: date-time
                lastVerifiedTime:
                  description: When a backup of this schedule last passed a restore test.
                  type: string
                  format: date-time
                observedGeneration:
                  description: The `metadata.generation` that this status describes.
                  type: integer
                  format: int64
                archive:
                  description: The progress of continuous backup. Set only for a schedule with `continuous`.
                  type: object
                  properties:
                    history:
                      description: The ID of the backup history (see `catalog.histories`) that continuous backup writes changes to.
                      type: string
                    reportTime:
                      description: When the continuous backup Pod wrote this status. If the Pod stops reporting, the operator sets
                        the `Archiving` condition to False.
                      type: string
                      format: date-time
                    confirmedTime:
                      description: The time up to which continuous backup has stored every change.
                      type: string
                      format: date-time
                    newestRevision:
                      description: The newest revision that can be restored.
                      type: integer
                      format: int64
                    newestTime:
                      description: When the newest stored change was made.
                      type: string
                      format: date-time
                    segments:
                      description: The number of objects in the backup store that hold the changes from continuous backup.
                      type: integer
                      format: int64
                    lagSeconds:
                      description: How many seconds of recent changes were not yet stored when this status was written.
                      type: integer
                      format: int64
                recoveryPoint:
                  description: The latest time to which this schedule can restore the cluster.
                  type: string
                  format: date-time
                catalog:
                  description: The backups in the backup store. `kubectl etcd backups` shows them as a table.
                  type: object
                  required:
                    - time
                    - location
                    - observedGeneration
                    - clusterUID
                    - histories
                  properties:
                    time:
                      description: When the Pod started to list the backup store.
                      type: string
                      format: date-time
                    location:
                      description: The URL or directory that was listed.
                      type: string
                    observedGeneration:
                      description: The `metadata.generation` of the EtcdBackup that the Pod that listed the backup store was created
                        from.
                      type: integer
                      format: int64
                    clusterUID:
                      description: The UID of the EtcdCluster that the Pod that listed the backup store was created for.
                      type: string
                    lastBackupTime:
                      description: When this schedule took its newest snapshot of this cluster.
                      type: string
                      format: date-time
                    predecessor:
                      description: If the backup store has backups of an earlier cluster with the same name, the ID of that
                        cluster's newest backup history. Not set if this cluster was restored from the backups
                        of another cluster.
                      type: string
                    otherPredecessors:
                      description: The newest backup histories of further earlier clusters with the same name.
                      type: array
                      items:
                        type: string
                      x-kubernetes-list-type: atomic
                    restoreError:
                      description: Why a restore of the newest backups of this cluster would fail.
                      type: string
                    retentionError:
                      description: Why expired backups could not be deleted.
                      type: string
                    histories:
                      description: The most recent backup histories, newest first. A backup history is the backups of one sequence
                        of revisions. Creating a cluster, restoring it, and rolling back its volumes each
                        start a new history.
                      type: array
                      items:
                        description: The backups of one sequence of revisions. Creating a cluster, restoring it, and rolling back its
                          volumes each start a new history.
                        type: object
                        required:
                          - id
                          - path
                          - clusterID
                          - snapshots
                          - ranges
                          - gaps
                        properties:
                          id:
                            description: The ID of the backup history, which you can set in `spec.history` of an EtcdRestore. The ID is
                              the etcd cluster ID, with a suffix such as `.2` after the volumes were rolled
                              back.
                            type: string
                          path:
                            description: The directory that holds the cluster's backups, relative to `location`.
                            type: string
                          clusterID:
                            description: etcd's cluster ID, in hexadecimal.
                            type: string
                          clusterUID:
                            description: The UID of the EtcdCluster.
                            type: string
                          parent:
                            description: The ID of the preceding backup history, if this history began with a restore or a volume
                              rollback.
                            type: string
                          replacedBy:
                            description: The ID of the newest backup history that has replaced this one through a restore in place, a
                              takeover or a rollback.
                            type: string
                          takeoverTime:
                            description: When a restore with `takeOver` replaced the cluster of this backup history.
                            type: string
                            format: date-time
                          snapshots:
                            description: The number of snapshots.
                            type: integer
                            format: int64
                          unusableSnapshots:
                            description: The number of snapshots whose manifest (metadata file) cannot be read, or whose data is missing.
                            type: integer
                            format: int64
                          unusableReason:
                            description: Why the newest of those snapshots cannot be used.
                            type: string
                          latest:
                            description: The point that a restore of this backup history without `pointInTime` selects. Not set if such a
                              restore would be refused.
                            type: object
                            required:
                              - revision
                              - time
                            properties:
                              revision:
                                description: The revision.
                                type: integer
                                format: int64
                              time:
                                description: When the snapshot was taken, or when continuous backup received the change.
                                type: string
                                format: date-time
                          isDefault:
                            description: Whether a restore without `history` and `pointInTime` selects `latest` of this backup history.
                            type: boolean
                          ranges:
                            description: The ranges of revisions that can be restored, oldest first.
                            type: array
                            items:
                              description: Consecutive revisions that can be restored. A snapshot with no archived changes is a range of one
                                revision.
                              type: object
                              required:
                                - from
                                - to
                              properties:
                                from:
                                  description: The first revision of the range.
                                  type: object
                                  required:
                                    - revision
                                    - time
                                  properties:
                                    revision:
                                      description: The revision.
                                      type: integer
                                      format: int64
                                    time:
                                      description: When the snapshot was taken, or when continuous backup received the change.
                                      type: string
                                      format: date-time
                                to:
                                  description: The last revision of the range.
                                  type: object
                                  required:
                                    - revision
                                    - time
                                  properties:
                                    revision:
                                      description: The revision.
                                      type: integer
                                      format: int64
                                    time:
                                      description: When the snapshot was taken, or when continuous backup received the change.
                                      type: string
                                      format: date-time
                                keyID:
                                  description: "The ID of the encryption key: the first 16 hexadecimal digits of its SHA-256."
                                  type: string
                            x-kubernetes-list-type: atomic
                          gaps:
                            description: The outages of continuous backup, oldest first.
                            type: array
                            items:
                              description: An interval in which continuous backup did not work. The revisions at its start and end can be
                                restored.
                              type: object
                              required:
                                - from
                                - to
                                - cause
                              properties:
                                from:
                                  description: The last revision before the outage of continuous backup.
                                  type: object
                                  required:
                                    - revision
                                    - time
                                  properties:
                                    revision:
                                      description: The revision.
                                      type: integer
                                      format: int64
                                    time:
                                      description: When the snapshot was taken, or when continuous backup received the change.
                                      type: string
                                      format: date-time
                                to:
                                  description: The revision at the end of the outage of continuous backup.
                                  type: object
                                  required:
                                    - revision
                                    - time
                                  properties:
                                    revision:
                                      description: The revision.
                                      type: integer
                                      format: int64
                                    time:
                                      description: When the snapshot was taken, or when continuous backup received the change.
                                      type: string
                                      format: date-time
                                cause:
                                  description: What the outage of continuous backup means for restores. With `ChangesMissing`, the revisions
                                    written during the outage cannot be restored. With `TimesUnknown`, they
                                    can be restored by revision, but not by time.
                                  type: string
                                  enum:
                                    - ChangesMissing
                                    - TimesUnknown
                            x-kubernetes-list-type: atomic
                          omitted:
                            description: The number of older entries that are left out of `ranges` and `gaps`.
                            type: integer
                            format: int64
                      x-kubernetes-list-type: atomic
                storedSpec:
                  description: The result of storing the cluster's spec and Secrets with the backups.
                  type: object
                  properties:
                    secrets:
                      description: The names of the Secrets that are stored.
                      type: array
                      items:
                        type: string
                      x-kubernetes-list-type: atomic
                    error:
                      description: Why the current spec or Secrets could not be stored.
                      type: string
                  x-kubernetes-map-type: atomic
                takeover:
                  description: The takeover mark that a Pod of this schedule has found in the backup store.
                  type: object
                  required:
                    - clusterID
                    - time
                    - revision
                  properties:
                    clusterID:
                      description: The cluster ID of the replaced cluster, in hexadecimal.
                      type: string
                    time:
                      description: When the restore wrote the mark.
                      type: string
                      format: date-time
                    revision:
                      description: The revision that was restored. The new cluster does not have later writes of the replaced
                        cluster.
                      type: integer
                      format: int64
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 52
              message: "the name of an EtcdBackup must be at most 52 characters long, because Kubernetes appends a suffix to
                it in labels: choose a shorter name"
            - rule: has(self.status) || !(has(self.spec) && has(self.spec.s3)) || (!has(self.spec.s3.path) ||
                !self.spec.s3.path.matches(':\\/\\/|(^|\\/)[.][.]?(\\/|$)|[^/]\\/\\/+[^/]'))
              message: 's3.path must be a prefix inside the bucket or container, such as etcd/production: remove any URL,
                "." or ".." segments, and double slashes'
            - rule: has(self.status) || !(has(self.spec) && has(self.spec.gcs)) || (!has(self.spec.gcs.path) ||
                !self.spec.gcs.path.matches(':\\/\\/|(^|\\/)[.][.]?(\\/|$)|[^/]\\/\\/+[^/]'))
              message: 'gcs.path must be a prefix inside the bucket or container, such as etcd/production: remove any URL,
                "." or ".." segments, and double slashes'
            - rule: has(self.status) || !(has(self.spec) && has(self.spec.azure)) || (!has(self.spec.azure.path) ||
                !self.spec.azure.path.matches(':\\/\\/|(^|\\/)[.][.]?(\\/|$)|[^/]\\/\\/+[^/]'))
              message: 'azure.path must be a prefix inside the bucket or container, such as etcd/production: remove any URL,
                "." or ".." segments, and double slashes'
            - rule: has(self.status) || !(has(self.spec) && has(self.spec.retentionPolicy)) ||
                (!has(self.spec.retentionPolicy.keep) || has(self.spec.retentionPolicy.keep.hourly) ||
                has(self.spec.retentionPolicy.keep.daily) || has(self.spec.retentionPolicy.keep.weekly) ||
                has(self.spec.retentionPolicy.keep.monthly))
              message: "retentionPolicy.keep must not be empty, because it would select no backups to keep: set hourly,
                daily, weekly or monthly, or remove keep"
            - rule: has(self.status) || !(has(self.spec) && has(self.spec.retentionPolicy)) ||
                (!has(self.spec.retentionPolicy.maxAge) ||
                !self.spec.retentionPolicy.maxAge.matches('^(0+[smhdw])+$'))
              message: "retentionPolicy.maxAge must be longer than zero, or every backup would expire at once: set a
                duration such as 30d, or remove maxAge for no age limit"
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdclusters.etcd.etcd.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: etcd.etcd.io
  scope: Namespaced
  names:
    kind: EtcdCluster
    listKind: EtcdClusterList
    plural: etcdclusters
    singular: etcdcluster
    shortNames:
      - etcd
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Size
          type: integer
          jsonPath: .spec.size
        - name: Ready
          type: integer
          jsonPath: .status.readyReplicas
        - name: Leader
          type: string
          jsonPath: .status.leader
        - name: Version
          type: string
          jsonPath: .status.version
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Endpoints
          type: string
          jsonPath: .status.clientEndpoints[0]
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
          priority: 1
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.size
          statusReplicasPath: .status.readyReplicas
          labelSelectorPath: .status.selector
      schema:
        openAPIV3Schema:
          description: An etcd cluster that bootstraps, scales and repairs itself automatically.
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: The desired state of the cluster. Every field has a default.
              type: object
              properties:
                size:
                  description: "The number of members. It must be odd, because an even-sized cluster tolerates no more failures
                    than a cluster with one member fewer. Set it to 0 to hibernate the cluster: no Pods run,
                    and all data and the membership are preserved."
                  type: integer
                  default: 3
                  format: int32
                  minimum: 0
                  maximum: 9
                  x-kubernetes-validations:
                    - rule: self == 0 || self % 2 == 1
                      message: "size must be odd (1, 3, 5, 7, 9), or 0 to hibernate (stop all members), because an even-sized
                        cluster tolerates no more failures than a cluster with one member fewer: use the next
                        odd number"
                version:
                  description: The etcd version, with or without a leading `v`. Versions 3.5, 3.6 and 3.7 are supported. Upgrade
                    one minor version at a time.
                  type: string
                  default: v3.6.16
                  pattern: ^v?3\.[0-9]+\.[0-9]+$
                  maxLength: 16
                  x-kubernetes-validations:
                    - rule: self.matches('^v?3\\.[567]\\.')
                      message: "version must be 3.5, 3.6 or 3.7: to migrate a 3.4 cluster, use 3.5"
                repository:
                  description: The repository of the etcd image, without a tag. The tag is derived from `version`.
                  type: string
                  default: quay.io/coreos/etcd
                  pattern: ^[A-Za-z0-9][A-Za-z0-9._:/@-]*$
                  maxLength: 255
                  x-kubernetes-validations:
                    - rule: "!self.matches('@|:[^/]*$')"
                      message: "repository must not include a tag or digest, because version selects the tag: remove the tag or
                        digest and set version, or use image for a full image reference"
                image:
                  description: A full etcd image reference to use instead of `repository`, such as
                    `registry.example:5000/mirror/etcd@sha256:…` or a reference with a custom tag. `version`
                    must match the etcd version in the image.
                  type: string
                  minLength: 1
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches('^(([a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?|\\[[0-9a-fA-F:]+\\])(:[0-9]{1,5})?\\/)?[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*(\\/[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*)*(:[a-zA-Z0-9_][-.a-zA-Z0-9_]{0,127})?(@[a-z0-9]+:[0-9a-f]{32,128})?$')
                      message: "image is not a valid image reference: use a reference such as
                        registry.example:5000/mirror/etcd:v3.6.16, or one that ends with @sha256: and the
                        digest"
                storage:
                  description: The storage for member data.
                  type: object
                  properties:
                    size:
                      description: "The size of each member's volume, at least 512Mi. Increasing the size expands the volumes. The
                        size cannot be decreased after the cluster has formed, unless `updateStrategy` is
                        `Replace`. With `medium: Ephemeral`, etcd is configured to stay within this size, and
                        the emptyDir size limit is 4Gi higher. When absent: the size that
                        `volumeClaimTemplate` requests, or 10Gi."
                      anyOf:
                        - type: integer
                        - type: string
                      pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                      x-kubernetes-int-or-string: true
                    storageClassName:
                      description: "The StorageClass of the volumes. The StorageClass cannot be changed after the cluster has
                        formed, unless `updateStrategy` is `Replace`. When absent: the class in
                        `volumeClaimTemplate`, or the default class of the Kubernetes cluster."
                      type: string
                      maxLength: 253
                    medium:
                      description: "`Persistent` stores data in PersistentVolumeClaims, which outlive their Pods. `Ephemeral` stores
                        data in an emptyDir, which is deleted with its Pod, so a rescheduled member rejoins as
                        a new member. The medium cannot be changed after the cluster has formed."
                      type: string
                      enum:
                        - Persistent
                        - Ephemeral
                      default: Persistent
                    updateStrategy:
                      description: "With `Replace`, you can change `storageClassName` and decrease `size`. The operator then deletes
                        the volumes that do not match, one at a time, and each member rejoins on a new volume.
                        This requires at least three healthy members. Before each deletion, the operator
                        checks that a new volume can be provisioned. With `InPlace`, volumes that hold data
                        are only expanded. When absent: InPlace."
                      type: string
                      enum:
                        - InPlace
                        - Replace
                    retentionPolicy:
                      description: What happens to the volumes of removed members. Hibernation never deletes volumes.
                      type: object
                      properties:
                        whenDeleted:
                          description: Whether to retain or delete the volumes when the EtcdCluster is deleted.
                          type: string
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                        whenScaled:
                          description: Whether to retain or delete the volume of a member that a scale-down removes. With `Delete`, the
                            volume is deleted after the member has left the member list and all remaining
                            members are healthy voting members.
                          type: string
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                    volumeClaimTemplate:
                      description: A full PersistentVolumeClaim template, for settings other than `size` and `storageClassName`.
                        `size` and `storageClassName` take precedence over the template.
                      type: object
                      required:
                        - spec
                      properties:
                        metadata:
                          description: Labels and annotations to add to the PersistentVolumeClaims.
                          type: object
                          properties:
                            labels:
                              description: Labels to add, in addition to those that the operator sets.
                              type: object
                              additionalProperties:
                                description: The value of a label.
                                type: string
                                pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                maxLength: 63
                              maxProperties: 64
                              x-kubernetes-validations:
                                - rule: self.all(name, !name.startsWith('etcd.etcd.io/') && !(name in ['app.kubernetes.io/name',
                                    'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                    'app.kubernetes.io/managed-by', 'app.kubernetes.io/version']))
                                  message: "storage.volumeClaimTemplate.metadata.labels must not set etcd.etcd.io/* or app.kubernetes.io/name,
                                    app.kubernetes.io/instance, app.kubernetes.io/component,
                                    app.kubernetes.io/managed-by, app.kubernetes.io/version, because the
                                    operator uses these labels to find its objects: remove them"
                            annotations:
                              description: Annotations to add.
                              type: object
                              additionalProperties:
                                type: string
                        spec:
                          description: The spec of the PersistentVolumeClaims. After the cluster has formed, only the size can be
                            changed.
                          type: object
                          properties:
                            accessModes:
                              description: 'The access modes of the volumes. When absent: ["ReadWriteOnce"].'
                              type: array
                              items:
                                type: string
                                enum:
                                  - ReadWriteOnce
                                  - ReadOnlyMany
                                  - ReadWriteMany
                                  - ReadWriteOncePod
                              x-kubernetes-list-type: atomic
                              maxItems: 4
                            resources:
                              description: The storage resources of the volumes. `requests.storage` is the volume size.
                              type: object
                              properties:
                                requests:
                                  description: The minimum amount of each resource to reserve.
                                  type: object
                                  additionalProperties:
                                    description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                                    anyOf:
                                      - type: integer
                                      - type: string
                                    pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                    x-kubernetes-int-or-string: true
                                  maxProperties: 16
                                limits:
                                  description: The maximum amount of each resource that may be used.
                                  type: object
                                  additionalProperties:
                                    description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                                    anyOf:
                                      - type: integer
                                      - type: string
                                    pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                    x-kubernetes-int-or-string: true
                                  maxProperties: 16
                            storageClassName:
                              description: The StorageClass of the volumes.
                              type: string
                              maxLength: 253
                            volumeMode:
                              description: The volume mode. etcd requires `Filesystem`.
                              type: string
                              enum:
                                - Filesystem
                            selector:
                              description: Selects the existing PersistentVolumes that can be bound.
                              type: object
                              properties:
                                matchLabels:
                                  description: The labels that an object must have.
                                  type: object
                                  additionalProperties:
                                    description: The value of a label.
                                    type: string
                                    pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                    maxLength: 63
                                  maxProperties: 64
                                matchExpressions:
                                  description: Label selector requirements. An object must meet all of them.
                                  type: array
                                  items:
                                    description: A label selector requirement.
                                    type: object
                                    required:
                                      - key
                                      - operator
                                    properties:
                                      key:
                                        description: The label key.
                                        type: string
                                        maxLength: 317
                                      operator:
                                        description: The relationship between the label and `values`.
                                        type: string
                                        enum:
                                          - In
                                          - NotIn
                                          - Exists
                                          - DoesNotExist
                                      values:
                                        description: The values for `In` and `NotIn`.
                                        type: array
                                        items:
                                          description: The value of a label.
                                          type: string
                                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                          maxLength: 63
                                        x-kubernetes-list-type: atomic
                                        maxItems: 16
                                  x-kubernetes-list-type: atomic
                                  maxItems: 16
                            volumeAttributesClassName:
                              description: The VolumeAttributesClass of the volumes.
                              type: string
                              maxLength: 253
                  x-kubernetes-validations:
                    - rule: "!has(self.medium) || self.medium != 'Ephemeral' || !(has(self.storageClassName) ||
                        has(self.volumeClaimTemplate) || has(self.retentionPolicy))"
                      message: "storage.medium Ephemeral does not use PersistentVolumeClaims: remove storageClassName,
                        volumeClaimTemplate and retentionPolicy, or set medium to Persistent"
                security:
                  description: TLS, etcd authentication and network access settings.
                  type: object
                  properties:
                    tls:
                      description: TLS settings. If not set, traffic is not encrypted, and the TLSReady condition reports that TLS
                        is disabled.
                      type: object
                      properties:
                        enabled:
                          description: Whether to use mutual TLS, which encrypts traffic and authenticates both ends.
                          type: boolean
                          default: true
                        clientTLSEnabled:
                          description: "Whether to use TLS for client traffic. When absent: the value of `enabled`."
                          type: boolean
                        peerTLSEnabled:
                          description: "Whether to use TLS for peer traffic between members. When absent: the value of `enabled`."
                          type: boolean
                        autoTLS:
                          description: "Whether the operator issues and renews all certificates. When absent: true unless
                            `certificateSecret` or `issuerRef` is set."
                          type: boolean
                        certificateSecret:
                          description: The name of a Secret with a user-provided certificate (`tls.crt`) and key (`tls.key`), as an
                            alternative to `autoTLS`. Requires `caSecret`. All members use this certificate
                            for both client and peer traffic, so the certificate must cover the members' DNS
                            names under the headless Service. An updated Secret is loaded within a minute,
                            provided that the members can use the new certificate and key.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        caSecret:
                          description: The name of a Secret with `ca.crt`. If `certificateSecret` or `issuerRef` is set, this Secret
                            holds the CAs that signed the certificates. If neither field is set, this Secret
                            must also contain `tls.key`, and the operator issues certificates from this CA.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        issuerRef:
                          description: A cert-manager issuer that signs the members' certificates, as an alternative to `autoTLS`.
                          type: object
                          required:
                            - name
                          properties:
                            name:
                              description: The name of the issuer.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                            kind:
                              description: "The kind of the issuer: `Issuer`, `ClusterIssuer`, or the kind of an external issuer in
                                `group`."
                              type: string
                              default: Issuer
                              pattern: ^[A-Z][A-Za-z0-9]*$
                              maxLength: 63
                            group:
                              description: The API group of the issuer. Set it for an external issuer.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                              default: cert-manager.io
                        extraSANs:
                          description: "Additional subject alternative names (SANs) for the server certificates that etcd presents to
                            clients: DNS names, wildcard names that start with `*.`, and IPv4 or IPv6
                            addresses."
                          type: array
                          items:
                            description: A DNS name or an IP address in a certificate.
                            type: string
                            minLength: 1
                            maxLength: 253
                          x-kubernetes-list-type: set
                          maxItems: 64
                        autoRotate:
                          description: Whether to renew certificates from the operator or from a cert-manager issuer before they expire.
                          type: boolean
                          default: true
                        rotationPeriod:
                          description: "How often certificates are renewed, such as `720h`. When absent: two thirds of the certificate
                            lifetime."
                          type: string
                          pattern: ^([0-9]+(s|m|h|d|w))+$
                          maxLength: 16
                      x-kubernetes-validations:
                        - rule: "[has(self.certificateSecret), has(self.issuerRef), (has(self.autoTLS) && self.autoTLS)].filter(source,
                            source).size() <= 1"
                          message: "security.tls must have only one source of certificates: set one of autoTLS, certificateSecret (with
                            caSecret) and issuerRef, and remove the others"
                        - rule: "!(!has(self.enabled) || self.enabled) || !has(self.autoTLS) || self.autoTLS ||
                            has(self.certificateSecret) || has(self.issuerRef)"
                          message: "security.tls has no source of certificates: set autoTLS to true, set certificateSecret and caSecret,
                            set issuerRef, or set enabled to false"
                        - rule: "!has(self.certificateSecret) || has(self.caSecret)"
                          message: "security.tls.certificateSecret requires caSecret, because certificates cannot be verified without
                            their CA: set caSecret"
                        - rule: (!has(self.enabled) || self.enabled) || !((has(self.clientTLSEnabled) && self.clientTLSEnabled) ||
                            (has(self.peerTLSEnabled) && self.peerTLSEnabled))
                          message: "security.tls.enabled is false, but clientTLSEnabled or peerTLSEnabled is true: set enabled to true,
                            or remove clientTLSEnabled and peerTLSEnabled"
                        - rule: "!(!has(self.enabled) || self.enabled) || !has(self.clientTLSEnabled) || self.clientTLSEnabled ||
                            !has(self.peerTLSEnabled) || self.peerTLSEnabled"
                          message: "security.tls.enabled is true, but clientTLSEnabled and peerTLSEnabled are both false: set one of
                            them to true, or set enabled to false"
                        - rule: "!has(self.issuerRef) || (has(self.issuerRef.group) && self.issuerRef.group != 'cert-manager.io') ||
                            !has(self.issuerRef.kind) || self.issuerRef.kind in ['Issuer', 'ClusterIssuer']"
                          message: "security.tls.issuerRef.kind must be Issuer or ClusterIssuer for the API group cert-manager.io:
                            correct the kind, or set issuerRef.group to the API group of the external issuer"
                        - rule: "!has(self.extraSANs) || self.extraSANs.all(name,
                            name.matches('^((\\\\*\\\\.)?([a-zA-Z0-9]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?\\\\.)*[\
                            a-zA-Z]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?|((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[\
                            0-9])\\\\.){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])|(([0-9a-fA-F]{1,4}:){\
                            7}[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,6}(:[0-9a-fA-F]{1,4}){1,1}|([0-9a-fA-F]{\
                            1,4}:){1,5}(:[0-9a-fA-F]{1,4}){1,2}|([0-9a-fA-F]{1,4}:){1,4}(:[0-9a-fA-F]{1,4}){1\
                            ,3}|([0-9a-fA-F]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}|([0-9a-fA-F]{1,4}:){1,2}(:[0\
                            -9a-fA-F]{1,4}){1,5}|([0-9a-fA-F]{1,4}:){1,1}(:[0-9a-fA-F]{1,4}){1,6}|([0-9a-fA-F\
                            ]{1,4}:){1,7}:|:((:[0-9a-fA-F]{1,4}){1,7}|:)))$'))"
                          message: "security.tls.extraSANs must contain only DNS names such as etcd.example.com or *.example.com, and IP
                            addresses such as 192.0.2.7 or 2001:db8::7, without a port or scheme: correct the
                            invalid entries"
                        - rule: "!has(self.extraSANs) || self.extraSANs.size() == 0 || !has(self.certificateSecret)"
                          message: "security.tls.extraSANs cannot be used with certificateSecret, because the operator cannot add names
                            to a user-provided certificate: issue the certificate with those names, and remove
                            extraSANs"
                        - rule: "!has(self.rotationPeriod) || (!has(self.certificateSecret) && (!has(self.autoRotate) ||
                            self.autoRotate))"
                          message: "security.tls.rotationPeriod applies only to automatically renewed certificates, and a
                            certificateSecret is reloaded whenever it changes: remove rotationPeriod, or
                            remove certificateSecret and set autoRotate to true"
                    auth:
                      description: "etcd authentication and role-based access control: users, roles and permissions."
                      type: object
                      properties:
                        enabled:
                          description: Whether etcd requires clients to authenticate. While authentication is enabled, the operator
                            enforces `users` and `roles`, and reverts manual changes to them within a minute.
                            Disabling authentication does not delete users or roles.
                          type: boolean
                          default: false
                        allowPlainText:
                          description: "Allows authentication without client TLS. Passwords and tokens then cross the network
                            unencrypted, and the TLSReady condition shows a warning. Use this field only until
                            existing clients have switched to TLS. When absent: false."
                          type: boolean
                        unmanaged:
                          description: What to do with users and roles that are not listed in `users` and `roles`, regardless of how
                            they were created. `Remove` deletes them within a minute. `Keep` leaves them
                            unchanged.
                          type: string
                          enum:
                            - Remove
                            - Keep
                          default: Remove
                        rootPasswordSecret:
                          description: The Secret with the password of the etcd root user. If not set, the operator generates a password
                            and stores it in the Secret `NAME-root`, unless `keepRootPassword` is true.
                          type: object
                          required:
                            - name
                          properties:
                            key:
                              description: "The key of the password in the Secret. When absent: password."
                              type: string
                              pattern: ^[-._a-zA-Z0-9]+$
                              maxLength: 253
                            name:
                              description: The name of the object.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                        keepRootPassword:
                          description: "Leaves the existing root user as it is, with its current password or without one, instead of
                            generating a password. Cannot be combined with `rootPasswordSecret`. When absent:
                            false."
                          type: boolean
                        jwt:
                          description: Makes etcd issue JSON Web Tokens to clients that authenticate with a password. If not set, etcd
                            issues simple tokens, which a member forgets when it restarts. Cannot be combined
                            with `auth-token` in `spec.etcd.extraArgs`.
                          type: object
                          required:
                            - signingKeySecret
                          properties:
                            signingKeySecret:
                              description: The Secret with the key that signs the tokens. etcd reads the key only at startup. To replace the
                                key, name another Secret here, which restarts the members.
                              type: object
                              required:
                                - name
                              properties:
                                key:
                                  description: "The entry of the Secret that has the signing key. When absent: jwt-token.pem."
                                  type: string
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  maxLength: 253
                                name:
                                  description: The name of the object.
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  maxLength: 253
                            signMethod:
                              description: "The signing method. `RS` and `PS` need an RSA key, and `ES` needs an ECDSA key with the curve
                                P-256, P-384 or P-521 respectively, in PEM format. `HS` uses the bytes of the
                                key as they are. When absent: RS256."
                              type: string
                              enum:
                                - RS256
                                - RS384
                                - RS512
                                - PS256
                                - PS384
                                - PS512
                                - ES256
                                - ES384
                                - ES512
                                - HS256
                                - HS384
                                - HS512
                            ttl:
                              description: "How long a token is valid, such as `10m` or `1h30m`. When absent: 5m."
                              type: string
                              pattern: ^[1-9][0-9]{0,5}[smh]([0-9]{1,2}[sm]){0,2}$
                              maxLength: 13
                        users:
                          description: The etcd users, in addition to root.
                          type: array
                          items:
                            description: An etcd user.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: The name of the user. It is also the common name (CN) of the user's client certificate.
                                type: string
                                minLength: 1
                                maxLength: 64
                              passwordSecret:
                                description: The Secret with the user's password in the key `password`. The value is used verbatim and can be
                                  up to 72 bytes long. If not set, the user has no password and authenticates
                                  only with a client certificate, which the operator issues and stores in the
                                  Secret `NAME-user-USER-tls`.
                                type: object
                                required:
                                  - name
                                properties:
                                  name:
                                    description: The name of the object.
                                    type: string
                                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                    maxLength: 253
                              roles:
                                description: "The roles granted to the user: roles defined in `security.auth.roles`, or etcd's built-in `root`
                                  role."
                                type: array
                                items:
                                  description: The name of an etcd role.
                                  type: string
                                  minLength: 1
                                  maxLength: 64
                                x-kubernetes-list-type: set
                                maxItems: 16
                              connectionSecret:
                                description: "Settings for the Secret `NAME-user-USER-connection`. When absent: the value of
                                  `spec.connectionSecret`."
                                type: object
                                properties:
                                  keys:
                                    description: Other key names for the entries of the Secret.
                                    type: object
                                    properties:
                                      endpoint:
                                        description: "The key of the client Service's URL. When absent: endpoint."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                                      endpoints:
                                        description: "The key of the members' URLs, which are separated by commas. When absent: endpoints."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                                      address:
                                        description: "The key of the client Service's `host:port`. When absent: address."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                                      addresses:
                                        description: "The key of the members' `host:port` pairs, which are separated by commas. When absent:
                                          addresses."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                                      username:
                                        description: "The key of the user name. When absent: username."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                                      password:
                                        description: "The key of the password. When absent: password."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                                      caCertificate:
                                        description: "The key of the CA certificates that verify etcd. When absent: ca.crt."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                                      certificate:
                                        description: "The key of the client certificate. When absent: tls.crt."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                                      privateKey:
                                        description: "The key of the client certificate's private key. When absent: tls.key."
                                        type: string
                                        pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                        maxLength: 253
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          maxItems: 64
                        roles:
                          description: The etcd roles that can be granted to users.
                          type: array
                          items:
                            description: An etcd role.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: The name of the role.
                                type: string
                                minLength: 1
                                maxLength: 64
                              permissions:
                                description: The permissions that the role grants.
                                type: array
                                items:
                                  description: A permission for one key or key prefix.
                                  type: object
                                  required:
                                    - access
                                    - key
                                  properties:
                                    access:
                                      description: The type of access to grant.
                                      type: string
                                      enum:
                                        - Read
                                        - Write
                                        - ReadWrite
                                    key:
                                      description: The key or key prefix. It can be empty only if `prefix` is true, which matches all keys.
                                      type: string
                                      maxLength: 1024
                                    prefix:
                                      description: If true, the permission applies to all keys that start with `key`.
                                      type: boolean
                                      default: false
                                x-kubernetes-list-type: atomic
                                maxItems: 64
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          maxItems: 64
                      x-kubernetes-validations:
                        - rule: "!has(self.rootPasswordSecret) || !has(self.keepRootPassword) || !self.keepRootPassword"
                          message: "security.auth.keepRootPassword leaves the password of root unchanged, but rootPasswordSecret sets
                            that password: remove one of the two fields"
                        - rule: "!has(self.users) || self.users.all(user, user.name != 'root')"
                          message: "security.auth.users must not include root, because that user always exists: remove the entry, and
                            use rootPasswordSecret to set its password"
                        - rule: "!has(self.users) || self.users.all(user, user.name != 'quorate-operator')"
                          message: "security.auth.users must not include quorate-operator, because the client certificate of a user with
                            that name would grant access to the API of the agents: choose another name"
                        - rule: "!has(self.roles) || self.roles.all(role, role.name != 'root')"
                          message: "security.auth.roles must not define root, because etcd has a built-in root role with full access:
                            grant the built-in role to users, or choose another name"
                        - rule: "!has(self.users) || self.users.all(user, !has(user.roles) || user.roles.all(wanted, wanted == 'root' ||
                            (has(self.roles) && self.roles.exists(role, role.name == wanted))))"
                          message: "security.auth.users can have only the role root and roles that are defined in security.auth.roles:
                            define the missing role there"
                        - rule: "!has(self.roles) || self.roles.all(role, !has(role.permissions) || role.permissions.all(each, each.key
                            != '' || (has(each.prefix) && each.prefix)))"
                          message: "each permission in security.auth.roles must have a non-empty key unless prefix is true: set key, or
                            set prefix to true to match all keys"
                    networkPolicy:
                      description: Creates NetworkPolicies that allow the connections of the members and of the cluster's Jobs, also
                        in a namespace that denies traffic by default. Only members can reach the peer port.
                        Only members, the operator and the restore Jobs can reach the agent API. The client
                        and metrics ports stay open, and Jobs can connect to any destination.
                      type: boolean
                      default: false
                  x-kubernetes-validations:
                    - rule: "!(has(self.auth) && has(self.auth.enabled)) || !self.auth.enabled || (has(self.auth.allowPlainText) &&
                        self.auth.allowPlainText) || (has(self.tls) && (!has(self.tls.enabled) ||
                        self.tls.enabled) && (!has(self.tls.clientTLSEnabled) || self.tls.clientTLSEnabled))"
                      message: "security.auth.enabled requires client TLS, because passwords would be sent in plain text: set
                        security.tls (autoTLS: true issues all certificates), or accept that risk with
                        security.auth.allowPlainText: true"
                resources:
                  description: "The compute resources of the etcd containers. The values that you set replace the defaults
                    completely: if you set any request or limit, the values that you omit, such as the CPU
                    limit, stay unset. When absent: requests of 100m and 128Mi, limits of 1000m and 1Gi."
                  type: object
                  properties:
                    requests:
                      description: The minimum amount of each resource to reserve.
                      type: object
                      additionalProperties:
                        description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                      maxProperties: 16
                    limits:
                      description: The maximum amount of each resource that may be used.
                      type: object
                      additionalProperties:
                        description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                      maxProperties: 16
                  x-kubernetes-validations:
                    - rule: "!(has(self.requests) && has(self.limits) && 'cpu' in self.requests && 'cpu' in self.limits) ||
                        (type(self.requests['cpu']) == int ? double(self.requests['cpu']) :
                        double(self.requests['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.requests['cpu'].find('[a-zA-Z]*$')]) <=
                        (type(self.limits['cpu']) == int ? double(self.limits['cpu']) :
                        double(self.limits['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                        0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                        1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0,
                        'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0,
                        'Ei': 1152921504606847000.0}[self.limits['cpu'].find('[a-zA-Z]*$')])"
                      message: "resources.requests.cpu must not exceed resources.limits.cpu, or Kubernetes cannot create the Pod:
                        increase the limit, or decrease the request"
                    - rule: "!(has(self.requests) && has(self.limits) && 'memory' in self.requests && 'memory' in self.limits) ||
                        (type(self.requests['memory']) == int ? double(self.requests['memory']) :
                        double(self.requests['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.requests['memory'].find('[a-zA-Z]*$')]) <=
                        (type(self.limits['memory']) == int ? double(self.limits['memory']) :
                        double(self.limits['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.limits['memory'].find('[a-zA-Z]*$')])"
                      message: "resources.requests.memory must not exceed resources.limits.memory, or Kubernetes cannot create the
                        Pod: increase the limit, or decrease the request"
                agent:
                  description: Settings for the agent, the sidecar that manages etcd in each member Pod.
                  type: object
                  properties:
                    resources:
                      description: "The compute resources of the agent containers. If the agent does not run as a native sidecar,
                        these resources also apply to the init container that prepares the Pod. The values
                        that you set replace the defaults completely, and are not merged with the defaults.
                        When absent: requests of 20m and 96Mi, a memory limit of 192Mi, and a CPU limit of
                        500m if etcd has a CPU limit."
                      type: object
                      properties:
                        requests:
                          description: The minimum amount of each resource to reserve.
                          type: object
                          additionalProperties:
                            description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                            anyOf:
                              - type: integer
                              - type: string
                            pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                            x-kubernetes-int-or-string: true
                          maxProperties: 16
                        limits:
                          description: The maximum amount of each resource that may be used.
                          type: object
                          additionalProperties:
                            description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                            anyOf:
                              - type: integer
                              - type: string
                            pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                            x-kubernetes-int-or-string: true
                          maxProperties: 16
                      x-kubernetes-validations:
                        - rule: "!(has(self.requests) && has(self.limits) && 'cpu' in self.requests && 'cpu' in self.limits) ||
                            (type(self.requests['cpu']) == int ? double(self.requests['cpu']) :
                            double(self.requests['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                            'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.requests['cpu'].find('[a-zA-Z]*$')]) <=
                            (type(self.limits['cpu']) == int ? double(self.limits['cpu']) :
                            double(self.limits['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                            'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.limits['cpu'].find('[a-zA-Z]*$')])"
                          message: "agent.resources.requests.cpu must not exceed agent.resources.limits.cpu, or Kubernetes cannot create
                            the Pod: increase the limit, or decrease the request"
                        - rule: "!(has(self.requests) && has(self.limits) && 'memory' in self.requests && 'memory' in self.limits) ||
                            (type(self.requests['memory']) == int ? double(self.requests['memory']) :
                            double(self.requests['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                            1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.requests['memory'].find('[a-zA-Z]*$')]) <=
                            (type(self.limits['memory']) == int ? double(self.limits['memory']) :
                            double(self.limits['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                            1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.limits['memory'].find('[a-zA-Z]*$')])"
                          message: "agent.resources.requests.memory must not exceed agent.resources.limits.memory, or Kubernetes cannot
                            create the Pod: increase the limit, or decrease the request"
                etcd:
                  description: etcd configuration options.
                  type: object
                  properties:
                    quotaBackendBytes:
                      description: "The database size at which etcd rejects writes, such as `4Gi`. The volume must hold twice this
                        size plus the WAL. etcd recommends at most 8Gi. When absent: 2Gi, or the largest quota
                        that fits a smaller volume."
                      anyOf:
                        - type: integer
                        - type: string
                      pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                      x-kubernetes-int-or-string: true
                    autoCompactionMode:
                      description: "The mode of automatic compaction of etcd's key history. Requires `autoCompactionRetention`. When
                        absent: periodic."
                      type: string
                      enum:
                        - periodic
                        - revision
                    autoCompactionRetention:
                      description: "How much key history automatic compaction retains: a duration such as `30m` in `periodic` mode,
                        or a number of revisions in `revision` mode. If not set, all history is retained."
                      type: string
                      maxLength: 32
                    corruptionChecks:
                      description: "When the members' data is compared to detect corruption. `Always` compares the data after each
                        compaction, whenever a member starts, and after the voting members or the leader
                        change. A member that defragments a large database at startup skips the startup check.
                        `AfterCompaction` runs only the check after each compaction, which is the only check
                        that does not block clients. Use `AfterCompaction` for multi-gigabyte databases that
                        are compacted regularly. When absent: Always."
                      type: string
                      enum:
                        - Always
                        - AfterCompaction
                    snapshotCount:
                      description: "The number of committed entries between two raft snapshots. If that many entries of the maximum
                        request size do not fit on the volume, the agent lowers the value, but not below 2000,
                        and reports the value in `status.members[].loweredSettings`. The default is also
                        lowered to fit the memory limit. When absent: 100000 in etcd 3.5, 10000 since 3.6."
                      type: integer
                      format: int64
                      minimum: 1
                    heartbeatIntervalMs:
                      description: "The interval between leader heartbeats, in milliseconds. When absent: 100."
                      type: integer
                      format: int32
                      minimum: 10
                      maximum: 5000
                    electionTimeoutMs:
                      description: "How long a follower waits without a heartbeat before it starts an election, in milliseconds.
                        Must be at least five times `heartbeatIntervalMs`. When absent: 1000."
                      type: integer
                      format: int32
                      minimum: 50
                      maximum: 50000
                    extraArgs:
                      description: Additional etcd options, keyed by etcd flag name, such as `max-request-bytes`. Options that the
                        agent manages are rejected.
                      type: object
                      additionalProperties:
                        description: The value of an etcd option, written as on the etcd command line.
                        type: string
                        maxLength: 1000
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(name, name in ['auth-token', 'auth-token-ttl', 'backend-batch-interval', 'backend-batch-limit',
                            'backend-bbolt-freelist-type', 'bcrypt-cost',
                            'bootstrap-defrag-threshold-megabytes', 'cipher-suites',
                            'compact-hash-check-time', 'compaction-batch-limit', 'compaction-sleep-interval',
                            'corrupt-check-time', 'cors', 'distributed-tracing-address',
                            'distributed-tracing-instance-id', 'distributed-tracing-sampling-rate',
                            'distributed-tracing-service-name', 'downgrade-check-time',
                            'enable-distributed-tracing', 'enable-grpc-gateway', 'enable-pprof',
                            'grpc-keepalive-interval', 'grpc-keepalive-min-time', 'grpc-keepalive-timeout',
                            'host-whitelist', 'log-format', 'log-level', 'max-concurrent-streams',
                            'max-request-bytes', 'max-snapshots', 'max-txn-ops', 'max-wals', 'memory-mlock',
                            'metrics', 'snapshot-catchup-entries', 'tls-max-version', 'tls-min-version',
                            'warning-apply-duration', 'warning-unary-request-duration',
                            'watch-progress-notify-interval'])
                          message: "etcd.extraArgs supports only auth-token, auth-token-ttl, backend-batch-interval,
                            backend-batch-limit, backend-bbolt-freelist-type, bcrypt-cost,
                            bootstrap-defrag-threshold-megabytes, cipher-suites, compact-hash-check-time,
                            compaction-batch-limit, compaction-sleep-interval, corrupt-check-time, cors,
                            distributed-tracing-address, distributed-tracing-instance-id,
                            distributed-tracing-sampling-rate, distributed-tracing-service-name,
                            downgrade-check-time, enable-distributed-tracing, enable-grpc-gateway,
                            enable-pprof, grpc-keepalive-interval, grpc-keepalive-min-time,
                            grpc-keepalive-timeout, host-whitelist, log-format, log-level,
                            max-concurrent-streams, max-request-bytes, max-snapshots, max-txn-ops, max-wals,
                            memory-mlock, metrics, snapshot-catchup-entries, tls-max-version, tls-min-version,
                            warning-apply-duration, warning-unary-request-duration,
                            watch-progress-notify-interval; any other option is managed by the agent, has its
                            own field, or is unknown to etcd: remove the unsupported option"
                        - rule: self.all(name, !(name in ['enable-distributed-tracing', 'enable-grpc-gateway', 'enable-pprof',
                            'memory-mlock']) || self[name].matches('^(true|false)$'))
                          message: "in etcd.extraArgs, the value of enable-distributed-tracing, enable-grpc-gateway, enable-pprof,
                            memory-mlock must be true or false: correct the value"
                        - rule: self.all(name, !(name in ['auth-token-ttl', 'backend-batch-limit', 'bcrypt-cost',
                            'bootstrap-defrag-threshold-megabytes', 'compaction-batch-limit',
                            'distributed-tracing-sampling-rate', 'max-concurrent-streams',
                            'max-request-bytes', 'max-snapshots', 'max-txn-ops', 'max-wals',
                            'snapshot-catchup-entries']) || self[name].matches('^[0-9]{1,15}$'))
                          message: "in etcd.extraArgs, the value of auth-token-ttl, backend-batch-limit, bcrypt-cost,
                            bootstrap-defrag-threshold-megabytes, compaction-batch-limit,
                            distributed-tracing-sampling-rate, max-concurrent-streams, max-request-bytes,
                            max-snapshots, max-txn-ops, max-wals, snapshot-catchup-entries must be a
                            non-negative integer: correct the value"
                        - rule: self.all(name, !(name in ['backend-batch-interval', 'compact-hash-check-time',
                            'compaction-sleep-interval', 'corrupt-check-time', 'downgrade-check-time',
                            'grpc-keepalive-interval', 'grpc-keepalive-min-time', 'grpc-keepalive-timeout',
                            'warning-apply-duration', 'warning-unary-request-duration',
                            'watch-progress-notify-interval']) ||
                            self[name].matches('^([0-9]{1,9}(\\.[0-9]{1,9})?(ns|us|ms)|[0-9]{1,6}(\\.[0-9]{1,9})?s|[0-9]{1,4}(\\.[0-9]{1,9})?m|[0-9]{1,3}(\\.[0-9]{1,9})?h){1,2}$'))
                          message: "in etcd.extraArgs, the value of backend-batch-interval, compact-hash-check-time,
                            compaction-sleep-interval, corrupt-check-time, downgrade-check-time,
                            grpc-keepalive-interval, grpc-keepalive-min-time, grpc-keepalive-timeout,
                            warning-apply-duration, warning-unary-request-duration,
                            watch-progress-notify-interval must be a duration such as 500ms or 1m30s: correct
                            the value"
                        - rule: self.all(name, !(name in ['auth-token', 'backend-bbolt-freelist-type', 'cors',
                            'distributed-tracing-address', 'distributed-tracing-instance-id',
                            'distributed-tracing-service-name', 'host-whitelist', 'log-format', 'log-level',
                            'metrics', 'tls-max-version', 'tls-min-version']) || self[name].matches('^[
                            -~]{1,1000}$'))
                          message: "in etcd.extraArgs, the value of auth-token, backend-bbolt-freelist-type, cors,
                            distributed-tracing-address, distributed-tracing-instance-id,
                            distributed-tracing-service-name, host-whitelist, log-format, log-level, metrics,
                            tls-max-version, tls-min-version must be a single line of text: correct the value"
                        - rule: self.all(name, !(name in ['cipher-suites']) || self[name].matches('^[ -~]{1,1000}$'))
                          message: "in etcd.extraArgs, the value of cipher-suites must be a comma-separated list: correct the value"
                        - rule: (!('backend-bbolt-freelist-type' in self) || self['backend-bbolt-freelist-type'] in ['array', 'map']) &&
                            (!('log-format' in self) || self['log-format'] in ['json', 'console']) &&
                            (!('log-level' in self) || self['log-level'] in ['debug', 'info', 'warn', 'error',
                            'panic', 'fatal']) && (!('metrics' in self) || self['metrics'] in ['basic',
                            'extensive']) && (!('tls-max-version' in self) || self['tls-max-version'] in
                            ['TLS1.2', 'TLS1.3']) && (!('tls-min-version' in self) || self['tls-min-version']
                            in ['TLS1.2', 'TLS1.3'])
                          message: "in etcd.extraArgs, backend-bbolt-freelist-type must be one of array, map; log-format must be one of
                            json, console; log-level must be one of debug, info, warn, error, panic, fatal;
                            metrics must be one of basic, extensive; tls-max-version must be one of TLS1.2,
                            TLS1.3; tls-min-version must be one of TLS1.2, TLS1.3: correct the value"
                  x-kubernetes-validations:
                    - rule: "(has(self.electionTimeoutMs) ? self.electionTimeoutMs : 1000) >= 5 * (has(self.heartbeatIntervalMs) ?
                        self.heartbeatIntervalMs : 100)"
                      message: "etcd.electionTimeoutMs (default 1000) must be at least five times etcd.heartbeatIntervalMs (default
                        100), or etcd does not start: increase the timeout, or decrease the interval"
                    - rule: "(has(self.quotaBackendBytes) ? (type(self.quotaBackendBytes) == int ? double(self.quotaBackendBytes) :
                        double(self.quotaBackendBytes.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.quotaBackendBytes.find('[a-zA-Z]*$')]) >= 1048576.0 :
                        true)"
                      message: "etcd.quotaBackendBytes must be at least 1Mi: increase it, or omit it to use the largest quota that
                        fits the volume, up to 2Gi"
                    - rule: "!has(self.autoCompactionMode) || has(self.autoCompactionRetention)"
                      message: "etcd.autoCompactionMode has no effect without etcd.autoCompactionRetention: set
                        etcd.autoCompactionRetention to the amount of key history to retain"
                    - rule: "!has(self.autoCompactionRetention) || (has(self.autoCompactionMode) && self.autoCompactionMode ==
                        'revision' ? self.autoCompactionRetention.matches('^[0-9]{1,15}$') :
                        self.autoCompactionRetention.matches('^([0-9]{1,6}|([0-9]{1,6}(s|m|h)){1,3})$'))"
                      message: "etcd.autoCompactionRetention does not match etcd.autoCompactionMode: use a number of revisions such
                        as 10000 for the mode revision, and a duration such as 30m or a number of hours such
                        as 1 for the mode periodic"
                commonMetadata:
                  description: Labels and annotations for every object that is generated for this cluster, including its Pods
                    and the objects of its backups and restores. A change replaces the member Pods. An entry
                    that you remove stays on existing PVCs and Secrets, and on the formation ConfigMap.
                  type: object
                  properties:
                    labels:
                      description: Labels to add, in addition to those that the operator sets.
                      type: object
                      additionalProperties:
                        description: The value of a label.
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                    annotations:
                      description: Annotations to add.
                      type: object
                      additionalProperties:
                        type: string
                podTemplate:
                  description: Settings for the member Pods, in addition to those that the operator sets.
                  type: object
                  properties:
                    metadata:
                      description: Labels and annotations to add to the Pods.
                      type: object
                      properties:
                        labels:
                          description: Labels to add, in addition to those that the operator sets.
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                          x-kubernetes-validations:
                            - rule: self.all(name, !name.startsWith('etcd.etcd.io/') && !(name in ['app.kubernetes.io/name',
                                'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                'app.kubernetes.io/managed-by', 'app.kubernetes.io/version']))
                              message: "podTemplate.metadata.labels must not set etcd.etcd.io/* or app.kubernetes.io/name,
                                app.kubernetes.io/instance, app.kubernetes.io/component,
                                app.kubernetes.io/managed-by, app.kubernetes.io/version, because the operator
                                uses these labels to find its objects: remove them"
                        annotations:
                          description: Annotations to add.
                          type: object
                          additionalProperties:
                            type: string
                    nodeSelector:
                      description: The node selector of the Pods.
                      type: object
                      additionalProperties:
                        description: The value of a label.
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                    affinity:
                      description: "The affinity rules of the Pods. They replace the default Pod anti-affinity. When absent: an
                        anti-affinity that prefers a different node for each member."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      description: The tolerations of the Pods.
                      type: array
                      items:
                        description: A Kubernetes structure that is passed through unchanged.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: atomic
                      maxItems: 64
                    topologySpreadConstraints:
                      description: "The topology spread constraints of the Pods. When absent: the Pods are spread across zones if
                        possible."
                      type: array
                      items:
                        description: A Kubernetes structure that is passed through unchanged.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: atomic
                      maxItems: 16
                    priorityClassName:
                      description: The PriorityClass of the Pods.
                      type: string
                      maxLength: 253
                    imagePullSecrets:
                      description: The Secrets to use for pulling images.
                      type: array
                      items:
                        description: A reference to another object in the same namespace.
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            description: The name of the object.
                            type: string
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            maxLength: 253
                      x-kubernetes-list-type: atomic
                      maxItems: 16
                    securityContext:
                      description: "The security context of the Pods. Each field that you set overrides the default for that field.
                        When absent: the settings that the `restricted` Pod Security Standard requires."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    terminationGracePeriodSeconds:
                      description: How long a Pod may take to stop, in seconds. A member can use this time, except for the last 2
                        seconds, to leave the cluster or transfer leadership.
                      type: integer
                      default: 60
                      format: int64
                      minimum: 20
                      maximum: 3600
                    env:
                      description: Environment variables of the etcd containers. `ETCD_*` variables are rejected; set etcd options
                        in `spec.etcd` instead.
                      type: array
                      items:
                        description: An environment variable of a container.
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            description: The name of the variable.
                            type: string
                            minLength: 1
                            maxLength: 253
                          value:
                            description: The value of the variable.
                            type: string
                          valueFrom:
                            description: The source of the variable's value, as in a Kubernetes container spec.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      maxItems: 64
                      x-kubernetes-validations:
                        - rule: self.all(variable, !variable.name.startsWith('ETCD_'))
                          message: "podTemplate.env must not set ETCD_* variables, because etcd ignores them when it uses a
                            configuration file: set the options in spec.etcd or spec.etcd.extraArgs"
                    spec:
                      description: "A partial Pod spec that is merged into the member Pods as a strategic merge patch, as with
                        `kubectl patch`. Lists such as containers, volumes and environment variables are
                        merged by key. The containers are named `etcd` and `agent`. `$patch: delete` removes a
                        value, and `$patch: replace` replaces it completely. `null` also removes a value, but
                        `kubectl apply` drops `null` values unless you use `--server-side`. Changes to the Pod
                        settings that protect etcd's data, such as the command of the etcd container, are
                        rejected. Backup and restore Jobs inherit from this spec the settings that control on
                        which nodes, and as which user, Pods run."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                jobPodTemplate:
                  description: "Settings for the Pods of all Jobs of this cluster: backups, continuous backup, restore tests,
                    restores and defragmentation."
                  type: object
                  properties:
                    metadata:
                      description: Labels and annotations to add to the Pods.
                      type: object
                      properties:
                        labels:
                          description: Labels to add, in addition to those that the operator sets.
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                        annotations:
                          description: Annotations to add.
                          type: object
                          additionalProperties:
                            type: string
                    nodeSelector:
                      description: "The node selector of the Pods. When absent: inherited from the member Pods."
                      type: object
                      additionalProperties:
                        description: The value of a label.
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                    affinity:
                      description: "The affinity rules of the Pods. When absent: the node affinity of the members."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      description: "The tolerations of the Pods. When absent: inherited from the member Pods."
                      type: array
                      items:
                        description: A Kubernetes structure that is passed through unchanged.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: atomic
                      maxItems: 64
                    priorityClassName:
                      description: "The PriorityClass of the Pods. When absent: inherited from the member Pods."
                      type: string
                      maxLength: 253
                    spec:
                      description: A partial Pod spec, merged in the same way as `podTemplate.spec` of an EtcdCluster. The container
                        name `job` matches the main container of every Job Pod. The names `backup`, `archive`,
                        `check`, `drill`, `restore` and `defrag` each match the main container of one kind of
                        Pod.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                clientService:
                  description: Settings for the Service that clients connect to.
                  type: object
                  properties:
                    type:
                      description: The type of the Service.
                      type: string
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                      default: ClusterIP
                    annotations:
                      description: Annotations to add to the Service.
                      type: object
                      additionalProperties:
                        type: string
                    loadBalancerClass:
                      description: "The load balancer implementation to use. Requires type `LoadBalancer`. When absent: the default
                        of the Kubernetes cluster."
                      type: string
                      minLength: 1
                      maxLength: 317
                    loadBalancerSourceRanges:
                      description: "The client networks that the load balancer accepts traffic from, such as `10.0.0.0/8`. Requires
                        type `LoadBalancer`. When absent: all networks."
                      type: array
                      items:
                        description: A network in CIDR notation.
                        type: string
                        maxLength: 64
                      x-kubernetes-list-type: atomic
                      maxItems: 64
                    nodePort:
                      description: "The port on each node on which the Service is exposed. Requires type `NodePort` or
                        `LoadBalancer`. When absent: a port that Kubernetes allocates."
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 65535
                  x-kubernetes-validations:
                    - rule: "!has(self.nodePort) || (has(self.type) && self.type != 'ClusterIP')"
                      message: "clientService.nodePort requires a Service type with node ports: set clientService.type to NodePort
                        or LoadBalancer, or remove nodePort"
                    - rule: "!(has(self.loadBalancerClass) || (has(self.loadBalancerSourceRanges) &&
                        self.loadBalancerSourceRanges.size() > 0)) || (has(self.type) && self.type ==
                        'LoadBalancer')"
                      message: "clientService.loadBalancerClass and loadBalancerSourceRanges apply only to a load balancer: set
                        clientService.type to LoadBalancer, or remove them"
                    - rule: "!has(self.loadBalancerClass) ||
                        self.loadBalancerClass.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\\\\/)?[A-Za-z0-9]([-\
                        A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')"
                      message: "clientService.loadBalancerClass must have the format of a label key, such as service.k8s.aws/nlb:
                        correct the value"
                    - rule: "!has(self.loadBalancerSourceRanges) || self.loadBalancerSourceRanges.all(range,
                        range.matches('^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\\\.){3}(25[0-5]|2[0-\
                        4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\\\/(3[0-2]|[12]?[0-9])|(([0-9a-fA-F]{1,4}:){7}[0-9a\
                        -fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,6}(:[0-9a-fA-F]{1,4}){1,1}|([0-9a-fA-F]{1,4}:){1,5}\
                        (:[0-9a-fA-F]{1,4}){1,2}|([0-9a-fA-F]{1,4}:){1,4}(:[0-9a-fA-F]{1,4}){1,3}|([0-9a-fA-F\
                        ]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}|([0-9a-fA-F]{1,4}:){1,2}(:[0-9a-fA-F]{1,4}){1,5\
                        }|([0-9a-fA-F]{1,4}:){1,1}(:[0-9a-fA-F]{1,4}){1,6}|([0-9a-fA-F]{1,4}:){1,7}:|:((:[0-9\
                        a-fA-F]{1,4}){1,7}|:))\\\\/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))$'))"
                      message: "clientService.loadBalancerSourceRanges must contain CIDR ranges such as 10.0.0.0/8 or 2001:db8::/32:
                        for a single address, append /32 (IPv4) or /128 (IPv6)"
                    - rule: "self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || (has(self.loadBalancerClass) ?
                        has(oldSelf.loadBalancerClass) && self.loadBalancerClass == oldSelf.loadBalancerClass
                        : !(has(oldSelf.loadBalancerClass)))"
                      message: "clientService.loadBalancerClass cannot be changed on an existing load balancer: set
                        clientService.type to ClusterIP first, and then to LoadBalancer with the new class"
                connectionSecret:
                  description: Settings for the Secret `NAME-connection`. A cluster without TLS and authentication gets this
                    Secret only if this field is set, for example to `{}`, because the operator needs the
                    permission to manage Secrets in the namespace.
                  type: object
                  properties:
                    keys:
                      description: Other key names for the entries of the Secret.
                      type: object
                      properties:
                        endpoint:
                          description: "The key of the client Service's URL. When absent: endpoint."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                        endpoints:
                          description: "The key of the members' URLs, which are separated by commas. When absent: endpoints."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                        address:
                          description: "The key of the client Service's `host:port`. When absent: address."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                        addresses:
                          description: "The key of the members' `host:port` pairs, which are separated by commas. When absent:
                            addresses."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                        username:
                          description: "The key of the user name. When absent: username."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                        password:
                          description: "The key of the password. When absent: password."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                        caCertificate:
                          description: "The key of the CA certificates that verify etcd. When absent: ca.crt."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                        certificate:
                          description: "The key of the client certificate. When absent: tls.crt."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                        privateKey:
                          description: "The key of the client certificate's private key. When absent: tls.key."
                          type: string
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          maxLength: 253
                ipFamilies:
                  description: "The IP families of the cluster's Services. Kubernetes does not allow the primary family of a
                    Service with a cluster IP to change. To change the primary family, delete the Service
                    `NAME-client`; the operator re-creates the Service. When absent: the default IP family of
                    the Kubernetes cluster."
                  type: array
                  items:
                    type: string
                    enum:
                      - IPv4
                      - IPv6
                  x-kubernetes-list-type: atomic
                  maxItems: 2
                ipFamilyPolicy:
                  description: "Whether the cluster's Services are single-stack or dual-stack. When absent: SingleStack, or
                    RequireDualStack if `ipFamilies` lists both families."
                  type: string
                  enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                maintenance:
                  description: Scheduled maintenance.
                  type: object
                  properties:
                    defrag:
                      description: Defragmentation, which returns the space freed by compaction to the file system.
                      type: object
                      properties:
                        schedule:
                          description: "When to defragment: a five-field cron expression in UTC, or a macro such as `@weekly`. If more
                            than ten clusters share a schedule, each is delayed by up to 29 minutes. When
                            absent: members are defragmented only when etcd runs out of space."
                          type: string
                          maxLength: 128
                          x-kubernetes-validations:
                            - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                                +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                                +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                              message: 'maintenance.defrag.schedule must have five fields (minute, hour, day of month, month, day of week)
                                such as "0 2 * * *", or be a macro such as @daily, or an interval of at least
                                one minute such as "@every 6h": remove any field for seconds or years'
                            - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ @=]+( +[^ ]+){4} *$') || self.matches('(?i)^
                                *((CRON_)?TZ=[^ ]+
                                +)?([*?]|(0*([1-5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?(,+([*?]\
                                |(0*([1-5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?)*,*
                                +([*?]|(0*(1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?(,+(\
                                [*?]|(0*(1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?)*,*
                                +([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?)(/0*[1-9][0\
                                -9]{0,3})?(,+([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?\
                                )(/0*[1-9][0-9]{0,3})?)*,*
                                +([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0\
                                *([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/0*[1-9][\
                                0-9]{0,3})?(,+([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct\
                                |nov|dec)(-(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)\
                                )?)(/0*[1-9][0-9]{0,3})?)*,*
                                +([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri|sat)(-(0*([0-7])|sun|mon|tue|wed|th\
                                u|fri|sat))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri\
                                |sat)(-(0*([0-7])|sun|mon|tue|wed|thu|fri|sat))?)(/0*[1-9][0-9]{0,3})?)*,*
                                *$')"
                              message: "maintenance.defrag.schedule contains an invalid cron value (L, W and # are not supported): use 0-59
                                for minutes, 0-23 for hours, 1-31 for days, 1-12 or JAN-DEC for months, and
                                0-7 or SUN-SAT for weekdays"
                            - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                                +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                              message: "maintenance.defrag.schedule specifies a day that does not exist in its month, so it would never run:
                                choose another day, or set suspend to true to pause a backup schedule"
                            - rule: "!self.matches('=[^ ]') || (self.matches('^ *[^= ]+=[A-Z][A-Za-z0-9+_/-]*( |$)') &&
                                !self.matches('=Local( |$)') &&
                                timestamp('2020-01-01T00:00:00Z').getHours(self.findAll('[^= ]+', 2)[1]) >=
                                0)"
                              message: "CRON_TZ in maintenance.defrag.schedule must be an IANA time zone with exact capitalization, such as
                                Europe/Berlin, Asia/Shanghai or UTC, and not an offset such as UTC+8 or an
                                abbreviation such as CEST: correct the time zone"
                        freeRatio:
                          description: The fraction of a database that must be unused before it is defragmented. A member does not serve
                            requests during defragmentation.
                          type: number
                          default: 0.3
                          minimum: 0.01
                          maximum: 0.99
                backupBeforeDelete:
                  description: Takes a final backup before the cluster is deleted. Deletion waits up to 15 minutes for the
                    backup.
                  type: object
                  required:
                    - backupName
                  properties:
                    backupName:
                      description: The name of an EtcdBackup in the same namespace. The final backup uses the backup store and the
                        settings of that EtcdBackup.
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                onSuperseded:
                  description: "What happens if a backup schedule finds that a restore with `takeOver` has replaced this
                    cluster. `Report` sets the condition Superseded. `Stop` also stops all members, and keeps
                    their volumes. When absent: Report."
                  type: string
                  enum:
                    - Report
                    - Stop
                migration:
                  description: Takes over a running etcd cluster without downtime. This field can be set only when the
                    EtcdCluster is created. Remove it after the migration has completed.
                  type: object
                  required:
                    - endpoints
                  properties:
                    endpoints:
                      description: Client URLs of the source, such as `http://etcd.shop.svc:2379`. One URL is enough. If the source
                        has authentication enabled, it is accessed as root, with
                        `security.auth.rootPasswordSecret` or with a certificate.
                      type: array
                      items:
                        description: The client URL of an etcd member or Service.
                        type: string
                        maxLength: 300
                      x-kubernetes-list-type: atomic
                      minItems: 1
                      maxItems: 9
                    action:
                      description: "`Join` adds new members and pauses while the source still has a majority. `CutOver` confirms the
                        migration, which can be aborted only by a deletion once the state is `CuttingOver`.
                        `Abort` removes the new members from the source."
                      type: string
                      enum:
                        - Join
                        - CutOver
                        - Abort
                      default: Join
                    releasedMembers:
                      description: "The names of the source members that may be removed. In the state `Retiring`, a member is
                        removed only if it is listed here and the leader no longer hears from it. `kubectl
                        etcd migrate --cut-over` adds the names one at a time. When absent: none."
                      type: array
                      items:
                        description: The name of a member in the member list of the source.
                        type: string
                        maxLength: 253
                      x-kubernetes-list-type: atomic
                      maxItems: 9
                    backupName:
                      description: "The name of an EtcdBackup whose backup store receives a backup of the source before the first
                        member joins. When absent: a scheduled EtcdBackup of this cluster."
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    skipBackup:
                      description: "Starts the migration without a backup. Use this field only if you have taken a backup yourself.
                        When absent: false."
                      type: boolean
                    clientCertificateSecret:
                      description: "The name of a Secret with a client certificate for the source (`tls.crt`, `tls.key`) and the CA
                        of the source's server certificates (`ca.crt`). When absent: the agents' certificate,
                        which the source accepts if `security.tls.caSecret` holds its CA and key."
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    peerAutoTLS:
                      description: "Set this field if the source runs with `--peer-auto-tls`. Peer TLS of the new cluster must be
                        disabled until the migration has completed. When absent: false."
                      type: boolean
                  x-kubernetes-validations:
                    - rule: self.endpoints.all(url, url.matches('^https?:\\/\\/([-A-Za-z0-9._]+|\\[[0-9A-Fa-f:.]+\\]):[0-9]{1,5}$'))
                      message: "migration.endpoints must contain URLs with a scheme and a port and without a path, such as
                        http://etcd.shop.svc:2379: correct the invalid entries"
                    - rule: "!has(self.backupName) || !has(self.skipBackup) || !self.skipBackup"
                      message: "migration.backupName has no effect if skipBackup is true: remove one of the two fields"
                recovery:
                  description: Requests a recovery from quorum loss. The operator never starts such a recovery automatically.
                  type: object
                  required:
                    - generation
                    - from
                  properties:
                    generation:
                      description: To start a recovery, set this field to `status.generation` plus 1; any other value has no effect.
                        The value cannot be decreased.
                      type: integer
                      format: int32
                      minimum: 2
                    attempt:
                      description: "The number of the recovery attempt. Each attempt runs at most once, so increase this number to
                        retry a recovery that failed or was canceled. `status.quorumLoss.nextRecovery` shows
                        the values to use. When absent: 1."
                      type: integer
                      format: int32
                      minimum: 1
                    from:
                      description: "The source of the recovered data: a surviving member (`Survivor`), a backup (`Backup`), or a
                        point in time of a continuous backup (`PointInTime`). `Snapshot` is an alias for
                        `Backup`."
                      type: string
                      enum:
                        - Survivor
                        - Backup
                        - PointInTime
                        - Snapshot
                    survivor:
                      description: "The surviving member to recover from, such as `demo-2`. Used only with `from: Survivor`. When
                        absent: the member with the newest raft log."
                      type: string
                      maxLength: 63
                    backupName:
                      description: "The name of the EtcdBackup to recover from. Not used with `from: Survivor`. When absent: a
                        scheduled EtcdBackup of this cluster."
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    pointInTime:
                      description: "The time or revision to recover to. With a revision, and with continuous backup, exactly this
                        point is restored. Otherwise, a time selects the newest backup at or before that time.
                        Not used with `from: Survivor`."
                      type: object
                      properties:
                        time:
                          description: The time to restore to. Changes made after this time are not restored.
                          type: string
                          format: date-time
                        revision:
                          description: The revision to restore to. Later revisions are not restored.
                          type: integer
                          format: int64
                          minimum: 1
                    history:
                      description: The ID of the backup history to recover from, as `kubectl etcd backups` lists it. Needed only if
                        several histories in the backup store match.
                      type: string
                      maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.generation >= oldSelf.generation
                      message: "recovery.generation cannot be decreased, because the operator treats a lower value as a recovery
                        request that was already used: to correct a value that is too high, remove recovery
                        and then add it again"
                pause:
                  description: If true, the operator applies no changes of the spec. It still reports the status, and keeps
                    certificates, passwords and connection Secrets valid. The agents still repair members.
                  type: boolean
                  default: false
              default: {}
              x-kubernetes-validations:
                - rule: "!has(self.image) || !has(self.repository) || self.repository == 'quay.io/coreos/etcd'"
                  message: "image and repository must not both be set, because image already includes the repository: remove one
                    of them"
                - rule: "!has(self.image) || !self.image.matches(':v?3\\\\.[0-9]+\\\\.[0-9]+([-_.@][^/]*)?$') ||
                    (has(self.version) ? self.image.indexOf(self.version.find('3\\\\.[0-9]+\\\\.[0-9]+'),
                    self.image.indexOf(self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+'))) +
                    self.version.find('3\\\\.[0-9]+\\\\.[0-9]+').size() ==
                    self.image.indexOf(self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+')) +
                    self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+').size() : self.image.indexOf('3.6.16',
                    self.image.indexOf(self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+'))) + '3.6.16'.size() ==
                    self.image.indexOf(self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+')) +
                    self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+').size())"
                  message: "version (default: the newest 3.6) must match the etcd version in the tag of image, because the
                    agents use the version field to configure etcd: correct version or image"
                - rule: "!(has(self.storage) && has(self.storage.medium) && self.storage.medium == 'Ephemeral' &&
                    has(self.agent) && has(self.agent.resources) && has(self.agent.resources.limits) &&
                    'ephemeral-storage' in self.agent.resources.limits) || (has(self.resources) &&
                    has(self.resources.limits) && 'ephemeral-storage' in self.resources.limits)"
                  message: "agent.resources.limits.ephemeral-storage must not be the only ephemeral-storage limit, because
                    Kubernetes would apply it to the entire Pod, which holds the etcd data when storage.medium
                    is Ephemeral: also set resources.limits.ephemeral-storage, or remove the agent limit"
                - rule: "!(has(self.size) && self.size == 0 && has(self.storage) && has(self.storage.medium) &&
                    self.storage.medium == 'Ephemeral')"
                  message: "size 0 would lose all data, because storage.medium Ephemeral deletes the data with the Pods: keep at
                    least 1 member, or delete the cluster"
                - rule: "!(has(self.onSuperseded) && self.onSuperseded == 'Stop' && has(self.storage) &&
                    has(self.storage.medium) && self.storage.medium == 'Ephemeral')"
                  message: "onSuperseded Stop would lose all data, because storage.medium Ephemeral deletes the data with the
                    Pods: set onSuperseded to Report"
                - rule: "!(has(self.security) && has(self.security.auth) && has(self.security.auth.jwt)) || !(has(self.etcd) &&
                    has(self.etcd.extraArgs)) || !('auth-token' in self.etcd.extraArgs)"
                  message: "security.auth.jwt sets the etcd option auth-token, but etcd.extraArgs also has that option: remove
                    one of the two"
                - rule: "!has(self.ipFamilies) || self.ipFamilies.size() < 2 || (self.ipFamilies[0] != self.ipFamilies[1] &&
                    (!has(self.ipFamilyPolicy) || self.ipFamilyPolicy != 'SingleStack'))"
                  message: "ipFamilies with two entries must list IPv4 and IPv6 once each, and cannot be used with
                    ipFamilyPolicy SingleStack: list one family, or list both and set ipFamilyPolicy to
                    PreferDualStack or RequireDualStack"
                - rule: "!has(self.version) || !self.version.matches('^v?3\\\\.5\\\\.') || !(has(self.etcd) &&
                    has(self.etcd.extraArgs)) || ['log-format', 'warning-unary-request-duration'].all(name,
                    !(name in self.etcd.extraArgs))"
                  message: "etcd 3.5 does not read log-format and warning-unary-request-duration from its configuration file:
                    remove these options from etcd.extraArgs, or upgrade etcd first"
                - rule: "(has(self.etcd) && has(self.etcd.quotaBackendBytes) ? has(oldSelf.etcd) &&
                    has(oldSelf.etcd.quotaBackendBytes) && self.etcd.quotaBackendBytes ==
                    oldSelf.etcd.quotaBackendBytes : !(has(oldSelf.etcd) &&
                    has(oldSelf.etcd.quotaBackendBytes))) || (has(self.etcd) &&
                    has(self.etcd.quotaBackendBytes) ? (has(self.storage) && has(self.storage.size) ?
                    (type(self.storage.size) == int ? double(self.storage.size) :
                    double(self.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                    0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                    1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                    1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                    1152921504606847000.0}[self.storage.size.find('[a-zA-Z]*$')]) : (has(self.storage) &&
                    has(self.storage.volumeClaimTemplate) && has(self.storage.volumeClaimTemplate.spec) &&
                    has(self.storage.volumeClaimTemplate.spec.resources) &&
                    has(self.storage.volumeClaimTemplate.spec.resources.requests) && 'storage' in
                    self.storage.volumeClaimTemplate.spec.resources.requests ?
                    (type(self.storage.volumeClaimTemplate.spec.resources.requests['storage']) == int ?
                    double(self.storage.volumeClaimTemplate.spec.resources.requests['storage']) :
                    double(self.storage.volumeClaimTemplate.spec.resources.requests['storage'].find('^[-+]?[0\
                    -9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0,
                    'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                    1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                    1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                    1152921504606847000.0}[self.storage.volumeClaimTemplate.spec.resources.requests['storage'\
                    ].find('[a-zA-Z]*$')]) : 10737418240.0)) * 0.875 - 400000000.0 >= 2.0 *
                    (type(self.etcd.quotaBackendBytes) == int ? double(self.etcd.quotaBackendBytes) :
                    double(self.etcd.quotaBackendBytes.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                    'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                    1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                    1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                    1152921504606847000.0}[self.etcd.quotaBackendBytes.find('[a-zA-Z]*$')]) : true)"
                  message: "etcd.quotaBackendBytes is too large for storage.size (default 10Gi), because the volume must hold
                    two copies of the database and the WAL: omit the quota to use a value that fits, or set
                    storage.size to 2.3 times the quota plus 436Mi, such as 5Gi for a 2Gi quota or 19Gi for an
                    8Gi quota"
            status:
              description: The observed state of the cluster.
              type: object
              properties:
                phase:
                  description: A summary of the cluster's state. The operator recomputes it on every reconciliation.
                  type: string
                  enum:
                    - Creating
                    - Running
                    - Scaling
                    - Upgrading
                    - Recovering
                    - Restoring
                    - Migrating
                    - Failed
                    - Deleting
                    - Stopped
                size:
                  description: The desired number of members.
                  type: integer
                  format: int32
                currentReplicas:
                  description: The number of member Pods that exist.
                  type: integer
                  format: int32
                readyReplicas:
                  description: The number of members that are serving clients.
                  type: integer
                  format: int32
                leaderID:
                  description: The member ID of the leader, in hexadecimal.
                  type: string
                leader:
                  description: The name of the leader's Pod.
                  type: string
                clusterID:
                  description: The etcd cluster ID, in hexadecimal.
                  type: string
                clientEndpoints:
                  description: The endpoints that clients connect to.
                  type: array
                  items:
                    type: string
                  x-kubernetes-list-type: atomic
                members:
                  description: The status of each member, as reported by the member and by the leader.
                  type: array
                  items:
                    description: The last reported state of one member.
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        description: The name of the member and of its Pod.
                        type: string
                      id:
                        description: The member ID, in hexadecimal. Empty until the member is registered in the cluster.
                        type: string
                      peerURL:
                        description: The URL that other members connect to.
                        type: string
                      clientURL:
                        description: The URL that clients connect to.
                        type: string
                      role:
                        description: The role of the member in the cluster.
                        type: string
                        enum:
                          - Leader
                          - Voter
                          - Learner
                          - Unstarted
                      ready:
                        description: Whether the member is serving clients.
                        type: boolean
                      version:
                        description: The etcd version that the member runs.
                        type: string
                      dbSizeBytes:
                        description: The size of the member's database, in bytes.
                        type: integer
                        format: int64
                      raftIndex:
                        description: The member's raft index.
                        type: string
                      lagEntries:
                        description: The number of raft entries by which the member lags behind the leader.
                        type: integer
                        format: int64
                      loweredSettings:
                        description: The etcd flags that the agent lowered so that the member fits on its volume and within its memory
                          limit.
                        type: array
                        items:
                          description: An etcd flag that is lower than requested.
                          type: object
                          required:
                            - name
                            - requested
                            - effective
                          properties:
                            name:
                              description: The name of the flag, such as `snapshot-count`.
                              type: string
                            requested:
                              description: The value from the spec, or etcd's default. 0 means unlimited.
                              type: integer
                              format: int64
                            effective:
                              description: The value that etcd uses.
                              type: integer
                              format: int64
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - name
                      lastOOMKillTime:
                        description: When etcd was last killed because it exceeded its memory limit. Absent after the Pod is replaced.
                        type: string
                        format: date-time
                      reason:
                        description: A CamelCase code that states what the member's agent is currently doing, or why the member's Pod
                          cannot run.
                        type: string
                      message:
                        description: A human-readable explanation of `reason`.
                        type: string
                      observedAt:
                        description: When the member's state was last observed.
                        type: string
                        format: date-time
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                conditions:
                  description: "The conditions of the cluster: Available, Ready, Progressing, Degraded, QuorumLost, TLSReady,
                    AuthReady, BackupReady, PredecessorFound, Superseded, CompactionNeeded,
                    QuorumConcentrated, UpgradeBlocked and DataLost."
                  type: array
                  items:
                    description: A standard Kubernetes status condition, which `kubectl wait` can wait for.
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    properties:
                      type:
                        description: The type of the condition.
                        type: string
                        minLength: 1
                        maxLength: 316
                      status:
                        description: The status of the condition.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        description: A CamelCase reason for the status.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: A human-readable explanation of what was observed and what action is taken or needed.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: The `metadata.generation` that this condition describes.
                        type: integer
                        format: int64
                        minimum: 0
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                quorumLoss:
                  description: Details of a lost quorum. Present while the condition QuorumLost is `True` or `Unknown`.
                  type: object
                  required:
                    - cause
                  properties:
                    cause:
                      description: Why the quorum is lost. `VolumesLost` means that the data of a majority is gone or damaged.
                      type: string
                      enum:
                        - MembersUnreachable
                        - VolumesLost
                        - VolumesRolledBack
                        - ScaledDown
                        - DataCopied
                    lostMembers:
                      description: Voting members that do not respond or have no usable data.
                      type: array
                      items:
                        description: A voting member that cannot contribute to a quorum.
                        type: object
                        required:
                          - name
                          - message
                        properties:
                          name:
                            description: The name of the member and of its Pod.
                            type: string
                          message:
                            description: Why the member is lost.
                            type: string
                          node:
                            description: The node of the member's Pod.
                            type: string
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    survivors:
                      description: Members that respond and have data.
                      type: array
                      items:
                        description: A member that still has data.
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            description: The name of the member and of its Pod.
                            type: string
                          raftTerm:
                            description: The term of the last entry in the member's raft log.
                            type: string
                          raftIndex:
                            description: The index of the last entry in the member's raft log.
                            type: string
                          rolledBackFrom:
                            description: The raft index that the member had applied before its volume was rolled back to an older state.
                              Set only after such a rollback.
                            type: string
                          error:
                            description: Why the member's raft log cannot be read.
                            type: string
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    canRecoverFromSurvivor:
                      description: "Whether the cluster can be recovered from a surviving member (`spec.recovery.from: Survivor`)."
                      type: boolean
                    restore:
                      description: The name of the EtcdRestore for a recovery that is running or about to start.
                      type: string
                    nextRecovery:
                      description: The values to set in `spec.recovery` to start a recovery from quorum loss. Absent while a
                        recovery is running.
                      type: object
                      required:
                        - generation
                        - attempt
                      properties:
                        generation:
                          description: The value for `spec.recovery.generation`.
                          type: integer
                          format: int32
                        attempt:
                          description: The value for `spec.recovery.attempt`.
                          type: integer
                          format: int32
                takeover:
                  description: The takeover mark of the restore that has replaced this cluster. Present while the condition
                    Superseded is `True`.
                  type: object
                  required:
                    - clusterID
                    - time
                    - revision
                  properties:
                    clusterID:
                      description: The cluster ID of the replaced cluster, in hexadecimal.
                      type: string
                    time:
                      description: When the restore wrote the mark.
                      type: string
                      format: date-time
                    revision:
                      description: The revision that was restored. The new cluster does not have later writes of the replaced
                        cluster.
                      type: integer
                      format: int64
                migration:
                  description: The progress of the live migration in `spec.migration`.
                  type: object
                  required:
                    - state
                    - reason
                    - message
                    - wayBack
                  properties:
                    state:
                      description: The current step.
                      type: string
                      enum:
                        - Checking
                        - BackingUp
                        - Joining
                        - Paused
                        - CuttingOver
                        - Retiring
                        - Completed
                        - Aborting
                        - Aborted
                    reason:
                      description: A stable code for what the migration is waiting for.
                      type: string
                    message:
                      description: What the migration is waiting for, and what to do.
                      type: string
                    wayBack:
                      description: How to return to the source from the current step.
                      type: string
                    sourceMembers:
                      description: The members that the source had when the migration started, and those that it has added since.
                      type: array
                      items:
                        description: A member of the source.
                        type: object
                        required:
                          - name
                          - peerURL
                          - removed
                        properties:
                          name:
                            description: The name of the member.
                            type: string
                          peerURL:
                            description: The peer URL of the member.
                            type: string
                          removed:
                            description: Whether the member has been removed from the cluster.
                            type: boolean
                      x-kubernetes-list-type: atomic
                    memberToStop:
                      description: The name of the source member to release and stop now. Absent while it is not safe to stop a
                        member.
                      type: string
                message:
                  description: The message of the most severe condition. `kubectl get -o wide` shows this message.
                  type: string
                version:
                  description: The lowest etcd version that any member runs.
                  type: string
                targetVersion:
                  description: The etcd version that is being rolled out.
                  type: string
                generation:
                  description: A counter for the cluster's data that starts at 1 and increases by 1 with each restore or
                    recovery from quorum loss. This counter is unrelated to `metadata.generation`.
                  type: integer
                  format: int32
                selector:
                  description: The label selector of the member Pods, for the scale subresource.
                  type: string
                lastBackupTime:
                  description: When the last backup completed.
                  type: string
                  format: date-time
                lastUpdateTime:
                  description: When this status last changed.
                  type: string
                  format: date-time
                observedGeneration:
                  description: The `metadata.generation` that this status describes.
                  type: integer
                  format: int64
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 52
              message: "the name of an EtcdCluster must be at most 52 characters long, because Kubernetes appends a suffix
                to it in labels: choose a shorter name"
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: "the name of an EtcdCluster must start with a letter and contain only lowercase letters, digits and
                hyphens, because its Services are named after it: choose another name"
            - rule: "has(self.status) || !(has(self.spec)) || ((has(self.spec.storage) && has(self.spec.storage.size) ?
                (type(self.spec.storage.size) == int ? double(self.spec.storage.size) :
                double(self.spec.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.storage.size.find('[a-zA-Z]*$')]) : (has(self.spec.storage)
                && has(self.spec.storage.volumeClaimTemplate) &&
                has(self.spec.storage.volumeClaimTemplate.spec) &&
                has(self.spec.storage.volumeClaimTemplate.spec.resources) &&
                has(self.spec.storage.volumeClaimTemplate.spec.resources.requests) && 'storage' in
                self.spec.storage.volumeClaimTemplate.spec.resources.requests ?
                (type(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) == int ?
                double(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) :
                double(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].find('^[-+]?[\
                0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0,
                'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage\
                '].find('[a-zA-Z]*$')]) : 10737418240.0)) >= 536870912.0)"
              message: "storage.size must be at least 512Mi, because the WAL takes 192 MB regardless of the amount of data,
                and another 192 MB when a member rejoins as a new member: increase storage.size"
            - rule: "has(self.status) || !(has(self.spec)) || ((has(self.spec.etcd) && has(self.spec.etcd.quotaBackendBytes)
                ? (has(self.spec.storage) && has(self.spec.storage.size) ? (type(self.spec.storage.size) ==
                int ? double(self.spec.storage.size) :
                double(self.spec.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.storage.size.find('[a-zA-Z]*$')]) : (has(self.spec.storage)
                && has(self.spec.storage.volumeClaimTemplate) &&
                has(self.spec.storage.volumeClaimTemplate.spec) &&
                has(self.spec.storage.volumeClaimTemplate.spec.resources) &&
                has(self.spec.storage.volumeClaimTemplate.spec.resources.requests) && 'storage' in
                self.spec.storage.volumeClaimTemplate.spec.resources.requests ?
                (type(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) == int ?
                double(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) :
                double(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].find('^[-+]?[\
                0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0,
                'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage\
                '].find('[a-zA-Z]*$')]) : 10737418240.0)) * 0.875 - 400000000.0 >= 2.0 *
                (type(self.spec.etcd.quotaBackendBytes) == int ? double(self.spec.etcd.quotaBackendBytes) :
                double(self.spec.etcd.quotaBackendBytes.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.etcd.quotaBackendBytes.find('[a-zA-Z]*$')]) : true))"
              message: "etcd.quotaBackendBytes is too large for storage.size (default 10Gi), because the volume must hold
                two copies of the database and the WAL: omit the quota to use a value that fits, or set
                storage.size to 2.3 times the quota plus 436Mi, such as 5Gi for a 2Gi quota or 19Gi for an 8Gi
                quota"
            - rule: "has(self.status) || !(has(self.spec)) || (!(has(self.spec.storage) && has(self.spec.storage.medium) &&
                self.spec.storage.medium == 'Ephemeral' && has(self.spec.resources) &&
                has(self.spec.resources.limits) && 'ephemeral-storage' in self.spec.resources.limits) ||
                (type(self.spec.resources.limits['ephemeral-storage']) == int ?
                double(self.spec.resources.limits['ephemeral-storage']) :
                double(self.spec.resources.limits['ephemeral-storage'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?'\
                )) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0,
                'Ei':
                1152921504606847000.0}[self.spec.resources.limits['ephemeral-storage'].find('[a-zA-Z]*$')]) >=
                (has(self.spec.storage) && has(self.spec.storage.size) ? (type(self.spec.storage.size) == int
                ? double(self.spec.storage.size) :
                double(self.spec.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.storage.size.find('[a-zA-Z]*$')]) : (has(self.spec.storage)
                && has(self.spec.storage.volumeClaimTemplate) &&
                has(self.spec.storage.volumeClaimTemplate.spec) &&
                has(self.spec.storage.volumeClaimTemplate.spec.resources) &&
                has(self.spec.storage.volumeClaimTemplate.spec.resources.requests) && 'storage' in
                self.spec.storage.volumeClaimTemplate.spec.resources.requests ?
                (type(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) == int ?
                double(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) :
                double(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].find('^[-+]?[\
                0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0,
                'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage\
                '].find('[a-zA-Z]*$')]) : 10737418240.0)) + 4294967296.0)"
              message: "resources.limits.ephemeral-storage is too low, because with storage.medium Ephemeral the etcd data
                counts toward this limit, and Kubernetes evicts a Pod that exceeds the limit: set it to at
                least storage.size plus 4Gi, or remove it"
            - rule: has(self.status) || !(has(self.spec)) || (!has(self.spec.migration) || !has(self.spec.size) ||
                self.spec.size >= 3)
              message: "a migration needs a size of at least 3, because the new members must keep a quorum when the last
                member of the source stops: set size to 3, and scale down afterward"
            - rule: has(self.status) || !(has(self.spec)) || (!(has(self.spec.migration) &&
                has(self.spec.migration.peerAutoTLS)) || !self.spec.migration.peerAutoTLS ||
                !(has(self.spec.security) && has(self.spec.security.tls)) ||
                (has(self.spec.security.tls.enabled) && !self.spec.security.tls.enabled) ||
                (has(self.spec.security.tls.peerTLSEnabled) && !self.spec.security.tls.peerTLSEnabled))
              message: "migration.peerAutoTLS cannot be combined with peer TLS, because members that verify certificates
                reject the self-signed certificates of the source: set security.tls.peerTLSEnabled to false
                until the migration has completed"
            - rule: "!(has(oldSelf.status) && (has(oldSelf.status.clusterID) || has(oldSelf.status.generation) &&
                oldSelf.status.generation > 1)) || ((has(self.spec.storage) &&
                has(self.spec.storage.updateStrategy) && self.spec.storage.updateStrategy == 'Replace') ||
                ((has(oldSelf.spec.storage) && has(oldSelf.spec.storage.updateStrategy) &&
                oldSelf.spec.storage.updateStrategy == 'Replace') && !((has(self.spec.storage) &&
                has(self.spec.storage.storageClassName) ? [self.spec.storage.storageClassName] :
                (has(self.spec.storage) && has(self.spec.storage.volumeClaimTemplate) &&
                has(self.spec.storage.volumeClaimTemplate.spec) &&
                has(self.spec.storage.volumeClaimTemplate.spec.storageClassName) ?
                [self.spec.storage.volumeClaimTemplate.spec.storageClassName] : [])) ==
                (has(oldSelf.spec.storage) && has(oldSelf.spec.storage.storageClassName) ?
                [oldSelf.spec.storage.storageClassName] : (has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.storageClassName) ?
                [oldSelf.spec.storage.volumeClaimTemplate.spec.storageClassName] : [])))) ||
                (has(self.spec.storage) && has(self.spec.storage.size) ? (type(self.spec.storage.size) == int
                ? double(self.spec.storage.size) :
                double(self.spec.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.storage.size.find('[a-zA-Z]*$')]) : (has(self.spec.storage)
                && has(self.spec.storage.volumeClaimTemplate) &&
                has(self.spec.storage.volumeClaimTemplate.spec) &&
                has(self.spec.storage.volumeClaimTemplate.spec.resources) &&
                has(self.spec.storage.volumeClaimTemplate.spec.resources.requests) && 'storage' in
                self.spec.storage.volumeClaimTemplate.spec.resources.requests ?
                (type(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) == int ?
                double(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) :
                double(self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].find('^[-+]?[\
                0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0,
                'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.storage.volumeClaimTemplate.spec.resources.requests['storage\
                '].find('[a-zA-Z]*$')]) : 10737418240.0)) >= (has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.size) ? (type(oldSelf.spec.storage.size) == int ?
                double(oldSelf.spec.storage.size) :
                double(oldSelf.spec.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[oldSelf.spec.storage.size.find('[a-zA-Z]*$')]) :
                (has(oldSelf.spec.storage) && has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.resources) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.resources.requests) && 'storage' in
                oldSelf.spec.storage.volumeClaimTemplate.spec.resources.requests ?
                (type(oldSelf.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) == int ?
                double(oldSelf.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) :
                double(oldSelf.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].find('^[-+\
                ]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0,
                'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[oldSelf.spec.storage.volumeClaimTemplate.spec.resources.requests['stor\
                age'].find('[a-zA-Z]*$')]) : 10737418240.0)))"
              message: "storage.size (default 10Gi) cannot be decreased, because volumes cannot shrink: keep the current
                size, or set storage.updateStrategy to Replace to replace the volumes one at a time"
            - rule: "!(has(oldSelf.status) && (has(oldSelf.status.clusterID) || has(oldSelf.status.generation) &&
                oldSelf.status.generation > 1)) || ((has(self.spec.storage) && has(self.spec.storage.medium) ?
                self.spec.storage.medium : 'Persistent') == (has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.medium) ? oldSelf.spec.storage.medium : 'Persistent'))"
              message: "storage.medium cannot be changed after the cluster has formed: restore a backup into a new cluster
                that uses the other medium"
            - rule: "!(has(oldSelf.status) && (has(oldSelf.status.clusterID) || has(oldSelf.status.generation) &&
                oldSelf.status.generation > 1)) || ((has(self.spec.storage) &&
                has(self.spec.storage.updateStrategy) && self.spec.storage.updateStrategy == 'Replace') ||
                (has(oldSelf.spec.storage) && has(oldSelf.spec.storage.updateStrategy) &&
                oldSelf.spec.storage.updateStrategy == 'Replace') || (has(self.spec.storage) &&
                has(self.spec.storage.storageClassName) ? [self.spec.storage.storageClassName] :
                (has(self.spec.storage) && has(self.spec.storage.volumeClaimTemplate) &&
                has(self.spec.storage.volumeClaimTemplate.spec) &&
                has(self.spec.storage.volumeClaimTemplate.spec.storageClassName) ?
                [self.spec.storage.volumeClaimTemplate.spec.storageClassName] : [])) ==
                (has(oldSelf.spec.storage) && has(oldSelf.spec.storage.storageClassName) ?
                [oldSelf.spec.storage.storageClassName] : (has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.storageClassName) ?
                [oldSelf.spec.storage.volumeClaimTemplate.spec.storageClassName] : [])))"
              message: "storage.storageClassName cannot be changed after the cluster has formed, because existing volumes
                keep their class: set storage.updateStrategy to Replace to replace the volumes one at a time"
            - rule: "!(has(oldSelf.status) && (has(oldSelf.status.clusterID) || has(oldSelf.status.generation) &&
                oldSelf.status.generation > 1)) || ((has(self.spec.storage) &&
                has(self.spec.storage.volumeClaimTemplate) && has(self.spec.storage.volumeClaimTemplate.spec)
                && has(self.spec.storage.volumeClaimTemplate.spec.accessModes) ? has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.accessModes) &&
                self.spec.storage.volumeClaimTemplate.spec.accessModes ==
                oldSelf.spec.storage.volumeClaimTemplate.spec.accessModes : !(has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.accessModes))) && (has(self.spec.storage) &&
                has(self.spec.storage.volumeClaimTemplate) && has(self.spec.storage.volumeClaimTemplate.spec)
                && has(self.spec.storage.volumeClaimTemplate.spec.selector) ? has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.selector) &&
                self.spec.storage.volumeClaimTemplate.spec.selector ==
                oldSelf.spec.storage.volumeClaimTemplate.spec.selector : !(has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.selector))) && (has(self.spec.storage) &&
                has(self.spec.storage.volumeClaimTemplate) && has(self.spec.storage.volumeClaimTemplate.spec)
                && has(self.spec.storage.volumeClaimTemplate.spec.volumeMode) ? has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.volumeMode) &&
                self.spec.storage.volumeClaimTemplate.spec.volumeMode ==
                oldSelf.spec.storage.volumeClaimTemplate.spec.volumeMode : !(has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.volumeMode))) && (has(self.spec.storage) &&
                has(self.spec.storage.volumeClaimTemplate) && has(self.spec.storage.volumeClaimTemplate.spec)
                && has(self.spec.storage.volumeClaimTemplate.spec.volumeAttributesClassName) ?
                has(oldSelf.spec.storage) && has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.volumeAttributesClassName) &&
                self.spec.storage.volumeClaimTemplate.spec.volumeAttributesClassName ==
                oldSelf.spec.storage.volumeClaimTemplate.spec.volumeAttributesClassName :
                !(has(oldSelf.spec.storage) && has(oldSelf.spec.storage.volumeClaimTemplate) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec) &&
                has(oldSelf.spec.storage.volumeClaimTemplate.spec.volumeAttributesClassName))))"
              message: "storage.volumeClaimTemplate.spec cannot be changed after the cluster has formed, except for the
                size: restore a backup into a new cluster with the desired volume settings"
            - rule: "!(has(self.spec) && has(self.spec.migration)) || (has(oldSelf.spec) && has(oldSelf.spec.migration)) ||
                (has(oldSelf.status) && has(oldSelf.status.migration) && has(oldSelf.status.migration.state))"
              message: "migration cannot be added to an existing EtcdCluster, because two clusters cannot be merged: create
                a new EtcdCluster with this field"
            - rule: (has(self.spec) && has(self.spec.migration)) || !(has(oldSelf.spec) && has(oldSelf.spec.migration)) ||
                (has(oldSelf.status) && has(oldSelf.status.migration) && has(oldSelf.status.migration.state)
                && oldSelf.status.migration.state in ['Completed', 'Aborted'])
              message: "migration cannot be removed until status.migration.state is Completed or Aborted, because members
                may vote in the source: set migration.action to CutOver or Abort, or delete the EtcdCluster"
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdrestores.etcd.etcd.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: etcd.etcd.io
  scope: Namespaced
  names:
    kind: EtcdRestore
    listKind: EtcdRestoreList
    plural: etcdrestores
    singular: etcdrestore
    shortNames:
      - etcdrestore
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Backup
          type: string
          jsonPath: .spec.backupName
        - name: Cluster
          type: string
          jsonPath: .spec.clusterName
        - name: Type
          type: string
          jsonPath: .spec.restoreType
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Revision
          type: integer
          jsonPath: .status.restoredRevision
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: Restores a backup into a cluster, which increases the cluster's `status.generation`. An
            EtcdRestore is immutable and runs at most once, unless it is a scheduled dry run. To repeat a
            restore, create another EtcdRestore with a new name.
          type: object
          required:
            - spec
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: The data to restore and the target cluster.
              type: object
              required:
                - clusterName
              properties:
                backupName:
                  description: The name of the EtcdBackup to restore. Set exactly one of `backupName`, `source`, `upload` and
                    `survivor`.
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                backupNamespace:
                  description: Accepted for compatibility. If set, the value must be the namespace of this EtcdRestore, because
                    cross-namespace references are not supported.
                  type: string
                  maxLength: 63
                source:
                  description: The storage location of the backup to restore. Use this field for a backup that has no EtcdBackup
                    object, and for the snapshot file of another tool.
                  type: object
                  required:
                    - path
                    - storageType
                  properties:
                    path:
                      description: The path of the backup, either as shown in `status.storagePath` of its EtcdBackup or relative to
                        the `path` of the backup store. A directory, such as `NAMESPACE/CLUSTER/`, selects the
                        newest backup in that directory. With `pointInTime`, the path must be a directory. The
                        path can also name a file from `etcdctl snapshot save` or a copied database file,
                        either as it is or packed with gzip, zstd or zip.
                      type: string
                      minLength: 1
                      maxLength: 1024
                    encryption:
                      description: The encryption settings of the backup. Omit this field if the backup is not encrypted.
                      type: object
                      required:
                        - keySecret
                      properties:
                        keySecret:
                          description: "The Secret with the encryption key: 32 bytes, base64-encoded. The default key name is `key`.
                            Additional lines of the value can hold previous encryption keys, which are used
                            only for decryption."
                          type: object
                          required:
                            - name
                          properties:
                            key:
                              description: "The key of the Secret that holds the value. When absent: the default key in the description of
                                the parent field."
                              type: string
                              minLength: 1
                              maxLength: 253
                            name:
                              description: The name of the object.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                    storageType:
                      description: The type of storage. `Local` is a PersistentVolumeClaim in the same namespace.
                      type: string
                      enum:
                        - S3
                        - GCS
                        - Azure
                        - Local
                    s3:
                      description: The S3 bucket. Required if `storageType` is `S3`.
                      type: object
                      required:
                        - bucket
                      properties:
                        bucket:
                          description: The name of the bucket.
                          type: string
                          minLength: 3
                          maxLength: 63
                        region:
                          description: The region of the bucket.
                          type: string
                          maxLength: 63
                        endpoint:
                          description: The URL of an S3-compatible store other than AWS, such as `https://minio.storage:9000`.
                          type: string
                          maxLength: 2048
                        path:
                          description: The prefix of the object names.
                          type: string
                          maxLength: 512
                        forcePathStyle:
                          description: Uses path-style URLs, with the bucket in the path instead of the host name. Most stores other
                            than AWS need this.
                          type: boolean
                          default: false
                        credentialsSecret:
                          description: The Secret with the access key ID and the secret access key. If no Secret is set, the Pod's cloud
                            identity is used.
                          type: object
                          required:
                            - name
                          properties:
                            keys:
                              description: The key names in the Secret, if they differ from the defaults.
                              type: object
                              properties:
                                accessKey:
                                  description: "The key of the Secret that holds the access key ID. When absent: `accessKey`,
                                    `AWS_ACCESS_KEY_ID` or `ACCESS_KEY_ID`."
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                secretKey:
                                  description: "The key of the Secret that holds the secret access key. When absent: `secretKey`,
                                    `AWS_SECRET_ACCESS_KEY` or `SECRET_ACCESS_KEY`."
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                sessionToken:
                                  description: "The key of the Secret that holds the session token of temporary credentials. When absent:
                                    `sessionToken` or `AWS_SESSION_TOKEN`, if the Secret has one of them."
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                            name:
                              description: The name of the object.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                        accessKeySecret:
                          description: The name of a Secret with the access key ID in the key `accessKey`. Requires `secretKeySecret`.
                            To use one Secret for both values, set `credentialsSecret` instead.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        secretKeySecret:
                          description: The name of a Secret with the secret access key in the key `secretKey`. Requires
                            `accessKeySecret`.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        caSecret:
                          description: The Secret with the CA certificate of a store that uses a private CA. The default key is
                            `ca.crt`.
                          type: object
                          required:
                            - name
                          properties:
                            key:
                              description: "The key of the Secret that holds the value. When absent: the default key in the description of
                                the parent field."
                              type: string
                              minLength: 1
                              maxLength: 253
                            name:
                              description: The name of the object.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                        serverSideEncryption:
                          description: "Server-side encryption of the objects. When absent: `aws:kms` if `kmsKeyID` is set, and
                            otherwise the default of the bucket."
                          type: string
                          enum:
                            - AES256
                            - aws:kms
                            - aws:kms:dsse
                        kmsKeyID:
                          description: The ID, ARN or alias of the KMS key for server-side encryption.
                          type: string
                          maxLength: 2048
                      x-kubernetes-validations:
                        - rule: has(self.accessKeySecret) == has(self.secretKeySecret) && !(has(self.credentialsSecret) &&
                            has(self.accessKeySecret))
                          message: "s3 has an incomplete or conflicting set of credentials: set only credentialsSecret, set both
                            accessKeySecret and secretKeySecret, or set none of them to use the Pod's cloud
                            identity"
                        - rule: "!has(self.endpoint) ||
                            self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\\
                            ])(:[0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
                          message: "s3.endpoint must be a URL without credentials or a query, such as https://storage.example.com:9000:
                            start it with https:// or http://, and remove any credentials or query"
                        - rule: "!has(self.bucket) || self.bucket.matches('^(arn:[^ ]+|[A-Za-z0-9._:-]+)$')"
                          message: "s3.bucket must be only the bucket name, such as etcd-backups: remove s3://, and move any prefix to
                            s3.path"
                        - rule: "!has(self.region) || self.region.matches('^[A-Za-z0-9._-]*$')"
                          message: "s3.region must be a region code, such as eu-central-1: use the code, and move any URL to
                            s3.endpoint"
                        - rule: "!has(self.kmsKeyID) || !has(self.serverSideEncryption) || self.serverSideEncryption != 'AES256'"
                          message: "s3.kmsKeyID has no effect with serverSideEncryption AES256: use aws:kms, or remove kmsKeyID"
                    gcs:
                      description: The Google Cloud Storage bucket. Required if `storageType` is `GCS`.
                      type: object
                      required:
                        - bucket
                      properties:
                        bucket:
                          description: The name of the bucket.
                          type: string
                          minLength: 3
                          maxLength: 222
                        path:
                          description: The prefix of the object names.
                          type: string
                          maxLength: 512
                        credentialsSecret:
                          description: The Secret with the service account credentials. The default key is `serviceAccount`,
                            `credentials.json` or `key.json`. If no Secret is set, the Pod's cloud identity is
                            used.
                          type: object
                          required:
                            - name
                          properties:
                            key:
                              description: "The key of the Secret that holds the value. When absent: the default key in the description of
                                the parent field."
                              type: string
                              minLength: 1
                              maxLength: 253
                            name:
                              description: The name of the object.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                        endpoint:
                          description: The URL of a private or regional endpoint under `googleapis.com`, or of an emulator.
                          type: string
                          maxLength: 2048
                        kmsKeyName:
                          description: The Cloud KMS key for server-side encryption, as `projects/…/cryptoKeys/NAME`.
                          type: string
                          maxLength: 2048
                      x-kubernetes-validations:
                        - rule: "!has(self.endpoint) ||
                            self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\\
                            ])(:[0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
                          message: "gcs.endpoint must be a URL without credentials or a query, such as https://storage.example.com:9000:
                            start it with https:// or http://, and remove any credentials or query"
                        - rule: "!has(self.bucket) || self.bucket.matches('^[a-z0-9._-]+$')"
                          message: "gcs.bucket must be only the bucket name, in lowercase: remove gs://, and move any prefix to
                            gcs.path"
                    azure:
                      description: The Azure Blob Storage container. Required if `storageType` is `Azure`.
                      type: object
                      required:
                        - account
                        - container
                      properties:
                        account:
                          description: The name of the storage account.
                          type: string
                          minLength: 3
                          maxLength: 24
                        container:
                          description: The name of the container.
                          type: string
                          minLength: 3
                          maxLength: 63
                        path:
                          description: The prefix of the blob names.
                          type: string
                          maxLength: 512
                        credentialsSecret:
                          description: The Secret with an account key or a SAS token. If no Secret is set, the Pod's cloud identity is
                            used.
                          type: object
                          required:
                            - name
                          properties:
                            keys:
                              description: The key names in the Secret, if they differ from the defaults.
                              type: object
                              properties:
                                accountKey:
                                  description: "The key of the Secret that holds the storage account key. When absent: `accountKey`,
                                    `AZURE_STORAGE_KEY` or `AZURE_STORAGE_ACCOUNT_KEY`."
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                sasToken:
                                  description: "The key of the Secret that holds the SAS token. When absent: `sasToken` or
                                    `AZURE_STORAGE_SAS_TOKEN`."
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                            name:
                              description: The name of the object.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                        endpoint:
                          description: "The URL of the blob service, such as `https://ACCOUNT.blob.core.chinacloudapi.cn`. When absent:
                            `https://ACCOUNT.blob.core.windows.net`."
                          type: string
                          maxLength: 2048
                        encryptionScope:
                          description: The encryption scope for server-side encryption.
                          type: string
                          maxLength: 63
                      x-kubernetes-validations:
                        - rule: "!has(self.endpoint) ||
                            self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\\
                            ])(:[0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
                          message: "azure.endpoint must be a URL without credentials or a query, such as
                            https://storage.example.com:9000: start it with https:// or http://, and remove
                            any credentials or query"
                        - rule: "!has(self.account) || self.account.matches('^[A-Za-z0-9]+$')"
                          message: "azure.account must be only the storage account name, with letters and digits: move any URL to
                            azure.endpoint"
                        - rule: "!has(self.container) || self.container.matches('^[$]?[a-z0-9-]+$')"
                          message: "azure.container must be only the container name, with lowercase letters, digits and hyphens: move
                            any prefix to azure.path"
                    local:
                      description: The volume. Required if `storageType` is `Local`.
                      type: object
                      required:
                        - claimName
                      properties:
                        claimName:
                          description: The name of the PersistentVolumeClaim.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        path:
                          description: The directory on the volume.
                          type: string
                          maxLength: 512
                      x-kubernetes-validations:
                        - rule: "!has(self.path) || !self.path.matches('(^|/)[.][.](/|$)')"
                          message: 'local.path must not point outside the volume: remove ".." from the path'
                  x-kubernetes-validations:
                    - rule: has(self.s3) == (self.storageType == 'S3') && has(self.gcs) == (self.storageType == 'GCS') &&
                        has(self.azure) == (self.storageType == 'Azure') && has(self.local) ==
                        (self.storageType == 'Local')
                      message: "exactly one backup store must be set, and it must match storageType: set s3 for S3, gcs for GCS,
                        azure for Azure or local for Local, and remove the others"
                upload:
                  description: A snapshot file that `kubectl etcd restore --from-file` uploads to the restore Pod.
                  type: object
                  required:
                    - sha256
                    - bytes
                  properties:
                    sha256:
                      description: The SHA-256 of the file, in lowercase hexadecimal.
                      type: string
                      pattern: ^[0-9a-f]{64}$
                      maxLength: 64
                    bytes:
                      description: The size of the file, in bytes.
                      type: integer
                      format: int64
                      minimum: 1
                survivor:
                  description: "Restores the data of a member that survived a quorum loss, instead of a backup. Set it to
                    `Newest` or to the name of a member, such as `demo-2`. Requires `restoreType: Replace`."
                  type: string
                  pattern: ^(Newest|[a-z][-a-z0-9]*-[0-9])$
                  maxLength: 63
                clusterName:
                  description: The name of the EtcdCluster to create, or whose data to replace.
                  type: string
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                  maxLength: 52
                clusterID:
                  description: "Replaces the data only if `status.clusterID` of the EtcdCluster has this value. Every restore
                    changes the cluster ID, so set this field in manifests that you keep in Git. Requires
                    `restoreType: Replace` or `Keys`."
                  type: string
                  pattern: ^[0-9a-fA-F]{1,16}$
                  maxLength: 16
                requireQuorumLoss:
                  description: "If true, the restore runs only if the cluster has lost quorum, and otherwise fails without
                    changing anything. A restore from a surviving member (`survivor`) always behaves this way.
                    Requires `restoreType: Replace`. When absent: false."
                  type: boolean
                restoreType:
                  description: "`New` creates a cluster from the backup. `Replace` replaces the data of an existing cluster.
                    `Keys` restores the keys with one prefix while the cluster serves."
                  type: string
                  enum:
                    - Replace
                    - New
                    - Keys
                  default: New
                keys:
                  description: "The keys that `restoreType: Keys` restores."
                  type: object
                  required:
                    - prefix
                  properties:
                    prefix:
                      description: The prefix of the keys.
                      type: string
                      minLength: 1
                      maxLength: 1024
                    overwrite:
                      description: "Also overwrites the keys whose values differ from the backup. The cluster is backed up first.
                        When absent: false."
                      type: boolean
                    delete:
                      description: "Also deletes the keys that the backup does not have. The cluster is backed up first. When
                        absent: false."
                      type: boolean
                    unchangedSince:
                      description: Leaves a key alone if a client has written it after this revision of the cluster. `overwrite` and
                        `delete` require this field, so that a repeated restore cannot undo later writes. A
                        dry run reports it as `status.keys.revision`.
                      type: integer
                      format: int64
                      minimum: 1
                clusterTemplate:
                  description: "The spec of the cluster that `restoreType: New` creates. When absent: the spec that is stored
                    with the backup, or else the default of every field."
                  type: object
                  properties:
                    size:
                      description: "The number of members. It must be odd, because an even-sized cluster tolerates no more failures
                        than a cluster with one member fewer. Set it to 0 to hibernate the cluster: no Pods
                        run, and all data and the membership are preserved."
                      type: integer
                      default: 3
                      format: int32
                      minimum: 0
                      maximum: 9
                      x-kubernetes-validations:
                        - rule: self == 0 || self % 2 == 1
                          message: "size must be odd (1, 3, 5, 7, 9), or 0 to hibernate (stop all members), because an even-sized
                            cluster tolerates no more failures than a cluster with one member fewer: use the
                            next odd number"
                    version:
                      description: The etcd version, with or without a leading `v`. Versions 3.5, 3.6 and 3.7 are supported. Upgrade
                        one minor version at a time.
                      type: string
                      default: v3.6.16
                      pattern: ^v?3\.[0-9]+\.[0-9]+$
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches('^v?3\\.[567]\\.')
                          message: "version must be 3.5, 3.6 or 3.7: to migrate a 3.4 cluster, use 3.5"
                    repository:
                      description: The repository of the etcd image, without a tag. The tag is derived from `version`.
                      type: string
                      default: quay.io/coreos/etcd
                      pattern: ^[A-Za-z0-9][A-Za-z0-9._:/@-]*$
                      maxLength: 255
                      x-kubernetes-validations:
                        - rule: "!self.matches('@|:[^/]*$')"
                          message: "repository must not include a tag or digest, because version selects the tag: remove the tag or
                            digest and set version, or use image for a full image reference"
                    image:
                      description: A full etcd image reference to use instead of `repository`, such as
                        `registry.example:5000/mirror/etcd@sha256:…` or a reference with a custom tag.
                        `version` must match the etcd version in the image.
                      type: string
                      minLength: 1
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^(([a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?|\\[[0-9a-fA-F:]+\\])(:[0-9]{1,5})?\\/)?[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*(\\/[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*)*(:[a-zA-Z0-9_][-.a-zA-Z0-9_]{0,127})?(@[a-z0-9]+:[0-9a-f]{32,128})?$')
                          message: "image is not a valid image reference: use a reference such as
                            registry.example:5000/mirror/etcd:v3.6.16, or one that ends with @sha256: and the
                            digest"
                    storage:
                      description: The storage for member data.
                      type: object
                      properties:
                        size:
                          description: "The size of each member's volume, at least 512Mi. Increasing the size expands the volumes. The
                            size cannot be decreased after the cluster has formed, unless `updateStrategy` is
                            `Replace`. With `medium: Ephemeral`, etcd is configured to stay within this size,
                            and the emptyDir size limit is 4Gi higher. When absent: the size that
                            `volumeClaimTemplate` requests, or 10Gi."
                          anyOf:
                            - type: integer
                            - type: string
                          pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                          x-kubernetes-int-or-string: true
                        storageClassName:
                          description: "The StorageClass of the volumes. The StorageClass cannot be changed after the cluster has
                            formed, unless `updateStrategy` is `Replace`. When absent: the class in
                            `volumeClaimTemplate`, or the default class of the Kubernetes cluster."
                          type: string
                          maxLength: 253
                        medium:
                          description: "`Persistent` stores data in PersistentVolumeClaims, which outlive their Pods. `Ephemeral` stores
                            data in an emptyDir, which is deleted with its Pod, so a rescheduled member
                            rejoins as a new member. The medium cannot be changed after the cluster has
                            formed."
                          type: string
                          enum:
                            - Persistent
                            - Ephemeral
                          default: Persistent
                        updateStrategy:
                          description: "With `Replace`, you can change `storageClassName` and decrease `size`. The operator then deletes
                            the volumes that do not match, one at a time, and each member rejoins on a new
                            volume. This requires at least three healthy members. Before each deletion, the
                            operator checks that a new volume can be provisioned. With `InPlace`, volumes that
                            hold data are only expanded. When absent: InPlace."
                          type: string
                          enum:
                            - InPlace
                            - Replace
                        retentionPolicy:
                          description: What happens to the volumes of removed members. Hibernation never deletes volumes.
                          type: object
                          properties:
                            whenDeleted:
                              description: Whether to retain or delete the volumes when the EtcdCluster is deleted.
                              type: string
                              enum:
                                - Retain
                                - Delete
                              default: Retain
                            whenScaled:
                              description: Whether to retain or delete the volume of a member that a scale-down removes. With `Delete`, the
                                volume is deleted after the member has left the member list and all remaining
                                members are healthy voting members.
                              type: string
                              enum:
                                - Retain
                                - Delete
                              default: Retain
                        volumeClaimTemplate:
                          description: A full PersistentVolumeClaim template, for settings other than `size` and `storageClassName`.
                            `size` and `storageClassName` take precedence over the template.
                          type: object
                          required:
                            - spec
                          properties:
                            metadata:
                              description: Labels and annotations to add to the PersistentVolumeClaims.
                              type: object
                              properties:
                                labels:
                                  description: Labels to add, in addition to those that the operator sets.
                                  type: object
                                  additionalProperties:
                                    description: The value of a label.
                                    type: string
                                    pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                    maxLength: 63
                                  maxProperties: 64
                                  x-kubernetes-validations:
                                    - rule: self.all(name, !name.startsWith('etcd.etcd.io/') && !(name in ['app.kubernetes.io/name',
                                        'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                        'app.kubernetes.io/managed-by', 'app.kubernetes.io/version']))
                                      message: "storage.volumeClaimTemplate.metadata.labels must not set etcd.etcd.io/* or app.kubernetes.io/name,
                                        app.kubernetes.io/instance, app.kubernetes.io/component,
                                        app.kubernetes.io/managed-by, app.kubernetes.io/version, because the
                                        operator uses these labels to find its objects: remove them"
                                annotations:
                                  description: Annotations to add.
                                  type: object
                                  additionalProperties:
                                    type: string
                            spec:
                              description: The spec of the PersistentVolumeClaims. After the cluster has formed, only the size can be
                                changed.
                              type: object
                              properties:
                                accessModes:
                                  description: 'The access modes of the volumes. When absent: ["ReadWriteOnce"].'
                                  type: array
                                  items:
                                    type: string
                                    enum:
                                      - ReadWriteOnce
                                      - ReadOnlyMany
                                      - ReadWriteMany
                                      - ReadWriteOncePod
                                  x-kubernetes-list-type: atomic
                                  maxItems: 4
                                resources:
                                  description: The storage resources of the volumes. `requests.storage` is the volume size.
                                  type: object
                                  properties:
                                    requests:
                                      description: The minimum amount of each resource to reserve.
                                      type: object
                                      additionalProperties:
                                        description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                                        anyOf:
                                          - type: integer
                                          - type: string
                                        pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                        x-kubernetes-int-or-string: true
                                      maxProperties: 16
                                    limits:
                                      description: The maximum amount of each resource that may be used.
                                      type: object
                                      additionalProperties:
                                        description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                                        anyOf:
                                          - type: integer
                                          - type: string
                                        pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                        x-kubernetes-int-or-string: true
                                      maxProperties: 16
                                storageClassName:
                                  description: The StorageClass of the volumes.
                                  type: string
                                  maxLength: 253
                                volumeMode:
                                  description: The volume mode. etcd requires `Filesystem`.
                                  type: string
                                  enum:
                                    - Filesystem
                                selector:
                                  description: Selects the existing PersistentVolumes that can be bound.
                                  type: object
                                  properties:
                                    matchLabels:
                                      description: The labels that an object must have.
                                      type: object
                                      additionalProperties:
                                        description: The value of a label.
                                        type: string
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                        maxLength: 63
                                      maxProperties: 64
                                    matchExpressions:
                                      description: Label selector requirements. An object must meet all of them.
                                      type: array
                                      items:
                                        description: A label selector requirement.
                                        type: object
                                        required:
                                          - key
                                          - operator
                                        properties:
                                          key:
                                            description: The label key.
                                            type: string
                                            maxLength: 317
                                          operator:
                                            description: The relationship between the label and `values`.
                                            type: string
                                            enum:
                                              - In
                                              - NotIn
                                              - Exists
                                              - DoesNotExist
                                          values:
                                            description: The values for `In` and `NotIn`.
                                            type: array
                                            items:
                                              description: The value of a label.
                                              type: string
                                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                              maxLength: 63
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                      x-kubernetes-list-type: atomic
                                      maxItems: 16
                                volumeAttributesClassName:
                                  description: The VolumeAttributesClass of the volumes.
                                  type: string
                                  maxLength: 253
                      x-kubernetes-validations:
                        - rule: "!has(self.medium) || self.medium != 'Ephemeral' || !(has(self.storageClassName) ||
                            has(self.volumeClaimTemplate) || has(self.retentionPolicy))"
                          message: "storage.medium Ephemeral does not use PersistentVolumeClaims: remove storageClassName,
                            volumeClaimTemplate and retentionPolicy, or set medium to Persistent"
                    security:
                      description: TLS, etcd authentication and network access settings.
                      type: object
                      properties:
                        tls:
                          description: TLS settings. If not set, traffic is not encrypted, and the TLSReady condition reports that TLS
                            is disabled.
                          type: object
                          properties:
                            enabled:
                              description: Whether to use mutual TLS, which encrypts traffic and authenticates both ends.
                              type: boolean
                              default: true
                            clientTLSEnabled:
                              description: "Whether to use TLS for client traffic. When absent: the value of `enabled`."
                              type: boolean
                            peerTLSEnabled:
                              description: "Whether to use TLS for peer traffic between members. When absent: the value of `enabled`."
                              type: boolean
                            autoTLS:
                              description: "Whether the operator issues and renews all certificates. When absent: true unless
                                `certificateSecret` or `issuerRef` is set."
                              type: boolean
                            certificateSecret:
                              description: The name of a Secret with a user-provided certificate (`tls.crt`) and key (`tls.key`), as an
                                alternative to `autoTLS`. Requires `caSecret`. All members use this
                                certificate for both client and peer traffic, so the certificate must cover
                                the members' DNS names under the headless Service. An updated Secret is loaded
                                within a minute, provided that the members can use the new certificate and
                                key.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                            caSecret:
                              description: The name of a Secret with `ca.crt`. If `certificateSecret` or `issuerRef` is set, this Secret
                                holds the CAs that signed the certificates. If neither field is set, this
                                Secret must also contain `tls.key`, and the operator issues certificates from
                                this CA.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                            issuerRef:
                              description: A cert-manager issuer that signs the members' certificates, as an alternative to `autoTLS`.
                              type: object
                              required:
                                - name
                              properties:
                                name:
                                  description: The name of the issuer.
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  maxLength: 253
                                kind:
                                  description: "The kind of the issuer: `Issuer`, `ClusterIssuer`, or the kind of an external issuer in
                                    `group`."
                                  type: string
                                  default: Issuer
                                  pattern: ^[A-Z][A-Za-z0-9]*$
                                  maxLength: 63
                                group:
                                  description: The API group of the issuer. Set it for an external issuer.
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  maxLength: 253
                                  default: cert-manager.io
                            extraSANs:
                              description: "Additional subject alternative names (SANs) for the server certificates that etcd presents to
                                clients: DNS names, wildcard names that start with `*.`, and IPv4 or IPv6
                                addresses."
                              type: array
                              items:
                                description: A DNS name or an IP address in a certificate.
                                type: string
                                minLength: 1
                                maxLength: 253
                              x-kubernetes-list-type: set
                              maxItems: 64
                            autoRotate:
                              description: Whether to renew certificates from the operator or from a cert-manager issuer before they expire.
                              type: boolean
                              default: true
                            rotationPeriod:
                              description: "How often certificates are renewed, such as `720h`. When absent: two thirds of the certificate
                                lifetime."
                              type: string
                              pattern: ^([0-9]+(s|m|h|d|w))+$
                              maxLength: 16
                          x-kubernetes-validations:
                            - rule: "[has(self.certificateSecret), has(self.issuerRef), (has(self.autoTLS) && self.autoTLS)].filter(source,
                                source).size() <= 1"
                              message: "security.tls must have only one source of certificates: set one of autoTLS, certificateSecret (with
                                caSecret) and issuerRef, and remove the others"
                            - rule: "!(!has(self.enabled) || self.enabled) || !has(self.autoTLS) || self.autoTLS ||
                                has(self.certificateSecret) || has(self.issuerRef)"
                              message: "security.tls has no source of certificates: set autoTLS to true, set certificateSecret and caSecret,
                                set issuerRef, or set enabled to false"
                            - rule: "!has(self.certificateSecret) || has(self.caSecret)"
                              message: "security.tls.certificateSecret requires caSecret, because certificates cannot be verified without
                                their CA: set caSecret"
                            - rule: (!has(self.enabled) || self.enabled) || !((has(self.clientTLSEnabled) && self.clientTLSEnabled) ||
                                (has(self.peerTLSEnabled) && self.peerTLSEnabled))
                              message: "security.tls.enabled is false, but clientTLSEnabled or peerTLSEnabled is true: set enabled to true,
                                or remove clientTLSEnabled and peerTLSEnabled"
                            - rule: "!(!has(self.enabled) || self.enabled) || !has(self.clientTLSEnabled) || self.clientTLSEnabled ||
                                !has(self.peerTLSEnabled) || self.peerTLSEnabled"
                              message: "security.tls.enabled is true, but clientTLSEnabled and peerTLSEnabled are both false: set one of
                                them to true, or set enabled to false"
                            - rule: "!has(self.issuerRef) || (has(self.issuerRef.group) && self.issuerRef.group != 'cert-manager.io') ||
                                !has(self.issuerRef.kind) || self.issuerRef.kind in ['Issuer',
                                'ClusterIssuer']"
                              message: "security.tls.issuerRef.kind must be Issuer or ClusterIssuer for the API group cert-manager.io:
                                correct the kind, or set issuerRef.group to the API group of the external
                                issuer"
                            - rule: "!has(self.extraSANs) || self.extraSANs.all(name,
                                name.matches('^((\\\\*\\\\.)?([a-zA-Z0-9]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?\\\\\
                                .)*[a-zA-Z]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?|((25[0-5]|2[0-4][0-9]|1[0-9][0-9]\
                                |[1-9]?[0-9])\\\\.){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])|(([0-9a-f\
                                A-F]{1,4}:){7}[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,6}(:[0-9a-fA-F]{1,4}){1,\
                                1}|([0-9a-fA-F]{1,4}:){1,5}(:[0-9a-fA-F]{1,4}){1,2}|([0-9a-fA-F]{1,4}:){1,4}(\
                                :[0-9a-fA-F]{1,4}){1,3}|([0-9a-fA-F]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}|([0-\
                                9a-fA-F]{1,4}:){1,2}(:[0-9a-fA-F]{1,4}){1,5}|([0-9a-fA-F]{1,4}:){1,1}(:[0-9a-\
                                fA-F]{1,4}){1,6}|([0-9a-fA-F]{1,4}:){1,7}:|:((:[0-9a-fA-F]{1,4}){1,7}|:)))$')\
                                )"
                              message: "security.tls.extraSANs must contain only DNS names such as etcd.example.com or *.example.com, and IP
                                addresses such as 192.0.2.7 or 2001:db8::7, without a port or scheme: correct
                                the invalid entries"
                            - rule: "!has(self.extraSANs) || self.extraSANs.size() == 0 || !has(self.certificateSecret)"
                              message: "security.tls.extraSANs cannot be used with certificateSecret, because the operator cannot add names
                                to a user-provided certificate: issue the certificate with those names, and
                                remove extraSANs"
                            - rule: "!has(self.rotationPeriod) || (!has(self.certificateSecret) && (!has(self.autoRotate) ||
                                self.autoRotate))"
                              message: "security.tls.rotationPeriod applies only to automatically renewed certificates, and a
                                certificateSecret is reloaded whenever it changes: remove rotationPeriod, or
                                remove certificateSecret and set autoRotate to true"
                        auth:
                          description: "etcd authentication and role-based access control: users, roles and permissions."
                          type: object
                          properties:
                            enabled:
                              description: Whether etcd requires clients to authenticate. While authentication is enabled, the operator
                                enforces `users` and `roles`, and reverts manual changes to them within a
                                minute. Disabling authentication does not delete users or roles.
                              type: boolean
                              default: false
                            allowPlainText:
                              description: "Allows authentication without client TLS. Passwords and tokens then cross the network
                                unencrypted, and the TLSReady condition shows a warning. Use this field only
                                until existing clients have switched to TLS. When absent: false."
                              type: boolean
                            unmanaged:
                              description: What to do with users and roles that are not listed in `users` and `roles`, regardless of how
                                they were created. `Remove` deletes them within a minute. `Keep` leaves them
                                unchanged.
                              type: string
                              enum:
                                - Remove
                                - Keep
                              default: Remove
                            rootPasswordSecret:
                              description: The Secret with the password of the etcd root user. If not set, the operator generates a password
                                and stores it in the Secret `NAME-root`, unless `keepRootPassword` is true.
                              type: object
                              required:
                                - name
                              properties:
                                key:
                                  description: "The key of the password in the Secret. When absent: password."
                                  type: string
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  maxLength: 253
                                name:
                                  description: The name of the object.
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  maxLength: 253
                            keepRootPassword:
                              description: "Leaves the existing root user as it is, with its current password or without one, instead of
                                generating a password. Cannot be combined with `rootPasswordSecret`. When
                                absent: false."
                              type: boolean
                            jwt:
                              description: Makes etcd issue JSON Web Tokens to clients that authenticate with a password. If not set, etcd
                                issues simple tokens, which a member forgets when it restarts. Cannot be
                                combined with `auth-token` in `spec.etcd.extraArgs`.
                              type: object
                              required:
                                - signingKeySecret
                              properties:
                                signingKeySecret:
                                  description: The Secret with the key that signs the tokens. etcd reads the key only at startup. To replace the
                                    key, name another Secret here, which restarts the members.
                                  type: object
                                  required:
                                    - name
                                  properties:
                                    key:
                                      description: "The entry of the Secret that has the signing key. When absent: jwt-token.pem."
                                      type: string
                                      pattern: ^[-._a-zA-Z0-9]+$
                                      maxLength: 253
                                    name:
                                      description: The name of the object.
                                      type: string
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                      maxLength: 253
                                signMethod:
                                  description: "The signing method. `RS` and `PS` need an RSA key, and `ES` needs an ECDSA key with the curve
                                    P-256, P-384 or P-521 respectively, in PEM format. `HS` uses the bytes of
                                    the key as they are. When absent: RS256."
                                  type: string
                                  enum:
                                    - RS256
                                    - RS384
                                    - RS512
                                    - PS256
                                    - PS384
                                    - PS512
                                    - ES256
                                    - ES384
                                    - ES512
                                    - HS256
                                    - HS384
                                    - HS512
                                ttl:
                                  description: "How long a token is valid, such as `10m` or `1h30m`. When absent: 5m."
                                  type: string
                                  pattern: ^[1-9][0-9]{0,5}[smh]([0-9]{1,2}[sm]){0,2}$
                                  maxLength: 13
                            users:
                              description: The etcd users, in addition to root.
                              type: array
                              items:
                                description: An etcd user.
                                type: object
                                required:
                                  - name
                                properties:
                                  name:
                                    description: The name of the user. It is also the common name (CN) of the user's client certificate.
                                    type: string
                                    minLength: 1
                                    maxLength: 64
                                  passwordSecret:
                                    description: The Secret with the user's password in the key `password`. The value is used verbatim and can be
                                      up to 72 bytes long. If not set, the user has no password and
                                      authenticates only with a client certificate, which the operator issues
                                      and stores in the Secret `NAME-user-USER-tls`.
                                    type: object
                                    required:
                                      - name
                                    properties:
                                      name:
                                        description: The name of the object.
                                        type: string
                                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                        maxLength: 253
                                  roles:
                                    description: "The roles granted to the user: roles defined in `security.auth.roles`, or etcd's built-in `root`
                                      role."
                                    type: array
                                    items:
                                      description: The name of an etcd role.
                                      type: string
                                      minLength: 1
                                      maxLength: 64
                                    x-kubernetes-list-type: set
                                    maxItems: 16
                                  connectionSecret:
                                    description: "Settings for the Secret `NAME-user-USER-connection`. When absent: the value of
                                      `spec.connectionSecret`."
                                    type: object
                                    properties:
                                      keys:
                                        description: Other key names for the entries of the Secret.
                                        type: object
                                        properties:
                                          endpoint:
                                            description: "The key of the client Service's URL. When absent: endpoint."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                                          endpoints:
                                            description: "The key of the members' URLs, which are separated by commas. When absent: endpoints."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                                          address:
                                            description: "The key of the client Service's `host:port`. When absent: address."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                                          addresses:
                                            description: "The key of the members' `host:port` pairs, which are separated by commas. When absent:
                                              addresses."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                                          username:
                                            description: "The key of the user name. When absent: username."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                                          password:
                                            description: "The key of the password. When absent: password."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                                          caCertificate:
                                            description: "The key of the CA certificates that verify etcd. When absent: ca.crt."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                                          certificate:
                                            description: "The key of the client certificate. When absent: tls.crt."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                                          privateKey:
                                            description: "The key of the client certificate's private key. When absent: tls.key."
                                            type: string
                                            pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                                            maxLength: 253
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                                - name
                              maxItems: 64
                            roles:
                              description: The etcd roles that can be granted to users.
                              type: array
                              items:
                                description: An etcd role.
                                type: object
                                required:
                                  - name
                                properties:
                                  name:
                                    description: The name of the role.
                                    type: string
                                    minLength: 1
                                    maxLength: 64
                                  permissions:
                                    description: The permissions that the role grants.
                                    type: array
                                    items:
                                      description: A permission for one key or key prefix.
                                      type: object
                                      required:
                                        - access
                                        - key
                                      properties:
                                        access:
                                          description: The type of access to grant.
                                          type: string
                                          enum:
                                            - Read
                                            - Write
                                            - ReadWrite
                                        key:
                                          description: The key or key prefix. It can be empty only if `prefix` is true, which matches all keys.
                                          type: string
                                          maxLength: 1024
                                        prefix:
                                          description: If true, the permission applies to all keys that start with `key`.
                                          type: boolean
                                          default: false
                                    x-kubernetes-list-type: atomic
                                    maxItems: 64
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                                - name
                              maxItems: 64
                          x-kubernetes-validations:
                            - rule: "!has(self.rootPasswordSecret) || !has(self.keepRootPassword) || !self.keepRootPassword"
                              message: "security.auth.keepRootPassword leaves the password of root unchanged, but rootPasswordSecret sets
                                that password: remove one of the two fields"
                            - rule: "!has(self.users) || self.users.all(user, user.name != 'root')"
                              message: "security.auth.users must not include root, because that user always exists: remove the entry, and
                                use rootPasswordSecret to set its password"
                            - rule: "!has(self.users) || self.users.all(user, user.name != 'quorate-operator')"
                              message: "security.auth.users must not include quorate-operator, because the client certificate of a user with
                                that name would grant access to the API of the agents: choose another name"
                            - rule: "!has(self.roles) || self.roles.all(role, role.name != 'root')"
                              message: "security.auth.roles must not define root, because etcd has a built-in root role with full access:
                                grant the built-in role to users, or choose another name"
                            - rule: "!has(self.users) || self.users.all(user, !has(user.roles) || user.roles.all(wanted, wanted == 'root' ||
                                (has(self.roles) && self.roles.exists(role, role.name == wanted))))"
                              message: "security.auth.users can have only the role root and roles that are defined in security.auth.roles:
                                define the missing role there"
                            - rule: "!has(self.roles) || self.roles.all(role, !has(role.permissions) || role.permissions.all(each, each.key
                                != '' || (has(each.prefix) && each.prefix)))"
                              message: "each permission in security.auth.roles must have a non-empty key unless prefix is true: set key, or
                                set prefix to true to match all keys"
                        networkPolicy:
                          description: Creates NetworkPolicies that allow the connections of the members and of the cluster's Jobs, also
                            in a namespace that denies traffic by default. Only members can reach the peer
                            port. Only members, the operator and the restore Jobs can reach the agent API. The
                            client and metrics ports stay open, and Jobs can connect to any destination.
                          type: boolean
                          default: false
                      x-kubernetes-validations:
                        - rule: "!(has(self.auth) && has(self.auth.enabled)) || !self.auth.enabled || (has(self.auth.allowPlainText) &&
                            self.auth.allowPlainText) || (has(self.tls) && (!has(self.tls.enabled) ||
                            self.tls.enabled) && (!has(self.tls.clientTLSEnabled) ||
                            self.tls.clientTLSEnabled))"
                          message: "security.auth.enabled requires client TLS, because passwords would be sent in plain text: set
                            security.tls (autoTLS: true issues all certificates), or accept that risk with
                            security.auth.allowPlainText: true"
                    resources:
                      description: "The compute resources of the etcd containers. The values that you set replace the defaults
                        completely: if you set any request or limit, the values that you omit, such as the CPU
                        limit, stay unset. When absent: requests of 100m and 128Mi, limits of 1000m and 1Gi."
                      type: object
                      properties:
                        requests:
                          description: The minimum amount of each resource to reserve.
                          type: object
                          additionalProperties:
                            description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                            anyOf:
                              - type: integer
                              - type: string
                            pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                            x-kubernetes-int-or-string: true
                          maxProperties: 16
                        limits:
                          description: The maximum amount of each resource that may be used.
                          type: object
                          additionalProperties:
                            description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                            anyOf:
                              - type: integer
                              - type: string
                            pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                            x-kubernetes-int-or-string: true
                          maxProperties: 16
                      x-kubernetes-validations:
                        - rule: "!(has(self.requests) && has(self.limits) && 'cpu' in self.requests && 'cpu' in self.limits) ||
                            (type(self.requests['cpu']) == int ? double(self.requests['cpu']) :
                            double(self.requests['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                            'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.requests['cpu'].find('[a-zA-Z]*$')]) <=
                            (type(self.limits['cpu']) == int ? double(self.limits['cpu']) :
                            double(self.limits['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                            'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.limits['cpu'].find('[a-zA-Z]*$')])"
                          message: "resources.requests.cpu must not exceed resources.limits.cpu, or Kubernetes cannot create the Pod:
                            increase the limit, or decrease the request"
                        - rule: "!(has(self.requests) && has(self.limits) && 'memory' in self.requests && 'memory' in self.limits) ||
                            (type(self.requests['memory']) == int ? double(self.requests['memory']) :
                            double(self.requests['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                            1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.requests['memory'].find('[a-zA-Z]*$')]) <=
                            (type(self.limits['memory']) == int ? double(self.limits['memory']) :
                            double(self.limits['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                            1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.limits['memory'].find('[a-zA-Z]*$')])"
                          message: "resources.requests.memory must not exceed resources.limits.memory, or Kubernetes cannot create the
                            Pod: increase the limit, or decrease the request"
                    agent:
                      description: Settings for the agent, the sidecar that manages etcd in each member Pod.
                      type: object
                      properties:
                        resources:
                          description: "The compute resources of the agent containers. If the agent does not run as a native sidecar,
                            these resources also apply to the init container that prepares the Pod. The values
                            that you set replace the defaults completely, and are not merged with the
                            defaults. When absent: requests of 20m and 96Mi, a memory limit of 192Mi, and a
                            CPU limit of 500m if etcd has a CPU limit."
                          type: object
                          properties:
                            requests:
                              description: The minimum amount of each resource to reserve.
                              type: object
                              additionalProperties:
                                description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                                anyOf:
                                  - type: integer
                                  - type: string
                                pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                x-kubernetes-int-or-string: true
                              maxProperties: 16
                            limits:
                              description: The maximum amount of each resource that may be used.
                              type: object
                              additionalProperties:
                                description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                                anyOf:
                                  - type: integer
                                  - type: string
                                pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                x-kubernetes-int-or-string: true
                              maxProperties: 16
                          x-kubernetes-validations:
                            - rule: "!(has(self.requests) && has(self.limits) && 'cpu' in self.requests && 'cpu' in self.limits) ||
                                (type(self.requests['cpu']) == int ? double(self.requests['cpu']) :
                                double(self.requests['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                                1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                                1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0,
                                'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                                1152921504606847000.0}[self.requests['cpu'].find('[a-zA-Z]*$')]) <=
                                (type(self.limits['cpu']) == int ? double(self.limits['cpu']) :
                                double(self.limits['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                                1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                                1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0,
                                'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                                1152921504606847000.0}[self.limits['cpu'].find('[a-zA-Z]*$')])"
                              message: "agent.resources.requests.cpu must not exceed agent.resources.limits.cpu, or Kubernetes cannot create
                                the Pod: increase the limit, or decrease the request"
                            - rule: "!(has(self.requests) && has(self.limits) && 'memory' in self.requests && 'memory' in self.limits) ||
                                (type(self.requests['memory']) == int ? double(self.requests['memory']) :
                                double(self.requests['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) *
                                {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0,
                                'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0,
                                'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                                1152921504606847000.0}[self.requests['memory'].find('[a-zA-Z]*$')]) <=
                                (type(self.limits['memory']) == int ? double(self.limits['memory']) :
                                double(self.limits['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                                1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                                1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0,
                                'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                                1152921504606847000.0}[self.limits['memory'].find('[a-zA-Z]*$')])"
                              message: "agent.resources.requests.memory must not exceed agent.resources.limits.memory, or Kubernetes cannot
                                create the Pod: increase the limit, or decrease the request"
                    etcd:
                      description: etcd configuration options.
                      type: object
                      properties:
                        quotaBackendBytes:
                          description: "The database size at which etcd rejects writes, such as `4Gi`. The volume must hold twice this
                            size plus the WAL. etcd recommends at most 8Gi. When absent: 2Gi, or the largest
                            quota that fits a smaller volume."
                          anyOf:
                            - type: integer
                            - type: string
                          pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                          x-kubernetes-int-or-string: true
                        autoCompactionMode:
                          description: "The mode of automatic compaction of etcd's key history. Requires `autoCompactionRetention`. When
                            absent: periodic."
                          type: string
                          enum:
                            - periodic
                            - revision
                        autoCompactionRetention:
                          description: "How much key history automatic compaction retains: a duration such as `30m` in `periodic` mode,
                            or a number of revisions in `revision` mode. If not set, all history is retained."
                          type: string
                          maxLength: 32
                        corruptionChecks:
                          description: "When the members' data is compared to detect corruption. `Always` compares the data after each
                            compaction, whenever a member starts, and after the voting members or the leader
                            change. A member that defragments a large database at startup skips the startup
                            check. `AfterCompaction` runs only the check after each compaction, which is the
                            only check that does not block clients. Use `AfterCompaction` for multi-gigabyte
                            databases that are compacted regularly. When absent: Always."
                          type: string
                          enum:
                            - Always
                            - AfterCompaction
                        snapshotCount:
                          description: "The number of committed entries between two raft snapshots. If that many entries of the maximum
                            request size do not fit on the volume, the agent lowers the value, but not below
                            2000, and reports the value in `status.members[].loweredSettings`. The default is
                            also lowered to fit the memory limit. When absent: 100000 in etcd 3.5, 10000 since
                            3.6."
                          type: integer
                          format: int64
                          minimum: 1
                        heartbeatIntervalMs:
                          description: "The interval between leader heartbeats, in milliseconds. When absent: 100."
                          type: integer
                          format: int32
                          minimum: 10
                          maximum: 5000
                        electionTimeoutMs:
                          description: "How long a follower waits without a heartbeat before it starts an election, in milliseconds.
                            Must be at least five times `heartbeatIntervalMs`. When absent: 1000."
                          type: integer
                          format: int32
                          minimum: 50
                          maximum: 50000
                        extraArgs:
                          description: Additional etcd options, keyed by etcd flag name, such as `max-request-bytes`. Options that the
                            agent manages are rejected.
                          type: object
                          additionalProperties:
                            description: The value of an etcd option, written as on the etcd command line.
                            type: string
                            maxLength: 1000
                          maxProperties: 64
                          x-kubernetes-validations:
                            - rule: self.all(name, name in ['auth-token', 'auth-token-ttl', 'backend-batch-interval', 'backend-batch-limit',
                                'backend-bbolt-freelist-type', 'bcrypt-cost',
                                'bootstrap-defrag-threshold-megabytes', 'cipher-suites',
                                'compact-hash-check-time', 'compaction-batch-limit',
                                'compaction-sleep-interval', 'corrupt-check-time', 'cors',
                                'distributed-tracing-address', 'distributed-tracing-instance-id',
                                'distributed-tracing-sampling-rate', 'distributed-tracing-service-name',
                                'downgrade-check-time', 'enable-distributed-tracing', 'enable-grpc-gateway',
                                'enable-pprof', 'grpc-keepalive-interval', 'grpc-keepalive-min-time',
                                'grpc-keepalive-timeout', 'host-whitelist', 'log-format', 'log-level',
                                'max-concurrent-streams', 'max-request-bytes', 'max-snapshots', 'max-txn-ops',
                                'max-wals', 'memory-mlock', 'metrics', 'snapshot-catchup-entries',
                                'tls-max-version', 'tls-min-version', 'warning-apply-duration',
                                'warning-unary-request-duration', 'watch-progress-notify-interval'])
                              message: "etcd.extraArgs supports only auth-token, auth-token-ttl, backend-batch-interval,
                                backend-batch-limit, backend-bbolt-freelist-type, bcrypt-cost,
                                bootstrap-defrag-threshold-megabytes, cipher-suites, compact-hash-check-time,
                                compaction-batch-limit, compaction-sleep-interval, corrupt-check-time, cors,
                                distributed-tracing-address, distributed-tracing-instance-id,
                                distributed-tracing-sampling-rate, distributed-tracing-service-name,
                                downgrade-check-time, enable-distributed-tracing, enable-grpc-gateway,
                                enable-pprof, grpc-keepalive-interval, grpc-keepalive-min-time,
                                grpc-keepalive-timeout, host-whitelist, log-format, log-level,
                                max-concurrent-streams, max-request-bytes, max-snapshots, max-txn-ops,
                                max-wals, memory-mlock, metrics, snapshot-catchup-entries, tls-max-version,
                                tls-min-version, warning-apply-duration, warning-unary-request-duration,
                                watch-progress-notify-interval; any other option is managed by the agent, has
                                its own field, or is unknown to etcd: remove the unsupported option"
                            - rule: self.all(name, !(name in ['enable-distributed-tracing', 'enable-grpc-gateway', 'enable-pprof',
                                'memory-mlock']) || self[name].matches('^(true|false)$'))
                              message: "in etcd.extraArgs, the value of enable-distributed-tracing, enable-grpc-gateway, enable-pprof,
                                memory-mlock must be true or false: correct the value"
                            - rule: self.all(name, !(name in ['auth-token-ttl', 'backend-batch-limit', 'bcrypt-cost',
                                'bootstrap-defrag-threshold-megabytes', 'compaction-batch-limit',
                                'distributed-tracing-sampling-rate', 'max-concurrent-streams',
                                'max-request-bytes', 'max-snapshots', 'max-txn-ops', 'max-wals',
                                'snapshot-catchup-entries']) || self[name].matches('^[0-9]{1,15}$'))
                              message: "in etcd.extraArgs, the value of auth-token-ttl, backend-batch-limit, bcrypt-cost,
                                bootstrap-defrag-threshold-megabytes, compaction-batch-limit,
                                distributed-tracing-sampling-rate, max-concurrent-streams, max-request-bytes,
                                max-snapshots, max-txn-ops, max-wals, snapshot-catchup-entries must be a
                                non-negative integer: correct the value"
                            - rule: self.all(name, !(name in ['backend-batch-interval', 'compact-hash-check-time',
                                'compaction-sleep-interval', 'corrupt-check-time', 'downgrade-check-time',
                                'grpc-keepalive-interval', 'grpc-keepalive-min-time',
                                'grpc-keepalive-timeout', 'warning-apply-duration',
                                'warning-unary-request-duration', 'watch-progress-notify-interval']) ||
                                self[name].matches('^([0-9]{1,9}(\\.[0-9]{1,9})?(ns|us|ms)|[0-9]{1,6}(\\.[0-9]{1,9})?s|[0-9]{1,4}(\\.[0-9]{1,9})?m|[0-9]{1,3}(\\.[0-9]{1,9})?h){1,2}$'))
                              message: "in etcd.extraArgs, the value of backend-batch-interval, compact-hash-check-time,
                                compaction-sleep-interval, corrupt-check-time, downgrade-check-time,
                                grpc-keepalive-interval, grpc-keepalive-min-time, grpc-keepalive-timeout,
                                warning-apply-duration, warning-unary-request-duration,
                                watch-progress-notify-interval must be a duration such as 500ms or 1m30s:
                                correct the value"
                            - rule: self.all(name, !(name in ['auth-token', 'backend-bbolt-freelist-type', 'cors',
                                'distributed-tracing-address', 'distributed-tracing-instance-id',
                                'distributed-tracing-service-name', 'host-whitelist', 'log-format',
                                'log-level', 'metrics', 'tls-max-version', 'tls-min-version']) ||
                                self[name].matches('^[ -~]{1,1000}$'))
                              message: "in etcd.extraArgs, the value of auth-token, backend-bbolt-freelist-type, cors,
                                distributed-tracing-address, distributed-tracing-instance-id,
                                distributed-tracing-service-name, host-whitelist, log-format, log-level,
                                metrics, tls-max-version, tls-min-version must be a single line of text:
                                correct the value"
                            - rule: self.all(name, !(name in ['cipher-suites']) || self[name].matches('^[ -~]{1,1000}$'))
                              message: "in etcd.extraArgs, the value of cipher-suites must be a comma-separated list: correct the value"
                            - rule: (!('backend-bbolt-freelist-type' in self) || self['backend-bbolt-freelist-type'] in ['array', 'map']) &&
                                (!('log-format' in self) || self['log-format'] in ['json', 'console']) &&
                                (!('log-level' in self) || self['log-level'] in ['debug', 'info', 'warn',
                                'error', 'panic', 'fatal']) && (!('metrics' in self) || self['metrics'] in
                                ['basic', 'extensive']) && (!('tls-max-version' in self) ||
                                self['tls-max-version'] in ['TLS1.2', 'TLS1.3']) && (!('tls-min-version' in
                                self) || self['tls-min-version'] in ['TLS1.2', 'TLS1.3'])
                              message: "in etcd.extraArgs, backend-bbolt-freelist-type must be one of array, map; log-format must be one of
                                json, console; log-level must be one of debug, info, warn, error, panic,
                                fatal; metrics must be one of basic, extensive; tls-max-version must be one of
                                TLS1.2, TLS1.3; tls-min-version must be one of TLS1.2, TLS1.3: correct the
                                value"
                      x-kubernetes-validations:
                        - rule: "(has(self.electionTimeoutMs) ? self.electionTimeoutMs : 1000) >= 5 * (has(self.heartbeatIntervalMs) ?
                            self.heartbeatIntervalMs : 100)"
                          message: "etcd.electionTimeoutMs (default 1000) must be at least five times etcd.heartbeatIntervalMs (default
                            100), or etcd does not start: increase the timeout, or decrease the interval"
                        - rule: "(has(self.quotaBackendBytes) ? (type(self.quotaBackendBytes) == int ? double(self.quotaBackendBytes) :
                            double(self.quotaBackendBytes.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                            1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.quotaBackendBytes.find('[a-zA-Z]*$')]) >= 1048576.0 :
                            true)"
                          message: "etcd.quotaBackendBytes must be at least 1Mi: increase it, or omit it to use the largest quota that
                            fits the volume, up to 2Gi"
                        - rule: "!has(self.autoCompactionMode) || has(self.autoCompactionRetention)"
                          message: "etcd.autoCompactionMode has no effect without etcd.autoCompactionRetention: set
                            etcd.autoCompactionRetention to the amount of key history to retain"
                        - rule: "!has(self.autoCompactionRetention) || (has(self.autoCompactionMode) && self.autoCompactionMode ==
                            'revision' ? self.autoCompactionRetention.matches('^[0-9]{1,15}$') :
                            self.autoCompactionRetention.matches('^([0-9]{1,6}|([0-9]{1,6}(s|m|h)){1,3})$'))"
                          message: "etcd.autoCompactionRetention does not match etcd.autoCompactionMode: use a number of revisions such
                            as 10000 for the mode revision, and a duration such as 30m or a number of hours
                            such as 1 for the mode periodic"
                    commonMetadata:
                      description: Labels and annotations for every object that is generated for this cluster, including its Pods
                        and the objects of its backups and restores. A change replaces the member Pods. An
                        entry that you remove stays on existing PVCs and Secrets, and on the formation
                        ConfigMap.
                      type: object
                      properties:
                        labels:
                          description: Labels to add, in addition to those that the operator sets.
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                        annotations:
                          description: Annotations to add.
                          type: object
                          additionalProperties:
                            type: string
                    podTemplate:
                      description: Settings for the member Pods, in addition to those that the operator sets.
                      type: object
                      properties:
                        metadata:
                          description: Labels and annotations to add to the Pods.
                          type: object
                          properties:
                            labels:
                              description: Labels to add, in addition to those that the operator sets.
                              type: object
                              additionalProperties:
                                description: The value of a label.
                                type: string
                                pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                maxLength: 63
                              maxProperties: 64
                              x-kubernetes-validations:
                                - rule: self.all(name, !name.startsWith('etcd.etcd.io/') && !(name in ['app.kubernetes.io/name',
                                    'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                    'app.kubernetes.io/managed-by', 'app.kubernetes.io/version']))
                                  message: "podTemplate.metadata.labels must not set etcd.etcd.io/* or app.kubernetes.io/name,
                                    app.kubernetes.io/instance, app.kubernetes.io/component,
                                    app.kubernetes.io/managed-by, app.kubernetes.io/version, because the
                                    operator uses these labels to find its objects: remove them"
                            annotations:
                              description: Annotations to add.
                              type: object
                              additionalProperties:
                                type: string
                        nodeSelector:
                          description: The node selector of the Pods.
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                        affinity:
                          description: "The affinity rules of the Pods. They replace the default Pod anti-affinity. When absent: an
                            anti-affinity that prefers a different node for each member."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        tolerations:
                          description: The tolerations of the Pods.
                          type: array
                          items:
                            description: A Kubernetes structure that is passed through unchanged.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                          maxItems: 64
                        topologySpreadConstraints:
                          description: "The topology spread constraints of the Pods. When absent: the Pods are spread across zones if
                            possible."
                          type: array
                          items:
                            description: A Kubernetes structure that is passed through unchanged.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                          maxItems: 16
                        priorityClassName:
                          description: The PriorityClass of the Pods.
                          type: string
                          maxLength: 253
                        imagePullSecrets:
                          description: The Secrets to use for pulling images.
                          type: array
                          items:
                            description: A reference to another object in the same namespace.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: The name of the object.
                                type: string
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                maxLength: 253
                          x-kubernetes-list-type: atomic
                          maxItems: 16
                        securityContext:
                          description: "The security context of the Pods. Each field that you set overrides the default for that field.
                            When absent: the settings that the `restricted` Pod Security Standard requires."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          description: How long a Pod may take to stop, in seconds. A member can use this time, except for the last 2
                            seconds, to leave the cluster or transfer leadership.
                          type: integer
                          default: 60
                          format: int64
                          minimum: 20
                          maximum: 3600
                        env:
                          description: Environment variables of the etcd containers. `ETCD_*` variables are rejected; set etcd options
                            in `spec.etcd` instead.
                          type: array
                          items:
                            description: An environment variable of a container.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: The name of the variable.
                                type: string
                                minLength: 1
                                maxLength: 253
                              value:
                                description: The value of the variable.
                                type: string
                              valueFrom:
                                description: The source of the variable's value, as in a Kubernetes container spec.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          maxItems: 64
                          x-kubernetes-validations:
                            - rule: self.all(variable, !variable.name.startsWith('ETCD_'))
                              message: "podTemplate.env must not set ETCD_* variables, because etcd ignores them when it uses a
                                configuration file: set the options in spec.etcd or spec.etcd.extraArgs"
                        spec:
                          description: "A partial Pod spec that is merged into the member Pods as a strategic merge patch, as with
                            `kubectl patch`. Lists such as containers, volumes and environment variables are
                            merged by key. The containers are named `etcd` and `agent`. `$patch: delete`
                            removes a value, and `$patch: replace` replaces it completely. `null` also removes
                            a value, but `kubectl apply` drops `null` values unless you use `--server-side`.
                            Changes to the Pod settings that protect etcd's data, such as the command of the
                            etcd container, are rejected. Backup and restore Jobs inherit from this spec the
                            settings that control on which nodes, and as which user, Pods run."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                    jobPodTemplate:
                      description: "Settings for the Pods of all Jobs of this cluster: backups, continuous backup, restore tests,
                        restores and defragmentation."
                      type: object
                      properties:
                        metadata:
                          description: Labels and annotations to add to the Pods.
                          type: object
                          properties:
                            labels:
                              description: Labels to add, in addition to those that the operator sets.
                              type: object
                              additionalProperties:
                                description: The value of a label.
                                type: string
                                pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                maxLength: 63
                              maxProperties: 64
                            annotations:
                              description: Annotations to add.
                              type: object
                              additionalProperties:
                                type: string
                        nodeSelector:
                          description: "The node selector of the Pods. When absent: inherited from the member Pods."
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                        affinity:
                          description: "The affinity rules of the Pods. When absent: the node affinity of the members."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        tolerations:
                          description: "The tolerations of the Pods. When absent: inherited from the member Pods."
                          type: array
                          items:
                            description: A Kubernetes structure that is passed through unchanged.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                          maxItems: 64
                        priorityClassName:
                          description: "The PriorityClass of the Pods. When absent: inherited from the member Pods."
                          type: string
                          maxLength: 253
                        spec:
                          description: A partial Pod spec, merged in the same way as `podTemplate.spec` of an EtcdCluster. The container
                            name `job` matches the main container of every Job Pod. The names `backup`,
                            `archive`, `check`, `drill`, `restore` and `defrag` each match the main container
                            of one kind of Pod.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                    clientService:
                      description: Settings for the Service that clients connect to.
                      type: object
                      properties:
                        type:
                          description: The type of the Service.
                          type: string
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                          default: ClusterIP
                        annotations:
                          description: Annotations to add to the Service.
                          type: object
                          additionalProperties:
                            type: string
                        loadBalancerClass:
                          description: "The load balancer implementation to use. Requires type `LoadBalancer`. When absent: the default
                            of the Kubernetes cluster."
                          type: string
                          minLength: 1
                          maxLength: 317
                        loadBalancerSourceRanges:
                          description: "The client networks that the load balancer accepts traffic from, such as `10.0.0.0/8`. Requires
                            type `LoadBalancer`. When absent: all networks."
                          type: array
                          items:
                            description: A network in CIDR notation.
                            type: string
                            maxLength: 64
                          x-kubernetes-list-type: atomic
                          maxItems: 64
                        nodePort:
                          description: "The port on each node on which the Service is exposed. Requires type `NodePort` or
                            `LoadBalancer`. When absent: a port that Kubernetes allocates."
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                      x-kubernetes-validations:
                        - rule: "!has(self.nodePort) || (has(self.type) && self.type != 'ClusterIP')"
                          message: "clientService.nodePort requires a Service type with node ports: set clientService.type to NodePort
                            or LoadBalancer, or remove nodePort"
                        - rule: "!(has(self.loadBalancerClass) || (has(self.loadBalancerSourceRanges) &&
                            self.loadBalancerSourceRanges.size() > 0)) || (has(self.type) && self.type ==
                            'LoadBalancer')"
                          message: "clientService.loadBalancerClass and loadBalancerSourceRanges apply only to a load balancer: set
                            clientService.type to LoadBalancer, or remove them"
                        - rule: "!has(self.loadBalancerClass) ||
                            self.loadBalancerClass.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\\\\/)?[A-Za-z0-9\
                            ]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')"
                          message: "clientService.loadBalancerClass must have the format of a label key, such as service.k8s.aws/nlb:
                            correct the value"
                        - rule: "!has(self.loadBalancerSourceRanges) || self.loadBalancerSourceRanges.all(range,
                            range.matches('^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\\\.){3}(25[0-5]|\
                            2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\\\/(3[0-2]|[12]?[0-9])|(([0-9a-fA-F]{1,4}:)\
                            {7}[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,6}(:[0-9a-fA-F]{1,4}){1,1}|([0-9a-fA-F]\
                            {1,4}:){1,5}(:[0-9a-fA-F]{1,4}){1,2}|([0-9a-fA-F]{1,4}:){1,4}(:[0-9a-fA-F]{1,4}){\
                            1,3}|([0-9a-fA-F]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}|([0-9a-fA-F]{1,4}:){1,2}(:[\
                            0-9a-fA-F]{1,4}){1,5}|([0-9a-fA-F]{1,4}:){1,1}(:[0-9a-fA-F]{1,4}){1,6}|([0-9a-fA-\
                            F]{1,4}:){1,7}:|:((:[0-9a-fA-F]{1,4}){1,7}|:))\\\\/(12[0-8]|1[01][0-9]|[1-9]?[0-9\
                            ]))$'))"
                          message: "clientService.loadBalancerSourceRanges must contain CIDR ranges such as 10.0.0.0/8 or 2001:db8::/32:
                            for a single address, append /32 (IPv4) or /128 (IPv6)"
                    connectionSecret:
                      description: Settings for the Secret `NAME-connection`. A cluster without TLS and authentication gets this
                        Secret only if this field is set, for example to `{}`, because the operator needs the
                        permission to manage Secrets in the namespace.
                      type: object
                      properties:
                        keys:
                          description: Other key names for the entries of the Secret.
                          type: object
                          properties:
                            endpoint:
                              description: "The key of the client Service's URL. When absent: endpoint."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                            endpoints:
                              description: "The key of the members' URLs, which are separated by commas. When absent: endpoints."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                            address:
                              description: "The key of the client Service's `host:port`. When absent: address."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                            addresses:
                              description: "The key of the members' `host:port` pairs, which are separated by commas. When absent:
                                addresses."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                            username:
                              description: "The key of the user name. When absent: username."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                            password:
                              description: "The key of the password. When absent: password."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                            caCertificate:
                              description: "The key of the CA certificates that verify etcd. When absent: ca.crt."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                            certificate:
                              description: "The key of the client certificate. When absent: tls.crt."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                            privateKey:
                              description: "The key of the client certificate's private key. When absent: tls.key."
                              type: string
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                              maxLength: 253
                    ipFamilies:
                      description: "The IP families of the cluster's Services. Kubernetes does not allow the primary family of a
                        Service with a cluster IP to change. To change the primary family, delete the Service
                        `NAME-client`; the operator re-creates the Service. When absent: the default IP family
                        of the Kubernetes cluster."
                      type: array
                      items:
                        type: string
                        enum:
                          - IPv4
                          - IPv6
                      x-kubernetes-list-type: atomic
                      maxItems: 2
                    ipFamilyPolicy:
                      description: "Whether the cluster's Services are single-stack or dual-stack. When absent: SingleStack, or
                        RequireDualStack if `ipFamilies` lists both families."
                      type: string
                      enum:
                        - SingleStack
                        - PreferDualStack
                        - RequireDualStack
                    maintenance:
                      description: Scheduled maintenance.
                      type: object
                      properties:
                        defrag:
                          description: Defragmentation, which returns the space freed by compaction to the file system.
                          type: object
                          properties:
                            schedule:
                              description: "When to defragment: a five-field cron expression in UTC, or a macro such as `@weekly`. If more
                                than ten clusters share a schedule, each is delayed by up to 29 minutes. When
                                absent: members are defragmented only when etcd runs out of space."
                              type: string
                              maxLength: 128
                              x-kubernetes-validations:
                                - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                                    +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                                    +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                                  message: 'maintenance.defrag.schedule must have five fields (minute, hour, day of month, month, day of week)
                                    such as "0 2 * * *", or be a macro such as @daily, or an interval of at
                                    least one minute such as "@every 6h": remove any field for seconds or
                                    years'
                                - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ @=]+( +[^ ]+){4} *$') || self.matches('(?i)^
                                    *((CRON_)?TZ=[^ ]+
                                    +)?([*?]|(0*([1-5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?(,+(\
                                    [*?]|(0*([1-5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?)*,*
                                    +([*?]|(0*(1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?\
                                    (,+([*?]|(0*(1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3}\
                                    )?)*,*
                                    +([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?)(/0*[1-\
                                    9][0-9]{0,3})?(,+([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3\
                                    [01])))?)(/0*[1-9][0-9]{0,3})?)*,*
                                    +([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)\
                                    (-(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/\
                                    0*[1-9][0-9]{0,3})?(,+([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul\
                                    |aug|sep|oct|nov|dec)(-(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|\
                                    sep|oct|nov|dec))?)(/0*[1-9][0-9]{0,3})?)*,*
                                    +([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri|sat)(-(0*([0-7])|sun|mon|tue|we\
                                    d|thu|fri|sat))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*([0-7])|sun|mon|tue|wed\
                                    |thu|fri|sat)(-(0*([0-7])|sun|mon|tue|wed|thu|fri|sat))?)(/0*[1-9][0-9]{0\
                                    ,3})?)*,* *$')"
                                  message: "maintenance.defrag.schedule contains an invalid cron value (L, W and # are not supported): use 0-59
                                    for minutes, 0-23 for hours, 1-31 for days, 1-12 or JAN-DEC for months,
                                    and 0-7 or SUN-SAT for weekdays"
                                - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                                    +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                                  message: "maintenance.defrag.schedule specifies a day that does not exist in its month, so it would never run:
                                    choose another day, or set suspend to true to pause a backup schedule"
                                - rule: "!self.matches('=[^ ]') || (self.matches('^ *[^= ]+=[A-Z][A-Za-z0-9+_/-]*( |$)') &&
                                    !self.matches('=Local( |$)') &&
                                    timestamp('2020-01-01T00:00:00Z').getHours(self.findAll('[^= ]+', 2)[1])
                                    >= 0)"
                                  message: "CRON_TZ in maintenance.defrag.schedule must be an IANA time zone with exact capitalization, such as
                                    Europe/Berlin, Asia/Shanghai or UTC, and not an offset such as UTC+8 or an
                                    abbreviation such as CEST: correct the time zone"
                            freeRatio:
                              description: The fraction of a database that must be unused before it is defragmented. A member does not serve
                                requests during defragmentation.
                              type: number
                              default: 0.3
                              minimum: 0.01
                              maximum: 0.99
                    backupBeforeDelete:
                      description: Takes a final backup before the cluster is deleted. Deletion waits up to 15 minutes for the
                        backup.
                      type: object
                      required:
                        - backupName
                      properties:
                        backupName:
                          description: The name of an EtcdBackup in the same namespace. The final backup uses the backup store and the
                            settings of that EtcdBackup.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                    onSuperseded:
                      description: "What happens if a backup schedule finds that a restore with `takeOver` has replaced this
                        cluster. `Report` sets the condition Superseded. `Stop` also stops all members, and
                        keeps their volumes. When absent: Report."
                      type: string
                      enum:
                        - Report
                        - Stop
                    migration:
                      description: Takes over a running etcd cluster without downtime. This field can be set only when the
                        EtcdCluster is created. Remove it after the migration has completed.
                      type: object
                      required:
                        - endpoints
                      properties:
                        endpoints:
                          description: Client URLs of the source, such as `http://etcd.shop.svc:2379`. One URL is enough. If the source
                            has authentication enabled, it is accessed as root, with
                            `security.auth.rootPasswordSecret` or with a certificate.
                          type: array
                          items:
                            description: The client URL of an etcd member or Service.
                            type: string
                            maxLength: 300
                          x-kubernetes-list-type: atomic
                          minItems: 1
                          maxItems: 9
                        action:
                          description: "`Join` adds new members and pauses while the source still has a majority. `CutOver` confirms the
                            migration, which can be aborted only by a deletion once the state is
                            `CuttingOver`. `Abort` removes the new members from the source."
                          type: string
                          enum:
                            - Join
                            - CutOver
                            - Abort
                          default: Join
                        releasedMembers:
                          description: "The names of the source members that may be removed. In the state `Retiring`, a member is
                            removed only if it is listed here and the leader no longer hears from it. `kubectl
                            etcd migrate --cut-over` adds the names one at a time. When absent: none."
                          type: array
                          items:
                            description: The name of a member in the member list of the source.
                            type: string
                            maxLength: 253
                          x-kubernetes-list-type: atomic
                          maxItems: 9
                        backupName:
                          description: "The name of an EtcdBackup whose backup store receives a backup of the source before the first
                            member joins. When absent: a scheduled EtcdBackup of this cluster."
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        skipBackup:
                          description: "Starts the migration without a backup. Use this field only if you have taken a backup yourself.
                            When absent: false."
                          type: boolean
                        clientCertificateSecret:
                          description: "The name of a Secret with a client certificate for the source (`tls.crt`, `tls.key`) and the CA
                            of the source's server certificates (`ca.crt`). When absent: the agents'
                            certificate, which the source accepts if `security.tls.caSecret` holds its CA and
                            key."
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        peerAutoTLS:
                          description: "Set this field if the source runs with `--peer-auto-tls`. Peer TLS of the new cluster must be
                            disabled until the migration has completed. When absent: false."
                          type: boolean
                    recovery:
                      description: Requests a recovery from quorum loss. The operator never starts such a recovery automatically.
                      type: object
                      required:
                        - generation
                        - from
                      properties:
                        generation:
                          description: To start a recovery, set this field to `status.generation` plus 1; any other value has no effect.
                            The value cannot be decreased.
                          type: integer
                          format: int32
                          minimum: 2
                        attempt:
                          description: "The number of the recovery attempt. Each attempt runs at most once, so increase this number to
                            retry a recovery that failed or was canceled. `status.quorumLoss.nextRecovery`
                            shows the values to use. When absent: 1."
                          type: integer
                          format: int32
                          minimum: 1
                        from:
                          description: "The source of the recovered data: a surviving member (`Survivor`), a backup (`Backup`), or a
                            point in time of a continuous backup (`PointInTime`). `Snapshot` is an alias for
                            `Backup`."
                          type: string
                          enum:
                            - Survivor
                            - Backup
                            - PointInTime
                            - Snapshot
                        survivor:
                          description: "The surviving member to recover from, such as `demo-2`. Used only with `from: Survivor`. When
                            absent: the member with the newest raft log."
                          type: string
                          maxLength: 63
                        backupName:
                          description: "The name of the EtcdBackup to recover from. Not used with `from: Survivor`. When absent: a
                            scheduled EtcdBackup of this cluster."
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        pointInTime:
                          description: "The time or revision to recover to. With a revision, and with continuous backup, exactly this
                            point is restored. Otherwise, a time selects the newest backup at or before that
                            time. Not used with `from: Survivor`."
                          type: object
                          properties:
                            time:
                              description: The time to restore to. Changes made after this time are not restored.
                              type: string
                              format: date-time
                            revision:
                              description: The revision to restore to. Later revisions are not restored.
                              type: integer
                              format: int64
                              minimum: 1
                        history:
                          description: The ID of the backup history to recover from, as `kubectl etcd backups` lists it. Needed only if
                            several histories in the backup store match.
                          type: string
                          maxLength: 32
                    pause:
                      description: If true, the operator applies no changes of the spec. It still reports the status, and keeps
                        certificates, passwords and connection Secrets valid. The agents still repair members.
                      type: boolean
                      default: false
                  x-kubernetes-validations:
                    - rule: "!has(self.migration)"
                      message: "clusterTemplate.migration cannot be used, because a cluster gets its data either from a restore or
                        from a migration: remove it"
                    - rule: "!has(self.image) || !has(self.repository) || self.repository == 'quay.io/coreos/etcd'"
                      message: "image and repository must not both be set, because image already includes the repository: remove one
                        of them"
                    - rule: "!has(self.image) || !self.image.matches(':v?3\\\\.[0-9]+\\\\.[0-9]+([-_.@][^/]*)?$') ||
                        (has(self.version) ? self.image.indexOf(self.version.find('3\\\\.[0-9]+\\\\.[0-9]+'),
                        self.image.indexOf(self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+'))) +
                        self.version.find('3\\\\.[0-9]+\\\\.[0-9]+').size() ==
                        self.image.indexOf(self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+')) +
                        self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+').size() : self.image.indexOf('3.6.16',
                        self.image.indexOf(self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+'))) + '3.6.16'.size()
                        == self.image.indexOf(self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+')) +
                        self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+').size())"
                      message: "version (default: the newest 3.6) must match the etcd version in the tag of image, because the
                        agents use the version field to configure etcd: correct version or image"
                    - rule: "!(has(self.storage) && has(self.storage.medium) && self.storage.medium == 'Ephemeral' &&
                        has(self.agent) && has(self.agent.resources) && has(self.agent.resources.limits) &&
                        'ephemeral-storage' in self.agent.resources.limits) || (has(self.resources) &&
                        has(self.resources.limits) && 'ephemeral-storage' in self.resources.limits)"
                      message: "agent.resources.limits.ephemeral-storage must not be the only ephemeral-storage limit, because
                        Kubernetes would apply it to the entire Pod, which holds the etcd data when
                        storage.medium is Ephemeral: also set resources.limits.ephemeral-storage, or remove
                        the agent limit"
                    - rule: "!(has(self.size) && self.size == 0 && has(self.storage) && has(self.storage.medium) &&
                        self.storage.medium == 'Ephemeral')"
                      message: "size 0 would lose all data, because storage.medium Ephemeral deletes the data with the Pods: keep at
                        least 1 member, or delete the cluster"
                    - rule: "!(has(self.onSuperseded) && self.onSuperseded == 'Stop' && has(self.storage) &&
                        has(self.storage.medium) && self.storage.medium == 'Ephemeral')"
                      message: "onSuperseded Stop would lose all data, because storage.medium Ephemeral deletes the data with the
                        Pods: set onSuperseded to Report"
                    - rule: "!(has(self.security) && has(self.security.auth) && has(self.security.auth.jwt)) || !(has(self.etcd) &&
                        has(self.etcd.extraArgs)) || !('auth-token' in self.etcd.extraArgs)"
                      message: "security.auth.jwt sets the etcd option auth-token, but etcd.extraArgs also has that option: remove
                        one of the two"
                    - rule: "!has(self.ipFamilies) || self.ipFamilies.size() < 2 || (self.ipFamilies[0] != self.ipFamilies[1] &&
                        (!has(self.ipFamilyPolicy) || self.ipFamilyPolicy != 'SingleStack'))"
                      message: "ipFamilies with two entries must list IPv4 and IPv6 once each, and cannot be used with
                        ipFamilyPolicy SingleStack: list one family, or list both and set ipFamilyPolicy to
                        PreferDualStack or RequireDualStack"
                    - rule: "!has(self.version) || !self.version.matches('^v?3\\\\.5\\\\.') || !(has(self.etcd) &&
                        has(self.etcd.extraArgs)) || ['log-format',
                        'warning-unary-request-duration'].all(name, !(name in self.etcd.extraArgs))"
                      message: "etcd 3.5 does not read log-format and warning-unary-request-duration from its configuration file:
                        remove these options from etcd.extraArgs, or upgrade etcd first"
                clusterOverrides:
                  description: "Changes to the spec that is stored with the backup, such as `{storage: {storageClassName:
                    fast}}`. Maps are merged, and other values are replaced. `{$patch: delete}` empties a map.
                    `null` removes a field, but `kubectl apply` drops it. Cannot be combined with
                    `clusterTemplate`."
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                restoreSecrets:
                  description: "Creates the Secrets that `includeSecrets` of the EtcdBackup has stored, so that clients keep
                    their certificates and passwords. Existing Secrets are not changed, and the restore waits
                    while one has other values. Requires `restoreType: New`. When absent: false."
                  type: boolean
                takeOver:
                  description: "Declares that the restored cluster replaces the cluster that was backed up. Once the data is
                    verified, the restore writes a takeover mark to the backup store, and the old cluster then
                    reports the condition `Superseded`. Requires write access to the backup store. A dry run
                    writes no mark, and a rehearsal checks that access. When absent: false."
                  type: boolean
                pointInTime:
                  description: The time or revision to restore, when you restore from a scheduled EtcdBackup or from a `source`
                    directory. With a revision, and with continuous backup, exactly this point is restored, or
                    the restore fails. Without continuous backup, a time selects the newest backup at or
                    before that time. Not allowed if `backupName` refers to a one-time backup.
                  type: object
                  properties:
                    time:
                      description: The time to restore to. Changes made after this time are not restored.
                      type: string
                      format: date-time
                    revision:
                      description: The revision to restore to. Later revisions are not restored.
                      type: integer
                      format: int64
                      minimum: 1
                  x-kubernetes-validations:
                    - rule: has(self.time) != has(self.revision)
                      message: "pointInTime must specify exactly one point: set either time or revision"
                history:
                  description: The ID of the backup history to restore, as `kubectl etcd backups` lists it. Needed only if
                    several histories match, for example after a cluster was re-created with the same name.
                  type: string
                  maxLength: 32
                newest:
                  description: "If EtcdBackups with the name in `backupName` have stored several backups, restores the newest
                    one. Without this field, such a restore fails and lists the backups. Set it if a pipeline
                    re-creates a one-time EtcdBackup. When absent: false."
                  type: boolean
                serviceAccountName:
                  description: "The ServiceAccount of the restore Pod, for example a ServiceAccount with cloud permissions for
                    the backup store. When absent: the ServiceAccount of the EtcdBackup in `backupName`, or
                    one that the operator creates."
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                podTemplate:
                  description: Settings for the restore Pod, applied on top of the cluster's `jobPodTemplate` and the
                    `podTemplate` of the EtcdBackup in `backupName`.
                  type: object
                  properties:
                    metadata:
                      description: Labels and annotations to add to the Pods.
                      type: object
                      properties:
                        labels:
                          description: Labels to add, in addition to those that the operator sets.
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                        annotations:
                          description: Annotations to add.
                          type: object
                          additionalProperties:
                            type: string
                    nodeSelector:
                      description: "The node selector of the Pods. When absent: inherited from the member Pods."
                      type: object
                      additionalProperties:
                        description: The value of a label.
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                    affinity:
                      description: "The affinity rules of the Pods. When absent: the node affinity of the members."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      description: "The tolerations of the Pods. When absent: inherited from the member Pods."
                      type: array
                      items:
                        description: A Kubernetes structure that is passed through unchanged.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: atomic
                      maxItems: 64
                    priorityClassName:
                      description: "The PriorityClass of the Pods. When absent: inherited from the member Pods."
                      type: string
                      maxLength: 253
                    spec:
                      description: A partial Pod spec, merged in the same way as `podTemplate.spec` of an EtcdCluster. The container
                        name `job` matches the main container of every Job Pod. The names `backup`, `archive`,
                        `check`, `drill`, `restore` and `defrag` each match the main container of one kind of
                        Pod.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                bumpRevision:
                  description: Increases the revision of the restored data and marks all earlier revisions as compacted, so that
                    clients never see the revision decrease.
                  type: boolean
                  default: true
                dryRun:
                  description: "If true, the restore only prepares the data and runs all checks. With `restoreType: Replace`, it
                    reports which writes would be lost. With `restoreType: New`, it is a rehearsal: it creates
                    no cluster, and sets `status.rehearsal`. With `restoreType: Keys`, it only compares the
                    keys, and sets `status.keys`."
                  type: boolean
                  default: false
                schedule:
                  description: "Repeats a rehearsal: a five-field cron expression in UTC, or a macro such as `@daily`. The first
                    run starts immediately."
                  type: string
                  maxLength: 128
                  x-kubernetes-validations:
                    - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                        +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                        +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                      message: 'schedule must have five fields (minute, hour, day of month, month, day of week) such as "0 2 * * *",
                        or be a macro such as @daily, or an interval of at least one minute such as "@every
                        6h": remove any field for seconds or years'
                    - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ @=]+( +[^ ]+){4} *$') || self.matches('(?i)^
                        *((CRON_)?TZ=[^ ]+
                        +)?([*?]|(0*([1-5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*([1-\
                        5]?[0-9]))(-(0*([1-5]?[0-9])))?)(/0*[1-9][0-9]{0,3})?)*,*
                        +([*?]|(0*(1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*\
                        (1?[0-9]|2[0-3]))(-(0*(1?[0-9]|2[0-3])))?)(/0*[1-9][0-9]{0,3})?)*,*
                        +([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?)(/0*[1-9][0-9]{0,3}\
                        )?(,+([*?]|(0*([1-9]|[12][0-9]|3[01]))(-(0*([1-9]|[12][0-9]|3[01])))?)(/0*[1-9][0-9]{\
                        0,3})?)*,*
                        +([*?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0*([1-9]|\
                        1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/0*[1-9][0-9]{0,3})?(,+([\
                        *?]|(0*([1-9]|1[0-2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0*([1-9]|1[0\
                        -2])|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/0*[1-9][0-9]{0,3})?)*,*
                        +([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri|sat)(-(0*([0-7])|sun|mon|tue|wed|thu|fri|sa\
                        t))?)(/0*[1-9][0-9]{0,3})?(,+([*?]|(0*([0-7])|sun|mon|tue|wed|thu|fri|sat)(-(0*([0-7]\
                        )|sun|mon|tue|wed|thu|fri|sat))?)(/0*[1-9][0-9]{0,3})?)*,* *$')"
                      message: "schedule contains an invalid cron value (L, W and # are not supported): use 0-59 for minutes, 0-23
                        for hours, 1-31 for days, 1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for weekdays"
                    - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                        +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                      message: "schedule specifies a day that does not exist in its month, so it would never run: choose another
                        day, or set suspend to true to pause a backup schedule"
                    - rule: "!self.matches('=[^ ]') || (self.matches('^ *[^= ]+=[A-Z][A-Za-z0-9+_/-]*( |$)') &&
                        !self.matches('=Local( |$)') &&
                        timestamp('2020-01-01T00:00:00Z').getHours(self.findAll('[^= ]+', 2)[1]) >= 0)"
                      message: "CRON_TZ in schedule must be an IANA time zone with exact capitalization, such as Europe/Berlin,
                        Asia/Shanghai or UTC, and not an offset such as UTC+8 or an abbreviation such as CEST:
                        correct the time zone"
                maxDataAge:
                  description: "A rehearsal fails if the newest restorable write is older than this, such as `5m`. If no client
                    writes, only a scheduled backup resets the age. When absent: 25h with `schedule`, and
                    otherwise no limit."
                  type: string
                  maxLength: 16
                  x-kubernetes-validations:
                    - rule: self.matches('^([0-9]+[smhdw])+$')
                      message: "maxDataAge must be a duration of integers with the units s, m, h, d or w, such as 30s, 1h30m or 90d:
                        use 365d for a year, and 30d for a month"
                skipHashCheck:
                  description: Allows a snapshot file without an integrity hash, such as a copy of `member/snap/db`. Damage to
                    such a file can go unnoticed. The backups of an EtcdBackup are always verified, regardless
                    of this field.
                  type: boolean
                  default: false
                resources:
                  description: "The compute resources of each container in the restore Pod. The values that you set replace the
                    defaults completely, and are not merged with the defaults. When absent: built-in defaults
                    for each container, with a CPU limit if etcd has one."
                  type: object
                  properties:
                    requests:
                      description: The minimum amount of each resource to reserve.
                      type: object
                      additionalProperties:
                        description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                      maxProperties: 16
                    limits:
                      description: The maximum amount of each resource that may be used.
                      type: object
                      additionalProperties:
                        description: A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                      maxProperties: 16
                  x-kubernetes-validations:
                    - rule: "!(has(self.requests) && has(self.limits) && 'cpu' in self.requests && 'cpu' in self.limits) ||
                        (type(self.requests['cpu']) == int ? double(self.requests['cpu']) :
                        double(self.requests['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.requests['cpu'].find('[a-zA-Z]*$')]) <=
                        (type(self.limits['cpu']) == int ? double(self.limits['cpu']) :
                        double(self.limits['cpu'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                        0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                        1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0,
                        'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0,
                        'Ei': 1152921504606847000.0}[self.limits['cpu'].find('[a-zA-Z]*$')])"
                      message: "resources.requests.cpu must not exceed resources.limits.cpu, or Kubernetes cannot create the Pod:
                        increase the limit, or decrease the request"
                    - rule: "!(has(self.requests) && has(self.limits) && 'memory' in self.requests && 'memory' in self.limits) ||
                        (type(self.requests['memory']) == int ? double(self.requests['memory']) :
                        double(self.requests['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.requests['memory'].find('[a-zA-Z]*$')]) <=
                        (type(self.limits['memory']) == int ? double(self.limits['memory']) :
                        double(self.limits['memory'].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.limits['memory'].find('[a-zA-Z]*$')])"
                      message: "resources.requests.memory must not exceed resources.limits.memory, or Kubernetes cannot create the
                        Pod: increase the limit, or decrease the request"
                dataDir:
                  description: Not supported, because the agent chooses the data directory. The field exists only so that older
                    manifests that set `dataDir` are rejected.
                  type: string
                  maxLength: 1024
                walDir:
                  description: Not supported, because the agent chooses the WAL directory. The field exists only so that older
                    manifests that set `walDir` are rejected.
                  type: string
                  maxLength: 1024
              x-kubernetes-validations:
                - rule: "[has(self.backupName), has(self.source), has(self.upload), has(self.survivor)].filter(given,
                    given).size() == 1"
                  message: "a restore needs exactly one data source: set backupName (an EtcdBackup), source (a storage
                    location), upload (a local file) or survivor (a surviving member)"
                - rule: "!has(self.survivor) || (has(self.restoreType) && self.restoreType == 'Replace' &&
                    !has(self.pointInTime))"
                  message: "the survivor field restores a cluster from the current data of one of its members: set restoreType
                    to Replace, and do not set pointInTime"
                - rule: "!has(self.survivor) || !has(self.history)"
                  message: "history and survivor must not both be set, because history selects which backups to use, and
                    survivor restores from a surviving member instead of a backup: remove one of them"
                - rule: "!has(self.upload) || !(has(self.pointInTime) || has(self.history))"
                  message: "an uploaded file holds a single state, so pointInTime and history cannot select another: remove
                    them"
                - rule: "!has(self.clusterTemplate) || !has(self.restoreType) || self.restoreType == 'New'"
                  message: "clusterTemplate applies only to restoreType New, because Replace keeps the spec of the existing
                    cluster: remove clusterTemplate, or use restoreType New"
                - rule: "!(has(self.dryRun) && self.dryRun) || !(!has(self.restoreType) || self.restoreType == 'New') ||
                    !has(self.upload)"
                  message: "a dry run of restoreType New reads a backup store, so it cannot use upload: remove dryRun, or use
                    restoreType Replace"
                - rule: "!(has(self.clusterOverrides) || (has(self.restoreSecrets) && self.restoreSecrets)) ||
                    ((!has(self.restoreType) || self.restoreType == 'New') && !has(self.upload))"
                  message: "clusterOverrides and restoreSecrets apply only to a restore from a backup store into a new cluster:
                    remove them, or use restoreType New with backupName or source"
                - rule: "!(has(self.takeOver) && self.takeOver) || has(self.backupName) || has(self.source)"
                  message: "takeOver writes a mark to a backup store: remove takeOver, or set backupName or source"
                - rule: "!has(self.clusterTemplate) || !has(self.clusterOverrides)"
                  message: "clusterTemplate and clusterOverrides must not both be set, because clusterTemplate replaces the
                    stored spec completely: remove one of them"
                - rule: "!(has(self.newest) && self.newest) || has(self.backupName)"
                  message: "newest selects among the backups with the name in backupName: remove newest, or set backupName"
                - rule: "!(has(self.schedule) || has(self.maxDataAge)) || ((has(self.dryRun) && self.dryRun) &&
                    (!has(self.restoreType) || self.restoreType == 'New'))"
                  message: "schedule and maxDataAge apply only to a rehearsal: remove them, or set dryRun to true and use
                    restoreType New"
                - rule: "!(has(self.clusterID) || has(self.requireQuorumLoss)) || !(!has(self.restoreType) || self.restoreType
                    == 'New')"
                  message: "clusterID and requireQuorumLoss apply only to an existing cluster: remove them, or use restoreType
                    Replace"
                - rule: has(self.keys) == (has(self.restoreType) && self.restoreType == 'Keys')
                  message: "keys and restoreType Keys require each other, so that a prefix is never ignored: set both, or
                    neither"
                - rule: "!has(self.keys) || !(has(self.upload) || has(self.requireQuorumLoss) || (has(self.takeOver) &&
                    self.takeOver))"
                  message: "a restore of keys reads a backup store, and the cluster keeps serving: remove upload,
                    requireQuorumLoss and takeOver"
                - rule: "!has(self.keys) || has(self.keys.unchangedSince) || (has(self.dryRun) && self.dryRun) ||
                    !((has(self.keys.overwrite) && self.keys.overwrite) || (has(self.keys.delete) &&
                    self.keys.delete))"
                  message: "keys.overwrite and keys.delete require keys.unchangedSince, so that later writes of clients are
                    kept: set it to status.keys.revision of a dry run"
                - rule: (!has(self.dataDir) || self.dataDir == '') && (!has(self.walDir) || self.walDir == '')
                  message: "dataDir and walDir are not supported, because the agent chooses the directories on the volume:
                    remove them"
                - rule: self == oldSelf
                  message: "the spec of an EtcdRestore cannot be changed, because a restore runs only once: create another
                    EtcdRestore"
            status:
              description: The observed state of the restore.
              type: object
              properties:
                phase:
                  description: "The phase of the restore. `Verifying` is unused: the operator never sets it."
                  type: string
                  enum:
                    - Pending
                    - Downloading
                    - Verifying
                    - Restoring
                    - Joining
                    - Completed
                    - Failed
                state:
                  description: The detailed state of a running restore. If you delete the EtcdRestore before the state is
                    `Joining`, the restore is rolled back.
                  type: string
                  enum:
                    - Fencing
                    - Preparing
                    - BackingUp
                    - Blocked
                    - Seeding
                    - Joining
                    - RollingBack
                survivorAddress:
                  description: During a restore from a surviving member, the IP address of that member's Pod. The Job copies the
                    data from there.
                  type: string
                clusterID:
                  description: The cluster ID that this restore produced, in hexadecimal. The ID is set when the restore is
                    committed and can no longer be rolled back.
                  type: string
                selection:
                  description: What the first Pod of the restore Job selected. Every retry restores the same data.
                  type: object
                  required:
                    - revision
                  properties:
                    history:
                      description: The ID of the backup history. Not set for the snapshot of another tool.
                      type: string
                    snapshot:
                      description: The name of the snapshot, relative to the `path` of the backup store.
                      type: string
                    revision:
                      description: The revision to restore.
                      type: integer
                      format: int64
                backup:
                  description: What a restore into a new cluster has read from the backup store before it creates the cluster.
                  type: object
                  properties:
                    clusterSpec:
                      description: The spec of the cluster at the restored point, with the etcd version that ran then.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    encryptedSecrets:
                      description: The Secrets that are stored with the backup, still encrypted with the backup key. Set only with
                        `restoreSecrets`.
                      type: string
                    dataAgeSeconds:
                      description: The age of the newest restorable write when the backup store was read, in seconds.
                      type: integer
                      format: int64
                    message:
                      description: What is missing in the backup store, or was passed over.
                      type: string
                rehearsal:
                  description: The measurements of a rehearsal. With `schedule`, they are from the last run that restored the
                    data.
                  type: object
                  required:
                    - time
                    - revision
                    - durationSeconds
                  properties:
                    time:
                      description: When the data was restored and verified.
                      type: string
                      format: date-time
                    revision:
                      description: The revision that was restored.
                      type: integer
                      format: int64
                    dataAgeSeconds:
                      description: "The recovery point: the age of the newest restorable write when the rehearsal read the backup
                        store, in seconds. Not set for the snapshot of another tool."
                      type: integer
                      format: int64
                    durationSeconds:
                      description: "The recovery time: the seconds from the start of the rehearsal until the data was verified. A
                        real restore also has to start the first member."
                      type: integer
                      format: int64
                keys:
                  description: "The result of `restoreType: Keys`."
                  type: object
                  required:
                    - revision
                    - missing
                    - changed
                    - new
                    - unchanged
                    - created
                    - overwritten
                    - deleted
                    - skipped
                  properties:
                    revision:
                      description: The revision of the cluster that was compared with the backup.
                      type: integer
                      format: int64
                    missing:
                      description: The keys that only the backup has.
                      type: object
                      required:
                        - count
                        - examples
                      properties:
                        count:
                          description: The number of keys.
                          type: integer
                          format: int64
                        examples:
                          description: In a dry run, the first few keys, without their values. Bytes that are not printable are escaped.
                          type: array
                          items:
                            type: string
                          x-kubernetes-list-type: atomic
                    changed:
                      description: The keys that have another value in the cluster.
                      type: object
                      required:
                        - count
                        - examples
                      properties:
                        count:
                          description: The number of keys.
                          type: integer
                          format: int64
                        examples:
                          description: In a dry run, the first few keys, without their values. Bytes that are not printable are escaped.
                          type: array
                          items:
                            type: string
                          x-kubernetes-list-type: atomic
                    new:
                      description: The keys that only the cluster has.
                      type: object
                      required:
                        - count
                        - examples
                      properties:
                        count:
                          description: The number of keys.
                          type: integer
                          format: int64
                        examples:
                          description: In a dry run, the first few keys, without their values. Bytes that are not printable are escaped.
                          type: array
                          items:
                            type: string
                          x-kubernetes-list-type: atomic
                    unchanged:
                      description: The number of keys that have the same value as in the backup.
                      type: number
                    created:
                      description: The number of missing keys that were re-created, or that would be in a dry run.
                      type: number
                    overwritten:
                      description: The number of changed keys that were overwritten, or that would be in a dry run.
                      type: number
                    deleted:
                      description: The number of new keys that were deleted, or that would be in a dry run.
                      type: number
                    skipped:
                      description: The keys that were left alone.
                      type: object
                      required:
                        - leased
                        - modified
                        - tooLarge
                      properties:
                        leased:
                          description: Keys with a lease, in the backup or in the cluster. Only their owners can renew them.
                          type: number
                        modified:
                          description: Keys that a client has written since the comparison.
                          type: number
                        tooLarge:
                          description: Keys whose write would exceed the request size limit of etcd.
                          type: number
                job:
                  description: The last report of the restore Job.
                  type: object
                  required:
                    - reason
                    - message
                  properties:
                    reason:
                      description: What the restore Job is doing, or the code of its error.
                      type: string
                    message:
                      description: A human-readable explanation of `reason`.
                      type: string
                    isError:
                      description: Whether the last attempt of the restore Job failed.
                      type: boolean
                    isPermanent:
                      description: Whether the error is permanent, so that a retry cannot succeed.
                      type: boolean
                conditions:
                  description: The conditions of the restore.
                  type: array
                  items:
                    description: A standard Kubernetes status condition, which `kubectl wait` can wait for.
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    properties:
                      type:
                        description: The type of the condition.
                        type: string
                        minLength: 1
                        maxLength: 316
                      status:
                        description: The status of the condition.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        description: A CamelCase reason for the status.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: A human-readable explanation of what was observed and what action is taken or needed.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: The `metadata.generation` that this condition describes.
                        type: integer
                        format: int64
                        minimum: 0
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                data:
                  description: The restored data that the restore Job prepared, and the URL from which the cluster's first
                    member downloads that data.
                  type: object
                  required:
                    - url
                    - listSha256
                  properties:
                    url:
                      description: The URL at which the restore Pod serves the restored data.
                      type: string
                    listSha256:
                      description: The SHA-256 of the list of restored data files, in hexadecimal.
                      type: string
                    bytes:
                      description: The disk space that the restored files need, in bytes.
                      type: integer
                      format: int64
                    member:
                      description: The name of the member whose volume receives the restored data. If not set, the first member
                        receives the data.
                      type: string
                    podUID:
                      description: The UID of the Pod that serves the restored data.
                      type: string
                    clusterID:
                      description: The cluster ID of the restored data, in hexadecimal.
                      type: string
                    history:
                      description: The ID of the backup history that the data was restored from.
                      type: string
                    replaces:
                      description: The clusters that a restore with `takeOver` has replaced, directly or through others.
                      type: array
                      items:
                        description: A cluster that another cluster has replaced.
                        type: object
                        required:
                          - id
                          - since
                        properties:
                          id:
                            description: The cluster ID of the replaced cluster, in hexadecimal.
                            type: string
                          since:
                            description: When the cluster was replaced.
                            type: string
                            format: date-time
                          isTakeover:
                            description: Whether a takeover replaced the cluster, instead of a restore in place.
                            type: boolean
                      x-kubernetes-list-type: atomic
                    revision:
                      description: The revision of the backup or surviving member that the data was restored from.
                      type: integer
                      format: int64
                    startRevision:
                      description: The first revision that clients see after the restore.
                      type: integer
                      format: int64
                    selection:
                      description: The selection that the restored data was built from.
                      type: object
                      required:
                        - revision
                      properties:
                        history:
                          description: The ID of the backup history. Not set for the snapshot of another tool.
                          type: string
                        snapshot:
                          description: The name of the snapshot, relative to the `path` of the backup store.
                          type: string
                        revision:
                          description: The revision to restore.
                          type: integer
                          format: int64
                restoredCluster:
                  description: The name of the cluster that was restored.
                  type: string
                restoredRevision:
                  description: The revision that was restored. Clients see a higher revision unless `bumpRevision` is false.
                  type: integer
                  format: int64
                restoredSize:
                  description: The size of the restored data, in bytes.
                  type: integer
                  format: int64
                startTime:
                  description: When the restore started.
                  type: string
                  format: date-time
                completionTime:
                  description: When the restore completed.
                  type: string
                  format: date-time
                observedGeneration:
                  description: The `metadata.generation` that this status describes.
                  type: integer
                  format: int64
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 52
              message: "the name of an EtcdRestore must be at most 52 characters long, because Kubernetes appends a suffix
                to it in labels: choose a shorter name"
            - rule: "has(self.status) || !(has(self.spec) && has(self.spec.clusterTemplate)) ||
                ((has(self.spec.clusterTemplate.storage) && has(self.spec.clusterTemplate.storage.size) ?
                (type(self.spec.clusterTemplate.storage.size) == int ?
                double(self.spec.clusterTemplate.storage.size) :
                double(self.spec.clusterTemplate.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.clusterTemplate.storage.size.find('[a-zA-Z]*$')]) :
                (has(self.spec.clusterTemplate.storage) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests) &&
                'storage' in self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests ?
                (type(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage'\
                ]) == int ?
                double(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage\
                ']) :
                double(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage\
                '].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0,
                'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0,
                'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.r\
                equests['storage'].find('[a-zA-Z]*$')]) : 10737418240.0)) >= 536870912.0)"
              message: "storage.size must be at least 512Mi, because the WAL takes 192 MB regardless of the amount of data,
                and another 192 MB when a member rejoins as a new member: increase storage.size"
            - rule: "has(self.status) || !(has(self.spec) && has(self.spec.clusterTemplate)) ||
                ((has(self.spec.clusterTemplate.etcd) && has(self.spec.clusterTemplate.etcd.quotaBackendBytes)
                ? (has(self.spec.clusterTemplate.storage) && has(self.spec.clusterTemplate.storage.size) ?
                (type(self.spec.clusterTemplate.storage.size) == int ?
                double(self.spec.clusterTemplate.storage.size) :
                double(self.spec.clusterTemplate.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.clusterTemplate.storage.size.find('[a-zA-Z]*$')]) :
                (has(self.spec.clusterTemplate.storage) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests) &&
                'storage' in self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests ?
                (type(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage'\
                ]) == int ?
                double(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage\
                ']) :
                double(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage\
                '].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0,
                'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0,
                'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.r\
                equests['storage'].find('[a-zA-Z]*$')]) : 10737418240.0)) * 0.875 - 400000000.0 >= 2.0 *
                (type(self.spec.clusterTemplate.etcd.quotaBackendBytes) == int ?
                double(self.spec.clusterTemplate.etcd.quotaBackendBytes) :
                double(self.spec.clusterTemplate.etcd.quotaBackendBytes.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?\
                ')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0,
                'Ei':
                1152921504606847000.0}[self.spec.clusterTemplate.etcd.quotaBackendBytes.find('[a-zA-Z]*$')]) :
                true))"
              message: "etcd.quotaBackendBytes is too large for storage.size (default 10Gi), because the volume must hold
                two copies of the database and the WAL: omit the quota to use a value that fits, or set
                storage.size to 2.3 times the quota plus 436Mi, such as 5Gi for a 2Gi quota or 19Gi for an 8Gi
                quota"
            - rule: "has(self.status) || !(has(self.spec) && has(self.spec.clusterTemplate)) ||
                (!(has(self.spec.clusterTemplate.storage) && has(self.spec.clusterTemplate.storage.medium) &&
                self.spec.clusterTemplate.storage.medium == 'Ephemeral' &&
                has(self.spec.clusterTemplate.resources) && has(self.spec.clusterTemplate.resources.limits) &&
                'ephemeral-storage' in self.spec.clusterTemplate.resources.limits) ||
                (type(self.spec.clusterTemplate.resources.limits['ephemeral-storage']) == int ?
                double(self.spec.clusterTemplate.resources.limits['ephemeral-storage']) :
                double(self.spec.clusterTemplate.resources.limits['ephemeral-storage'].find('^[-+]?[0-9.]+([e\
                E][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M':
                1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.clusterTemplate.resources.limits['ephemeral-storage'].find('\
                [a-zA-Z]*$')]) >= (has(self.spec.clusterTemplate.storage) &&
                has(self.spec.clusterTemplate.storage.size) ? (type(self.spec.clusterTemplate.storage.size) ==
                int ? double(self.spec.clusterTemplate.storage.size) :
                double(self.spec.clusterTemplate.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.clusterTemplate.storage.size.find('[a-zA-Z]*$')]) :
                (has(self.spec.clusterTemplate.storage) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources) &&
                has(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests) &&
                'storage' in self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests ?
                (type(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage'\
                ]) == int ?
                double(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage\
                ']) :
                double(self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.requests['storage\
                '].find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0,
                'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0,
                'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                1152921504606847000.0}[self.spec.clusterTemplate.storage.volumeClaimTemplate.spec.resources.r\
                equests['storage'].find('[a-zA-Z]*$')]) : 10737418240.0)) + 4294967296.0)"
              message: "resources.limits.ephemeral-storage is too low, because with storage.medium Ephemeral the etcd data
                counts toward this limit, and Kubernetes evicts a Pod that exceeds the limit: set it to at
                least storage.size plus 4Gi, or remove it"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
# Only the operator's Pods mount the token, by overriding this default.
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
rules:
  # The operator's RBAC rules in every namespace that it manages. A test compares them with the operator's API calls.

  # `patch` adds and removes a cluster's finalizer and annotations, using server-side apply. Backup Jobs need `get` to store the
  # cluster's spec.
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters]
    verbs: [get, list, watch, patch]
  - apiGroups: [etcd.etcd.io]
    resources: [etcdbackups, etcdrestores]
    verbs: [list, watch]
  # `delete` removes EtcdBackups after their `ttl`. The Jobs of a schedule need `create` and `get` to record their runs, and the
  # operator can grant only permissions that it holds.
  - apiGroups: [etcd.etcd.io]
    resources: [etcdbackups]
    verbs: [create, get, delete]
  # A restore can create a cluster. If the restore fails before that cluster has any Pod, the operator deletes the cluster.
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters]
    verbs: [create, delete]
  # `patch` keeps a finalizer on an EtcdRestore until the restore is complete or rolled back. `create` starts the recovery that a
  # cluster's spec requests, and the runs of a scheduled rehearsal. `delete` removes the old runs.
  - apiGroups: [etcd.etcd.io]
    resources: [etcdrestores]
    verbs: [get, create, patch, delete]
  # Jobs copy data between clusters and backup stores. A restore Job is deleted after every member has received the data.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, list, watch, create, patch, delete]
  # Each schedule with continuous backup has one Deployment.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters/status, etcdbackups/status, etcdrestores/status]
    verbs: [patch]
  # The owner references on a cluster's objects set `blockOwnerDeletion` (see OwnerReferencesPermissionEnforcement).
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters/finalizers]
    verbs: [update]

  # Server-side apply needs `create` in addition to `patch` if the object does not exist. With the same admission plugin, changing
  # the owners of an object needs `delete`, as in a migration.
  - apiGroups: ['']
    resources: [services, serviceaccounts]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  # The agents need `update`, and the operator can grant only permissions that it holds.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [get, list, watch, create, patch, update, delete]
  # The agents of each cluster get their own Role, restricted by name. It allows them to get the StatefulSet and its Pods, and to
  # get and update the formation record.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    verbs: [get, list, watch, create, patch, delete]

  # The StatefulSet creates the Pods. The operator deletes outdated Pods, one at a time.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, delete]
  # The operator does not evict Pods. The defragmentation Job does, and the operator can grant only permissions that it holds.
  - apiGroups: ['']
    resources: [pods/eviction]
    verbs: [create]
  # The operator creates PVCs before their Pods, and expands them. It deletes the PVC of a member that was removed by a scale-down
  # if `retentionPolicy.whenScaled` is `Delete`, PVCs that were never bound, and PVCs of local volumes on lost nodes.
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, create, patch, delete]
  # The operator records its own Events, and reads Events to find out why a Pod cannot be created or started.
  - apiGroups: ['']
    resources: [events]
    verbs: [list, create, update]
  # During a migration, the operator and the agents check whether the namespace of the cluster is being deleted.
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get]

  # Additional RBAC rules for an operator that manages all namespaces.

  # Detects that the node of a member's local volume is permanently lost. Without these rules, you must delete the PVC manually.
  # The status also uses these objects to explain an unschedulable Pod, and to warn about members that share a node or a zone.
  - apiGroups: ['']
    resources: [persistentvolumes]
    verbs: [get]
  - apiGroups: ['']
    resources: [nodes]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-secrets
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
rules:
  # RBAC rules for managing certificates, granted per namespace. The operator never lists, watches or deletes Secrets.
  # With OwnerReferencesPermissionEnforcement, changing the owners of an object needs `delete`.
  - apiGroups: ['']
    resources: [secrets]
    verbs: [get, create, update, delete]
  # Requests certificates from cert-manager if `spec.security.tls.issuerRef` is set.
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    verbs: [get, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-view
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters, etcdbackups, etcdrestores]
    verbs: [get, list, watch]
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters/scale, etcdclusters/status, etcdbackups/status, etcdrestores/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-edit
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters, etcdbackups, etcdrestores]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters/scale]
    verbs: [update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: quorate-operator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: quorate-operator
subjects:
  - kind: ServiceAccount
    name: quorate-operator
    namespace: quorate-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorate-operator-lease
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
rules:
  # `create` cannot be restricted by name, because the name is not known when the request is authorized.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [quorate-operator]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: quorate-operator-lease
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: quorate-operator-lease
subjects:
  - kind: ServiceAccount
    name: quorate-operator
    namespace: quorate-system
---
apiVersion: v1
kind: Service
metadata:
  name: quorate-operator-metrics
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  selector:
    app.kubernetes.io/name: quorate
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: "quorate"
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
      protocol: TCP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: operator
      app.kubernetes.io/instance: "quorate"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: operator
        app.kubernetes.io/instance: quorate
        app.kubernetes.io/name: quorate
        app.kubernetes.io/version: 0.1.0
      annotations:
        kubectl.kubernetes.io/default-container: operator
    spec:
      serviceAccountName: quorate-operator
      automountServiceAccountToken: true
      # Allows time to finish a reconcile and release the Lease, so that the next operator takes over immediately.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: quorate:0.1.0
          imagePullPolicy: IfNotPresent
          command:
            - /usr/local/bin/node
            - /app/bin/quorate.cjs
            - operator
          args:
            - --cluster-domain=auto
            - --sidecar-mode=auto
            - --workers=8
            - --concurrent-upgrades=5
            - --log-level=info
            - --metrics-bind-address=:8080
            - --health-probe-bind-address=:8081
            # Each release has its own Lease, so that releases in the same namespace do not block each other.
            - --lease-name=quorate-operator
            - --secrets-role=quorate-operator-secrets
          env:
            # The namespace of the leader election Lease.
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # A restarted container resumes the Lease of its Pod.
            - name: QUORATE_POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            - name: POD_SERVICE_ACCOUNT
              valueFrom:
                fieldRef:
                  fieldPath: spec.serviceAccountName
            - name: QUORATE_AGENT_IMAGE
              value: quorate:0.1.0
            - name: QUORATE_AGENT_IMAGE_PULL_POLICY
              value: IfNotPresent
            - name: MALLOC_ARENA_MAX
              value: "1"
            - name: MALLOC_MMAP_MAX_
              value: "100000"
            - name: MALLOC_MMAP_THRESHOLD_
              value: "16384"
            - name: MALLOC_TOP_PAD_
              value: "16384"
            - name: MALLOC_TRIM_THRESHOLD_
              value: "32768"
            - name: UV_THREADPOOL_SIZE
              value: "2"
          ports:
            - name: metrics
              containerPort: 8080
              protocol: TCP
            - name: health
              containerPort: 8081
              protocol: TCP
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            initialDelaySeconds: 1
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 96Mi
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 30
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 30
