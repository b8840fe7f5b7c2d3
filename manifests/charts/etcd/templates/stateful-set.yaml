{{ include "etcd.account" (dict "root" . "task" "agent") }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "etcd.metadata" (dict "root" . "annotations" (dict "etcd.etcd.io/chart" (include "etcd.annotation" .))) | nindent 2 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  serviceName: {{ include "etcd.fullname" . }}-headless
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {{- include "etcd.selector" . | nindent 6 }}
  template: {{- include "etcd.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - {{- include "etcd.claim" . | nindent 6 }}
{{- if .Values.pdb.create }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "etcd.metadata" (dict "root" .) | nindent 2 }}
spec:
  {{- if .Values.pdb.minAvailable }}
  minAvailable: {{ toJson .Values.pdb.minAvailable }}
  {{- else }}
  maxUnavailable: {{ .Values.pdb.maxUnavailable | default 1 | toJson }}
  {{- end }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "etcd.selector" . | nindent 6 }}
{{- if and .Values.pdb.minAvailable .Values.pdb.maxUnavailable }}{{ fail "Set only one of pdb.minAvailable and pdb.maxUnavailable." }}{{ end }}
{{- end }}
