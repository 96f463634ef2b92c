{{/* The prefix of all names. Other regions derive it, so it ignores the release's name. */}}
{{- define "skein.name" -}}
{{ .Values.cluster.name }}-{{ .Values.region }}
{{- end }}

{{/* This release's entry of cluster.regions, with its defaults, as YAML. Refuses values that cannot work. */}}
{{- define "skein.region" -}}
{{- $own := dict }}
{{- $names := list }}
{{- range .Values.cluster.regions }}
  {{- $names = append $names .name }}
  {{- if eq .name $.Values.region }}{{ $own = . }}{{ end }}
{{- end }}
{{- if not $own }}
  {{- fail (printf "region: %s (expected: one of %s)" (.Values.region | default "missing") (join ", " $names)) }}
{{- end }}
{{- $namespace := $own.namespace | default .Release.Namespace }}
{{- if ne $namespace .Release.Namespace }}
  {{- fail (printf "namespace: %s (expected: %s, as in cluster.regions)" .Release.Namespace $namespace) }}
{{- end }}
{{- if and .Release.IsInstall (lt (int .Values.storage.replicas) (int $own.founders)) }}
  {{- $expected := printf "at least %d, the region's founders" (int $own.founders) }}
  {{- fail (printf "storage.replicas: %d (expected: %s)" (int .Values.storage.replicas) $expected) }}
{{- end }}
{{- /* A gateway's id is its pod's name, which adds up to 25 characters and may have 63. */}}
{{- if gt (len (include "skein.name" .)) 38 }}
  {{- fail (printf "cluster.name and region: %s (expected: at most 38 characters)" (include "skein.name" .)) }}
{{- end -}}
{{ toYaml (dict "namespace" $namespace "clusterDomain" ($own.clusterDomain | default "cluster.local")) }}
publicUrl: {{ $own.publicUrl | default "" | quote }}
{{- end }}

{{/* The domain of this region's Services. */}}
{{- define "skein.serviceDomain" -}}
{{- $region := include "skein.region" . | fromYaml -}}
{{ $region.namespace }}.svc.{{ $region.clusterDomain }}
{{- end }}

{{- define "skein.gatewayDomain" -}}
{{- $region := include "skein.region" . | fromYaml -}}
{{ .Values.gateways.domain | default (printf "%s.pod.%s" $region.namespace $region.clusterDomain) }}
{{- end }}

{{- define "skein.tlsSecret" -}}
{{ .Values.tls.secretName | default (printf "%s-tls" (include "skein.name" .)) }}
{{- end }}

{{- define "skein.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* Selects all pods of the release. Add app.kubernetes.io/component for one role. */}}
{{- define "skein.selector" -}}
app.kubernetes.io/name: skein
app.kubernetes.io/instance: {{ include "skein.name" . }}
{{- end }}

{{- define "skein.labels" -}}
{{ include "skein.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* The role that clients connect to. */}}
{{- define "skein.clientRole" -}}
{{ ternary "gateway" "storage" .Values.gateways.enabled }}
{{- end }}
