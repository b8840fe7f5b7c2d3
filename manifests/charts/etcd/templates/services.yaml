{{- include "quorate.init" . -}}
{{- $service := .Values.service -}}
{{- $names := dict -}}
{{- range $port := list "client" "peer" "metrics" }}{{ $_ := set $names $port (get $service (print $port "PortNameOverride") | default $port) }}{{ end -}}
{{- $known := dict -}}
{{- $headless := deepCopy .Parts.peerPorts -}}
{{- range $headless }}{{ $_ := set $known .name . }}{{ $_ := set . "name" (get $names .name | default .name) }}{{ end -}}
apiVersion: v1
kind: Service
metadata: {{- include "quorate.metadata" (dict "root" . "suffix" "-headless" "annotations" $service.headless.annotations) | nindent 2 }}
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports: {{- toYaml $headless | nindent 4 }}
{{- if $service.enabled }}
{{- $isExternal := ne $service.type "ClusterIP" }}
{{- $ports := list }}
{{- range $name := list "client" "peer" "metrics" }}
{{- $port := merge (dict "port" (get $service.ports $name) "targetPort" $name) (get $known $name) }}
{{- $nodePort := get $service.nodePorts $name | default (get $service.nodePorts (print $name "Port")) | atoi }}
{{- if and $isExternal $nodePort }}{{ $_ := set $port "nodePort" $nodePort }}{{ end }}
{{- /* The peer port accepts changes from any caller, so it leaves the Kubernetes cluster only on request. */}}
{{- if get (dict "client" true "peer" (or (not $isExternal) $nodePort) "metrics" $.Values.metrics.useSeparateEndpoint) $name }}{{ $ports = append $ports $port }}{{ end }}
{{- end }}
{{- if and $service.port (ne (int $service.port) 2379) (not (has (toString $service.port) (values $service.ports | toStrings))) }}
{{- $ports = append $ports (merge (dict "name" "client-alias" "port" $service.port) (omit (first $ports) "nodePort")) }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "quorate.metadata" (dict "root" . "annotations" $service.annotations) | nindent 2 }}
spec:
  type: {{ $service.type }}
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports: {{- concat $ports $service.extraPorts | toYaml | nindent 4 }}
  {{- $fields := list "clusterIP" "externalIPs" "sessionAffinity" "sessionAffinityConfig" }}
  {{- if $isExternal }}{{ $fields = append $fields "externalTrafficPolicy" }}{{ end }}
  {{- if eq $service.type "LoadBalancer" }}{{ $fields = concat $fields (list "loadBalancerIP" "loadBalancerClass" "loadBalancerSourceRanges") }}{{ end }}
  {{- range $field := $fields }}
  {{- with get $service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
{{- end }}
