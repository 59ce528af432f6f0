{{- if and .Values.priorityClass.create (not .Values.priorityClass.name) }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "logmr.priorityClass" . }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
value: {{ .Values.priorityClass.value | int }}
preemptionPolicy: Never
description: The workers and the console of logmr yield to other workloads.
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "logmr.nodePriorityClass" . }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
value: {{ include "logmr.nodePriority" . }}
preemptionPolicy: {{ .Values.priorityClass.nodePreempts | empty | ternary "Never" "PreemptLowerPriority" }}
description: Queries need the logmr pod of every Kubernetes node.
{{- end }}
