{{/* The commands that create this release's certificates and their Secret. */}}
{{- define "skein.certificateCommands" -}}
{{- $name := include "skein.name" . }}
{{- $domain := include "skein.serviceDomain" . }}
{{- $nodes := printf "%s-nodes.%s" $name $domain }}
{{- $files := list -}}
skein certificates --directory tls --cluster {{ .Values.cluster.name }}
{{- range until (int .Values.storage.replicas) }}
{{- $pod := printf "%s-%d" $name . }}
{{- $files = append $files $pod }} \
  --node {{ $.Values.region }}/{{ $pod }}={{ $pod }}.{{ $nodes }},{{ $nodes }},{{ $name }}.{{ $domain }}
{{- end }}
{{- if .Values.gateways.enabled }}
{{- $files = append $files (printf "gateway-%s" .Values.region) }} \
  --gateway '{{ .Values.region }}=*.{{ include "skein.gatewayDomain" . }},{{ $name }}.{{ $domain }}'
{{- end }}
kubectl create secret generic {{ include "skein.tlsSecret" . }} --from-file tls/ca.pem
{{- range $files }} \
  --from-file tls/{{ . }}.pem --from-file tls/{{ . }}-key.pem
{{- end }} \
  --dry-run=client --output yaml | kubectl --namespace {{ .Release.Namespace }} apply --filename -
{{- end }}
