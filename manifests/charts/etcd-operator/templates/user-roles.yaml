{{- /* Lets users who can view or edit a namespace view or edit its etcd objects. `admin` includes `edit`, which includes `view`. */}}
{{- if and .Values.rbac.create .Values.rbac.aggregateToUserRoles (not .Values.namespaces) }}
{{- $name := include "operator.fullname" . }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-view
  labels:
    {{- include "operator.labelsWith" (dict "root" . "more" (dict "rbac.authorization.k8s.io/aggregate-to-view" "true")) | nindent 4 }}
rules:
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters, etcdbackups, etcdrestores]
    verbs: [get, list, watch]
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters/scale, etcdclusters/status, etcdbackups/status, etcdrestores/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-edit
  labels:
    {{- include "operator.labelsWith" (dict "root" . "more" (dict "rbac.authorization.k8s.io/aggregate-to-edit" "true")) | nindent 4 }}
rules:
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters, etcdbackups, etcdrestores]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [etcd.etcd.io]
    resources: [etcdclusters/scale]
    verbs: [update, patch]
{{- end }}
