{{/*
Parent charts and templates in values call these templates of Bitnami's library `common`, which came with its etcd
chart. Helm loads the deepest files first, so the depth of this file lets every other definition replace these.
*/}}
{{- define "common.names.fullname" }}{{ include "etcd.fullname" . }}{{ end -}}
{{- define "common.names.name" }}{{ include "etcd.name" . }}{{ end -}}
{{- define "common.names.namespace" }}{{ .Values.namespaceOverride | default .Release.Namespace }}{{ end -}}
{{- define "common.names.chart" }}{{ include "etcd.chart" . }}{{ end -}}

{{- define "common.labels.matchLabels" -}}
{{- $root := .context | default . -}}
{{- dict "app.kubernetes.io/name" (include "etcd.name" $root) "app.kubernetes.io/instance" $root.Release.Name | toYaml -}}
{{- end -}}

{{- define "common.labels.standard" -}}
{{- merge (dict "app.kubernetes.io/managed-by" (.context | default .).Release.Service) (.customLabels | default dict) (include "common.labels.matchLabels" . | fromYaml) | toYaml -}}
{{- end -}}

{{- define "common.tplvalues.render" -}}
{{- tpl (kindIs "string" .value | ternary .value (toYaml .value)) .context -}}
{{- end -}}
