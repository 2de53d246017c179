{{- if .Values.ingress.enabled }}
{{- $isSecure := or .Values.ingress.tlsSecret (hasPrefix "https://" (dig "routing" "public_url" "" .Values.config)) }}
{{- if not (or $isSecure .Values.ingress.allowHttp) }}
{{- fail "Without TLS, a page in a session has all rights of its user. Set ingress.tlsSecret. If a proxy in front of the Ingress has the certificate, set config.routing.public_url to its https address. To accept plain HTTP, set ingress.allowHttp to true." }}
{{- end }}
{{- $name := include "atelier.name" . }}
{{- $hosts := list .Values.ingress.host }}
{{- with dig "routing" "app_domain" "" .Values.config }}
{{- if $.Values.ingress.host }}{{ $hosts = append $hosts (printf "*.%s" .) }}{{ end }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "node") | nindent 4 }}
  {{- with mergeOverwrite (include "atelier.ingressAnnotations" . | fromYaml) .Values.ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .Values.ingress.tlsSecret }}
  tls:
    - secretName: {{ . }}
      hosts: {{ compact $hosts | toJson }}
  {{- end }}
  rules:
    {{- range $hosts }}
    - {{ with . }}host: {{ . | quote }}
      {{ end }}http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}
                port: { name: http }
    {{- end }}
{{- end }}
{{- define "atelier.ingressAnnotations" -}}
{{- if eq .Values.ingress.controller "nginx" }}
# Sessions may compute for a long time before they answer, and uploads have any size.
nginx.ingress.kubernetes.io/proxy-read-timeout: '3600'
nginx.ingress.kubernetes.io/proxy-send-timeout: '3600'
nginx.ingress.kubernetes.io/proxy-connect-timeout: '4'
nginx.ingress.kubernetes.io/proxy-body-size: '0'
nginx.ingress.kubernetes.io/proxy-buffering: 'off'
nginx.ingress.kubernetes.io/proxy-request-buffering: 'off'
nginx.ingress.kubernetes.io/proxy-buffer-size: 16k
nginx.ingress.kubernetes.io/proxy-next-upstream-tries: '3'
{{- if eq (include "atelier.scheme" .) "HTTPS" }}
nginx.ingress.kubernetes.io/backend-protocol: HTTPS
{{- end }}
{{- else if and (eq .Values.ingress.controller "traefik") .Values.ingress.tlsSecret }}
# Traefik ignores spec.tls on an entry point without TLS of its own. Its timeouts have no annotations: see NOTES.txt.
traefik.ingress.kubernetes.io/router.tls: 'true'
{{- end }}
{{- end }}
