{{- include "quorate.init" . -}}
{{- $name := include "quorate.fullname" . -}}
{{- $monitor := .Values.metrics.podMonitor -}}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "quorate.metadata" (dict "root" . "namespace" $monitor.namespace "labels" $monitor.additionalLabels) | nindent 2 }}
spec:
  namespaceSelector: {matchNames: [{{ quote .Release.Namespace }}]}
  selector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  podMetricsEndpoints:
    {{- /* kube-prometheus-stack applies its control plane rules to every job with "etcd" in its name. */}}
    {{- range $job, $port := dict "quorate-member" .Values.containerPorts.metrics "quorate-agent" 2386 }}
    - port: metrics
      interval: {{ quote $monitor.interval }}
      {{- with $monitor.scrapeTimeout }}
      scrapeTimeout: {{ quote . }}
      {{- end }}
      relabelings:
        - {sourceLabels: [__address__], regex: "(.+):{{ $.Values.containerPorts.metrics }}", targetLabel: __address__, replacement: "$1:{{ $port }}"}
        - {targetLabel: job, replacement: {{ $job }}}
        - {targetLabel: cluster, replacement: {{ quote $name }}}
        - {targetLabel: etcd_cluster, replacement: {{ quote $name }}}
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: member}
        {{- with $monitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- end }}
{{- end }}
{{- $rule := .Values.metrics.prometheusRule }}
{{- if $rule.enabled }}
{{- $alerts := list }}
{{- range deepCopy .Parts.alerts }}
{{- if or $.Values.backup.schedule (ne .alert "EtcdBackupStale") }}
{{- $_ := set .annotations "runbook_url" (replace "docs/runbooks" $rule.runbooks .annotations.runbook_url) }}
{{- $alerts = append $alerts . }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "quorate.metadata" (dict "root" . "namespace" $rule.namespace "labels" $rule.additionalLabels) | nindent 2 }}
spec:
  groups:
    - name: {{ quote $name }}
      rules: {{- concat $alerts $rule.rules | toYaml | nindent 8 }}
{{- end }}
