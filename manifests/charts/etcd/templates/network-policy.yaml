{{- if .Values.networkPolicy.enabled }}
{{- $name := include "etcd.fullname" . }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "etcd.metadata" (dict "root" .) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "etcd.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The members and the Jobs of this release can reach all ports.
    - from:
        - podSelector: {matchLabels: {etcd.etcd.io/cluster: {{ quote $name }}}}
        - podSelector: {matchLabels: {etcd.etcd.io/chart-job: {{ quote $name }}}}
    # The members and the Jobs of an EtcdCluster in this namespace can take the release over.
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/managed-by: quorate}}
      ports: [{port: 2379, protocol: TCP}, {port: 2380, protocol: TCP}]
    - ports: [{port: 2381, protocol: TCP}, {port: 2386, protocol: TCP}]
    - ports: [{port: 2379, protocol: TCP}]
      {{- if not .Values.networkPolicy.allowExternal }}
      from:
        - podSelector: {matchLabels: { {{- $name }}-client: "true"}}
      {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
