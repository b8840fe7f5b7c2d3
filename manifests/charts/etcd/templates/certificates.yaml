{{- include "quorate.init" . -}}
{{- if eq (include "quorate.security" .) "tls-cert-manager" }}
{{- range $leaf, $spec := deepCopy .Parts.certificates }}
{{- $_ := set $spec "issuerRef" (merge dict $.Values.tls.issuerRef $spec.issuerRef) }}
{{- if eq $leaf "server" }}
{{- range $.Values.tls.extraSANs }}
{{- $field := regexMatch "^[0-9.]+$|:" . | ternary "ipAddresses" "dnsNames" }}
{{- $_ := set $spec $field (append (get $spec $field) .) }}
{{- end }}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "quorate.metadata" (dict "root" $ "suffix" (printf "-%s" $leaf)) | nindent 2 }}
spec: {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}
