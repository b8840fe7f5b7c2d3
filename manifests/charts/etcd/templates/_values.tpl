{{/*
Every template file starts with this. It replaces .Values with a copy in which each row of files/values-table.yaml has
a value of its type, and then fails with all refusals. A parent chart still sees the original values.
*/}}
{{- define "quorate.init" -}}
{{- if not (hasKey . "Notes") -}}
{{- $_ := set . "Notes" list -}}
{{- $values := dict -}}
{{- include "quorate.readSection" (dict "root" . "row" (.Files.Get "files/values-table.yaml" | fromYaml) "given" .Values "result" $values "prefix" "") -}}
{{- $_ := set . "Values" $values -}}
{{- with $values.namespaceOverride }}{{ $_ := set $ "Release" (merge (dict "Namespace" .) $.Release) }}{{ end -}}
{{- include "quorate.combineValues" . -}}
{{- $_ := include "quorate.config" (dict "root" .) -}}
{{- with .Refusals -}}
{{- fail (printf "The etcd chart cannot honor these values:\n- %s" (uniq . | join "\n- ")) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Both take a list of the root, a format and its arguments. */}}
{{- define "quorate.refuse" }}{{ include "quorate.report" (prepend . "Refusals") }}{{ end -}}
{{- define "quorate.note" }}{{ include "quorate.report" (prepend . "Notes") }}{{ end -}}

{{- define "quorate.report" -}}
{{- $root := index . 1 -}}
{{- $text := index . 2 -}}
{{- if eq (len .) 4 }}{{ $text = printf $text (index . 3) }}{{ end -}}
{{- if eq (len .) 5 }}{{ $text = printf $text (index . 3) (index . 4) }}{{ end -}}
{{- if eq (len .) 6 }}{{ $text = printf $text (index . 3) (index . 4) (index . 5) }}{{ end -}}
{{- $_ := set $root (first .) (append (get $root (first .) | default list) (replace "`" "" $text) | uniq) -}}
{{- end -}}

{{/* Formats a scalar. Helm would format a large integer with an exponent. */}}
{{- define "quorate.text" -}}
{{- if kindIs "invalid" . }}{{ else if and (kindIs "float64" .) (eq (floor .) .) }}{{ printf "%.0f" . }}{{ else }}{{ . }}{{ end -}}
{{- end -}}

{{/* Reads `given` into `result`. Takes `root`, `row`, `prefix`, and `isOff` if a section above is disabled. */}}
{{- define "quorate.readSection" -}}
{{- $root := .root -}}
{{- $given := .given | default dict -}}
{{- if not (kindIs "map" $given) -}}
{{- if not .isOff }}{{ include "quorate.refuse" (list $root "%s must be a map with the keys %s." (trimSuffix "." .prefix) (keys .row.rows | sortAlpha | join ", ")) }}{{ end -}}
{{- $given = dict -}}
{{- end -}}
{{- $isOff := .isOff -}}
{{- range $name := concat (list .row.switch | compact) (keys .row.rows | sortAlpha) | uniq -}}
{{- $row := get $.row.rows $name -}}
{{- $call := dict "root" $root "row" $row "given" (index $given $name) "path" (print $.prefix $name) "isOff" $isOff "hasSiblings" (not (empty $given)) -}}
{{- if eq $row.kind "section" -}}
{{- include "quorate.readSection" (merge $call (dict "result" dict "prefix" (print $call.path "."))) -}}
{{- else -}}
{{- include (eq $row.kind "honored" | ternary "quorate.readValue" "quorate.checkUnsupported") $call -}}
{{- end -}}
{{- if hasKey $call "result" }}{{ $_ := set $.result $name $call.result }}{{ end -}}
{{- if eq $name ($.row.switch | default "") }}{{ $isOff = or $isOff (not $call.result) }}{{ end -}}
{{- end -}}
{{- range $name, $value := $given -}}
{{- if or (hasKey $.row.rows $name) (kindIs "invalid" $value) -}}
{{- else if eq ($.row.otherKeys | default "") "keep" -}}
{{- $_ := set $.result $name $value -}}
{{- else if $.row.otherKeys -}}
{{- include "quorate.refuse" (list $root "%s%s is unknown. The keys of this section are %s." $.prefix $name (keys $.row.rows | sortAlpha | join ", ")) -}}
{{- else if contains "." $name -}}
{{- include "quorate.note" (list $root "%s%q has no effect, because a dot in a key does not create a nested value." $.prefix $name) -}}
{{- else -}}
{{- include "quorate.note" (list $root "%s%s is unknown to this chart. Check its spelling, unless a parent chart reads it." $.prefix $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Sets `result` to whether the value is set. */}}
{{- define "quorate.checkUnsupported" -}}
{{- $given := .given -}}
{{- $_ := set . "result" (not (or (empty $given) (eq (toJson $given) "\"false\""))) -}}
{{- $isUsual := not .result -}}
{{- range .row.usual }}{{ $isUsual = or $isUsual (eq (toJson . | trimAll "\"") (toJson $given | trimAll "\"")) }}{{ end -}}
{{- if or $isUsual .isOff -}}
{{- else if eq .row.kind "refused" -}}
{{- include "quorate.refuse" (list .root "%s is not supported. %s" .path .row.description) -}}
{{- else -}}
{{- include "quorate.note" (list .root "%s has no effect. %s" .path .row.description) -}}
{{- end -}}
{{- end -}}

{{/* Sets `result` to the given value, or to the default if the value is missing or invalid. */}}
{{- define "quorate.readValue" -}}
{{- $row := .row -}}
{{- $none := get (dict "text" "" "integer" nil "boolean" (hasKey $row "default" | ternary false nil) "map" dict "object" dict "texts" list "list" list "any" list) $row.type -}}
{{- $_ := set . "result" (hasKey $row "default" | ternary $row.default $none) -}}
{{- if or (kindIs "invalid" .given) (has (toJson .given) (list "\"\"" "{}" "[]" (eq $row.type "boolean" | ternary "" "false"))) -}}
{{- if or (and $row.isNullable .hasSiblings) (and $row.canBeEmpty (kindIs "string" .given)) }}{{ $_ := set . "result" $none }}{{ end -}}
{{- else if not .isOff -}}
{{- $call := dict "root" .root "value" .given "row" $row -}}
{{- include "quorate.evaluate" $call -}}
{{- if and $call.isLiteral (ne .path "metrics.prometheusRule.rules") -}}
{{- include "quorate.note" (list .root "%s has text in double braces that does not look like a Helm template, and stays as it is." .path) -}}
{{- end -}}
{{- $expected := include "quorate.convert" $call -}}
{{- if not $expected }}{{ $expected = include "quorate.checkRules" $call }}{{ end -}}
{{- if not $expected -}}
{{- $_ := set . "result" $call.value -}}
{{- else if ne (toJson $call.value) "\"\"" -}}
{{- include "quorate.refuse" (list .root "%s must be %s." .path $expected) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Evaluates the Helm templates in `value`. Prometheus, Vault and others use the same braces for their own templates, so a
text is evaluated only if it refers to the chart, calls a function that only Helm has, or quotes its braces.
Otherwise, `isLiteral` is set.
*/}}
{{- define "quorate.evaluate" -}}
{{- if not (contains "{{" (toJson .value)) -}}
{{- else if kindIs "string" .value -}}
{{- $quoted := "-?\\s*([\"`]|printf?\\s*[\"`]\\s*\\{\\{)" -}}
{{- $context := "\\.(Values|Release|Chart|Capabilities|Files|Template)\\b|\\b(include|template)\\s+\"[^\"]+\"\\s+[.$(]" -}}
{{- $functions := "\\b(rand[A-Z]\\w*|gen[A-Z]\\w*|uuidv4|lookup|tpl|b64(en|de)c|sha256sum|s?quote|toYaml|n?indent|add|mul|upper|lower|date|unixEpoch)(\\s|\\})" -}}
{{- if regexMatch (printf "\\{\\{(%s|[^}]*(%s|%s))" $quoted $context $functions) .value -}}
{{- $_ := set . "value" (tpl .value .root) -}}
{{- else -}}
{{- $_ := set . "isLiteral" true -}}
{{- end -}}
{{- else -}}
{{- $isMap := kindIs "map" .value -}}
{{- $result := $isMap | ternary dict list -}}
{{- range $key, $item := .value -}}
{{- $call := dict "root" $.root "value" $item -}}
{{- include "quorate.evaluate" $call -}}
{{- if $call.isLiteral }}{{ $_ := set $ "isLiteral" true }}{{ end -}}
{{- if $isMap -}}
{{- $name := dict "root" $.root "value" $key -}}
{{- include "quorate.evaluate" $name -}}
{{- $_ := set $result $name.value $call.value -}}
{{- else -}}
{{- $result = append $result $call.value -}}
{{- end -}}
{{- end -}}
{{- $_ := set . "value" $result -}}
{{- end -}}
{{- end -}}

{{/* Converts `value` to the type of `row`. Prints what was expected if that is impossible. */}}
{{- define "quorate.convert" -}}
{{- $type := .row.type -}}
{{- $value := .value -}}
{{- if has $type (list "text" "integer" "boolean") -}}
{{- $text := include "quorate.text" $value -}}
{{- if has (kindOf $value) (list "map" "slice") -}} a single value
{{- else if eq $type "text" }}{{ $_ := set . "value" $text -}}
{{- else if and (eq $type "integer") (regexMatch "^[0-9]{1,15}$" $text) }}{{ $_ := set . "value" (atoi $text) -}}
{{- else if eq $type "integer" -}} a whole number
{{- else if regexMatch "^(?i:true|yes|on|1|false|no|off|0)$" $text }}{{ $_ := set . "value" (regexMatch "^(?i:true|yes|on|1)$" $text) -}}
{{- else -}} true or false
{{- end -}}
{{- else if has $type (list "map" "object") -}}
{{- if kindIs "string" $value }}{{ $value = fromYaml $value }}{{ if hasKey $value "Error" }}{{ $value = "" }}{{ end }}{{ end -}}
{{- if kindIs "map" $value -}}
{{- $result := dict -}}
{{- $isFlat := true -}}
{{- range $key, $item := $value -}}
{{- $isFlat = and $isFlat (not (has (kindOf $item) (list "map" "slice"))) -}}
{{- if not (kindIs "invalid" $item) }}{{ $_ := set $result $key (eq $type "map" | ternary (include "quorate.text" $item) (deepCopy $item)) }}{{ end -}}
{{- end -}}
{{- if or $isFlat (eq $type "object") }}{{ $_ := set . "value" $result }}{{ else }}a map of single values{{ end -}}
{{- else -}} a map
{{- end -}}
{{- else -}}
{{- if kindIs "string" $value }}{{ $value = regexMatch "(?m)^\\s*(- |\\[)|^\\s*$" $value | ternary (fromYamlArray $value) (list $value) }}{{ end -}}
{{- $result := list -}}
{{- $isValid := kindIs "slice" $value -}}
{{- range $isValid | ternary $value list -}}
{{- if kindIs "invalid" . -}}
{{- else if or (kindIs "slice" .) (eq $type (kindIs "map" . | ternary "texts" "list")) }}{{ $isValid = false -}}
{{- else }}{{ $result = append $result (kindIs "map" . | ternary (deepCopy .) (include "quorate.text" .)) -}}
{{- end -}}
{{- end -}}
{{- if $isValid }}{{ $_ := set . "value" $result }}{{ else }}a list{{ get (dict "list" " of maps" "texts" " of single values") $type }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* Prints what was expected if `value` breaks a rule of `row`. */}}
{{- define "quorate.checkRules" -}}
{{- $row := .row -}}
{{- if and $row.choices (not (has (toString .value) (toStrings $row.choices))) -}}
one of {{ join ", " $row.choices }}
{{- else if and $row.format (not (regexMatch (first $row.format) (toString .value))) -}}
{{- last $row.format -}}
{{- else if $row.keys -}}
{{- $problems := list -}}
{{- range keys .value | sortAlpha }}{{ if not (has . $row.keys) }}{{ $problems = append $problems (print "without " .) }}{{ end }}{{ end -}}
{{- range $row.requiredKeys }}{{ if and $.value (not (get $.value .)) }}{{ $problems = append $problems (print "with " .) }}{{ end }}{{ end -}}
{{- with $problems }}a map {{ join " and " . }} (its keys are {{ join ", " $row.keys }}){{ end -}}
{{- end -}}
{{- end -}}
