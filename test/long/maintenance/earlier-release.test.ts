import t from 'tap'
import type { NodeJson } from '../../../src/api/nodes/node-json.ts'
import type { SessionJson } from '../../../src/api/sessions/session-json.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { untilOwnResponses } from '../../fixtures/releases/own-answers.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'

const { program } = LAST_RELEASE
const cluster = await startTestCluster(t, { nodes: 1, inheriting: true, program })
const [old] = cluster.nodes
if (old === undefined) throw new Error('there is no node')
const atOld = await cluster.signIn(old)
const added = await cluster.add('node-2')
await added.revive()
const user = atOld.at(added.address)
await untilOwnResponses(user)
await untilAllSeeAll(user, { ...cluster, nodes: [old, added] })
const drain = (name: string, body: object) =>
  user.request<NodeJson>('POST', `/api/v1/nodes/${name}/drain`, body)
const now = () => ({ deadline: new Date().toISOString() })

await t.test('a mistaken deadline is refused, and drains nothing', async (t) => {
  for (const [body, message] of [
    [{ deadline: '2020-01-01T18:00:00Z' }, /deadline: must not be in the past/],
    [{ deadline: 'Tuesday' }, /deadline: must be a time such as/],
    [{ reason: 'New kernel' }, /reason: needs a deadline/],
    [{ ...now(), reason: '\u001B[2J' }, /reason: must not contain control characters/],
  ] as const)
    t.match(await drain(old.name, body), { status: 400, body: { error: { message } } })
  t.strictSame(await cluster.db.query('select name from atelier.nodes where draining'), [])
})

await t.test('a node of the last release respects deadlines, also its own', async (t) => {
  const { id } = await user.start('jupyterlab', 'Active', { node: old.name })
  const resumedOn = (node: string) =>
    until(async () => {
      const { body } = await user.request<SessionJson>('GET', `/api/v1/sessions/${id}`)
      return body.node === node && body.resumed !== undefined
    })
  await drain(old.name, now())
  await resumedOn(added.name)

  await drain(added.name, now())
  await user.untilState(id, 'Stopped')
  for (const [path, body] of [
    ['sessions', { ide: 'jupyterlab' }],
    [`sessions/${id}/restart`, undefined],
  ] as const)
    t.match((await atOld.request('POST', `/api/v1/${path}`, body)).body, {
      error: { code: 'NO_NODE' },
    })
  const script = await (await JobScripts.in(await dataDirectory(t))).write('late.sh', 'true')
  const job = await submit(atOld, { script })

  const openedAt = Date.now()
  await atOld.request('POST', `/api/v1/nodes/${old.name}/undrain`)
  await resumedOn(old.name)
  const { startedAt, node } = await untilJob(atOld, job.id, { state: 'Finished' }, WAIT_LIMIT_MS)
  t.equal(node, old.name)
  t.ok(Date.parse(startedAt ?? '') >= openedAt, 'the job has waited for the undrain')
})
