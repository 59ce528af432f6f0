{{- if include "logmr.isRestricted" . }}
{{- if not (dig "fullNodes" "replicas" 0 .Values.restricted) }}
{{- fail "restricted.fullNodes lacks its defaults; upgrade with --reset-then-reuse-values instead of --reuse-values" }}
{{- end }}
{{- if .Values.metrics }}
{{- fail "metrics cannot be used with restricted.enabled, because Prometheus cannot scrape a restricted node" }}
{{- end }}
{{- if .Values.encryption.secret }}
{{- fail "encryption.secret cannot be used with restricted.enabled, because every host would have the key; encrypt the disks and the bucket instead" }}
{{- end }}
{{- if dig "serviceAccount" "annotations" dict .Values.nodes }}
{{- fail "nodes.serviceAccount.annotations could give every host a role; use restricted.fullNodes.serviceAccount.annotations" }}
{{- end }}
{{- $full := deepCopy .Values.restricted.fullNodes }}
{{- $name := printf "%s-full" (include "logmr.name" .) }}
{{- $labels := set (include "logmr.selector" . | fromYaml) "app.kubernetes.io/component" "full" }}
{{- if not $full.affinity }}
{{- $term := dict "weight" 100 "podAffinityTerm" (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels)) }}
{{- $_ := set $full "affinity" (dict "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list $term))) }}
{{- end }}
{{- $args := list "--replace-dead" (printf "--kubernetes-enroll=%s:%s" .Release.Namespace (include "logmr.nodeAccount" .)) }}
{{- range $source, $_ := .Values.nodes.logs }}
{{- $args = append $args (printf "--kubernetes-enroll-sources=%s" $source) }}
{{- end }}
{{- $mounts := dict }}
{{- $s3 := dict }}
{{- with include "logmr.bucket" . }}
{{- $s3 = $.Values.keep }}
{{- $args = concat $args (include "logmr.keepRules" $ | fromJsonArray) (list (printf "--keep-in=%s" .)) }}
{{- /* A node stores and serves the segments of others only for sources that it keeps itself. These are empty. */}}
{{- range $source := $.Values.keep.sources }}
{{- if get $.Values.nodes.logs $source }}
{{- $args = append $args (printf "--logs=%s=/logs/%s" $source $source) }}
{{- $_ := set $mounts (printf "/logs/%s" $source) (dict "emptyDir" dict) }}
{{- end }}
{{- end }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
  annotations: {{ toJson $full.serviceAccount.annotations }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  replicas: {{ $full.replicas }}
  serviceName: {{ include "logmr.name" . }}-peers
  # A node may need its peers to become ready.
  podManagementPolicy: Parallel
  minReadySeconds: 3
  selector:
    matchLabels: {{ toJson $labels }}
  template:
    {{- include "logmr.pod" (dict "root" . "component" "full" "values" $full "args" $args "mounts" $mounts "dataPath" "" "hasClaim" (not (empty $full.storage)) "s3" $s3 "readsApi" "true" "account" $name) | nindent 4 }}
  {{- with $full.storage }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ quote . }} } }
        {{- with $full.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
  {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ toJson $labels }}
{{- end }}
