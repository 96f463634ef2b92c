{{- $name := include "skein.name" . }}
{{- /* A shard has voters in several regions, so their releases share one budget. The first one creates it. */}}
{{- $budget := lookup "policy/v1" "PodDisruptionBudget" .Release.Namespace "skein-storage" }}
{{- $owner := dig "metadata" "annotations" "meta.helm.sh/release-name" "" $budget }}
{{- if and (dig "disruptionBudget" true .Values.storage) (or (not $budget) (eq $owner .Release.Name)) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: skein-storage
  annotations: {helm.sh/resource-policy: keep}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: skein, app.kubernetes.io/component: storage}
{{- end }}
{{- $wanted := .Values.storage.admissionPolicy }}
{{- if kindIs "invalid" $wanted }}{{ $wanted = .Values.storage.zoneLookup }}{{ end }}
{{- if and $wanted (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
{{- $policy := printf "%s-%s-scale" .Release.Namespace $name }}
---
# Refuses what bypasses the chart's own check: `helm rollback`, `kubectl scale`, and tools that only render the chart.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}}}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ $name }}]
  variables:
    - {name: before, expression: "oldObject.spec.?replicas.orValue(0)"}
    - {name: after, expression: "object.spec.?replicas.orValue(0)"}
  validations:
    - expression: >-
        variables.after >= variables.before || variables.after >=
        int(oldObject.metadata.?annotations[?'skein.dev/replicas-min'].orValue(string(variables.before)))
      message: "Run `skein remove` for the last pods first, and then lower storage.replicas in the chart."
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels: {{- include "skein.labels" . | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
{{- end }}
