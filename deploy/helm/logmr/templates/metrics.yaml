{{- with .Values.metrics }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "logmr.name" $ }}-metrics
  labels:
    {{- include "logmr.labels" $ | nindent 4 }}
data:
  metrics.yaml: |
    {{- toYaml . | nindent 4 }}
{{- end }}
