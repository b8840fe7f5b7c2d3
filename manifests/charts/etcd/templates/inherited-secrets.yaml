{{- include "quorate.init" . -}}
{{- /*
The revision that switches from the Bitnami chart still lists the Secrets of that chart. Old Pods mount them, and Helm 3.20
aborts a rollback halfway if an object exists that the current revision does not list. The hook marks those that must stay.
*/ -}}
{{- $name := include "quorate.fullname" . -}}
{{- if include "quorate.oldStatefulSet" . -}}
{{- range $suffix := list "" "-jwt-token" -}}
{{- with lookup "v1" "Secret" $.Release.Namespace (print $name $suffix) -}}
{{- $isOfRelease := eq (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name -}}
{{- $isOfChart := regexMatch (printf "^%s-[0-9]" $.Chart.Name) (dig "labels" "helm.sh/chart" "" .metadata) -}}
{{- if and $isOfRelease $isOfChart }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "quorate.metadata" (dict "root" $ "suffix" $suffix) | nindent 2 }}
type: {{ .type }}
data: {{ toJson .data }}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
