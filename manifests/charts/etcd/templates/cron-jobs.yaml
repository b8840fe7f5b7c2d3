{{- include "quorate.init" . -}}
{{- if include "quorate.store" . }}
{{ include "quorate.account" (dict "root" . "task" "backup" "otherAccount" .Values.backup.serviceAccountName) }}
{{- end }}
{{- if .Values.backup.schedule }}
---
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" "-backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: {{ quote .Values.backup.timeZone }}
  suspend: {{ eq (int .Values.replicaCount) 0 }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: {{ .Values.disasterRecovery.cronjob.historyLimit }}
  failedJobsHistoryLimit: 1
  jobTemplate:
    spec: {{- include "quorate.job" (dict "root" . "task" "backup") | nindent 6 }}
{{- end }}
{{- with .Values.disasterRecovery }}
{{- if and .enabled (not .pvc.existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
{{- $kept := merge (dict "helm.sh/resource-policy" "keep") $.Parts.claim.metadata.annotations }}
{{- $metadata := include "quorate.metadata" (dict "root" $ "suffix" "-snapshotter" "annotations" $kept) | fromYaml }}
{{- /* The command that deletes the data of a release selects this label, and must spare the backups. */}}
{{- $_ := unset $metadata.labels "etcd.etcd.io/cluster" }}
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: {{ quote .pvc.size }}}}
  storageClassName: {{ quote .pvc.storageClassName }}
{{- end }}
{{- end }}
{{- if .Values.defrag.enabled }}
{{- $cron := .Values.defrag.cronjob }}
---
{{ include "quorate.account" (dict "root" . "task" "defrag") }}
---
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" "-defrag" "labels" $cron.labels "annotations" $cron.annotations) | nindent 2 }}
spec:
  schedule: {{ quote $cron.schedule }}
  suspend: {{ or $cron.suspend (eq (int .Values.replicaCount) 0) }}
  concurrencyPolicy: Forbid
  {{- with $cron.startingDeadlineSeconds }}
  startingDeadlineSeconds: {{ . }}
  {{- end }}
  successfulJobsHistoryLimit: {{ $cron.successfulJobsHistoryLimit }}
  failedJobsHistoryLimit: {{ $cron.failedJobsHistoryLimit }}
  jobTemplate:
    spec: {{- include "quorate.job" (dict "root" . "task" "defrag") | nindent 6 }}
{{- end }}
