{{/* The repository with its registry. Takes `root` and `image`. Docker Hub is Bitnami's default, and overrides nothing. */}}
{{- define "quorate.repository" -}}
{{- $registry := .root.Values.global.imageRegistry | default .image.registry | default "" | trimSuffix "/" -}}
{{- $path := regexReplaceAll "^[^/]*[.:][^/]*/" .image.repository "" -}}
{{- if or (not $registry) (and (ne $path .image.repository) (include "quorate.isOnDockerHub" (print $registry "/etcd/etcd")) (contains "." $registry) (not (contains "/" $registry))) -}}
{{- .image.repository -}}
{{- else -}}
{{- $registry }}/{{ $path -}}
{{- end -}}
{{- end -}}

{{/* Not empty if this repository is on Docker Hub. */}}
{{- define "quorate.isOnDockerHub" -}}
{{- if regexMatch "^((index\\.|registry-1\\.)?docker\\.io/)?[^/.:]+/[^/]+$" . }}true{{ end -}}
{{- end -}}

{{/* Takes `root`, and `image` with `repository`, `tag` and optionally `registry` and `digest`. */}}
{{- define "quorate.image" -}}
{{- include "quorate.repository" . }}{{ if .image.digest }}@{{ .image.digest }}{{ else }}:{{ .image.tag }}{{ end -}}
{{- end -}}

{{- define "quorate.agentImage" -}}
{{- include "quorate.image" (dict "root" . "image" (merge dict .Values.agent.image (dict "tag" .Chart.AppVersion))) -}}
{{- end -}}

{{/*
Sets `version`, and `image.name` and `image.isBitnami`. Values written for the Bitnami chart can name only a repository
or only a tag, and rely on Bitnami's default for the other half.
*/}}
{{- define "quorate.combineImages" -}}
{{- $image := .Values.image -}}
{{- $bitnami := .Parts.bitnami.images -}}
{{- $tag := $image.tag -}}
{{- $stated := .Values.version | trimPrefix "v" -}}
{{- $repository := include "quorate.repository" (dict "root" . "image" $image) -}}
{{- if and (eq $image.repository .Parts.upstreamRepository) (regexMatch "^3(\\.|$)|^latest$|-debian-" $tag) -}}
{{- $repository = include "quorate.repository" (dict "root" . "image" (dict "registry" $image.registry "repository" "bitnami/etcd")) -}}
{{- else if and (eq $repository .Parts.upstreamRepository) (hasPrefix "3." $tag) -}}
{{- $tag = print "v" $tag -}}
{{- end -}}
{{- $isBitnami := regexMatch "bitnami[^/]*(/[^/]+)?$" $repository -}}
{{- $isPublic := and (regexMatch "(^|/)bitnami(legacy)?/etcd$" $repository) (not (empty (include "quorate.isOnDockerHub" $repository))) -}}
{{- if $isPublic }}{{ $repository = regexReplaceAll "bitnami/etcd$" $repository $bitnami.repository }}{{ end -}}
{{- if and $isBitnami (not (or $tag $stated $image.digest)) }}{{ $tag = $bitnami.lastTag }}{{ end -}}

{{- $tagged := regexFind "^v?3\\.[0-9]{1,3}\\.[0-9]{1,3}" $tag | trimPrefix "v" | default ($isPublic | ternary (get $bitnami.floatingTags $tag) "") -}}
{{- $version := $tagged | default $stated | default .Parts.defaultVersion -}}
{{- if and $tagged $stated (ne $tagged $stated) -}}
{{- include "quorate.refuse" (list . "version is %s, but image.tag is for etcd %s. Set only one of them." $stated $tagged) -}}
{{- else if and (or $tag $image.digest) (not (or $tagged $stated)) -}}
{{- include "quorate.refuse" (list . "image.tag or image.digest does not show the etcd version. Set version to the version in that image. For a digest of Bitnami's image, also set image.repository=%s." $bitnami.repository) -}}
{{- end -}}
{{- if not (and (regexMatch "^3(\\.(0|[1-9][0-9]{0,2})){2}$" $version) (semverCompare .Parts.supportedVersions $version)) -}}
{{- include "quorate.refuse" (list . "version or image.tag selects etcd %s, but this chart needs %s. For a new release, remove the value. Move a running 3.4 with a live migration, and an older etcd with a snapshot (docs/how-to/migrating.md)." $version .Parts.supportedVersions) -}}
{{- $version = .Parts.defaultVersion -}}
{{- end -}}

{{- $isPublished := and (semverCompare $bitnami.versions $version) (not (hasPrefix "v" $tag)) -}}
{{- if or $image.digest (not $isBitnami) (and $tag (not $isPublic)) -}}
{{- else if $isPublished -}}
{{- $tag = $tag | default $version -}}
{{- else if $isPublic -}}
{{- $repository = .Parts.upstreamRepository -}}
{{- $tag = "" -}}
{{- $isBitnami = false -}}
{{- else -}}
{{- include "quorate.refuse" (list . "image.repository is a copy of Bitnami's image, which was never published for etcd %s. Set image.tag, or set image.repository to a copy of %s." $version .Parts.upstreamRepository) -}}
{{- end -}}
{{- $name := printf "%s%s" $repository (empty $image.digest | ternary (print ":" ($tag | default (print "v" $version))) (print "@" $image.digest)) -}}
{{- if and $isPublic (not (hasSuffix (printf "%s:%s" $image.repository $image.tag) $name)) -}}
{{- include "quorate.note" (list . "The image values refer to Bitnami's public images, which no longer receive updates. The members use %s." $name) -}}
{{- end -}}
{{- if and (not (or $tag $image.digest)) (ne $repository .Parts.upstreamRepository) -}}
{{- include "quorate.note" (list . "image.tag is empty, so the members use %s, with the tag of etcd's own releases. If that image does not exist, set image.tag." $name) -}}
{{- end -}}
{{- if and $image.digest (eq $repository .Parts.upstreamRepository) -}}
{{- include "quorate.note" (list . "image.digest is looked up in %s. For a digest of Bitnami's image, set image.repository=%s." $repository $bitnami.repository) -}}
{{- end -}}
{{- range $key, $each := dict "image" $name "agent.image" (include "quorate.agentImage" .) -}}
{{- if not (regexMatch "^([^/\\s]+/)?[a-z0-9][-._/a-z0-9]*(:\\w[-.\\w]{0,127})?(@\\w+:[0-9a-f]+)?$" $each) -}}
{{- include "quorate.refuse" (list $ "%s gives the invalid image name %q. Put the repository, the tag and the digest in separate values." $key $each) -}}
{{- end -}}
{{- end -}}
{{- $_ := set .Values "version" $version -}}
{{- $_ := set $image "name" $name -}}
{{- $_ := set $image "isBitnami" (or $isBitnami (regexMatch "-debian-|-r[0-9]+$" $tag)) -}}
{{- end -}}
