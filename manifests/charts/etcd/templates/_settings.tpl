{{/* See `chartSecuritySchema` in src/resources/chart-annotation.ts. */}}
{{- define "quorate.security" -}}
{{- $tls := .Values.tls -}}
{{- if $tls.existingSecret -}} tls-secret
{{- else if $tls.issuerRef -}} tls-cert-manager
{{- else if $tls.enabled -}} tls-generated
{{- else if .Values.auth.rbac.create -}} password
{{- else -}} none
{{- end -}}
{{- end -}}

{{/* The etcd flags that the values name, as JSON. etcd ignores ETCD_* variables if it has a configuration file. */}}
{{- define "quorate.namedFlags" -}}
{{- $values := .Values -}}
{{- $flags := dict "auto-compaction-retention" $values.autoCompactionRetention "auto-compaction-mode" $values.autoCompactionMode "log-level" ($values.image.debug | ternary "debug" $values.logLevel) -}}
{{- range $values.extraEnvVars -}}
{{- $variable := include "quorate.text" .name -}}
{{- $name := regexReplaceAll "^ETCD_(CFG_)?(EXPERIMENTAL_)?" $variable "" | lower | replace "_" "-" | replace "catch-up" "catchup" -}}
{{- $value := include "quorate.text" .value -}}
{{- if not (hasPrefix "ETCD_" $variable) -}}
{{- else if hasKey $.Parts.bitnami.ignored $name -}}
{{- include "quorate.note" (list $ "%s in extraEnvVars has no effect, because %s." $variable (get $.Parts.bitnami.ignored $name)) -}}
{{- else if .valueFrom -}}
{{- include "quorate.refuse" (list $ "%s in extraEnvVars must have a literal value. %s" $variable (get $.Parts.bitnami.replacements $name | default "The agent writes it to the configuration file.")) -}}
{{- else if not (and (has $name (list "enable-v2" "start-from-snapshot" "disaster-recovery")) (has (lower $value) (list "false" "no"))) -}}
{{- $_ := set $flags $name $value -}}
{{- end -}}
{{- end -}}
{{- range $name, $value := $values.extraArgs }}{{ $_ := set $flags $name $value }}{{ end -}}
{{- range $name, $value := $flags }}{{ if eq $value "" }}{{ $_ := unset $flags $name }}{{ end }}{{ end -}}
{{- if and (eq (get $flags "auto-compaction-mode") "revision") (eq (get $flags "auto-compaction-retention") "1h") -}}
{{- include "quorate.note" (list . "Compaction is disabled, because autoCompactionMode=revision needs a number in autoCompactionRetention.") -}}
{{- $_ := unset $flags "auto-compaction-retention" -}}
{{- end -}}
{{- if not (hasKey $flags "auto-compaction-retention") }}{{ $_ := unset $flags "auto-compaction-mode" }}{{ end -}}
{{- toJson $flags -}}
{{- end -}}

{{/* Not empty if the values rule out JWTs with a key that the chart mounts. */}}
{{- define "quorate.declinesJwt" -}}
{{- $token := .Values.auth.token -}}
{{- if or (eq $token.type "simple") (not $token.enabled) -}}
true
{{- else if hasKey (include "quorate.namedFlags" . | fromJson) "auth-token" -}}
{{- if or $token.type $token.signMethod $token.ttl $token.privateKey.existingSecret }}{{ include "quorate.refuse" (list . "auth.token cannot be combined with the etcd flag auth-token (ETCD_AUTH_TOKEN) in extraArgs or extraEnvVars. Remove one of them.") }}{{ end -}}
true
{{- end -}}
{{- end -}}

{{/* The key that signs JWTs as JSON, or nothing. The Bitnami chart issues JWTs by default, and leaves its Secret. */}}
{{- define "quorate.signingKey" -}}
{{- $token := .Values.auth.token -}}
{{- $provided := $token.privateKey.existingSecret -}}
{{- $name := $provided | default (printf "%s-jwt-token" (include "quorate.fullname" .)) -}}
{{- if and .Values.auth.rbac.create (not (include "quorate.declinesJwt" .)) -}}
{{- if or $token.type $token.signMethod $token.ttl $provided (lookup "v1" "Secret" .Release.Namespace $name) -}}
{{- dict "name" $name "key" $token.privateKey.filename "signMethod" ($token.signMethod | default "RS256") "isProvided" (not (empty $provided)) | toJson -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* All etcd flags that the values set, as JSON. */}}
{{- define "quorate.flags" -}}
{{- $flags := include "quorate.namedFlags" . | fromJson -}}
{{- with include "quorate.signingKey" . -}}
{{- $start := $.Parts.jwt.flag -}}
{{- $_ := set $flags "auth-token" (printf "%s,sign-method=%s,ttl=%s" $start (fromJson .).signMethod ($.Values.auth.token.ttl | default "10m")) -}}
{{- end -}}
{{- toJson $flags -}}
{{- end -}}

{{/* The same flags as the agent's options. */}}
{{- define "quorate.options" -}}
{{- $numbers := .Parts.options.number -}}
{{- $texts := .Parts.options.text -}}
{{- $options := dict "extraArgs" dict -}}
{{- range $name, $value := include "quorate.flags" . | fromJson -}}
{{- $title := printf "The etcd flag %s (ETCD_%s) in extraArgs or extraEnvVars" $name (upper $name | replace "-" "_") -}}
{{- if hasKey $numbers $name -}}
{{- if not (regexMatch "^(0|[1-9][0-9]{0,15})$" $value) }}{{ include "quorate.refuse" (list $ "%s must be a whole number without a unit." $title) }}{{ end -}}
{{- with int64 $value }}{{ $_ := set $options (get $numbers $name) . }}{{ end -}}
{{- else if hasKey $texts $name -}}
{{- $_ := set $options (get $texts $name) $value -}}
{{- else if has $name $.Parts.extraArgs -}}
{{- $_ := set $options.extraArgs $name $value -}}
{{- else -}}
{{- include "quorate.refuse" (list $ "%s is not supported, or is managed by the agent. %s" $title (get $.Parts.bitnami.replacements $name | default "Remove it.")) -}}
{{- end -}}
{{- end -}}
{{- toJson $options -}}
{{- end -}}

{{/* The backup store as JSON, or nothing if there is none. */}}
{{- define "quorate.store" -}}
{{- $stores := list -}}
{{- range $field, $type := dict "s3" "S3" "gcs" "GCS" "azure" "Azure" "local" "Local" -}}
{{- with get $.Values.backup $field }}{{ $stores = append $stores (dict "storageType" $type $field .) }}{{ end -}}
{{- end -}}
{{- with $stores }}{{ first . | toJson }}{{ end -}}
{{- end -}}

{{/* The Secret and the key with the password that root should have, as JSON. */}}
{{- define "quorate.desiredPassword" -}}
{{- if not .Values.auth.rbac.create -}} {}
{{- else if .Values.auth.rbac.rootPassword -}}
{{- dict "name" (printf "%s-desired-password" (include "quorate.fullname" .)) "key" "password" | toJson -}}
{{- else -}}
{{- dict "name" (include "quorate.secretName" .) "key" (include "quorate.secretPasswordKey" .) | toJson -}}
{{- end -}}
{{- end -}}

{{/* See `chartAnnotationSchema` in src/resources/chart-annotation.ts. `quorate.revision` has the other fields. */}}
{{- define "quorate.annotation" -}}
{{- $security := include "quorate.security" . -}}
{{- $name := include "quorate.fullname" . -}}
{{- $url := printf "%s://POD.%s-headless.%s.svc.%s:%v" (include "quorate.clientProtocol" .) $name .Release.Namespace .Values.clusterDomain .Values.containerPorts.client -}}
{{- $password := not .Values.auth.rbac.create | ternary nil (dict "name" (include "quorate.secretName" .) "key" (include "quorate.secretPasswordKey" .)) -}}
{{- $desired := empty $password | ternary nil (include "quorate.desiredPassword" . | fromJson) -}}
{{- $restore := empty .Values.restore.name | ternary nil .Values.restore -}}
{{- $annotation := dict "security" $security "rootPasswordSecret" $password "desiredPassword" $desired "connectionKeys" .Values.connectionSecret.keys "restore" $restore "templateDigest" (include "quorate.pod" . | sha256sum | trunc 16) "claimDigest" (include "quorate.claims" . | sha256sum | trunc 16) "tlsSecret" .Values.tls.existingSecret "flags" (merge (dict "listen-client-urls" $url "advertise-client-urls" $url) (include "quorate.flags" . | fromJson)) -}}
{{- if include "quorate.inheritedFields" . }}{{ $_ := set $annotation "valuesClaimDigest" $annotation.claimDigest }}{{ $_ := set $annotation "claimDigest" "inherited" }}{{ end -}}
{{- with .Values.tls.issuerRef }}{{ $_ := set $annotation "issuer" (printf "%v/%v" (.kind | default "Issuer") .name) }}{{ end -}}
{{- $ports := merge (dict "service" .Values.service.ports.client) .Values.containerPorts -}}
{{- if ne (toJson $ports) (dict "client" 2379 "peer" 2380 "metrics" 2381 "service" 2379 | toJson) }}{{ $_ := set $annotation "ports" $ports }}{{ end -}}
{{- if not .Values.persistence.enabled }}{{ $_ := set $annotation "isEphemeral" true }}{{ end -}}
{{- toJson $annotation -}}
{{- end -}}

{{/* See src/chart/config.ts. Takes `root`, `task`, and optionally `revision`. */}}
{{- define "quorate.config" -}}
{{- $task := .task | default "" -}}
{{- $isHook := eq $task "prepare" -}}
{{- $revision := .revision | default "{}" | fromJson -}}
{{- with .root -}}
{{- $values := .Values -}}
{{- $config := merge (include "quorate.annotation" . | fromJson) $revision -}}
{{- range $field, $value := dict "name" (include "quorate.fullname" .) "namespace" .Release.Namespace "clusterDomain" $values.clusterDomain "size" (int $values.replicaCount) "version" $values.version "options" (include "quorate.options" . | fromJson) "volumeSize" $values.persistence.size "isPasswordProvided" (not (empty $values.auth.rbac.existingSecret)) "extraSANs" $values.tls.extraSANs "skipsHealthChecks" $values.skipHealthChecks "backup" nil -}}
{{- $_ := set $config $field $value -}}
{{- end -}}
{{- if has $task (list "prepare" "setup") }}{{ $_ := set $config "podTemplate" (include "quorate.pod" . | fromYaml) }}{{ end -}}
{{- if $isHook }}{{ $_ := set $config "immutableFields" (include "quorate.immutableFields" . | fromYaml) }}{{ end -}}
{{- if and $isHook (not (or $values.resources $values.resourcesPreset)) }}{{ $_ := set $config "hasDefaultResources" true }}{{ end -}}
{{- if and $isHook $values.networkPolicy.enabled }}{{ $_ := set $config "networkPolicy" (pick $values.networkPolicy "allowExternal" "allowExternalEgress") }}{{ end -}}
{{- with include "quorate.signingKey" . }}{{ $_ := set $config "signingKey" (fromJson .) }}{{ end -}}
{{- if or $values.commonLabels $values.commonAnnotations }}{{ $_ := set $config "commonMetadata" (dict "labels" (omit $values.commonLabels "app.kubernetes.io/instance" "app.kubernetes.io/managed-by") "annotations" $values.commonAnnotations) }}{{ end -}}
{{- if include "quorate.declinesJwt" . }}{{ $_ := set $config "declinesJwt" true }}{{ end -}}
{{- with include "quorate.store" . -}}
{{- $backup := pick $values.backup "credentialsSecret" "caSecret" "encryptionKeySecret" "compression" -}}
{{- $_ := set $backup "store" (fromJson .) -}}
{{- range $field := list "maxBackups" "maxAge" "credentialsKeys" }}{{ with get $values.backup $field }}{{ $_ := set $backup $field . }}{{ end }}{{ end -}}
{{- $_ := set $config "backup" $backup -}}
{{- end -}}
{{- /* The kubelet would expand $(NAME) and $$ in a variable. */ -}}
{{- toJson $config | replace "$" "\\u0024" -}}
{{- end -}}
{{- end -}}
