{{- if .Values.networkPolicy.enabled }}
{{- $name := include "atelier.name" . }}
{{- $selector := include "atelier.selector" (dict "root" . "part" "node") }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "node") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $selector | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Browsers through the Ingress, the command atelier in sessions, and other nodes.
    - ports: [{ port: 8787, protocol: TCP }]
    - ports: [{ port: 7946, protocol: UDP }]
      from:
        - podSelector:
            matchLabels: {{- $selector | nindent 14 }}
    - ports: [{ port: 9464, protocol: TCP }]
      {{- with .Values.networkPolicy.metricsFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
---
# Only nodes connect to sessions. They do so with the session's own key, so this is a second line of defence.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-sessions
  namespace: {{ include "atelier.sessionNamespace" . }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "sessions") | nindent 4 }}
  # Sessions outlive the release.
  annotations: { helm.sh/resource-policy: keep }
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/managed-by: atelier
      atelier/cluster: Kubernetes
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- $selector | nindent 14 }}
          {{- if ne (include "atelier.sessionNamespace" .) .Release.Namespace }}
          namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: {{ .Release.Namespace }} }
          {{- end }}
{{- if include "atelier.ownPostgres" . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-postgres
  labels: {{- include "atelier.labels" (dict "root" . "part" "postgres") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "atelier.selector" (dict "root" . "part" "postgres") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- $selector | nindent 14 }}
{{- end }}
{{- end }}
