{{- /*
The operator never gets cluster-wide access to Secrets. It manages certificates only in namespaces that have a RoleBinding
to this ClusterRole. If `namespaces` is set, the Role in each of those namespaces includes these rules instead.
*/}}
{{- if and .Values.rbac.create (not .Values.namespaces) }}
{{- $root := . }}
{{- $name := printf "%s-secrets" (include "operator.fullname" .) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "operator.labels" . | nindent 4 }}
rules:
  {{- .Files.Get "files/secrets-rules.yaml" | nindent 2 }}
{{- range .Values.certificateNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels:
    {{- include "operator.labels" $root | nindent 4 }}
{{ include "operator.binding" (dict "root" $root "kind" "ClusterRole" "role" $name) }}
{{- end }}
{{- end }}
