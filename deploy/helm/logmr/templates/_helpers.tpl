{{/* The prefix of all resource names. It leaves room for suffixes within the limit of 63 characters. */}}
{{- define "logmr.name" -}}
{{- (contains "logmr" .Release.Name | ternary .Release.Name (printf "%s-logmr" .Release.Name)) | trunc 45 | trimSuffix "-" -}}
{{- end -}}

{{- define "logmr.selector" -}}
app.kubernetes.io/name: logmr
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "logmr.labels" -}}
{{ include "logmr.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* A PriorityClass belongs to no namespace, so its name includes the release's. */}}
{{- define "logmr.priorityClass" -}}
{{- with .Values.priorityClass -}}
{{- .name | default (.create | ternary (printf "%s-%s" $.Release.Namespace (include "logmr.name" $)) "") -}}
{{- end -}}
{{- end -}}

{{/* The value and the preemption policy of a PriorityClass cannot change, so they are part of its name. */}}
{{- define "logmr.nodePriority" -}}
{{- dig "nodeValue" 1000000 .Values.priorityClass | int -}}
{{- end -}}

{{- define "logmr.nodePriorityClass" -}}
{{- if and .Values.priorityClass.create (not .Values.priorityClass.name) -}}
{{- printf "%s-node-%s" (include "logmr.priorityClass" .) (include "logmr.nodePriority" . | replace "-" "minus-") -}}
{{- if .Values.priorityClass.nodePreempts }}-preempting{{ end -}}
{{- else -}}
{{- .Values.priorityClass.name -}}
{{- end -}}
{{- end -}}

{{/* Not empty if the DaemonSet reads the Kubernetes API. An upgrade with --reuse-values lacks the value. */}}
{{- define "logmr.readsApi" -}}
{{- if include "logmr.isRestricted" . -}}
{{- if .Values.restricted.kubernetesApi }}true{{ end -}}
{{- else if dig "kubernetesApi" true .Values.nodes }}true{{ end -}}
{{- end -}}

{{/* The name of the DaemonSet's service account, or "" if it needs none. */}}
{{- define "logmr.nodeAccount" -}}
{{- if or (include "logmr.readsApi" .) (include "logmr.isRestricted" .) (dig "serviceAccount" "annotations" dict .Values.nodes) -}}
{{- include "logmr.name" . }}-node
{{- end -}}
{{- end -}}

{{/*
The security contexts as JSON. The argument is .Values.nodes, .Values.workers or .Values.console. The defaults are here, because
an upgrade with --reuse-values lacks new values.
*/}}
{{- define "logmr.podSecurity" -}}
{{- $context := dict "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532 "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- range $key, $value := .podSecurityContext }}{{ $_ := set $context $key $value }}{{ end -}}
{{- $user := (include "logmr.runAs" . | fromJson).runAsUser -}}
{{- if not (hasKey $context "runAsNonRoot") }}{{ $_ := set $context "runAsNonRoot" (ne (int64 $user) 0) }}{{ end -}}
{{- toJson $context -}}
{{- end -}}

{{/* The user and group of the process: those of the container, or else of the pod, or else of the image. */}}
{{- define "logmr.runAs" -}}
{{- $ids := dict "runAsUser" 65532 "runAsGroup" 65532 -}}
{{- range $context := list .podSecurityContext .securityContext -}}
{{- range $key, $value := pick ($context | default dict) "runAsUser" "runAsGroup" -}}
{{- if not (kindIs "invalid" $value) }}{{ $_ := set $ids $key $value }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toJson $ids -}}
{{- end -}}

{{- define "logmr.containerSecurity" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{- $own := .securityContext | default dict -}}
{{- /* Kubernetes rejects allowPrivilegeEscalation: false together with either of these. */ -}}
{{- if or $own.privileged (has "CAP_SYS_ADMIN" (($own.capabilities | default dict).add | default list)) -}}
{{- $_ := set $context "allowPrivilegeEscalation" true -}}
{{- end -}}
{{- range $key, $value := $own }}{{ $_ := set $context $key $value }}{{ end -}}
{{- toJson $context -}}
{{- end -}}

{{/* Takes the same argument as logmr.pod. */}}
{{- define "logmr.image" -}}
{{- $image := .root.Values.image -}}
image: "{{ $image.repository }}:{{ coalesce .values.imageTag $image.tag .root.Chart.AppVersion }}"
imagePullPolicy: {{ $image.pullPolicy }}
{{- end -}}

{{/*
settings.log-tz without the sources that only other pods serve, since a node refuses a zone for a source that it lacks.
Takes the same argument as logmr.pod.
*/}}
{{- define "logmr.logZones" -}}
{{- $values := .root.Values -}}
{{- $sources := keys ($values.nodes.logs | default dict) ($values.workers.sharedLogs | default dict) ($values.workers.buckets | default dict) -}}
{{- $zones := list -}}
{{- range $zone := get $values.settings "log-tz" | join "," | splitList "," -}}
{{- $source := splitList "=" $zone | first | trim -}}
{{- if or (not (has $source $sources)) (contains (printf "-logs=%s=" $source) (join " " $.args)) -}}
{{- $zones = append $zones $zone -}}
{{- end -}}
{{- end -}}
{{- join "," $zones -}}
{{- end -}}

{{/*
The pod template of all nodes. The argument is a dictionary:
  root       the chart's context
  component  "node", "full" or "worker"
  values     .Values.nodes, .Values.restricted.fullNodes or .Values.workers
  args       additional flags of logmr-node
  mounts     maps each path in the container to a volume source, which is mounted read-only
  dataPath   the data directory on the host, or "" for an emptyDir
  s3         the region, endpoint and credentialsSecret for buckets; optional
  account    the name of the service account; optional
  readsApi   not empty if the pod reads the Kubernetes API; optional
  hasClaim   true if a volume claim provides the data directory; optional
  isRestricted  not empty for a restricted node; optional
*/}}
{{- define "logmr.pod" -}}
{{- $root := .root -}}
{{- $shared := $root.Values -}}
{{- if .isRestricted }}{{ $shared = include "logmr.restrictedValues" $root | fromJson }}{{ end -}}
{{- $scheme := empty .isRestricted | ternary "https" "http" -}}
metadata:
  labels:
    {{- include "logmr.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .component }}
  annotations:
    {{- toYaml (merge (dict "kubectl.kubernetes.io/default-container" "logmr") .values.podAnnotations) | nindent 4 }}
spec:
  {{- with .account }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  automountServiceAccountToken: {{ not (empty .readsApi) }}
  enableServiceLinks: false
  terminationGracePeriodSeconds: 20
  {{- with include (ne .component "worker" | ternary "logmr.nodePriorityClass" "logmr.priorityClass") $root }}
  priorityClassName: {{ . }}
  {{- end }}
  imagePullSecrets: {{ toJson $root.Values.image.pullSecrets }}
  nodeSelector: {{ toJson .values.nodeSelector }}
  tolerations: {{ toJson .values.tolerations }}
  affinity: {{ toJson .values.affinity }}
  {{- $security := include "logmr.podSecurity" .values | fromJson }}
  securityContext: {{ toJson (merge $security (dict "supplementalGroups" .values.supplementalGroups)) }}
  {{- if .dataPath }}
  initContainers:
    # The kubelet creates a hostPath as root, and ignores fsGroup for it.
    - name: chown-data
      {{- include "logmr.image" . | nindent 6 }}
      command:
        - node
        - --eval
        - |
          const data = "/var/lib/logmr";
          if (fs.statSync(data).uid === 0) fs.chmodSync(data, 0o700);
          {{- $runAs := include "logmr.runAs" .values | fromJson }}
          fs.chownSync(data, {{ int64 $runAs.runAsUser }}, {{ int64 $runAs.runAsGroup }});
      resources: {{ toJson .values.resources }}
      securityContext:
        runAsNonRoot: false
        runAsUser: 0
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL], add: [CHOWN] }
      volumeMounts:
        - { name: data, mountPath: /var/lib/logmr }
  {{- end }}
  containers:
    - name: logmr
      {{- include "logmr.image" . | nindent 6 }}
      args:
        {{- if .isRestricted }}
        - --http=[::]:7402
        {{- else }}
        # If the advertised address is IPv6, the node listens on [::] instead.
        - --listen=0.0.0.0:7400
        - --advertise=$(POD_IP)
        {{- end }}
        - --join={{ include "logmr.name" $root }}-peers:7400
        {{- if hasKey $shared.settings "join" }}
        {{- fail "settings.join has no effect, because the chart passes --join; list the addresses in the top-level value join" }}
        {{- end }}
        {{- range $shared.join }}
        - {{ printf "--join=%s" . | quote }}
        {{- end }}
        {{- if .isRestricted }}
        - --kubernetes-token-file=/etc/logmr/token
        - --issuer-fingerprint={{ include "logmr.fingerprint" $root }}
        {{- else }}
        - --trust=/etc/logmr/cluster.json
        {{- end }}
        - --cache-size={{ .values.cacheSize }}
        {{- with $root.Values.zone }}
        - {{ printf "--zone=%s" . | quote }}
        {{- end }}
        {{- if $shared.queueCredentialsSecret }}
        - --queue-credentials=/etc/logmr-queue/credentials
        {{- end }}
        {{- range $setting, $key := $shared.encryption.keys }}
        {{- if and $shared.encryption.secret $key }}
        - {{ printf "--%s=/etc/logmr-encryption/%s" $setting $key | quote }}
        {{- end }}
        {{- end }}
        {{- if .readsApi }}
        - --kubernetes-node=$(NODE_NAME)
        {{- end }}
        {{- range .args }}
        - {{ quote . }}
        {{- end }}
      env:
        - name: POD_IP
          valueFrom: { fieldRef: { fieldPath: status.podIP } }
        - name: NODE_NAME
          valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
        {{- range $name, $value := $shared.settings }}
        {{- if eq $name "log-tz" }}{{ $value = include "logmr.logZones" $ }}{{ end }}
        {{- if or $value (ne $name "log-tz") }}
        - name: LOGMR_{{ $name | upper | replace "-" "_" }}
          value: {{ join "," $value | quote }}
        {{- end }}
        {{- end }}
        {{- range $shared.extraEnv }}
        - {{ toJson . }}
        {{- end }}
      {{- with .s3 }}
        {{- with .region }}
        - { name: AWS_REGION, value: {{ quote . }} }
        {{- end }}
        {{- with .endpoint }}
        - { name: AWS_ENDPOINT_URL_S3, value: {{ quote . }} }
        {{- end }}
      {{- with .credentialsSecret }}
      envFrom:
        - secretRef: { name: {{ quote . }} }
      {{- end }}
      {{- end }}
      ports:
        {{- if not .isRestricted }}
        - { name: peers, containerPort: 7400 }
        - { name: grpc, containerPort: 7401 }
        {{- end }}
        - { name: {{ $scheme }}, containerPort: 7402 }
      # A node checks its stores before it opens its ports, which takes up to a minute each.
      startupProbe:
        httpGet: { path: /livez, port: {{ $scheme }}, scheme: {{ upper $scheme }} }
        periodSeconds: 1
        timeoutSeconds: 5
        failureThreshold: 180
      livenessProbe:
        httpGet: { path: /livez, port: {{ $scheme }}, scheme: {{ upper $scheme }} }
        periodSeconds: 20
        timeoutSeconds: 10
      readinessProbe:
        httpGet: { path: /readyz, port: {{ $scheme }}, scheme: {{ upper $scheme }} }
        periodSeconds: 5
        timeoutSeconds: 5
      {{- if not .isRestricted }}
      lifecycle:
        # Lets the Service stop sending new clients to the pod before the node shuts down.
        preStop:
          sleep: { seconds: 3 }
      {{- end }}
      resources: {{ toJson .values.resources }}
      securityContext: {{ include "logmr.containerSecurity" .values }}
      volumeMounts:
        - { name: data, mountPath: /var/lib/logmr }
        - { name: tmp, mountPath: /tmp }
        - { name: credentials, mountPath: /etc/logmr, readOnly: true }
        {{- if $shared.queueCredentialsSecret }}
        - { name: queue, mountPath: /etc/logmr-queue, readOnly: true }
        {{- end }}
        {{- if $shared.encryption.secret }}
        - { name: encryption, mountPath: /etc/logmr-encryption, readOnly: true }
        {{- end }}
        {{- range $path, $_ := .mounts }}
        - { name: logs-{{ sha256sum $path | trunc 8 }}, mountPath: {{ quote $path }}, readOnly: true }
        {{- end }}
        {{- range $shared.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    {{- if not .hasClaim }}
    - name: data
      {{- if .dataPath }}
      hostPath: { path: {{ quote .dataPath }}, type: DirectoryOrCreate }
      {{- else }}
      emptyDir: {}
      {{- end }}
    {{- end }}
    - name: tmp
      emptyDir: {}
    - name: credentials
      {{- if .isRestricted }}
      # The token proves the name of the Kubernetes node to logmr. The API server does not accept this audience.
      projected:
        sources: [{ serviceAccountToken: { path: token, audience: logmr, expirationSeconds: 600 } }]
      {{- else }}
      secret:
        secretName: {{ quote $root.Values.credentialsSecret }}
        items: [{ key: cluster.json, path: cluster.json }]
      {{- end }}
        # 0440: logmr refuses credentials that are world-readable.
        defaultMode: 288
    {{- with $shared.queueCredentialsSecret }}
    - name: queue
      secret: { secretName: {{ quote . }}, defaultMode: 288 }
    {{- end }}
    {{- with $shared.encryption.secret }}
    - name: encryption
      secret: { secretName: {{ quote . }}, defaultMode: 288 }
    {{- end }}
    {{- range $shared.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
    {{- range $path, $volume := .mounts }}
    - name: logs-{{ sha256sum $path | trunc 8 }}
      {{- toYaml $volume | nindent 6 }}
    {{- end }}
{{- end -}}
