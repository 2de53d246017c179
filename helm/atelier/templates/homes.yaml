{{- if and .Values.homes.size (not .Values.homes.existingClaim) (not .Values.homes.perUser) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "atelier.homesClaim" . }}
  namespace: {{ include "atelier.sessionNamespace" . }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "homes") | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: {{- toYaml .Values.homes.accessModes | nindent 4 }}
  {{- with .Values.homes.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests: { storage: {{ .Values.homes.size }} }
{{- end }}
