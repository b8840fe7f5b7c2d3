{{- include "etcd.init" . -}}
{{- /* This is not a hook. With --wait, a hook would wait for applications that cannot start until it has run. */ -}}
{{- $name := include "etcd.fullname" . -}}
{{ include "etcd.account" (dict "root" . "task" "setup" "otherAccount" .Values.backup.serviceAccountName) }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "etcd.metadata" (dict "root" . "suffix" (include "etcd.setupJob" . | trimPrefix $name)) | nindent 2 }}
spec: {{- include "etcd.job" (dict "root" . "task" "setup" "revision" (include "etcd.revision" .)) | nindent 2 }}
