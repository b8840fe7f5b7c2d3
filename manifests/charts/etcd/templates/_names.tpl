{{/* The name of the StatefulSet and of the client Service. It follows the same rules as in the Bitnami chart. */}}
{{- define "etcd.fullname" -}}
{{- $chart := .Values.nameOverride | default .Chart.Name -}}
{{- $name := .Values.fullnameOverride | default (contains $chart .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $chart)) -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$" $name) -}}
{{- fail (printf "The name %s must be a DNS label of at most 45 characters that starts with a letter. Set fullnameOverride." $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* The parts that `make manifests` generates with the operator's builders, for this release. */}}
{{- define "etcd.parts" -}}
{{- .Files.Get "files/parts.yaml" | replace "__NAME__" (include "etcd.fullname" .) | replace "__NAMESPACE__" .Release.Namespace | replace "__DOMAIN__" .Values.clusterDomain -}}
{{- end -}}

{{/* One label selects the members, so that the Pods of a Bitnami release can get it without losing their own. */}}
{{- define "etcd.selector" -}}
etcd.etcd.io/cluster: {{ include "etcd.fullname" . | quote }}
{{- end -}}

{{- define "etcd.labels" -}}
{{- $own := dict "app.kubernetes.io/name" (.Values.nameOverride | default .Chart.Name) "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/component" "etcd" "app.kubernetes.io/managed-by" .Release.Service "etcd.etcd.io/cluster" (include "etcd.fullname" .) -}}
{{- merge $own .Values.commonLabels | toYaml -}}
{{- end -}}

{{/* Takes `root`, and optionally `suffix`, `namespace`, `labels` and `annotations`. */}}
{{- define "etcd.metadata" -}}
name: {{ printf "%s%s" (include "etcd.fullname" .root) (.suffix | default "") | quote }}
namespace: {{ .namespace | default .root.Release.Namespace | quote }}
{{- $chart := dict "helm.sh/chart" (printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_") }}
labels: {{- merge (include "etcd.labels" .root | fromYaml) $chart (.labels | default dict) | toYaml | nindent 2 }}
{{- with merge dict (.annotations | default dict) .root.Values.commonAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Takes `root`, and `image` with `repository`, `tag` and optionally `registry` and `digest`. */}}
{{- define "etcd.image" -}}
{{- $registry := dig "imageRegistry" "" (.root.Values.global | default dict) | default .image.registry -}}
{{- $repository := .image.repository -}}
{{- if $registry -}}
{{- $repository = printf "%s/%s" $registry (regexReplaceAll "^[^/]*[.:][^/]*/" $repository "") -}}
{{- end -}}
{{- $repository }}{{ if .image.digest }}@{{ .image.digest }}{{ else }}:{{ .image.tag }}{{ end -}}
{{- end -}}

{{- define "etcd.etcdImage" -}}
{{- $tag := .Values.image.tag | default (printf "v%s" (include "etcd.version" .)) -}}
{{- include "etcd.image" (dict "root" . "image" (merge (dict "tag" $tag) .Values.image)) -}}
{{- end -}}

{{- define "etcd.agentImage" -}}
{{- include "etcd.image" (dict "root" . "image" (merge dict .Values.agent.image (dict "tag" .Chart.AppVersion))) -}}
{{- end -}}

{{/* The Secret with the root password, and its key. */}}
{{- define "etcd.secretName" -}}
{{- .Values.auth.rbac.existingSecret | default (include "etcd.fullname" .) -}}
{{- end -}}

{{- define "etcd.secretPasswordKey" -}}
{{- .Values.auth.rbac.existingSecretPasswordKey | default "etcd-root-password" -}}
{{- end -}}
