{{- $args := list "--name=$(NODE_NAME)" "--replace-dead" }}
{{- range $name, $path := .Values.nodes.logs }}
{{- $args = append $args (printf "--logs=%s=%s" $name $path) }}
{{- end }}
{{- range .Values.nodes.followLinks }}
{{- $args = append $args (printf "--follow-links=%s" .) }}
{{- end }}
{{- /* Directories keep their paths from the host, so that symbolic links resolve. */}}
{{- $mounts := dict }}
{{- range concat (values .Values.nodes.logs) .Values.nodes.followLinks }}
{{- $_ := set $mounts . (dict "hostPath" (dict "path" . "type" "Directory")) }}
{{- end }}
{{- $dataPath := "" }}
{{- with .Values.nodes.dataHostPath }}
{{- $dataPath = printf "%s/%s/%s" . $.Release.Namespace $.Release.Name }}
{{- end }}
{{- $readsApi := include "logmr.readsApi" . }}
{{- $account := empty $readsApi | ternary "" (printf "%s-node" (include "logmr.name" .)) }}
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
    {{- include "logmr.pod" (dict "root" . "component" "node" "values" .Values.nodes "args" $args "mounts" $mounts "dataPath" $dataPath "readsApi" $readsApi "account" $account) | nindent 4 }}
