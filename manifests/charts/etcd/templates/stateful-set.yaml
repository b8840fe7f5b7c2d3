{{- include "etcd.init" . -}}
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
{{- $annotations := dict "etcd.etcd.io/chart" (merge (include "etcd.annotation" . | fromJson) (include "etcd.revision" . | fromJson) | toJson) }}
{{- with .Notes }}{{ $_ := set $annotations "etcd.etcd.io/values-notes" (join "\n" . | trunc 16000) }}{{ end }}
metadata: {{- include "etcd.metadata" (dict "root" . "annotations" $annotations) | nindent 2 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  serviceName: {{ include "etcd.fullname" . }}-headless
  podManagementPolicy: Parallel
  {{- $inherited := include "etcd.inheritedFields" . | default "{}" | fromJson }}
  {{- if $inherited }}
  # Without a partition, Kubernetes would re-create a deleted Pod from the old template, which no Service selects.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  selector: {{ toJson $inherited.selector }}
  {{- else }}
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {{- include "etcd.selector" . | nindent 6 }}
  {{- end }}
  template: {{- include "etcd.pod" . | nindent 4 }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates: {{- prepend .Values.extraVolumeClaimTemplates ($inherited.claim | default (include "etcd.claim" . | fromYaml)) | toYaml | nindent 4 }}
  {{- if .Values.persistentVolumeClaimRetentionPolicy.enabled }}
  persistentVolumeClaimRetentionPolicy: {{ omit .Values.persistentVolumeClaimRetentionPolicy "enabled" | toJson }}
  {{- end }}
  {{- end }}
{{- if .Values.pdb.create }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "etcd.metadata" (dict "root" .) | nindent 2 }}
spec:
  {{- if .Values.pdb.minAvailable }}
  minAvailable: {{ .Values.pdb.minAvailable }}
  {{- else }}
  maxUnavailable: {{ .Values.pdb.maxUnavailable | default 1 }}
  {{- end }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "etcd.selector" . | nindent 6 }}
{{- end }}
