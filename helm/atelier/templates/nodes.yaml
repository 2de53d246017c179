{{- $name := include "atelier.name" . }}
{{- $selector := include "atelier.selector" (dict "root" . "part" "node") }}
{{- $scheme := include "atelier.scheme" . }}
{{- /* Until then, balancers may still send requests to a node that stops. */}}
{{- $stopDelay := dig "server" "stop_delay_seconds" 5 .Values.config | ceil }}
{{- $hasOutputClaims := and .Values.jobOutput.size (not .Values.jobOutput.sharedClaim) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "node") | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # A node needs no other node to start. Updates still replace one pod after the other.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- include "atelier.podLabels" (dict "root" . "part" "node" "more" .Values.podLabels) | nindent 8 }}
      annotations:
        # Pods read their configuration when they start.
        checksum/config: {{ cat (include "atelier.config" .) (include "atelier.pluginConfig" .) | sha256sum }}
        checksum/secrets: {{ cat .Values.externalDatabase.url (toJson .Values.secrets.files) (deepCopy .Values.config | include "atelier.takeSecrets") | sha256sum }}
        kubectl.kubernetes.io/default-container: node
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ include "atelier.serviceAccount" . }}
      # Only the Launcher gets access to the API, because the node faces the web.
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add 55 $stopDelay }}
      securityContext: {{- include "atelier.podSecurity" (include "atelier.userId" .) | nindent 8 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      containers:
        - name: node
          image: {{ include "atelier.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/bin/sh, -c]
          args:
            - {{ .Files.Get "files/start-node.sh" | replace "$" "$$" | toYaml | indent 12 | trim }}
            - start-node
            - {{ lower $scheme }}
            {{- /* Not in the ConfigMap, which pods of the previous release read too. A certificate would not have this name. */}}
            {{- if and (eq $scheme "HTTP") (not (dig "routing" "internal_url" "" .Values.config)) }}
            - routing.internal_url=http://{{ $name }}.{{ .Release.Namespace }}.svc:{{ .Values.service.port }}
            {{- end }}
            {{- range list "server" "metrics" }}
            {{- if not (dig . "host" "" $.Values.config) }}
            - {{ . }}.host
            {{- end }}
            {{- end }}
          env: {{- include "atelier.podEnv" . | nindent 12 }}
          ports:
            - { name: http, containerPort: 8787 }
            - { name: gossip, containerPort: 7946, protocol: UDP }
            - { name: metrics, containerPort: 9464 }
          # The database may be unavailable, or need a long migration. So a starting node gets half an hour.
          startupProbe:
            httpGet: { path: /ready, port: http, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          # Not /ready: without the database, nodes still serve the sessions that run.
          readinessProbe:
            httpGet: { path: /health, port: http, scheme: {{ $scheme }} }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /health, port: http, scheme: {{ $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 3
          resources: {{- toYaml .Values.resources.node | nindent 12 }}
          securityContext: {{- include "atelier.containerSecurity" . | nindent 12 }}
          volumeMounts: {{- include "atelier.podMounts" . | nindent 12 }}
        - name: launcher
          image: {{ include "atelier.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [atelier, launcher, --set, node.name=$(POD_NAME)]
          env: {{- include "atelier.podEnv" . | nindent 12 }}
          lifecycle:
            # The node needs the Launcher until it stops to accept requests.
            preStop:
              exec: { command: [sleep, '{{ add 1 $stopDelay }}'] }
          resources: {{- toYaml .Values.resources.launcher | nindent 12 }}
          securityContext: {{- include "atelier.containerSecurity" . | nindent 12 }}
          volumeMounts:
            {{- include "atelier.podMounts" . | nindent 12 }}
            - { name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: accounts
          emptyDir: {}
        - name: config
          configMap: { name: {{ $name }} }
        - name: secrets
          projected:
            # Atelier refuses files that other users can read.
            defaultMode: 0440
            sources:
              - secret:
                  name: {{ .Values.clusterKey.existingSecret | default (printf "%s-keys" $name) }}
                  items: [{ key: cluster.key, path: cluster.key }]
              - secret: { name: {{ $name }} }
              {{- with .Values.externalDatabase.existingSecret }}
              - secret:
                  name: {{ . }}
                  items: [{ key: {{ $.Values.externalDatabase.existingSecretKey | default "database-url" | quote }}, path: database-url }]
              {{- end }}
              {{- range .Values.secrets.existing }}
              - secret: { name: {{ . }} }
              {{- end }}
        - name: api-access
          projected:
            defaultMode: 0440
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3607 }
              - configMap:
                  name: kube-root-ca.crt
                  items: [{ key: ca.crt, path: ca.crt }]
              - downwardAPI:
                  items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }]
        {{- if .Values.jobOutput.sharedClaim }}
        - name: job-output
          persistentVolumeClaim: { claimName: {{ .Values.jobOutput.sharedClaim }} }
        {{- else if not $hasOutputClaims }}
        - name: job-output
          emptyDir: {}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # If possible, each node runs on another server.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
  {{- $size := ternary .Values.jobOutput.size "" (not (empty $hasOutputClaims)) }}
  {{- $claims := dict "set" $name "claim" "job-output" "setting" "jobOutput" "size" $size "storageClass" .Values.jobOutput.storageClass }}
  {{- include "atelier.claimTemplates" (set $claims "root" .) | nindent 2 }}
{{- define "atelier.podEnv" -}}
- name: POD_NAME
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: POD_NAMESPACE
  valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
- name: POD_IP
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
{{- if include "atelier.ownPostgres" . }}
- name: PGPASSWORD
  valueFrom: { secretKeyRef: { name: {{ include "atelier.postgresSecret" . }}, key: postgres-password } }
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}
{{- define "atelier.podMounts" -}}
- { name: data, mountPath: /var/lib/atelier }
- { name: job-output, mountPath: /var/lib/atelier-jobs }
- { name: tmp, mountPath: /tmp }
- { name: accounts, mountPath: /var/lib/extrausers }
- { name: config, mountPath: /etc/atelier/atelier.toml, subPath: atelier.toml, readOnly: true }
- { name: config, mountPath: /etc/atelier/kubernetes.toml, subPath: kubernetes.toml, readOnly: true }
- { name: secrets, mountPath: /etc/atelier/secrets, readOnly: true }
{{- if include "atelier.ownAccounts" . }}
{{ include "atelier.accountMounts" . }}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}
