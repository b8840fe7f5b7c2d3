{{- if and .Values.metrics.enabled .Values.metrics.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "operator.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "operator.labelsWith" (dict "root" . "more" .Values.metrics.podMonitor.labels) | nindent 4 }}
spec:
  namespaceSelector:
    {{- if .Values.namespaces }}
    matchNames:
      {{- toYaml .Values.namespaces | nindent 6 }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [etcd, etcd-archive]}
      - {key: app.kubernetes.io/component, operator: In, values: [database, archive]}
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.metrics.podMonitor.interval }}
      relabelings:
        # kube-prometheus-stack applies its control plane rules to every job with "etcd" in its name.
        - targetLabel: job
          replacement: quorate-member
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
          regex: archive
          targetLabel: job
          replacement: quorate-archive
        {{- include "operator.metricNames" . | nindent 8 }}
    # Scrapes the agents. The Pods do not declare the agent's metrics port, so the address is rewritten.
    - port: metrics
      path: /metrics
      interval: {{ .Values.metrics.podMonitor.interval }}
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
          regex: database
          action: keep
        - sourceLabels: [__address__]
          regex: (.+):2381
          targetLabel: __address__
          replacement: $1:2386
        - targetLabel: job
          replacement: quorate-agent
        {{- include "operator.metricNames" . | nindent 8 }}
{{- end }}

{{/* Adds the labels that the operator's metrics use, so that alerts can join both sets of metrics. */}}
{{- define "operator.metricNames" -}}
- sourceLabels: [__meta_kubernetes_pod_label_etcd_etcd_io_cluster, __meta_kubernetes_pod_label_etcd_etcd_io_target_cluster]
  regex: (.*);(.*)
  targetLabel: cluster
  replacement: ${1}${2}
- sourceLabels: [cluster]
  regex: .+
  action: keep
- sourceLabels: [cluster]
  targetLabel: etcd_cluster
- sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component, __meta_kubernetes_pod_name]
  regex: database;(.+)
  targetLabel: member
- sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component, __meta_kubernetes_pod_label_app_kubernetes_io_instance]
  regex: archive;(.+)-archive
  targetLabel: backup
{{- end -}}
