{{/* The spec of a Job. Takes `root`, `task`, which is prepare, setup, backup, defrag, restore-keys or tool, and optionally `revision`. */}}
{{- define "quorate.job" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $name := include "quorate.fullname" $root -}}
{{- $parts := deepCopy (pick $root.Parts "jobs" "tlsVolumes" "storeSecrets" "paths") -}}
{{- $restores := or (eq .task "restore-keys") (and (eq .task "setup") (not (empty $values.restore.name))) -}}
{{- $job := get $parts.jobs ($restores | ternary "restore" (hasKey $parts.jobs .task | ternary .task "plain")) -}}
{{- $spec := $job.template.spec -}}
{{- $container := first $spec.containers -}}
{{- range concat ($spec.initContainers | default list) (rest $spec.containers) }}{{ $_ := merge .resources (deepCopy ($values.jobs.resources | default dict)) }}{{ end -}}
{{- with $values.jobs.resources }}{{ $_ := set $container "resources" . }}{{ end -}}
{{- $deadNode := $spec.tolerations -}}
{{- include "quorate.applyCommonValues" (dict "root" $root "spec" $spec) -}}
{{- $own := get (dict "prepare" $values.preUpgradeJob "backup" $values.disasterRecovery.cronjob "defrag" $values.defrag.cronjob) .task | default (dict "podLabels" dict "podAnnotations" dict) -}}
{{- range $field, $value := pick $own "nodeSelector" "tolerations" }}{{ with $value }}{{ $_ := set $spec $field . }}{{ end }}{{ end -}}
{{- $_ := set $spec "tolerations" (concat ($own.tolerations | default list) $deadNode $spec.tolerations | uniq) -}}
{{- /* The template of a CronJob gets no default for this field. */ -}}
{{- if has .task (list "backup" "defrag") }}{{ $_ := set $job "completions" 1 }}{{ end -}}
{{- /* An injected sidecar keeps a Pod from failing, so the task of a schedule is retried within its Pod. */ -}}
{{- if has .task (list "backup" "defrag") }}{{ $_ := set $spec "restartPolicy" "OnFailure" }}{{ end -}}
{{- with $own.activeDeadlineSeconds }}{{ $_ := set $job "activeDeadlineSeconds" . }}{{ end -}}
{{- if eq .task "prepare" }}{{ include "quorate.adaptHook" (dict "root" $root "job" $job) }}{{ end -}}
{{- $usesStore := and (or $restores (eq .task "backup")) (include "quorate.store" $root) -}}

{{- /* The labels differ from those of the operator's Jobs, because an operator would clean up such Pods. */ -}}
{{- $labels := dict "app.kubernetes.io/name" (printf "etcd-%s" .task) "app.kubernetes.io/instance" $root.Release.Name "etcd.etcd.io/chart-job" $name (printf "%s-client" $name) "true" -}}
{{- $_ := set $job.template "metadata" (dict "labels" (merge $labels $own.podLabels $values.jobs.podLabels $values.commonLabels) "annotations" (merge dict $own.podAnnotations $values.jobs.podAnnotations $job.template.metadata.annotations)) -}}
{{- $account := printf "%s-%s" $name (get (dict "restore-keys" "backup" "tool" "setup") .task | default .task) -}}
{{- $_ := set $spec "serviceAccountName" ($usesStore | empty | ternary $account ($values.backup.serviceAccountName | default $account)) -}}
{{- $_ := set $container "command" (append (initial $container.command) (printf "chart-%s" .task)) -}}
{{- $env := append $container.env (dict "name" "QUORATE_CHART" "value" (include "quorate.config" (dict "root" $root "revision" .revision "task" .task))) -}}

{{- range $values.jobs.env -}}
{{- $variable := include "quorate.text" .name -}}
{{- if or (not $variable) (hasPrefix "QUORATE_" $variable) }}{{ include "quorate.refuse" (list $root "Each item of jobs.env must have a name that does not start with QUORATE_.") }}{{ end -}}
{{- $env = append $env (dict "name" $variable (empty .valueFrom | ternary "value" "valueFrom") (.valueFrom | default (include "quorate.text" .value))) -}}
{{- end -}}
{{- $mounted := list -}}
{{- if eq .task "prepare" -}}
{{- $env = prepend $env (dict "name" "QUORATE_ROLLBACK_TO" "valueFrom" (dict "configMapKeyRef" (dict "name" (printf "%s-rollback" $name) "key" "setupJob" "optional" true))) -}}
{{- if $values.auth.rbac.rootPassword -}}
{{- $env = append $env (dict "name" "QUORATE_ROOT_PASSWORD" "valueFrom" (dict "secretKeyRef" (dict "name" $account "key" "password"))) -}}
{{- end -}}
{{- else if ne (include "quorate.security" $root) "none" -}}
{{- $mounted = $parts.tlsVolumes -}}
{{- /* The setup Job may have to create these Secrets first. */ -}}
{{- if eq .task "setup" }}{{ range $mounted }}{{ range .volume.projected.sources }}{{ $_ := set .secret "optional" true }}{{ end }}{{ end }}{{ end -}}
{{- end -}}
{{- if $usesStore -}}
{{- $sources := list -}}
{{- range get $parts.storeSecrets (fromJson $usesStore).storageType -}}
{{- $items := .items -}}
{{- $file := .file -}}
{{- with get $values.backup.credentialsKeys $file }}{{ $items = list (dict "key" . "path" $file) }}{{ end -}}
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
{{- if and (eq .name "work") $values.jobs.workVolume }}{{ $_ := merge (unset . "emptyDir") (deepCopy $values.jobs.workVolume) }}{{ end -}}
{{- end -}}
{{- toYaml $job -}}
{{- end -}}

{{/* Makes the hook start each image of the members before it runs. Takes `root`, and the `job`, which it modifies. */}}
{{- define "quorate.adaptHook" -}}
{{- $root := .root -}}
{{- $job := .job -}}
{{- $spec := $job.template.spec -}}
{{- /* Helm creates a PriorityClass of the same release after the hook. */ -}}
{{- if $root.Release.IsInstall }}{{ $_ := unset $spec "priorityClassName" }}{{ end -}}
{{- if not $root.Values.skipHealthChecks -}}
{{- $members := (include "quorate.pod" $root | fromYaml).spec -}}
{{- $commands := dict "etcd" (list "etcd" "--version") "volume-permissions" (list "true") -}}
{{- $checks := list -}}
{{- $rules := $job.podFailurePolicy.rules -}}
{{- range $member := concat $members.initContainers $members.containers -}}
{{- with get $commands .name -}}
{{- $check := merge (dict "command" .) (pick $member "name" "image" "imagePullPolicy") (pick (first $spec.containers) "resources" "securityContext" "terminationMessagePolicy") -}}
{{- $checks = append $checks $check -}}
{{- $rules = append $rules (dict "action" "FailJob" "onExitCodes" (dict "containerName" $member.name "operator" "NotIn" "values" (list 0))) -}}
{{- end -}}
{{- end -}}
{{- /* A container cannot pass its output on without a shell, so the hook asks a temporary etcd for its version. */ -}}
{{- $url := "http://127.0.0.1:2380" -}}
{{- $command := list "etcd" "--data-dir=/trial/data" "--log-level=error" "--listen-client-urls=http://127.0.0.1:2379" "--advertise-client-urls=http://127.0.0.1:2379" (printf "--listen-peer-urls=%s" $url) (printf "--initial-advertise-peer-urls=%s" $url) (printf "--initial-cluster=default=%s" $url) "--heartbeat-interval=10" "--election-timeout=100" -}}
{{- $trial := dict "name" "etcd-trial" "restartPolicy" "Always" "command" $command "volumeMounts" (list (dict "name" "trial" "mountPath" "/trial")) -}}
{{- range $checks }}{{ if eq .name "etcd" }}{{ $trial = merge $trial . }}{{ end }}{{ end -}}
{{- $container := first $spec.containers -}}
{{- $_ := set $container "env" (append $container.env (dict "name" "QUORATE_TRIAL_ETCD" "value" $url)) -}}
{{- $_ := set $spec "volumes" (append $spec.volumes (dict "name" "trial" "emptyDir" dict)) -}}
{{- $_ := set $spec "initContainers" (append $checks $trial) -}}
{{- $_ := set $job.podFailurePolicy "rules" $rules -}}
{{- /* The nodes of the members have the current images, even if the registry is down. */ -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "quorate.selector" $root | fromYaml)) -}}
{{- $_ := set $spec "affinity" (dict "podAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term)))) -}}
{{- end -}}
{{- end -}}

{{/* A ServiceAccount with its Role. Takes `root`, `task`, and optionally `annotations` and `otherAccount`. */}}
{{- define "quorate.account" -}}
{{- $name := printf "%s-%s" (include "quorate.fullname" .root) .task -}}
{{- $metadata := include "quorate.metadata" (dict "root" .root "suffix" (printf "-%s" .task) "annotations" .annotations) -}}
{{- $all := .root.Parts.rules -}}
{{- $rules := get $all .task -}}
{{- $secrets := list (include "quorate.desiredPassword" .root | fromJson).name -}}
{{- if has .task (list "backup" "defrag") -}}
{{- $secrets = list -}}
{{- else if ne .task "agent" -}}
{{- $secrets = concat $secrets (list .root.Values.tls.existingSecret .root.Values.auth.token.privateKey.existingSecret) -}}
{{- else if ne (include "quorate.security" .root) "none" -}}
{{- $rules = concat $rules $all.password (.root.Values.tls.enabled | ternary $all.tls list) (empty .root.Values.tls.existingSecret | ternary list $all.providedCa) -}}
{{- $secrets = append $secrets .root.Values.tls.existingSecret -}}
{{- end -}}
{{- if and (eq .task "prepare") .root.Values.networkPolicy.enabled }}{{ $rules = concat $rules $all.networkPolicy }}{{ end -}}
{{- with compact $secrets -}}
{{- $rules = append $rules (dict "apiGroups" (list "") "resources" (list "secrets") "resourceNames" . "verbs" (list "get")) -}}
{{- end -}}
{{- $account := dict "root" .root "name" $name "annotations" .annotations "create" true -}}
{{- if eq .task "agent" -}}
{{- $account = merge (dict "root" .root "name" (include "quorate.serviceAccountName" .root)) .root.Values.serviceAccount -}}
{{- end -}}
{{- if or $account.create (eq $account.name $name) -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "quorate.metadata" $account | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
{{- if $rules }}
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
  {{- range list $account.name .otherAccount | compact | uniq }}
  - {kind: ServiceAccount, name: {{ quote . }}, namespace: {{ quote $.root.Release.Namespace }}}
  {{- end }}
{{- end }}
{{- end -}}

{{/* A Job is immutable, so each revision has its own setup Job. `helm template` always renders revision 1. */}}
{{- define "quorate.setupJob" -}}
{{- $inputs := printf "%d %s" .Release.Revision (include "quorate.job" (dict "root" . "task" "setup")) -}}
{{- printf "%s-setup-%s" (include "quorate.fullname" .) (sha256sum $inputs | trunc 6) -}}
{{- end -}}

{{/* The fields of the annotation that identify this revision, as JSON. */}}
{{- define "quorate.revision" -}}
{{- $fields := dict "setupJob" (include "quorate.setupJob" .) "revision" .Release.Revision -}}
{{- /* In a dependency, the path is PARENT/charts/ALIAS/templates. */ -}}
{{- with .Template.BasePath | dir | splitList "/charts/" | rest }}{{ $_ := set $fields "valuesKey" (join "." .) }}{{ end -}}
{{- toJson $fields -}}
{{- end -}}
