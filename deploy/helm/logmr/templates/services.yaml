apiVersion: v1
kind: Service
metadata:
  name: {{ include "logmr.name" . }}
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "logmr.selector" . | nindent 4 }}
    app.kubernetes.io/component: {{ include "logmr.servingComponent" . }}
  ports:
    - { name: login, port: 7400, targetPort: peers }
    - { name: grpc, port: 7401, targetPort: grpc, appProtocol: tcp }
---
# Nodes find each other through this name. A node becomes ready only after it has joined, so unready pods are listed too.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "logmr.name" . }}-peers
  labels:
    {{- include "logmr.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "logmr.selector" . | nindent 4 }}
    app.kubernetes.io/component: {{ include "logmr.servingComponent" . }}
  ports:
    - { name: peers, port: 7400, targetPort: peers }
