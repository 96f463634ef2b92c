{{- $backup := .Values.backup | default dict }}
{{- $regions := list }}
{{- range .Values.cluster.regions }}{{ $regions = append $regions .name }}{{ end }}
{{- $region := $backup.region | default (first $regions) }}
{{- if not (has $region $regions) }}
  {{- fail (printf "backup.region: %s (expected: one of %s)" $region (join ", " $regions)) }}
{{- end }}
{{- if and $backup.location (eq $region .Values.region) }}
{{- $context := dict "settings" $backup }}
{{- range $key, $value := pick . "Values" "Release" "Chart" }}{{ $_ := set $context $key $value }}{{ end }}
{{- $location := ternary (list $backup.location "--s3-path-style") (list $backup.location) $backup.pathStyle }}
{{- $create := concat (list "create") $location $backup.arguments }}
{{- $jobs := list (list "backup" $backup.schedule $create ($backup.deadlineSeconds | default 21600)) }}
{{- with $backup.keep }}
  {{- $prune := concat (list "prune" "--keep" .) $location }}
  {{- $deadline := $backup.pruneDeadlineSeconds | default 172800 }}
  {{- $jobs = append $jobs (list "prune" $backup.pruneSchedule $prune $deadline) }}
{{- end }}
{{- range $jobs }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "skein.name" $ }}-{{ index . 0 }}
  labels: {{- include "skein.labels" $ | nindent 4 }}
spec:
  schedule: {{ index . 1 | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ index . 3 | int64 }}
      template:
        metadata:
          labels:
            {{- include "skein.labels" $ | nindent 12 }}
            app.kubernetes.io/component: backup
          annotations: {{- toYaml $backup.podAnnotations | nindent 12 }}
        spec:
          restartPolicy: Never
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ . }}
          {{- end }}
          {{- include "skein.podDefaults" $context | nindent 10 }}
          containers:
            - name: backup
              {{- include "skein.containerDefaults" $context | nindent 14 }}
              command: {{ concat (list "skein" "backup") (index . 2) | toJson }}
              {{- with $backup.secretName }}
              envFrom: [{secretRef: {name: {{ . }}}}]
              {{- end }}
              env:
                - name: SKEIN_ENDPOINTS
                  value: {{ include "skein.name" $ }}-nodes.{{ include "skein.serviceDomain" $ }}:7201
                - {name: SKEIN_TLS_TRUST, value: /etc/skein/tls/ca.pem}
                {{- with $backup.env }}{{ toYaml . | nindent 16 }}{{ end }}
              volumeMounts:
                - {name: tls, mountPath: /etc/skein/tls, readOnly: true}
                - {name: tmp, mountPath: /tmp}
                {{- with $backup.volumeMounts }}{{ toYaml . | nindent 16 }}{{ end }}
          volumes:
            - name: tls
              secret: {secretName: {{ include "skein.tlsSecret" $ }}, items: [{key: ca.pem, path: ca.pem}]}
            - {name: tmp, emptyDir: {}}
            {{- with $backup.volumes }}{{ toYaml . | nindent 12 }}{{ end }}
{{- end }}
{{- end }}
