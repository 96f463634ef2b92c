{{- $name := include "skein.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must find each other to become ready, and a draining node still replicates.
  publishNotReadyAddresses: true
  selector:
    {{- include "skein.selector" . | nindent 4 }}
    app.kubernetes.io/component: storage
  ports:
    - {name: peer, port: 7200, targetPort: peer}
    - {name: client, port: 7201, targetPort: client}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
  annotations: {{- toYaml .Values.client.service.annotations | nindent 4 }}
spec:
  type: {{ .Values.client.service.type }}
  selector:
    {{- include "skein.selector" . | nindent 4 }}
    app.kubernetes.io/component: {{ include "skein.clientRole" . }}
  ports:
    - {name: client, port: 7201, targetPort: client}
{{- if .Values.edge.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-edge
  labels: {{- include "skein.labels" . | nindent 4 }}
  {{- $annotations := deepCopy (.Values.edge.service.annotations | default dict) }}
  {{- if .Capabilities.APIVersions.Has "cloud.google.com/v1/BackendConfig" }}
    {{- $own := dict "default" (printf "%s-edge" $name) | toJson }}
    {{- $annotations = merge $annotations (dict "cloud.google.com/backend-config" $own) }}
  {{- end }}
  annotations: {{- toYaml $annotations | nindent 4 }}
spec:
  type: {{ .Values.edge.service.type }}
  selector:
    {{- include "skein.selector" . | nindent 4 }}
    app.kubernetes.io/component: {{ include "skein.clientRole" . }}
  ports:
    - {name: edge, port: 7203, targetPort: edge}
{{- end }}
