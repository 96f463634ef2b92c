{{/* The `cluster` part of node.yaml. A headless Service resolves to all storage pods of its region. */}}
{{- define "skein.clusterConfig" -}}
{{- $regions := list }}
{{- $founders := list }}
{{- $seeds := list }}
{{- range .Values.cluster.regions }}
  {{- $name := printf "%s-%s" $.Values.cluster.name .name }}
  {{- $namespace := .namespace | default $.Release.Namespace }}
  {{- $domain := .clusterDomain | default "cluster.local" }}
  {{- $seeds = append $seeds (printf "%s-nodes.%s.svc.%s:7200" $name $namespace $domain) }}
  {{- if .founders }}{{ $regions = append $regions .name }}{{ end }}
  {{- range until (int .founders) }}{{ $founders = append $founders (printf "%s-%d" $name .) }}{{ end }}
{{- end -}}
name: {{ .Values.cluster.name | quote }}
seeds: {{ concat $seeds .Values.cluster.seeds | toJson }}
{{- if and $founders (eq .role "storage") }}
regions: {{ toJson $regions }}
founders: {{ toJson $founders }}
namespaces: {{ toJson .Values.cluster.namespaces }}
{{- end }}
{{- end }}

{{/* The `node` part, before the user's keys. files/start.sh and the pod's environment set the variables. */}}
{{- define "skein.nodeConfig" -}}
{{- $certificate := "${POD_NAME}" -}}
id: ${POD_NAME}
role: {{ .role }}
region: {{ .Values.region | quote }}
{{- if eq .role "storage" }}
{{- $host := printf "${POD_NAME}.%s-nodes.%s" (include "skein.name" .) (include "skein.serviceDomain" .) }}
zone: ${POD_ZONE}
peer: {{ $host }}:7200
client: {{ $host }}:7201
# Not the volume's root, which may hold lost+found.
dataDirectory: /var/lib/skein/data
{{- else }}
{{- $certificate = printf "gateway-%s" .Values.region }}
peer: ${POD_HOST}:7200
client: ${POD_IP_DASHED}.{{ include "skein.gatewayDomain" . }}:7201
{{- end }}
listen:
  peer: ${LISTEN_HOST}:7200
  client: ${LISTEN_HOST}:7201
metrics: ${LISTEN_HOST}:7202
tls:
  certificate: /etc/skein/tls/{{ $certificate }}.pem
  key: /etc/skein/tls/{{ $certificate }}-key.pem
  trust: /etc/skein/tls/ca.pem
{{- $access := deepCopy .Values.access.config }}
{{- if .Values.access.rootKeySecret }}{{ $_ := set $access "rootKey" "/etc/skein/access/root.key" }}{{ end }}
{{- /* An empty mapping still turns access control on: API keys that were created earlier keep working. */}}
access: {{ toJson $access }}
{{- if .Values.edge.enabled }}
edge:
  listen: ${LISTEN_HOST}:7203
  {{- $public := (include "skein.region" . | fromYaml).publicUrl }}
  {{- if and $public (eq .role (include "skein.clientRole" .)) }}
  advertised: {{ $public | quote }}
  {{- end }}
  origins: {{ toJson .Values.edge.origins }}
  {{- with .Values.edge.hooks }}
  hooks: {{ toJson . }}
  {{- end }}
  {{- if .Values.edge.tlsSecret }}
  tls: {certificate: /etc/skein/edge/tls.crt, key: /etc/skein/edge/tls.key}
  {{- else }}
  transport: proxied
  {{- end }}
{{- end }}
{{- end }}

{{/* The files of a role's ConfigMap. The context also has `role`, and `settings`: .Values.storage or .gateways. */}}
{{- define "skein.configFiles" -}}
{{- $node := mustMergeOverwrite (include "skein.nodeConfig" . | fromYaml) (deepCopy .settings.config) -}}
node.yaml: |
  {{- toYaml (dict "cluster" (include "skein.clusterConfig" . | fromYaml) "node" $node) | nindent 2 }}
start.sh: |
  {{- .Files.Get "files/start.sh" | trim | nindent 2 }}
{{- if eq .role "storage" }}
stop.sh: |
  {{- .Files.Get "files/stop.sh" | trim | nindent 2 }}
zone.sh: |
  {{- .Files.Get "files/zone.sh" | trim | nindent 2 }}
{{- end }}
{{- end }}
