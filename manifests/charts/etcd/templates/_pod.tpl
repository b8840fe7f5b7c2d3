{{/* The image pull Secrets, as JSON. */}}
{{- define "quorate.pullSecrets" -}}
{{- $secrets := list -}}
{{- range concat .Values.global.imagePullSecrets .Values.image.pullSecrets .Values.volumePermissions.image.pullSecrets -}}
{{- with include "quorate.text" (kindIs "map" . | ternary . (dict "name" .)).name }}{{ $secrets = append $secrets (dict "name" .) }}{{ end -}}
{{- end -}}
{{- uniq $secrets | toJson -}}
{{- end -}}

{{/* Applies the values that all Pods share. Takes `root`, and the Pod's `spec`, which it modifies. */}}
{{- define "quorate.applyCommonValues" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $spec := .spec -}}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" "schedulerName" "runtimeClassName" -}}
{{- with get $values $field }}{{ $_ := set $spec $field . }}{{ end -}}
{{- end -}}
{{- with include "quorate.pullSecrets" $root | fromJsonArray }}{{ $_ := set $spec "imagePullSecrets" . }}{{ end -}}
{{- /* All containers of a Pod use the same files, so they must run as the same user. */ -}}
{{- $adapt := $values.global.compatibility.openshift.adaptSecurityContext | default "auto" -}}
{{- $isOpenShift := or (eq $adapt "force") (and (eq $adapt "auto") ($root.Capabilities.APIVersions.Has "security.openshift.io/v1")) -}}
{{- $context := omit $spec.securityContext "runAsUser" "runAsGroup" "fsGroup" -}}
{{- $given := dict -}}
{{- if or $values.podSecurityContext.enabled $values.containerSecurityContext.enabled $values.image.isBitnami -}}
{{- $given = pick $values.containerSecurityContext "runAsUser" "runAsGroup" "runAsNonRoot" "seLinuxOptions" -}}
{{- end -}}
{{- if $values.podSecurityContext.enabled }}{{ range $field, $value := omit $values.podSecurityContext "enabled" }}{{ $_ := set $given $field $value }}{{ end }}{{ end -}}
{{- range $field, $value := $isOpenShift | ternary (omit $given "runAsUser" "runAsGroup" "fsGroup") $given -}}
{{- if not (has (toJson $value) (list "null" "{}" "[]")) }}{{ $_ := set $context $field $value }}{{ end -}}
{{- end -}}
{{- if eq (toJson $context.runAsUser) "0" }}{{ $_ := set $context "runAsNonRoot" false }}{{ end -}}
{{- $_ := set $spec "securityContext" $context -}}
{{- range concat ($spec.initContainers | default list) $spec.containers -}}
{{- $isEtcd := eq .name "etcd" -}}
{{- $_ := set . "image" ($isEtcd | ternary $values.image.name (include "quorate.agentImage" $root)) -}}
{{- $_ := set . "imagePullPolicy" ($isEtcd | ternary $values.image.pullPolicy $values.agent.image.pullPolicy) -}}
{{- end -}}
{{- end -}}

{{/* The template of the member Pods. It must not depend on replicaCount, or scaling would restart all members. */}}
{{- define "quorate.pod" -}}
{{- $values := .Values -}}
{{- $security := include "quorate.security" . -}}
{{- $pod := get .Parts.pods (hasPrefix "tls-" $security | ternary "tls" $security) | deepCopy -}}
{{- $spec := $pod.spec -}}
{{- $agent := first $spec.initContainers -}}
{{- $etcd := first $spec.containers -}}
{{- include "quorate.applyCommonValues" (dict "root" . "spec" $spec) -}}

{{- $own := merge (dict "app.kubernetes.io/version" $values.version "app.kubernetes.io/managed-by" .Release.Service) (include "quorate.selector" . | fromYaml) -}}
{{- $_ := set $pod.metadata "labels" (merge $own $values.podLabels (include "quorate.labels" . | fromYaml)) -}}
{{- $scrape := merge dict $values.metrics.podAnnotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" (toString $values.containerPorts.metrics)) -}}
{{- $_ := merge $pod.metadata.annotations $values.podAnnotations ($values.metrics.enabled | ternary $scrape dict) -}}
{{- /* Kubernetes would fill in the deprecated field, which a rollback to a chart without a ServiceAccount then keeps. */ -}}
{{- range list "serviceAccountName" "serviceAccount" }}{{ $_ := set $spec . (include "quorate.serviceAccountName" $) }}{{ end -}}
{{- range $field := list "automountServiceAccountToken" "hostAliases" "shareProcessNamespace" }}{{ with get $values $field }}{{ $_ := set $spec $field . }}{{ end }}{{ end -}}

{{- $grace := atoi $values.terminationGracePeriodSeconds | default $spec.terminationGracePeriodSeconds | int -}}
{{- $_ := set $spec "terminationGracePeriodSeconds" $grace -}}
{{- $settings := dict "QUORATE_ETCD_VERSION" $values.version "QUORATE_ETCD_OPTIONS" (include "quorate.options" . | replace "$" "\\u0024") "QUORATE_GRACE_SECONDS" (toString $grace) -}}
{{- range $agent.env }}{{ if hasKey $settings .name }}{{ $_ := set . "value" (get $settings .name) }}{{ end }}{{ end -}}
{{- if ne $security "none" }}{{ $_ := set $agent "env" (append $agent.env (dict "name" "QUORATE_SYNC_PASSWORD" "value" "true")) }}{{ end -}}
{{- if not $values.persistence.enabled -}}
{{- /* A restore must stop etcd without deleting the Pod, which holds the data. */ -}}
{{- $_ := set $spec "shareProcessNamespace" true -}}
{{- range list "QUORATE_EPHEMERAL" "QUORATE_STOP_ETCD" }}{{ $_ := set $agent "env" (append $agent.env (dict "name" . "value" "true")) }}{{ end -}}
{{- $_ := set $spec "volumes" (append $spec.volumes (dict "name" "data" "emptyDir" dict)) -}}
{{- end -}}
{{- with $values.agent.resources }}{{ $_ := set $agent "resources" . }}{{ end -}}
{{- include "quorate.applyScheduling" (dict "root" . "spec" $spec) -}}

{{- /* The user's Secret is mounted directly, so that a renewed certificate needs no upgrade. */ -}}
{{- range $spec.volumes -}}
{{- if and (eq .name "tls-client") $values.tls.existingSecret -}}
{{- $own := (first .projected.sources).secret -}}
{{- $provided := dict "name" $values.tls.existingSecret "items" (initial $own.items) -}}
{{- $_ := set .projected "sources" (list (dict "secret" $provided) (dict "secret" (dict "name" $own.name "items" (list (last $own.items))))) -}}
{{- end -}}
{{- end -}}

{{- with include "quorate.signingKey" . | default "{}" | fromJson -}}
{{- $jwt := deepCopy $.Parts.jwt -}}
{{- $secret := (first (first $jwt.volumes).projected.sources).secret -}}
{{- $_ := set $secret "name" .name -}}
{{- $_ := set (first $secret.items) "key" .key -}}
{{- $_ := set $spec "volumes" (concat $spec.volumes $jwt.volumes) -}}
{{- $_ := set $etcd "volumeMounts" (concat $etcd.volumeMounts $jwt.mounts) -}}
{{- end -}}

{{- include "quorate.adaptContainer" (dict "root" . "spec" $spec) -}}
{{- include "quorate.addContainers" (dict "root" . "spec" $spec) -}}
{{- toYaml $pod -}}
{{- end -}}

{{/* Takes `root`, and the `spec` of a member, which it modifies. */}}
{{- define "quorate.applyScheduling" -}}
{{- $values := .root.Values -}}
{{- $members := dict "matchLabels" (include "quorate.selector" .root | fromYaml) -}}
{{- range .spec.topologySpreadConstraints }}{{ $_ := set . "labelSelector" $members }}{{ end -}}
{{- with $values.topologySpreadConstraints }}{{ $_ := set $.spec "topologySpreadConstraints" . }}{{ end -}}
{{- $preferred := first .spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution -}}
{{- $_ := set $preferred.podAffinityTerm "labelSelector" $members -}}
{{- $affinity := dict -}}
{{- range $field, $preset := dict "podAntiAffinity" $values.podAntiAffinityPreset "podAffinity" $values.podAffinityPreset -}}
{{- if eq $preset "hard" }}{{ $_ := set $affinity $field (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $preferred.podAffinityTerm)) }}{{ end -}}
{{- if eq $preset "soft" }}{{ $_ := set $affinity $field (dict "preferredDuringSchedulingIgnoredDuringExecution" (list $preferred)) }}{{ end -}}
{{- end -}}
{{- with $values.nodeAffinityPreset -}}
{{- $term := dict "matchExpressions" (list (dict "key" .key "operator" "In" "values" .values)) -}}
{{- if eq .type "hard" }}{{ $_ := set $affinity "nodeAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" (list $term))) }}{{ end -}}
{{- if eq .type "soft" }}{{ $_ := set $affinity "nodeAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 1 "preference" $term))) }}{{ end -}}
{{- end -}}
{{- $_ := unset .spec "affinity" -}}
{{- with $values.affinity | default $affinity }}{{ $_ := set $.spec "affinity" . }}{{ end -}}
{{- end -}}

{{/* Adds the user's containers and volumes. Takes `root`, and the `spec` of a member, which it modifies. */}}
{{- define "quorate.addContainers" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $spec := .spec -}}
{{- $first := $values.initContainers -}}
{{- if and $values.volumePermissions.enabled $values.persistence.enabled -}}
{{- $first = append $first (include "quorate.volumePermissions" . | fromYaml) -}}
{{- end -}}
{{- $_ := set $spec "initContainers" (concat $first $spec.initContainers) -}}
{{- $_ := set $spec "containers" (concat $spec.containers $values.sidecars) -}}
{{- $_ := set $spec "volumes" (concat $spec.volumes $values.extraVolumes) -}}
{{- $volumes := $values.persistence.enabled | ternary (list "data") list -}}
{{- range $spec.volumes }}{{ $volumes = append $volumes (toString .name) }}{{ end -}}
{{- range $values.extraVolumeClaimTemplates }}{{ if kindIs "map" .metadata }}{{ $volumes = append $volumes (toString .metadata.name) }}{{ end }}{{ end -}}
{{- $containers := list -}}
{{- range concat $spec.initContainers $spec.containers -}}
{{- $containers = append $containers (toString .name) -}}
{{- range kindIs "slice" .volumeMounts | ternary .volumeMounts list -}}
{{- $name := (kindIs "map" . | ternary . dict).name | toString -}}
{{- if has $name $volumes -}}
{{- else if eq $name "empty-dir" -}}
{{- $volumes = append $volumes $name -}}
{{- $_ := set $spec "volumes" (append $spec.volumes (dict "name" $name "emptyDir" dict)) -}}
{{- else -}}
{{- include "quorate.refuse" (list $root "extraVolumeMounts, sidecars or initContainers mounts the volume %s, which the Pods do not have. Add it to extraVolumes." $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $key, $names := dict "extraVolumes" $volumes "sidecars or initContainers" $containers -}}
{{- if ne (len $names) (uniq $names | len) }}{{ include "quorate.refuse" (list $root "%s repeats one of the names %s. Use another name." $key (uniq $names | join ", ")) }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* The init container that changes the owner of the volume. Takes `root` and `spec`. */}}
{{- define "quorate.volumePermissions" -}}
{{- $values := .root.Values -}}
{{- $agent := first .spec.initContainers -}}
{{- $data := first $agent.volumeMounts -}}
{{- $owner := list (int $values.containerSecurityContext.runAsUser) (int $values.podSecurityContext.fsGroup) -}}
{{- $image := $values.volumePermissions.image -}}
{{- $repository := include "quorate.repository" (dict "root" .root "image" $image) -}}
{{- $container := dict "volumeMounts" (list $data) "resources" ($values.volumePermissions.resources | default $agent.resources) "securityContext" (dict "runAsUser" 0 "runAsNonRoot" false) -}}
{{- if and $image.repository (or $image.tag $image.digest) (not (and (include "quorate.isOnDockerHub" $repository) (regexMatch "(^|/)bitnami/" $repository))) -}}
{{- $_ := merge $container (dict "name" "volume-permissions" "image" (include "quorate.image" (dict "root" .root "image" $image)) "imagePullPolicy" $image.pullPolicy "command" (list "chown" "-R" (join ":" $owner) $data.mountPath)) -}}
{{- else -}}
{{- $script := printf "for (const file of ['.', ...fs.readdirSync('.', {recursive: true})]) fs.lchownSync(file, %s)" (join ", " $owner) -}}
{{- $_ := merge $container (pick $agent "image" "imagePullPolicy") (dict "name" "volume-owner" "workingDir" $data.mountPath "command" (list (first $agent.command) "--eval" $script)) -}}
{{- end -}}
{{- toYaml $container -}}
{{- end -}}

{{/* The PVC templates as YAML documents, or nothing. They are immutable, and the hook compares the digest of this text. */}}
{{- define "quorate.claims" -}}
{{- if .Values.persistence.enabled -}}
{{- include "quorate.claim" . }}{{ range .Values.extraVolumeClaimTemplates }}{{ print "\n---\n" (toYaml .) }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* The template of the PVCs. It is immutable, so it must not depend on the version of the chart. */}}
{{- define "quorate.claim" -}}
{{- $values := .Values.persistence -}}
{{- $global := .Values.global -}}
{{- $claim := deepCopy .Parts.claim -}}
{{- $_ := set $claim.metadata "labels" (merge (include "quorate.selector" . | fromYaml) $values.labels) -}}
{{- $_ := merge $claim.metadata.annotations $values.annotations -}}
{{- $_ := set $claim.spec "accessModes" ($values.accessMode | empty | ternary $values.accessModes (list $values.accessMode)) -}}
{{- $_ := set $claim.spec.resources.requests "storage" $values.size -}}
{{- with $values.selector }}{{ $_ := set $claim.spec "selector" . }}{{ end -}}
{{- with $global.storageClass | default $values.storageClass | default $global.defaultStorageClass -}}
{{- $_ := set $claim.spec "storageClassName" (eq . "-" | ternary "" .) -}}
{{- end -}}
{{- toYaml $claim -}}
{{- end -}}
