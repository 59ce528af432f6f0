{{- if .Values.console.enabled }}
{{- $console := .Values.console }}
{{- $name := printf "%s-console" (include "logmr.name" .) }}
{{- $sso := $console.sso | default dict }}
{{- $hasToken := or (not $sso.fingerprint) $sso.keepToken }}
{{- if and $sso.fingerprint (gt (int $console.replicas) 1) }}
{{- fail "console.sso needs console.replicas=1, because a console keeps its sessions in memory" }}
{{- end }}
{{- if and $sso.fingerprint (not $console.url) }}
{{- fail "console.sso needs console.url, to which the identity provider redirects" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  replicas: {{ $console.replicas }}
  selector:
    matchLabels:
      {{- include "logmr.selector" . | nindent 6 }}
      app.kubernetes.io/component: console
  template:
    metadata:
      labels:
        {{- include "logmr.labels" . | nindent 8 }}
        app.kubernetes.io/component: console
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with include "logmr.priorityClass" . }}
      priorityClassName: {{ . }}
      {{- end }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson $console.nodeSelector }}
      tolerations: {{ toJson $console.tolerations }}
      securityContext: {{ include "logmr.podSecurity" $console }}
      containers:
        - name: console
          {{- include "logmr.image" (dict "root" . "values" $console) | nindent 10 }}
          command: [logmr, ui]
          args:
            - --listen=[::]:7403
            - --node={{ include "logmr.name" . }}:7401
            {{- if $hasToken }}
            - --token-file=/etc/logmr-console/token
            {{- end }}
            {{- if $sso.fingerprint }}
            - --sso={{ include "logmr.name" . }}:7400
            - --fingerprint={{ $sso.fingerprint }}
            {{- if $sso.secret }}
            - --sso-secret-file=/etc/logmr-sso/secret
            {{- end }}
            {{- end }}
            {{- with $console.url }}
            - {{ printf "--url=%s" . | quote }}
            {{- end }}
            {{- if $console.tlsSecret }}
            - --tls-cert=/etc/logmr-tls/tls.crt
            - --tls-key=/etc/logmr-tls/tls.key
            {{- end }}
          env:
            - { name: XDG_CONFIG_HOME, value: /etc/logmr-console }
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - { name: console, containerPort: 7403 }
          readinessProbe:
            tcpSocket: { port: console }
            periodSeconds: 5
          resources: {{ toJson $console.resources }}
          securityContext: {{ include "logmr.containerSecurity" $console }}
          volumeMounts:
            {{- if $hasToken }}
            - { name: credentials, mountPath: /etc/logmr-console, readOnly: true }
            {{- end }}
            {{- if $sso.secret }}
            - { name: sso, mountPath: /etc/logmr-sso, readOnly: true }
            {{- end }}
            {{- if $console.tlsSecret }}
            - { name: tls, mountPath: /etc/logmr-tls, readOnly: true }
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- if $hasToken }}
        # The console signs in as a user. It never gets cluster.json, which would make it a node.
        - name: credentials
          secret:
            secretName: {{ quote $console.credentialsSecret }}
            items: [{ key: user.pem, path: logmr/user.pem }, { key: token, path: token }]
            # 0440: logmr refuses credentials that are world-readable.
            defaultMode: 288
        {{- end }}
        {{- with $sso.secret }}
        - name: sso
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
        {{- with $console.tlsSecret }}
        - name: tls
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "logmr.selector" . | nindent 4 }}
    app.kubernetes.io/component: console
  ports:
    - { name: console, port: 7403, targetPort: console }
{{- end }}
