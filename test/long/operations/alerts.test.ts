import { execFileSync } from 'node:child_process'
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { needs } from '../../fixtures/needs.ts'

const files = join(import.meta.dirname, '..', '..', '..', 'prometheus')
const promtool = (...args: string[]) => execFileSync('/usr/bin/promtool', args, { stdio: 'pipe' })

t.test('promtool accepts the configuration and the alerts', needs('prometheus'), async (t) => {
  const directory = t.testdir({ token: 'a-token-for-prometheus' })
  copyFileSync(join(files, 'alerts.yml'), join(directory, 'alerts.yml'))
  const config = readFileSync(join(files, 'prometheus.yml'), 'utf8')
  const file = join(directory, 'prometheus.yml')
  writeFileSync(file, config.replaceAll('/etc/prometheus/atelier-token', join(directory, 'token')))
  t.match(String(promtool('check', 'config', file)), /SUCCESS: .* is valid/)
})

interface Case {
  readonly alert: string
  /** Values of one minute after the other. */
  readonly series: Readonly<Record<string, string>>
  /** After how many minutes the alert does not fire, and after how many it does. */
  readonly quiet: number
  readonly fires: number
  /** What the alert is about. The default is the node a. */
  readonly about?: string
}

const CASES: readonly Case[] = [
  {
    alert: 'AtelierSessionsDoNotStart',
    series: {
      'atelier_session_start_failures_total{node="a",reason="timeout"}': '0x20 1+1x40',
      'atelier_session_start_duration_seconds_count{node="a",ide="vscode"}': '0+1x60',
    },
    quiet: 20,
    fires: 50,
  },
  {
    alert: 'AtelierStartsAreSlow',
    series: {
      'atelier_session_start_duration_seconds_bucket{node="a",le="60"}': '0+1x60 60x60',
      'atelier_session_start_duration_seconds_bucket{node="a",le="120"}': '0+1x120',
      'atelier_session_start_duration_seconds_bucket{node="a",le="+Inf"}': '0+1x120',
    },
    quiet: 50,
    fires: 110,
  },
  {
    alert: 'AtelierNodeLost',
    series: {
      'atelier_node_lost{node="a",member="a"}': '0x40',
      'atelier_node_lost{node="a",member="b"}': '0x10 1x30',
      'atelier_node_lost{node="c",member="b"}': '0x12 1x28',
    },
    quiet: 9,
    fires: 30,
    about: '{member="b"}',
  },
  ...Object.entries({
    AtelierNodeOffline: 'atelier_node_offline',
    AtelierSessionsLost: 'atelier_lost_sessions',
    AtelierNodeUnhealthy: 'atelier_node_unhealthy',
    AtelierNodeDemoted: 'atelier_node_demoted',
  }).map(([alert, metric]) => ({
    alert,
    series: { [`${metric}{node="a",member="b"}`]: '0x10 1x50' },
    quiet: 11,
    fires: 45,
    about: '{member="b"}',
  })),
  {
    alert: 'AtelierNodesApart',
    series: { 'atelier_unreachable_nodes{node="a",member="b"}': '_x10 1x10' },
    quiet: 10,
    fires: 15,
    about: '{node="a",member="b"}',
  },
  {
    alert: 'AtelierListenerDeaf',
    series: { 'atelier_hints_silence_seconds{node="a"}': '5x10 60+60x10' },
    quiet: 10,
    fires: 15,
  },
  {
    alert: 'AtelierDatabaseAway',
    series: { 'atelier_database_lease_held_seconds{node="a"}': '60+60x10 0x10' },
    quiet: 10,
    fires: 15,
  },
  {
    alert: 'AtelierDatabaseRefusesWrites',
    series: {
      'atelier_database_refuses_writes{job="atelier",node="a",reason="disk-full"}': '0x10 1x10',
    },
    quiet: 10,
    fires: 15,
    about: '{job="atelier"}',
  },
  {
    alert: 'AtelierClockWrong',
    series: { 'atelier_clock_ahead_seconds{node="a"}': '0.1x10 -45x10' },
    quiet: 10,
    fires: 15,
  },
  {
    alert: 'AtelierLauncherPluginDown',
    series: { 'atelier_launcher_cluster_up{node="a",cluster="Slurm"}': '1x10 0x10' },
    quiet: 10,
    fires: 15,
    about: '{node="a",cluster="Slurm"}',
  },
  {
    alert: 'AtelierEventLoopBlocked',
    series: { 'nodejs_eventloop_lag_p99_seconds{job="atelier",node="a"}': '0.02x10 2x20' },
    quiet: 13,
    fires: 20,
    about: '{job="atelier",node="a"}',
  },
  {
    alert: 'AtelierCertificateExpires',
    // The certificate expires 15 days after the start of the series.
    series: {
      'atelier_certificate_expiry_timestamp_seconds{node="a",certificate="server"}': '1296000x1600',
    },
    quiet: 1400,
    fires: 1500,
  },
  {
    alert: 'AtelierNoNodeScraped',
    series: { 'atelier_build_info{job="atelier",node="a"}': '1x10 stale' },
    quiet: 10,
    fires: 20,
    about: '{job="atelier"}',
  },
  {
    alert: 'AtelierPasswordsTried',
    series: {
      'atelier_wrong_secrets_total{job="atelier",node="a",kind="sign-in"}': '0x10 0+10x20',
      'atelier_wrong_secrets_total{job="atelier",node="b",kind="token"}': '0x10 0+10x20',
    },
    quiet: 10,
    fires: 25,
    about: '{job="atelier"}',
  },
  {
    alert: 'AtelierMailDelayed',
    series: {
      'atelier_mail_delay_seconds{job="atelier",node="a"}': '0+60x70',
      'atelier_mail_delay_seconds{job="atelier",node="b"}': '0+60x70',
    },
    quiet: 55,
    fires: 65,
    about: '{job="atelier"}',
  },
]

t.test('each alert fires for its problem, and not too early', needs('prometheus'), async (t) => {
  const directory = t.testdir()
  copyFileSync(join(files, 'alerts.yml'), join(directory, 'alerts.yml'))
  for (const { alert, series, quiet, fires, about = '{node="a"}' } of CASES) {
    // An expression is shorter than exp_alerts, which would need a copy of every alert text.
    const firing = `count by (node, member, cluster, job) (ALERTS{alertname="${alert}",alertstate="firing"})`
    const expectation = (minutes: number, samples: readonly object[]) => ({
      expr: firing,
      eval_time: `${minutes}m`,
      exp_samples: samples,
    })
    const test = {
      rule_files: ['alerts.yml'],
      evaluation_interval: '1m',
      tests: [
        {
          interval: '1m',
          input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
          promql_expr_test: [
            expectation(quiet, []),
            expectation(fires, [{ labels: about, value: 1 }]),
          ],
        },
      ],
    }
    const file = join(directory, `${alert}.yml`)
    // JSON is valid YAML.
    writeFileSync(file, JSON.stringify(test))
    t.doesNotThrow(() => promtool('test', 'rules', file), alert)
  }
})
