{{- define "skein.containerDefaults" -}}
image: {{ include "skein.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources: {{- toYaml .settings.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{- define "skein.podDefaults" -}}
automountServiceAccountToken: false
# Service links would set variables that begin with SKEIN_.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .settings.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .settings.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .settings.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- end }}

{{/* A volume with the credentials for the API server. */}}
{{- define "skein.apiToken" -}}
- name: kubernetes
  projected:
    sources:
      - serviceAccountToken: {path: token, expirationSeconds: 600}
      - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
{{- end }}

{{/* The pod template of both roles. The context also has `role`, and `settings`: .Values.storage or .gateways. */}}
{{- define "skein.pod" -}}
{{- $storage := eq .role "storage" }}
{{- $stopWait := dig "stopWaitSeconds" 120 .Values.storage | int }}
{{- $lookup := and $storage .Values.storage.zoneLookup -}}
metadata:
  labels:
    {{- include "skein.labels" . | nindent 4 }}
    app.kubernetes.io/component: {{ .role }}
  annotations:
    checksum/config: {{ include "skein.configFiles" . | sha256sum | quote }}
    {{- with .settings.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- if $storage }}
  serviceAccountName: {{ include "skein.name" . }}
  {{- end }}
  {{- include "skein.podDefaults" . | nindent 2 }}
  # SIGTERM drains the node: a storage node for up to 30 s, and a gateway for up to 70 s.
  terminationGracePeriodSeconds: {{ ternary (add 50 $stopWait) 85 $storage }}
  topologySpreadConstraints:
    {{- range $index, $key := uniq (list .Values.storage.zoneLabel "kubernetes.io/hostname") }}
    - topologyKey: {{ $key }}
      maxSkew: 1
      whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (and $storage (eq $index 0)) }}
      labelSelector:
        matchLabels:
          {{- include "skein.selector" $ | nindent 10 }}
          app.kubernetes.io/component: {{ $.role }}
    {{- end }}
  {{- if $lookup }}
  initContainers:
    - name: zone
      {{- include "skein.containerDefaults" . | nindent 6 }}
      command: [sh, /etc/skein/config/zone.sh]
      env:
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: ZONE_LABEL, value: {{ .Values.storage.zoneLabel | quote }}}
      volumeMounts:
        - {name: config, mountPath: /etc/skein/config, readOnly: true}
        - {name: kubernetes, mountPath: /run/kubernetes, readOnly: true}
        - {name: run, mountPath: /run/skein}
  {{- end }}
  containers:
    - name: skein
      {{- include "skein.containerDefaults" . | nindent 6 }}
      command: [sh, /etc/skein/config/start.sh]
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        {{- if and $storage (not $lookup) }}
        - name: POD_ZONE
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .Values.storage.zoneLabel }}']"}}
        {{- end }}
        {{- $limits := .settings.resources.limits | default dict }}
        {{- $requests := .settings.resources.requests | default dict }}
        {{- range $resource, $variable := dict "memory" "SKEIN_MEMORY_MIB" "cpu" "SKEIN_CPUS" }}
        {{- if or (get $limits $resource) (get $requests $resource) }}
        - name: {{ $variable }}
          valueFrom:
            resourceFieldRef:
              resource: {{ ternary "requests" "limits" (empty (get $limits $resource)) }}.{{ $resource }}
              divisor: {{ ternary "1Mi" "1" (eq $resource "memory") | quote }}
        {{- end }}
        {{- end }}
        # For commands that run with `kubectl exec`.
        - name: SKEIN_ENDPOINTS
          value: {{ include "skein.name" . }}-nodes.{{ include "skein.serviceDomain" . }}:7201
        - {name: SKEIN_TLS_TRUST, value: /etc/skein/tls/ca.pem}
        {{- with .settings.env }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - {name: peer, containerPort: 7200}
        - {name: client, containerPort: 7201}
        - {name: metrics, containerPort: 7202}
        {{- if .Values.edge.enabled }}
        - {name: edge, containerPort: 7203}
        {{- end }}
      # A new node waits for its cluster, and founders wait for the releases of the other regions.
      startupProbe:
        tcpSocket: {port: metrics}
        periodSeconds: 2
        failureThreshold: 1800
      # After its start, a pod is ready once its replicas have caught up and it can verify its clients' tokens.
      {{- $required := ternary (list "replicas") (list) $storage }}
      {{- if eq .role (include "skein.clientRole" .) }}{{ $required = append $required "keys" }}{{ end }}
      readinessProbe:
        httpGet: {path: "/ready?require={{ join "," $required }}", port: metrics}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 2
      # Not /health: a restart repairs neither a quarantine nor a stalled disk.
      # Any response counts, so that an image from before /live, which returns 404, is not restarted for ever.
      livenessProbe:
        exec:
          command:
            - sh
            - -c
            - >-
              case $POD_IP in *:*) POD_IP="[$POD_IP]" ;; esac;
              exec curl --silent --noproxy '*' --max-time 4 "http://$POD_IP:7202/live"
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      lifecycle:
        {{- if $storage }}
        {{- $regions := .Values.cluster.regions }}
        {{- range $index, $region := $regions }}
        {{- if eq $region.name $.Values.region }}
        preStop:
          exec: {command: [sh, /etc/skein/config/stop.sh, "{{ $stopWait }}", "{{ $index }}", "{{ len $regions }}"]}
        {{- end }}
        {{- end }}
        {{- else }}
        # Services drop the pod before its drain begins, so that redirected clients do not come back to it.
        preStop: {exec: {command: [sleep, "5"]}}
        {{- end }}
      volumeMounts:
        - {name: config, mountPath: /etc/skein/config, readOnly: true}
        - {name: tls, mountPath: /etc/skein/tls, readOnly: true}
        - {name: run, mountPath: /run/skein, readOnly: true}
        - {name: tmp, mountPath: /tmp}
        {{- if $storage }}
        - {name: data, mountPath: /var/lib/skein}
        {{- end }}
        {{- if .Values.access.rootKeySecret }}
        - {name: access, mountPath: /etc/skein/access, readOnly: true}
        {{- end }}
        {{- if and .Values.edge.enabled .Values.edge.tlsSecret }}
        - {name: edge, mountPath: /etc/skein/edge, readOnly: true}
        {{- end }}
        {{- with .settings.volumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    - {name: config, configMap: {name: {{ include "skein.name" . }}-{{ .role }}}}
    - {name: run, emptyDir: {}}
    - {name: tmp, emptyDir: {}}
    - name: tls
      secret:
        secretName: {{ include "skein.tlsSecret" . }}
        defaultMode: 288 # 0440
        {{- if not $storage }}
        items:
          {{- range list "ca" (printf "gateway-%s" .Values.region) (printf "gateway-%s-key" .Values.region) }}
          - {key: {{ . }}.pem, path: {{ . }}.pem}
          {{- end }}
        {{- end }}
    {{- if .Values.access.rootKeySecret }}
    - {name: access, secret: {secretName: {{ .Values.access.rootKeySecret }}, defaultMode: 288}}
    {{- end }}
    {{- if and .Values.edge.enabled .Values.edge.tlsSecret }}
    - {name: edge, secret: {secretName: {{ .Values.edge.tlsSecret }}, defaultMode: 288}}
    {{- end }}
    {{- if $lookup }}
    # Only the init container gets a token.
    {{- include "skein.apiToken" . | nindent 4 }}
    {{- end }}
    {{- with .settings.volumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
