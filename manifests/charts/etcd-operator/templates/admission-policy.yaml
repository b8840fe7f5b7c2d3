{{- if and .Values.admission.policy.enabled (not .Values.namespaces) (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
{{- $root := . }}
{{- $name := include "operator.fullname" . }}
{{- range list "requests" "limits" "authors" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-{{ . }}
  labels:
    {{- include "operator.labels" $root | nindent 4 }}
spec:
  {{- $root.Files.Get (printf "files/policy-%s.yaml" .) | nindent 2 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}-{{ . }}
  labels:
    {{- include "operator.labels" $root | nindent 4 }}
spec:
  policyName: {{ $name }}-{{ . }}
  validationActions: [Deny]
  {{- if eq . "limits" }}
  # The limits are in the operator's namespace, so only users who can change the operator can change them.
  paramRef:
    name: {{ $name }}-limits
    namespace: {{ $root.Release.Namespace }}
    parameterNotFoundAction: Allow
  {{- end }}
{{- end }}
{{- end }}
