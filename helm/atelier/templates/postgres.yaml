{{- if include "atelier.ownPostgres" . }}
{{- $name := printf "%s-postgres" (include "atelier.name" .) }}
{{- $selector := include "atelier.selector" (dict "root" . "part" "postgres") }}
{{- /* The official image has the account postgres. With another id, initdb needs the name of its account. */}}
{{- $isImageUser := eq (include "atelier.userId" . | int) 1000 }}
{{- $hasAccounts := and (not $isImageUser) (include "atelier.ownAccounts" .) }}
# For trials: one pod, without replication and backups.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "postgres") | nindent 4 }}
spec:
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: postgres, port: 5432, targetPort: postgres, protocol: TCP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "postgres") | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ $name }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- include "atelier.podLabels" (dict "root" . "part" "postgres") | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{- include "atelier.podSecurity" (ternary 999 (include "atelier.userId" .) $isImageUser) | nindent 8 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      containers:
        - name: postgres
          image: {{ .Values.postgres.image }}
          env:
            - { name: POSTGRES_USER, value: atelier }
            - name: POSTGRES_PASSWORD
              valueFrom: { secretKeyRef: { name: {{ include "atelier.postgresSecret" . }}, key: postgres-password } }
            # A folder below the mount, because initdb refuses one with lost+found in it.
            - { name: PGDATA, value: /var/lib/postgresql/data/pgdata }
          ports:
            - { name: postgres, containerPort: 5432 }
          readinessProbe:
            exec: { command: [pg_isready, --host, 127.0.0.1, --username, atelier] }
            periodSeconds: 5
            timeoutSeconds: 5
          {{- with .Values.postgres.resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext: {{- include "atelier.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/postgresql/data }
            - { name: run, mountPath: /var/run/postgresql }
            - { name: tmp, mountPath: /tmp }
            {{- if $hasAccounts }}{{ include "atelier.accountMounts" . | nindent 12 }}{{ end }}
      volumes:
        {{- if $hasAccounts }}
        - { name: config, configMap: { name: {{ include "atelier.name" . }} } }
        {{- end }}
        - { name: run, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        {{- if not .Values.postgres.size }}
        - { name: data, emptyDir: {} }
        {{- end }}
  {{- $claims := dict "set" $name "claim" "data" "setting" "postgres" "size" .Values.postgres.size "storageClass" .Values.postgres.storageClass }}
  {{- include "atelier.claimTemplates" (set $claims "root" .) | nindent 2 }}
{{- end }}
