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
          description: "A backup of an EtcdCluster in the same namespace: one now, or one at each time of a schedule."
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
              description: What is backed up, when, and where it is stored.
              type: object
              required:
                - clusterName
                - storageType
              properties:
                clusterName:
                  description: Name of the EtcdCluster.
                  type: string
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                  maxLength: 52
                clusterNamespace:
                  description: Accepted for compatibility; must be the namespace of this object, since references never leave
                    it.
                  type: string
                  maxLength: 63
                schedule:
                  description: "When backups are taken: a cron line of five fields, a word such as `@daily`, or an interval such
                    as `@every 6h`. Without a schedule, one backup is taken at once."
                  type: string
                  maxLength: 128
                  x-kubernetes-validations:
                    - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                        +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                        +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                      message: 'schedule must have five fields (minute, hour, day of month, month, day of week) such as "0 2 * * *",
                        or be a word such as @daily, or an interval of at least a minute such as "@every 6h":
                        if it has a field for seconds or years, remove that field'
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
                      message: "schedule has a value that cron does not know: use 0-59 for minutes, 0-23 for hours, 1-31 for days,
                        1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for weekdays; L, W and # are not
                        supported"
                    - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                        +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                      message: "schedule names a day that its month never has, so it would never run: choose another day, or set
                        suspend to true to pause a schedule"
                    - rule: self.findAll('=[^ ]+', 1).all(zone, zone.matches('^=[A-Z][A-Za-z0-9+_/-]*$') && zone != '=Local' &&
                        timestamp('2020-01-01T00:00:00Z').getHours(zone.substring(1)) >= 0)
                      message: "CRON_TZ in schedule must be an IANA time zone with its exact capitalisation, such as Europe/Berlin,
                        Asia/Shanghai or UTC; offsets such as UTC+8 and abbreviations such as CEST are not
                        zones: correct it"
                timeZone:
                  description: Time zone of the schedule, such as `Europe/Berlin`; UTC when absent.
                  type: string
                  maxLength: 64
                  x-kubernetes-validations:
                    - rule: self.matches('^[A-Z][A-Za-z0-9+_-]*(\\/[A-Za-z0-9+_-]+)*$') && self != 'Local' &&
                        timestamp('2020-01-01T00:00:00Z').getHours(self) >= 0
                      message: "timeZone must be an IANA time zone with its exact capitalisation, such as Europe/Berlin,
                        Asia/Shanghai or UTC; offsets such as UTC+8 and abbreviations such as CEST are not
                        zones: correct it"
                suspend:
                  description: Makes no further scheduled backups until false again.
                  type: boolean
                  default: false
                drill:
                  description: Restores the newest backup of a schedule now and then, to see that it can be done.
                  type: object
                  required:
                    - schedule
                  properties:
                    schedule:
                      description: A cron line of five fields, or a word such as `@weekly`, in the time zone of the schedule.
                      type: string
                      maxLength: 128
                      x-kubernetes-validations:
                        - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                            +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                            +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                          message: 'drill.schedule must have five fields (minute, hour, day of month, month, day of week) such as "0 2 *
                            * *", or be a word such as @daily, or an interval of at least a minute such as
                            "@every 6h": if it has a field for seconds or years, remove that field'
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
                          message: "drill.schedule has a value that cron does not know: use 0-59 for minutes, 0-23 for hours, 1-31 for
                            days, 1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for weekdays; L, W and # are
                            not supported"
                        - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                            +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                          message: "drill.schedule names a day that its month never has, so it would never run: choose another day, or
                            set suspend to true to pause a schedule"
                        - rule: self.findAll('=[^ ]+', 1).all(zone, zone.matches('^=[A-Z][A-Za-z0-9+_/-]*$') && zone != '=Local' &&
                            timestamp('2020-01-01T00:00:00Z').getHours(zone.substring(1)) >= 0)
                          message: "CRON_TZ in drill.schedule must be an IANA time zone with its exact capitalisation, such as
                            Europe/Berlin, Asia/Shanghai or UTC; offsets such as UTC+8 and abbreviations such
                            as CEST are not zones: correct it"
                retentionPolicy:
                  description: Which backups of a schedule are kept; all of them when absent.
                  type: object
                  properties:
                    maxBackups:
                      description: At most this many.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 10000
                    maxAge:
                      description: At most this old, such as `30d`.
                      type: string
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+[smhdw])+$')
                          message: "retentionPolicy.maxAge must be whole numbers with the units s, m, h, d or w, such as 30s, 1h30m or
                            90d: use 365d for a year, and 30d for a month"
                    keep:
                      description: "Thins out: of the newest hours, days, weeks and months the last backup of each is kept, and no
                        other."
                      type: object
                      properties:
                        hourly:
                          description: Hours.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                        daily:
                          description: Days.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                        weekly:
                          description: Weeks, from Monday.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                        monthly:
                          description: Months.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                continuous:
                  description: "Stores every change between the backups of a schedule, too, so that a restore can go to any
                    revision or time since the oldest backup that is kept. Users and roles are no changes: a
                    restore has those of the backup before."
                  type: object
                  properties:
                    maxLag:
                      description: How much of the latest past may be missing after a restore, such as `10s`; less than a second
                        counts as one.
                      type: string
                      maxLength: 16
                      default: 10s
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+[smhdw])+$')
                          message: "continuous.maxLag must be whole numbers with the units s, m, h, d or w, such as 30s, 1h30m or 90d:
                            use 365d for a year, and 30d for a month"
                compression:
                  description: Compresses the snapshot with zstd.
                  type: boolean
                  default: false
                rateLimit:
                  description: How many bytes a second go to the store at most, and come back to be checked, such as `20Mi`; at
                    least `1Mi`. As many as it takes when absent.
                  anyOf:
                    - type: integer
                    - type: string
                  pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                  x-kubernetes-int-or-string: true
                encryption:
                  description: Encrypts the snapshot before it leaves the cluster.
                  type: object
                  required:
                    - keySecret
                  properties:
                    keySecret:
                      description: "The Secret with the key `key`: 32 bytes in base64. Further lines may hold earlier keys, which
                        only decrypt."
                      type: object
                      required:
                        - name
                      properties:
                        key:
                          description: "The key that holds the value. When absent: the key that the description of this reference
                            names."
                          type: string
                          minLength: 1
                          maxLength: 253
                        name:
                          description: Name of the object.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                serviceAccountName:
                  description: ServiceAccount of the backup's Pod, such as one that a cloud gives access to the store; one of
                    its own when absent. It is allowed to report how the backup goes.
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                podTemplate:
                  description: Settings for the Pods of this backup, on top of `jobPodTemplate` of the cluster. Its restores
                    inherit them.
                  type: object
                  properties:
                    metadata:
                      description: Labels and annotations of the Pods.
                      type: object
                      properties:
                        labels:
                          description: Beside those of the operator.
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                        annotations:
                          description: Added as they are.
                          type: object
                          additionalProperties:
                            type: string
                    nodeSelector:
                      description: "Nodes that the Pods may run on. When absent: that of the members."
                      type: object
                      additionalProperties:
                        description: The value of a label.
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                    affinity:
                      description: "Affinity of the Pods. When absent: the node affinity of the members."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      description: "Taints that the Pods tolerate. When absent: those of the members."
                      type: array
                      items:
                        description: A Kubernetes object that is handed on unchanged.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: atomic
                      maxItems: 64
                    priorityClassName:
                      description: "PriorityClass of the Pods. When absent: that of the members."
                      type: string
                      maxLength: 253
                    spec:
                      description: A part of a Pod spec, merged like `podTemplate.spec` of an EtcdCluster. The container name `job`
                        stands for the main container of every Pod. The names `backup`, `archive`, `check`,
                        `drill`, `restore` and `defrag` apply to one kind of Pod.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                resources:
                  description: "Compute resources of each container of the backup's Pods, just as they are given. When absent:
                    what each of them needs, and a limit of the CPU where the cluster has one for etcd."
                  type: object
                  properties:
                    requests:
                      description: What is reserved.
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
                      description: The most that may be used.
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
                      message: "resources.requests.cpu must not be more than resources.limits.cpu, or no Pod can be made: raise the
                        limit or lower the request"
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
                      message: "resources.requests.memory must not be more than resources.limits.memory, or no Pod can be made:
                        raise the limit or lower the request"
                ttl:
                  description: Deletes the object of a backup this long after it completed, such as `72h`; of a schedule, the
                    objects of its runs. The stored backup stays.
                  type: string
                  maxLength: 16
                  x-kubernetes-validations:
                    - rule: self.matches('^([0-9]+[smhdw])+$')
                      message: "ttl must be whole numbers with the units s, m, h, d or w, such as 30s, 1h30m or 90d: use 365d for a
                        year, and 30d for a month"
                storageType:
                  description: Which kind of place. `Local` is a volume in the same namespace.
                  type: string
                  enum:
                    - S3
                    - GCS
                    - Azure
                    - Local
                s3:
                  description: The bucket, for `S3`.
                  type: object
                  required:
                    - bucket
                  properties:
                    bucket:
                      description: Name of the bucket.
                      type: string
                      minLength: 3
                      maxLength: 63
                    region:
                      description: Region of the bucket.
                      type: string
                      maxLength: 63
                    endpoint:
                      description: URL of a store other than AWS, such as `https://minio.storage:9000`.
                      type: string
                      maxLength: 2048
                    path:
                      description: Prefix of the objects' names.
                      type: string
                      maxLength: 512
                    forcePathStyle:
                      description: Addresses the bucket in the path rather than in the host name, as most stores other than AWS want
                        it.
                      type: boolean
                      default: false
                    credentialsSecret:
                      description: The Secret with the access key and the secret key. Without any Secret, the cloud identity of the
                        Pod is used.
                      type: object
                      required:
                        - name
                      properties:
                        keys:
                          description: The keys of the Secret, if they have other names than the usual ones.
                          type: object
                          properties:
                            accessKey:
                              description: "The key with the access key ID. When absent: `accessKey`, `AWS_ACCESS_KEY_ID` or
                                `ACCESS_KEY_ID`."
                              type: string
                              minLength: 1
                              maxLength: 253
                            secretKey:
                              description: "The key with the secret access key. When absent: `secretKey`, `AWS_SECRET_ACCESS_KEY` or
                                `SECRET_ACCESS_KEY`."
                              type: string
                              minLength: 1
                              maxLength: 253
                            sessionToken:
                              description: "The key with the session token of temporary credentials. When absent: `sessionToken` or
                                `AWS_SESSION_TOKEN`, if the Secret has one of them."
                              type: string
                              minLength: 1
                              maxLength: 253
                        name:
                          description: Name of the object.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                    accessKeySecret:
                      description: Secret with the key `accessKey`, together with `secretKeySecret`; `credentialsSecret` is the
                        shorter way.
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    secretKeySecret:
                      description: Secret with the key `secretKey`, together with `accessKeySecret`.
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    caSecret:
                      description: Secret with `ca.crt` of a store with its own authority.
                      type: object
                      required:
                        - name
                      properties:
                        key:
                          description: "The key that holds the value. When absent: the key that the description of this reference
                            names."
                          type: string
                          minLength: 1
                          maxLength: 253
                        name:
                          description: Name of the object.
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
                      message: "s3 takes credentialsSecret alone, or accessKeySecret and secretKeySecret together, or none of them
                        for the Pod's own identity: remove or add what is too much or too little"
                    - rule: "!has(self.endpoint) ||
                        self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:\
                        [0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
                      message: "s3.endpoint must be a URL without credentials or a query, such as https://storage.example.com:9000:
                        add https:// or http://, and remove the rest"
                    - rule: "!has(self.bucket) || self.bucket.matches('^(arn:[^ ]+|[A-Za-z0-9._:-]+)$')"
                      message: "s3.bucket is only the name of the bucket, such as etcd-backups: remove s3://, and move a prefix to
                        s3.path"
                    - rule: "!has(self.region) || self.region.matches('^[A-Za-z0-9._-]*$')"
                      message: "s3.region is the code of a region, such as eu-central-1: use the code, and move a URL to
                        s3.endpoint"
                    - rule: "!has(self.kmsKeyID) || !has(self.serverSideEncryption) || self.serverSideEncryption != 'AES256'"
                      message: "s3.kmsKeyID has no effect with serverSideEncryption AES256: use aws:kms, or remove kmsKeyID"
                gcs:
                  description: The bucket, for `GCS`.
                  type: object
                  required:
                    - bucket
                  properties:
                    bucket:
                      description: Name of the bucket.
                      type: string
                      minLength: 3
                      maxLength: 222
                    path:
                      description: Prefix of the objects' names.
                      type: string
                      maxLength: 512
                    credentialsSecret:
                      description: The Secret with the key `serviceAccount`, `credentials.json` or `key.json`. Without it, the cloud
                        identity of the Pod is used.
                      type: object
                      required:
                        - name
                      properties:
                        key:
                          description: "The key that holds the value. When absent: the key that the description of this reference
                            names."
                          type: string
                          minLength: 1
                          maxLength: 253
                        name:
                          description: Name of the object.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                    endpoint:
                      description: The URL of a private or regional endpoint below `googleapis.com`, or of an emulator.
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
                        add https:// or http://, and remove the rest"
                    - rule: "!has(self.bucket) || self.bucket.matches('^[a-z0-9._-]+$')"
                      message: "gcs.bucket is only the name of the bucket, in lower case: remove gs://, and move a prefix to
                        gcs.path"
                azure:
                  description: The container, for `Azure`.
                  type: object
                  required:
                    - account
                    - container
                  properties:
                    account:
                      description: Storage account.
                      type: string
                      minLength: 3
                      maxLength: 24
                    container:
                      description: Name of the container.
                      type: string
                      minLength: 3
                      maxLength: 63
                    path:
                      description: Prefix of the blobs' names.
                      type: string
                      maxLength: 512
                    credentialsSecret:
                      description: The Secret with an account key or a SAS. Without it, the cloud identity of the Pod is used.
                      type: object
                      required:
                        - name
                      properties:
                        keys:
                          description: The keys of the Secret, if they have other names than the usual ones.
                          type: object
                          properties:
                            accountKey:
                              description: "The key with the account key. When absent: `accountKey`, `AZURE_STORAGE_KEY` or
                                `AZURE_STORAGE_ACCOUNT_KEY`."
                              type: string
                              minLength: 1
                              maxLength: 253
                            sasToken:
                              description: "The key with the SAS token. When absent: `sasToken` or `AZURE_STORAGE_SAS_TOKEN`."
                              type: string
                              minLength: 1
                              maxLength: 253
                        name:
                          description: Name of the object.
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
                        https://storage.example.com:9000: add https:// or http://, and remove the rest"
                    - rule: "!has(self.account) || self.account.matches('^[A-Za-z0-9]+$')"
                      message: "azure.account is only the name of the storage account, with letters and digits: move a URL to
                        azure.endpoint"
                    - rule: "!has(self.container) || self.container.matches('^[$]?[a-z0-9-]+$')"
                      message: "azure.container is only the name of the container, with lower-case letters, digits and hyphens: move
                        a prefix to azure.path"
                local:
                  description: The volume, for `Local`.
                  type: object
                  required:
                    - claimName
                  properties:
                    claimName:
                      description: Name of the PersistentVolumeClaim.
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    path:
                      description: Folder on the volume.
                      type: string
                      maxLength: 512
                  x-kubernetes-validations:
                    - rule: "!has(self.path) || !self.path.matches('(^|/)[.][.](/|$)')"
                      message: 'local.path must stay on the volume: remove ".." from it'
              x-kubernetes-validations:
                - rule: has(self.s3) == (self.storageType == 'S3') && has(self.gcs) == (self.storageType == 'GCS') &&
                    has(self.azure) == (self.storageType == 'Azure') && has(self.local) == (self.storageType
                    == 'Local')
                  message: "storageType S3 needs s3, GCS needs gcs, Azure needs azure, Local needs local, and no other of them:
                    add the one, remove the others"
                - rule: "!has(self.timeZone) || !has(self.schedule) || !self.schedule.contains('=')"
                  message: "both timeZone and CRON_TZ in schedule name a time zone: remove one of them"
                - rule: "!has(self.rateLimit) || (type(self.rateLimit) == int ? double(self.rateLimit) :
                    double(self.rateLimit.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u':
                    0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T':
                    1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi':
                    1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                    1152921504606847000.0}[self.rateLimit.find('[a-zA-Z]*$')]) >= 1048576.0"
                  message: "rateLimit is less than 1Mi, with which a large backup would not end within the six hours that it
                    has: give it 1Mi or more"
                - rule: "!has(self.suspend) || !self.suspend || has(self.schedule)"
                  message: "suspend is about a schedule, and this backup has none: remove suspend, or add a schedule"
                - rule: "!has(self.timeZone) || has(self.schedule)"
                  message: "timeZone is about a schedule, and this backup has none: remove timeZone, or add a schedule"
                - rule: "!has(self.continuous) || has(self.schedule)"
                  message: "continuous stores what changes between the backups of a schedule, and this backup has none: remove
                    continuous, or add a schedule"
                - rule: "!has(self.drill) || has(self.schedule)"
                  message: "drill is about the backups of a schedule, and this backup has none: remove drill, or add a schedule"
                - rule: "!has(self.retentionPolicy) || has(self.schedule)"
                  message: "retentionPolicy is about the backups of a schedule, and this backup has none: remove
                    retentionPolicy, or add a schedule"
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
                  message: "a backup without a schedule is made once and cannot be changed: create another EtcdBackup"
                - rule: "!has(oldSelf.schedule) || (has(self.schedule) && self.clusterName == oldSelf.clusterName)"
                  message: "a schedule stays one, and of the same cluster: set suspend to true to end it, or create another
                    EtcdBackup"
            status:
              description: How it went.
              type: object
              properties:
                phase:
                  description: Where the backup stands.
                  type: string
                  enum:
                    - Pending
                    - Running
                    - Completed
                    - Failed
                conditions:
                  description: What holds and what does not.
                  type: array
                  items:
                    description: One observation about an object, as `kubectl wait` reads it.
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    properties:
                      type:
                        description: What is observed.
                        type: string
                        minLength: 1
                        maxLength: 316
                      status:
                        description: Whether it holds.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        description: Why, in one word.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: "Why, in a sentence: what was seen and what is done about it."
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: Since when.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: The generation of the object that was observed.
                        type: integer
                        format: int64
                        minimum: 0
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                backupSize:
                  description: Bytes stored.
                  type: integer
                  format: int64
                snapshotSize:
                  description: Bytes of the snapshot before compression and encryption.
                  type: integer
                  format: int64
                progressBytes:
                  description: Bytes done so far.
                  type: integer
                  format: int64
                sha256:
                  description: SHA-256 of what is stored, in hexadecimal.
                  type: string
                storagePath:
                  description: Where it is stored.
                  type: string
                etcdVersion:
                  description: Version of the etcd it was taken from.
                  type: string
                etcdRevision:
                  description: Revision it holds.
                  type: integer
                  format: int64
                memberID:
                  description: Member it was taken from, in hexadecimal.
                  type: string
                startTime:
                  description: When it began.
                  type: string
                  format: date-time
                completionTime:
                  description: When it was stored and verified.
                  type: string
                  format: date-time
                lastSuccessfulTime:
                  description: When a backup of this schedule last completed.
                  type: string
                  format: date-time
                lastVerifiedTime:
                  description: When a backup of this schedule was last restored to see that it can be done.
                  type: string
                  format: date-time
                observedGeneration:
                  description: The generation of the object this status is about.
                  type: integer
                  format: int64
                archive:
                  description: Up to where a restore can go, for a schedule with `continuous`.
                  type: object
                  properties:
                    history:
                      description: The history that the archive writes to.
                      type: string
                    reportTime:
                      description: When the archive wrote this status. If it stops reporting, the operator sets `Archiving` to
                        False.
                      type: string
                      format: date-time
                    confirmedTime:
                      description: Every change up to this time is stored.
                      type: string
                      format: date-time
                    newestRevision:
                      description: The newest revision that a restore can go to.
                      type: integer
                      format: int64
                    newestTime:
                      description: When the last change that is stored was made.
                      type: string
                      format: date-time
                    segments:
                      description: How many objects in the store hold changes.
                      type: integer
                      format: int64
                    lagSeconds:
                      description: How much of the latest past was not stored yet when this was written.
                      type: integer
                      format: int64
                recoveryPoint:
                  description: The latest time to which this schedule can restore the cluster.
                  type: string
                  format: date-time
                catalog:
                  description: What the store holds. `kubectl etcd backups` shows it as a table.
                  type: object
                  required:
                    - time
                    - location
                    - observedGeneration
                    - clusterUID
                    - histories
                  properties:
                    time:
                      description: When the listing started.
                      type: string
                      format: date-time
                    location:
                      description: The URL or directory that was listed.
                      type: string
                    observedGeneration:
                      description: The generation of the EtcdBackup that the Pod was created from.
                      type: integer
                      format: int64
                    clusterUID:
                      description: The UID of the EtcdCluster that the Pod was created for.
                      type: string
                    lastBackupTime:
                      description: When the newest snapshot of this schedule and this cluster was taken.
                      type: string
                      format: date-time
                    predecessor:
                      description: The newest history of another cluster of this name, unless this cluster was restored from that
                        cluster.
                      type: string
                    retentionError:
                      description: Why expired backups could not be deleted.
                      type: string
                    histories:
                      description: The newest histories, newest first.
                      type: array
                      items:
                        description: A sequence of revisions. Creating a cluster, restoring it, and rolling back its volumes each
                          start a new history.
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
                            description: "The value for `history` of an EtcdRestore: the cluster ID, with a suffix such as `.2` after a
                              rollback."
                            type: string
                          path:
                            description: The folder of the cluster below the location.
                            type: string
                          clusterID:
                            description: etcd's cluster ID, in hexadecimal.
                            type: string
                          clusterUID:
                            description: The UID of the EtcdCluster.
                            type: string
                          parent:
                            description: The history that this one was restored or rolled back from.
                            type: string
                          snapshots:
                            description: The number of snapshots.
                            type: integer
                            format: int64
                          unusableSnapshots:
                            description: The number of snapshots whose manifest cannot be read, or whose data is missing.
                            type: integer
                            format: int64
                          ranges:
                            description: What can be restored, oldest first.
                            type: array
                            items:
                              description: Consecutive revisions that can be restored. A snapshot without changes is a range of one
                                revision.
                              type: object
                              required:
                                - from
                                - to
                              properties:
                                from:
                                  description: The first revision.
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
                                      description: When the snapshot was taken, or when the archive received the change.
                                      type: string
                                      format: date-time
                                to:
                                  description: The last revision.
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
                                      description: When the snapshot was taken, or when the archive received the change.
                                      type: string
                                      format: date-time
                                keyID:
                                  description: "The ID of the encryption key: the first 16 hexadecimal digits of its SHA-256."
                                  type: string
                            x-kubernetes-list-type: atomic
                          gaps:
                            description: The outages of the archive, oldest first.
                            type: array
                            items:
                              description: An interval in which the archive did not work. Its bounds can be restored.
                              type: object
                              required:
                                - from
                                - to
                                - cause
                              properties:
                                from:
                                  description: The last revision before the outage.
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
                                      description: When the snapshot was taken, or when the archive received the change.
                                      type: string
                                      format: date-time
                                to:
                                  description: The revision at the end of the outage.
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
                                      description: When the snapshot was taken, or when the archive received the change.
                                      type: string
                                      format: date-time
                                cause:
                                  description: With `TimesUnknown`, the revisions in between can be restored by revision, but not by time.
                                  type: string
                                  enum:
                                    - ChangesMissing
                                    - TimesUnknown
                            x-kubernetes-list-type: atomic
                          omitted:
                            description: The number of older ranges and gaps that are not listed.
                            type: integer
                            format: int64
                      x-kubernetes-list-type: atomic
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 52
              message: "the name of an EtcdBackup has at most 52 characters, since Kubernetes appends to it in labels:
                choose a shorter one"
            - rule: has(self.status) || !(has(self.spec) && has(self.spec.s3)) || (!has(self.spec.s3.path) ||
                !self.spec.s3.path.matches(':\\/\\/|(^|\\/)[.][.]?(\\/|$)|[^/]\\/\\/+[^/]'))
              message: 's3.path is a prefix inside the bucket or container, such as etcd/production: remove the URL, "." and
                "..", and doubled slashes'
            - rule: has(self.status) || !(has(self.spec) && has(self.spec.gcs)) || (!has(self.spec.gcs.path) ||
                !self.spec.gcs.path.matches(':\\/\\/|(^|\\/)[.][.]?(\\/|$)|[^/]\\/\\/+[^/]'))
              message: 'gcs.path is a prefix inside the bucket or container, such as etcd/production: remove the URL, "."
                and "..", and doubled slashes'
            - rule: has(self.status) || !(has(self.spec) && has(self.spec.azure)) || (!has(self.spec.azure.path) ||
                !self.spec.azure.path.matches(':\\/\\/|(^|\\/)[.][.]?(\\/|$)|[^/]\\/\\/+[^/]'))
              message: 'azure.path is a prefix inside the bucket or container, such as etcd/production: remove the URL, "."
                and "..", and doubled slashes'
