{{/* The spec of a Job. Takes `root`, and `task`, which is prepare, setup or backup. */}}
{{- define "etcd.job" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $name := include "etcd.fullname" $root -}}
{{- $parts := include "etcd.parts" $root | fromYaml -}}
{{- $restores := and (eq .task "setup") (not (empty $values.restore.name)) -}}
{{- $job := get $parts.jobs ($restores | ternary "restore" "plain") -}}
{{- $spec := $job.template.spec -}}
{{- $container := first $spec.containers -}}
{{- include "etcd.applyCommonValues" (dict "root" $root "spec" $spec) -}}
{{- $usesStore := and (or $restores (eq .task "backup")) (include "etcd.store" $root) -}}

{{- /* The labels differ from those of the operator's Jobs, because an operator would clean up such Pods. */ -}}
{{- $labels := dict "app.kubernetes.io/name" (printf "etcd-%s" .task) "app.kubernetes.io/instance" $root.Release.Name "etcd.etcd.io/chart-job" $name (printf "%s-client" $name) "true" -}}
{{- $_ := set $job.template "metadata" (dict "labels" (merge $labels $values.jobs.podLabels $values.commonLabels) "annotations" $values.jobs.podAnnotations) -}}
{{- $account := printf "%s-%s" $name .task -}}
{{- $_ := set $spec "serviceAccountName" ($usesStore | empty | ternary $account ($values.backup.serviceAccountName | default $account)) -}}
{{- $_ := set $container "command" (append (initial $container.command) (printf "chart-%s" .task)) -}}
{{- with $values.jobs.resources }}{{ $_ := set $container "resources" . }}{{ end -}}
{{- $env := append $container.env (dict "name" "QUORATE_CHART" "value" (include "etcd.config" $root)) -}}

{{- $mounted := list -}}
{{- if eq .task "prepare" -}}
{{- if $values.auth.rbac.rootPassword -}}
{{- $env = append $env (dict "name" "QUORATE_ROOT_PASSWORD" "valueFrom" (dict "secretKeyRef" (dict "name" $account "key" "password"))) -}}
{{- end -}}
{{- else if ne (include "etcd.security" $root) "none" -}}
{{- $mounted = $parts.tlsVolumes -}}
{{- end -}}
{{- if and (eq .task "setup") (include "etcd.hasAuth" $root) -}}
{{- $secret := dict "secretName" (include "etcd.secretName" $root) "defaultMode" 288 "items" (list (dict "key" (include "etcd.secretPasswordKey" $root) "path" "password")) -}}
{{- $mounted = append $mounted (dict "mountPath" $parts.paths.password "volume" (dict "name" "root" "secret" $secret)) -}}
{{- end -}}
{{- if $usesStore -}}
{{- $sources := list -}}
{{- range get $parts.storeSecrets (fromJson $usesStore).storageType -}}
{{- $items := .items -}}
{{- with get $values.backup .value }}{{ $sources = append $sources (dict "secret" (dict "name" . "optional" true "items" $items)) }}{{ end -}}
{{- end -}}
{{- with $sources -}}
{{- $mounted = append $mounted (dict "mountPath" $parts.paths.storeSecrets "volume" (dict "name" "store" "projected" (dict "defaultMode" 288 "sources" .))) -}}
{{- end -}}
{{- with $values.backup.local -}}
{{- $mounted = append $mounted (dict "mountPath" $parts.paths.backups "isWritable" true "volume" (dict "name" "backups" "persistentVolumeClaim" (pick . "claimName"))) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $container "env" $env -}}
{{- range $mounted -}}
{{- $_ := set $spec "volumes" (append $spec.volumes .volume) -}}
{{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" .volume.name "mountPath" .mountPath "readOnly" (not .isWritable))) -}}
{{- end -}}
{{- range $spec.volumes -}}
{{- if .ephemeral -}}
{{- $work := .ephemeral.volumeClaimTemplate.spec -}}
{{- range $field, $value := pick (include "etcd.claim" $root | fromYaml).spec "resources" "storageClassName" }}{{ $_ := set $work $field $value }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toYaml $job -}}
{{- end -}}

{{/* A ServiceAccount with its Role. Takes `root`, `task`, and optionally `annotations`, `readsSecrets` and `otherAccount`. */}}
{{- define "etcd.account" -}}
{{- $name := printf "%s-%s" (include "etcd.fullname" .root) .task -}}
{{- $metadata := include "etcd.metadata" (dict "root" .root "suffix" (printf "-%s" .task) "annotations" .annotations) -}}
{{- $rules := get (include "etcd.parts" .root | fromYaml).rules .task -}}
{{- with .readsSecrets -}}
{{- $rules = append $rules (dict "apiGroups" (list "") "resources" (list "secrets") "resourceNames" . "verbs" (list "get")) -}}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules: {{- toYaml $rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }}}
subjects:
  {{- range list $name .otherAccount | compact | uniq }}
  - {kind: ServiceAccount, name: {{ quote . }}, namespace: {{ quote $.root.Release.Namespace }}}
  {{- end }}
{{- end -}}

{{/* A Job is immutable, so each revision has its own setup Job. `helm template` always renders revision 1. */}}
{{- define "etcd.setupJob" -}}
{{- $inputs := printf "%d %s %s" .Release.Revision (include "etcd.job" (dict "root" . "task" "setup")) .Values.auth.rbac.rootPassword -}}
{{- printf "%s-setup-%s" (include "etcd.fullname" .) (sha256sum $inputs | trunc 6) -}}
{{- end -}}
