# Generated from scripts/etcd-chart/parts.ts by `make manifests`; do not edit.
defaultVersion: "3.6.16"
supportedVersions: ">=3.5.0 <3.8.0"
olderProbes:
  - versions: "<3.5.19"
    probes:
      startupProbe:
        httpGet:
          path: "/started?wait=20s"
          port: 2382
        periodSeconds: 1
        timeoutSeconds: 25
        failureThreshold: 31536000
      livenessProbe:
        httpGet:
          path: "/livez"
          port: __PORT_metrics__
        periodSeconds: 20
        timeoutSeconds: 15
        failureThreshold: 30
      readinessProbe:
        httpGet:
          path: "/readyz"
          port: 2382
        periodSeconds: 1
        timeoutSeconds: 2
        failureThreshold: 3
  - versions: "<3.5.12"
    probes:
      startupProbe:
        httpGet:
          path: "/started?wait=20s"
          port: 2382
        periodSeconds: 1
        timeoutSeconds: 25
        failureThreshold: 31536000
      livenessProbe:
        tcpSocket:
          port: __PORT_metrics__
        periodSeconds: 20
        timeoutSeconds: 15
        failureThreshold: 30
      readinessProbe:
        httpGet:
          path: "/readyz"
          port: 2382
        periodSeconds: 1
        timeoutSeconds: 2
        failureThreshold: 3
bitnami:
  images:
    repository: "bitnamilegacy/etcd"
    versions: "<=3.5.21 || >=3.6.0 <=3.6.4"
    lastTag: "3.6.4-debian-12-r3"
    floatingTags:
      "3": "3.6.4"
      latest: "3.6.4"
      "3.6": "3.6.4"
      "3.5": "3.5.21"
  presets:
    none: {}
    nano:
      requests:
        cpu: "100m"
        memory: "128Mi"
        ephemeral-storage: "50Mi"
      limits:
        cpu: "150m"
        memory: "192Mi"
        ephemeral-storage: "2Gi"
    micro:
      requests:
        cpu: "250m"
        memory: "256Mi"
        ephemeral-storage: "50Mi"
      limits:
        cpu: "375m"
        memory: "384Mi"
        ephemeral-storage: "2Gi"
    small:
      requests:
        cpu: "500m"
        memory: "512Mi"
        ephemeral-storage: "50Mi"
      limits:
        cpu: "750m"
        memory: "768Mi"
        ephemeral-storage: "2Gi"
    medium:
      requests:
        cpu: "500m"
        memory: "1024Mi"
        ephemeral-storage: "50Mi"
      limits:
        cpu: "750m"
        memory: "1536Mi"
        ephemeral-storage: "2Gi"
    large:
      requests:
        cpu: "1"
        memory: "2048Mi"
        ephemeral-storage: "50Mi"
      limits:
        cpu: "1500m"
        memory: "3072Mi"
        ephemeral-storage: "2Gi"
    xlarge:
      requests:
        cpu: "1"
        memory: "3072Mi"
        ephemeral-storage: "50Mi"
      limits:
        cpu: "3"
        memory: "6144Mi"
        ephemeral-storage: "2Gi"
    2xlarge:
      requests:
        cpu: "1"
        memory: "3072Mi"
        ephemeral-storage: "50Mi"
      limits:
        cpu: "6"
        memory: "12288Mi"
        ephemeral-storage: "2Gi"
  ignored:
    cluster-domain: "the agents manage the members"
    disable-prestop: "the agents manage the members"
    disable-store-member-id: "the agents manage the members"
    initial-cluster-state: "the agents manage the members"
    initial-cluster-token: "the agents manage the members"
    on-k8s: "the agents manage the members"
    initial-corrupt-check: "the corruption checks are always on"
    compact-hash-check-enabled: "the corruption checks are always on"
    logger: "etcd always logs to standard error"
    log-outputs: "etcd always logs to standard error"
    listen-client-http-urls: "etcd serves HTTP and gRPC on its client port"
    snapshot-history-limit: "disasterRecovery.cronjob.snapshotHistoryLimit limits the backups"
  replacements:
    root-password: "Use auth.rbac.rootPassword or auth.rbac.existingSecret."
    listen-client-urls: "Use containerPorts.client."
    listen-peer-urls: "Use containerPorts.peer."
    listen-metrics-urls: "Use metrics.useSeparateEndpoint and containerPorts.metrics."
    advertise-client-urls: "Members advertise the names of their Pods. Remove it, and give clients fixed endpoints."
    enable-v2: "The v2 API is not available. Move its clients and data to the v3 API, and remove it."
upstreamRepository: "quay.io/coreos/etcd"
options:
  number:
    quota-backend-bytes: "quotaBackendBytes"
    snapshot-count: "snapshotCount"
    heartbeat-interval: "heartbeatIntervalMs"
    election-timeout: "electionTimeoutMs"
  text:
    auto-compaction-mode: "autoCompactionMode"
    auto-compaction-retention: "autoCompactionRetention"
extraArgs:
  - "auth-token"
  - "auth-token-ttl"
  - "backend-batch-interval"
  - "backend-batch-limit"
  - "backend-bbolt-freelist-type"
  - "bcrypt-cost"
  - "bootstrap-defrag-threshold-megabytes"
  - "cipher-suites"
  - "compact-hash-check-time"
  - "compaction-batch-limit"
  - "compaction-sleep-interval"
  - "corrupt-check-time"
  - "cors"
  - "distributed-tracing-address"
  - "distributed-tracing-instance-id"
  - "distributed-tracing-sampling-rate"
  - "distributed-tracing-service-name"
  - "downgrade-check-time"
  - "enable-distributed-tracing"
  - "enable-grpc-gateway"
  - "enable-pprof"
  - "grpc-keepalive-interval"
  - "grpc-keepalive-min-time"
  - "grpc-keepalive-timeout"
  - "host-whitelist"
  - "log-format"
  - "log-level"
  - "max-concurrent-streams"
  - "max-request-bytes"
  - "max-snapshots"
  - "max-txn-ops"
  - "max-wals"
  - "memory-mlock"
  - "metrics"
  - "snapshot-catchup-entries"
  - "tls-max-version"
  - "tls-min-version"
  - "warning-apply-duration"
  - "warning-unary-request-duration"
  - "watch-progress-notify-interval"
pods:
  none:
    metadata:
      labels:
        app.kubernetes.io/name: "etcd"
        app.kubernetes.io/instance: "__NAME__"
        app.kubernetes.io/component: "database"
        etcd.etcd.io/cluster: "__NAME__"
        app.kubernetes.io/version: "3.6.16"
      annotations:
        kubectl.kubernetes.io/default-container: "etcd"
    spec:
      serviceAccountName: "__NAME__-agent"
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: "OnRootMismatch"
        seccompProfile:
          type: "RuntimeDefault"
      initContainers:
        - name: "agent"
          image: "set by the templates"
          imagePullPolicy: "IfNotPresent"
          command:
            - "/usr/local/bin/node"
            - "--max-semi-space-size=1"
            - "--v8-pool-size=1"
            - "/app/bin/quorate.cjs"
            - "agent"
          ports:
            - name: "agent"
              containerPort: 2382
              protocol: "TCP"
          resources:
            requests:
              cpu: "20m"
              memory: "96Mi"
            limits:
              memory: "192Mi"
          volumeMounts:
            - name: "data"
              mountPath: "/var/lib/etcd"
            - name: "gate"
              mountPath: "/run/quorate"
            - name: "api-access"
              mountPath: "/var/run/secrets/kubernetes.io/serviceaccount"
              readOnly: true
          lifecycle:
            postStart:
              exec:
                command:
                  - "/bin/sh"
                  - "-c"
                  - "test -p /run/quorate/etcd.yaml || mkfifo -m 0644 /run/quorate/etcd.yaml || test -p /run/quorate/etcd.yaml"
          livenessProbe:
            httpGet:
              path: "/livez"
              port: 2382
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          terminationMessagePolicy: "FallbackToLogsOnError"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - "ALL"
          restartPolicy: "Always"
          env:
            - name: "QUORATE_CLUSTER"
              value: "__NAME__"
            - name: "QUORATE_NAMESPACE"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.namespace"
            - name: "QUORATE_SERVICE"
              value: "__NAME__-headless"
            - name: "QUORATE_CLUSTER_DOMAIN"
              value: "__DOMAIN__"
            - name: "QUORATE_POD_NAME"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.name"
            - name: "QUORATE_POD_UID"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.uid"
            - name: "QUORATE_POD_IP"
              valueFrom:
                fieldRef:
                  fieldPath: "status.podIPs"
            - name: "QUORATE_LISTEN_ADDRESS"
              value: "0.0.0.0"
            - name: "QUORATE_HOST_TEMPLATE"
              value: "{fqdn}"
            - name: "QUORATE_CLIENT_PORT"
              value: "__PORT_client__"
            - name: "QUORATE_PEER_PORT"
              value: "__PORT_peer__"
            - name: "QUORATE_METRICS_PORT"
              value: "__PORT_metrics__"
            - name: "QUORATE_AGENT_PORT"
              value: "2382"
            - name: "QUORATE_VOLUME"
              value: "/var/lib/etcd"
            - name: "QUORATE_ETCD_MEMORY_BYTES"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.memory"
                  divisor: "1"
            - name: "QUORATE_ETCD_MILLICPU"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.cpu"
                  divisor: "1m"
            - name: "QUORATE_GATE"
              value: "/run/quorate/etcd.yaml"
            - name: "QUORATE_ETCD_VERSION"
              value: "3.6.16"
            - name: "QUORATE_ETCD_OPTIONS"
              value: "{}"
            - name: "QUORATE_GRACE_SECONDS"
              value: "60"
            - name: "QUORATE_API_TOKEN_FILE"
              value: "/var/run/secrets/kubernetes.io/serviceaccount/token"
            - name: "QUORATE_API_CA_FILE"
              value: "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt"
            - name: "MALLOC_ARENA_MAX"
              value: "1"
            - name: "MALLOC_MMAP_THRESHOLD_"
              value: "16384"
            - name: "MALLOC_MMAP_MAX_"
              value: "100000"
            - name: "MALLOC_TOP_PAD_"
              value: "16384"
            - name: "MALLOC_TRIM_THRESHOLD_"
              value: "32768"
            - name: "UV_THREADPOOL_SIZE"
              value: "2"
      containers:
        - name: "etcd"
          image: "quay.io/coreos/etcd:v3.6.16"
          imagePullPolicy: "IfNotPresent"
          command:
            - "etcd"
            - "--config-file=/run/quorate/etcd.yaml"
          workingDir: "/"
          env:
            - name: "QUORATE_MEMORY_MIB"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.memory"
                  divisor: "1Mi"
            - name: "GOMEMLIMIT"
              value: "$(QUORATE_MEMORY_MIB)000000"
            - name: "GOTRACEBACK"
              value: "none"
            - name: "NO_PROXY"
              value: "*"
          ports:
            - name: "client"
              containerPort: __PORT_client__
              protocol: "TCP"
            - name: "peer"
              containerPort: __PORT_peer__
              protocol: "TCP"
            - name: "metrics"
              containerPort: __PORT_metrics__
              protocol: "TCP"
          resources:
            requests:
              cpu: "100m"
              memory: "128Mi"
            limits:
              cpu: "1000m"
              memory: "1Gi"
          volumeMounts:
            - name: "data"
              mountPath: "/var/lib/etcd"
            - name: "gate"
              mountPath: "/run/quorate"
              readOnly: true
          lifecycle:
            preStop:
              httpGet:
                path: "/leave"
                port: 2382
          startupProbe:
            httpGet:
              path: "/started?wait=20s"
              port: 2382
            periodSeconds: 1
            timeoutSeconds: 25
            failureThreshold: 31536000
          livenessProbe:
            httpGet:
              path: "/livez"
              port: __PORT_metrics__
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 30
          readinessProbe:
            httpGet:
              path: "/readyz"
              port: __PORT_metrics__
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          terminationMessagePolicy: "FallbackToLogsOnError"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - "ALL"
      volumes:
        - name: "gate"
          emptyDir:
            medium: "Memory"
            sizeLimit: "1Mi"
        - name: "api-access"
          projected:
            sources:
              - serviceAccountToken:
                  path: "token"
                  expirationSeconds: 3607
              - configMap:
                  name: "kube-root-ca.crt"
                  items:
                    - key: "ca.crt"
                      path: "ca.crt"
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: "kubernetes.io/hostname"
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: "etcd"
                    app.kubernetes.io/instance: "__NAME__"
                    app.kubernetes.io/component: "database"
                    etcd.etcd.io/cluster: "__NAME__"
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: "topology.kubernetes.io/zone"
          whenUnsatisfiable: "ScheduleAnyway"
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "etcd"
              app.kubernetes.io/instance: "__NAME__"
              app.kubernetes.io/component: "database"
              etcd.etcd.io/cluster: "__NAME__"
  password:
    metadata:
      labels:
        app.kubernetes.io/name: "etcd"
        app.kubernetes.io/instance: "__NAME__"
        app.kubernetes.io/component: "database"
        etcd.etcd.io/cluster: "__NAME__"
        app.kubernetes.io/version: "3.6.16"
      annotations:
        kubectl.kubernetes.io/default-container: "etcd"
        etcd.etcd.io/tls: "client=optional,peer=plain"
    spec:
      serviceAccountName: "__NAME__-agent"
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: "OnRootMismatch"
        seccompProfile:
          type: "RuntimeDefault"
      initContainers:
        - name: "agent"
          image: "set by the templates"
          imagePullPolicy: "IfNotPresent"
          command:
            - "/usr/local/bin/node"
            - "--max-semi-space-size=1"
            - "--v8-pool-size=1"
            - "/app/bin/quorate.cjs"
            - "agent"
          ports:
            - name: "agent"
              containerPort: 2382
              protocol: "TCP"
            - name: "agent-tls"
              containerPort: 2383
              protocol: "TCP"
          resources:
            requests:
              cpu: "20m"
              memory: "96Mi"
            limits:
              memory: "192Mi"
          volumeMounts:
            - name: "data"
              mountPath: "/var/lib/etcd"
            - name: "gate"
              mountPath: "/run/quorate"
            - name: "api-access"
              mountPath: "/var/run/secrets/kubernetes.io/serviceaccount"
              readOnly: true
            - name: "tls-client"
              mountPath: "/etc/quorate/tls/client"
              readOnly: true
            - name: "tls-agent"
              mountPath: "/etc/quorate/tls/agent"
              readOnly: true
          lifecycle:
            postStart:
              exec:
                command:
                  - "/bin/sh"
                  - "-c"
                  - "test -p /run/quorate/etcd.yaml || mkfifo -m 0644 /run/quorate/etcd.yaml || test -p /run/quorate/etcd.yaml"
          livenessProbe:
            httpGet:
              path: "/livez"
              port: 2382
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          terminationMessagePolicy: "FallbackToLogsOnError"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - "ALL"
          restartPolicy: "Always"
          env:
            - name: "QUORATE_CLUSTER"
              value: "__NAME__"
            - name: "QUORATE_NAMESPACE"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.namespace"
            - name: "QUORATE_SERVICE"
              value: "__NAME__-headless"
            - name: "QUORATE_CLUSTER_DOMAIN"
              value: "__DOMAIN__"
            - name: "QUORATE_POD_NAME"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.name"
            - name: "QUORATE_POD_UID"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.uid"
            - name: "QUORATE_POD_IP"
              valueFrom:
                fieldRef:
                  fieldPath: "status.podIPs"
            - name: "QUORATE_LISTEN_ADDRESS"
              value: "0.0.0.0"
            - name: "QUORATE_HOST_TEMPLATE"
              value: "{fqdn}"
            - name: "QUORATE_CLIENT_PORT"
              value: "__PORT_client__"
            - name: "QUORATE_PEER_PORT"
              value: "__PORT_peer__"
            - name: "QUORATE_METRICS_PORT"
              value: "__PORT_metrics__"
            - name: "QUORATE_AGENT_PORT"
              value: "2382"
            - name: "QUORATE_CLIENT_SCHEME"
              value: "http"
            - name: "QUORATE_PEER_SCHEME"
              value: "http"
            - name: "QUORATE_DIAL_TLS"
              value: "true"
            - name: "QUORATE_TLS_CLIENT"
              value: "/etc/quorate/tls/client"
            - name: "QUORATE_TLS_AGENT"
              value: "/etc/quorate/tls/agent"
            - name: "QUORATE_AGENT_CHANNEL"
              value: "tls"
            - name: "QUORATE_AGENT_TLS_PORT"
              value: "2383"
            - name: "QUORATE_VOLUME"
              value: "/var/lib/etcd"
            - name: "QUORATE_ETCD_MEMORY_BYTES"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.memory"
                  divisor: "1"
            - name: "QUORATE_ETCD_MILLICPU"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.cpu"
                  divisor: "1m"
            - name: "QUORATE_GATE"
              value: "/run/quorate/etcd.yaml"
            - name: "QUORATE_ETCD_VERSION"
              value: "3.6.16"
            - name: "QUORATE_ETCD_OPTIONS"
              value: "{}"
            - name: "QUORATE_GRACE_SECONDS"
              value: "60"
            - name: "QUORATE_API_TOKEN_FILE"
              value: "/var/run/secrets/kubernetes.io/serviceaccount/token"
            - name: "QUORATE_API_CA_FILE"
              value: "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt"
            - name: "MALLOC_ARENA_MAX"
              value: "1"
            - name: "MALLOC_MMAP_THRESHOLD_"
              value: "16384"
            - name: "MALLOC_MMAP_MAX_"
              value: "100000"
            - name: "MALLOC_TOP_PAD_"
              value: "16384"
            - name: "MALLOC_TRIM_THRESHOLD_"
              value: "32768"
            - name: "UV_THREADPOOL_SIZE"
              value: "2"
      containers:
        - name: "etcd"
          image: "quay.io/coreos/etcd:v3.6.16"
          imagePullPolicy: "IfNotPresent"
          command:
            - "etcd"
            - "--config-file=/run/quorate/etcd.yaml"
          workingDir: "/"
          env:
            - name: "QUORATE_MEMORY_MIB"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.memory"
                  divisor: "1Mi"
            - name: "GOMEMLIMIT"
              value: "$(QUORATE_MEMORY_MIB)000000"
            - name: "GOTRACEBACK"
              value: "none"
            - name: "NO_PROXY"
              value: "*"
          ports:
            - name: "client"
              containerPort: __PORT_client__
              protocol: "TCP"
            - name: "peer"
              containerPort: __PORT_peer__
              protocol: "TCP"
            - name: "metrics"
              containerPort: __PORT_metrics__
              protocol: "TCP"
          resources:
            requests:
              cpu: "100m"
              memory: "128Mi"
            limits:
              cpu: "1000m"
              memory: "1Gi"
          volumeMounts:
            - name: "data"
              mountPath: "/var/lib/etcd"
            - name: "gate"
              mountPath: "/run/quorate"
              readOnly: true
            - name: "tls-client"
              mountPath: "/etc/quorate/tls/client"
              readOnly: true
          lifecycle:
            preStop:
              httpGet:
                path: "/leave"
                port: 2382
          startupProbe:
            httpGet:
              path: "/started?wait=20s"
              port: 2382
            periodSeconds: 1
            timeoutSeconds: 25
            failureThreshold: 31536000
          livenessProbe:
            httpGet:
              path: "/livez"
              port: __PORT_metrics__
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 30
          readinessProbe:
            httpGet:
              path: "/readyz"
              port: __PORT_metrics__
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          terminationMessagePolicy: "FallbackToLogsOnError"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - "ALL"
      volumes:
        - name: "gate"
          emptyDir:
            medium: "Memory"
            sizeLimit: "1Mi"
        - name: "api-access"
          projected:
            sources:
              - serviceAccountToken:
                  path: "token"
                  expirationSeconds: 3607
              - configMap:
                  name: "kube-root-ca.crt"
                  items:
                    - key: "ca.crt"
                      path: "ca.crt"
        - name: "tls-client"
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "__NAME__-server-tls"
                  items:
                    - key: "tls.crt"
                      path: "tls.crt"
                    - key: "tls.key"
                      path: "tls.key"
                    - key: "ca.crt"
                      path: "ca.crt"
        - name: "tls-agent"
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "__NAME__-agent-tls"
                  items:
                    - key: "tls.crt"
                      path: "tls.crt"
                    - key: "tls.key"
                      path: "tls.key"
                    - key: "ca.crt"
                      path: "ca.crt"
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: "kubernetes.io/hostname"
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: "etcd"
                    app.kubernetes.io/instance: "__NAME__"
                    app.kubernetes.io/component: "database"
                    etcd.etcd.io/cluster: "__NAME__"
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: "topology.kubernetes.io/zone"
          whenUnsatisfiable: "ScheduleAnyway"
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "etcd"
              app.kubernetes.io/instance: "__NAME__"
              app.kubernetes.io/component: "database"
              etcd.etcd.io/cluster: "__NAME__"
  tls:
    metadata:
      labels:
        app.kubernetes.io/name: "etcd"
        app.kubernetes.io/instance: "__NAME__"
        app.kubernetes.io/component: "database"
        etcd.etcd.io/cluster: "__NAME__"
        app.kubernetes.io/version: "3.6.16"
      annotations:
        kubectl.kubernetes.io/default-container: "etcd"
        etcd.etcd.io/tls: "client=tls,peer=tls"
    spec:
      serviceAccountName: "__NAME__-agent"
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: "OnRootMismatch"
        seccompProfile:
          type: "RuntimeDefault"
      initContainers:
        - name: "agent"
          image: "set by the templates"
          imagePullPolicy: "IfNotPresent"
          command:
            - "/usr/local/bin/node"
            - "--max-semi-space-size=1"
            - "--v8-pool-size=1"
            - "/app/bin/quorate.cjs"
            - "agent"
          ports:
            - name: "agent"
              containerPort: 2382
              protocol: "TCP"
            - name: "agent-tls"
              containerPort: 2383
              protocol: "TCP"
          resources:
            requests:
              cpu: "20m"
              memory: "96Mi"
            limits:
              memory: "192Mi"
          volumeMounts:
            - name: "data"
              mountPath: "/var/lib/etcd"
            - name: "gate"
              mountPath: "/run/quorate"
            - name: "api-access"
              mountPath: "/var/run/secrets/kubernetes.io/serviceaccount"
              readOnly: true
            - name: "tls-client"
              mountPath: "/etc/quorate/tls/client"
              readOnly: true
            - name: "tls-peer"
              mountPath: "/etc/quorate/tls/peer"
              readOnly: true
            - name: "tls-agent"
              mountPath: "/etc/quorate/tls/agent"
              readOnly: true
          lifecycle:
            postStart:
              exec:
                command:
                  - "/bin/sh"
                  - "-c"
                  - "test -p /run/quorate/etcd.yaml || mkfifo -m 0644 /run/quorate/etcd.yaml || test -p /run/quorate/etcd.yaml"
          livenessProbe:
            httpGet:
              path: "/livez"
              port: 2382
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          terminationMessagePolicy: "FallbackToLogsOnError"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - "ALL"
          restartPolicy: "Always"
          env:
            - name: "QUORATE_CLUSTER"
              value: "__NAME__"
            - name: "QUORATE_NAMESPACE"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.namespace"
            - name: "QUORATE_SERVICE"
              value: "__NAME__-headless"
            - name: "QUORATE_CLUSTER_DOMAIN"
              value: "__DOMAIN__"
            - name: "QUORATE_POD_NAME"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.name"
            - name: "QUORATE_POD_UID"
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.uid"
            - name: "QUORATE_POD_IP"
              valueFrom:
                fieldRef:
                  fieldPath: "status.podIPs"
            - name: "QUORATE_LISTEN_ADDRESS"
              value: "0.0.0.0"
            - name: "QUORATE_HOST_TEMPLATE"
              value: "{fqdn}"
            - name: "QUORATE_CLIENT_PORT"
              value: "__PORT_client__"
            - name: "QUORATE_PEER_PORT"
              value: "__PORT_peer__"
            - name: "QUORATE_METRICS_PORT"
              value: "__PORT_metrics__"
            - name: "QUORATE_AGENT_PORT"
              value: "2382"
            - name: "QUORATE_CLIENT_SCHEME"
              value: "https"
            - name: "QUORATE_PEER_SCHEME"
              value: "https"
            - name: "QUORATE_TLS_CLIENT"
              value: "/etc/quorate/tls/client"
            - name: "QUORATE_TLS_PEER"
              value: "/etc/quorate/tls/peer"
            - name: "QUORATE_TLS_AGENT"
              value: "/etc/quorate/tls/agent"
            - name: "QUORATE_TLS_PEER_NAME"
              value: "etcd-peer"
            - name: "QUORATE_AGENT_CHANNEL"
              value: "tls"
            - name: "QUORATE_AGENT_TLS_PORT"
              value: "2383"
            - name: "QUORATE_VOLUME"
              value: "/var/lib/etcd"
            - name: "QUORATE_ETCD_MEMORY_BYTES"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.memory"
                  divisor: "1"
            - name: "QUORATE_ETCD_MILLICPU"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.cpu"
                  divisor: "1m"
            - name: "QUORATE_GATE"
              value: "/run/quorate/etcd.yaml"
            - name: "QUORATE_ETCD_VERSION"
              value: "3.6.16"
            - name: "QUORATE_ETCD_OPTIONS"
              value: "{}"
            - name: "QUORATE_GRACE_SECONDS"
              value: "60"
            - name: "QUORATE_API_TOKEN_FILE"
              value: "/var/run/secrets/kubernetes.io/serviceaccount/token"
            - name: "QUORATE_API_CA_FILE"
              value: "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt"
            - name: "MALLOC_ARENA_MAX"
              value: "1"
            - name: "MALLOC_MMAP_THRESHOLD_"
              value: "16384"
            - name: "MALLOC_MMAP_MAX_"
              value: "100000"
            - name: "MALLOC_TOP_PAD_"
              value: "16384"
            - name: "MALLOC_TRIM_THRESHOLD_"
              value: "32768"
            - name: "UV_THREADPOOL_SIZE"
              value: "2"
      containers:
        - name: "etcd"
          image: "quay.io/coreos/etcd:v3.6.16"
          imagePullPolicy: "IfNotPresent"
          command:
            - "etcd"
            - "--config-file=/run/quorate/etcd.yaml"
          workingDir: "/"
          env:
            - name: "QUORATE_MEMORY_MIB"
              valueFrom:
                resourceFieldRef:
                  containerName: "etcd"
                  resource: "limits.memory"
                  divisor: "1Mi"
            - name: "GOMEMLIMIT"
              value: "$(QUORATE_MEMORY_MIB)000000"
            - name: "GOTRACEBACK"
              value: "none"
            - name: "NO_PROXY"
              value: "*"
          ports:
            - name: "client"
              containerPort: __PORT_client__
              protocol: "TCP"
            - name: "peer"
              containerPort: __PORT_peer__
              protocol: "TCP"
            - name: "metrics"
              containerPort: __PORT_metrics__
              protocol: "TCP"
          resources:
            requests:
              cpu: "100m"
              memory: "128Mi"
            limits:
              cpu: "1000m"
              memory: "1Gi"
          volumeMounts:
            - name: "data"
              mountPath: "/var/lib/etcd"
            - name: "gate"
              mountPath: "/run/quorate"
              readOnly: true
            - name: "tls-client"
              mountPath: "/etc/quorate/tls/client"
              readOnly: true
            - name: "tls-peer"
              mountPath: "/etc/quorate/tls/peer"
              readOnly: true
          lifecycle:
            preStop:
              httpGet:
                path: "/leave"
                port: 2382
          startupProbe:
            httpGet:
              path: "/started?wait=20s"
              port: 2382
            periodSeconds: 1
            timeoutSeconds: 25
            failureThreshold: 31536000
          livenessProbe:
            httpGet:
              path: "/livez"
              port: __PORT_metrics__
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 30
          readinessProbe:
            httpGet:
              path: "/readyz"
              port: __PORT_metrics__
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          terminationMessagePolicy: "FallbackToLogsOnError"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - "ALL"
      volumes:
        - name: "gate"
          emptyDir:
            medium: "Memory"
            sizeLimit: "1Mi"
        - name: "api-access"
          projected:
            sources:
              - serviceAccountToken:
                  path: "token"
                  expirationSeconds: 3607
              - configMap:
                  name: "kube-root-ca.crt"
                  items:
                    - key: "ca.crt"
                      path: "ca.crt"
        - name: "tls-client"
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "__NAME__-server-tls"
                  items:
                    - key: "tls.crt"
                      path: "tls.crt"
                    - key: "tls.key"
                      path: "tls.key"
                    - key: "ca.crt"
                      path: "ca.crt"
        - name: "tls-peer"
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "__NAME__-peer-tls"
                  items:
                    - key: "tls.crt"
                      path: "tls.crt"
                    - key: "tls.key"
                      path: "tls.key"
                    - key: "ca.crt"
                      path: "ca.crt"
        - name: "tls-agent"
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "__NAME__-agent-tls"
                  items:
                    - key: "tls.crt"
                      path: "tls.crt"
                    - key: "tls.key"
                      path: "tls.key"
                    - key: "ca.crt"
                      path: "ca.crt"
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: "kubernetes.io/hostname"
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: "etcd"
                    app.kubernetes.io/instance: "__NAME__"
                    app.kubernetes.io/component: "database"
                    etcd.etcd.io/cluster: "__NAME__"
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: "topology.kubernetes.io/zone"
          whenUnsatisfiable: "ScheduleAnyway"
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "etcd"
              app.kubernetes.io/instance: "__NAME__"
              app.kubernetes.io/component: "database"
              etcd.etcd.io/cluster: "__NAME__"
claim:
  apiVersion: "v1"
  kind: "PersistentVolumeClaim"
  metadata:
    name: "data"
    labels:
      app.kubernetes.io/name: "etcd"
      app.kubernetes.io/instance: "__NAME__"
      app.kubernetes.io/component: "database"
      etcd.etcd.io/cluster: "__NAME__"
    annotations:
      argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
      argocd.argoproj.io/compare-options: "IgnoreExtraneous"
  spec:
    accessModes:
      - "ReadWriteOnce"
    volumeMode: "Filesystem"
    resources:
      requests:
        storage: "10Gi"
peerPorts:
  - name: "peer"
    port: __PORT_peer__
    protocol: "TCP"
    appProtocol: "etcd-server"
  - name: "client"
    port: __PORT_client__
    protocol: "TCP"
    appProtocol: "etcd-client"
  - name: "metrics"
    port: __PORT_metrics__
    protocol: "TCP"
    appProtocol: "http"
  - name: "agent"
    port: 2382
    protocol: "TCP"
    appProtocol: "http"
  - name: "agent-tls"
    port: 2383
    protocol: "TCP"
    appProtocol: "https"
jobs:
  plain:
    activeDeadlineSeconds: 21600
    template:
      metadata:
        labels: {}
        annotations:
          kubectl.kubernetes.io/default-container: "job"
      spec:
        restartPolicy: "Never"
        serviceAccountName: ""
        automountServiceAccountToken: false
        enableServiceLinks: false
        securityContext:
          runAsNonRoot: true
          runAsUser: 65532
          runAsGroup: 65532
          fsGroup: 65532
          fsGroupChangePolicy: "OnRootMismatch"
          seccompProfile:
            type: "RuntimeDefault"
        containers:
          - name: "job"
            image: "set by the templates"
            imagePullPolicy: "IfNotPresent"
            command:
              - "/usr/local/bin/node"
              - "--max-semi-space-size=1"
              - "--scavenger-max-new-space-capacity-mb=1"
              - "--optimize-for-size"
              - "/app/bin/backup.cjs"
              - "job"
            env:
              - name: "QUORATE_POD_NAME"
                valueFrom:
                  fieldRef:
                    fieldPath: "metadata.name"
            resources:
              requests:
                cpu: "50m"
                memory: "128Mi"
              limits:
                memory: "256Mi"
            volumeMounts:
              - name: "api-access"
                mountPath: "/var/run/secrets/kubernetes.io/serviceaccount"
                readOnly: true
            terminationMessagePolicy: "FallbackToLogsOnError"
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop:
                  - "ALL"
        volumes:
          - name: "api-access"
            projected:
              sources:
                - serviceAccountToken:
                    path: "token"
                    expirationSeconds: 3607
                - configMap:
                    name: "kube-root-ca.crt"
                    items:
                      - key: "ca.crt"
                        path: "ca.crt"
        terminationGracePeriodSeconds: 0
        tolerations:
          - key: "node.kubernetes.io/not-ready"
            operator: "Exists"
            effect: "NoExecute"
            tolerationSeconds: 15
          - key: "node.kubernetes.io/unreachable"
            operator: "Exists"
            effect: "NoExecute"
            tolerationSeconds: 15
    completionMode: "Indexed"
  restore:
    activeDeadlineSeconds: 21600
    template:
      metadata:
        labels: {}
        annotations:
          kubectl.kubernetes.io/default-container: "job"
      spec:
        restartPolicy: "Never"
        serviceAccountName: ""
        automountServiceAccountToken: false
        enableServiceLinks: false
        securityContext:
          runAsNonRoot: true
          runAsUser: 65532
          runAsGroup: 65532
          fsGroup: 65532
          fsGroupChangePolicy: "OnRootMismatch"
          seccompProfile:
            type: "RuntimeDefault"
        shareProcessNamespace: true
        initContainers:
          - name: "gate"
            image: "set by the templates"
            imagePullPolicy: "IfNotPresent"
            command:
              - "/bin/sh"
              - "-c"
              - "test -p /run/quorate/etcd.yaml || mkfifo -m 0644 /run/quorate/etcd.yaml || test -p /run/quorate/etcd.yaml"
            resources:
              requests:
                cpu: "10m"
                memory: "16Mi"
              limits:
                memory: "32Mi"
            volumeMounts:
              - name: "gate"
                mountPath: "/run/quorate"
            terminationMessagePolicy: "FallbackToLogsOnError"
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop:
                  - "ALL"
          - name: "etcd"
            image: "quay.io/coreos/etcd:v3.6.16"
            imagePullPolicy: "IfNotPresent"
            command:
              - "etcd"
              - "--config-file=/run/quorate/etcd.yaml"
            workingDir: "/"
            resources:
              requests:
                cpu: "10m"
                memory: "32Mi"
              limits:
                memory: "128Mi"
            volumeMounts:
              - name: "gate"
                mountPath: "/run/quorate"
                readOnly: true
            terminationMessagePolicy: "FallbackToLogsOnError"
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop:
                  - "ALL"
            restartPolicy: "Always"
        containers:
          - name: "job"
            image: "set by the templates"
            imagePullPolicy: "IfNotPresent"
            command:
              - "/usr/local/bin/node"
              - "--max-semi-space-size=1"
              - "--scavenger-max-new-space-capacity-mb=1"
              - "--optimize-for-size"
              - "/app/bin/backup.cjs"
              - "job"
            env:
              - name: "QUORATE_POD_NAME"
                valueFrom:
                  fieldRef:
                    fieldPath: "metadata.name"
              - name: "QUORATE_POD_IP"
                valueFrom:
                  fieldRef:
                    fieldPath: "status.podIP"
            ports:
              - name: "data"
                containerPort: 2384
                protocol: "TCP"
            resources:
              requests:
                cpu: "100m"
                memory: "256Mi"
              limits:
                memory: "1Gi"
            volumeMounts:
              - name: "api-access"
                mountPath: "/var/run/secrets/kubernetes.io/serviceaccount"
                readOnly: true
              - name: "work"
                mountPath: "/work"
            terminationMessagePolicy: "FallbackToLogsOnError"
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop:
                  - "ALL"
        volumes:
          - name: "api-access"
            projected:
              sources:
                - serviceAccountToken:
                    path: "token"
                    expirationSeconds: 3607
                - configMap:
                    name: "kube-root-ca.crt"
                    items:
                      - key: "ca.crt"
                        path: "ca.crt"
          - name: "work"
            emptyDir: {}
          - name: "gate"
            emptyDir:
              medium: "Memory"
              sizeLimit: "1Mi"
        terminationGracePeriodSeconds: 0
        tolerations:
          - key: "node.kubernetes.io/not-ready"
            operator: "Exists"
            effect: "NoExecute"
            tolerationSeconds: 15
          - key: "node.kubernetes.io/unreachable"
            operator: "Exists"
            effect: "NoExecute"
            tolerationSeconds: 15
    completionMode: "Indexed"
  tool:
    activeDeadlineSeconds: 21600
    template:
      metadata:
        labels: {}
        annotations:
          kubectl.kubernetes.io/default-container: "job"
      spec:
        restartPolicy: "Never"
        serviceAccountName: ""
        automountServiceAccountToken: false
        enableServiceLinks: false
        securityContext:
          runAsNonRoot: true
          runAsUser: 65532
          runAsGroup: 65532
          fsGroup: 65532
          fsGroupChangePolicy: "OnRootMismatch"
          seccompProfile:
            type: "RuntimeDefault"
        containers:
          - name: "job"
            image: "set by the templates"
            imagePullPolicy: "IfNotPresent"
            command:
              - "/usr/local/bin/node"
              - "--max-semi-space-size=1"
              - "--scavenger-max-new-space-capacity-mb=1"
              - "--optimize-for-size"
              - "/app/bin/backup.cjs"
              - "job"
            env:
              - name: "QUORATE_POD_NAME"
                valueFrom:
                  fieldRef:
                    fieldPath: "metadata.name"
            resources:
              requests:
                cpu: "100m"
                memory: "256Mi"
              limits:
                memory: "1Gi"
            volumeMounts:
              - name: "work"
                mountPath: "/work"
            terminationMessagePolicy: "FallbackToLogsOnError"
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop:
                  - "ALL"
        volumes:
          - name: "work"
            emptyDir: {}
        terminationGracePeriodSeconds: 0
        tolerations:
          - key: "node.kubernetes.io/not-ready"
            operator: "Exists"
            effect: "NoExecute"
            tolerationSeconds: 15
          - key: "node.kubernetes.io/unreachable"
            operator: "Exists"
            effect: "NoExecute"
            tolerationSeconds: 15
    completionMode: "Indexed"
  prepare:
    activeDeadlineSeconds: 300
    podFailurePolicy:
      rules:
        - action: "FailJob"
          onExitCodes:
            containerName: "job"
            operator: "In"
            values:
              - 3
    template:
      metadata:
        labels: {}
        annotations:
          kubectl.kubernetes.io/default-container: "job"
      spec:
        restartPolicy: "Never"
        serviceAccountName: ""
        automountServiceAccountToken: false
        enableServiceLinks: false
        securityContext:
          runAsNonRoot: true
          runAsUser: 65532
          runAsGroup: 65532
          fsGroup: 65532
          fsGroupChangePolicy: "OnRootMismatch"
          seccompProfile:
            type: "RuntimeDefault"
        containers:
          - name: "job"
            image: "set by the templates"
            imagePullPolicy: "IfNotPresent"
            command:
              - "/usr/local/bin/node"
              - "--max-semi-space-size=1"
              - "--scavenger-max-new-space-capacity-mb=1"
              - "--optimize-for-size"
              - "/app/bin/backup.cjs"
              - "job"
            env:
              - name: "QUORATE_POD_NAME"
                valueFrom:
                  fieldRef:
                    fieldPath: "metadata.name"
            resources:
              requests:
                cpu: "50m"
                memory: "128Mi"
              limits:
                memory: "256Mi"
            volumeMounts:
              - name: "api-access"
                mountPath: "/var/run/secrets/kubernetes.io/serviceaccount"
                readOnly: true
            terminationMessagePolicy: "FallbackToLogsOnError"
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop:
                  - "ALL"
        volumes:
          - name: "api-access"
            projected:
              sources:
                - serviceAccountToken:
                    path: "token"
                    expirationSeconds: 3607
                - configMap:
                    name: "kube-root-ca.crt"
                    items:
                      - key: "ca.crt"
                        path: "ca.crt"
        tolerations:
          - key: "node.kubernetes.io/not-ready"
            operator: "Exists"
            effect: "NoExecute"
            tolerationSeconds: 15
          - key: "node.kubernetes.io/unreachable"
            operator: "Exists"
            effect: "NoExecute"
            tolerationSeconds: 15
    completionMode: "Indexed"
network:
  clients:
    ports:
      - port: __PORT_client__
        protocol: "TCP"
  ingress:
    - from:
        - podSelector:
            matchLabels:
              etcd.etcd.io/cluster: "__NAME__"
        - podSelector:
            matchLabels:
              etcd.etcd.io/chart-job: "__NAME__"
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/managed-by: "quorate"
      ports:
        - port: __PORT_client__
          protocol: "TCP"
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/managed-by: "quorate"
      ports:
        - port: __PORT_peer__
          protocol: "TCP"
    - ports:
        - port: __PORT_metrics__
          protocol: "TCP"
        - port: 2386
          protocol: "TCP"
  egress:
    - to:
        - podSelector:
            matchLabels:
              etcd.etcd.io/cluster: "__NAME__"
        - podSelector:
            matchLabels:
              etcd.etcd.io/chart-job: "__NAME__"
    - ports:
        - port: 53
          protocol: "UDP"
        - port: 53
          protocol: "TCP"
        - port: 5353
          protocol: "UDP"
        - port: 5353
          protocol: "TCP"
    - ports:
        - port: 443
          protocol: "TCP"
        - port: 6443
          protocol: "TCP"
        - port: 8443
          protocol: "TCP"
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/managed-by: "quorate"
  jobs:
    podSelector:
      matchLabels:
        etcd.etcd.io/chart-job: "__NAME__"
    policyTypes:
      - "Ingress"
      - "Egress"
    ingress:
      - from:
          - podSelector:
              matchLabels:
                etcd.etcd.io/cluster: "__NAME__"
        ports:
          - port: 2384
            protocol: "TCP"
    egress:
      - {}
tlsVolumes:
  - volume:
      name: "tls-agent"
      projected:
        defaultMode: 288
        sources:
          - secret:
              name: "__NAME__-agent-tls"
              items:
                - key: "tls.crt"
                  path: "tls.crt"
                - key: "tls.key"
                  path: "tls.key"
                - key: "ca.crt"
                  path: "ca.crt"
    mountPath: "/etc/quorate/tls/agent"
  - volume:
      name: "tls-client"
      projected:
        defaultMode: 288
        sources:
          - secret:
              name: "__NAME__-server-tls"
              items:
                - key: "ca.crt"
                  path: "ca.crt"
    mountPath: "/etc/quorate/tls/client"
jwt:
  flag: "jwt,priv-key=/etc/quorate/token/jwt-token.pem"
  volumes:
    - name: "token-signing-key"
      projected:
        defaultMode: 288
        sources:
          - secret:
              name: ""
              items:
                - key: "jwt-token.pem"
                  path: "jwt-token.pem"
  mounts:
    - name: "token-signing-key"
      mountPath: "/etc/quorate/token"
      readOnly: true
paths:
  storeSecrets: "/etc/quorate/store"
  backups: "/backups"
storeSecrets:
  S3:
    - value: "credentialsSecret"
      file: "accessKey"
      items:
        - key: "accessKey"
          path: "accessKey"
        - key: "AWS_ACCESS_KEY_ID"
          path: "accessKey.1"
        - key: "ACCESS_KEY_ID"
          path: "accessKey.2"
    - value: "credentialsSecret"
      file: "secretKey"
      items:
        - key: "secretKey"
          path: "secretKey"
        - key: "AWS_SECRET_ACCESS_KEY"
          path: "secretKey.1"
        - key: "SECRET_ACCESS_KEY"
          path: "secretKey.2"
    - value: "credentialsSecret"
      file: "sessionToken"
      items:
        - key: "sessionToken"
          path: "sessionToken"
        - key: "AWS_SESSION_TOKEN"
          path: "sessionToken.1"
    - value: "caSecret"
      file: "ca.crt"
      items:
        - key: "ca.crt"
          path: "ca.crt"
    - value: "encryptionKeySecret"
      file: "key"
      items:
        - key: "key"
          path: "key"
  GCS:
    - value: "credentialsSecret"
      file: "serviceAccount"
      items:
        - key: "serviceAccount"
          path: "serviceAccount"
        - key: "credentials.json"
          path: "serviceAccount.1"
        - key: "key.json"
          path: "serviceAccount.2"
    - value: "encryptionKeySecret"
      file: "key"
      items:
        - key: "key"
          path: "key"
  Azure:
    - value: "credentialsSecret"
      file: "accountKey"
      items:
        - key: "accountKey"
          path: "accountKey"
        - key: "AZURE_STORAGE_KEY"
          path: "accountKey.1"
        - key: "AZURE_STORAGE_ACCOUNT_KEY"
          path: "accountKey.2"
    - value: "credentialsSecret"
      file: "sasToken"
      items:
        - key: "sasToken"
          path: "sasToken"
        - key: "AZURE_STORAGE_SAS_TOKEN"
          path: "sasToken.1"
    - value: "encryptionKeySecret"
      file: "key"
      items:
        - key: "key"
          path: "key"
  Local:
    - value: "encryptionKeySecret"
      file: "key"
      items:
        - key: "key"
          path: "key"
rules:
  agent:
    - apiGroups:
        - "apps"
      resources:
        - "statefulsets"
      resourceNames:
        - "__NAME__"
      verbs:
        - "get"
    - apiGroups:
        - ""
      resources:
        - "configmaps"
      resourceNames:
        - "__NAME__-formation"
      verbs:
        - "get"
        - "update"
    - apiGroups:
        - ""
      resources:
        - "pods"
      resourceNames:
        - "__NAME__-0"
        - "__NAME__-1"
        - "__NAME__-2"
        - "__NAME__-3"
        - "__NAME__-4"
        - "__NAME__-5"
        - "__NAME__-6"
        - "__NAME__-7"
        - "__NAME__-8"
      verbs:
        - "get"
  password:
    - apiGroups:
        - ""
      resources:
        - "secrets"
      resourceNames:
        - "__NAME__"
        - "__NAME__-connection"
      verbs:
        - "get"
        - "update"
  tls:
    - apiGroups:
        - ""
      resources:
        - "pods"
      resourceNames:
        - "__NAME__-0"
        - "__NAME__-1"
        - "__NAME__-2"
        - "__NAME__-3"
        - "__NAME__-4"
        - "__NAME__-5"
        - "__NAME__-6"
        - "__NAME__-7"
        - "__NAME__-8"
      verbs:
        - "delete"
  providedCa:
    - apiGroups:
        - ""
      resources:
        - "secrets"
      resourceNames:
        - "__NAME__-server-tls"
        - "__NAME__-client-tls"
      verbs:
        - "get"
        - "update"
    - apiGroups:
        - ""
      resources:
        - "secrets"
      resourceNames:
        - "__NAME__-peer-tls"
      verbs:
        - "get"
  networkPolicy:
    - apiGroups:
        - "networking.k8s.io"
      resources:
        - "networkpolicies"
      verbs:
        - "list"
  prepare:
    - apiGroups:
        - "batch"
      resources:
        - "jobs"
      verbs:
        - "patch"
    - apiGroups:
        - ""
      resources:
        - "pods"
      verbs:
        - "get"
    - apiGroups:
        - ""
      resources:
        - "pods"
      verbs:
        - "patch"
    - apiGroups:
        - ""
      resources:
        - "pods"
      resourceNames:
        - "__NAME__-0"
        - "__NAME__-1"
        - "__NAME__-2"
        - "__NAME__-3"
        - "__NAME__-4"
        - "__NAME__-5"
        - "__NAME__-6"
        - "__NAME__-7"
        - "__NAME__-8"
      verbs:
        - "update"
    - apiGroups:
        - ""
      resources:
        - "persistentvolumeclaims"
      resourceNames:
        - "data-__NAME__-0"
        - "data-__NAME__-1"
        - "data-__NAME__-2"
        - "data-__NAME__-3"
        - "data-__NAME__-4"
        - "data-__NAME__-5"
        - "data-__NAME__-6"
        - "data-__NAME__-7"
        - "data-__NAME__-8"
      verbs:
        - "get"
    - apiGroups:
        - ""
      resources:
        - "configmaps"
      verbs:
        - "create"
    - apiGroups:
        - ""
      resources:
        - "configmaps"
      resourceNames:
        - "__NAME__-formation"
      verbs:
        - "get"
        - "update"
    - apiGroups:
        - ""
      resources:
        - "secrets"
      verbs:
        - "create"
    - apiGroups:
        - ""
      resources:
        - "secrets"
      resourceNames:
        - "__NAME__"
        - "__NAME__-jwt-token"
        - "__NAME__-ca"
        - "__NAME__-server-tls"
        - "__NAME__-peer-tls"
        - "__NAME__-agent-tls"
        - "__NAME__-client-tls"
        - "__NAME__-connection"
      verbs:
        - "get"
        - "update"
    - apiGroups:
        - "batch"
      resources:
        - "jobs"
      verbs:
        - "list"
        - "delete"
    - apiGroups:
        - "apps"
      resources:
        - "statefulsets"
      verbs:
        - "create"
    - apiGroups:
        - "apps"
      resources:
        - "statefulsets"
      resourceNames:
        - "__NAME__"
      verbs:
        - "get"
        - "update"
        - "delete"
    - apiGroups:
        - ""
      resources:
        - "pods"
      resourceNames:
        - "__NAME__-0"
        - "__NAME__-1"
        - "__NAME__-2"
        - "__NAME__-3"
        - "__NAME__-4"
        - "__NAME__-5"
        - "__NAME__-6"
        - "__NAME__-7"
        - "__NAME__-8"
      verbs:
        - "delete"
  setup:
    - apiGroups:
        - "batch"
      resources:
        - "jobs"
      verbs:
        - "patch"
    - apiGroups:
        - ""
      resources:
        - "pods"
      verbs:
        - "get"
    - apiGroups:
        - ""
      resources:
        - "pods"
      verbs:
        - "patch"
    - apiGroups:
        - ""
      resources:
        - "pods"
      resourceNames:
        - "__NAME__-0"
        - "__NAME__-1"
        - "__NAME__-2"
        - "__NAME__-3"
        - "__NAME__-4"
        - "__NAME__-5"
        - "__NAME__-6"
        - "__NAME__-7"
        - "__NAME__-8"
      verbs:
        - "update"
    - apiGroups:
        - ""
      resources:
        - "persistentvolumeclaims"
      resourceNames:
        - "data-__NAME__-0"
        - "data-__NAME__-1"
        - "data-__NAME__-2"
        - "data-__NAME__-3"
        - "data-__NAME__-4"
        - "data-__NAME__-5"
        - "data-__NAME__-6"
        - "data-__NAME__-7"
        - "data-__NAME__-8"
      verbs:
        - "get"
    - apiGroups:
        - ""
      resources:
        - "configmaps"
      verbs:
        - "create"
    - apiGroups:
        - ""
      resources:
        - "configmaps"
      resourceNames:
        - "__NAME__-formation"
      verbs:
        - "get"
        - "update"
    - apiGroups:
        - ""
      resources:
        - "secrets"
      verbs:
        - "create"
    - apiGroups:
        - ""
      resources:
        - "secrets"
      resourceNames:
        - "__NAME__"
        - "__NAME__-jwt-token"
        - "__NAME__-ca"
        - "__NAME__-server-tls"
        - "__NAME__-peer-tls"
        - "__NAME__-agent-tls"
        - "__NAME__-client-tls"
        - "__NAME__-connection"
      verbs:
        - "get"
        - "update"
    - apiGroups:
        - "apps"
      resources:
        - "statefulsets"
      resourceNames:
        - "__NAME__"
      verbs:
        - "get"
        - "update"
    - apiGroups:
        - ""
      resources:
        - "pods"
      resourceNames:
        - "__NAME__-0"
        - "__NAME__-1"
        - "__NAME__-2"
        - "__NAME__-3"
        - "__NAME__-4"
        - "__NAME__-5"
        - "__NAME__-6"
        - "__NAME__-7"
        - "__NAME__-8"
      verbs:
        - "delete"
  backup:
    - apiGroups:
        - "batch"
      resources:
        - "jobs"
      verbs:
        - "patch"
    - apiGroups:
        - ""
      resources:
        - "pods"
      verbs:
        - "get"
    - apiGroups:
        - ""
      resources:
        - "configmaps"
      resourceNames:
        - "__NAME__-formation"
      verbs:
        - "get"
  defrag:
    - apiGroups:
        - "batch"
      resources:
        - "jobs"
      verbs:
        - "patch"
    - apiGroups:
        - ""
      resources:
        - "pods"
      verbs:
        - "get"
certificates:
  server:
    commonName: "etcd-server"
    secretName: "__NAME__-server-tls"
    dnsNames:
      - "__NAME__-0.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-1.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-2.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-3.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-4.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-5.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-6.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-7.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-8.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__"
      - "__NAME__.__NAMESPACE__"
      - "__NAME__.__NAMESPACE__.svc"
      - "__NAME__.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-headless"
      - "__NAME__-headless.__NAMESPACE__"
      - "__NAME__-headless.__NAMESPACE__.svc"
      - "__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "localhost"
    ipAddresses:
      - "127.0.0.1"
      - "::1"
    usages:
      - "digital signature"
      - "server auth"
      - "client auth"
    duration: "7776000s"
    renewBefore: "6480000s"
    privateKey:
      algorithm: "ECDSA"
      size: 256
      encoding: "PKCS8"
      rotationPolicy: "Always"
    issuerRef:
      name: ""
      kind: "Issuer"
      group: "cert-manager.io"
  peer:
    commonName: "etcd-peer"
    secretName: "__NAME__-peer-tls"
    dnsNames:
      - "__NAME__-0.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-1.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-2.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-3.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-4.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-5.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-6.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-7.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-8.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
    ipAddresses: []
    usages:
      - "digital signature"
      - "server auth"
      - "client auth"
    duration: "7776000s"
    renewBefore: "6480000s"
    privateKey:
      algorithm: "ECDSA"
      size: 256
      encoding: "PKCS8"
      rotationPolicy: "Always"
    issuerRef:
      name: ""
      kind: "Issuer"
      group: "cert-manager.io"
  agent:
    commonName: "root"
    secretName: "__NAME__-agent-tls"
    dnsNames:
      - "__NAME__-0.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-1.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-2.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-3.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-4.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-5.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-6.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-7.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
      - "__NAME__-8.__NAME__-headless.__NAMESPACE__.svc.__DOMAIN__"
    ipAddresses: []
    usages:
      - "digital signature"
      - "server auth"
      - "client auth"
    duration: "7776000s"
    renewBefore: "6480000s"
    privateKey:
      algorithm: "ECDSA"
      size: 256
      encoding: "PKCS8"
      rotationPolicy: "Always"
    issuerRef:
      name: ""
      kind: "Issuer"
      group: "cert-manager.io"
  client:
    secretName: "__NAME__-client-tls"
    dnsNames:
      - "__NAME__-client.invalid"
    ipAddresses: []
    usages:
      - "digital signature"
      - "client auth"
    duration: "7776000s"
    renewBefore: "6480000s"
    privateKey:
      algorithm: "ECDSA"
      size: 256
      encoding: "PKCS8"
      rotationPolicy: "Always"
    issuerRef:
      name: ""
      kind: "Issuer"
      group: "cert-manager.io"
alerts:
  - alert: "EtcdNoLeader"
    expr: "max by (cluster, namespace) (etcd_server_has_leader{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-member\"} or 0 * up{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-member\"}) == 0"
    for: "1m"
    labels:
      severity: "critical"
    annotations:
      summary: "etcd cluster has no leader"
      description: "No member of cluster {{ $labels.namespace }}/{{ $labels.cluster }} has a leader, so writes fail. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause."
      runbook_url: "docs/runbooks/EtcdNoLeader.md"
  - alert: "EtcdMemberDown"
    expr: "min by (cluster, namespace, member) (etcd_server_has_leader{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-member\"} or 0 * up{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-member\"}) == 0"
    for: "10m"
    labels:
      severity: "warning"
    annotations:
      summary: "etcd member is down"
      description: "Member {{ $labels.namespace }}/{{ $labels.member }} has not served clients for 10 minutes. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause."
      runbook_url: "docs/runbooks/EtcdMemberDown.md"
  - alert: "EtcdDatabaseNearQuota"
    expr: "max by (cluster, namespace) (etcd_mvcc_db_total_size_in_bytes{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-member\"} / etcd_server_quota_backend_bytes{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-member\"}) > 0.8"
    for: "10m"
    labels:
      severity: "warning"
    annotations:
      summary: "etcd database is close to its quota"
      description: "The database of cluster {{ $labels.namespace }}/{{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its quota. At 100%, etcd rejects writes. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to see what to do."
      runbook_url: "docs/runbooks/EtcdDatabaseNearQuota.md"
  - alert: "EtcdDiskSlow"
    expr: "histogram_quantile(0.99, sum by (cluster, namespace, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-member\"}[5m]))) > 0.5"
    for: "10m"
    labels:
      severity: "warning"
    annotations:
      summary: "Disk of an etcd member is slow"
      description: "The 99th percentile of WAL fsync latency on member {{ $labels.namespace }}/{{ $labels.member }} is {{ $value | humanizeDuration }}. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause."
      runbook_url: "docs/runbooks/EtcdDiskSlow.md"
  - alert: "EtcdLeaderFlapping"
    expr: "max by (cluster, namespace) (increase(etcd_server_leader_changes_seen_total{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-member\"}[15m])) >= 4"
    for: "5m"
    labels:
      severity: "warning"
    annotations:
      summary: "etcd cluster has frequent leader changes"
      description: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has had {{ $value | humanize }} leader changes in the last 15 minutes. Writes stall at each change. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to see the leader changes and related Events."
      runbook_url: "docs/runbooks/EtcdLeaderFlapping.md"
  - alert: "EtcdBackupStale"
    expr: "label_replace(label_replace(((max by (namespace) (kube_job_created{namespace=\"__NAMESPACE__\",job_name=~\"__NAME__-backup-[0-9]+\"} and on (job_name) kube_job_failed{namespace=\"__NAMESPACE__\",job_name=~\"__NAME__-backup-[0-9]+\",condition=\"true\"} == 1) unless max by (namespace) (kube_cronjob_status_last_successful_time{namespace=\"__NAMESPACE__\",cronjob=\"__NAME__-backup\"}) >= max by (namespace) (kube_job_created{namespace=\"__NAMESPACE__\",job_name=~\"__NAME__-backup-[0-9]+\"} and on (job_name) kube_job_failed{namespace=\"__NAMESPACE__\",job_name=~\"__NAME__-backup-[0-9]+\",condition=\"true\"} == 1)) or time() - (max by (namespace) (kube_cronjob_status_last_schedule_time{namespace=\"__NAMESPACE__\",cronjob=\"__NAME__-backup\"}) unless max by (namespace) (kube_cronjob_status_last_successful_time{namespace=\"__NAMESPACE__\",cronjob=\"__NAME__-backup\"}) >= max by (namespace) (kube_cronjob_status_last_schedule_time{namespace=\"__NAMESPACE__\",cronjob=\"__NAME__-backup\"})) > 3600 or time() - max by (namespace) (kube_cronjob_next_schedule_time{namespace=\"__NAMESPACE__\",cronjob=\"__NAME__-backup\"}) > 3600) unless max by (namespace) (kube_cronjob_spec_suspend{namespace=\"__NAMESPACE__\",cronjob=\"__NAME__-backup\"}) == 1, \"cluster\", \"__NAME__\", \"\", \"\"), \"backup\", \"__NAME__-backup\", \"\", \"\")"
    for: "5m"
    labels:
      severity: "warning"
    annotations:
      summary: "Scheduled backup of an etcd cluster is overdue or failing"
      description: "Backup schedule {{ $labels.backup }} of cluster {{ $labels.namespace }}/{{ $labels.cluster }} is overdue or failing. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause."
      runbook_url: "docs/runbooks/EtcdBackupStale.md"
  - alert: "EtcdCertificateExpiring"
    expr: "min by (cluster, namespace, certificate) (label_replace(label_replace(quorate_certificate_expiry_seconds{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-agent\"}, \"certificate\", \"$1\", \"side\", \"(.+)\"), \"certificate\", \"server\", \"side\", \"client\")) < 7 * 86400"
    for: "1h"
    labels:
      severity: "warning"
    annotations:
      summary: "Certificate of an etcd cluster is about to expire"
      description: "Certificate {{ $labels.certificate }} of cluster {{ $labels.namespace }}/{{ $labels.cluster }} expires in {{ $value | humanizeDuration }} and has not been renewed. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause."
      runbook_url: "docs/runbooks/EtcdCertificateExpiring.md"
  - alert: "EtcdCaNotLoaded"
    expr: "max by (cluster, namespace) (quorate_certificate_ca_outdated{cluster=\"__NAME__\",namespace=\"__NAMESPACE__\",job=\"quorate-agent\"}) == 1"
    for: "30m"
    labels:
      severity: "warning"
    annotations:
      summary: "etcd cluster has not loaded its renewed CA"
      description: "Members of cluster {{ $labels.namespace }}/{{ $labels.cluster }} still trust only an earlier CA, and will reject connections when it expires. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause."
      runbook_url: "docs/runbooks/EtcdCaNotLoaded.md"
