{{- with include "logmr.nodeAccount" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ . }}
  labels:
    {{- include "logmr.labels" $ | nindent 4 }}
  annotations: {{ dig "serviceAccount" "annotations" dict $.Values.nodes | toJson }}
{{- end }}
{{- $components := list }}
{{- if include "logmr.readsApi" . }}{{ $components = append $components "node" }}{{ end }}
{{- if include "logmr.isRestricted" . }}{{ $components = append $components "full" }}{{ end }}
{{- range $component := $components }}
{{- $name := include "logmr.name" $ }}
{{- /* These roles belong to no namespace, so their names include the release's. */}}
{{- $role := printf "%s-%s-%s" $.Release.Namespace $name $component }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels:
    {{- include "logmr.labels" $ | nindent 4 }}
rules:
  # For labels and owners. RBAC cannot limit this to one node, or to metadata.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  {{- if eq $component (include "logmr.servingComponent" $) }}
  # To find out whether the Kubernetes node of a dead member was deleted.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
  {{- end }}
  {{- if eq $component "full" }}
  # To verify the tokens with which restricted pods enroll.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels:
    {{- include "logmr.labels" $ | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-{{ $component }}, namespace: {{ quote $.Release.Namespace }} }
{{- end }}
