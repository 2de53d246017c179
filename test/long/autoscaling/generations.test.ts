// The test is the autoscaler. It replaces a server ten times, with new names and two addresses, while a user works.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { JobScripts, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startPrometheus } from '../../fixtures/prometheus.ts'
import { ideState, untilIdeState } from '../../fixtures/sessions/plain-ide.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { cloud, METRICS_TOKEN } from './servers.ts'

const GENERATIONS = 10

const { directory, fixed, user, cli, create, destroy, listNodes, fenced } = await cloud(t)
const prometheus = await startPrometheus(t, {
  nodes: [fixed.address, fixed.address],
  token: METRICS_TOKEN,
  // The usual minutes as seconds would be shorter than a scrape of a busy node.
  secondsPerMinute: 10,
})
const metric = async (expression: string) => (await prometheus.query(expression))[0]?.value
const scripts = await JobScripts.in(directory)
const ran = join(scripts.directory, 'ran')
const script = await scripts.write('count.sh', `echo "$1" >>${ran}; echo "output of $1"`)

/** Submits as clients should: again with the same key, if a busy server responds with 503. */
async function submitPatiently(number: string): Promise<JobJson> {
  const response = await until(async () => {
    const attempt = await user.fetch('/api/v1/jobs', {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': `job-${number}` },
      body: JSON.stringify({ script, args: [number] }),
    })
    return attempt.status !== 503 && attempt
  })
  if (!response.ok) throw new Error(`POST jobs: ${response.status} ${await response.text()}`)
  return (await response.json()) as JobJson
}

await t.test('the metrics show that there is no room, and that work has found none', async (t) => {
  for (let count = 0; count < 3; count++) await user.start('jupyterlab')
  t.match(await user.request('POST', '/api/v1/sessions', { ide: 'jupyterlab' }), {
    body: { error: { code: 'LIMIT_REACHED' } },
  })
  await until(async () => (await metric('max(atelier_room_sessions)')) === 0)
  await until(async () => (await metric('sum(atelier_room_refusals_total{reason="full"})')) === 1)
})

await t.test('a user works while servers come and go', async (t) => {
  let server = await create('worker-0', 1)
  const sessions = [await user.start('jupyterlab'), await user.start('jupyterlab')]
  const jobs: { id: string; node: string }[] = []
  const alerts = new Set<string>()
  const working = new AbortController()
  const work = (async () => {
    while (!working.signal.aborted) {
      jobs.push(await submitPatiently(String(jobs.length)))
      for (const alert of await prometheus.firing()) alerts.add(alert)
      await delay(2000)
    }
  })()

  for (let generation = 1; generation <= GENERATIONS; generation++) {
    await t.test(`generation ${generation} takes over the sessions`, async (t) => {
      const next = await create(`worker-${generation}`, 1 + (generation % 2))
      await until(async () => (await metric('max(atelier_room_empty_nodes)')) === 1)
      // Jobs end first, because a deadline would stop them.
      await cli.json('node', 'retire', server.name, '--no-wait')
      await until(
        async () => (await listNodes()).find(({ name }) => name === server.name)?.jobs === 0,
      )
      const { stdout } = await cli.run('node', 'retire', server.name, '--deadline', 'now')
      t.match(stdout, `${server.name}  retired  0 sessions`)
      if (generation % 2 === 0) await server.stop()
      await destroy(server)
      server = next
      for (const session of sessions) {
        await until(async () => (await user.session(session.id)).node === next.name)
        await untilIdeState(user, session)
      }
    })
  }
  working.abort()
  await work

  await t.test('no work is lost', async (t) => {
    for (const [index, { id }] of jobs.entries()) {
      await untilJob(user, id, { state: 'Finished', exitCode: 0 }, WAIT_LIMIT_MS)
      const output = await (await user.fetch(`/api/v1/jobs/${id}/output`)).text()
      if (output !== `output of ${index}\n`) t.fail(`the job ${index} has the output ${output}`)
    }
    const numbers = (await readFile(ran, 'utf8')).trim().split('\n').map(Number)
    t.strictSame(
      numbers.toSorted((a, b) => a - b),
      [...jobs.keys()],
      'each job ran once',
    )
    t.ok(new Set(jobs.map(({ node }) => node)).size > GENERATIONS / 2, 'the workers have run jobs')
    for (const session of sessions) t.ok(await ideState(user, session))
  })

  await t.test('nothing of the old nodes remains, and no alert has fired', async (t) => {
    await until(async () => (await listNodes()).length === 2)
    const old = `worker-[0-${GENERATIONS - 1}]`
    await until(
      async () => (await prometheus.query(`{member=~"${old}"} or {node=~"${old}"}`)).length === 0,
    )
    t.strictSame([...alerts, ...(await prometheus.firing())], [])
    t.equal(await fenced(), '')
  })
})
