{{- /* Google's load balancer ends a response or WebSocket after the timeout of its backend, by default 30 s. */}}
{{- if and .Values.edge.enabled (.Capabilities.APIVersions.Has "cloud.google.com/v1/BackendConfig") }}
apiVersion: cloud.google.com/v1
kind: BackendConfig
metadata:
  name: {{ include "skein.name" . }}-edge
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  timeoutSec: 86400
{{- end }}
