{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "operator.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "operator.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "operator.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  # Kubelet probes need no rule, because a node can always reach its own Pods.
  {{- if or .Values.metrics.enabled .Values.admission.webhook.enabled }}
  ingress:
    {{- if .Values.metrics.enabled }}
    - ports:
        - port: metrics
          protocol: TCP
      {{- with .Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- if .Values.admission.webhook.enabled }}
    # From the API server, which a selector cannot match.
    - ports:
        - port: webhook
          protocol: TCP
    {{- end }}
  {{- end }}
  egress:
    # To the API server, which a selector cannot match.
    - ports:
        {{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
          protocol: TCP
        {{- end }}
    # To the members: etcd, to manage users and roles, and the agents.
    - ports:
        - port: 2379
          protocol: TCP
        - port: 2382
          protocol: TCP
        - port: 2383
          protocol: TCP
    # To DNS. A NetworkPolicy matches the port of the Pod behind the Service, which is 5353 on OpenShift.
    - ports:
        {{- range list 53 5353 }}
        - port: {{ . }}
          protocol: UDP
        - port: {{ . }}
          protocol: TCP
        {{- end }}
{{- end }}
