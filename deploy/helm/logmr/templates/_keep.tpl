{{/* The --keep flags as a JSON array. */}}
{{- define "logmr.keepRules" -}}
{{- $args := list }}
{{- /* An upgrade with --reuse-values lacks the defaults of new values. */}}
{{- $keep := .Values.keep | default dict }}
{{- if dig "enabled" true $keep }}
{{- $size := $keep.size | default (empty $keep.bucket | ternary "2GiB" "") }}
{{- $limits := list ($keep.age | default "1d") $size | compact | join ":" }}
{{- range $name := dig "sources" (list "pods") $keep }}
{{- if get $.Values.nodes.logs $name }}
{{- $args = append $args (printf "--keep=%s=%s" $name $limits) }}
{{- else if ne $name "pods" }}
{{- fail (printf "keep.sources has %q, which is not in nodes.logs" $name) }}
{{- end }}
{{- end }}
{{- /* The first matching glob wins. In reverse order, a name precedes the patterns that match it. */}}
{{- range $namespace := $keep.namespaces | default dict | keys | sortAlpha | reverse }}
{{- if not (has (printf "--keep=pods=%s" $limits) $args) }}
{{- fail "keep.namespaces needs the source pods in keep.sources and in nodes.logs" }}
{{- end }}
{{- $rule := get $keep.namespaces $namespace }}
{{- if kindIs "map" $rule }}
{{- $own := list ($rule.age | default $keep.age | default "1d") ($rule.size | default $size) | compact | join ":" }}
{{- $args = append $args (printf "--keep=pods:%s_*/**=%s" $namespace (dig "enabled" true $rule | ternary $own "off")) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* The kubelet evicts pods long before the disk is as full as a node's default allows. A flag would override the user's variable. */}}
{{- $isGiven := hasKey .Values.settings "keep-min-free" }}
{{- range .Values.extraEnv }}{{ if eq .name "LOGMR_KEEP_MIN_FREE" }}{{ $isGiven = true }}{{ end }}{{ end }}
{{- if and $args (not $isGiven) }}{{ $args = append $args "--keep-min-free=20%" }}{{ end }}
{{- toJson $args }}
{{- end -}}

{{/* The URL of the bucket for kept logs, or "". */}}
{{- define "logmr.bucket" -}}
{{- $keep := .Values.keep | default dict }}
{{- if dig "enabled" true $keep }}{{ $keep.bucket | default "" }}{{ end }}
{{- end -}}
