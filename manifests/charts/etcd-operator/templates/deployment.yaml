apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "operator.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "operator.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "operator.labelsWith" (dict "root" . "more" .Values.podLabels) | nindent 8 }}
      annotations:
        {{- toYaml (merge dict (.Values.podAnnotations | default dict) (dict "kubectl.kubernetes.io/default-container" "operator")) | nindent 8 }}
    spec:
      serviceAccountName: {{ include "operator.serviceAccountName" . }}
      automountServiceAccountToken: true
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # Allows time to finish a reconcile and release the Lease, so that the next operator takes over immediately.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: {{ include "operator.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - /usr/local/bin/node
            {{- range .Values.nodeFlags }}
            - {{ . }}
            {{- end }}
            - /app/bin/quorate.cjs
            - operator
          args:
            {{- with .Values.namespaces }}
            - --namespaces={{ join "," . }}
            {{- end }}
            - --cluster-domain={{ .Values.clusterDomain }}
            - --sidecar-mode={{ .Values.sidecarMode }}
            - --workers={{ int .Values.workers }}
            {{- /* `helm upgrade --reuse-values` does not add the defaults of a newer chart. */}}
            {{- if hasKey .Values "concurrentUpgrades" }}
            - --concurrent-upgrades={{ int .Values.concurrentUpgrades }}
            {{- end }}
            - --log-level={{ .Values.logLevel }}
            - --metrics-bind-address={{ if .Values.metrics.enabled }}:8080{{ else }}0{{ end }}
            - --health-probe-bind-address=:8081
            {{- if .Values.admission.webhook.enabled }}
            - --webhook
            - --webhook-bind-address=:9443
            - --webhook-service={{ include "operator.serviceName" (dict "root" . "suffix" "webhook") }}
            {{- end }}
            # Each release has its own Lease, so that releases in the same namespace do not block each other.
            - --lease-name={{ include "operator.fullname" . }}
            {{- if not .Values.namespaces }}
            - --secrets-role={{ include "operator.fullname" . }}-secrets
            {{- end }}
          {{- $env := .Values.env | default dict }}
          env:
            {{- if not (hasKey $env "POD_NAMESPACE") }}
            # The namespace of the leader election Lease.
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- end }}
            {{- if not (hasKey $env "QUORATE_POD_UID") }}
            # A restarted container resumes the Lease of its Pod.
            - name: QUORATE_POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            {{- end }}
            {{- if not (hasKey $env "POD_SERVICE_ACCOUNT") }}
            - name: POD_SERVICE_ACCOUNT
              valueFrom:
                fieldRef:
                  fieldPath: spec.serviceAccountName
            {{- end }}
            {{- if not (hasKey $env "QUORATE_AGENT_IMAGE") }}
            - name: QUORATE_AGENT_IMAGE
              value: {{ .Values.agent.image | default (include "operator.image" .) }}
            {{- end }}
            {{- if not (hasKey $env "QUORATE_AGENT_IMAGE_PULL_POLICY") }}
            - name: QUORATE_AGENT_IMAGE_PULL_POLICY
              value: {{ .Values.agent.pullPolicy | default .Values.image.pullPolicy }}
            {{- end }}
            {{- range $name, $value := $env }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
          ports:
            {{- if .Values.metrics.enabled }}
            - name: metrics
              containerPort: 8080
              protocol: TCP
            {{- end }}
            - name: health
              containerPort: 8081
              protocol: TCP
            {{- if .Values.admission.webhook.enabled }}
            - name: webhook
              containerPort: 9443
              protocol: TCP
            {{- end }}
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            {{- /* The operator responds slowly on an overloaded node, and a restart would add to the load. */}}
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
            {{- toYaml .Values.resources | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if gt (int .Values.replicas) 1 }}
      # Spreads the replicas over nodes, so that a standby survives the failure of the leader's node.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "operator.selectorLabels" . | nindent 14 }}
      {{- end }}
