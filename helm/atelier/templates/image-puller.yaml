{{- if (.Values.imagePuller).enabled }}
{{- $selector := include "atelier.selector" (dict "root" . "part" "image-puller") }}
{{- $tables := .Values.sessionPods.plugin.pods | default dict }}
{{- $everybody := get $tables "*" | default dict }}
{{- $images := $everybody.images | default (include "atelier.sessionImages" . | fromJsonArray) }}
{{- $secrets := .Values.imagePullSecrets }}
{{- range $tables }}
{{- $images = concat $images (.images | default list) }}
{{- $secrets = concat $secrets (.pull_secrets | default list) }}
{{- end }}
{{- $programs := dig "programs" "image" (include "atelier.image" .) .Values.sessionPods.plugin }}
{{- $images = without (concat $images (list $programs) .Values.imagePuller.extraImages | uniq) "*" }}
# An idle container for each image, so that every server pulls the image before a session needs it, and keeps it.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "atelier.name" . }}-image-puller
  namespace: {{ include "atelier.sessionNamespace" . }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "image-puller") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  updateStrategy:
    rollingUpdate: { maxUnavailable: 100% }
  template:
    metadata:
      labels: {{- include "atelier.podLabels" (dict "root" . "part" "image-puller") | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # As process 1, sleep ignores SIGTERM.
      terminationGracePeriodSeconds: 1
      securityContext: {{- include "atelier.podSecurity" (include "atelier.userId" .) | nindent 8 }}
      {{- with uniq $secrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      containers:
        {{- range $index, $image := $images }}
        - name: image-{{ $index }}
          image: {{ quote $image }}
          command: [sleep, '2147483647']
          resources: {{- toYaml $.Values.imagePuller.resources | nindent 12 }}
          securityContext: {{- include "atelier.containerSecurity" $ | nindent 12 }}
        {{- end }}
      {{- with .Values.imagePuller.nodeSelector | default $everybody.node_selector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with concat ($everybody.tolerations | default list) .Values.imagePuller.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
