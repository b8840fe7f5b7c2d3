{{ include "etcd.account" (dict "root" . "task" "agent") }}
{{- with .Values.auth.rbac.rootPassword }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "etcd.metadata" (dict "root" $ "suffix" "-desired-password") | nindent 2 }}
data:
  password: {{ b64enc . | quote }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "etcd.metadata" (dict "root" . "annotations" (dict "etcd.etcd.io/chart" (merge (include "etcd.annotation" . | fromJson) (include "etcd.revision" . | fromJson) | toJson))) | nindent 2 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  serviceName: {{ include "etcd.fullname" . }}-headless
  podManagementPolicy: Parallel
  template: {{- include "etcd.pod" . | nindent 4 }}
  {{- with include "etcd.inheritedFields" . | default "{}" | fromJson }}
  # Without a partition, Kubernetes would re-create a deleted Pod from the old template, which no Service selects.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  selector: {{ toJson .selector }}
  volumeClaimTemplates: [{{ toJson .claim }}]
  {{- else }}
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {{- include "etcd.selector" . | nindent 6 }}
  volumeClaimTemplates:
    - {{- include "etcd.claim" . | nindent 6 }}
  {{- end }}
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
