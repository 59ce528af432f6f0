{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "logmr.name" . }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "logmr.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "logmr.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports: [{ port: 7400 }, { port: 7401 }, { port: 7403 }]
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      ports: [{ port: 7402 }]
    {{- end }}
{{- end }}
