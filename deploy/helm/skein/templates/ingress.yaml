{{- /* After `helm upgrade --reuse-values` from an earlier chart, edge.ingress has no defaults. */}}
{{- $ingress := .Values.edge.ingress | default dict }}
{{- if $ingress.enabled }}
{{- $name := printf "%s-edge" (include "skein.name" .) }}
{{- $public := (include "skein.region" . | fromYaml).publicUrl }}
{{- if not .Values.edge.enabled }}{{ fail "edge.enabled: false (expected: true, for edge.ingress)" }}{{ end }}
{{- $url := urlParse $public }}
{{- if or (not $public) (regexMatch "^[0-9.]+$|:" $url.hostname) }}
  {{- $expected := printf "a URL with a DNS name for %s in cluster.regions, for edge.ingress" .Values.region }}
  {{- fail (printf "publicUrl: %s (expected: %s)" ($public | default "missing") $expected) }}
{{- end }}
{{- if and $ingress.tlsSecret (ne $url.scheme "https") }}
  {{- fail (printf "publicUrl: %s (expected: https, for edge.ingress.tlsSecret)" $public) }}
{{- end }}
{{- $paths := list "/connection" "/emulation" "/events" "/poll" "/health" }}
{{- if $ingress.api }}{{ $paths = append $paths "/api" }}{{ end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
  annotations: {{- toYaml ($ingress.annotations | default dict) | nindent 4 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- if eq $url.scheme "https" }}
  tls:
    - hosts: [{{ $url.hostname | quote }}]
      {{- with $ingress.tlsSecret }}
      secretName: {{ . | quote }}
      {{- end }}
  {{- end }}
  rules:
    - host: {{ $url.hostname | quote }}
      http:
        paths:
          {{- range $paths }}
          - path: {{ trimSuffix "/" $url.path }}{{ . }}
            pathType: Prefix
            backend: {service: {name: {{ $name }}, port: {name: edge}}}
          {{- end }}
{{- end }}
