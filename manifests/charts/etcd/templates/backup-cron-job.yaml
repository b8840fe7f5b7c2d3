{{- if .Values.backup.schedule }}
{{ include "etcd.account" (dict "root" . "task" "backup" "otherAccount" .Values.backup.serviceAccountName) }}
---
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "etcd.metadata" (dict "root" . "suffix" "-backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: {{ quote .Values.backup.timeZone }}
  suspend: {{ eq (int .Values.replicaCount) 0 }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    spec: {{- include "etcd.job" (dict "root" . "task" "backup") | nindent 6 }}
{{- end }}
