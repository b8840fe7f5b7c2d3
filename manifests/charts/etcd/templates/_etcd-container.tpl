{{/* Applies the values for the etcd container. Takes `root`, and the Pod's `spec`, which it modifies. */}}
{{- define "quorate.adaptContainer" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $spec := .spec -}}
{{- $etcd := first $spec.containers -}}
{{- if or $values.resources $values.resourcesPreset -}}
{{- $_ := set $etcd "resources" ($values.resources | default (get $root.Parts.bitnami.presets $values.resourcesPreset)) -}}
{{- end -}}
{{- if $values.containerSecurityContext.enabled -}}
{{- range $field, $value := omit $values.containerSecurityContext "enabled" "runAsUser" "runAsGroup" "runAsNonRoot" "seLinuxOptions" -}}
{{- $_ := set $etcd.securityContext $field $value -}}
{{- end -}}
{{- end -}}
{{- include "quorate.adaptProbes" (dict "root" $root "etcd" $etcd) -}}

{{- $env := $etcd.env -}}
{{- if $values.image.isBitnami -}}
{{- /* Scripts that run in Bitnami's image expect its variables and its writable directories. */ -}}
{{- range $name, $path := dict "MY_POD_NAME" "metadata.name" "MY_POD_IP" "status.podIP" -}}
{{- $env = append $env (dict "name" $name "valueFrom" (dict "fieldRef" (dict "fieldPath" $path))) -}}
{{- end -}}
{{- $env = append $env (dict "name" "MY_STS_NAME" "value" (include "quorate.fullname" $root)) -}}
{{- if $values.auth.rbac.create -}}
{{- $secret := dict "name" (include "quorate.secretName" $root) "key" (include "quorate.secretPasswordKey" $root) "optional" true -}}
{{- $env = append $env (dict "name" "ETCD_ROOT_PASSWORD" "valueFrom" (dict "secretKeyRef" $secret)) -}}
{{- if $values.usePasswordFiles -}}
{{- $env = append $env (dict "name" "ETCD_ROOT_PASSWORD_FILE" "value" (print "/opt/bitnami/etcd/secrets/" $secret.key)) -}}
{{- $_ := set $etcd "volumeMounts" (append $etcd.volumeMounts (dict "name" "etcd-secrets" "mountPath" "/opt/bitnami/etcd/secrets" "readOnly" true)) -}}
{{- $_ := set $spec "volumes" (append $spec.volumes (dict "name" "etcd-secrets" "secret" (dict "secretName" $secret.name "optional" true))) -}}
{{- end -}}
{{- end -}}
{{- $mounts := list (dict "name" "data" "mountPath" "/bitnami/etcd") (dict "name" "empty-dir" "mountPath" "/tmp" "subPath" "tmp-dir") -}}
{{- range $values.extraVolumeMounts }}{{ if eq (toString .mountPath | clean) "/tmp" }}{{ $mounts = list (first $mounts) }}{{ end }}{{ end -}}
{{- $_ := set $etcd "volumeMounts" (concat $etcd.volumeMounts $mounts) -}}
{{- end -}}
{{- with $values.maxProcs }}{{ $env = append $env (dict "name" "GOMAXPROCS" "value" .) }}{{ end -}}
{{- range $values.extraEnvVars -}}
{{- $name := include "quorate.text" .name -}}
{{- if not $name -}}
{{- include "quorate.refuse" (list $root "Each item of extraEnvVars must have a name.") -}}
{{- else if not (hasPrefix "ETCD_" $name) -}}
{{- /* Server-side apply rejects a name that is listed twice. */ -}}
{{- range $env }}{{ if eq .name $name }}{{ $env = without $env . }}{{ end }}{{ end -}}
{{- $env = append $env (dict "name" $name (empty .valueFrom | ternary "value" "valueFrom") (.valueFrom | default (include "quorate.text" .value))) -}}
{{- end -}}
{{- end -}}
{{- /* Peer traffic must not go through a proxy, whatever exceptions the user lists. */ -}}
{{- range $env }}{{ if and (eq .name "NO_PROXY") (ne (toString .value) "*") }}{{ $_ := set (unset . "valueFrom") "value" (print (.value | default "") ",*") }}{{ end }}{{ end -}}
{{- $_ := set $etcd "env" $env -}}

{{- range $values.extraVolumeMounts -}}
{{- if regexMatch "^(/bitnami|/(bitnami|var/lib)/etcd(/data(/.*)?)?)$" (toString .mountPath | clean) -}}
{{- include "quorate.refuse" (list $root "extraVolumeMounts puts the data of etcd on another volume (%v). Use persistence. A running release needs a live migration to an EtcdCluster." .mountPath) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $etcd "volumeMounts" (concat $etcd.volumeMounts $values.extraVolumeMounts) -}}
{{- end -}}

{{/* Takes `root`, and the container `etcd`, which it modifies. */}}
{{- define "quorate.adaptProbes" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $etcd := .etcd -}}
{{- range $root.Parts.olderProbes -}}
{{- if semverCompare .versions $values.version }}{{ range $name, $probe := .probes }}{{ $_ := set $etcd $name (deepCopy $probe) }}{{ end }}{{ end -}}
{{- end -}}
{{- $ports := concat (keys $values.containerPorts) (values $values.containerPorts | toStrings) -}}
{{- range $name := list "livenessProbe" "readinessProbe" -}}
{{- $custom := get $values (print "custom" (title $name)) -}}
{{- $handler := $custom.httpGet | default $custom.tcpSocket | default $custom.grpc -}}
{{- if and (kindIs "map" $handler) (has (include "quorate.text" $handler.port) $ports) -}}
{{- $_ := set $etcd $name $custom -}}
{{- else if or $custom (get $values $name).enabled -}}
{{- if $custom -}}
{{- include "quorate.note" (list $root "Only the timing of custom%s is used, because the probe runs a command or does not use a port of etcd." (title $name)) -}}
{{- end -}}
{{- range $field, $value := pick ($custom | default (get $values $name)) "initialDelaySeconds" "periodSeconds" "timeoutSeconds" "successThreshold" "failureThreshold" -}}
{{- if not (kindIs "invalid" $value) }}{{ $_ := set (get $etcd $name) $field $value }}{{ end -}}
{{- end -}}
{{- else -}}
{{- $_ := unset $etcd $name -}}
{{- end -}}
{{- end -}}
{{- end -}}
