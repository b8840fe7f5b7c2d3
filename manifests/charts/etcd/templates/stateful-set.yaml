{{- include "quorate.init" . -}}
{{ include "quorate.account" (dict "root" . "task" "agent") }}
{{- with .Values.auth.rbac.rootPassword }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "quorate.metadata" (dict "root" $ "suffix" "-desired-password") | nindent 2 }}
data:
  password: {{ b64enc . | quote }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
{{- $annotations := dict "etcd.etcd.io/chart" (merge (include "quorate.annotation" . | fromJson) (include "quorate.revision" . | fromJson) | toJson) }}
{{- with .Notes }}{{ $_ := set $annotations "etcd.etcd.io/values-notes" (join "\n" . | trunc 16000) }}{{ end }}
metadata: {{- include "quorate.metadata" (dict "root" . "annotations" $annotations) | nindent 2 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  {{- include "quorate.immutableFields" . | nindent 2 }}
  updateStrategy: {type: RollingUpdate}
  template: {{- include "quorate.pod" . | nindent 4 }}
  {{- if and .Values.persistence.enabled .Values.persistentVolumeClaimRetentionPolicy.enabled }}
  persistentVolumeClaimRetentionPolicy: {{ omit .Values.persistentVolumeClaimRetentionPolicy "enabled" | toJson }}
  {{- end }}
{{- if .Values.pdb.create }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "quorate.metadata" (dict "root" .) | nindent 2 }}
spec:
  {{- if .Values.pdb.minAvailable }}
  minAvailable: {{ .Values.pdb.minAvailable }}
  {{- else }}
  {{- /* An eviction deletes ephemeral data, which fewer than three members cannot restore. */}}
  maxUnavailable: {{ .Values.pdb.maxUnavailable | default (or .Values.persistence.enabled (ge (int .Values.replicaCount) 3) | ternary 1 0) }}
  {{- end }}
  {{- if and .Values.persistence.enabled (eq (int .Values.replicaCount) 1) }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
{{- end }}
