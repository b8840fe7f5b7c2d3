{{- include "quorate.init" . -}}
{{- /* The kubectl plugin does not know the values, so it creates its Pods from these Job specs. */ -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" "-plugin") | nindent 2 }}
data:
  {{- range $task := empty (include "quorate.store" .) | ternary (list "tool") (list "tool" "restore-keys") }}
  {{ $task }}: {{ include "quorate.job" (dict "root" $ "task" $task) | fromYaml | toJson | quote }}
  {{- end }}
