{{/*
Parent charts and templates in values call these templates of Bitnami's etcd chart and of its library `common`. Helm
loads the deepest files first, so the depth of this file lets every other definition replace these. All charts of a
release share the names of templates, so this chart calls only its own, which start with "quorate".
*/}}
{{- define "etcd.fullname" }}{{ include "quorate.fullname" . }}{{ end -}}
{{- define "etcd.labels" }}{{ include "quorate.labels" . }}{{ end -}}
{{- define "etcd.selector" }}{{ include "quorate.selector" . }}{{ end -}}
{{- define "etcd.secretName" }}{{ include "quorate.secretName" . }}{{ end -}}
{{- define "etcd.secretPasswordKey" }}{{ include "quorate.secretPasswordKey" . }}{{ end -}}
{{- define "etcd.serviceAccountName" }}{{ include "quorate.serviceAccountName" . }}{{ end -}}
{{- define "etcd.clientProtocol" }}{{ include "quorate.clientProtocol" . }}{{ end -}}
{{- define "etcd.peerProtocol" }}{{ include "quorate.clientProtocol" . }}{{ end -}}

{{/* A template in a value calls this while the values are still being read. */}}
{{- define "etcd.image" -}}
{{- $root := merge (dict "Values" (pick .Values "image" "version" "global")) (pick . "Chart" "Release" "Files" "Capabilities" "Template") -}}
{{- with .Values.image.name }}{{ . }}{{ else }}{{ include "quorate.init" $root }}{{ $root.Values.image.name }}{{ end -}}
{{- end -}}

{{- define "common.capabilities.cronjob.apiVersion" }}batch/v1{{ end -}}
{{- define "common.capabilities.deployment.apiVersion" }}apps/v1{{ end -}}
{{- define "common.capabilities.ingress.apiVersion" }}networking.k8s.io/v1{{ end -}}
{{- define "common.capabilities.networkPolicy.apiVersion" }}networking.k8s.io/v1{{ end -}}
{{- define "common.capabilities.rbac.apiVersion" }}rbac.authorization.k8s.io/v1{{ end -}}
{{- define "common.names.fullname" }}{{ include "quorate.fullname" . }}{{ end -}}
{{- define "common.names.name" }}{{ include "quorate.name" . }}{{ end -}}
{{- define "common.names.namespace" }}{{ .Values.namespaceOverride | default .Release.Namespace }}{{ end -}}
{{- define "common.names.chart" }}{{ include "quorate.chart" . }}{{ end -}}

{{- define "common.labels.matchLabels" -}}
{{- $root := .context | default . -}}
{{- $own := dict "app.kubernetes.io/name" (include "quorate.name" $root) "app.kubernetes.io/instance" $root.Release.Name -}}
{{- merge (pick (.customLabels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance") $own | toYaml -}}
{{- end -}}

{{- define "common.labels.standard" -}}
{{- merge (dict "app.kubernetes.io/managed-by" (.context | default .).Release.Service) (.customLabels | default dict) (include "common.labels.matchLabels" . | fromYaml) | toYaml -}}
{{- end -}}

{{- define "common.tplvalues.render" -}}
{{- tpl (kindIs "string" .value | ternary .value (toYaml .value)) .context -}}
{{- end -}}
