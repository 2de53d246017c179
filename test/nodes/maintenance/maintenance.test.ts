import t, { type Test } from 'tap'
import { PostgresJobStore } from '../../../src/database/stores/job-store.ts'
import { PostgresNodeStore } from '../../../src/database/stores/node-store.ts'
import { PostgresSessionStore } from '../../../src/database/stores/session-store.ts'
import { RunningJobs } from '../../../src/jobs/running-jobs.ts'
import { KnownNodes } from '../../../src/nodes/known-nodes.ts'
import { RESUMED_AT_ONCE } from '../../../src/nodes/maintenance/deadlines.ts'
import { Maintenance } from '../../../src/nodes/maintenance/maintenance.ts'
import { ResumeSessions } from '../../../src/nodes/maintenance/resume-sessions.ts'
import { StopAtDeadline } from '../../../src/nodes/maintenance/stop-at-deadline.ts'
import { memberOf } from '../../cluster/cluster-of.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { sessionsOn } from '../../fixtures/sessions/sessions-on.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { newJob } from '../../jobs/schedules/fixtures/schedules.ts'

const HOUR = 3_600_000
const WANTED = { ide: 'rstudio', name: null, python: null, r: null, profile: null } as const
const inHours = (hours: number) => new Date(Date.now() + hours * HOUR)

/** Returns a node's view of a cluster with these nodes. Gossip never learns of a drain. */
async function clusterOf(t: Test, ...names: string[]) {
  const database = await sharedDatabase(t)
  const nodeStore = new PostgresNodeStore({ database })
  const store = new PostgresSessionStore({ database })
  const jobs = new PostgresJobStore({ database })
  const register = (name: string, bootedAt?: number) => {
    const node = { name, installation: name, bootId: 'b', url: '', gossipAddress: null }
    return nodeStore.register({ ...node, version: '1', lease: HOUR, bootedAt })
  }
  for (const name of names) await register(name)
  const nodes = new KnownNodes({ store: nodeStore })
  await nodes.readAll()
  const members = names.map((name) => memberOf(name))
  const maintenance = new Maintenance({
    nodes,
    membership: { members: () => members },
    externalClusters: { isShared: (cluster) => cluster === 'Slurm' },
  })
  const lastResorts = (mayWait: boolean) => maintenance.lastResorts(mayWait)
  const { sessions, sessionCache } = sessionsOn(store, { members, lastResorts })
  const unfinished = new RunningJobs()
  const shared = { nodes, maintenance, sessionCache, log: silent }
  const stop = new StopAtDeadline({ ...shared, store, jobs, unfinished })
  const resume = new ResumeSessions({
    ...shared,
    sessions,
    store,
    gate: { isOpen: async () => true },
    accounts: { check: async (user) => ({ admitted: user !== 'locked', why: 'It is locked.' }) },
  })
  return {
    database,
    nodeStore,
    nodes,
    store,
    jobs,
    sessions,
    maintenance,
    register,
    row: (id: string) => sessionCache.get(id),
    start: async (more: object = {}, user = 'ann') =>
      (await sessions.startSession(user, { ...WANTED, ...more })).session,
    drain: async (name: string, deadline?: Date | null) => {
      await nodeStore.setDraining(
        name,
        true,
        deadline ? { deadline, reason: 'Kernel' } : { deadline },
      )
      await nodes.readAll()
    },
    undrain: async (name: string) => {
      // As a node of release d66704e6 does it.
      await database.query('update atelier.nodes set draining = false where name = $1', [name])
      await nodes.readAll()
    },
    /** Does the work of the reconciler. */
    settle: async () => {
      await database.query(`update atelier.sessions set version = version + 1, reason = stop_reason,
        state = case state when 'Stopping' then 'Stopped' else 'Active' end where state in ('Stopping', 'Starting')`)
      sessionCache.apply(await store.all())
    },
    run: async () => {
      unfinished.apply(await jobs.unfinished())
      await stop.activate()
      await resume.activate(new AbortController().signal)
    },
  }
}

t.test('new sessions prefer other nodes, then the latest deadline', async (t) => {
  const { start, drain, maintenance } = await clusterOf(t, 'a', 'b')
  await drain('a', inHours(1))
  t.strictSame([(await start()).node, (await start()).node], ['b', 'b'])
  await drain('b', inHours(2))
  const late = await start()
  t.equal(late.node, 'b')
  t.match(maintenance.ofSession(late), { reason: 'Kernel' })
  t.notOk(maintenance.canMove(late))
  t.ok(maintenance.canMove({ ...late, node: 'a' }))
  await drain('b', null)
  t.equal((await start()).node, 'a', 'a drain without a deadline takes nothing')
  await drain('a', inHours(0))
  await t.rejects(start(), { code: 'NO_NODE' })
})

t.test('after the deadline the database refuses sessions, and lets jobs wait', async (t) => {
  const { drain, store, jobs, nodes } = await clusterOf(t, 'a')
  await drain('a', inHours(0))
  t.ok(nodes.get('a')?.draining, 'which is all that nodes without deadlines read')
  await t.rejects(store.insert({ ...WANTED, id: 's', user: 'ann', node: 'a' }), { code: 'NO_NODE' })
  t.match(await jobs.insert(newJob({ node: 'a' })), { state: 'Pending' })
})

t.test('the deadline stops what runs on the node, and nothing else', async (t) => {
  const { start, drain, run, row, jobs } = await clusterOf(t, 'a', 'b')
  const [own, other] = [await start({ node: 'a' }), await start({ node: 'b' })]
  const far = await start({ node: 'a', cluster: 'Slurm' })
  for (const id of ['runs', 'waits', 'far']) {
    await jobs.insert(
      newJob({ id, node: 'a', schedule: null, tick: null, cluster: id === 'far' ? 'Slurm' : null }),
    )
    if (id !== 'waits') await jobs.handOver(id, 1, null)
  }
  await drain('a', inHours(1))
  await run()
  t.match(row(own.id), { desired: 'running' })
  await drain('a', inHours(0))
  const trial = await start({ node: 'a' })
  await run()
  await run()
  t.match(row(own.id), { state: 'Stopping', version: 2, stopReason: /server a \(Kernel\)/ })
  for (const { id } of [other, far, trial]) t.match(row(id), { desired: 'running' })
  const stopped = (await jobs.unfinished()).filter(({ desired }) => desired !== 'running')
  t.strictSame(
    stopped.map(({ id }) => id),
    ['runs'],
  )
  t.match(stopped[0]?.reason, 'for maintenance')
})

t.test('a deadline that was withdrawn unheard stops nothing', async (t) => {
  const { start, drain, run, row, nodeStore } = await clusterOf(t, 'a')
  const { id } = await start()
  await drain('a', inHours(0))
  await nodeStore.setDraining('a', false)
  await run()
  t.match(row(id), { desired: 'running' })
})

t.test('sessions start again after the undrain, a few at a time', async (t) => {
  const { start, drain, undrain, run, settle, row, sessions, store } = await clusterOf(t, 'a')
  for (let count = 0; count <= RESUMED_AT_ONCE; count++) await start()
  const [unwanted, locked] = [await start(), await start({}, 'locked')]
  const resumed = async () => (await store.all()).filter(({ isResumed }) => isResumed).length
  await drain('a', inHours(0))
  await run()
  await sessions.stopSession('ann', unwanted.id, { force: false })
  await settle()
  await run()
  t.equal(await resumed(), 0)
  await undrain('a')
  await run()
  await run()
  t.equal(await resumed(), RESUMED_AT_ONCE)
  await settle()
  await run()
  t.equal(await resumed(), RESUMED_AT_ONCE + 1)
  t.match(row(unwanted.id), { state: 'Stopped' })
  t.match(row(locked.id), { state: 'Stopped', stopCode: null, reason: /It is locked/ })
})

t.test('a moved session starts elsewhere, but not before its stop is confirmed', async (t) => {
  const { start, drain, run, settle, row, sessions, store, database } = await clusterOf(t, 'a', 'b')
  const [moved, cutOff] = [await start({ node: 'a' }), await start({ node: 'a' })]
  await drain('a', inHours(1))
  await sessions.moveSession('ann', moved.id)
  await settle()
  await sessions.moveSession('ann', cutOff.id)
  await database.query(`update atelier.nodes set lost_at = now() where name = 'a'`)
  t.strictSame(
    (await store.lose('a')).map(({ state }) => state),
    ['Lost'],
  )
  await run()
  t.match(row(moved.id), { node: 'b', state: 'Starting', epoch: 2, isResumed: true })
  await settle()
  await run()
  t.match(row(cutOff.id), { node: 'a', state: 'Lost' })
})

t.test('schedules wait during a maintenance, and know its time afterwards', async (t) => {
  const { drain, undrain, maintenance, nodes } = await clusterOf(t, 'a', 'b')
  await drain('a', inHours(1))
  await undrain('a')
  t.equal(nodes.get('a')?.deadline, undefined)
  t.notOk(maintenance.covers(new Date()), 'a withdrawn deadline is no maintenance')
  await drain('a', inHours(0))
  t.notOk(maintenance.holdsSchedules())
  await drain('b', inHours(0))
  t.ok(maintenance.holdsSchedules())
  for (const name of ['a', 'b']) await undrain(name)
  t.notOk(maintenance.holdsSchedules())
  t.strictSame(
    [-1, 0, 1].map((hours) => maintenance.covers(inHours(hours))),
    [false, true, false],
  )
})

t.test('an orderly reboot counts as maintenance, a restart of the node does not', async (t) => {
  const { database, register } = await clusterOf(t, 'a')
  const leave = () => database.query(`update atelier.nodes set left_at = now() - interval '1 hour'`)
  await leave()
  t.equal((await register('a', inHours(-2).getTime()))?.maintained, undefined)
  t.equal((await register('a', Date.now()))?.maintained, undefined, 'nor does a power failure')
  await leave()
  t.ok(Number((await register('a', Date.now()))?.maintained?.from) < inHours(-0.9).getTime())
})
