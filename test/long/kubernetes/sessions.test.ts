import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { until } from '../../fixtures/until.ts'
import { startPodCluster } from '../../fixtures/kubernetes/pod-cluster.ts'
import { keepsOutput } from '../notebooks/kept-output.ts'
import { secretsIn, textsOf } from './session-secrets.ts'

/** How long JupyterLab may take to start in a pod on a busy machine, in ms. */
const START_LIMIT = 300_000
const MINUTE = 60_000
/**
 * How long the API server is away, in ms. It is longer than all time limits that an outage can reach: 15 s until a silent
 * agent or node counts as lost, and 10 s for an answer of the API.
 */
const OUTAGE = 2 * MINUTE

t.test('a session in a pod', async (t) => {
  const { cluster, one, user: there, namespace, scripts } = await startPodCluster(t)
  const { kubectl, kubernetes, relay } = namespace
  const user = there.at(one.address)
  const session = await user.start('jupyterlab', 'Starting', { cluster: 'pods', node: 'node-1' })
  await until(async () => (await user.session(session.id)).state === 'Active', START_LIMIT)

  const kernel = await startKernel(there, session.url)
  const where = 'import socket; print(socket.gethostname())'
  const [pod = ''] = /atelier-\w+-\w+/.exec(await kernel.run(where)) ?? []
  t.match(await kubectl('get', 'pod', pod), /Running/)
  const secrets = await secretsIn(namespace, pod)
  t.ok(secrets.size > 2, 'it has secrets')

  const held = await scripts.held('held.sh', 3)
  const job = await submit(there, { script: held, cluster: 'pods' })
  await untilJob(there, job.id, { state: 'Running' })

  await t.test('causes at most one request per second and node to Kubernetes', async (t) => {
    const before = kubernetes.requestsOf(namespace.name)
    await delay(15_000)
    const requests = kubernetes.requestsOf(namespace.name) - before
    t.comment(`${requests} requests in 15 s`)
    t.ok(requests > 0, 'they are counted')
    t.ok(requests <= 15 * cluster.nodes.length)
  })

  await t.test('does not notice that the connections to Kubernetes break', async (t) => {
    relay.reset()
    t.match(await kernel.run(where), pod)
    await scripts.release(held)
    t.match(await untilJob(there, job.id, { state: 'Finished' }), { exitCode: 3 })
    t.match(await user.session(session.id), { state: 'Active', reason: null })
  })

  await t.test('works while the API server is away', async (t) => {
    const load = steadyLoad(t, {
      perSecond: 1,
      headers: { cookie: there.cookie },
      next: () => ({ method: 'GET', url: `${there.address}${session.url}api/status` }),
    })
    const script = await scripts.write('later.sh', 'echo later')
    t.teardown(() => kubernetes.startApi())
    kubernetes.killApi()
    const killed = Date.now()
    const waiting = await submit(there, { script, cluster: 'pods' })
    while (Date.now() - killed < OUTAGE) {
      t.match(await kernel.run(where), pod)
      t.equal((await user.session(session.id)).state, 'Active')
      await delay(1000)
    }
    t.match(await jobNow(there, waiting.id), { state: 'Pending' })
    await kubernetes.startApi()
    t.match(await untilJob(there, waiting.id, { state: 'Finished' }, 2 * MINUTE), { exitCode: 0 })
    t.equal(await scripts.runs(script), 1)
    t.match(await kernel.run(where), pod)
    // Kubernetes may first consider the node lost, because it has not heard from it.
    await until(async () => (await user.session(session.id)).reason === null)
    t.equal((await user.session(session.id)).state, 'Active')
    await load.stop()
    t.strictSame(load.failures, [])
    t.ok(load.answered >= OUTAGE / 1000 - 1)
  })

  await t.test('keeps the output that arrives while the tab of a notebook is closed', async (t) => {
    const { context, signIn } = await openBrowser(t)
    await signIn(there)
    await keepsOutput(t, context, there, session)
  })

  await t.test('outlives the node that manages it', async (t) => {
    await one.kill()
    t.match(await kernel.run(where), pod, 'the kernel works')
    t.equal((await there.fetch(`${session.url}api/status`)).status, 200)
    await until(async () => (await there.session(session.id)).node === 'node-2')
  })

  await t.test('leaves no secrets in Kubernetes and in logs', async (t) => {
    const whileRunning = await textsOf(namespace, [])
    await there.request('DELETE', `/api/v1/sessions/${session.id}`)
    await there.untilState(session.id, 'Stopped')
    await until(async () => !(await kubectl('get', 'pods')).includes(pod))
    const logs = cluster.nodes.flatMap((node) =>
      ['node.log', 'launcher.log'].map((name) => join(node.directory, name)),
    )
    const texts = await textsOf(namespace, logs)
    const kept = texts.get(`job/${pod.replace(/-\w+$/, '')}`)
    t.match(kept, /jupyter/i, 'the output of the session is among them')
    const found = [...whileRunning, ...texts].flatMap(([place, text]) =>
      [...secrets].flatMap(([name, forms]) =>
        forms.some((form) => text.includes(form)) ? [`${name} in ${place}`] : [],
      ),
    )
    t.strictSame(found, [])
  })

  await t.test('starts again at its address, in a new pod', async (t) => {
    t.match(await there.request('POST', `/api/v1/sessions/${session.id}/restart`), { status: 202 })
    const again = await there.untilState(session.id, 'Active', START_LIMIT)
    t.match(again, { url: session.url, cluster: 'pods' })
    const host = await (await startKernel(there, session.url)).run(where)
    t.match(host, /^atelier-\w+-\w+$/m)
    t.notMatch(host, pod)
  })
})
