{{- if .Values.admission.webhook.enabled }}
{{- $name := include "operator.fullname" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "operator.serviceName" (dict "root" . "suffix" "webhook") }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "operator.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "operator.selectorLabels" . | nindent 4 }}
  ports:
    - name: webhook
      port: 443
      targetPort: webhook
      protocol: TCP
---
# The operator fills in the next two objects. The chart creates them, so that they are deleted with the release and the operator
# needs no permission to create them.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "operator.labels" . | nindent 4 }}
type: Opaque
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ $name }}.{{ .Release.Namespace }}
  labels:
    {{- include "operator.labels" . | nindent 4 }}
{{- end }}
