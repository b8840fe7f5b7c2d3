{{/* The etcd version, without a leading v. The agent must know it, because the configuration depends on it. */}}
{{- define "etcd.version" -}}
{{- $tag := .Values.image.tag | default "" -}}
{{- $tagged := regexFind "^v?3\\.[0-9]+\\.[0-9]+" $tag | trimPrefix "v" -}}
{{- /* This repository no longer changes. */ -}}
{{- if and (eq .Values.image.repository "bitnamilegacy/etcd") (eq $tag "latest") }}{{ $tagged = "3.6.4" }}{{ end -}}
{{- $stated := .Values.version | trimPrefix "v" -}}
{{- if and $tagged $stated (ne $tagged $stated) -}}
{{- fail (printf "version is %s, but image.tag is for etcd %s. Set only one of them." $stated $tagged) -}}
{{- else if and (or $tag .Values.image.digest) (not (or $tagged $stated)) -}}
{{- fail "image.tag or image.digest does not show the etcd version. Set version to the version in that image." -}}
{{- end -}}
{{- $parts := .Files.Get "files/parts.yaml" | fromYaml -}}
{{- $version := $tagged | default $stated | default $parts.defaultVersion -}}
{{- if not (semverCompare $parts.supportedVersions $version) -}}
{{- fail (printf "version or image.tag selects etcd %s, but this chart needs %s." $version $parts.supportedVersions) -}}
{{- end -}}
{{- $version -}}
{{- end -}}

{{/* Not empty if authentication is enabled. Old Bitnami charts call the value `enabled`. */}}
{{- define "etcd.hasAuth" -}}
{{- $rbac := .Values.auth.rbac -}}
{{- if and $rbac.create (hasKey $rbac "enabled") (not $rbac.enabled) -}}
{{- fail "auth.rbac.enabled is false, but auth.rbac.create is true. To disable authentication, set both to false." -}}
{{- else if or $rbac.create $rbac.enabled -}}
true
{{- else if or $rbac.rootPassword $rbac.existingSecret (not (dig "allowNoneAuthentication" true $rbac)) -}}
{{- fail "auth.rbac.rootPassword, auth.rbac.existingSecret and auth.rbac.allowNoneAuthentication=false need auth.rbac.create=true." -}}
{{- end -}}
{{- end -}}

{{/* See `chartSecuritySchema` in src/resources/chart-annotation.ts. */}}
{{- define "etcd.security" -}}
{{- $tls := .Values.tls -}}
{{- if and (not $tls.enabled) (or $tls.existingSecret $tls.issuerRef $tls.extraSANs) -}}
{{- fail "tls.existingSecret, tls.issuerRef and tls.extraSANs need tls.enabled=true." -}}
{{- else if and $tls.existingSecret (or $tls.issuerRef $tls.extraSANs) -}}
{{- fail "tls.existingSecret cannot be combined with tls.issuerRef or tls.extraSANs." -}}
{{- else if $tls.existingSecret -}} tls-secret
{{- else if $tls.issuerRef -}} tls-cert-manager
{{- else if $tls.enabled -}} tls-generated
{{- else if include "etcd.hasAuth" . -}} password
{{- else -}} none
{{- end -}}
{{- end -}}

{{/* Formats a string, a boolean or an integer. Helm would format a large integer with an exponent. */}}
{{- define "etcd.text" -}}
{{- if kindIs "float64" . }}{{ int64 . }}{{ else }}{{ . }}{{ end -}}
{{- end -}}

{{/* The etcd flags that the values name, as JSON. etcd ignores ETCD_* variables if it has a configuration file. */}}
{{- define "etcd.namedFlags" -}}
{{- $flags := dict -}}
{{- with include "etcd.text" .Values.autoCompactionRetention -}}
{{- $flags = dict "auto-compaction-retention" . "auto-compaction-mode" ($.Values.autoCompactionMode | default "periodic") -}}
{{- end -}}
{{- if .Values.logLevel }}{{ $_ := set $flags "log-level" .Values.logLevel }}{{ end -}}
{{- range .Values.extraEnvVars -}}
{{- if hasPrefix "ETCD_" .name -}}
{{- if not (hasKey . "value") }}{{ fail (printf "extraEnvVars: %s must have a literal value." .name) }}{{ end -}}
{{- $_ := set $flags (trimPrefix "ETCD_" .name | lower | replace "_" "-") (include "etcd.text" .value) -}}
{{- end -}}
{{- end -}}
{{- range $name, $value := .Values.extraArgs }}{{ $_ := set $flags $name (include "etcd.text" $value) }}{{ end -}}
{{- toJson $flags -}}
{{- end -}}

{{/* The values auth.token as JSON. With --reuse-values, a release of an older chart has no defaults for them. */}}
{{- define "etcd.token" -}}
{{- $defaults := dict "type" "" "privateKey" (dict "existingSecret" "" "filename" "jwt-token.pem") -}}
{{- merge (.Values.auth.token | default dict | deepCopy) $defaults | toJson -}}
{{- end -}}

{{/* Not empty if the values rule out JWTs with a key that the chart mounts. */}}
{{- define "etcd.declinesJwt" -}}
{{- $token := include "etcd.token" . | fromJson -}}
{{- if or (eq $token.type "simple") (not (dig "enabled" true $token)) -}}
true
{{- else if hasKey (include "etcd.namedFlags" . | fromJson) "auth-token" -}}
{{- if or $token.type $token.signMethod $token.ttl $token.privateKey.existingSecret }}{{ fail "auth.token cannot be combined with the etcd flag auth-token (ETCD_AUTH_TOKEN) in extraArgs or extraEnvVars. Remove one of them." }}{{ end -}}
true
{{- end -}}
{{- end -}}

{{/* The key that signs JWTs as JSON, or nothing. The Bitnami chart issues JWTs by default, and leaves its Secret. */}}
{{- define "etcd.signingKey" -}}
{{- $token := include "etcd.token" . | fromJson -}}
{{- $provided := $token.privateKey.existingSecret -}}
{{- $name := $provided | default (printf "%s-jwt-token" (include "etcd.fullname" .)) -}}
{{- if and (include "etcd.hasAuth" .) (not (include "etcd.declinesJwt" .)) -}}
{{- if or $token.type $token.signMethod $token.ttl $provided (lookup "v1" "Secret" .Release.Namespace $name) -}}
{{- dict "name" $name "key" $token.privateKey.filename "signMethod" ($token.signMethod | default "RS256") "isProvided" (not (empty $provided)) | toJson -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* All etcd flags that the values set, as JSON. */}}
{{- define "etcd.flags" -}}
{{- $flags := include "etcd.namedFlags" . | fromJson -}}
{{- with include "etcd.signingKey" . -}}
{{- $start := (include "etcd.parts" $ | fromYaml).jwt.flag -}}
{{- $_ := set $flags "auth-token" (printf "%s,sign-method=%s,ttl=%s" $start (fromJson .).signMethod ((include "etcd.token" $ | fromJson).ttl | default "10m")) -}}
{{- end -}}
{{- toJson $flags -}}
{{- end -}}

{{/* The same flags as the agent's options. */}}
{{- define "etcd.options" -}}
{{- $numbers := dict "quota-backend-bytes" "quotaBackendBytes" "snapshot-count" "snapshotCount" "heartbeat-interval" "heartbeatIntervalMs" "election-timeout" "electionTimeoutMs" -}}
{{- $texts := dict "auto-compaction-mode" "autoCompactionMode" "auto-compaction-retention" "autoCompactionRetention" -}}
{{- $supported := (.Files.Get "files/parts.yaml" | fromYaml).extraArgs -}}
{{- $options := dict "extraArgs" dict -}}
{{- range $name, $value := include "etcd.flags" . | fromJson -}}
{{- $title := printf "The etcd flag %s (ETCD_%s) in extraArgs or extraEnvVars" $name (upper $name | replace "-" "_") -}}
{{- if hasKey $numbers $name -}}
{{- if not (regexMatch "^[1-9][0-9]{0,15}$" $value) }}{{ fail (printf "%s must be a positive integer." $title) }}{{ end -}}
{{- $_ := set $options (get $numbers $name) (int64 $value) -}}
{{- else if hasKey $texts $name -}}
{{- $_ := set $options (get $texts $name) $value -}}
{{- else if has $name $supported -}}
{{- $_ := set $options.extraArgs $name $value -}}
{{- else -}}
{{- fail (printf "%s is not supported, or is managed by the agent. Remove it." $title) -}}
{{- end -}}
{{- end -}}
{{- toJson $options -}}
{{- end -}}

{{/* The backup store as JSON, or nothing if there is none. */}}
{{- define "etcd.store" -}}
{{- $stores := list -}}
{{- range $field, $type := dict "s3" "S3" "gcs" "GCS" "azure" "Azure" "local" "Local" -}}
{{- with get $.Values.backup $field }}{{ $stores = append $stores (dict "storageType" $type $field .) }}{{ end -}}
{{- end -}}
{{- if gt (len $stores) 1 -}}
{{- fail "Set only one of backup.s3, backup.gcs, backup.azure and backup.local." -}}
{{- else if $stores -}}
{{- first $stores | toJson -}}
{{- else if or .Values.backup.schedule (and .Values.restore.name (not .Values.restore.survivor)) -}}
{{- fail "backup.schedule and restore.name need a backup store. Set backup.s3, backup.gcs, backup.azure or backup.local." -}}
{{- end -}}
{{- end -}}

{{/* The Secret and the key with the password that root should have, as JSON. */}}
{{- define "etcd.desiredPassword" -}}
{{- if not (include "etcd.hasAuth" .) -}} {}
{{- else if .Values.auth.rbac.rootPassword -}}
{{- dict "name" (printf "%s-desired-password" (include "etcd.fullname" .)) "key" "password" | toJson -}}
{{- else -}}
{{- dict "name" (include "etcd.secretName" .) "key" (include "etcd.secretPasswordKey" .) | toJson -}}
{{- end -}}
{{- end -}}

{{/* See `chartAnnotationSchema` in src/resources/chart-annotation.ts. `etcd.revision` has the other fields. */}}
{{- define "etcd.annotation" -}}
{{- $security := include "etcd.security" . -}}
{{- $name := include "etcd.fullname" . -}}
{{- $url := printf "%s://POD.%s-headless.%s.svc.%s:2379" (hasPrefix "tls-" $security | ternary "https" "http") $name .Release.Namespace .Values.clusterDomain -}}
{{- $password := include "etcd.hasAuth" . | empty | ternary nil (dict "name" (include "etcd.secretName" .) "key" (include "etcd.secretPasswordKey" .)) -}}
{{- $desired := empty $password | ternary nil (include "etcd.desiredPassword" . | fromJson) -}}
{{- $restore := empty .Values.restore.name | ternary nil .Values.restore -}}
{{- dict "security" $security "rootPasswordSecret" $password "desiredPassword" $desired "connectionKeys" .Values.connectionSecret.keys "restore" $restore "templateDigest" (include "etcd.pod" . | sha256sum | trunc 16) "claimDigest" (include "etcd.inheritedFields" . | empty | ternary (include "etcd.claim" . | sha256sum | trunc 16) "inherited") "flags" (merge (dict "listen-client-urls" $url "advertise-client-urls" $url) (include "etcd.flags" . | fromJson)) | toJson -}}
{{- end -}}

{{/* See src/chart/config.ts. Takes `root`, and optionally `revision`. */}}
{{- define "etcd.config" -}}
{{- $revision := .revision | default "{}" | fromJson -}}
{{- with .root -}}
{{- $values := .Values -}}
{{- $config := merge (include "etcd.annotation" . | fromJson) $revision -}}
{{- range $field, $value := dict "name" (include "etcd.fullname" .) "namespace" .Release.Namespace "clusterDomain" $values.clusterDomain "size" (int $values.replicaCount) "version" (include "etcd.version" .) "options" (include "etcd.options" . | fromJson) "volumeSize" $values.persistence.size "isPasswordProvided" (not (empty $values.auth.rbac.existingSecret)) "tlsSecret" $values.tls.existingSecret "extraSANs" $values.tls.extraSANs "skipsHealthChecks" $values.skipHealthChecks "backup" nil -}}
{{- $_ := set $config $field $value -}}
{{- end -}}
{{- with include "etcd.signingKey" . }}{{ $_ := set $config "signingKey" (fromJson .) }}{{ end -}}
{{- if include "etcd.declinesJwt" . }}{{ $_ := set $config "declinesJwt" true }}{{ end -}}
{{- with include "etcd.store" . -}}
{{- $backup := pick $values.backup "credentialsSecret" "caSecret" "encryptionKeySecret" "compression" -}}
{{- $_ := set $backup "store" (fromJson .) -}}
{{- range $field := list "maxBackups" "maxAge" }}{{ with get $values.backup $field }}{{ $_ := set $backup $field . }}{{ end }}{{ end -}}
{{- $_ := set $config "backup" $backup -}}
{{- end -}}
{{- $restore := $values.restore -}}
{{- if and $restore.survivor (or $restore.path $restore.time $restore.history) -}}
{{- fail "restore.survivor cannot be combined with restore.path, restore.time or restore.history." -}}
{{- else if and $restore.time $restore.path (not (hasSuffix "/" $restore.path)) -}}
{{- fail "restore.time cannot be combined with a file in restore.path." -}}
{{- else if and (not $restore.name) (or $restore.survivor $restore.path $restore.time $restore.history) -}}
{{- fail "The other restore values need restore.name." -}}
{{- end -}}
{{- /* The kubelet would expand $(NAME) and $$ in a variable. */ -}}
{{- toJson $config | replace "$" "\\u0024" -}}
{{- end -}}
{{- end -}}
