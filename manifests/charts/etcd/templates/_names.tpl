{{/* Parent charts call the templates for names with values that `quorate.init` has not read. */}}
{{- define "quorate.name" -}}
{{- include "quorate.text" .Values.nameOverride | default .Chart.Name | trimSuffix "-" -}}
{{- end -}}

{{- define "quorate.chart" -}}
{{- printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" -}}
{{- end -}}

{{/* The name of the StatefulSet and of the client Service. It follows the same rules as in the Bitnami chart. */}}
{{- define "quorate.fullname" -}}
{{- $chart := include "quorate.name" . -}}
{{- include "quorate.text" .Values.fullnameOverride | default (contains $chart .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $chart)) | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* The parts that `make manifests` generates with the operator's builders. .Parts has them for reading. */}}
{{- define "quorate.parts" -}}
{{- $text := .Files.Get "files/parts.yaml" -}}
{{- range $name, $port := .Values.containerPorts }}{{ $text = replace (printf "__PORT_%s__" $name) (toString $port) $text }}{{ end -}}
{{- $text | replace "__NAME__" (include "quorate.fullname" .) | replace "__NAMESPACE__" .Release.Namespace | replace "__DOMAIN__" .Values.clusterDomain -}}
{{- end -}}

{{/* One label selects the members, so that the Pods of a Bitnami release can get it without losing their own. */}}
{{- define "quorate.selector" -}}
etcd.etcd.io/cluster: {{ include "quorate.fullname" . | quote }}
{{- end -}}

{{/* As in the Bitnami chart, the user's labels can replace the name, the instance and the component. */}}
{{- define "quorate.labels" -}}
{{- $usual := dict "app.kubernetes.io/name" (include "quorate.name" .) "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/component" "etcd" -}}
{{- merge (dict "app.kubernetes.io/managed-by" .Release.Service "etcd.etcd.io/cluster" (include "quorate.fullname" .)) .Values.commonLabels $usual | toYaml -}}
{{- end -}}

{{/* Takes `root`, and optionally `suffix` or `name`, `namespace`, `labels` and `annotations`. */}}
{{- define "quorate.metadata" -}}
name: {{ .name | default (print (include "quorate.fullname" .root) (.suffix | default "")) | quote }}
namespace: {{ .namespace | default .root.Release.Namespace | quote }}
{{- $chart := dict "helm.sh/chart" (include "quorate.chart" .root) }}
labels: {{- merge (include "quorate.labels" .root | fromYaml) $chart (.labels | default dict) | toYaml | nindent 2 }}
{{- with merge dict (.annotations | default dict) .root.Values.commonAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The ServiceAccount of the members. The default ServiceAccount must not get their permissions. */}}
{{- define "quorate.serviceAccountName" -}}
{{- without (list .Values.serviceAccount.name) "default" | first | default (printf "%s-agent" (include "quorate.fullname" .)) -}}
{{- end -}}

{{- define "quorate.clientProtocol" -}}
{{- .Values.tls.enabled | empty | ternary "http" "https" -}}
{{- end -}}

{{/* The Secret with the root password, and its key. */}}
{{- define "quorate.secretName" -}}
{{- .Values.auth.rbac.existingSecret | default (include "quorate.fullname" .) -}}
{{- end -}}

{{- define "quorate.secretPasswordKey" -}}
{{- .Values.auth.rbac.existingSecretPasswordKey | default "etcd-root-password" -}}
{{- end -}}
