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
  # Sessions outlive the release.
  annotations: { helm.sh/resource-policy: keep }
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
      {{- with $database.ports }}
      ports:
        {{- $from := 1 }}
        {{- range append . 65536 }}
        {{- if gt (int .) (int $from) }}
        - { protocol: TCP, port: {{ $from }}, endPort: {{ sub . 1 }} }
        {{- end }}
        {{- $from = add . 1 }}
        {{- end }}
        - { protocol: UDP }
      {{- end }}
    {{- with $egress.allowed }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
{{- /*
How the policy closes the servers of an external database: by `addresses` if the chart knows them, else by their `ports` on all
addresses, in ascending order. Kubernetes before 1.22 has no ranges of ports.
*/}}
{{- define "atelier.closedDatabase" -}}
{{- $egress := .Values.networkPolicy.sessionEgress -}}
{{- $url := .Values.externalDatabase.url -}}
{{- $hosts := list -}}
{{- $ports := list -}}
{{- /* Not urlParse, whose error would show the password. */}}
{{- range regexReplaceAll "^[a-z]+://(?:[^/?]*@)?([^/?]*).*$" $url "${1}" | splitList "," -}}
{{- $hosts = append $hosts (regexReplaceAll ":[0-9]*$" . "" | trimAll "[]") -}}
{{- $ports = append $ports (regexFind ":[0-9]+$" . | trimPrefix ":") -}}
{{- end -}}
{{- $query := regexFind "\\?.*$" $url | replace "%2C" "," | replace "%3A" ":" -}}
{{- with regexFind "[?&]host=[^&]+" $query }}{{ $hosts = substr 6 -1 . | splitList "," }}{{ end -}}
{{- with regexFind "[?&]port=[^&]+" $query }}{{ $ports = substr 6 -1 . | splitList "," }}{{ end -}}
{{- $addresses := list -}}
{{- $closed := list -}}
{{- range $at, $host := $hosts -}}
{{- if regexMatch "^([0-9.]+|[0-9a-fA-F]*:[0-9a-fA-F:]*)$" $host -}}
{{- $addresses = append $addresses $host -}}
{{- else -}}
{{- $port := index $ports (min $at (sub (len $ports) 1)) | default $egress.databasePort -}}
{{- /* Padded, because Helm sorts only text. */}}
{{- $closed = append $closed (printf "%5d" (int $port)) -}}
{{- end -}}
{{- end -}}
addresses: {{ $egress.databaseAddresses | default $addresses | toJson }}
{{- if and (not $egress.databaseAddresses) (not (include "atelier.ownPostgres" .)) (semverCompare ">=1.22.0-0" .Capabilities.KubeVersion.Version) }}
ports: [{{ sortAlpha $closed | join "," }}]
{{- end -}}
{{- end }}
