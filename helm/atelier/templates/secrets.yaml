{{- $name := include "atelier.name" . }}
{{- $labels := include "atelier.labels" (dict "root" . "part" "node") }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace (printf "%s-keys" $name)).data | default dict }}
{{- $makesPassword := and (include "atelier.ownPostgres" .) (not .Values.postgres.existingSecret) }}
{{- $password := get $kept "postgres-password" | b64dec | default ($makesPassword | empty | ternary "" (randAlphaNum 40)) }}
{{- if or $password (not .Values.clusterKey.existingSecret) }}
# Generated at the first installation. It stays when you uninstall the release, because the database is of no use without it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-keys
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
type: Opaque
data:
  {{- if not .Values.clusterKey.existingSecret }}
  cluster.key: {{ get $kept "cluster.key" | default (randBytes 32 | b64enc) }}
  {{- end }}
  {{- with $password }}
  postgres-password: {{ b64enc . }}
  {{- end }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
type: Opaque
data:
  {{- if $makesPassword }}
  database-url: {{ printf "postgres://atelier:%s@%s-postgres:5432/atelier" $password $name | b64enc }}
  {{- else if include "atelier.ownPostgres" . }}
  # The password is in the variable PGPASSWORD.
  database-url: {{ printf "postgres://atelier@%s-postgres:5432/atelier" $name | b64enc }}
  {{- else if .Values.externalDatabase.url }}
  database-url: {{ .Values.externalDatabase.url | b64enc }}
  {{- end }}
  {{- range $file, $content := merge (deepCopy .Values.config | include "atelier.takeSecrets" | fromJson) .Values.secrets.files }}
  {{ $file }}: {{ $content | b64enc }}
  {{- end }}
