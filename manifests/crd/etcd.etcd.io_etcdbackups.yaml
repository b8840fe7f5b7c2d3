# Generated from src/api by `make manifests`; do not edit.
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
