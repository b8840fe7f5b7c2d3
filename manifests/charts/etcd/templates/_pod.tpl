{{/* The image pull Secrets, as JSON. */}}
{{- define "etcd.pullSecrets" -}}
{{- $global := .Values.global | default dict -}}
{{- $secrets := list -}}
{{- range concat ($global.imagePullSecrets | default list) .Values.image.pullSecrets (dig "image" "pullSecrets" list .Values.volumePermissions) -}}
{{- $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) -}}
{{- end -}}
{{- uniq $secrets | toJson -}}
{{- end -}}

{{/* Applies the values that all Pods share. Takes `root`, and the Pod's `spec`, which it modifies. */}}
{{- define "etcd.applyCommonValues" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $spec := .spec -}}
{{- $global := $values.global | default dict -}}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" "schedulerName" "runtimeClassName" -}}
{{- with get $values $field }}{{ $_ := set $spec $field . }}{{ end -}}
{{- end -}}
{{- with include "etcd.pullSecrets" $root | fromJsonArray }}{{ $_ := set $spec "imagePullSecrets" . }}{{ end -}}
{{- /* All containers of a Pod use the same files, so they must run as the same user. */ -}}
{{- $adapt := dig "compatibility" "openshift" "adaptSecurityContext" "auto" $global -}}
{{- $isOpenShift := or (eq $adapt "force") (and (eq $adapt "auto") ($root.Capabilities.APIVersions.Has "security.openshift.io/v1")) -}}
{{- $context := omit $spec.securityContext "runAsUser" "runAsGroup" "fsGroup" -}}
{{- if and (not $isOpenShift) (or $values.podSecurityContext.enabled $values.containerSecurityContext.enabled) -}}
{{- range $field, $value := pick $values.containerSecurityContext "runAsUser" "runAsGroup" "runAsNonRoot" }}{{ $_ := set $context $field $value }}{{ end -}}
{{- if $values.podSecurityContext.enabled -}}
{{- range $field, $value := omit $values.podSecurityContext "enabled" }}{{ $_ := set $context $field $value }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $_ := set $spec "securityContext" $context -}}
{{- range concat ($spec.initContainers | default list) $spec.containers -}}
{{- $isEtcd := eq .name "etcd" -}}
{{- $_ := set . "image" (include ($isEtcd | ternary "etcd.etcdImage" "etcd.agentImage") $root) -}}
{{- $_ := set . "imagePullPolicy" ($isEtcd | ternary $values.image.pullPolicy $values.agent.image.pullPolicy) -}}
{{- end -}}
{{- end -}}

{{/* The template of the member Pods. It must not depend on replicaCount, or scaling would restart all members. */}}
{{- define "etcd.pod" -}}
{{- $values := .Values -}}
{{- range $field := list "podLabels" "podAnnotations" "commonLabels" "commonAnnotations" "affinity" "nodeSelector" "topologySpreadConstraints" "extraEnvVars" "auth" "persistence" -}}
{{- if contains "{{" (get $values $field | toJson) }}{{ fail (printf "%s contains a template, which this chart does not evaluate." $field) }}{{ end -}}
{{- end -}}
{{- $security := include "etcd.security" . -}}
{{- $pod := get (include "etcd.parts" . | fromYaml).pods (hasPrefix "tls-" $security | ternary "tls" $security) -}}
{{- $spec := $pod.spec -}}
{{- $agent := first $spec.initContainers -}}
{{- $etcd := first $spec.containers -}}
{{- $version := include "etcd.version" . -}}
{{- include "etcd.applyCommonValues" (dict "root" . "spec" $spec) -}}

{{- $_ := set $pod.metadata "labels" (merge (dict "app.kubernetes.io/version" $version) (include "etcd.labels" . | fromYaml) $values.podLabels) -}}
{{- $scrape := $values.metrics.enabled | ternary (dict "prometheus.io/scrape" "true" "prometheus.io/port" "2381") dict -}}
{{- $_ := merge $pod.metadata.annotations $values.podAnnotations $scrape -}}

{{- $grace := $values.terminationGracePeriodSeconds | default $spec.terminationGracePeriodSeconds | int -}}
{{- $_ := set $spec "terminationGracePeriodSeconds" $grace -}}
{{- $settings := dict "QUORATE_ETCD_VERSION" $version "QUORATE_ETCD_OPTIONS" (include "etcd.options" . | replace "$" "\\u0024") "QUORATE_GRACE_SECONDS" (toString $grace) -}}
{{- range $agent.env }}{{ if hasKey $settings .name }}{{ $_ := set . "value" (get $settings .name) }}{{ end }}{{ end -}}
{{- if ne $security "none" }}{{ $_ := set $agent "env" (append $agent.env (dict "name" "QUORATE_SYNC_PASSWORD" "value" "true")) }}{{ end -}}
{{- with $values.agent.resources }}{{ $_ := set $agent "resources" . }}{{ end -}}
{{- with $values.resources }}{{ $_ := set $etcd "resources" . }}{{ end -}}
{{- $env := list -}}
{{- with $values.maxProcs }}{{ $env = append $env (dict "name" "GOMAXPROCS" "value" (include "etcd.text" .)) }}{{ end -}}
{{- range $values.extraEnvVars }}{{ if not (hasPrefix "ETCD_" .name) }}{{ $env = append $env . }}{{ end }}{{ end -}}
{{- with $env }}{{ $_ := set $etcd "env" . }}{{ end -}}
{{- range $probe := list "livenessProbe" "readinessProbe" -}}
{{- range $field, $value := omit (get $values $probe | default dict) "enabled" }}{{ $_ := set (get $etcd $probe) $field $value }}{{ end -}}
{{- end -}}

{{- $members := dict "matchLabels" (include "etcd.selector" . | fromYaml) -}}
{{- range $spec.topologySpreadConstraints }}{{ $_ := set . "labelSelector" $members }}{{ end -}}
{{- with $values.topologySpreadConstraints }}{{ $_ := set $spec "topologySpreadConstraints" . }}{{ end -}}
{{- $term := (first $spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution).podAffinityTerm -}}
{{- $_ := set $term "labelSelector" $members -}}
{{- if $values.affinity -}}
{{- $_ := set $spec "affinity" $values.affinity -}}
{{- else if eq $values.podAntiAffinityPreset "hard" -}}
{{- $_ := set $spec.affinity "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term)) -}}
{{- else if not $values.podAntiAffinityPreset -}}
{{- $_ := unset $spec "affinity" -}}
{{- end -}}

{{- /* The user's Secret is mounted directly, so that a renewed certificate needs no upgrade. */ -}}
{{- range $spec.volumes -}}
{{- if and (eq .name "tls-client") $values.tls.existingSecret -}}
{{- $own := (first .projected.sources).secret -}}
{{- $provided := dict "name" $values.tls.existingSecret "items" (initial $own.items) -}}
{{- $_ := set .projected "sources" (list (dict "secret" $provided) (dict "secret" (dict "name" $own.name "items" (list (last $own.items))))) -}}
{{- end -}}
{{- end -}}

{{- with include "etcd.signingKey" . | default "{}" | fromJson -}}
{{- $jwt := (include "etcd.parts" $ | fromYaml).jwt -}}
{{- $secret := (first (first $jwt.volumes).projected.sources).secret -}}
{{- $_ := set $secret "name" .name -}}
{{- $_ := set (first $secret.items) "key" .key -}}
{{- $_ := set $spec "volumes" (concat $spec.volumes $jwt.volumes) -}}
{{- $_ := set $etcd "volumeMounts" (concat $etcd.volumeMounts $jwt.mounts) -}}
{{- end -}}

{{- if $values.volumePermissions.enabled -}}
{{- $owner := printf "%d:%d" (int $values.containerSecurityContext.runAsUser) (int $values.podSecurityContext.fsGroup) -}}
{{- $data := first $etcd.volumeMounts -}}
{{- $image := required "volumePermissions.enabled needs volumePermissions.image, with a repository and a tag." ($values.volumePermissions.image | default nil) -}}
{{- $chown := dict "name" "volume-permissions" "image" (include "etcd.image" (dict "root" . "image" $image)) "imagePullPolicy" ($image.pullPolicy | default "IfNotPresent") "command" (list "chown" "-R" $owner $data.mountPath) "volumeMounts" (list $data) "resources" $agent.resources "securityContext" (dict "runAsUser" 0 "runAsNonRoot" false) -}}
{{- $_ := set $spec "initContainers" (prepend $spec.initContainers $chown) -}}
{{- end -}}
{{- toYaml $pod -}}
{{- end -}}

{{/* The template of the PVCs. It is immutable, so it must not depend on the version of the chart. */}}
{{- define "etcd.claim" -}}
{{- $values := .Values.persistence -}}
{{- $global := .Values.global | default dict -}}
{{- $claim := (include "etcd.parts" . | fromYaml).claim -}}
{{- $_ := set $claim.metadata "labels" (merge (include "etcd.selector" . | fromYaml) $values.labels) -}}
{{- $_ := merge $claim.metadata.annotations $values.annotations -}}
{{- $_ := set $claim.spec "accessModes" ($values.accessMode | empty | ternary $values.accessModes (list $values.accessMode)) -}}
{{- $_ := set $claim.spec.resources.requests "storage" $values.size -}}
{{- with $values.selector }}{{ $_ := set $claim.spec "selector" . }}{{ end -}}
{{- with $global.storageClass | default $values.storageClass | default $global.defaultStorageClass -}}
{{- $_ := set $claim.spec "storageClassName" (eq . "-" | ternary "" .) -}}
{{- end -}}
{{- toYaml $claim -}}
{{- end -}}
