# The operator of quorate, and the kinds it serves. On Kubernetes 1.30 and newer, apply admission.yaml, too.
# Generated from manifests/charts/etcd-operator by `make manifests`; do not edit.
# Sources: sha256:156a19d616e21611ac6a06993bdf3c5fb3378a5a8cc8d001f440b20c7001053b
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
          description: An etcd cluster that forms, scales and heals by itself.
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: What the cluster should be. Every field has a default.
              type: object
              properties:
                size:
                  description: "How many members. Odd, because an even number survives no more failures than one less. 0
                    hibernates the cluster: no Pods, all data and the whole membership kept."
                  type: integer
                  default: 3
                  format: int32
                  minimum: 0
                  maximum: 9
                  x-kubernetes-validations:
                    - rule: self == 0 || self % 2 == 1
                      message: "size must be odd (1, 3, 5, 7, 9), or 0 to hibernate: an even number survives no more failures than
                        one member less; use the next odd number"
                version:
                  description: etcd's version, with or without a leading `v`. 3.5, 3.6 and 3.7 are supported, one minor up at a
                    time.
                  type: string
                  default: v3.6.16
                  pattern: ^v?3\.[0-9]+\.[0-9]+$
                  maxLength: 16
                  x-kubernetes-validations:
                    - rule: self.matches('^v?3\\.[567]\\.')
                      message: version must be 3.5, 3.6 or 3.7; upgrade an older cluster to 3.5 by its own means before bringing it
                        here
                repository:
                  description: "Image repository of etcd, without a tag: `version` says which."
                  type: string
                  default: quay.io/coreos/etcd
                  pattern: ^[A-Za-z0-9][A-Za-z0-9._:/@-]*$
                  maxLength: 255
                  x-kubernetes-validations:
                    - rule: "!self.matches('@|:[^/]*$')"
                      message: "repository must not carry a tag or a digest, since version says which image is meant: remove it, and
                        set version; or use image, which takes a whole reference"
                image:
                  description: A whole reference to an image of etcd, in place of `repository`, such as
                    `registry.example:5000/mirror/etcd@sha256:…` or one with a tag of your own. `version` says
                    what is in it.
                  type: string
                  minLength: 1
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches('^(([a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?|\\[[0-9a-fA-F:]+\\])(:[0-9]{1,5})?\\/)?[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*(\\/[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*)*(:[a-zA-Z0-9_][-.a-zA-Z0-9_]{0,127})?(@[a-z0-9]+:[0-9a-f]{32,128})?$')
                      message: "image must be a reference that a registry knows, such as registry.example:5000/mirror/etcd:v3.6.16
                        or one that ends with @sha256: and the digest: correct it"
                storage:
                  description: Where members keep their data.
                  type: object
                  properties:
                    size:
                      description: "Size of each member's volume, from 512Mi on. Growing it expands the volumes; it cannot shrink
                        once the cluster is formed. For `Ephemeral` it is what etcd keeps to; the emptyDir may
                        take 4Gi more. When absent: what `volumeClaimTemplate` requests, else 10Gi."
                      anyOf:
                        - type: integer
                        - type: string
                      pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                      x-kubernetes-int-or-string: true
                    storageClassName:
                      description: "StorageClass of the volumes. It cannot change once the cluster is formed. When absent: what
                        `volumeClaimTemplate` names, else the default of the Kubernetes cluster."
                      type: string
                      maxLength: 253
                    medium:
                      description: "`Persistent` volumes survive their Pod; `Ephemeral` data lives in an emptyDir and goes with it,
                        so that a member that is rescheduled joins anew. It cannot change once the cluster is
                        formed."
                      type: string
                      enum:
                        - Persistent
                        - Ephemeral
                      default: Persistent
                    retentionPolicy:
                      description: What becomes of the volumes of members that are gone. Hibernation never deletes any.
                      type: object
                      properties:
                        whenDeleted:
                          description: When the EtcdCluster is deleted.
                          type: string
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                        whenScaled:
                          description: When a member is scaled away. `Delete` deletes once all that stay are healthy voters and it is no
                            longer listed.
                          type: string
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                    volumeClaimTemplate:
                      description: A whole claim template, for what `size` and `storageClassName` cannot say; those win where both
                        speak.
                      type: object
                      required:
                        - spec
                      properties:
                        metadata:
                          description: Labels and annotations of the claims.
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
                              x-kubernetes-validations:
                                - rule: self.all(name, !name.startsWith('etcd.etcd.io/') && !(name in ['app.kubernetes.io/name',
                                    'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                    'app.kubernetes.io/managed-by', 'app.kubernetes.io/version']))
                                  message: "storage.volumeClaimTemplate.metadata.labels must not set etcd.etcd.io/* or app.kubernetes.io/name,
                                    app.kubernetes.io/instance, app.kubernetes.io/component,
                                    app.kubernetes.io/managed-by, app.kubernetes.io/version, by which the
                                    operator finds its objects: remove them"
                            annotations:
                              description: Added as they are.
                              type: object
                              additionalProperties:
                                type: string
                        spec:
                          description: Spec of the claims. Beside the size it cannot change once the cluster is formed.
                          type: object
                          properties:
                            accessModes:
                              description: 'How a volume may be mounted. When absent: ["ReadWriteOnce"].'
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
                              description: "`requests.storage` is the size."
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
                            storageClassName:
                              description: StorageClass of the volumes.
                              type: string
                              maxLength: 253
                            volumeMode:
                              description: etcd needs a file system.
                              type: string
                              enum:
                                - Filesystem
                            selector:
                              description: Which existing volumes may be taken.
                              type: object
                              properties:
                                matchLabels:
                                  description: Labels an object must have.
                                  type: object
                                  additionalProperties:
                                    description: The value of a label.
                                    type: string
                                    pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                    maxLength: 63
                                  maxProperties: 64
                                matchExpressions:
                                  description: Conditions on an object's labels; all must hold.
                                  type: array
                                  items:
                                    description: One condition on an object's labels.
                                    type: object
                                    required:
                                      - key
                                      - operator
                                    properties:
                                      key:
                                        description: Name of the label.
                                        type: string
                                        maxLength: 317
                                      operator:
                                        description: What must be true of it.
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
                              description: VolumeAttributesClass of the volumes.
                              type: string
                              maxLength: 253
                  x-kubernetes-validations:
                    - rule: "!has(self.medium) || self.medium != 'Ephemeral' || !(has(self.storageClassName) ||
                        has(self.volumeClaimTemplate) || has(self.retentionPolicy))"
                      message: "storage.medium Ephemeral has no claims: remove storageClassName, volumeClaimTemplate and
                        retentionPolicy, or use Persistent"
                security:
                  description: TLS, etcd's own authentication, and who may reach the cluster.
                  type: object
                  properties:
                    tls:
                      description: "Encryption. Absent: plain text, which a condition says aloud."
                      type: object
                      properties:
                        enabled:
                          description: Whether traffic is encrypted and both ends are authenticated.
                          type: boolean
                          default: true
                        clientTLSEnabled:
                          description: "Encrypts the client side. When absent: what `enabled` says."
                          type: boolean
                        peerTLSEnabled:
                          description: "Encrypts the peer side. When absent: what `enabled` says."
                          type: boolean
                        autoTLS:
                          description: "The operator issues and renews all certificates. When absent: true unless `certificateSecret` or
                            `issuerRef` is given."
                          type: boolean
                        certificateSecret:
                          description: A Secret with `tls.crt` and `tls.key` of the members, in place of `autoTLS`; `caSecret` belongs
                            to it. The certificate is for all members and both sides, with their names behind
                            the headless Service. What is put there is taken over within a minute, once
                            members could use it.
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        caSecret:
                          description: "A Secret with `ca.crt`: beside `certificateSecret` or `issuerRef` the authorities that signed;
                            alone, with `tls.key`, an authority that the operator issues from."
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        issuerRef:
                          description: A cert-manager issuer that signs the members' certificates, in place of `autoTLS`.
                          type: object
                          required:
                            - name
                          properties:
                            name:
                              description: Name of the issuer.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                            kind:
                              description: "Kind of the issuer: `Issuer`, `ClusterIssuer`, or what the issuers of `group` are called."
                              type: string
                              default: Issuer
                              pattern: ^[A-Z][A-Za-z0-9]*$
                              maxLength: 63
                            group:
                              description: API group of the issuer, for those that are not cert-manager's own.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                              default: cert-manager.io
                        extraSANs:
                          description: "Further names and addresses under which clients reach the cluster: DNS names, also with `*.`
                            before them, and IPv4 and IPv6 addresses. They stand in the certificates that etcd
                            shows to clients."
                          type: array
                          items:
                            description: A name or an address in a certificate.
                            type: string
                            minLength: 1
                            maxLength: 253
                          x-kubernetes-list-type: set
                          maxItems: 64
                        autoRotate:
                          description: Renews certificates that the operator or an issuer made before they expire.
                          type: boolean
                          default: true
                        rotationPeriod:
                          description: "How often certificates are renewed, such as `720h`. When absent: two thirds of their life."
                          type: string
                          pattern: ^([0-9]+(s|m|h|d|w))+$
                          maxLength: 16
                      x-kubernetes-validations:
                        - rule: "[has(self.certificateSecret), has(self.issuerRef), (has(self.autoTLS) && self.autoTLS)].filter(source,
                            source).size() <= 1"
                          message: "security.tls must name one source of certificates: autoTLS, certificateSecret (with caSecret), or
                            issuerRef; remove the others"
                        - rule: "!(!has(self.enabled) || self.enabled) || !has(self.autoTLS) || self.autoTLS ||
                            has(self.certificateSecret) || has(self.issuerRef)"
                          message: "security.tls has no source of certificates: set autoTLS to true, or name certificateSecret and
                            caSecret, or issuerRef, or set enabled to false"
                        - rule: "!has(self.certificateSecret) || has(self.caSecret)"
                          message: "security.tls.certificateSecret needs caSecret beside it: without the authority nobody can check the
                            certificates"
                        - rule: (!has(self.enabled) || self.enabled) || !((has(self.clientTLSEnabled) && self.clientTLSEnabled) ||
                            (has(self.peerTLSEnabled) && self.peerTLSEnabled))
                          message: "security.tls.enabled is false while clientTLSEnabled or peerTLSEnabled is true: set enabled to true,
                            or remove the other two"
                        - rule: "!(!has(self.enabled) || self.enabled) || !has(self.clientTLSEnabled) || self.clientTLSEnabled ||
                            !has(self.peerTLSEnabled) || self.peerTLSEnabled"
                          message: "security.tls.enabled is true while clientTLSEnabled and peerTLSEnabled are both false: set one of
                            them to true, or enabled to false"
                        - rule: "!has(self.issuerRef) || (has(self.issuerRef.group) && self.issuerRef.group != 'cert-manager.io') ||
                            !has(self.issuerRef.kind) || self.issuerRef.kind in ['Issuer', 'ClusterIssuer']"
                          message: "security.tls.issuerRef.kind must be Issuer or ClusterIssuer, which are all that cert-manager has:
                            correct it, or name in issuerRef.group the API group that has this kind"
                        - rule: "!has(self.extraSANs) || self.extraSANs.all(name,
                            name.matches('^((\\\\*\\\\.)?([a-zA-Z0-9]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?\\\\.)*[\
                            a-zA-Z]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?|((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[\
                            0-9])\\\\.){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])|(([0-9a-fA-F]{1,4}:){\
                            7}[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,6}(:[0-9a-fA-F]{1,4}){1,1}|([0-9a-fA-F]{\
                            1,4}:){1,5}(:[0-9a-fA-F]{1,4}){1,2}|([0-9a-fA-F]{1,4}:){1,4}(:[0-9a-fA-F]{1,4}){1\
                            ,3}|([0-9a-fA-F]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}|([0-9a-fA-F]{1,4}:){1,2}(:[0\
                            -9a-fA-F]{1,4}){1,5}|([0-9a-fA-F]{1,4}:){1,1}(:[0-9a-fA-F]{1,4}){1,6}|([0-9a-fA-F\
                            ]{1,4}:){1,7}:|:((:[0-9a-fA-F]{1,4}){1,7}|:)))$'))"
                          message: "security.tls.extraSANs must hold DNS names such as etcd.example.com or *.example.com, and IP
                            addresses such as 192.0.2.7 or 2001:db8::7, without port or scheme: correct them"
                        - rule: "!has(self.extraSANs) || self.extraSANs.size() == 0 || !has(self.certificateSecret)"
                          message: "security.tls.extraSANs is about certificates that are issued here, and certificateSecret has one
                            that is finished: have it issued with those names, and remove extraSANs"
                        - rule: "!has(self.rotationPeriod) || (!has(self.certificateSecret) && (!has(self.autoRotate) ||
                            self.autoRotate))"
                          message: "security.tls.rotationPeriod is about certificates that are issued here: remove it, or remove
                            certificateSecret (its content is taken up whenever it changes) and set autoRotate
                            to true"
                    auth:
                      description: "etcd's own authentication: whom it knows, and what each of them may do."
                      type: object
                      properties:
                        enabled:
                          description: "Whether etcd asks clients who they are. From then on what `users` and `roles` say is kept up:
                            whatever was changed of them by hand is changed back within a minute. Users and
                            roles stay when it is turned off."
                          type: boolean
                          default: false
                        unmanaged:
                          description: "What becomes of users and roles that are not listed here, whoever made them: `Remove` removes
                            them within a minute, `Keep` leaves them to others."
                          type: string
                          enum:
                            - Remove
                            - Keep
                          default: Remove
                        rootPasswordSecret:
                          description: Secret with the key `password` for etcd's root user; when absent, one is made up and kept in
                            Secret `NAME-root`.
                          type: object
                          required:
                            - name
                          properties:
                            name:
                              description: Name of the object.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                        users:
                          description: Users beside root.
                          type: array
                          items:
                            description: One user of etcd.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: Name, which is also the common name of the user's client certificate.
                                type: string
                                minLength: 1
                                maxLength: 64
                              passwordSecret:
                                description: "Secret with the key `password`: up to 72 bytes, taken as they are. Without it the user has no
                                  password, and authenticates by certificate alone: the operator issues it and
                                  keeps it in Secret `NAME-user-USER-tls`."
                                type: object
                                required:
                                  - name
                                properties:
                                  name:
                                    description: Name of the object.
                                    type: string
                                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                    maxLength: 253
                              roles:
                                description: "Roles the user has: those of `roles`, and etcd's own `root`."
                                type: array
                                items:
                                  description: Name of a role of etcd.
                                  type: string
                                  minLength: 1
                                  maxLength: 64
                                x-kubernetes-list-type: set
                                maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          maxItems: 64
                        roles:
                          description: Roles that users have.
                          type: array
                          items:
                            description: One role of etcd.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: Name of the role.
                                type: string
                                minLength: 1
                                maxLength: 64
                              permissions:
                                description: What the role may do.
                                type: array
                                items:
                                  description: What a role may do with one range of keys.
                                  type: object
                                  required:
                                    - access
                                    - key
                                  properties:
                                    access:
                                      description: Read, write, or both.
                                      type: string
                                      enum:
                                        - Read
                                        - Write
                                        - ReadWrite
                                    key:
                                      description: The key, or the prefix; empty only for a prefix, and then all keys are meant.
                                      type: string
                                      maxLength: 1024
                                    prefix:
                                      description: Whether all keys with this prefix are meant.
                                      type: boolean
                                      default: false
                                x-kubernetes-list-type: atomic
                                maxItems: 64
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          maxItems: 64
                      x-kubernetes-validations:
                        - rule: "!has(self.users) || self.users.all(user, user.name != 'root')"
                          message: "security.auth.users must not name root: it always exists, and rootPasswordSecret is its password"
                        - rule: "!has(self.users) || self.users.all(user, user.name != 'quorate-operator')"
                          message: "security.auth.users must not name quorate-operator: a certificate of that name opens the agents’
                            pages; choose another name"
                        - rule: "!has(self.roles) || self.roles.all(role, role.name != 'root')"
                          message: "security.auth.roles must not define root: etcd has that role, which may do everything; give it to
                            users as it is, or choose another name"
                        - rule: "!has(self.users) || self.users.all(user, !has(user.roles) || user.roles.all(wanted, wanted == 'root' ||
                            (has(self.roles) && self.roles.exists(role, role.name == wanted))))"
                          message: security.auth.users must only have roles that security.auth.roles defines, or root; add the role
                            there
                        - rule: "!has(self.roles) || self.roles.all(role, !has(role.permissions) || role.permissions.all(each, each.key
                            != '' || (has(each.prefix) && each.prefix)))"
                          message: "security.auth.roles must name a key in each permission: there is none of an empty name; for all keys
                            set prefix to true"
                    networkPolicy:
                      description: "Renders NetworkPolicies: peers only among members, agents only from members and operator."
                      type: boolean
                      default: false
                  x-kubernetes-validations:
                    - rule: "!(has(self.auth) && has(self.auth.enabled)) || !self.auth.enabled || (has(self.tls) &&
                        (!has(self.tls.enabled) || self.tls.enabled) && (!has(self.tls.clientTLSEnabled) ||
                        self.tls.clientTLSEnabled))"
                      message: "security.auth.enabled needs TLS for clients: passwords would cross the network in the clear, and
                        agents prove by certificate that they are root; set security.tls (autoTLS: true makes
                        all certificates), or auth.enabled to false"
                resources:
                  description: "Compute resources of the etcd containers, just as they are given: what is left out beside a
                    request or a limit is not set, such as the limit of the CPU. When absent: requests of 100m
                    and 128Mi, limits of 1000m and 1Gi."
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
                agent:
                  description: The agents that run beside etcd.
                  type: object
                  properties:
                    resources:
                      description: "Compute resources of the agents' containers, and of the one that prepares the Pod where sidecars
                        are ordinary containers; just as they are given. When absent: requests of 20m and
                        96Mi, a limit of 192Mi, and one of 500m where `resources` limits the CPU of etcd."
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
                          message: "agent.resources.requests.cpu must not be more than agent.resources.limits.cpu, or no Pod can be
                            made: raise the limit or lower the request"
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
                          message: "agent.resources.requests.memory must not be more than agent.resources.limits.memory, or no Pod can
                            be made: raise the limit or lower the request"
                etcd:
                  description: How etcd itself is tuned.
                  type: object
                  properties:
                    quotaBackendBytes:
                      description: "Size of the database at which etcd refuses writes, such as `4Gi`. The volume has to hold it
                        twice, and etcd's log; etcd advises against more than 8Gi. When absent: 2Gi, or what
                        the volume holds."
                      anyOf:
                        - type: integer
                        - type: string
                      pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                      x-kubernetes-int-or-string: true
                    autoCompactionMode:
                      description: "How history is compacted by itself. When absent: periodic."
                      type: string
                      enum:
                        - periodic
                        - revision
                    autoCompactionRetention:
                      description: "How much history stays: a duration such as `30m` for `periodic`, a number for `revision`. All of
                        it when absent."
                      type: string
                      maxLength: 32
                    corruptionChecks:
                      description: "When the data of members is compared. `Always`: after each compaction, whenever a member starts,
                        and after a change of the voters or the leader, except for starts that defragment a
                        large database. Only the first holds no client up, so `AfterCompaction` is for
                        databases of gigabytes that are compacted regularly. When absent: Always."
                      type: string
                      enum:
                        - Always
                        - AfterCompaction
                    snapshotCount:
                      description: "Committed entries between two snapshots of the raft log. When absent: 100000 in etcd 3.5, 10000
                        since 3.6."
                      type: integer
                      format: int64
                      minimum: 1
                    heartbeatIntervalMs:
                      description: "Milliseconds between two heartbeats of the leader. When absent: 100."
                      type: integer
                      format: int32
                      minimum: 10
                      maximum: 5000
                    electionTimeoutMs:
                      description: "Milliseconds without a heartbeat until a follower stands for election; at least five heartbeats.
                        When absent: 1000."
                      type: integer
                      format: int32
                      minimum: 50
                      maximum: 50000
                    extraArgs:
                      description: Further options by etcd's own names, such as `max-request-bytes`. What the agent owns is refused
                        by name.
                      type: object
                      additionalProperties:
                        description: The value of an option, as on etcd's command line.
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
                          message: "etcd.extraArgs may hold only auth-token, auth-token-ttl, backend-batch-interval,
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
                            watch-progress-notify-interval; everything else is set by the agent, is a field of
                            its own, or is unknown to etcd: remove it"
                        - rule: self.all(name, !(name in ['enable-distributed-tracing', 'enable-grpc-gateway', 'enable-pprof',
                            'memory-mlock']) || self[name].matches('^(true|false)$'))
                          message: "etcd.extraArgs: each of enable-distributed-tracing, enable-grpc-gateway, enable-pprof, memory-mlock
                            is true or false; correct the value"
                        - rule: self.all(name, !(name in ['auth-token-ttl', 'backend-batch-limit', 'bcrypt-cost',
                            'bootstrap-defrag-threshold-megabytes', 'compaction-batch-limit',
                            'distributed-tracing-sampling-rate', 'max-concurrent-streams',
                            'max-request-bytes', 'max-snapshots', 'max-txn-ops', 'max-wals',
                            'snapshot-catchup-entries']) || self[name].matches('^[0-9]{1,15}$'))
                          message: "etcd.extraArgs: each of auth-token-ttl, backend-batch-limit, bcrypt-cost,
                            bootstrap-defrag-threshold-megabytes, compaction-batch-limit,
                            distributed-tracing-sampling-rate, max-concurrent-streams, max-request-bytes,
                            max-snapshots, max-txn-ops, max-wals, snapshot-catchup-entries is a whole number;
                            correct the value"
                        - rule: self.all(name, !(name in ['backend-batch-interval', 'compact-hash-check-time',
                            'compaction-sleep-interval', 'corrupt-check-time', 'downgrade-check-time',
                            'grpc-keepalive-interval', 'grpc-keepalive-min-time', 'grpc-keepalive-timeout',
                            'warning-apply-duration', 'warning-unary-request-duration',
                            'watch-progress-notify-interval']) ||
                            self[name].matches('^([0-9]{1,9}(\\.[0-9]{1,9})?(ns|us|ms)|[0-9]{1,6}(\\.[0-9]{1,9})?s|[0-9]{1,4}(\\.[0-9]{1,9})?m|[0-9]{1,3}(\\.[0-9]{1,9})?h){1,2}$'))
                          message: "etcd.extraArgs: each of backend-batch-interval, compact-hash-check-time, compaction-sleep-interval,
                            corrupt-check-time, downgrade-check-time, grpc-keepalive-interval,
                            grpc-keepalive-min-time, grpc-keepalive-timeout, warning-apply-duration,
                            warning-unary-request-duration, watch-progress-notify-interval is a duration such
                            as 500ms or 1m30s; correct the value"
                        - rule: self.all(name, !(name in ['auth-token', 'backend-bbolt-freelist-type', 'cors',
                            'distributed-tracing-address', 'distributed-tracing-instance-id',
                            'distributed-tracing-service-name', 'host-whitelist', 'log-format', 'log-level',
                            'metrics', 'tls-max-version', 'tls-min-version']) || self[name].matches('^[
                            -~]{1,1000}$'))
                          message: "etcd.extraArgs: each of auth-token, backend-bbolt-freelist-type, cors, distributed-tracing-address,
                            distributed-tracing-instance-id, distributed-tracing-service-name, host-whitelist,
                            log-format, log-level, metrics, tls-max-version, tls-min-version is a text of one
                            line; correct the value"
                        - rule: self.all(name, !(name in ['cipher-suites']) || self[name].matches('^[ -~]{1,1000}$'))
                          message: "etcd.extraArgs: each of cipher-suites is a list with commas; correct the value"
                        - rule: (!('backend-bbolt-freelist-type' in self) || self['backend-bbolt-freelist-type'] in ['array', 'map']) &&
                            (!('log-format' in self) || self['log-format'] in ['json', 'console']) &&
                            (!('log-level' in self) || self['log-level'] in ['debug', 'info', 'warn', 'error',
                            'panic', 'fatal']) && (!('metrics' in self) || self['metrics'] in ['basic',
                            'extensive']) && (!('tls-max-version' in self) || self['tls-max-version'] in
                            ['TLS1.2', 'TLS1.3']) && (!('tls-min-version' in self) || self['tls-min-version']
                            in ['TLS1.2', 'TLS1.3'])
                          message: "etcd.extraArgs: backend-bbolt-freelist-type is one of array, map; log-format is one of json,
                            console; log-level is one of debug, info, warn, error, panic, fatal; metrics is
                            one of basic, extensive; tls-max-version is one of TLS1.2, TLS1.3; tls-min-version
                            is one of TLS1.2, TLS1.3; correct the value"
                  x-kubernetes-validations:
                    - rule: "(has(self.electionTimeoutMs) ? self.electionTimeoutMs : 1000) >= 5 * (has(self.heartbeatIntervalMs) ?
                        self.heartbeatIntervalMs : 100)"
                      message: "etcd.electionTimeoutMs must be at least five times etcd.heartbeatIntervalMs (defaults 1000 and 100),
                        or etcd does not start: raise the one or lower the other"
                    - rule: "(has(self.quotaBackendBytes) ? (type(self.quotaBackendBytes) == int ? double(self.quotaBackendBytes) :
                        double(self.quotaBackendBytes.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9,
                        'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0,
                        'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
                        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi':
                        1125899906842624.0, 'Ei':
                        1152921504606847000.0}[self.quotaBackendBytes.find('[a-zA-Z]*$')]) >= 1048576.0 :
                        true)"
                      message: etcd.quotaBackendBytes must be at least 1Mi; leave it out for what the volume holds, up to 2Gi
                    - rule: "!has(self.autoCompactionMode) || has(self.autoCompactionRetention)"
                      message: "etcd.autoCompactionMode does nothing by itself: say in etcd.autoCompactionRetention how much history
                        stays"
                    - rule: "!has(self.autoCompactionRetention) || (has(self.autoCompactionMode) && self.autoCompactionMode ==
                        'revision' ? self.autoCompactionRetention.matches('^[0-9]{1,15}$') :
                        self.autoCompactionRetention.matches('^([0-9]{1,6}|([0-9]{1,6}(s|m|h)){1,3})$'))"
                      message: etcd.autoCompactionRetention must be a number of revisions for the mode revision, such as 10000, and
                        a duration or hours for periodic, such as 30m or 1
                podTemplate:
                  description: What the members' Pods get beside what the operator sets.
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
                          x-kubernetes-validations:
                            - rule: self.all(name, !name.startsWith('etcd.etcd.io/') && !(name in ['app.kubernetes.io/name',
                                'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                'app.kubernetes.io/managed-by', 'app.kubernetes.io/version']))
                              message: "podTemplate.metadata.labels must not set etcd.etcd.io/* or app.kubernetes.io/name,
                                app.kubernetes.io/instance, app.kubernetes.io/component,
                                app.kubernetes.io/managed-by, app.kubernetes.io/version, by which the operator
                                finds its objects: remove them"
                        annotations:
                          description: Added as they are.
                          type: object
                          additionalProperties:
                            type: string
                    nodeSelector:
                      description: Nodes the Pods may run on.
                      type: object
                      additionalProperties:
                        description: The value of a label.
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                    affinity:
                      description: "Affinity of the Pods. When absent: apart from each other by node, if possible."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      description: Taints the Pods tolerate.
                      type: array
                      items:
                        description: A Kubernetes object that is handed on unchanged.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: atomic
                      maxItems: 64
                    topologySpreadConstraints:
                      description: "How the Pods are spread. When absent: over zones, if possible."
                      type: array
                      items:
                        description: A Kubernetes object that is handed on unchanged.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: atomic
                      maxItems: 16
                    priorityClassName:
                      description: PriorityClass of the Pods.
                      type: string
                      maxLength: 253
                    imagePullSecrets:
                      description: Secrets to pull images with.
                      type: array
                      items:
                        description: Names another object in the same namespace.
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            description: Name of the object.
                            type: string
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            maxLength: 253
                      x-kubernetes-list-type: atomic
                      maxItems: 16
                    securityContext:
                      description: "Security context of the Pods, laid over the assumed one. When absent: what Pod Security's
                        `restricted` wants."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    terminationGracePeriodSeconds:
                      description: Seconds a Pod has to stop; half of them may be spent on leaving.
                      type: integer
                      default: 60
                      format: int64
                      minimum: 20
                      maximum: 3600
                    env:
                      description: Environment of the etcd containers; `ETCD_*` is refused, since `etcd` above is the place for
                        options.
                      type: array
                      items:
                        description: One variable of a container's environment.
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            description: Its name.
                            type: string
                            minLength: 1
                            maxLength: 253
                          value:
                            description: Its value.
                            type: string
                          valueFrom:
                            description: Where its value comes from, as Kubernetes has it.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      maxItems: 64
                      x-kubernetes-validations:
                        - rule: self.all(variable, !variable.name.startsWith('ETCD_'))
                          message: "podTemplate.env must not set ETCD_*, which etcd ignores when it has a configuration file: use the
                            fields of etcd, or etcd.extraArgs"
                    spec:
                      description: "A piece of a Pod's spec, merged into that of the Pods as `kubectl patch` does it: lists by their
                        keys, such as the names of containers, volumes and variables. The containers are
                        `etcd` and `agent`. `$patch: delete` removes, and `$patch: replace` keeps nothing of
                        what was there; `null` removes, too, but `kubectl apply` drops it without
                        `--server-side`. What keeps the data safe is refused by name. Jobs of backups and
                        restores take from it where, and as which user, Pods run."
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                jobPodTemplate:
                  description: "Settings for the Pods of all Jobs of this cluster: backups, archives, restore tests, restores
                    and defragmentation."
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
                clientService:
                  description: The Service that clients use.
                  type: object
                  properties:
                    type:
                      description: Type of the Service.
                      type: string
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                      default: ClusterIP
                    annotations:
                      description: Annotations of the Service.
                      type: object
                      additionalProperties:
                        type: string
                    loadBalancerClass:
                      description: "Which implementation makes the load balancer. When absent: the default of the Kubernetes
                        cluster."
                      type: string
                      minLength: 1
                      maxLength: 317
                    loadBalancerSourceRanges:
                      description: "Networks whose clients the load balancer lets in, such as `10.0.0.0/8`. When absent: all."
                      type: array
                      items:
                        description: A network in CIDR notation.
                        type: string
                        maxLength: 64
                      x-kubernetes-list-type: atomic
                      maxItems: 64
                    nodePort:
                      description: "The port on every node. When absent: one that Kubernetes picks."
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 65535
                  x-kubernetes-validations:
                    - rule: "!has(self.nodePort) || (has(self.type) && self.type != 'ClusterIP')"
                      message: "clientService.nodePort needs a Service with ports on nodes: set clientService.type to NodePort or
                        LoadBalancer, or remove nodePort"
                    - rule: "!(has(self.loadBalancerClass) || (has(self.loadBalancerSourceRanges) &&
                        self.loadBalancerSourceRanges.size() > 0)) || (has(self.type) && self.type ==
                        'LoadBalancer')"
                      message: "clientService.loadBalancerClass and loadBalancerSourceRanges do nothing without a load balancer: set
                        clientService.type to LoadBalancer, or remove them"
                    - rule: "!has(self.loadBalancerClass) ||
                        self.loadBalancerClass.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\\\\/)?[A-Za-z0-9]([-\
                        A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')"
                      message: "clientService.loadBalancerClass must look like the name of a label, such as service.k8s.aws/nlb:
                        correct it"
                    - rule: "!has(self.loadBalancerSourceRanges) || self.loadBalancerSourceRanges.all(range,
                        range.matches('^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\\\.){3}(25[0-5]|2[0-\
                        4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\\\/(3[0-2]|[12]?[0-9])|(([0-9a-fA-F]{1,4}:){7}[0-9a\
                        -fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,6}(:[0-9a-fA-F]{1,4}){1,1}|([0-9a-fA-F]{1,4}:){1,5}\
                        (:[0-9a-fA-F]{1,4}){1,2}|([0-9a-fA-F]{1,4}:){1,4}(:[0-9a-fA-F]{1,4}){1,3}|([0-9a-fA-F\
                        ]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}|([0-9a-fA-F]{1,4}:){1,2}(:[0-9a-fA-F]{1,4}){1,5\
                        }|([0-9a-fA-F]{1,4}:){1,1}(:[0-9a-fA-F]{1,4}){1,6}|([0-9a-fA-F]{1,4}:){1,7}:|:((:[0-9\
                        a-fA-F]{1,4}){1,7}|:))\\\\/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))$'))"
                      message: clientService.loadBalancerSourceRanges must hold networks such as 10.0.0.0/8 or 2001:db8::/32; for
                        one address add /32, or /128 for IPv6
                    - rule: "self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || (has(self.loadBalancerClass) ?
                        has(oldSelf.loadBalancerClass) && self.loadBalancerClass == oldSelf.loadBalancerClass
                        : !(has(oldSelf.loadBalancerClass)))"
                      message: "clientService.loadBalancerClass of a load balancer that exists cannot change: set clientService.type
                        to ClusterIP first, then to LoadBalancer with the other class"
                ipFamilies:
                  description: "IP families of the Services of the cluster. The first one of a Service that has an address
                    cannot change: delete the Service `NAME-client`, which is then made anew. When absent:
                    that of the Kubernetes cluster."
                  type: array
                  items:
                    type: string
                    enum:
                      - IPv4
                      - IPv6
                  x-kubernetes-list-type: atomic
                  maxItems: 2
                ipFamilyPolicy:
                  description: "Whether those Services have one family or both. When absent: SingleStack, or RequireDualStack
                    where `ipFamilies` names both."
                  type: string
                  enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                maintenance:
                  description: Regular upkeep.
                  type: object
                  properties:
                    defrag:
                      description: Gives back space that compaction freed.
                      type: object
                      properties:
                        schedule:
                          description: "When, as a cron line of five fields in UTC, or a word such as `@weekly`. When absent: only when
                            etcd has run out of space."
                          type: string
                          maxLength: 128
                          x-kubernetes-validations:
                            - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                                +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                                +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                              message: 'maintenance.defrag.schedule must have five fields (minute, hour, day of month, month, day of week)
                                such as "0 2 * * *", or be a word such as @daily, or an interval of at least a
                                minute such as "@every 6h": if it has a field for seconds or years, remove
                                that field'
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
                              message: "maintenance.defrag.schedule has a value that cron does not know: use 0-59 for minutes, 0-23 for
                                hours, 1-31 for days, 1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for
                                weekdays; L, W and # are not supported"
                            - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                                +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                              message: "maintenance.defrag.schedule names a day that its month never has, so it would never run: choose
                                another day, or set suspend to true to pause a schedule"
                            - rule: self.findAll('=[^ ]+', 1).all(zone, zone.matches('^=[A-Z][A-Za-z0-9+_/-]*$') && zone != '=Local' &&
                                timestamp('2020-01-01T00:00:00Z').getHours(zone.substring(1)) >= 0)
                              message: "CRON_TZ in maintenance.defrag.schedule must be an IANA time zone with its exact capitalisation, such
                                as Europe/Berlin, Asia/Shanghai or UTC; offsets such as UTC+8 and
                                abbreviations such as CEST are not zones: correct it"
                        freeRatio:
                          description: Share of a database that must be free before it is worth the stand-still.
                          type: number
                          default: 0.3
                          minimum: 0.01
                          maximum: 0.99
                backupBeforeDelete:
                  description: Makes a last backup before the cluster is deleted, for up to 15 minutes.
                  type: object
                  required:
                    - backupName
                  properties:
                    backupName:
                      description: "Name of an EtcdBackup in the same namespace: it is stored where, and as, that one stores its
                        own."
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                recovery:
                  description: The one explicit way out of a lost quorum. Nothing else ever recovers by itself.
                  type: object
                  required:
                    - generation
                    - from
                  properties:
                    generation:
                      description: One more than `status.generation`; anything else does nothing. It only grows.
                      type: integer
                      format: int32
                      minimum: 2
                    attempt:
                      description: "A recovery runs at most once. Raise this number to try again after a recovery failed or was
                        cancelled; `status.quorumLoss.nextRecovery` has the values to use. When absent: 1."
                      type: integer
                      format: int32
                      minimum: 1
                    from:
                      description: "Where the new generation's data comes from: a member that is left, a backup, or a point in time
                        of a `continuous` one. `Snapshot` is another word for `Backup`."
                      type: string
                      enum:
                        - Survivor
                        - Backup
                        - PointInTime
                        - Snapshot
                    survivor:
                      description: "The member whose data counts, such as `demo-2`. When absent: the one with the newest log."
                      type: string
                      maxLength: 63
                    backupName:
                      description: "Name of the EtcdBackup. When absent: one that backs up this cluster regularly."
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                    pointInTime:
                      description: The state of this moment, where every change was stored.
                      type: object
                      properties:
                        time:
                          description: At this time or before.
                          type: string
                          format: date-time
                        revision:
                          description: At this revision or before.
                          type: integer
                          format: int64
                          minimum: 1
                    history:
                      description: Selects a history if the store has several that fit.
                      type: string
                      maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.generation >= oldSelf.generation
                      message: "recovery.generation can only grow: a smaller number was already used up; to correct one that was too
                        high, remove recovery, then set it anew"
                pause:
                  description: "Leaves everything as it is until false again: the operator only observes."
                  type: boolean
                  default: false
              default: {}
              x-kubernetes-validations:
                - rule: "!has(self.image) || !has(self.repository) || self.repository == 'quay.io/coreos/etcd'"
                  message: "image is a whole reference, and repository is a part of one: remove either"
                - rule: "!has(self.image) || !self.image.matches(':v?3\\\\.[0-9]+\\\\.[0-9]+([-_.@][^/]*)?$') ||
                    self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+([-_.@][^/]*)?$').find('3\\\\.[0-9]+\\\\.[0-9]\
                    +') == (has(self.version) ? self.version : '3.6.16').find('3\\\\.[0-9]+\\\\.[0-9]+')"
                  message: "version (the newest 3.6 when absent) must say which etcd is in image, whose tag names another one:
                    agents go by it; correct version or image"
                - rule: "!(has(self.storage) && has(self.storage.medium) && self.storage.medium == 'Ephemeral' &&
                    has(self.agent) && has(self.agent.resources) && has(self.agent.resources.limits) &&
                    'ephemeral-storage' in self.agent.resources.limits) || (has(self.resources) &&
                    has(self.resources.limits) && 'ephemeral-storage' in self.resources.limits)"
                  message: "agent.resources.limits.ephemeral-storage alone would be the limit of the whole Pod, the data of
                    storage.medium Ephemeral included: set resources.limits.ephemeral-storage, too, or remove
                    it"
                - rule: "!(has(self.size) && self.size == 0 && has(self.storage) && has(self.storage.medium) &&
                    self.storage.medium == 'Ephemeral')"
                  message: "size 0 would lose all data with storage.medium Ephemeral, which lives as long as the Pods: keep at
                    least 1 member, or delete the cluster"
                - rule: "!has(self.ipFamilies) || self.ipFamilies.size() < 2 || (self.ipFamilies[0] != self.ipFamilies[1] &&
                    (!has(self.ipFamilyPolicy) || self.ipFamilyPolicy != 'SingleStack'))"
                  message: "ipFamilies with two entries means IPv4 and IPv6 at once, each named once, and no ipFamilyPolicy
                    SingleStack: keep one family, or set the policy to PreferDualStack or RequireDualStack"
                - rule: "!has(self.version) || !self.version.matches('^v?3\\\\.5\\\\.') || !(has(self.etcd) &&
                    has(self.etcd.extraArgs)) || ['log-format', 'warning-unary-request-duration'].all(name,
                    !(name in self.etcd.extraArgs))"
                  message: "etcd 3.5 does not read log-format and warning-unary-request-duration from its configuration: remove
                    them from etcd.extraArgs, or upgrade first"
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
                  message: "etcd.quotaBackendBytes is too large for storage.size (10Gi when absent), which has to hold the
                    database twice and its log: leave the quota out to have what fits, or make storage.size
                    2.3 times the quota and 436Mi more, such as 5Gi for 2Gi and 19Gi for 8Gi"
            status:
              description: What the cluster is.
              type: object
              properties:
                phase:
                  description: Where the cluster stands, derived anew in each reconcile.
                  type: string
                  enum:
                    - Creating
                    - Running
                    - Scaling
                    - Upgrading
                    - Recovering
                    - Restoring
                    - Failed
                    - Deleting
                    - Stopped
                size:
                  description: Size that was asked for.
                  type: integer
                  format: int32
                currentReplicas:
                  description: Pods that exist.
                  type: integer
                  format: int32
                readyReplicas:
                  description: Members that serve clients.
                  type: integer
                  format: int32
                leaderID:
                  description: Member ID of the leader, in hexadecimal.
                  type: string
                leader:
                  description: Name of the leader's Pod.
                  type: string
                clusterID:
                  description: etcd's cluster ID, in hexadecimal.
                  type: string
                clientEndpoints:
                  description: Where clients connect.
                  type: array
                  items:
                    type: string
                  x-kubernetes-list-type: atomic
                members:
                  description: The members, by what they and the leader say.
                  type: array
                  items:
                    description: One member, as last heard of.
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        description: Name of the Pod and of the member.
                        type: string
                      id:
                        description: Member ID in hexadecimal; empty before it is registered.
                        type: string
                      peerURL:
                        description: The URL other members use.
                        type: string
                      clientURL:
                        description: The URL clients use.
                        type: string
                      role:
                        description: What the member is to the cluster.
                        type: string
                        enum:
                          - Leader
                          - Voter
                          - Learner
                          - Unstarted
                      ready:
                        description: Whether it serves clients.
                        type: boolean
                      version:
                        description: etcd's version.
                        type: string
                      dbSizeBytes:
                        description: Size of its database in bytes.
                        type: integer
                        format: int64
                      raftIndex:
                        description: Its raft index.
                        type: string
                      lagEntries:
                        description: Raft entries it is behind the leader.
                        type: integer
                        format: int64
                      reason:
                        description: Why its agent does what it does, in one word.
                        type: string
                      message:
                        description: Why its agent does what it does, in a sentence.
                        type: string
                      observedAt:
                        description: When it was last heard of.
                        type: string
                        format: date-time
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                conditions:
                  description: "What holds and what does not: Available, Ready, Progressing, Degraded, QuorumLost, TLSReady,
                    AuthReady, BackupReady, UpgradeBlocked, DataLost."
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
                quorumLoss:
                  description: Details of a lost quorum. Present while the condition QuorumLost is `True` or `Unknown`.
                  type: object
                  required:
                    - cause
                  properties:
                    cause:
                      description: Why the quorum is lost.
                      type: string
                      enum:
                        - MembersUnreachable
                        - VolumesLost
                        - VolumesRolledBack
                        - ScaledDown
                        - DataCopied
                    lostMembers:
                      description: Voting members that do not respond or have no data.
                      type: array
                      items:
                        description: A voting member that cannot contribute to a quorum.
                        type: object
                        required:
                          - name
                          - message
                        properties:
                          name:
                            description: Name of the Pod and of the member.
                            type: string
                          message:
                            description: Why the member is lost.
                            type: string
                          node:
                            description: The node of its Pod.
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
                            description: Name of the Pod and of the member.
                            type: string
                          raftTerm:
                            description: The term of the last entry in its raft log.
                            type: string
                          raftIndex:
                            description: The index of the last entry in its raft log.
                            type: string
                          rolledBackFrom:
                            description: The index that it had applied, if its volume was rolled back.
                            type: string
                          error:
                            description: Why its raft log cannot be read.
                            type: string
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    canRecoverFromSurvivor:
                      description: "Whether a recovery with `from: Survivor` is possible."
                      type: boolean
                    restore:
                      description: Name of the EtcdRestore of a recovery that is running or about to start.
                      type: string
                    nextRecovery:
                      description: The values of `spec.recovery` that start a recovery. Absent while a recovery is running.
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
                message:
                  description: The message of the worst condition, for one line of `kubectl get -o wide`.
                  type: string
                version:
                  description: The lowest version any member runs.
                  type: string
                targetVersion:
                  description: The version being rolled out.
                  type: string
                generation:
                  description: "Incarnation of the data: 1, and one more for each restore or declared recovery."
                  type: integer
                  format: int32
                selector:
                  description: Label selector of the members' Pods, for the scale subresource.
                  type: string
                lastBackupTime:
                  description: When a backup last completed.
                  type: string
                  format: date-time
                lastUpdateTime:
                  description: When this status last changed.
                  type: string
                  format: date-time
                observedGeneration:
                  description: The generation of the object this status is about.
                  type: integer
                  format: int64
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 52
              message: "the name of an EtcdCluster has at most 52 characters, since Kubernetes appends to it in labels:
                choose a shorter one"
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: "the name of an EtcdCluster begins with a letter and has only lower-case letters, digits and hyphens,
                since Services are named after it: choose such a name"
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
              message: "storage.size must be at least 512Mi: the log of an etcd takes 192 MB whatever it stores, and the
                same again where a member joins anew"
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
              message: "etcd.quotaBackendBytes is too large for storage.size (10Gi when absent), which has to hold the
                database twice and its log: leave the quota out to have what fits, or make storage.size 2.3
                times the quota and 436Mi more, such as 5Gi for 2Gi and 19Gi for 8Gi"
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
              message: "resources.limits.ephemeral-storage counts the data of storage.medium Ephemeral, too, and Kubernetes
                evicts the Pod beyond it: make it storage.size and 4Gi, or remove it"
            - rule: "!(has(oldSelf.status) && (has(oldSelf.status.clusterID) || has(oldSelf.status.generation) &&
                oldSelf.status.generation > 1)) || ((has(self.spec.storage) && has(self.spec.storage.size) ?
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
              message: "storage.size can only grow, since volumes cannot shrink (10Gi is assumed when absent): keep the
                size, or restore a backup into a new cluster with smaller volumes"
            - rule: "!(has(oldSelf.status) && (has(oldSelf.status.clusterID) || has(oldSelf.status.generation) &&
                oldSelf.status.generation > 1)) || ((has(self.spec.storage) && has(self.spec.storage.medium) ?
                self.spec.storage.medium : 'Persistent') == (has(oldSelf.spec.storage) &&
                has(oldSelf.spec.storage.medium) ? oldSelf.spec.storage.medium : 'Persistent'))"
              message: "storage.medium cannot change on a living cluster: restore a backup into a new cluster that has the
                other medium"
            - rule: "!(has(oldSelf.status) && (has(oldSelf.status.clusterID) || has(oldSelf.status.generation) &&
                oldSelf.status.generation > 1)) || ((has(self.spec.storage) &&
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
              message: "storage.storageClassName cannot change once the cluster is formed, since volumes keep their class:
                restore a backup into a new cluster that names the other class"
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
              message: "storage.volumeClaimTemplate.spec cannot change but for its size: restore a backup into a new cluster
                whose volumes are as you want them"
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
          description: "Brings the data of a backup into a cluster, as a new generation. It cannot be changed, and it
            runs at most once: to repeat it, create another one under a new name."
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
              description: Which backup goes where.
              type: object
              required:
                - clusterName
              properties:
                backupName:
                  description: Name of the EtcdBackup; or use `source`.
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                backupNamespace:
                  description: Accepted for compatibility; must be the namespace of this object, since references never leave
                    it.
                  type: string
                  maxLength: 63
                source:
                  description: A backup that has no object, by where it is stored.
                  type: object
                  required:
                    - path
                    - storageType
                  properties:
                    path:
                      description: "The stored backup: as `status.storagePath` of its EtcdBackup shows it, or relative to the path
                        of the store. A folder, such as `NAMESPACE/CLUSTER/`, selects its newest backup. With
                        `pointInTime`, it must be a folder."
                      type: string
                      minLength: 1
                      maxLength: 1024
                    encryption:
                      description: How it was encrypted; absent for one that was not.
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
                            self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\\
                            ])(:[0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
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
                            self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\\
                            ])(:[0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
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
                            self.endpoint.matches('^https?:\\\\/\\\\/([A-Za-z0-9._-]+|\\\\[[0-9A-Fa-f:.]+\\\\\
                            ])(:[0-9]{1,5})?(\\\\/[^ ?#]*)?$')"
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
                        has(self.azure) == (self.storageType == 'Azure') && has(self.local) ==
                        (self.storageType == 'Local')
                      message: "storageType S3 needs s3, GCS needs gcs, Azure needs azure, Local needs local, and no other of them:
                        add the one, remove the others"
                survivor:
                  description: "Takes the data of a member that is left after the quorum was lost, in place of a backup:
                    `Newest`, or the name of a member such as `demo-2`. Only with `restoreType: Replace`."
                  type: string
                  pattern: ^(Newest|[a-z][-a-z0-9]*-[0-9])$
                  maxLength: 63
                clusterName:
                  description: Name of the EtcdCluster that is replaced, or made.
                  type: string
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                  maxLength: 52
                clusterID:
                  description: "Replaces the data only if the cluster has this ID, as `status.clusterID` of the EtcdCluster
                    shows it. Every restore changes the ID, so set this field in manifests that you keep in
                    Git. Only with `restoreType: Replace`."
                  type: string
                  pattern: ^[0-9a-fA-F]{1,16}$
                  maxLength: 16
                requireQuorumLoss:
                  description: "Fails without any change if the cluster has a quorum. `survivor` implies this. Only with
                    `restoreType: Replace`. When absent: false."
                  type: boolean
                restoreType:
                  description: "`Replace` gives an existing cluster the backup's data; `New` makes a cluster of it."
                  type: string
                  enum:
                    - Replace
                    - New
                  default: New
                clusterTemplate:
                  description: Spec of the cluster that `New` makes; every field's default when absent.
                  type: object
                  properties:
                    size:
                      description: "How many members. Odd, because an even number survives no more failures than one less. 0
                        hibernates the cluster: no Pods, all data and the whole membership kept."
                      type: integer
                      default: 3
                      format: int32
                      minimum: 0
                      maximum: 9
                      x-kubernetes-validations:
                        - rule: self == 0 || self % 2 == 1
                          message: "size must be odd (1, 3, 5, 7, 9), or 0 to hibernate: an even number survives no more failures than
                            one member less; use the next odd number"
                    version:
                      description: etcd's version, with or without a leading `v`. 3.5, 3.6 and 3.7 are supported, one minor up at a
                        time.
                      type: string
                      default: v3.6.16
                      pattern: ^v?3\.[0-9]+\.[0-9]+$
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches('^v?3\\.[567]\\.')
                          message: version must be 3.5, 3.6 or 3.7; upgrade an older cluster to 3.5 by its own means before bringing it
                            here
                    repository:
                      description: "Image repository of etcd, without a tag: `version` says which."
                      type: string
                      default: quay.io/coreos/etcd
                      pattern: ^[A-Za-z0-9][A-Za-z0-9._:/@-]*$
                      maxLength: 255
                      x-kubernetes-validations:
                        - rule: "!self.matches('@|:[^/]*$')"
                          message: "repository must not carry a tag or a digest, since version says which image is meant: remove it, and
                            set version; or use image, which takes a whole reference"
                    image:
                      description: A whole reference to an image of etcd, in place of `repository`, such as
                        `registry.example:5000/mirror/etcd@sha256:…` or one with a tag of your own. `version`
                        says what is in it.
                      type: string
                      minLength: 1
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^(([a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?|\\[[0-9a-fA-F:]+\\])(:[0-9]{1,5})?\\/)?[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*(\\/[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*)*(:[a-zA-Z0-9_][-.a-zA-Z0-9_]{0,127})?(@[a-z0-9]+:[0-9a-f]{32,128})?$')
                          message: "image must be a reference that a registry knows, such as registry.example:5000/mirror/etcd:v3.6.16
                            or one that ends with @sha256: and the digest: correct it"
                    storage:
                      description: Where members keep their data.
                      type: object
                      properties:
                        size:
                          description: "Size of each member's volume, from 512Mi on. Growing it expands the volumes; it cannot shrink
                            once the cluster is formed. For `Ephemeral` it is what etcd keeps to; the emptyDir
                            may take 4Gi more. When absent: what `volumeClaimTemplate` requests, else 10Gi."
                          anyOf:
                            - type: integer
                            - type: string
                          pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                          x-kubernetes-int-or-string: true
                        storageClassName:
                          description: "StorageClass of the volumes. It cannot change once the cluster is formed. When absent: what
                            `volumeClaimTemplate` names, else the default of the Kubernetes cluster."
                          type: string
                          maxLength: 253
                        medium:
                          description: "`Persistent` volumes survive their Pod; `Ephemeral` data lives in an emptyDir and goes with it,
                            so that a member that is rescheduled joins anew. It cannot change once the cluster
                            is formed."
                          type: string
                          enum:
                            - Persistent
                            - Ephemeral
                          default: Persistent
                        retentionPolicy:
                          description: What becomes of the volumes of members that are gone. Hibernation never deletes any.
                          type: object
                          properties:
                            whenDeleted:
                              description: When the EtcdCluster is deleted.
                              type: string
                              enum:
                                - Retain
                                - Delete
                              default: Retain
                            whenScaled:
                              description: When a member is scaled away. `Delete` deletes once all that stay are healthy voters and it is no
                                longer listed.
                              type: string
                              enum:
                                - Retain
                                - Delete
                              default: Retain
                        volumeClaimTemplate:
                          description: A whole claim template, for what `size` and `storageClassName` cannot say; those win where both
                            speak.
                          type: object
                          required:
                            - spec
                          properties:
                            metadata:
                              description: Labels and annotations of the claims.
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
                                  x-kubernetes-validations:
                                    - rule: self.all(name, !name.startsWith('etcd.etcd.io/') && !(name in ['app.kubernetes.io/name',
                                        'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                        'app.kubernetes.io/managed-by', 'app.kubernetes.io/version']))
                                      message: "storage.volumeClaimTemplate.metadata.labels must not set etcd.etcd.io/* or app.kubernetes.io/name,
                                        app.kubernetes.io/instance, app.kubernetes.io/component,
                                        app.kubernetes.io/managed-by, app.kubernetes.io/version, by which the
                                        operator finds its objects: remove them"
                                annotations:
                                  description: Added as they are.
                                  type: object
                                  additionalProperties:
                                    type: string
                            spec:
                              description: Spec of the claims. Beside the size it cannot change once the cluster is formed.
                              type: object
                              properties:
                                accessModes:
                                  description: 'How a volume may be mounted. When absent: ["ReadWriteOnce"].'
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
                                  description: "`requests.storage` is the size."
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
                                storageClassName:
                                  description: StorageClass of the volumes.
                                  type: string
                                  maxLength: 253
                                volumeMode:
                                  description: etcd needs a file system.
                                  type: string
                                  enum:
                                    - Filesystem
                                selector:
                                  description: Which existing volumes may be taken.
                                  type: object
                                  properties:
                                    matchLabels:
                                      description: Labels an object must have.
                                      type: object
                                      additionalProperties:
                                        description: The value of a label.
                                        type: string
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                        maxLength: 63
                                      maxProperties: 64
                                    matchExpressions:
                                      description: Conditions on an object's labels; all must hold.
                                      type: array
                                      items:
                                        description: One condition on an object's labels.
                                        type: object
                                        required:
                                          - key
                                          - operator
                                        properties:
                                          key:
                                            description: Name of the label.
                                            type: string
                                            maxLength: 317
                                          operator:
                                            description: What must be true of it.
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
                                  description: VolumeAttributesClass of the volumes.
                                  type: string
                                  maxLength: 253
                      x-kubernetes-validations:
                        - rule: "!has(self.medium) || self.medium != 'Ephemeral' || !(has(self.storageClassName) ||
                            has(self.volumeClaimTemplate) || has(self.retentionPolicy))"
                          message: "storage.medium Ephemeral has no claims: remove storageClassName, volumeClaimTemplate and
                            retentionPolicy, or use Persistent"
                    security:
                      description: TLS, etcd's own authentication, and who may reach the cluster.
                      type: object
                      properties:
                        tls:
                          description: "Encryption. Absent: plain text, which a condition says aloud."
                          type: object
                          properties:
                            enabled:
                              description: Whether traffic is encrypted and both ends are authenticated.
                              type: boolean
                              default: true
                            clientTLSEnabled:
                              description: "Encrypts the client side. When absent: what `enabled` says."
                              type: boolean
                            peerTLSEnabled:
                              description: "Encrypts the peer side. When absent: what `enabled` says."
                              type: boolean
                            autoTLS:
                              description: "The operator issues and renews all certificates. When absent: true unless `certificateSecret` or
                                `issuerRef` is given."
                              type: boolean
                            certificateSecret:
                              description: A Secret with `tls.crt` and `tls.key` of the members, in place of `autoTLS`; `caSecret` belongs
                                to it. The certificate is for all members and both sides, with their names
                                behind the headless Service. What is put there is taken over within a minute,
                                once members could use it.
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                            caSecret:
                              description: "A Secret with `ca.crt`: beside `certificateSecret` or `issuerRef` the authorities that signed;
                                alone, with `tls.key`, an authority that the operator issues from."
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                            issuerRef:
                              description: A cert-manager issuer that signs the members' certificates, in place of `autoTLS`.
                              type: object
                              required:
                                - name
                              properties:
                                name:
                                  description: Name of the issuer.
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  maxLength: 253
                                kind:
                                  description: "Kind of the issuer: `Issuer`, `ClusterIssuer`, or what the issuers of `group` are called."
                                  type: string
                                  default: Issuer
                                  pattern: ^[A-Z][A-Za-z0-9]*$
                                  maxLength: 63
                                group:
                                  description: API group of the issuer, for those that are not cert-manager's own.
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  maxLength: 253
                                  default: cert-manager.io
                            extraSANs:
                              description: "Further names and addresses under which clients reach the cluster: DNS names, also with `*.`
                                before them, and IPv4 and IPv6 addresses. They stand in the certificates that
                                etcd shows to clients."
                              type: array
                              items:
                                description: A name or an address in a certificate.
                                type: string
                                minLength: 1
                                maxLength: 253
                              x-kubernetes-list-type: set
                              maxItems: 64
                            autoRotate:
                              description: Renews certificates that the operator or an issuer made before they expire.
                              type: boolean
                              default: true
                            rotationPeriod:
                              description: "How often certificates are renewed, such as `720h`. When absent: two thirds of their life."
                              type: string
                              pattern: ^([0-9]+(s|m|h|d|w))+$
                              maxLength: 16
                          x-kubernetes-validations:
                            - rule: "[has(self.certificateSecret), has(self.issuerRef), (has(self.autoTLS) && self.autoTLS)].filter(source,
                                source).size() <= 1"
                              message: "security.tls must name one source of certificates: autoTLS, certificateSecret (with caSecret), or
                                issuerRef; remove the others"
                            - rule: "!(!has(self.enabled) || self.enabled) || !has(self.autoTLS) || self.autoTLS ||
                                has(self.certificateSecret) || has(self.issuerRef)"
                              message: "security.tls has no source of certificates: set autoTLS to true, or name certificateSecret and
                                caSecret, or issuerRef, or set enabled to false"
                            - rule: "!has(self.certificateSecret) || has(self.caSecret)"
                              message: "security.tls.certificateSecret needs caSecret beside it: without the authority nobody can check the
                                certificates"
                            - rule: (!has(self.enabled) || self.enabled) || !((has(self.clientTLSEnabled) && self.clientTLSEnabled) ||
                                (has(self.peerTLSEnabled) && self.peerTLSEnabled))
                              message: "security.tls.enabled is false while clientTLSEnabled or peerTLSEnabled is true: set enabled to true,
                                or remove the other two"
                            - rule: "!(!has(self.enabled) || self.enabled) || !has(self.clientTLSEnabled) || self.clientTLSEnabled ||
                                !has(self.peerTLSEnabled) || self.peerTLSEnabled"
                              message: "security.tls.enabled is true while clientTLSEnabled and peerTLSEnabled are both false: set one of
                                them to true, or enabled to false"
                            - rule: "!has(self.issuerRef) || (has(self.issuerRef.group) && self.issuerRef.group != 'cert-manager.io') ||
                                !has(self.issuerRef.kind) || self.issuerRef.kind in ['Issuer',
                                'ClusterIssuer']"
                              message: "security.tls.issuerRef.kind must be Issuer or ClusterIssuer, which are all that cert-manager has:
                                correct it, or name in issuerRef.group the API group that has this kind"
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
                              message: "security.tls.extraSANs must hold DNS names such as etcd.example.com or *.example.com, and IP
                                addresses such as 192.0.2.7 or 2001:db8::7, without port or scheme: correct
                                them"
                            - rule: "!has(self.extraSANs) || self.extraSANs.size() == 0 || !has(self.certificateSecret)"
                              message: "security.tls.extraSANs is about certificates that are issued here, and certificateSecret has one
                                that is finished: have it issued with those names, and remove extraSANs"
                            - rule: "!has(self.rotationPeriod) || (!has(self.certificateSecret) && (!has(self.autoRotate) ||
                                self.autoRotate))"
                              message: "security.tls.rotationPeriod is about certificates that are issued here: remove it, or remove
                                certificateSecret (its content is taken up whenever it changes) and set
                                autoRotate to true"
                        auth:
                          description: "etcd's own authentication: whom it knows, and what each of them may do."
                          type: object
                          properties:
                            enabled:
                              description: "Whether etcd asks clients who they are. From then on what `users` and `roles` say is kept up:
                                whatever was changed of them by hand is changed back within a minute. Users
                                and roles stay when it is turned off."
                              type: boolean
                              default: false
                            unmanaged:
                              description: "What becomes of users and roles that are not listed here, whoever made them: `Remove` removes
                                them within a minute, `Keep` leaves them to others."
                              type: string
                              enum:
                                - Remove
                                - Keep
                              default: Remove
                            rootPasswordSecret:
                              description: Secret with the key `password` for etcd's root user; when absent, one is made up and kept in
                                Secret `NAME-root`.
                              type: object
                              required:
                                - name
                              properties:
                                name:
                                  description: Name of the object.
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  maxLength: 253
                            users:
                              description: Users beside root.
                              type: array
                              items:
                                description: One user of etcd.
                                type: object
                                required:
                                  - name
                                properties:
                                  name:
                                    description: Name, which is also the common name of the user's client certificate.
                                    type: string
                                    minLength: 1
                                    maxLength: 64
                                  passwordSecret:
                                    description: "Secret with the key `password`: up to 72 bytes, taken as they are. Without it the user has no
                                      password, and authenticates by certificate alone: the operator issues it
                                      and keeps it in Secret `NAME-user-USER-tls`."
                                    type: object
                                    required:
                                      - name
                                    properties:
                                      name:
                                        description: Name of the object.
                                        type: string
                                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                        maxLength: 253
                                  roles:
                                    description: "Roles the user has: those of `roles`, and etcd's own `root`."
                                    type: array
                                    items:
                                      description: Name of a role of etcd.
                                      type: string
                                      minLength: 1
                                      maxLength: 64
                                    x-kubernetes-list-type: set
                                    maxItems: 16
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                                - name
                              maxItems: 64
                            roles:
                              description: Roles that users have.
                              type: array
                              items:
                                description: One role of etcd.
                                type: object
                                required:
                                  - name
                                properties:
                                  name:
                                    description: Name of the role.
                                    type: string
                                    minLength: 1
                                    maxLength: 64
                                  permissions:
                                    description: What the role may do.
                                    type: array
                                    items:
                                      description: What a role may do with one range of keys.
                                      type: object
                                      required:
                                        - access
                                        - key
                                      properties:
                                        access:
                                          description: Read, write, or both.
                                          type: string
                                          enum:
                                            - Read
                                            - Write
                                            - ReadWrite
                                        key:
                                          description: The key, or the prefix; empty only for a prefix, and then all keys are meant.
                                          type: string
                                          maxLength: 1024
                                        prefix:
                                          description: Whether all keys with this prefix are meant.
                                          type: boolean
                                          default: false
                                    x-kubernetes-list-type: atomic
                                    maxItems: 64
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                                - name
                              maxItems: 64
                          x-kubernetes-validations:
                            - rule: "!has(self.users) || self.users.all(user, user.name != 'root')"
                              message: "security.auth.users must not name root: it always exists, and rootPasswordSecret is its password"
                            - rule: "!has(self.users) || self.users.all(user, user.name != 'quorate-operator')"
                              message: "security.auth.users must not name quorate-operator: a certificate of that name opens the agents’
                                pages; choose another name"
                            - rule: "!has(self.roles) || self.roles.all(role, role.name != 'root')"
                              message: "security.auth.roles must not define root: etcd has that role, which may do everything; give it to
                                users as it is, or choose another name"
                            - rule: "!has(self.users) || self.users.all(user, !has(user.roles) || user.roles.all(wanted, wanted == 'root' ||
                                (has(self.roles) && self.roles.exists(role, role.name == wanted))))"
                              message: security.auth.users must only have roles that security.auth.roles defines, or root; add the role
                                there
                            - rule: "!has(self.roles) || self.roles.all(role, !has(role.permissions) || role.permissions.all(each, each.key
                                != '' || (has(each.prefix) && each.prefix)))"
                              message: "security.auth.roles must name a key in each permission: there is none of an empty name; for all keys
                                set prefix to true"
                        networkPolicy:
                          description: "Renders NetworkPolicies: peers only among members, agents only from members and operator."
                          type: boolean
                          default: false
                      x-kubernetes-validations:
                        - rule: "!(has(self.auth) && has(self.auth.enabled)) || !self.auth.enabled || (has(self.tls) &&
                            (!has(self.tls.enabled) || self.tls.enabled) && (!has(self.tls.clientTLSEnabled)
                            || self.tls.clientTLSEnabled))"
                          message: "security.auth.enabled needs TLS for clients: passwords would cross the network in the clear, and
                            agents prove by certificate that they are root; set security.tls (autoTLS: true
                            makes all certificates), or auth.enabled to false"
                    resources:
                      description: "Compute resources of the etcd containers, just as they are given: what is left out beside a
                        request or a limit is not set, such as the limit of the CPU. When absent: requests of
                        100m and 128Mi, limits of 1000m and 1Gi."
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
                          message: "resources.requests.cpu must not be more than resources.limits.cpu, or no Pod can be made: raise the
                            limit or lower the request"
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
                          message: "resources.requests.memory must not be more than resources.limits.memory, or no Pod can be made:
                            raise the limit or lower the request"
                    agent:
                      description: The agents that run beside etcd.
                      type: object
                      properties:
                        resources:
                          description: "Compute resources of the agents' containers, and of the one that prepares the Pod where sidecars
                            are ordinary containers; just as they are given. When absent: requests of 20m and
                            96Mi, a limit of 192Mi, and one of 500m where `resources` limits the CPU of etcd."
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
                              message: "agent.resources.requests.cpu must not be more than agent.resources.limits.cpu, or no Pod can be
                                made: raise the limit or lower the request"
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
                              message: "agent.resources.requests.memory must not be more than agent.resources.limits.memory, or no Pod can
                                be made: raise the limit or lower the request"
                    etcd:
                      description: How etcd itself is tuned.
                      type: object
                      properties:
                        quotaBackendBytes:
                          description: "Size of the database at which etcd refuses writes, such as `4Gi`. The volume has to hold it
                            twice, and etcd's log; etcd advises against more than 8Gi. When absent: 2Gi, or
                            what the volume holds."
                          anyOf:
                            - type: integer
                            - type: string
                          pattern: ^[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                          x-kubernetes-int-or-string: true
                        autoCompactionMode:
                          description: "How history is compacted by itself. When absent: periodic."
                          type: string
                          enum:
                            - periodic
                            - revision
                        autoCompactionRetention:
                          description: "How much history stays: a duration such as `30m` for `periodic`, a number for `revision`. All of
                            it when absent."
                          type: string
                          maxLength: 32
                        corruptionChecks:
                          description: "When the data of members is compared. `Always`: after each compaction, whenever a member starts,
                            and after a change of the voters or the leader, except for starts that defragment
                            a large database. Only the first holds no client up, so `AfterCompaction` is for
                            databases of gigabytes that are compacted regularly. When absent: Always."
                          type: string
                          enum:
                            - Always
                            - AfterCompaction
                        snapshotCount:
                          description: "Committed entries between two snapshots of the raft log. When absent: 100000 in etcd 3.5, 10000
                            since 3.6."
                          type: integer
                          format: int64
                          minimum: 1
                        heartbeatIntervalMs:
                          description: "Milliseconds between two heartbeats of the leader. When absent: 100."
                          type: integer
                          format: int32
                          minimum: 10
                          maximum: 5000
                        electionTimeoutMs:
                          description: "Milliseconds without a heartbeat until a follower stands for election; at least five heartbeats.
                            When absent: 1000."
                          type: integer
                          format: int32
                          minimum: 50
                          maximum: 50000
                        extraArgs:
                          description: Further options by etcd's own names, such as `max-request-bytes`. What the agent owns is refused
                            by name.
                          type: object
                          additionalProperties:
                            description: The value of an option, as on etcd's command line.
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
                              message: "etcd.extraArgs may hold only auth-token, auth-token-ttl, backend-batch-interval,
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
                                watch-progress-notify-interval; everything else is set by the agent, is a
                                field of its own, or is unknown to etcd: remove it"
                            - rule: self.all(name, !(name in ['enable-distributed-tracing', 'enable-grpc-gateway', 'enable-pprof',
                                'memory-mlock']) || self[name].matches('^(true|false)$'))
                              message: "etcd.extraArgs: each of enable-distributed-tracing, enable-grpc-gateway, enable-pprof, memory-mlock
                                is true or false; correct the value"
                            - rule: self.all(name, !(name in ['auth-token-ttl', 'backend-batch-limit', 'bcrypt-cost',
                                'bootstrap-defrag-threshold-megabytes', 'compaction-batch-limit',
                                'distributed-tracing-sampling-rate', 'max-concurrent-streams',
                                'max-request-bytes', 'max-snapshots', 'max-txn-ops', 'max-wals',
                                'snapshot-catchup-entries']) || self[name].matches('^[0-9]{1,15}$'))
                              message: "etcd.extraArgs: each of auth-token-ttl, backend-batch-limit, bcrypt-cost,
                                bootstrap-defrag-threshold-megabytes, compaction-batch-limit,
                                distributed-tracing-sampling-rate, max-concurrent-streams, max-request-bytes,
                                max-snapshots, max-txn-ops, max-wals, snapshot-catchup-entries is a whole
                                number; correct the value"
                            - rule: self.all(name, !(name in ['backend-batch-interval', 'compact-hash-check-time',
                                'compaction-sleep-interval', 'corrupt-check-time', 'downgrade-check-time',
                                'grpc-keepalive-interval', 'grpc-keepalive-min-time',
                                'grpc-keepalive-timeout', 'warning-apply-duration',
                                'warning-unary-request-duration', 'watch-progress-notify-interval']) ||
                                self[name].matches('^([0-9]{1,9}(\\.[0-9]{1,9})?(ns|us|ms)|[0-9]{1,6}(\\.[0-9]{1,9})?s|[0-9]{1,4}(\\.[0-9]{1,9})?m|[0-9]{1,3}(\\.[0-9]{1,9})?h){1,2}$'))
                              message: "etcd.extraArgs: each of backend-batch-interval, compact-hash-check-time, compaction-sleep-interval,
                                corrupt-check-time, downgrade-check-time, grpc-keepalive-interval,
                                grpc-keepalive-min-time, grpc-keepalive-timeout, warning-apply-duration,
                                warning-unary-request-duration, watch-progress-notify-interval is a duration
                                such as 500ms or 1m30s; correct the value"
                            - rule: self.all(name, !(name in ['auth-token', 'backend-bbolt-freelist-type', 'cors',
                                'distributed-tracing-address', 'distributed-tracing-instance-id',
                                'distributed-tracing-service-name', 'host-whitelist', 'log-format',
                                'log-level', 'metrics', 'tls-max-version', 'tls-min-version']) ||
                                self[name].matches('^[ -~]{1,1000}$'))
                              message: "etcd.extraArgs: each of auth-token, backend-bbolt-freelist-type, cors, distributed-tracing-address,
                                distributed-tracing-instance-id, distributed-tracing-service-name,
                                host-whitelist, log-format, log-level, metrics, tls-max-version,
                                tls-min-version is a text of one line; correct the value"
                            - rule: self.all(name, !(name in ['cipher-suites']) || self[name].matches('^[ -~]{1,1000}$'))
                              message: "etcd.extraArgs: each of cipher-suites is a list with commas; correct the value"
                            - rule: (!('backend-bbolt-freelist-type' in self) || self['backend-bbolt-freelist-type'] in ['array', 'map']) &&
                                (!('log-format' in self) || self['log-format'] in ['json', 'console']) &&
                                (!('log-level' in self) || self['log-level'] in ['debug', 'info', 'warn',
                                'error', 'panic', 'fatal']) && (!('metrics' in self) || self['metrics'] in
                                ['basic', 'extensive']) && (!('tls-max-version' in self) ||
                                self['tls-max-version'] in ['TLS1.2', 'TLS1.3']) && (!('tls-min-version' in
                                self) || self['tls-min-version'] in ['TLS1.2', 'TLS1.3'])
                              message: "etcd.extraArgs: backend-bbolt-freelist-type is one of array, map; log-format is one of json,
                                console; log-level is one of debug, info, warn, error, panic, fatal; metrics
                                is one of basic, extensive; tls-max-version is one of TLS1.2, TLS1.3;
                                tls-min-version is one of TLS1.2, TLS1.3; correct the value"
                      x-kubernetes-validations:
                        - rule: "(has(self.electionTimeoutMs) ? self.electionTimeoutMs : 1000) >= 5 * (has(self.heartbeatIntervalMs) ?
                            self.heartbeatIntervalMs : 100)"
                          message: "etcd.electionTimeoutMs must be at least five times etcd.heartbeatIntervalMs (defaults 1000 and 100),
                            or etcd does not start: raise the one or lower the other"
                        - rule: "(has(self.quotaBackendBytes) ? (type(self.quotaBackendBytes) == int ? double(self.quotaBackendBytes) :
                            double(self.quotaBackendBytes.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n':
                            1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
                            1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E':
                            1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
                            1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
                            1152921504606847000.0}[self.quotaBackendBytes.find('[a-zA-Z]*$')]) >= 1048576.0 :
                            true)"
                          message: etcd.quotaBackendBytes must be at least 1Mi; leave it out for what the volume holds, up to 2Gi
                        - rule: "!has(self.autoCompactionMode) || has(self.autoCompactionRetention)"
                          message: "etcd.autoCompactionMode does nothing by itself: say in etcd.autoCompactionRetention how much history
                            stays"
                        - rule: "!has(self.autoCompactionRetention) || (has(self.autoCompactionMode) && self.autoCompactionMode ==
                            'revision' ? self.autoCompactionRetention.matches('^[0-9]{1,15}$') :
                            self.autoCompactionRetention.matches('^([0-9]{1,6}|([0-9]{1,6}(s|m|h)){1,3})$'))"
                          message: etcd.autoCompactionRetention must be a number of revisions for the mode revision, such as 10000, and
                            a duration or hours for periodic, such as 30m or 1
                    podTemplate:
                      description: What the members' Pods get beside what the operator sets.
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
                              x-kubernetes-validations:
                                - rule: self.all(name, !name.startsWith('etcd.etcd.io/') && !(name in ['app.kubernetes.io/name',
                                    'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                    'app.kubernetes.io/managed-by', 'app.kubernetes.io/version']))
                                  message: "podTemplate.metadata.labels must not set etcd.etcd.io/* or app.kubernetes.io/name,
                                    app.kubernetes.io/instance, app.kubernetes.io/component,
                                    app.kubernetes.io/managed-by, app.kubernetes.io/version, by which the
                                    operator finds its objects: remove them"
                            annotations:
                              description: Added as they are.
                              type: object
                              additionalProperties:
                                type: string
                        nodeSelector:
                          description: Nodes the Pods may run on.
                          type: object
                          additionalProperties:
                            description: The value of a label.
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            maxLength: 63
                          maxProperties: 64
                        affinity:
                          description: "Affinity of the Pods. When absent: apart from each other by node, if possible."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        tolerations:
                          description: Taints the Pods tolerate.
                          type: array
                          items:
                            description: A Kubernetes object that is handed on unchanged.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                          maxItems: 64
                        topologySpreadConstraints:
                          description: "How the Pods are spread. When absent: over zones, if possible."
                          type: array
                          items:
                            description: A Kubernetes object that is handed on unchanged.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                          maxItems: 16
                        priorityClassName:
                          description: PriorityClass of the Pods.
                          type: string
                          maxLength: 253
                        imagePullSecrets:
                          description: Secrets to pull images with.
                          type: array
                          items:
                            description: Names another object in the same namespace.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: Name of the object.
                                type: string
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                maxLength: 253
                          x-kubernetes-list-type: atomic
                          maxItems: 16
                        securityContext:
                          description: "Security context of the Pods, laid over the assumed one. When absent: what Pod Security's
                            `restricted` wants."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          description: Seconds a Pod has to stop; half of them may be spent on leaving.
                          type: integer
                          default: 60
                          format: int64
                          minimum: 20
                          maximum: 3600
                        env:
                          description: Environment of the etcd containers; `ETCD_*` is refused, since `etcd` above is the place for
                            options.
                          type: array
                          items:
                            description: One variable of a container's environment.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: Its name.
                                type: string
                                minLength: 1
                                maxLength: 253
                              value:
                                description: Its value.
                                type: string
                              valueFrom:
                                description: Where its value comes from, as Kubernetes has it.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          maxItems: 64
                          x-kubernetes-validations:
                            - rule: self.all(variable, !variable.name.startsWith('ETCD_'))
                              message: "podTemplate.env must not set ETCD_*, which etcd ignores when it has a configuration file: use the
                                fields of etcd, or etcd.extraArgs"
                        spec:
                          description: "A piece of a Pod's spec, merged into that of the Pods as `kubectl patch` does it: lists by their
                            keys, such as the names of containers, volumes and variables. The containers are
                            `etcd` and `agent`. `$patch: delete` removes, and `$patch: replace` keeps nothing
                            of what was there; `null` removes, too, but `kubectl apply` drops it without
                            `--server-side`. What keeps the data safe is refused by name. Jobs of backups and
                            restores take from it where, and as which user, Pods run."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                    jobPodTemplate:
                      description: "Settings for the Pods of all Jobs of this cluster: backups, archives, restore tests, restores
                        and defragmentation."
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
                            stands for the main container of every Pod. The names `backup`, `archive`,
                            `check`, `drill`, `restore` and `defrag` apply to one kind of Pod.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                    clientService:
                      description: The Service that clients use.
                      type: object
                      properties:
                        type:
                          description: Type of the Service.
                          type: string
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                          default: ClusterIP
                        annotations:
                          description: Annotations of the Service.
                          type: object
                          additionalProperties:
                            type: string
                        loadBalancerClass:
                          description: "Which implementation makes the load balancer. When absent: the default of the Kubernetes
                            cluster."
                          type: string
                          minLength: 1
                          maxLength: 317
                        loadBalancerSourceRanges:
                          description: "Networks whose clients the load balancer lets in, such as `10.0.0.0/8`. When absent: all."
                          type: array
                          items:
                            description: A network in CIDR notation.
                            type: string
                            maxLength: 64
                          x-kubernetes-list-type: atomic
                          maxItems: 64
                        nodePort:
                          description: "The port on every node. When absent: one that Kubernetes picks."
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                      x-kubernetes-validations:
                        - rule: "!has(self.nodePort) || (has(self.type) && self.type != 'ClusterIP')"
                          message: "clientService.nodePort needs a Service with ports on nodes: set clientService.type to NodePort or
                            LoadBalancer, or remove nodePort"
                        - rule: "!(has(self.loadBalancerClass) || (has(self.loadBalancerSourceRanges) &&
                            self.loadBalancerSourceRanges.size() > 0)) || (has(self.type) && self.type ==
                            'LoadBalancer')"
                          message: "clientService.loadBalancerClass and loadBalancerSourceRanges do nothing without a load balancer: set
                            clientService.type to LoadBalancer, or remove them"
                        - rule: "!has(self.loadBalancerClass) ||
                            self.loadBalancerClass.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\\\\/)?[A-Za-z0-9\
                            ]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')"
                          message: "clientService.loadBalancerClass must look like the name of a label, such as service.k8s.aws/nlb:
                            correct it"
                        - rule: "!has(self.loadBalancerSourceRanges) || self.loadBalancerSourceRanges.all(range,
                            range.matches('^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\\\.){3}(25[0-5]|\
                            2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\\\/(3[0-2]|[12]?[0-9])|(([0-9a-fA-F]{1,4}:)\
                            {7}[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,6}(:[0-9a-fA-F]{1,4}){1,1}|([0-9a-fA-F]\
                            {1,4}:){1,5}(:[0-9a-fA-F]{1,4}){1,2}|([0-9a-fA-F]{1,4}:){1,4}(:[0-9a-fA-F]{1,4}){\
                            1,3}|([0-9a-fA-F]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}|([0-9a-fA-F]{1,4}:){1,2}(:[\
                            0-9a-fA-F]{1,4}){1,5}|([0-9a-fA-F]{1,4}:){1,1}(:[0-9a-fA-F]{1,4}){1,6}|([0-9a-fA-\
                            F]{1,4}:){1,7}:|:((:[0-9a-fA-F]{1,4}){1,7}|:))\\\\/(12[0-8]|1[01][0-9]|[1-9]?[0-9\
                            ]))$'))"
                          message: clientService.loadBalancerSourceRanges must hold networks such as 10.0.0.0/8 or 2001:db8::/32; for
                            one address add /32, or /128 for IPv6
                    ipFamilies:
                      description: "IP families of the Services of the cluster. The first one of a Service that has an address
                        cannot change: delete the Service `NAME-client`, which is then made anew. When absent:
                        that of the Kubernetes cluster."
                      type: array
                      items:
                        type: string
                        enum:
                          - IPv4
                          - IPv6
                      x-kubernetes-list-type: atomic
                      maxItems: 2
                    ipFamilyPolicy:
                      description: "Whether those Services have one family or both. When absent: SingleStack, or RequireDualStack
                        where `ipFamilies` names both."
                      type: string
                      enum:
                        - SingleStack
                        - PreferDualStack
                        - RequireDualStack
                    maintenance:
                      description: Regular upkeep.
                      type: object
                      properties:
                        defrag:
                          description: Gives back space that compaction freed.
                          type: object
                          properties:
                            schedule:
                              description: "When, as a cron line of five fields in UTC, or a word such as `@weekly`. When absent: only when
                                etcd has run out of space."
                              type: string
                              maxLength: 128
                              x-kubernetes-validations:
                                - rule: self.matches('(?i)^ *((CRON_)?TZ=[^ ]+
                                    +)?(@yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@every
                                    +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*|[^ @=]+( +[^ ]+){4}) *$')
                                  message: 'maintenance.defrag.schedule must have five fields (minute, hour, day of month, month, day of week)
                                    such as "0 2 * * *", or be a word such as @daily, or an interval of at
                                    least a minute such as "@every 6h": if it has a field for seconds or
                                    years, remove that field'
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
                                  message: "maintenance.defrag.schedule has a value that cron does not know: use 0-59 for minutes, 0-23 for
                                    hours, 1-31 for days, 1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for
                                    weekdays; L, W and # are not supported"
                                - rule: "!self.matches('(?i)^ *((CRON_)?TZ=[^ ]+ +)?[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31
                                    +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')"
                                  message: "maintenance.defrag.schedule names a day that its month never has, so it would never run: choose
                                    another day, or set suspend to true to pause a schedule"
                                - rule: self.findAll('=[^ ]+', 1).all(zone, zone.matches('^=[A-Z][A-Za-z0-9+_/-]*$') && zone != '=Local' &&
                                    timestamp('2020-01-01T00:00:00Z').getHours(zone.substring(1)) >= 0)
                                  message: "CRON_TZ in maintenance.defrag.schedule must be an IANA time zone with its exact capitalisation, such
                                    as Europe/Berlin, Asia/Shanghai or UTC; offsets such as UTC+8 and
                                    abbreviations such as CEST are not zones: correct it"
                            freeRatio:
                              description: Share of a database that must be free before it is worth the stand-still.
                              type: number
                              default: 0.3
                              minimum: 0.01
                              maximum: 0.99
                    backupBeforeDelete:
                      description: Makes a last backup before the cluster is deleted, for up to 15 minutes.
                      type: object
                      required:
                        - backupName
                      properties:
                        backupName:
                          description: "Name of an EtcdBackup in the same namespace: it is stored where, and as, that one stores its
                            own."
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                    recovery:
                      description: The one explicit way out of a lost quorum. Nothing else ever recovers by itself.
                      type: object
                      required:
                        - generation
                        - from
                      properties:
                        generation:
                          description: One more than `status.generation`; anything else does nothing. It only grows.
                          type: integer
                          format: int32
                          minimum: 2
                        attempt:
                          description: "A recovery runs at most once. Raise this number to try again after a recovery failed or was
                            cancelled; `status.quorumLoss.nextRecovery` has the values to use. When absent:
                            1."
                          type: integer
                          format: int32
                          minimum: 1
                        from:
                          description: "Where the new generation's data comes from: a member that is left, a backup, or a point in time
                            of a `continuous` one. `Snapshot` is another word for `Backup`."
                          type: string
                          enum:
                            - Survivor
                            - Backup
                            - PointInTime
                            - Snapshot
                        survivor:
                          description: "The member whose data counts, such as `demo-2`. When absent: the one with the newest log."
                          type: string
                          maxLength: 63
                        backupName:
                          description: "Name of the EtcdBackup. When absent: one that backs up this cluster regularly."
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        pointInTime:
                          description: The state of this moment, where every change was stored.
                          type: object
                          properties:
                            time:
                              description: At this time or before.
                              type: string
                              format: date-time
                            revision:
                              description: At this revision or before.
                              type: integer
                              format: int64
                              minimum: 1
                        history:
                          description: Selects a history if the store has several that fit.
                          type: string
                          maxLength: 32
                    pause:
                      description: "Leaves everything as it is until false again: the operator only observes."
                      type: boolean
                      default: false
                  x-kubernetes-validations:
                    - rule: "!has(self.image) || !has(self.repository) || self.repository == 'quay.io/coreos/etcd'"
                      message: "image is a whole reference, and repository is a part of one: remove either"
                    - rule: "!has(self.image) || !self.image.matches(':v?3\\\\.[0-9]+\\\\.[0-9]+([-_.@][^/]*)?$') ||
                        self.image.find(':v?3\\\\.[0-9]+\\\\.[0-9]+([-_.@][^/]*)?$').find('3\\\\.[0-9]+\\\\.[\
                        0-9]+') == (has(self.version) ? self.version :
                        '3.6.16').find('3\\\\.[0-9]+\\\\.[0-9]+')"
                      message: "version (the newest 3.6 when absent) must say which etcd is in image, whose tag names another one:
                        agents go by it; correct version or image"
                    - rule: "!(has(self.storage) && has(self.storage.medium) && self.storage.medium == 'Ephemeral' &&
                        has(self.agent) && has(self.agent.resources) && has(self.agent.resources.limits) &&
                        'ephemeral-storage' in self.agent.resources.limits) || (has(self.resources) &&
                        has(self.resources.limits) && 'ephemeral-storage' in self.resources.limits)"
                      message: "agent.resources.limits.ephemeral-storage alone would be the limit of the whole Pod, the data of
                        storage.medium Ephemeral included: set resources.limits.ephemeral-storage, too, or
                        remove it"
                    - rule: "!(has(self.size) && self.size == 0 && has(self.storage) && has(self.storage.medium) &&
                        self.storage.medium == 'Ephemeral')"
                      message: "size 0 would lose all data with storage.medium Ephemeral, which lives as long as the Pods: keep at
                        least 1 member, or delete the cluster"
                    - rule: "!has(self.ipFamilies) || self.ipFamilies.size() < 2 || (self.ipFamilies[0] != self.ipFamilies[1] &&
                        (!has(self.ipFamilyPolicy) || self.ipFamilyPolicy != 'SingleStack'))"
                      message: "ipFamilies with two entries means IPv4 and IPv6 at once, each named once, and no ipFamilyPolicy
                        SingleStack: keep one family, or set the policy to PreferDualStack or
                        RequireDualStack"
                    - rule: "!has(self.version) || !self.version.matches('^v?3\\\\.5\\\\.') || !(has(self.etcd) &&
                        has(self.etcd.extraArgs)) || ['log-format',
                        'warning-unary-request-duration'].all(name, !(name in self.etcd.extraArgs))"
                      message: "etcd 3.5 does not read log-format and warning-unary-request-duration from its configuration: remove
                        them from etcd.extraArgs, or upgrade first"
                pointInTime:
                  description: "The point to restore: exactly that point with `continuous`, and otherwise the newest backup that
                    is not past it."
                  type: object
                  properties:
                    time:
                      description: At this time or before.
                      type: string
                      format: date-time
                    revision:
                      description: At this revision or before.
                      type: integer
                      format: int64
                      minimum: 1
                  x-kubernetes-validations:
                    - rule: has(self.time) != has(self.revision)
                      message: "pointInTime is either a time or a revision: add the one or remove the other"
                history:
                  description: Selects a history if several fit the request, such as after a cluster was re-created under the
                    same name.
                  type: string
                  maxLength: 32
                serviceAccountName:
                  description: "The ServiceAccount of the restore's Pod, such as one that a cloud grants access to the store.
                    When absent: that of the EtcdBackup in `backupName`, or one that the operator creates."
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                podTemplate:
                  description: Settings for the restore's Pod, on top of those of the cluster and of the EtcdBackup in
                    `backupName`.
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
                bumpRevision:
                  description: Raises the revision and marks the history compacted, so that no client sees time go backwards.
                  type: boolean
                  default: true
                dryRun:
                  description: Prepares the data, runs all checks, and reports what would be lost. The cluster keeps its data.
                  type: boolean
                  default: false
                skipHashCheck:
                  description: Accepts a snapshot without an integrity hash, such as a copied database file.
                  type: boolean
                  default: false
                resources:
                  description: "Compute resources of each container of the restore's Pod, just as they are given. When absent:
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
                dataDir:
                  description: "Known from older manifests and refused: the agent chooses where data lies."
                  type: string
                  maxLength: 1024
                walDir:
                  description: "Known from older manifests and refused: the agent chooses where the log lies."
                  type: string
                  maxLength: 1024
              x-kubernetes-validations:
                - rule: "[has(self.backupName), has(self.source), has(self.survivor)].filter(given, given).size() == 1"
                  message: "name the backup either by backupName or by source, where it is stored, or the member that is left by
                    survivor: give exactly one of them"
                - rule: "!has(self.survivor) || (has(self.restoreType) && self.restoreType == 'Replace' &&
                    !has(self.pointInTime))"
                  message: "survivor gives a cluster its own data back, as it is now: use restoreType Replace, and remove
                    pointInTime"
                - rule: "!has(self.survivor) || !has(self.history)"
                  message: "history selects backups in a store, and survivor uses none: remove one of them"
                - rule: "!has(self.clusterTemplate) || !has(self.restoreType) || self.restoreType == 'New'"
                  message: "clusterTemplate is for restoreType New; Replace keeps the spec of the cluster: remove
                    clusterTemplate, or use New"
                - rule: "!has(self.dryRun) || !self.dryRun || (has(self.restoreType) && self.restoreType == 'Replace')"
                  message: "dryRun is for restoreType Replace; New touches nothing that is there: remove dryRun, or use Replace"
                - rule: "!(has(self.clusterID) || has(self.requireQuorumLoss)) || (has(self.restoreType) && self.restoreType ==
                    'Replace')"
                  message: "clusterID and requireQuorumLoss apply to an existing cluster: remove them, or use restoreType
                    Replace"
                - rule: (!has(self.dataDir) || self.dataDir == '') && (!has(self.walDir) || self.walDir == '')
                  message: "dataDir and walDir cannot be chosen, since the agent lays out its volume itself: remove them"
                - rule: self == oldSelf
                  message: "a restore runs once and cannot be changed: create another EtcdRestore"
            status:
              description: How it went.
              type: object
              properties:
                phase:
                  description: Where the restore stands.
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
                  description: The state of a running restore. Before `Joining`, deleting the EtcdRestore rolls it back.
                  type: string
                  enum:
                    - Fencing
                    - Preparing
                    - BackingUp
                    - Blocked
                    - Seeding
                    - Joining
                    - RollingBack
                clusterID:
                  description: The cluster ID that this restore produced, in hexadecimal. It is set when the restore is
                    committed.
                  type: string
                job:
                  description: The last report of the restore's Job.
                  type: object
                  required:
                    - reason
                    - message
                  properties:
                    reason:
                      description: What the Job is doing, or the code of its error.
                      type: string
                    message:
                      description: The same in a sentence.
                      type: string
                    isError:
                      description: Whether the last attempt failed.
                      type: boolean
                    isPermanent:
                      description: Whether no retry can cure the error.
                      type: boolean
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
                data:
                  description: The finished data, where the first member of the cluster takes it from.
                  type: object
                  required:
                    - url
                    - listSha256
                  properties:
                    url:
                      description: Where.
                      type: string
                    listSha256:
                      description: SHA-256 of the list of its files, in hexadecimal.
                      type: string
                    bytes:
                      description: What they take on a volume.
                      type: integer
                      format: int64
                    member:
                      description: Name of the member whose volume takes it, where that is not just the first one.
                      type: string
                    podUID:
                      description: UID of the Pod that serves the data.
                      type: string
                    clusterID:
                      description: The cluster ID of the data, in hexadecimal.
                      type: string
                    history:
                      description: The history that the data was restored from.
                      type: string
                    revision:
                      description: The revision of the source.
                      type: integer
                      format: int64
                    startRevision:
                      description: The first revision that clients see.
                      type: integer
                      format: int64
                restoredCluster:
                  description: Name of the cluster that now has the data.
                  type: string
                restoredRevision:
                  description: Revision whose data it has; clients see a higher one, unless bumpRevision is false.
                  type: integer
                  format: int64
                restoredSize:
                  description: Bytes restored.
                  type: integer
                  format: int64
                startTime:
                  description: When it began.
                  type: string
                  format: date-time
                completionTime:
                  description: When it completed.
                  type: string
                  format: date-time
                observedGeneration:
                  description: The generation of the object this status is about.
                  type: integer
                  format: int64
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 52
              message: "the name of an EtcdRestore has at most 52 characters, since Kubernetes appends to it in labels:
                choose a shorter one"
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
              message: "storage.size must be at least 512Mi: the log of an etcd takes 192 MB whatever it stores, and the
                same again where a member joins anew"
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
              message: "etcd.quotaBackendBytes is too large for storage.size (10Gi when absent), which has to hold the
                database twice and its log: leave the quota out to have what fits, or make storage.size 2.3
                times the quota and 436Mi more, such as 5Gi for 2Gi and 19Gi for 8Gi"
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
              message: "resources.limits.ephemeral-storage counts the data of storage.medium Ephemeral, too, and Kubernetes
                evicts the Pod beyond it: make it storage.size and 4Gi, or remove it"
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
# Only the operator's own Pods ask for the token.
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
  # What the operator may do wherever it serves clusters, and nothing else. A test compares this with what it does.

  # It takes a cluster on and lets it go: finalizer and annotations, by server-side apply.
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters]
    verbs: [list, watch, patch]
  - apiGroups: [etcd.etcd.io]
    resources: [etcdbackups, etcdrestores]
    verbs: [list, watch]
  # Objects of backups go after their `ttl`. `create` and `get` are for schedules, whose Jobs make such objects: what they may do,
  # the operator must be allowed to, or it could not grant it.
  - apiGroups: [etcd.etcd.io]
    resources: [etcdbackups]
    verbs: [create, get, delete]
  # A restore may create a cluster, and deletes that cluster again if it fails before the cluster gets any Pod.
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters]
    verbs: [create, delete]
  # It holds the object of a restore until the cluster has one data or the other, and makes one where a spec declares a recovery.
  - apiGroups: [etcd.etcd.io]
    resources: [etcdrestores]
    verbs: [get, create, patch]
  # Jobs move data between clusters and stores. That of a restore goes once every member has the data.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, list, watch, create, patch, delete]
  # One for each schedule that stores the changes between its backups, too.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters/status, etcdbackups/status, etcdrestores/status]
    verbs: [patch]
  # Objects of a cluster name it as the owner whose deletion waits for them (OwnerReferencesPermissionEnforcement).
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters/finalizers]
    verbs: [update]

  # Applying an object that is absent takes `create` beside `patch`.
  - apiGroups: ['']
    resources: [services, serviceaccounts]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  # `update` is for the agents: what they may do, the operator must be allowed to, or it could not grant it.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [get, list, watch, create, patch, update, delete]
  # Each cluster's agents get a Role of their own, by names: get the StatefulSet and its Pods, get and update the record.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    verbs: [get, list, watch, create, patch]

  # Pods are made by the StatefulSet; the operator replaces outdated ones, one at a time.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, delete]
  # It evicts none itself: the Job that defragments a cluster does, and what that may do, the operator must be allowed to.
  - apiGroups: ['']
    resources: [pods/eviction]
    verbs: [create]
  # Volumes are claimed before their Pods are wanted, and grow. Deleted are only those of members that were scaled away and
  # have left, where a cluster's `retentionPolicy.whenScaled` is `Delete`.
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, create, patch, delete]
  # It writes its own, and reads why a Pod cannot be made or started.
  - apiGroups: ['']
    resources: [events]
    verbs: [list, create, update]

  # What the operator may do where it serves all namespaces, beside the other rules.

  # Whether the node that has a member's local volume is gone for good. Without this, people delete such a volume themselves.
  - apiGroups: ['']
    resources: [persistentvolumes]
    verbs: [get]
  - apiGroups: ['']
    resources: [nodes]
    verbs: [list]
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
  # What the operator does about certificates, in the namespaces where it may. It never lists or watches any Secret.
  - apiGroups: ['']
    resources: [secrets]
    verbs: [get, create, update]
  # Asks cert-manager, where `spec.security.tls.issuerRef` names an issuer.
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    verbs: [create, patch]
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
  # A name cannot limit `create`: the API server does not know it yet.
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
      # Enough to end a pass and to give the Lease back, so that the next one works at once.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: quorate:0.1.0
          imagePullPolicy: IfNotPresent
          command:
            - /usr/local/bin/node
            - --max-semi-space-size=1
            - /app/bin/quorate.cjs
            - operator
          args:
            - --cluster-domain=auto
            - --sidecar-mode=auto
            - --workers=8
            - --log-level=info
            - --metrics-bind-address=:8080
            - --health-probe-bind-address=:8081
            # Releases side by side in one namespace do not wait for each other.
            - --lease-name=quorate-operator
            - --secrets-role=quorate-operator-secrets
          env:
            # Where the Lease is.
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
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
              cpu: 10m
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
