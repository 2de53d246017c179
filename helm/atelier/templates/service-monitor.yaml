{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "atelier.name" . }}
  {{- $labels := include "atelier.labels" (dict "root" . "part" "node") | fromYaml }}
  labels: {{- mergeOverwrite $labels .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "atelier.selector" (dict "root" . "part" "nodes") | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ .Values.serviceMonitor.interval }}
{{- end }}
