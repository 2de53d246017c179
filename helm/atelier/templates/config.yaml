apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "atelier.name" . }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "node") | nindent 4 }}
data:
  atelier.toml: |
    {{- include "atelier.config" . | nindent 4 }}
  kubernetes.toml: |
    {{- include "atelier.pluginConfig" . | nindent 4 }}
  {{- if include "atelier.ownAccounts" . }}
  {{- $id := include "atelier.userId" . | int }}
  passwd: |
    root:x:0:0::/root:/usr/sbin/nologin
    atelier:x:{{ $id }}:{{ $id }}::/home/atelier:/bin/bash
  group: |
    root:x:0:
    atelier:x:{{ $id }}:
  {{- end }}
