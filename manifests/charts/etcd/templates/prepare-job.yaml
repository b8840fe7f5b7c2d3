{{- /* The hook cannot start if its pull Secret comes with this release. The setup Job then does the work of an install. */ -}}
{{- $events := "pre-install,pre-upgrade,pre-rollback" -}}
{{- range include "etcd.pullSecrets" . | fromJsonArray -}}
{{- if and $.Release.IsInstall (not (lookup "v1" "Secret" $.Release.Namespace .name)) }}{{ $events = "pre-upgrade,pre-rollback" }}{{ end -}}
{{- end -}}
{{- $hook := dict "helm.sh/hook" $events "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
{{- $first := merge (dict "helm.sh/hook-weight" "-20") $hook -}}
{{ include "etcd.account" (dict "root" . "task" "prepare" "annotations" $first) }}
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
spec: {{- include "etcd.job" (dict "root" . "task" "prepare" "revision" (include "etcd.revision" .)) | nindent 2 }}
