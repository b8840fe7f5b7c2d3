apiVersion: v1
kind: ConfigMap
metadata:
  name: demo-formation
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
data:
  record: '{"format":1,"phase":"Unformed","clusterUid":"its-uid","generation":1,"maxLearners":8}'
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: demo-agent
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: demo-agent
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
rules:
  - apiGroups:
      - apps
    resources:
      - statefulsets
    resourceNames:
      - demo
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - demo-formation
    verbs:
      - get
      - update
  - apiGroups:
      - ""
    resources:
      - pods
    resourceNames:
      - demo-0
      - demo-1
      - demo-2
      - demo-3
      - demo-4
      - demo-5
      - demo-6
      - demo-7
      - demo-8
    verbs:
      - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: demo-agent
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: demo-agent
subjects:
  - kind: ServiceAccount
    name: demo-agent
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: demo-config
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
data:
  etcd-options.json: "{}"
---
apiVersion: v1
kind: Service
metadata:
  name: demo-peer
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: peer
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
  ports:
    - name: peer
      port: 2380
      protocol: TCP
      appProtocol: etcd-server
    - name: client
      port: 2379
      protocol: TCP
      appProtocol: etcd-client
    - name: metrics
      port: 2381
      protocol: TCP
      appProtocol: http
    - name: agent
      port: 2382
      protocol: TCP
      appProtocol: http
    - name: agent-tls
      port: 2383
      protocol: TCP
      appProtocol: https
---
apiVersion: v1
kind: Service
metadata:
  name: demo-client
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: client
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
  ports:
    - name: client
      port: 2379
      protocol: TCP
      appProtocol: etcd-client
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: demo
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: etcd
      app.kubernetes.io/instance: demo
      app.kubernetes.io/component: database
      etcd.etcd.io/cluster: demo
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: etcd
      app.kubernetes.io/instance: demo
      app.kubernetes.io/component: database
      etcd.etcd.io/cluster: demo
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: 2379
          protocol: TCP
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: etcd
              app.kubernetes.io/instance: demo
              app.kubernetes.io/component: database
              etcd.etcd.io/cluster: demo
      ports:
        - port: 2380
          protocol: TCP
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: etcd
              app.kubernetes.io/instance: demo
              app.kubernetes.io/component: database
              etcd.etcd.io/cluster: demo
        - podSelector:
            matchLabels:
              etcd.etcd.io/target-cluster: demo
              app.kubernetes.io/component: restore
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: etcd
              app.kubernetes.io/instance: demo
              app.kubernetes.io/component: restore
              etcd.etcd.io/cluster: demo
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: quorate
          namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: quorate-system
      ports:
        - port: 2382
          protocol: TCP
        - port: 2383
          protocol: TCP
    - ports:
        - port: 2381
          protocol: TCP
        - port: 2386
          protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo.jobs
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
spec:
  podSelector:
    matchLabels:
      etcd.etcd.io/target-cluster: demo
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: etcd
              app.kubernetes.io/instance: demo
              app.kubernetes.io/component: database
              etcd.etcd.io/cluster: demo
      ports:
        - port: 2384
          protocol: TCP
    - ports:
        - port: 2385
          protocol: TCP
  egress:
    - {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo
  namespace: shop
  labels:
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: database
    etcd.etcd.io/cluster: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/version: 3.6.16
  ownerReferences:
    - apiVersion: etcd.etcd.io/v1alpha1
      kind: EtcdCluster
      name: demo
      uid: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
      controller: true
      blockOwnerDeletion: true
spec:
  replicas: 3
  serviceName: demo-peer
  podManagementPolicy: Parallel
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: etcd
      app.kubernetes.io/instance: demo
      app.kubernetes.io/component: database
      etcd.etcd.io/cluster: demo
  template:
    metadata:
      labels:
        app.kubernetes.io/name: etcd
        app.kubernetes.io/instance: demo
        app.kubernetes.io/component: database
        etcd.etcd.io/cluster: demo
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/version: 3.6.16
      annotations:
        kubectl.kubernetes.io/default-container: etcd
        etcd.etcd.io/tls: client=tls,peer=tls
    spec:
      serviceAccountName: demo-agent
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        - name: agent
          image: registry.example/quorate:0.1.0
          imagePullPolicy: IfNotPresent
          command:
            - node
            - --lite-mode
            - /app/quorate.cjs
            - agent
          env:
            - name: QUORATE_CLUSTER
              value: demo
            - name: QUORATE_CLUSTER_UID
              value: 9d3c1c3e-5f0a-4e0e-9c57-0c1c0f0e5a11
            - name: QUORATE_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: QUORATE_SERVICE
              value: demo-peer
            - name: QUORATE_CLUSTER_DOMAIN
              value: cluster.local
            - name: QUORATE_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: QUORATE_POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            - name: QUORATE_POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIPs
            - name: QUORATE_LISTEN_ADDRESS
              value: 0.0.0.0
            - name: QUORATE_HOST_TEMPLATE
              value: "{fqdn}"
            - name: QUORATE_CLIENT_PORT
              value: "2379"
            - name: QUORATE_PEER_PORT
              value: "2380"
            - name: QUORATE_METRICS_PORT
              value: "2381"
            - name: QUORATE_AGENT_PORT
              value: "2382"
            - name: QUORATE_CLIENT_SCHEME
              value: https
            - name: QUORATE_PEER_SCHEME
              value: https
            - name: QUORATE_TLS_CLIENT
              value: /etc/quorate/tls/client
            - name: QUORATE_TLS_PEER
              value: /etc/quorate/tls/peer
            - name: QUORATE_TLS_AGENT
              value: /etc/quorate/tls/agent
            - name: QUORATE_TLS_CLIENT_TRUST
              value: abababababababababababababababababababababababababababababababab
            - name: QUORATE_TLS_PEER_TRUST
              value: cdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcd
            - name: QUORATE_TLS_PEER_NAME
              value: etcd-peer
            - name: QUORATE_AGENT_CHANNEL
              value: tls
            - name: QUORATE_AGENT_TLS_PORT
              value: "2383"
            - name: QUORATE_VOLUME
              value: /var/lib/etcd
            - name: QUORATE_ETCD_MEMORY_BYTES
              valueFrom:
                resourceFieldRef:
                  containerName: etcd
                  resource: limits.memory
                  divisor: "1"
            - name: QUORATE_ETCD_MILLICPU
              valueFrom:
                resourceFieldRef:
                  containerName: etcd
                  resource: limits.cpu
                  divisor: 1m
            - name: QUORATE_GATE
              value: /run/quorate/etcd.yaml
            - name: QUORATE_ETCD_VERSION
              value: 3.6.16
            - name: QUORATE_ETCD_OPTIONS
              value: "{}"
            - name: QUORATE_GRACE_SECONDS
              value: "60"
            - name: QUORATE_API_TOKEN_FILE
              value: /var/run/secrets/kubernetes.io/serviceaccount/token
            - name: QUORATE_API_CA_FILE
              value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
            - name: MALLOC_ARENA_MAX
              value: "1"
          ports:
            - name: agent
              containerPort: 2382
              protocol: TCP
            - name: agent-tls
              containerPort: 2383
              protocol: TCP
          resources:
            requests:
              cpu: 20m
              memory: 96Mi
            limits:
              memory: 192Mi
          volumeMounts:
            - name: data
              mountPath: /var/lib/etcd
            - name: gate
              mountPath: /run/quorate
            - name: api-access
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
            - name: tls-client
              mountPath: /etc/quorate/tls/client
              readOnly: true
            - name: tls-peer
              mountPath: /etc/quorate/tls/peer
              readOnly: true
            - name: tls-agent
              mountPath: /etc/quorate/tls/agent
              readOnly: true
          lifecycle:
            postStart:
              exec:
                command:
                  - /bin/sh
                  - -c
                  - test -p /run/quorate/etcd.yaml || mkfifo -m 0644 /run/quorate/etcd.yaml || test -p /run/quorate/etcd.yaml
          livenessProbe:
            httpGet:
              path: /livez
              port: 2382
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          restartPolicy: Always
      containers:
        - name: etcd
          image: quay.io/coreos/etcd:v3.6.16
          imagePullPolicy: IfNotPresent
          command:
            - etcd
            - --config-file=/run/quorate/etcd.yaml
          workingDir: /
          env:
            - name: QUORATE_MEMORY_MIB
              valueFrom:
                resourceFieldRef:
                  containerName: etcd
                  resource: limits.memory
                  divisor: 1Mi
            - name: GOMEMLIMIT
              value: $(QUORATE_MEMORY_MIB)000000
            - name: GOTRACEBACK
              value: none
            - name: NO_PROXY
              value: "*"
          ports:
            - name: client
              containerPort: 2379
              protocol: TCP
            - name: peer
              containerPort: 2380
              protocol: TCP
            - name: metrics
              containerPort: 2381
              protocol: TCP
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              cpu: 1000m
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /var/lib/etcd
            - name: gate
              mountPath: /run/quorate
              readOnly: true
            - name: tls-client
              mountPath: /etc/quorate/tls/client
              readOnly: true
            - name: tls-peer
              mountPath: /etc/quorate/tls/peer
              readOnly: true
          lifecycle:
            preStop:
              httpGet:
                path: /leave
                port: 2382
          startupProbe:
            httpGet:
              path: /started?wait=20s
              port: 2382
            periodSeconds: 1
            timeoutSeconds: 25
            failureThreshold: 31536000
          livenessProbe:
            httpGet:
              path: /livez
              port: 2381
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 30
          readinessProbe:
            httpGet:
              path: /readyz
              port: 2381
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
      volumes:
        - name: gate
          emptyDir:
            medium: Memory
            sizeLimit: 1Mi
        - name: api-access
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 3607
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - key: ca.crt
                      path: ca.crt
        - name: tls-client
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: demo-server-tls
                  items:
                    - key: tls.crt
                      path: tls.crt
                    - key: tls.key
                      path: tls.key
                    - key: ca.crt
                      path: ca.crt
        - name: tls-peer
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: demo-peer-tls
                  items:
                    - key: tls.crt
                      path: tls.crt
                    - key: tls.key
                      path: tls.key
                    - key: ca.crt
                      path: ca.crt
        - name: tls-agent
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: demo-agent-tls
                  items:
                    - key: tls.crt
                      path: tls.crt
                    - key: tls.key
                      path: tls.key
                    - key: ca.crt
                      path: ca.crt
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: etcd
                    app.kubernetes.io/instance: demo
                    app.kubernetes.io/component: database
                    etcd.etcd.io/cluster: demo
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: etcd
              app.kubernetes.io/instance: demo
              app.kubernetes.io/component: database
              etcd.etcd.io/cluster: demo
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          app.kubernetes.io/name: etcd
          app.kubernetes.io/instance: demo
          app.kubernetes.io/component: database
          etcd.etcd.io/cluster: demo
        annotations:
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          argocd.argoproj.io/compare-options: IgnoreExtraneous
      spec:
        accessModes:
          - ReadWriteOnce
        volumeMode: Filesystem
        resources:
          requests:
            storage: 10Gi
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
