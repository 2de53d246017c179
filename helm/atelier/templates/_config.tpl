{{- /* The configuration file of Atelier. The values of the user win. */}}
{{- define "atelier.config" -}}
{{- $method := dig "auth" "method" "link" .Values.config -}}
{{- $own := dict
  "server" (dict
    "host" "0.0.0.0"
    "port" 8787
    "stop_delay_seconds" 5
    "trusted_proxies" (list "127.0.0.0/8" "::1" "10.0.0.0/8" "100.64.0.0/10" "172.16.0.0/12" "192.168.0.0/16" "fc00::/7"))
  "data" (dict "directory" "/var/lib/atelier")
  "database" (dict "url_file" "/etc/atelier/secrets/database-url")
  "cluster" (dict "enabled" true "key_file" "/etc/atelier/secrets/cluster.key")
  "jobs" (dict "directory" "/var/lib/atelier-jobs/output" "shared" (ne .Values.jobOutput.sharedClaim ""))
  "ides" (dict "install" false "in_images" .Values.sessionPods.ides)
  "metrics" (dict "host" "0.0.0.0" "port" 9464)
  "launcher" (dict
    "default_cluster" "Kubernetes"
    "clusters" (dict "Kubernetes" (dict
      "type" "kubernetes"
      "config_file" "/etc/atelier/kubernetes.toml")))
-}}
{{- with include "atelier.publicUrl" . -}}
{{- $_ := set $own "routing" (dict "public_url" .) -}}
{{- end -}}
{{- if eq $method "link" -}}
{{- $_ := set $own.launcher "user" "atelier" -}}
{{- end -}}
{{- if has $method (list "openid" "saml") -}}
{{- $_ := set $own "auth" (dict "openid_accounts" (list "shared") "openid_accounts_directory" "/var/lib/extrausers") -}}
{{- if ne (include "atelier.userId" . | int) 1000 -}}{{- $_ := set $own.auth "openid_shared_uid" (include "atelier.userId" . | int) -}}{{- end -}}
{{- end -}}
{{- $all := mergeOverwrite $own (deepCopy .Values.config) -}}
{{- $_ := include "atelier.takeSecrets" $all -}}
{{- include "atelier.toml" (dict "content" $all "byGroup" "limits" "ordered" (list "credentials" "profiles" "apps") "values" .Values) -}}
{{- end }}

{{- /*
The configuration file of the Kubernetes plugin. A list of the user replaces that of the chart, and a list for a group or a user
replaces that of "*". So the homes and the pull secrets are added to every table that has such a list.
*/}}
{{- define "atelier.pluginConfig" -}}
{{- $own := dict
  "namespace" (include "atelier.sessionNamespace" .)
  "programs" (dict "image" (include "atelier.image" .))
  "pods" (dict "*" (dict "images" (include "atelier.sessionImages" . | fromJsonArray)))
-}}
{{- $volume := dict -}}
{{- if .Values.homes.perUser -}}
{{- $volume = include "atelier.homeVolume" . | fromYaml -}}
{{- $_ := set (get $own.pods "*") "home_volume" (deepCopy $volume) -}}
{{- end -}}
{{- $all := mergeOverwrite $own (deepCopy .Values.sessionPods.plugin) -}}
{{- /* Without a limit, one pod could make the kernel kill the programs of others. A small request keeps pods schedulable. */ -}}
{{- $everybody := get $all.pods "*" -}}
{{- $needsMemory := not (or $everybody.default_memory_mib $everybody.max_memory_mib) -}}
{{- if $needsMemory -}}
{{- if not (regexMatch "memory_(mib|request_ratio)" (toJson (list $all.pods .Values.config))) -}}
{{- $_ := set $everybody "memory_request_ratio" 0.25 -}}
{{- end -}}
{{- $_ := set $everybody "default_memory_mib" 4096 -}}
{{- end -}}
{{- $home := include "atelier.homeMount" . | fromYaml -}}
{{- range $name, $table := $all.pods -}}
{{- if and $needsMemory $table.max_memory_mib (not $table.default_memory_mib) -}}
{{- $_ := set $table "default_memory_mib" $table.max_memory_mib -}}
{{- end -}}
{{- if and $.Values.imagePullSecrets (or (eq $name "*") (hasKey $table "pull_secrets")) -}}
{{- $_ := set $table "pull_secrets" (concat $.Values.imagePullSecrets ($table.pull_secrets | default list) | uniq) -}}
{{- end -}}
{{- if and $table.home_volume $volume -}}
{{- $_ := set $table "home_volume" (mergeOverwrite (deepCopy $volume) $table.home_volume) -}}
{{- end -}}
{{- if and $home (or (eq $name "*") (hasKey $table "mounts")) -}}
{{- $mounts := $table.mounts | default list -}}
{{- $hasHome := false -}}
{{- range $mounts -}}
{{- if has (clean (toString .path)) (list "/home" "/home/{user}" (printf "/home/%s" $name)) -}}{{- $hasHome = true -}}{{- end -}}
{{- end -}}
{{- if not $hasHome -}}{{- $_ := set $table "mounts" (prepend $mounts $home) -}}{{- end -}}
{{- end -}}
{{- end -}}
{{- include "atelier.toml" (dict "content" $all "byGroup" "pods" "ordered" (list "queues" "gpu_types") "values" .Values) -}}
{{- end }}

{{- /* The mount with which a session sees only the home of its user; empty without homes. */}}
{{- define "atelier.homeMount" -}}
{{- with include "atelier.homesClaim" . -}}
{{- toYaml (dict "path" "/home/{user}" "claim" . "sub_path" "{user}" "create_home" true) -}}
{{- end -}}
{{- end }}

{{- /* The volume that each user gets. */}}
{{- define "atelier.homeVolume" -}}
{{- $homes := .Values.homes -}}
{{- if or $homes.existingClaim (not $homes.size) -}}
{{- fail "homes.perUser creates a claim for each user. Set homes.size, and leave homes.existingClaim empty." -}}
{{- end -}}
size: {{ $homes.size }}
storage_class: {{ quote $homes.storageClass }}
access_mode: {{ has "ReadWriteMany" $homes.accessModes | ternary "ReadWriteMany" "ReadWriteOnce" }}
{{- end }}

{{- /* Replaces the secret keys of a configuration with keys that name files. Returns the contents of these files as JSON. */}}
{{- define "atelier.takeSecrets" -}}
{{- $places := list (list "auth" .auth "proxied_secret") (list "metrics" .metrics "token") (list "mail" .mail "password") -}}
{{- range $name, $table := .credentials -}}
{{- $places = append $places (list (printf "credentials.%s" $name) $table "client_secret") -}}
{{- end -}}
{{- $files := dict -}}
{{- range $places -}}
{{- $table := index . 1 | default dict -}}
{{- $key := index . 2 -}}
{{- $file := printf "%s.%s" (index . 0) $key -}}
{{- if hasKey $table $key -}}
{{- if hasKey $table (printf "%s_file" $key) -}}{{- fail (printf "Set only one of config.%s and config.%s_file." $file $file) -}}{{- end -}}
{{- $_ := set $files $file (get $table $key) -}}
{{- $_ = set (unset $table $key) (printf "%s_file" $key) (printf "/etc/atelier/secrets/%s" $file) -}}
{{- end -}}
{{- end -}}
{{- toJson $files -}}
{{- end }}

{{- /*
Writes `content` as TOML. The order of tables matters, but Helm sorts them by name. So tables move to the end of the file: those
of `byGroup` as groupOrder lists them, and those of each name in `ordered` as the value `order` does.
*/}}
{{- define "atelier.toml" -}}
{{- $orders := dict .byGroup .values.groupOrder -}}
{{- range $parent := .ordered -}}
{{- $names := get $.content $parent | default dict | keys | sortAlpha -}}
{{- $first := get ($.values.order | default dict) $parent | default list -}}
{{- range $first -}}
{{- if not (has . $names) -}}{{- fail (printf "order.%s names %s, but there is no such table." $parent .) -}}{{- end -}}
{{- end -}}
{{- $_ := set $orders $parent (concat $first $names) -}}
{{- end -}}
{{- $last := list -}}
{{- range $parent, $order := $orders -}}
{{- $tables := get $.content $parent | default dict -}}
{{- range $order -}}
{{- if hasKey $tables . -}}
{{- $text := toToml (dict $parent (pick $tables .)) -}}
{{- $last = append $last (trimPrefix (printf "[%s]\n" $parent) $text) -}}
{{- $_ := unset $tables . -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- prepend $last (toToml .content) | join "\n" -}}
{{- end }}

{{- /* The kinds of tables whose default follows from the alphabet, because the value `order` does not list them. */}}
{{- define "atelier.unorderedDefaults" -}}
{{- $kinds := list -}}
{{- range .Values.config.credentials -}}{{- $kinds = append $kinds .kind -}}{{- end -}}
{{- $hasChoice := dict
  "credentials" (gt (len $kinds) (len (uniq $kinds)))
  "profiles" (and (gt (len (.Values.config.profiles | default dict)) 1) (not (dig "limits" "*" "profiles" "" .Values.config)))
  "queues" (gt (len (.Values.sessionPods.plugin.queues | default dict)) 1)
-}}
{{- $found := list -}}
{{- range $name, $has := $hasChoice -}}
{{- if and $has (not (get ($.Values.order | default dict) $name)) -}}{{- $found = append $found (printf "order.%s" $name) -}}{{- end -}}
{{- end -}}
{{- join ", " $found -}}
{{- end }}

{{- /* The groups that set the same key as another group, but have no place in groupOrder. */}}
{{- define "atelier.unorderedGroups" -}}
{{- $found := list -}}
{{- range $tables := list (.Values.config.limits | default dict) (.Values.sessionPods.plugin.pods | default dict) -}}
{{- $owners := dict -}}
{{- range $name, $table := $tables -}}
{{- if and (hasPrefix "@" $name) (not (has $name $.Values.groupOrder)) -}}
{{- $keys := omit $table "mounts" | keys -}}
{{- range $table.mounts -}}{{- $keys = append $keys .path -}}{{- end -}}
{{- range $keys -}}
{{- with get $owners . -}}{{- $found = concat $found (list . $name) -}}{{- end -}}
{{- $_ := set $owners . $name -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $found | uniq | sortAlpha | join ", " -}}
{{- end }}
