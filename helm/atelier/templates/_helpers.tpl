{{- /* The name of all objects, which the release's name makes unique. */}}
{{- define "atelier.name" -}}
{{- if contains "atelier" .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-atelier" .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end }}

{{- /* The labels that select the pods of one part. Call it with (dict "root" . "part" "node"). */}}
{{- define "atelier.selector" -}}
app.kubernetes.io/name: atelier
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .part }}
{{- end }}

{{- /* The labels of an object. Those of the chart win, because selectors use them. */}}
{{- define "atelier.labels" -}}
{{- merge (include "atelier.ownLabels" . | fromYaml) (.root.Values.commonLabels | default dict) | toYaml -}}
{{- end }}

{{- /* The labels of a pod, with those in "more". They lack the version, whose change would restart Postgres. */}}
{{- define "atelier.podLabels" -}}
{{- merge (include "atelier.selector" . | fromYaml) (.more | default dict) (.root.Values.commonLabels | default dict) | toYaml -}}
{{- end }}

{{- define "atelier.ownLabels" -}}
{{ include "atelier.selector" . }}
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version }}
{{- end }}

{{- define "atelier.image" -}}
{{- printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- end }}

{{- /* The images of sessions. The default one lies beside the image of the nodes. */}}
{{- define "atelier.sessionImages" -}}
{{- $default := printf "%s-sessions:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- .Values.sessionPods.images | default (list $default) | toJson -}}
{{- end }}

{{- define "atelier.sessionNamespace" -}}
{{- .Values.sessionPods.namespace | default .Release.Namespace -}}
{{- end }}

{{- /* After "helm upgrade --reuse-values", the values that the previous chart did not have are missing. Templates must allow that. */}}
{{- define "atelier.userId" -}}
{{- .Values.userId | default 1000 | int -}}
{{- end }}

{{- define "atelier.serviceAccount" -}}
{{- .Values.serviceAccount.existingName | default (include "atelier.name" .) -}}
{{- end }}

{{- /* The name of the claim with all home directories; empty without one. */}}
{{- define "atelier.homesClaim" -}}
{{- if .Values.homes.perUser -}}
{{- else if .Values.homes.existingClaim -}}
{{- .Values.homes.existingClaim -}}
{{- else if .Values.homes.size -}}
{{- include "atelier.name" . }}-homes
{{- end -}}
{{- end }}

{{- /* "yes" if the chart runs the Postgres. */}}
{{- define "atelier.ownPostgres" -}}
{{- if not (or .Values.externalDatabase.url .Values.externalDatabase.existingSecret) -}}yes{{- end -}}
{{- end }}

{{- /* The name of the Secret with the password of the chart's Postgres. */}}
{{- define "atelier.postgresSecret" -}}
{{- .Values.postgres.existingSecret | default (printf "%s-keys" (include "atelier.name" .)) -}}
{{- end }}

{{- /* HTTP or HTTPS: what a node speaks on its own port. */}}
{{- define "atelier.scheme" -}}
{{- if dig "server" "certificate_file" "" .Values.config -}}HTTPS{{- else -}}HTTP{{- end -}}
{{- end }}

{{- /* The address of the site for browsers; empty if the chart does not know it. */}}
{{- define "atelier.publicUrl" -}}
{{- $ingress := .Values.ingress -}}
{{- $route := .Values.httpRoute | default dict -}}
{{- if dig "routing" "public_url" "" .Values.config -}}
{{- .Values.config.routing.public_url -}}
{{- else if and $ingress.enabled $ingress.host -}}
{{- ternary "https" "http" (ne $ingress.tlsSecret "") }}://{{ $ingress.host -}}
{{- else if and $route.enabled $route.host -}}
{{- ternary "https" "http" $route.tls }}://{{ $route.host -}}
{{- end -}}
{{- end }}

{{- /*
"yes" if the pods get their own /etc/passwd and /etc/group. The files of the image know only the user id 1000, and their system
accounts, such as man and backup, would hide the users of an identity provider who have these names.
*/}}
{{- define "atelier.ownAccounts" -}}
{{- $hasProvider := has (dig "auth" "method" "link" .Values.config) (list "openid" "saml") -}}
{{- $usesImage := has "system" (dig "auth" "openid_accounts" list .Values.config) -}}
{{- $isWanted := or (ne (include "atelier.userId" . | int) 1000) (and $hasProvider (not $usesImage)) -}}
{{- range .Values.extraVolumeMounts -}}
{{- if has .mountPath (list "/etc/passwd" "/etc/group") -}}{{- $isWanted = false -}}{{- end -}}
{{- end -}}
{{- if $isWanted -}}yes{{- end -}}
{{- end }}

{{- define "atelier.accountMounts" -}}
- { name: config, mountPath: /etc/passwd, subPath: passwd, readOnly: true }
- { name: config, mountPath: /etc/group, subPath: group, readOnly: true }
{{- end }}

{{- /*
The claims of a StatefulSet. Kubernetes refuses every change to them, so an existing StatefulSet keeps its own.
Call it with (dict "root" . "set" NAME "claim" NAME "setting" NAME "size" SIZE "storageClass" NAME); an empty size means no claim.
*/}}
{{- define "atelier.claimTemplates" -}}
{{- $size := .size -}}
{{- $class := .storageClass -}}
{{- $namespace := .root.Release.Namespace -}}
{{- with lookup "apps/v1" "StatefulSet" $namespace .set -}}
{{- $kept := .spec.volumeClaimTemplates | default list -}}
{{- if ne (empty $kept) (empty $size) -}}
{{- fail (printf "The new values of %s add or remove the claims of the StatefulSet %s, which Kubernetes does not allow. Run \"kubectl --namespace %s delete statefulset %s --cascade=orphan\", which keeps its pods and claims, and upgrade again." $.setting $.set $namespace $.set) -}}
{{- end -}}
{{- range $kept -}}
{{- $size = .spec.resources.requests.storage -}}
{{- $class = .spec.storageClassName -}}
{{- end -}}
{{- end -}}
{{- if $size -}}
volumeClaimTemplates:
  - metadata:
      name: {{ .claim }}
    spec:
      accessModes: [ReadWriteOnce]
      {{- with $class }}
      storageClassName: {{ . }}
      {{- end }}
      resources:
        requests: { storage: {{ $size }} }
{{- end -}}
{{- end }}

{{- /* The security settings of a pod. Call it with the id of its user. */}}
{{- define "atelier.podSecurity" -}}
runAsNonRoot: true
runAsUser: {{ int . }}
runAsGroup: {{ int . }}
fsGroup: {{ int . }}
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- /* What every pod of the chart must be to pass the Pod Security standard "restricted". */}}
{{- define "atelier.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end }}
