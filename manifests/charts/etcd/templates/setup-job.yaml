{{- include "quorate.init" . -}}
{{- /* This is not a hook. With --wait, a hook would wait for applications that cannot start until it has run. */ -}}
{{- $name := include "quorate.fullname" . -}}
{{ include "quorate.account" (dict "root" . "task" "setup" "otherAccount" (and .Values.restore.name .Values.backup.serviceAccountName)) }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" (include "quorate.setupJob" . | trimPrefix $name)) | nindent 2 }}
spec: {{- include "quorate.job" (dict "root" . "task" "setup" "revision" (include "quorate.revision" .)) | nindent 2 }}
