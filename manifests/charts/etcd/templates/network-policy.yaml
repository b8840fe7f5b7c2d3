{{- include "quorate.init" . -}}
{{- if .Values.networkPolicy.enabled }}
{{- $name := include "quorate.fullname" . }}
{{- $policy := .Values.networkPolicy }}
{{- $rules := .Parts.network }}
{{- /* A failed rollback to the Bitnami chart overwrites the policy with its name. The copy keeps the agents connected. */}}
{{- range $suffix := list "" "-members" }}
{{- with $ }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" $suffix) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress: {{- $policy.allowExternalEgress | ternary (list dict) (concat $rules.egress $policy.extraEgress) | toYaml | nindent 4 }}
  ingress:
    {{- toYaml $rules.ingress | nindent 4 }}
    - ports: {{ toJson $rules.clients.ports }}
      {{- if not $policy.allowExternal }}
      from:
        - podSelector: {matchLabels: { {{- $name }}-client: "true"}}
        {{- with $policy.ingressNSMatchLabels }}
        - namespaceSelector: {matchLabels: {{ toJson . }}}
          podSelector: {matchLabels: {{ toJson $policy.ingressNSPodMatchLabels }}}
        {{- end }}
      {{- end }}
    {{- with $policy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" "-jobs") | nindent 2 }}
spec: {{- toYaml $rules.jobs | nindent 2 }}
{{- end }}
