{{/* Not empty if the DaemonSet runs restricted nodes. An upgrade with --reuse-values lacks the value. */}}
{{- define "logmr.isRestricted" -}}
{{- if (.Values.restricted | default dict).enabled }}true{{ end -}}
{{- end -}}

{{/* The component of the pods that clients and new nodes connect to. */}}
{{- define "logmr.servingComponent" -}}
{{- include "logmr.isRestricted" . | empty | ternary "node" "full" -}}
{{- end -}}

{{/* The first 32 hex digits of the SHA-256 of the issuer's certificate. It is not a secret. */}}
{{- define "logmr.fingerprint" -}}
{{- if .Values.restricted.fingerprint -}}
{{- .Values.restricted.fingerprint -}}
{{- else -}}
{{- $file := lookup "v1" "Secret" .Release.Namespace .Values.credentialsSecret | dig "data" "cluster.json" "" -}}
{{- if not $file -}}
{{- fail (printf "cannot read cluster.json in the Secret %q; create it first, or set restricted.fingerprint" .Values.credentialsSecret) -}}
{{- end -}}
{{- regexReplaceAll "-----[A-Z ]+-----|\\s" ($file | b64dec | fromJson).issuer "" | b64dec | sha256sum | trunc 32 -}}
{{- end -}}
{{- end -}}

{{/* The top-level values for a restricted pod as JSON: without anything that may be a secret, or that only full nodes accept. */}}
{{- define "logmr.restrictedValues" -}}
{{- $settings := dict -}}
{{- range $name, $value := .Values.settings -}}
{{- if not (regexMatch "^(queue|consul|token|keep-sse|allow-code|shared-logs|gone-after|max-jobs|proxy-receivers|kubernetes-retire)" $name) -}}
{{- $_ := set $settings $name (join "," $value) -}}
{{- end -}}
{{- end -}}
{{- toJson (dict "settings" $settings "encryption" dict) -}}
{{- end -}}

{{/* The node selectors, separated by commas, that let a pod with credentials run on a host that chose its own labels. */}}
{{- define "logmr.unprotectedSelectors" -}}
{{- $names := list -}}
{{- range $name, $values := dict "restricted.fullNodes" .Values.restricted.fullNodes "workers" .Values.workers "console" .Values.console -}}
{{- $required := dig "nodeAffinity" "requiredDuringSchedulingIgnoredDuringExecution" dict ($values.affinity | default dict) -}}
{{- if and (dig "enabled" true $values) (not (contains "node-restriction.kubernetes.io/" (toJson (list $values.nodeSelector $required)))) -}}
{{- $names = append $names (printf "%s.nodeSelector" $name) -}}
{{- end -}}
{{- end -}}
{{- join ", " $names -}}
{{- end -}}
