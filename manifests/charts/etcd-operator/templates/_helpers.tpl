{{/* The name of the release's objects: the release name, followed by "-operator" unless it already contains "operator". */}}
{{- define "operator.fullname" -}}
{{- $name := printf "%s-operator" .Release.Name -}}
{{- if contains "operator" .Release.Name -}}
{{- $name = .Release.Name -}}
{{- end -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 57 | trimSuffix "-" -}}
{{- end -}}

{{/* A valid Service name: at most 63 characters, starting with a letter even if the release name does not. Arguments: root, suffix. */}}
{{- define "operator.serviceName" -}}
{{- $name := regexReplaceAll "^([0-9])" (include "operator.fullname" .root) "r${1}" -}}
{{- printf "%s-%s" ($name | trunc 55 | trimSuffix "-") .suffix -}}
{{- end -}}

{{- define "operator.serviceAccountName" -}}
{{- .Values.serviceAccount.name | default (include "operator.fullname" .) -}}
{{- end -}}

{{/* Never change these labels: a Deployment's selector is immutable. The clusters' NetworkPolicies select the operator by the first two. */}}
{{- define "operator.selectorLabels" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/component: operator
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "operator.labels" -}}
{{- include "operator.labelsWith" (dict "root" .) -}}
{{- end -}}

{{/* Merges labels in this order of precedence: selector labels, `more`, `commonLabels`. Arguments: root, more. */}}
{{- define "operator.labelsWith" -}}
{{- $own := include "operator.selectorLabels" .root | fromYaml -}}
{{- $version := dict "app.kubernetes.io/version" .root.Chart.AppVersion -}}
{{- toYaml (merge $own (.more | default dict) (.root.Values.commonLabels | default dict) $version) -}}
{{- end -}}

{{- define "operator.image" -}}
{{- with .Values.image -}}
{{- if .digest -}}
{{ .repository }}@{{ .digest }}
{{- else -}}
{{ .repository }}:{{ .tag | default $.Chart.AppVersion }}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Binds a Role or ClusterRole to the operator's ServiceAccount. Arguments: root, kind, role. */}}
{{- define "operator.binding" -}}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ .kind }}
  name: {{ .role }}
subjects:
  - kind: ServiceAccount
    name: {{ include "operator.serviceAccountName" .root }}
    namespace: {{ .root.Release.Namespace }}
{{- end -}}
