{{- $name := include "skein.name" . }}
{{- $context := dict "role" "storage" "settings" .Values.storage }}
{{- range $key, $value := pick . "Values" "Release" "Chart" "Files" }}{{ $_ := set $context $key $value }}{{ end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-storage
  labels: {{- include "skein.labels" . | nindent 4 }}
data: {{- include "skein.configFiles" $context | nindent 2 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.storage.replicas }}
  # No founder is ready until the others run. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  minReadySeconds: {{ .Values.storage.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "skein.selector" . | nindent 6 }}
      app.kubernetes.io/component: storage
  template: {{- include "skein.pod" $context | nindent 4 }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.volume.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.volume.size }}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-storage
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "skein.selector" . | nindent 6 }}
      app.kubernetes.io/component: storage
