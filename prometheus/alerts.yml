# Alerts for Atelier. Each one names the node, member, Launcher cluster or scrape job that it is about, and says what to do.
# The thresholds suit a cluster in daily use. Adapt them to what is normal for yours.
groups:
  - name: atelier
    rules:
      - alert: AtelierSessionsDoNotStart
        expr: |
          sum by (node) (increase(atelier_session_start_failures_total[15m]))
            / (sum by (node) (increase(atelier_session_start_failures_total[15m])) + sum by (node) (increase(atelier_session_start_duration_seconds_count[15m])))
            > 0.1
          and sum by (node) (increase(atelier_session_start_failures_total[15m])) > 2
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the sessions on {{ $labels.node }} do not start'
          description: >-
            Open sessions keep running. On the page History, read the reasons and last log lines of the newest sessions in state Failed.
            If other nodes are fine, drain this one: atelier node drain {{ $labels.node }}.

      - alert: AtelierStartsAreSlow
        expr: |
          histogram_quantile(0.9, sum by (node, le) (rate(atelier_session_start_duration_seconds_bucket[30m]))) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: One in ten sessions on {{ $labels.node }} takes more than {{ $value | humanizeDuration }} to start
          description: >-
            A few seconds are normal. Check the load and memory of the server, and how long ls takes in a shared home. Against high load,
            add a node.

      - alert: AtelierStartHangs
        expr: max by (node) (atelier_session_oldest_start_seconds) > 300
        labels: { severity: warning }
        annotations:
          summary: A session on {{ $labels.node }} has been starting for {{ $value | humanizeDuration }}
          description: >-
            It waits for the Launcher, or its job waits for free resources. Read the session's message on the page Sessions, and on the server
            run: systemctl status atelier-launcher.

      - alert: AtelierNodeLost
        expr: max by (member) (atelier_node_lost) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The node {{ $labels.member }} does not respond
          description: >-
            Sessions on other nodes keep running. Start the server again: sessions that still run there continue. If the server is gone for
            good, remove it, which starts its sessions on other nodes: atelier node remove {{ $labels.member }}.

      - alert: AtelierNodeOffline
        expr: max by (member) (atelier_node_offline) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The node {{ $labels.member }} has shut down and not returned
          description: >-
            Check that its server boots, and run there: systemctl status atelier. If the server is gone for good, remove it:
            atelier node remove {{ $labels.member }}.

      - alert: AtelierSessionsLost
        expr: max by (member) (atelier_lost_sessions) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Users cannot reach their sessions on {{ $labels.member }}
          description: >-
            The sessions wait for their node, because they may still compute. Start the node, or repair its network. If its server is off,
            start them on other nodes: atelier node declare-dead {{ $labels.member }}.

      - alert: AtelierNodeUnhealthy
        expr: max by (member, reason) (atelier_node_unhealthy) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The node {{ $labels.member }} takes no new work. {{ $labels.reason }}'
          description: >-
            Its running sessions stay reachable. For the fix, run on that server: atelier doctor. The node takes work again seconds after
            the repair.

      - alert: AtelierNodeDemoted
        expr: max by (member) (atelier_node_demoted) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Sessions fail to start on {{ $labels.member }}, and start on other nodes
          description: >-
            The page History has the reasons of the failed runs. After the repair, run on that server: atelier doctor --user NAME. The first
            session that starts there ends the demotion.

      - alert: AtelierNodesApart
        expr: max by (node, member) (atelier_unreachable_nodes) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} cannot connect to {{ $labels.member }}'
          description: >-
            Both nodes run, and a third node forwards their requests to each other. Check the network and the firewalls between the two
            servers: each must reach the URL of the other one, which atelier node list --json prints.

      - alert: AtelierNodeNotScraped
        expr: up{job="atelier"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Prometheus cannot read the metrics of {{ $labels.node }}
          description: >-
            If browsers reach the node, read the error on the page Targets of Prometheus. 401 means a wrong token (metrics.token), a timeout
            means a firewall in front of metrics.port.

      - alert: AtelierNoNodeScraped
        expr: absent(atelier_build_info{job="atelier"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Prometheus cannot read any node of the job {{ $labels.job }}
          description: >-
            All nodes are down, or Prometheus does not find them. See the page Service Discovery of Prometheus, and request /cluster/targets
            from a node with the token.

      - alert: AtelierDatabaseAway
        expr: max by (node) (atelier_database_lease_held_seconds) == 0 unless max by (node) (atelier_database_refuses_writes) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.node }} cannot reach the database'
          description: >-
            Open sessions keep running, but users cannot sign in or start sessions. Check that Postgres runs, accepts connections and has
            free disk space. The nodes recover without a restart.

      - alert: AtelierDatabaseRefusesWrites
        expr: max by (job, reason) (atelier_database_refuses_writes) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The database of {{ $labels.job }} refuses writes: {{ $labels.reason }}'
          description: >-
            Open sessions keep running, but nothing starts. disk-full means the disk of the Postgres server, not that of a node. Hosted
            databases become read-only when their disk is full. The nodes recover without a restart.

      - alert: AtelierClockWrong
        expr: abs(atelier_clock_ahead_seconds) > 5
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The clock of {{ $labels.node }} is wrong'
          description: >-
            It differs from the database's clock by {{ $value | humanizeDuration }}. Synchronize both clocks (timedatectl set-ntp true). If
            the difference exceeds 30 s, the node runs but cannot start again.

      - alert: AtelierDatabaseBusy
        expr: min_over_time(atelier_database_waiting_statements[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Statements of {{ $labels.node }} wait for a connection to the database
          description: >-
            The database responds slowly. Check its processors and disks, and find long statements in pg_stat_activity.

      - alert: AtelierListenerDeaf
        expr: max by (node) (atelier_hints_silence_seconds) > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} gets no notifications from the database'
          description: >-
            The node learns late what other nodes change. A pooler in transaction mode, such as pgbouncer, causes this. Set database.url to
            Postgres itself, or to a pool in session mode. Otherwise restart the node; sessions keep running.

      - alert: AtelierLauncherDown
        expr: min by (node) (atelier_launcher_up) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The Launcher of {{ $labels.node }} does not respond
          description: >-
            No session starts there; open sessions keep running. On that server run: systemctl status atelier-launcher, then
            journalctl -u atelier-launcher.

      - alert: AtelierLauncherPluginDown
        expr: min by (node, cluster) (atelier_launcher_cluster_up) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The Launcher cluster {{ $labels.cluster }} of {{ $labels.node }} accepts no jobs
          description: >-
            Its plugin does not respond, or the system behind it (Slurm, Kubernetes) does not. The log has the plugin's message:
            journalctl -u atelier-launcher.

      - alert: AtelierEventLoopBlocked
        expr: nodejs_eventloop_lag_p99_seconds{job="atelier"} > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} responds with delays of {{ $value | humanizeDuration }}'
          description: >-
            The delay affects all users of this node. The server has too few processors for its load. Limit sessions with resource profiles,
            or drain the node (atelier node drain {{ $labels.node }}) and add another one.

      - alert: AtelierTaskLate
        expr: atelier_task_late_seconds > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The task {{ $labels.task }} of {{ $labels.node }} is {{ $value | humanizeDuration }} late
          description: >-
            The log of the node has the reason: journalctl -u atelier | grep '"task":"{{ $labels.task }}"'.

      - alert: AtelierDiskFull
        expr: atelier_disk_free_bytes / atelier_disk_size_bytes < 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Only {{ $value | humanizePercentage }} of the disk with {{ $labels.folder }} is free on {{ $labels.node }}
          description: >-
            On a full disk no session starts and job output is lost. For job-output, lower jobs.output_days. For data, check the logs and
            jobs in data.directory.

      - alert: AtelierCertificateExpires
        expr: atelier_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate ({{ $labels.certificate }}) of {{ $labels.node }} expires in {{ $value | humanizeDuration }}
          description: >-
            Replace the file. For browsers (server) it is server.certificate_file, which the node reloads automatically. For other nodes
            (peer) it is peer.certificate_file: restart the node afterwards. Other nodes refuse a node with an expired certificate.

      - alert: AtelierGossipRejected
        expr: sum by (node, reason) (increase(atelier_gossip_rejected_datagrams_total[10m])) > 10
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} rejects gossip datagrams: {{ $labels.reason }}'
          description: >-
            unknown-key: another node has a different cluster key or gossip key. wrong-time: a clock is wrong, so synchronize it with NTP.
            bad-seal: another cluster uses the same key, or datagrams were damaged or forged.

      - alert: AtelierPasswordsTried
        expr: sum by (job) (increase(atelier_wrong_secrets_total[10m])) > 100
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanize }} failed sign-ins or invalid tokens within ten minutes ({{ $labels.job }})'
          description: >-
            An attacker may be guessing passwords, or a program uses an old token. The logs of the nodes contain the addresses:
            journalctl -u atelier | grep -E 'sign-in failed|invalid API token'.

      - alert: AtelierMailDelayed
        expr: max by (job) (atelier_mail_delay_seconds) > 3600
        labels: { severity: warning }
        annotations:
          summary: 'A mail has been waiting for {{ $value | humanizeDuration }} ({{ $labels.job }})'
          description: >-
            The mail server may be down, or may refuse the nodes or the sender. Mails expire after five days. This shows the reason:
            atelier doctor --only mail-queue.
