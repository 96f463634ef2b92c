{{- $set := include "skein.name" . }}
{{- $name := printf "%s-updater" $set }}
{{- $settings := pick .Values.storage "nodeSelector" "tolerations" "priorityClassName" }}
{{- $context := dict "settings" (set $settings "resources" ((.Values.updater).resources | default dict)) }}
{{- range $key, $value := pick . "Values" "Release" "Chart" }}{{ $_ := set $context $key $value }}{{ end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $set }}], verbs: [get, patch]}
  - {apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [list]}
  {{- range until (int .Values.storage.replicas) }}
  {{- $pod := printf "%s-%d" $set . }}
  - {apiGroups: [""], resources: [pods], resourceNames: [{{ $pod }}], verbs: [delete]}
  - {apiGroups: [""], resources: [pods/eviction], resourceNames: [{{ $pod }}], verbs: [create]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], resourceNames: [data-{{ $pod }}], verbs: [patch]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }}}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
data:
  updater.sh: | {{- .Files.Get "files/updater.sh" | trim | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "skein.selector" . | nindent 6 }}
      app.kubernetes.io/component: updater
  template:
    metadata:
      labels:
        {{- include "skein.labels" . | nindent 8 }}
        app.kubernetes.io/component: updater
      annotations:
        checksum/script: {{ .Files.Get "files/updater.sh" | sha256sum | quote }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "skein.podDefaults" $context | nindent 6 }}
      containers:
        - name: updater
          {{- include "skein.containerDefaults" $context | nindent 10 }}
          command: [sh, /etc/skein/config/updater.sh]
          env:
            - {name: NAMESPACE, value: {{ .Release.Namespace | quote }}}
            - {name: STATEFUL_SET, value: {{ $set }}}
            - {name: MIN_READY_SECONDS, value: "{{ int .Values.storage.minReadySeconds }}"}
            - {name: VOLUME_SIZE, value: {{ .Values.storage.volume.size | quote }}}
          volumeMounts:
            - {name: config, mountPath: /etc/skein/config, readOnly: true}
            - {name: kubernetes, mountPath: /run/kubernetes, readOnly: true}
      volumes:
        - {name: config, configMap: {name: {{ $name }}}}
        {{- include "skein.apiToken" . | nindent 8 }}
