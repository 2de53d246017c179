{{- with .Values.httpRoute }}
{{- if .enabled }}
{{- $name := include "atelier.name" $ }}
{{- if not .parentRefs }}
{{- fail "httpRoute.parentRefs is empty. Name your Gateway there, for example: [{ name: public, namespace: gateways }]" }}
{{- end }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ $name }}
  labels: {{- include "atelier.labels" (dict "root" $ "part" "node") | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
# Fields with defaults are written out, because Argo CD would otherwise report them as differences.
spec:
  parentRefs:
    {{- range .parentRefs }}
    - {{ merge (deepCopy .) (dict "group" "gateway.networking.k8s.io" "kind" "Gateway") | toJson }}
    {{- end }}
  {{- with .host }}
  hostnames:
    - {{ quote . }}
    {{- with dig "routing" "app_domain" "" $.Values.config }}
    - {{ printf "*.%s" . | quote }}
    {{- end }}
  {{- end }}
  rules:
    - matches:
        - path: { type: PathPrefix, value: / }
      backendRefs:
        - { group: '', kind: Service, name: {{ $name }}, port: {{ $.Values.service.port }}, weight: 1 }
      {{- with .requestTimeout }}
      timeouts: { request: {{ . }} }
      {{- end }}
{{- end }}
{{- end }}
