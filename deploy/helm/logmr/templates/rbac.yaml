{{- with include "logmr.nodeAccount" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ . }}
  labels:
    {{- include "logmr.labels" $ | nindent 4 }}
  annotations: {{ dig "serviceAccount" "annotations" dict $.Values.nodes | toJson }}
{{- end }}
{{- if include "logmr.readsApi" . }}
{{- $name := include "logmr.name" . }}
{{- /* These roles belong to no namespace, so their names include the release's. */}}
{{- $role := printf "%s-%s-node" .Release.Namespace $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
rules:
  # For labels and owners. RBAC cannot limit this to one node, or to metadata.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # To find out whether the Kubernetes node of a dead member was deleted.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-node, namespace: {{ quote .Release.Namespace }} }
{{- end }}
