import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { ALL_METRICS } from '../../../src/monitoring/metrics/all-metrics.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { startOnEach, untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { builtVersion } from '../../fixtures/hosts/built-package.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { startPrometheus } from '../../fixtures/prometheus.ts'
import { until } from '../../fixtures/until.ts'

const TOKEN = 'a-token-for-prometheus'
const files = join(import.meta.dirname, '../../../prometheus')
/** The default metrics of the process and of Node.js. */
const USUAL = /^(process|nodejs)_/

async function statusOf(url: string, token?: string): Promise<number> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
  return (await fetch(url, { headers })).status
}

t.test(
  'Prometheus discovers all nodes through any of them and raises an alert while one is lost',
  async (t) => {
    const settings = {
      metrics: { token: TOKEN },
      cluster: { lease_seconds: 5 },
      ides: { directory: await placePlainIde(await dataDirectory(t)) },
    }
    const cluster = await startTestCluster(t, { nodes: 2, settings })
    const [one, two] = cluster.nodes
    if (one === undefined || two === undefined) throw new Error('expected two nodes')
    const user = await cluster.signIn(one)
    await untilAllSeeAll(user, cluster)
    const sessions = await startOnEach(user, cluster)
    const prometheus = await startPrometheus(t, { nodes: [one.address, two.address], token: TOKEN })
    const valueOf = async (expression: string) => (await prometheus.query(expression))[0]?.value
    const isUp = async () => (await prometheus.query('up == 1')).map(({ metric }) => metric['node'])

    await until(async () => (await isUp()).length === 2, 180_000, 'both nodes are scraped')
    t.strictSame(new Set(await isUp()), new Set(['node-1', 'node-2']))
    await until(async () => (await valueOf('sum(atelier_sessions{state="Active"})')) === 2)
    const started = 'sum(atelier_session_start_duration_seconds_count{ide="jupyterlab"})'
    t.equal(await valueOf(started), 2, 'each start is counted by one node')
    t.equal(await valueOf(`count(atelier_build_info{version="${builtVersion()}"})`), 2)
    t.notOk((await prometheus.firing()).includes('AtelierNodeLost'))

    await t.test('a node exports every metric of the dashboard and the alerts', async (t) => {
      const headers = { authorization: `Bearer ${TOKEN}` }
      const text = await (await fetch(`${one.address}/metrics`, { headers })).text()
      const told = new Set([...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name ?? ''))
      for (const file of ['dashboard.json', 'alerts.yml']) {
        const used = (await readFile(join(files, file), 'utf8')).matchAll(
          /\b(?:atelier|process|nodejs)_[a-z0-9_]+/g,
        )
        const names = new Set([...used].map(([name]) => name))
        t.ok(names.size > 10, `${file} names ${names.size} metrics`)
        const unknown = [...names].filter(
          (name) => !told.has(name) && !told.has(name.replace(/_(bucket|sum|count)$/, '')),
        )
        t.strictSame(unknown, [], `every metric in ${file} exists`)
      }
      const own = [...told].filter((name) => !USUAL.test(name)).sort()
      t.strictSame(
        own,
        ALL_METRICS.map(({ name }) => name).sort(),
        'atelier metrics list contains every exported metric',
      )
      for (const { id } of sessions) t.notMatch(text, id)
    })

    await two.kill()
    await until(async () => (await prometheus.firing()).includes('AtelierNodeLost'))
    await until(async () => (await isUp()).length === 1, 180_000, 'the other node is still scraped')
    await two.start()
    await until(async () => !(await prometheus.firing()).includes('AtelierNodeLost'))
    await until(
      async () => (await isUp()).length === 2,
      180_000,
      'the restarted node is scraped again',
    )

    await t.test(
      'metrics require the token, unless a separate address is configured for them',
      async (t) => {
        const apart = await cluster.add('apart', {
          metrics: { token: undefined, host: '127.0.0.2', port: 0 },
        })
        await apart.revive()
        const { address } = one
        for (const path of ['/metrics', '/cluster/targets']) {
          t.equal(await statusOf(address + path), 401, `${path} without a token`)
          t.equal(await statusOf(address + path, `${TOKEN}x`), 401, `${path} with another token`)
          t.equal(await statusOf(address + path, TOKEN), 200, `${path} with the token`)
          t.equal(await statusOf(apart.address + path), 404, 'the main port serves no metrics')
        }
        const headers = { authorization: `Bearer ${TOKEN}` }
        interface Target {
          readonly targets: readonly [string]
          readonly labels: { readonly node: string }
        }
        const targetOf = async (node: string) => {
          const answer = await fetch(`${address}/cluster/targets`, { headers })
          const targets = (await answer.json()) as readonly Target[]
          return targets.find(({ labels }) => labels.node === node)?.targets[0]
        }
        t.equal(await targetOf('node-1'), address.replace('http://', ''))
        const own = `http://${await until(() => targetOf('apart'))}`
        t.match(own, /^http:\/\/127\.0\.0\.2:\d+$/)
        t.equal(
          await statusOf(`${own}/metrics`),
          200,
          'the separate address serves metrics without a token',
        )
        t.equal(await statusOf(`${own}/api/v1/me`), 404, 'it serves nothing else')
      },
    )
  },
)
