{{- $egress := .Values.networkPolicy.sessionEgress | default dict }}
{{- if and .Values.networkPolicy.enabled $egress.enabled }}
{{- /* The metadata servers of AWS, Azure, Google, OpenStack, Oracle and Alibaba. They hand out the credentials of the server. */}}
{{- $metadata := list "169.254.169.254" "100.100.100.200" "fd00:ec2::254" "fd20:ce::254" }}
{{- $database := include "atelier.closedDatabase" . | fromYaml }}
{{- $v4 := list }}
{{- $v6 := list }}
{{- range concat $metadata ($database.addresses | default list) $egress.blocked }}
{{- if contains ":" . }}
{{- $v6 = append $v6 (contains "/" . | ternary . (printf "%s/128" .)) }}
{{- else }}
{{- $v4 = append $v4 (contains "/" . | ternary . (printf "%s/32" .)) }}
{{- end }}
{{- end }}
# A policy can only allow. So this one allows everything but the metadata servers and the database.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "atelier.name" . }}-sessions-egress
  namespace: {{ include "atelier.sessionNamespace" . }}
  labels: {{- include "atelier.labels" (dict "root" . "part" "sessions") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/managed-by: atelier
      atelier/cluster: Kubernetes
  policyTypes: [Egress]
  egress:
    # To any address, because the metadata server is also the DNS server in some clouds.
    - ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
    - to:
        {{- /* Kubernetes refuses an exception that is as large as its block. */}}
        {{- if not (has "0.0.0.0/0" $v4) }}
        - ipBlock: { cidr: 0.0.0.0/0, except: {{ uniq $v4 | toJson }} }
        {{- end }}
        {{- if not (has "::/0" $v6) }}
        - ipBlock: { cidr: '::/0', except: {{ uniq $v6 | toJson }} }
        {{- end }}
        # Some network plugins never match pods by address. Each pod but the chart's Postgres lacks one of these labels.
        {{- range $key, $value := include "atelier.selector" (dict "root" . "part" "postgres") | fromYaml }}
        - namespaceSelector: {}
          podSelector:
            matchExpressions: [{ key: {{ $key }}, operator: NotIn, values: [{{ quote $value }}] }]
        {{- end }}
      {{- with $database.port }}
      ports:
        - { protocol: TCP, port: 1, endPort: {{ sub . 1 }} }
        - { protocol: TCP, port: {{ add . 1 }}, endPort: 65535 }
        - { protocol: UDP }
      {{- end }}
    {{- with $egress.allowed }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
{{- /*
How the policy closes an external database: by `addresses` if the chart knows them, else by its `port` on all addresses.
Kubernetes before 1.22 has no ranges of ports.
*/}}
{{- define "atelier.closedDatabase" -}}
{{- $egress := .Values.networkPolicy.sessionEgress -}}
{{- /* Not urlParse, whose error would show the password. */}}
{{- $server := regexReplaceAll "^[a-z]+://(?:[^/?]*@)?([^/?]*).*$" .Values.externalDatabase.url "${1}" -}}
{{- $host := regexReplaceAll ":[0-9]+$" $server "" -}}
{{- if $egress.databaseAddresses -}}
addresses: {{ toJson $egress.databaseAddresses }}
{{- else if regexMatch "^([0-9.]+|\\[[0-9a-fA-F:]+\\])$" $host -}}
addresses: [{{ trimAll "[]" $host | quote }}]
{{- else if and (not (include "atelier.ownPostgres" .)) (semverCompare ">=1.22.0-0" .Capabilities.KubeVersion.Version) -}}
port: {{ regexFind ":[0-9]+$" $server | trimPrefix ":" | default (int $egress.databasePort) }}
{{- end -}}
{{- end }}
