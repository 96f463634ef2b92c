{{- if .Values.gateways.enabled }}
{{- $name := printf "%s-gateway" (include "skein.name" .) }}
{{- $scaling := .Values.gateways.autoscaling }}
{{- $context := dict "role" "gateway" "settings" .Values.gateways }}
{{- range $key, $value := pick . "Values" "Release" "Chart" "Files" }}{{ $_ := set $context $key $value }}{{ end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
data: {{- include "skein.configFiles" $context | nindent 2 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  {{- if not $scaling.enabled }}
  replicas: {{ .Values.gateways.replicas }}
  {{- end }}
  # A new gateway is ready before an old one sends its clients away.
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 25%}}
  selector:
    matchLabels:
      {{- include "skein.selector" . | nindent 6 }}
      app.kubernetes.io/component: gateway
  template: {{- include "skein.pod" $context | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "skein.selector" . | nindent 6 }}
      app.kubernetes.io/component: gateway
{{- if $scaling.enabled }}
{{- if gt (int $scaling.minReplicas) (int $scaling.maxReplicas) }}
  {{- fail (printf "gateways.autoscaling.minReplicas: %v (expected: at most maxReplicas)" $scaling.minReplicas) }}
{{- end }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ $scaling.minReplicas }}
  maxReplicas: {{ $scaling.maxReplicas }}
  metrics:
    {{- if eq $scaling.metric "utilization" }}
    - type: Pods
      pods:
        metric: {name: skein_node_utilization}
        target: {type: AverageValue, averageValue: {{ mul $scaling.targetPercent 10 }}m}
    {{- else }}
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ $scaling.targetPercent }}}
    {{- end }}
  # Clients take up to a minute to spread, and every gateway that stops makes its clients reconnect.
  behavior:
    scaleUp:
      policies: [{type: Percent, value: 100, periodSeconds: 60}]
    scaleDown:
      stabilizationWindowSeconds: 300
      policies: [{type: Pods, value: 1, periodSeconds: 90}]
{{- end }}
{{- end }}
