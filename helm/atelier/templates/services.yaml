{{- $name := include "atelier.name" . }}
{{- $selector := include "atelier.selector" (dict "root" . "part" "node") }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "node") | nindent 4 }}
  {{- $annotations := deepCopy .Values.service.annotations }}
  {{- if and .Values.ingress.enabled (eq .Values.ingress.controller "traefik") (eq (include "atelier.scheme" .) "HTTPS") }}
  {{- $annotations = merge $annotations (dict "traefik.ingress.kubernetes.io/service.serversscheme" "https") }}
  {{- end }}
  {{- with $annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: http, port: {{ .Values.service.port }}, targetPort: http, protocol: TCP }
---
# Gives each pod a name, and has the ports that only nodes and Prometheus use.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "atelier.labels" (dict "root" . "part" "nodes") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: http, port: 8787, targetPort: http, protocol: TCP }
    - { name: gossip, port: 7946, targetPort: gossip, protocol: UDP }
    - { name: metrics, port: 9464, targetPort: metrics, protocol: TCP }
