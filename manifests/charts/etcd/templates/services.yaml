{{- $parts := include "etcd.parts" . | fromYaml -}}
{{- $service := .Values.service -}}
apiVersion: v1
kind: Service
metadata: {{- include "etcd.metadata" (dict "root" . "suffix" "-headless" "annotations" $service.headless.annotations) | nindent 2 }}
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "etcd.selector" . | nindent 4 }}
  ports: {{- toYaml $parts.peerPorts | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata: {{- include "etcd.metadata" (dict "root" . "annotations" $service.annotations) | nindent 2 }}
spec:
  type: {{ $service.type }}
  selector: {{- include "etcd.selector" . | nindent 4 }}
  {{- $port := first $parts.clientPorts }}
  {{- if ne $service.type "ClusterIP" }}
  {{- with $service.nodePorts.client | default $service.nodePorts.clientPort }}{{ $_ := set $port "nodePort" (int .) }}{{ end }}
  {{- end }}
  ports: {{- toYaml (list $port) | nindent 4 }}
  {{- range $field := list "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- with get $service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
