{{- if not .Values.serviceAccount.existingName }}
{{- $name := include "atelier.name" . }}
{{- $labels := include "atelier.labels" (dict "root" . "part" "launcher") }}
{{- $namespace := include "atelier.sessionNamespace" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
---
# What the Kubernetes plugin does, in the namespace of the sessions only.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
rules:
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [create, get, list, watch, patch, delete]
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, patch, delete]
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
  # Stops programs by a signal, which keeps their output.
  - apiGroups: ['']
    resources: [pods/exec]
    verbs: [create, get]
  - apiGroups: ['']
    resources: [services, secrets]
    verbs: [create, get, patch, delete]
  {{- $hasVolumes := .Values.homes.perUser }}
  {{- range .Values.sessionPods.plugin.pods }}{{ $hasVolumes = or $hasVolumes .home_volume }}{{ end }}
  {{- if $hasVolumes }}
  # Without delete: only an administrator removes the volume of a user.
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [create, get]
  {{- end }}
  # Reads which Pod Security standard this namespace enforces.
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get]
  - apiGroups: ['']
    resources: [events]
    verbs: [list, watch]
  - apiGroups: [metrics.k8s.io]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
{{- end }}
