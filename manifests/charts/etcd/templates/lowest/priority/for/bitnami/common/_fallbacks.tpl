{{/*
Parent charts and templates in values call these templates of Bitnami's etcd chart and of its library `common`. Helm
loads the deepest files first, so the depth of this file lets every other definition replace these. All charts of a
release share the names of templates, so this chart calls only its own, which start with "quorate".
*/}}
{{- define "@etcd.fullname" }}{{ include "etcd.fullname" . }}{{ end -}}
{{- define "@etcd.labels" }}{{ include "etcd.labels" . }}{{ end -}}
{{- define "@etcd.selector" }}{{ include "etcd.selector" . }}{{ end -}}
{{- define "@etcd.secretName" }}{{ include "etcd.secretName" . }}{{ end -}}
{{- define "@etcd.secretPasswordKey" }}{{ include "etcd.secretPasswordKey" . }}{{ end -}}
{{- define "@etcd.serviceAccountName" }}{{ include "etcd.serviceAccountName" . }}{{ end -}}
{{- define "@etcd.clientProtocol" }}{{ include "etcd.clientProtocol" . }}{{ end -}}
{{- define "@etcd.peerProtocol" }}{{ include "etcd.clientProtocol" . }}{{ end -}}

{{/* A template in a value calls this while the values are still being read. */}}
{{- define "@etcd.image" -}}
{{- $root := merge (dict "Values" (pick .Values "image" "version" "global")) (pick . "Chart" "Release" "Files" "Capabilities" "Template") -}}
{{- with .Values.image.name }}{{ . }}{{ else }}{{ include "etcd.init" $root }}{{ $root.Values.image.name }}{{ end -}}
{{- end -}}

{{- define "common.capabilities.cronjob.apiVersion" }}batch/v1{{ end -}}
{{- define "common.capabilities.deployment.apiVersion" }}apps/v1{{ end -}}
{{- define "common.capabilities.ingress.apiVersion" }}networking.k8s.io/v1{{ end -}}
{{- define "common.capabilities.networkPolicy.apiVersion" }}networking.k8s.io/v1{{ end -}}
{{- define "common.capabilities.rbac.apiVersion" }}rbac.authorization.k8s.io/v1{{ end -}}
{{- define "common.names.fullname" }}{{ include "etcd.fullname" . }}{{ end -}}
{{- define "common.names.name" }}{{ include "etcd.name" . }}{{ end -}}
{{- define "common.names.namespace" }}{{ .Values.namespaceOverride | default .Release.Namespace }}{{ end -}}
{{- define "common.names.chart" }}{{ include "etcd.chart" . }}{{ end -}}

{{- define "common.labels.matchLabels" -}}
{{- $root := .context | default . -}}
{{- $own := dict "app.kubernetes.io/name" (include "etcd.name" $root) "app.kubernetes.io/instance" $root.Release.Name -}}
{{- merge (pick (.customLabels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance") $own | toYaml -}}
{{- end -}}

{{- define "common.labels.standard" -}}
{{- merge (dict "app.kubernetes.io/managed-by" (.context | default .).Release.Service) (.customLabels | default dict) (include "common.labels.matchLabels" . | fromYaml) | toYaml -}}
{{- end -}}

{{- define "common.tplvalues.render" -}}
{{- tpl (kindIs "string" .value | ternary .value (toYaml .value)) .context -}}
{{- end -}}
