{{- include "quorate.init" . -}}
{{- if .Values.networkPolicy.enabled }}
{{- $name := include "quorate.fullname" . }}
{{- $policy := .Values.networkPolicy }}
{{- $ports := .Values.containerPorts }}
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
  {{- if $policy.allowExternalEgress }}
  policyTypes: [Ingress]
  {{- else }}
  policyTypes: [Ingress, Egress]
  egress:
    - to:
        - podSelector: {matchLabels: {etcd.etcd.io/cluster: {{ quote $name }}}}
        - podSelector: {matchLabels: {etcd.etcd.io/chart-job: {{ quote $name }}}}
        - podSelector: {matchLabels: {app.kubernetes.io/managed-by: quorate}}
    # DNS, and the Kubernetes API, which no selector can name.
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 443, protocol: TCP}, {port: 6443, protocol: TCP}, {port: 8443, protocol: TCP}]
    {{- with $policy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
  ingress:
    # The members and the Jobs of this release can reach all ports.
    - from:
        - podSelector: {matchLabels: {etcd.etcd.io/cluster: {{ quote $name }}}}
        - podSelector: {matchLabels: {etcd.etcd.io/chart-job: {{ quote $name }}}}
    # The members and the Jobs of an EtcdCluster in this namespace can take the release over.
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/managed-by: quorate}}
      ports: [{port: {{ $ports.client }}, protocol: TCP}, {port: {{ $ports.peer }}, protocol: TCP}]
    - ports: [{port: {{ $ports.metrics }}, protocol: TCP}, {port: 2386, protocol: TCP}]
    - ports: [{port: {{ $ports.client }}, protocol: TCP}]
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
{{- end }}
