import t from 'tap'
import { RESUMED_AT_ONCE } from '../../../src/nodes/maintenance/deadlines.ts'
import { entranceNotices } from '../../../src/nodes/maintenance/entrance-notice.ts'
import { stopAtShutdown } from '../../../src/nodes/maintenance/stop-at-shutdown.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'
import { newJob } from '../../jobs/schedules/fixtures/schedules.ts'
import { clusterOf, inHours, REQUEST } from '../cluster-in-database.ts'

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
  await t.rejects(store.insert({ ...REQUEST, id: 's', user: 'ann', node: 'a' }), {
    code: 'NO_NODE',
  })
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

t.test('a session can move only to a healthy node that has room for it', async (t) => {
  const cluster = await clusterOf(t, 'a', 'b')
  const { start, drain, maintenance, room, gpuRooms, sessions, nodeStore, nodes } = cluster
  const [first, second] = [await start({ node: 'a' }), await start({ node: 'a' })]
  await start({ node: 'b' })
  await drain('a', inHours(1))
  const withGpu = { ...first, options: { gpus: 1 } }
  t.notOk(maintenance.canMove(withGpu))
  gpuRooms.set('b', { total: 1, unused: 1, free: 1 })
  t.ok(maintenance.canMove(withGpu))
  room.nodeLimit = 1
  t.notOk(maintenance.canMove(first))
  room.nodeLimit = 2
  t.ok(maintenance.canMove(first))
  await sessions.moveSession('ann', first.id)
  t.notOk(maintenance.canMove(second), 'the first session takes the last place')
  room.nodeLimit = undefined
  await nodeStore.noteStartProblem('b', 'No homes.')
  await nodes.readAll()
  t.notOk(maintenance.canMove(second))
})

t.test('a node whose server shuts down stays until its sessions have stopped', async (t) => {
  const { start, settle, row, store, sessions, sessionCache } = await clusterOf(t, 'a', 'b')
  const own = await start({ node: 'a' })
  const others = [await start({ node: 'b' }), await start({ node: 'a', cluster: 'Slurm' })]
  let waits = 0
  const onWait = () => void waits++
  const stopping = stopAtShutdown({
    node: 'a',
    store,
    sessionCache,
    needs: {},
    onWait,
    log: silent,
  })
  await until(() => waits > 1)
  t.match(row(own.id), { state: 'Stopping', stopCode: 'maintenance', reason: /shuts down/ })
  await t.rejects(sessions.restartSession('ann', own.id), { code: 'SESSION_NOT_LOST' })
  await settle()
  await stopping
  for (const { id } of others) t.match(row(id), { desired: 'running' })
})

t.test('each deadline of the entrance is a new notice for all users', async (t) => {
  const { drain, nodes } = await clusterOf(t, 'a')
  t.strictSame(entranceNotices(nodes.get('a')), [])
  await drain('a', inHours(1))
  const [first] = entranceNotices(nodes.get('a'))
  t.match(first?.text, /^From [\d-]+ \d\d:\d\d UTC.*all connections.*Kernel/)
  await drain('a', inHours(2))
  t.not(entranceNotices(nodes.get('a'))[0]?.version, first?.version)
})
