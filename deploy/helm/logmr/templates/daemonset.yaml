{{- $isRestricted := include "logmr.isRestricted" . }}
{{- /* An upgrade with --set and without --reuse-values resets restricted.enabled. */}}
{{- if and .Release.IsUpgrade (not $isRestricted) }}
{{- $installed := lookup "apps/v1" "DaemonSet" .Release.Namespace (include "logmr.name" .) }}
{{- if contains "--kubernetes-token-file=" (toJson $installed.spec) }}
{{- fail "this release runs restricted nodes, and the upgrade would give every host the cluster's key; pass --reset-then-reuse-values, or set restricted.enabled=true" }}
{{- end }}
{{- end }}
{{- $args := list "--name=$(NODE_NAME)" }}
{{- if not $isRestricted }}{{ $args = append $args "--replace-dead" }}{{ end }}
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
{{- $args = concat $args (include "logmr.keepRules" . | fromJsonArray) }}
{{- $s3 := dict }}
{{- with include "logmr.bucket" . }}
{{- $args = append $args (printf "--keep-in=%s" (empty $isRestricted | ternary . "cluster")) }}
{{- if not $isRestricted }}{{ $s3 = $.Values.keep }}{{ end }}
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
    {{- include "logmr.pod" (dict "root" . "component" "node" "values" $nodes "args" $args "mounts" $mounts "dataPath" $dataPath "s3" $s3 "readsApi" $readsApi "account" $account "isRestricted" $isRestricted) | nindent 4 }}
