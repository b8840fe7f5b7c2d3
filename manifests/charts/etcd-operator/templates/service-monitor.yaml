{{- if and .Values.metrics.enabled .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "operator.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "operator.labelsWith" (dict "root" . "more" .Values.metrics.serviceMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "operator.selectorLabels" . | nindent 6 }}
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      # Gauges of clusters carry the cluster's own namespace.
      honorLabels: true
      relabelings:
        # The default, the name of the Service, may contain "etcd"; see the PodMonitor.
        - targetLabel: job
          replacement: quorate-operator
      metricRelabelings:
        - sourceLabels: [cluster]
          targetLabel: etcd_cluster
{{- end }}
