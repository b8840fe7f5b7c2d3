{{- include "quorate.init" . -}}
{{- range .Values.extraDeploy }}
---
{{ kindIs "string" . | ternary . (toYaml .) }}
{{- end }}
