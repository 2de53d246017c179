import t, { type Test } from 'tap'
import { jobPlacementRequest } from '../../../src/jobs/held-job.ts'
import { CheckHealth } from '../../../src/nodes/health/check-health.ts'
import { healthOf } from '../../../src/nodes/health/node-health.ts'
import { StartOutcomes } from '../../../src/nodes/health/start-outcomes.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { clusterOf, inHours } from '../cluster-in-database.ts'

const FAILURE = { reason: 'It broke.', reasonCode: 'ended-early', ranUserCode: true } as const

async function twoNodes(t: Test) {
  const cluster = await clusterOf(t, 'a', 'b')
  const { nodes, nodeStore, start, row } = cluster
  const outcomes = new StartOutcomes({ ...cluster, log: silent })
  return {
    ...cluster,
    outcomes,
    healthOfA: () => nodes.readAll().then(() => healthOf(nodes.get('a') ?? {}).state),
    /** Lets the Launcher of a node report this. Undefined is no answer. */
    report: (node: string, startProblem: string | null | undefined, ownProblem?: string) => {
      const clusterInfo = async () =>
        startProblem === undefined ? Promise.reject(new Error('away')) : ({ startProblem } as never)
      return new CheckHealth({
        node,
        cluster: 'Local',
        launcher: { clusterInfo },
        store: nodeStore,
        nodes,
        ownProblem: () => ownProblem,
        log: silent,
      }).run()
    },
    /** Lets a start fail on the empty node a, and returns its second try. */
    failOnA: async (user: string, ranUserCode = true) => {
      const session = await start({}, user)
      t.equal(session.node, 'a')
      t.ok(await outcomes.retry(session, { ...FAILURE, ranUserCode }))
      return row(session.id) ?? session
    },
  }
}

t.test('a node that has lost its address is unhealthy', async (t) => {
  const { report, healthOfA } = await twoNodes(t)
  await report('a', null, 'No address.')
  t.equal(await healthOfA(), 'unhealthy')
})

t.test('an unhealthy node gets no work until its checks pass', async (t) => {
  const { start, report, drain, maintenance } = await twoNodes(t)
  await report('a', 'No homes.')
  await report('a', undefined)
  await drain('b', inHours(1))
  t.strictSame([(await start()).node, (await start()).node], ['b', 'b'])
  await t.rejects(start({ node: 'a' }), { code: 'NO_NODE', message: /No homes/ })
  t.ok(maintenance.holdsSchedules(), 'it leaves schedules to the other node')
  await report('a', null)
  t.equal((await start()).node, 'a')
})

t.test('without a healthy node, sessions are refused with the reason and jobs wait', async (t) => {
  const { start, report, placement, maintenance } = await twoNodes(t)
  for (const node of ['a', 'b']) await report(node, 'No homes.')
  await t.rejects(start(), { code: 'NO_NODE', message: /No homes/ })
  t.match(await start({ cluster: 'Slurm' }), { state: 'Starting' })
  const request = jobPlacementRequest({ id: 'j', user: 'ann' })
  t.match(await placement.place(request, async (node) => node), /^[ab]$/)
  await t.rejects(
    placement.place({ ...request, except: ['a'] }, async (node) => node),
    { code: 'NO_NODE' },
  )
  t.notOk(maintenance.holdsSchedules())
})

t.test('a failed start tries one other node, and stays in the history', async (t) => {
  const { failOnA, outcomes, database, start, drain } = await twoNodes(t)
  const second = await failOnA('ann')
  t.match(second, { node: 'b', state: 'Starting', epoch: 2, failedStart: { node: 'a' } })
  t.strictSame(await database.query('select node, state, reason from atelier.session_history'), [
    { node: 'a', state: 'Failed', reason: 'It broke.' },
  ])
  t.notOk(await outcomes.retry(second, FAILURE), 'but no third')
  t.notOk(await outcomes.retry(await start({ node: 'a' }), FAILURE), 'a named node is final')
  await drain('b')
  t.notOk(await outcomes.retry(await start(), FAILURE), 'nor the same node again')
})

t.test('failures that the files of one user may cause demote no node', async (t) => {
  const { failOnA, outcomes, healthOfA } = await twoNodes(t)
  for (let count = 0; count < 3; count++) await outcomes.succeeded(await failOnA('ann'))
  const ofBob = await failOnA('bob')
  t.equal(await healthOfA(), 'healthy')
  await outcomes.succeeded(ofBob)
  t.equal(await healthOfA(), 'demoted')
})

t.test('missing accounts demote no node', async (t) => {
  const { start, row, outcomes, healthOfA } = await twoNodes(t)
  for (const user of ['ann', 'bob']) {
    const session = await start({}, user)
    t.equal(session.node, 'a')
    await outcomes.retry(session, { ...FAILURE, ranUserCode: false, lacksAccount: true })
    await outcomes.succeeded(row(session.id) ?? session)
  }
  t.equal(await healthOfA(), 'healthy')
})

t.test('a demoted node comes last, until a trial succeeds', async (t) => {
  const { failOnA, outcomes, healthOfA, start, database, nodes, drain, undrain, settle } =
    await twoNodes(t)
  await outcomes.succeeded(await failOnA('ann', false))
  t.equal(await healthOfA(), 'demoted')
  for (let count = 0; count < 3; count++) t.equal((await start()).node, 'b')
  await drain('b')
  t.equal((await start()).node, 'a')
  await undrain('b')
  await settle()
  await database.query(`update atelier.nodes set demoted_at = demoted_at - interval '5 minutes'`)
  await nodes.readAll()
  const trial = await start()
  t.strictSame([trial.node, (await start()).node], ['a', 'b'], 'one trial at a time')
  await outcomes.succeeded(trial)
  t.equal(await healthOfA(), 'healthy')
})

t.test('failures that a check explains demote no node', async (t) => {
  const { failOnA, outcomes, healthOfA, report } = await twoNodes(t)
  await outcomes.succeeded(await failOnA('ann', false))
  await report('a', 'No homes.')
  await report('a', null)
  t.equal(await healthOfA(), 'healthy')
})
