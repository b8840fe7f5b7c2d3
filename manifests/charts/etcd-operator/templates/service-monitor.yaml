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
      # Keeps the `namespace` label of cluster metrics, which is the namespace of the etcd cluster.
      honorLabels: true
      relabelings:
        # The default job name is the Service name, which may contain "etcd". See the PodMonitor.
        - targetLabel: job
          replacement: quorate-operator
      metricRelabelings:
        - sourceLabels: [cluster]
          targetLabel: etcd_cluster
{{- end }}
