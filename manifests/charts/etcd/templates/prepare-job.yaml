{{- include "quorate.init" . -}}
{{- /* The hook cannot start if its pull Secret comes with this release. The setup Job then does the work of a first install. */ -}}
{{- $events := "pre-install,pre-upgrade,pre-rollback" -}}
{{- range include "quorate.pullSecrets" . | fromJsonArray -}}
{{- $formation := printf "%s-formation" (include "quorate.fullname" $) -}}
{{- if and $.Release.IsInstall (not (lookup "v1" "Secret" $.Release.Namespace .name)) (not (lookup "v1" "ConfigMap" $.Release.Namespace $formation)) }}{{ $events = "pre-upgrade,pre-rollback" }}{{ end -}}
{{- end -}}
{{- $hook := dict "helm.sh/hook" $events "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
{{- $first := merge (dict "helm.sh/hook-weight" "-20") $hook -}}
{{ include "quorate.account" (dict "root" . "task" "prepare" "annotations" $first) }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" "-prepare" "annotations" $first) | nindent 2 }}
spec: {{- toYaml .Parts.network.jobs | nindent 2 }}
{{- end }}
{{- with .Values.auth.rbac.rootPassword }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "quorate.metadata" (dict "root" $ "suffix" "-prepare" "annotations" $first) | nindent 2 }}
data:
  password: {{ b64enc . | quote }}
{{- end }}
{{- if gt .Release.Revision 1 }}
---
# Helm runs the same hook for an upgrade and for a rollback. This ConfigMap exists only in a rollback.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" "-rollback" "annotations" (merge (dict "helm.sh/hook" "pre-rollback") $first)) | nindent 2 }}
data:
  setupJob: {{ include "quorate.setupJob" . | quote }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" "-prepare" "annotations" (merge (dict "helm.sh/hook-weight" "-10" "helm.sh/hook-output-log-policy" "hook-failed") $hook)) | nindent 2 }}
spec: {{- include "quorate.job" (dict "root" . "task" "prepare" "revision" (include "quorate.revision" .)) | nindent 2 }}
