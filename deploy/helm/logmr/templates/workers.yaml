{{- if .Values.workers.enabled }}
{{- $workers := .Values.workers }}
{{- $name := printf "%s-worker" (include "logmr.name" .) }}
{{- $args := list "--ephemeral" }}
{{- $mounts := dict }}
{{- range $source, $volume := $workers.sharedLogs }}
{{- $args = append $args (printf "--shared-logs=%s=/logs/%s" $source $source) }}
{{- /* Otherwise the kubelet would apply fsGroup to the logs. */}}
{{- $volume = deepCopy $volume }}
{{- range $kind := list "persistentVolumeClaim" "csi" "nfs" }}
{{- with get $volume $kind }}{{ $_ := set . "readOnly" true }}{{ end }}
{{- end }}
{{- $_ := set $mounts (printf "/logs/%s" $source) $volume }}
{{- end }}
{{- range $source, $url := $workers.buckets }}
{{- if hasKey $workers.sharedLogs $source }}
{{- fail (printf "the source %q is in both workers.buckets and workers.sharedLogs; rename one" $source) }}
{{- end }}
{{- $args = append $args (printf "--shared-logs=%s=%s" $source $url) }}
{{- end }}
{{- $account := $workers.serviceAccount }}
{{- $accountName := $account.name | default ($account.create | ternary $name "") }}
{{- if $account.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ quote $accountName }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
  annotations: {{ toJson $account.annotations }}
---
{{- else if $account.annotations }}
{{- fail "workers.serviceAccount.annotations needs workers.serviceAccount.create=true" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  {{- if not $workers.autoscaling.enabled }}
  replicas: {{ $workers.replicas }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "logmr.selector" . | nindent 6 }}
      app.kubernetes.io/component: worker
  minReadySeconds: 3
  # Shared sources stay available during an upgrade.
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  template:
    {{- include "logmr.pod" (dict "root" . "component" "worker" "values" $workers "args" $args "mounts" $mounts "dataPath" "" "s3" $workers.s3 "account" $accountName) | nindent 4 }}
{{- if $workers.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: {{ $name }} }
  minReplicas: {{ $workers.autoscaling.minReplicas }}
  maxReplicas: {{ $workers.autoscaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: {{ $workers.autoscaling.targetCPUUtilizationPercentage }} }
{{- end }}
{{- if $workers.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  maxUnavailable: {{ $workers.podDisruptionBudget.maxUnavailable }}
  selector:
    matchLabels:
      {{- include "logmr.selector" . | nindent 6 }}
      app.kubernetes.io/component: worker
{{- end }}
{{- end }}
