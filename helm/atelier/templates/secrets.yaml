{{- $name := include "atelier.name" . }}
{{- $labels := include "atelier.labels" (dict "root" . "part" "node") }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace (printf "%s-keys" $name) }}
{{- $kept := $existing.data | default dict }}
{{- $makesKey := not .Values.clusterKey.existingSecret }}
{{- $makesPassword := and (include "atelier.ownPostgres" .) (not .Values.postgres.existingSecret) }}
{{- if or $makesKey $makesPassword }}
{{- /* A new Secret gets both values, because none can be added later. */}}
{{- $generated := dict }}
{{- if or $makesKey (not $existing) }}{{ $_ := set $generated "cluster.key" (randBytes 32 | b64enc) }}{{ end }}
{{- if or $makesPassword (not $existing) }}{{ $_ := set $generated "postgres-password" (randAlphaNum 40 | b64enc) }}{{ end }}
# Generated at the first installation. It stays when you uninstall the release, because the database is of no use without it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-keys
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
type: Opaque
{{- /*
Tools that only render the chart generate new values each time, and Kubernetes must refuse those. The Secret of an earlier chart
stays mutable, because a rollback to that chart would otherwise fail.
*/}}
{{- if or (not $existing) $existing.immutable }}
immutable: true
{{- end }}
data: {{- merge (deepCopy $kept) $generated | toYaml | nindent 2 }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
type: Opaque
data:
  {{- if include "atelier.ownPostgres" . }}
  {{- $earlier := printf "postgres://atelier:%s@%s-postgres:5432/atelier" (get $kept "postgres-password" | b64dec) $name | b64enc }}
  {{- if and $makesPassword (eq $earlier (dig "data" "database-url" "" (lookup "v1" "Secret" .Release.Namespace $name))) }}
  # Pods of an earlier chart need the password in the URL.
  database-url: {{ $earlier }}
  {{- else }}
  # The password is in the variable PGPASSWORD.
  database-url: {{ printf "postgres://atelier@%s-postgres:5432/atelier" $name | b64enc }}
  {{- end }}
  {{- else if .Values.externalDatabase.url }}
  database-url: {{ .Values.externalDatabase.url | b64enc }}
  {{- end }}
  {{- range $file, $content := merge (deepCopy .Values.config | include "atelier.takeSecrets" | fromJson) .Values.secrets.files }}
  {{ $file }}: {{ $content | b64enc }}
  {{- end }}
