{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade,pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
{{- $first := merge (dict "helm.sh/hook-weight" "-20") $hook -}}
{{- $provided := list .Values.auth.rbac.existingSecret .Values.tls.existingSecret | compact -}}
{{ include "etcd.account" (dict "root" . "task" "prepare" "annotations" $first "readsSecrets" $provided) }}
{{- with .Values.auth.rbac.rootPassword }}
{{- if $.Values.auth.rbac.existingSecret }}{{ fail "Set only one of auth.rbac.rootPassword and auth.rbac.existingSecret." }}{{ end }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "etcd.metadata" (dict "root" $ "suffix" "-prepare" "annotations" $first) | nindent 2 }}
data:
  password: {{ b64enc . | quote }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "etcd.metadata" (dict "root" . "suffix" "-prepare" "annotations" (merge (dict "helm.sh/hook-weight" "-10" "helm.sh/hook-output-log-policy" "hook-failed") $hook)) | nindent 2 }}
spec: {{- include "etcd.job" (dict "root" . "task" "prepare") | nindent 2 }}
