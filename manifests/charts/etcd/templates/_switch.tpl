{{/*
The immutable fields of a StatefulSet of the Bitnami chart, as JSON, or nothing. The release keeps them permanently, so
that Helm can update that StatefulSet in both directions: a rollback to the Bitnami chart runs no hook of this chart.

An unattended rollback must fail instead if Bitnami's scripts could do harm. They cannot always rejoin with an empty
volume, and with disaster recovery, they replace the data with a snapshot if they start without a quorum.
*/}}
{{- define "quorate.inheritedFields" -}}
{{- $name := include "quorate.fullname" . -}}
{{- /* The StatefulSet can change during a render, and all objects of a revision must get the same answer. */ -}}
{{- if not (hasKey . "Live") }}{{ $_ := set . "Live" (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}{{ end -}}
{{- with .Live -}}
{{- $annotation := dig "annotations" "etcd.etcd.io/chart" "" .metadata -}}
{{- $isInherited := or (not $annotation) (contains `"claimDigest":"inherited"` $annotation) -}}
{{- if and (not .metadata.deletionTimestamp) $isInherited (eq (dig "annotations" "etcd.etcd.io/claim-digest" "inherited" .metadata) "inherited") -}}
{{- $claims := .spec.volumeClaimTemplates | default list -}}
{{- $selector := .spec.selector.matchLabels | default dict -}}
{{- $isUsable := and (eq .spec.podManagementPolicy "Parallel") (eq .spec.serviceName (printf "%s-headless" $name)) (eq (len $claims) 1) (not $.Values.extraVolumeClaimTemplates) (not .spec.selector.matchExpressions) -}}
{{- $labels := (include "quorate.pod" $ | fromYaml).metadata.labels -}}
{{- range $key, $value := $selector }}{{ if ne (get $labels $key) $value }}{{ $isUsable = false }}{{ end }}{{ end -}}
{{- range .spec.template.spec.containers }}{{ if has (dict "name" "ETCD_DISASTER_RECOVERY" "value" "yes") (.env | default list) }}{{ $isUsable = false }}{{ end }}{{ end -}}
{{- if $isUsable -}}
{{- $claim := first $claims -}}
{{- dict "selector" .spec.selector "claim" (dict "metadata" (pick $claim.metadata "name" "labels" "annotations") "spec" $claim.spec) | toJson -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The fields of the StatefulSet that Kubernetes does not allow to change. */}}
{{- define "quorate.immutableFields" -}}
{{- $inherited := include "quorate.inheritedFields" . | default "{}" | fromJson -}}
serviceName: {{ include "quorate.fullname" . }}-headless
podManagementPolicy: Parallel
selector: {{ $inherited.selector | default (dict "matchLabels" (include "quorate.selector" . | fromYaml)) | toJson }}
{{- if .Values.persistence.enabled }}
volumeClaimTemplates: {{- prepend .Values.extraVolumeClaimTemplates ($inherited.claim | default (include "quorate.claim" . | fromYaml)) | toYaml | nindent 2 }}
{{- end }}
{{- end -}}
