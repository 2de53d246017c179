import t from 'tap'
import { jobNow, submit } from '../../fixtures/jobs/jobs.ts'
import { steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { until } from '../../fixtures/until.ts'
import { Release } from './chart-release.ts'

const IMAGE = 'localhost/atelier-test/atelier'
/** The cluster of the tests creates no storage. */
const valuesWith = (storageClass: string) => ({
  image: { repository: IMAGE, tag: '1', pullPolicy: 'Never' },
  // It has a shell, which is all that the job needs.
  sessionPods: { images: [`${IMAGE}:1`] },
  config: {
    jobs: {
      commands: { note: { exe: '/bin/sh', args: ['-c', 'id -u; pwd; echo x >note; cat *'] } },
    },
  },
  homes: { size: '1Gi', storageClass },
  jobOutput: { size: '' },
  postgres: { size: '' },
})

interface NodesResponse {
  readonly items: readonly { readonly name: string; readonly state: string }[]
}

t.test('the Helm chart in a real Kubernetes', async (t) => {
  const release = await Release.create(t)
  await release.offerStorage()
  const values = valuesWith(release.namespace)
  await release.install(values)
  const user = await release.signIn()

  await t.test('its nodes serve the pages and know each other', async (t) => {
    const page = await user.fetch('/')
    t.equal(page.status, 200)
    t.match(await page.text(), '<title>')
    await until(async () => {
      const { body } = await user.request<NodesResponse>('GET', '/api/v1/nodes')
      return body.items.filter(({ state }) => state === 'alive').length === 2
    })
  })

  await t.test('its pods have no privileges', async (t) => {
    const who = await release.kubectl('exec', 'atelier-0', '--', 'id', '--user')
    t.equal(who, '1000')
    const write = release.kubectl('exec', 'atelier-0', '--', 'touch', '/usr/lib/atelier/x')
    await t.rejects(write, /Read-only file system/)
    const token = '/var/run/secrets/kubernetes.io/serviceaccount/token'
    await t.rejects(release.kubectl('exec', 'atelier-0', '--', 'cat', token), /No such file/)
  })

  await t.test('a job runs in a pod with the home of its user', async (t) => {
    const { id } = await submit(user, { command: 'note' })
    const job = await until(async () => {
      const now = await jobNow(user, id)
      return ['Pending', 'Running'].includes(now.state) ? undefined : now
    })
    t.match(job, { state: 'Finished', exitCode: 0, cluster: 'Kubernetes' })
    const output = await (await user.fetch(`/api/v1/jobs/${id}/output`)).text()
    t.equal(output, '1000\n/home/atelier\nx\n')
  })

  await t.test('no request fails while a pod is replaced', async (t) => {
    const address = await release.address()
    const load = steadyLoad(t, {
      perSecond: 20,
      headers: { cookie: user.cookie },
      next: () => ({ method: 'GET', url: `${address}/api/v1/sessions` }),
      keepAlive: false,
    })
    await release.kubectl('delete', 'pod', 'atelier-0')
    await release.kubectl('rollout', 'status', 'statefulset/atelier')
    const rate = await load.stop()
    if (load.failures.length > 0) t.comment(await release.logs())
    t.strictSame(load.failures, [])
    t.ok(rate > 0)
    t.comment(`${load.answered} requests, the slowest took ${Math.round(load.slowest)} ms`)
  })
})
