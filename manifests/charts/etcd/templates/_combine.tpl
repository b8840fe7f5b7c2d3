{{/* Resolves the values that depend on each other, and refuses those that contradict each other. Modifies .Values. */}}
{{- define "quorate.combineValues" -}}
{{- include "quorate.combineSecurity" . -}}
{{- include "quorate.combinePorts" . -}}
{{- include "quorate.combineBackups" . -}}
{{- $values := .Values -}}
{{- $name := include "quorate.fullname" . -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$" $name) -}}
{{- include "quorate.refuse" (list . "The name %q must be a DNS label of at most 45 characters that starts with a letter. Set fullnameOverride. A running release with another name needs a live migration to an EtcdCluster." $name) -}}
{{- $_ := set $values "fullnameOverride" "etcd" -}}
{{- end -}}
{{- if not (regexMatch "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$" .Release.Namespace) -}}
{{- include "quorate.refuse" (list . "namespaceOverride must be a DNS label.") -}}
{{- $_ := set .Release "Namespace" "default" -}}
{{- end -}}
{{- $_ := set . "Parts" (include "quorate.parts" . | fromYaml) -}}
{{- include "quorate.combineImages" . -}}
{{- range $field, $value := $values.pdb -}}
{{- if eq (toString $value) "0" -}}
{{- $_ := set $values.pdb $field "" -}}
{{- include "quorate.note" (list $ "pdb.%s=0 counts as not set. To mean no member, set it to 0%%." $field) -}}
{{- end -}}
{{- end -}}
{{- if and (not $values.persistence.enabled) (eq (int $values.replicaCount) 1) -}}
{{- include "quorate.note" (list . "persistence.enabled is false, so the only member loses all data whenever its Pod is replaced, for example by an upgrade.") -}}
{{- end -}}
{{- if and $values.pdb.minAvailable $values.pdb.maxUnavailable -}}
{{- include "quorate.refuse" (list . "Set only one of pdb.minAvailable and pdb.maxUnavailable.") -}}
{{- end -}}
{{- if and (eq (int $values.replicaCount) 0) (or (not $values.persistence.enabled) (eq $values.persistentVolumeClaimRetentionPolicy.whenScaled "Delete")) -}}
{{- include "quorate.refuse" (list . "replicaCount=0 would delete all data, because persistence.enabled is false or persistentVolumeClaimRetentionPolicy.whenScaled is Delete. Keep a member, or uninstall the release.") -}}
{{- end -}}
{{- end -}}

{{- define "quorate.combineSecurity" -}}
{{- $rbac := .Values.auth.rbac -}}
{{- $_ := set $rbac "create" (or $rbac.create $rbac.enabled) -}}
{{- if not $rbac.create -}}
{{- if not $rbac.allowNoneAuthentication -}}
{{- include "quorate.refuse" (list . "auth.rbac.allowNoneAuthentication=false needs auth.rbac.create=true.") -}}
{{- else if or $rbac.rootPassword $rbac.existingSecret -}}
{{- include "quorate.note" (list . "auth.rbac.rootPassword and auth.rbac.existingSecret have no effect, because auth.rbac.create is false.") -}}
{{- end -}}
{{- $_ := set $rbac "rootPassword" "" -}}
{{- else if and $rbac.existingSecret $rbac.rootPassword -}}
{{- include "quorate.note" (list . "auth.rbac.rootPassword has no effect, because auth.rbac.existingSecret is set.") -}}
{{- $_ := set $rbac "rootPassword" "" -}}
{{- end -}}
{{- if and $rbac.create (kindIs "bool" $rbac.enabled) (not $rbac.enabled) -}}
{{- include "quorate.note" (list . "auth.rbac.enabled=false has no effect, as in Bitnami's chart since 6.13. To disable authentication, set auth.rbac.create=false.") -}}
{{- end -}}
{{- $tls := .Values.tls -}}
{{- if and (not $tls.enabled) (or $tls.existingSecret $tls.issuerRef $tls.extraSANs) -}}
{{- include "quorate.refuse" (list . "tls.existingSecret, tls.issuerRef and tls.extraSANs need tls.enabled=true.") -}}
{{- else if and $tls.existingSecret (or $tls.issuerRef $tls.extraSANs) -}}
{{- include "quorate.refuse" (list . "tls.existingSecret cannot be combined with tls.issuerRef or tls.extraSANs.") -}}
{{- end -}}
{{- end -}}

{{- define "quorate.combinePorts" -}}
{{- $ports := .Values.containerPorts -}}
{{- if not .Values.metrics.useSeparateEndpoint }}{{ $_ := set $ports "metrics" 2381 }}{{ end -}}
{{- if lt (list $ports.client $ports.peer $ports.metrics 2382 2383 2386 | toStrings | uniq | len) 6 -}}
{{- include "quorate.refuse" (list . "containerPorts.client, containerPorts.peer and the metrics port (%v) must differ from each other and from the ports of the agent, which are 2382, 2383 and 2386." $ports.metrics) -}}
{{- end -}}
{{- end -}}

{{/* Translates disasterRecovery to the values of backup. */}}
{{- define "quorate.combineBackups" -}}
{{- $backup := .Values.backup -}}
{{- $recovery := .Values.disasterRecovery -}}
{{- $stores := pick $backup "s3" "gcs" "azure" "local" | values | compact -}}
{{- if and $recovery.enabled (or $stores $backup.schedule) -}}
{{- include "quorate.refuse" (list . "disasterRecovery.enabled cannot be combined with backup.schedule or a store in backup. Set it to false; its PVC is kept.") -}}
{{- else if $recovery.enabled -}}
{{- $path := printf "/%s/%s" $recovery.pvc.subPath (trimPrefix "/snapshots" $recovery.cronjob.snapshotsDir) | clean | trimPrefix "/" -}}
{{- $claim := $recovery.pvc.existingClaim | default .Values.startFromSnapshot.existingClaim | default (printf "%s-snapshotter" (include "quorate.fullname" .)) -}}
{{- $stores = list (merge (dict "claimName" $claim) (empty $path | ternary dict (dict "path" $path))) -}}
{{- $_ := set $backup "local" (first $stores) -}}
{{- $_ := set $backup "schedule" $recovery.cronjob.schedule -}}
{{- $_ := set $backup "maxBackups" (max 1 $recovery.cronjob.snapshotHistoryLimit) -}}
{{- include "quorate.note" (list . "disasterRecovery takes backups, but never restores one automatically. To restore, set restore.name.") -}}
{{- end -}}
{{- $restore := .Values.restore -}}
{{- if gt (len $stores) 1 -}}
{{- include "quorate.refuse" (list . "Set only one of backup.s3, backup.gcs, backup.azure and backup.local.") -}}
{{- else if and (not $stores) (or $backup.schedule (and $restore.name (not $restore.survivor))) -}}
{{- include "quorate.refuse" (list . "backup.schedule and restore.name need a backup store. Set backup.s3, backup.gcs, backup.azure or backup.local.") -}}
{{- end -}}
{{- if and $restore.survivor (or $restore.path $restore.time $restore.history) -}}
{{- include "quorate.refuse" (list . "restore.survivor cannot be combined with restore.path, restore.time or restore.history.") -}}
{{- else if and $restore.time $restore.path (not (hasSuffix "/" $restore.path)) -}}
{{- include "quorate.refuse" (list . "restore.time cannot be combined with a file in restore.path.") -}}
{{- else if and (not $restore.name) (or $restore.survivor $restore.path $restore.time $restore.history) -}}
{{- include "quorate.refuse" (list . "The other restore values need restore.name.") -}}
{{- end -}}
{{- end -}}
