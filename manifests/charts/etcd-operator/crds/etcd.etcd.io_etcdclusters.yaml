# Generated from src/api by `make manifests`; do not edit.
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
