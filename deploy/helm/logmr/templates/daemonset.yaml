{{- $args := list "--name=$(NODE_NAME)" "--replace-dead" }}
{{- range $name, $path := .Values.nodes.logs }}
{{- $args = append $args (printf "--logs=%s=%s" $name $path) }}
{{- end }}
{{- range .Values.nodes.followLinks }}
{{- $args = append $args (printf "--follow-links=%s" .) }}
{{- end }}
{{- range $setting := list "keep" "keep-in" "metrics" }}
{{- if hasKey $.Values.settings $setting }}
{{- fail (printf "settings.%s would also apply to the workers; use the top-level value %s" $setting (trimSuffix "-in" $setting)) }}
{{- end }}
{{- end }}
{{- /* An upgrade with --reuse-values lacks the defaults of new values. */}}
{{- $keep := .Values.keep | default dict }}
{{- $s3 := dict }}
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
{{- with $keep.bucket }}
{{- $args = append $args (printf "--keep-in=%s" .) }}
{{- $s3 = $keep }}
{{- end }}
{{- end }}
{{- /* Directories keep their paths from the host, so that symbolic links resolve. */}}
{{- $mounts := dict }}
{{- range concat (values .Values.nodes.logs) .Values.nodes.followLinks }}
{{- $_ := set $mounts . (dict "hostPath" (dict "path" . "type" "Directory")) }}
{{- end }}
{{- $nodes := deepCopy .Values.nodes }}
{{- with .Values.metrics }}
{{- $args = append $args "--metrics=/etc/logmr-metrics/metrics.yaml" }}
{{- $_ := set $mounts "/etc/logmr-metrics" (dict "configMap" (dict "name" (printf "%s-metrics" (include "logmr.name" $)))) }}
{{- /* A change of the definitions replaces the pods. */}}
{{- $_ := set $nodes "podAnnotations" (merge (dict "checksum/metrics" (toYaml . | sha256sum)) $nodes.podAnnotations) }}
{{- end }}
{{- $dataPath := "" }}
{{- with .Values.nodes.dataHostPath }}
{{- $dataPath = printf "%s/%s/%s" . $.Release.Namespace $.Release.Name }}
{{- end }}
{{- $readsApi := include "logmr.readsApi" . }}
{{- $account := include "logmr.nodeAccount" . }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "logmr.name" . }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "logmr.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
  # Gives Services and peers time to see a new pod before the next one stops.
  minReadySeconds: 3
  # Pods are replaced one at a time. A surge would put two pods on one data directory.
  updateStrategy:
    type: {{ .Values.nodes.updateStrategy }}
  template:
    {{- include "logmr.pod" (dict "root" . "component" "node" "values" $nodes "args" $args "mounts" $mounts "dataPath" $dataPath "s3" $s3 "readsApi" $readsApi "account" $account) | nindent 4 }}
