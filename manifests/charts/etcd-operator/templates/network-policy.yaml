{{- if .Values.networkPolicy.enabled }}
{{- $rules := .Files.Get "files/network-flows.yaml" | fromYaml }}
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
    {{- toYaml $rules.metrics | nindent 4 }}
      {{- with .Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- if .Values.admission.webhook.enabled }}
    {{- toYaml $rules.webhook | nindent 4 }}
    {{- end }}
  {{- end }}
  egress:
    # To the API server, which a selector cannot match.
    - ports:
        {{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
          protocol: TCP
        {{- end }}
    {{- toYaml $rules.egress | nindent 4 }}
{{- end }}
