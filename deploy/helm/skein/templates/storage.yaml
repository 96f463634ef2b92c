{{- $name := include "skein.name" . }}
{{- /* A claim template cannot change. It keeps its first size, and the updater grows the claims. */}}
{{- $size := .Values.storage.volume.initialSize | default .Values.storage.volume.size }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
  {{- $size = (first .spec.volumeClaimTemplates).spec.resources.requests.storage }}
  {{- $least := dig "annotations" "skein.dev/replicas-min" .spec.replicas .metadata | int | min .spec.replicas }}
  {{- if lt (int $.Values.storage.replicas) (int $least) }}
    {{- $expected := printf "at least %d; run `skein remove %s-%d` first" $least $name (sub $least 1) }}
    {{- fail (printf "storage.replicas: %d (expected: %s)" (int $.Values.storage.replicas) $expected) }}
  {{- end }}
{{- end }}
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
  # No founder is ready until the others run.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update stops a pod while another is down. The updater restarts them instead.
  updateStrategy: {type: OnDelete}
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
        resources: {requests: {storage: {{ $size }}}}
