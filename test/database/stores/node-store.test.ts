import t from 'tap'
import { PostgresNodeStore } from '../../../src/database/stores/nodes/node-store.ts'
import { PostgresSessionStore } from '../../../src/database/stores/sessions/session-store.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { NodeLease } from '../../../src/nodes/node-lease.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { strictly } from '../../fixtures/strictly.ts'

const db = await sharedDatabase(t)
const store = new PostgresNodeStore({ database: db })
const sessions = new PostgresSessionStore({ database: db })

const node = (name: string, changes: object = {}) => ({
  name,
  installation: `of ${name}`,
  bootId: 'boot-1',
  url: 'http://a:1',
  gossipAddress: '10.0.0.1:7946',
  version: '1.0.0',
  lease: 60_000,
  ...changes,
})
const expire = (name: string) =>
  db.query(`update atelier.nodes set lease_until = now() - interval '1 s' where name = $1`, [name])
const start = (id: string, on: string, changes: object = {}) =>
  sessions.insert({
    id,
    user: 'ann',
    name: null,
    ide: 'vscode',
    python: null,
    r: null,
    profile: null,
    node: on,
    ...changes,
  })

t.test(
  'if twenty nodes start a new cluster at the same time, one of them creates its row',
  async (t) => {
    const own = { keyFingerprint: 'k', protocol: 1 }
    const rows = await Promise.all(Array.from({ length: 20 }, () => store.cluster(own)))
    t.equal(new Set(rows.map(({ id }) => id)).size, 1)
    t.match(await store.cluster({ keyFingerprint: 'other', protocol: 2 }), own)
  },
)

t.test('only one installation at a time can use a node name', async (t) => {
  const takers = Array.from({ length: 20 }, (_, at) =>
    store.register(node('one', { installation: `i${at}` })),
  )
  const [winner, ...more] = (await Promise.all(takers)).filter((row) => row !== undefined)
  t.equal(more.length, 0)
  t.match(winner, { epoch: 1, leased: true, leftAt: null, lostAt: null, draining: false })
  const again = await store.register({
    ...node('one', { bootId: 'boot-2' }),
    installation: winner?.installation ?? '',
  })
  t.match(again, { epoch: 2, bootId: 'boot-2' }, 'the same installation can restart immediately')
  t.equal(await store.renew({ name: 'one', bootId: 'boot-1', lease: 1 }), undefined)
  await expire('one')
  t.match(await store.register(node('one', { installation: 'new' })), { epoch: 3 })
})

t.test('a node that shuts down releases its name', async (t) => {
  await store.register(node('orderly'))
  await store.release({ name: 'orderly', bootId: 'boot-1' })
  const row = (await store.all()).find(({ name }) => name === 'orderly')
  t.match(row, { leased: false })
  t.ok(row?.leftAt)
  t.match(await store.register(node('orderly', { installation: 'new' })), { leftAt: null })
})

t.test('a node is marked as lost once, after its lease has expired, and can return', async (t) => {
  const { epoch = 0 } = (await store.register(node('gone'))) ?? {}
  t.equal(await store.lose({ name: 'gone', epoch }), undefined, 'the lease has not expired')
  await expire('gone')
  const takers = Array.from({ length: 20 }, () => store.lose({ name: 'gone', epoch }))
  t.equal((await Promise.all(takers)).filter((row) => row !== undefined).length, 1)
  t.match(await store.renew({ name: 'gone', bootId: 'boot-1', lease: 1000 }), {
    lostAt: null,
    leased: true,
    epoch: epoch + 1,
  })
})

t.test('if a node is lost, its sessions are lost, but no sessions of other nodes', async (t) => {
  await store.register(node('lost'))
  await store.register(node('well'))
  await start('l1', 'lost')
  await start('l2', 'lost')
  await start('l3', 'lost')
  await start('l4', 'lost', { cluster: 'hpc' })
  await start('w1', 'well')
  const location = { kind: 'socket', path: '/x' } as const
  await sessions.update('l1', 1, { state: 'Active', location })
  await sessions.update('l2', 1, { desired: 'stopped', state: 'Stopping' })
  await sessions.update('l3', 1, { state: 'Failed' })
  t.strictSame(await sessions.lose('lost'), [], 'the node is not marked as lost')
  await expire('lost')
  await store.lose({ name: 'lost', epoch: 1 })
  const lost = new Map((await sessions.lose('lost')).map((each) => [each.id, each]))
  t.strictSame([...lost.keys()].sort(), ['l1', 'l2'])
  t.match(lost.get('l1'), {
    state: 'Lost',
    epoch: 1,
    version: 3,
    location,
    reason: /server lost is lost/,
  })
  t.match(lost.get('l2'), { state: 'Stopped', location: null })
  t.strictSame(await sessions.lose('lost'), [], 'a second call changes nothing')
  await store.register(node('lost', { bootId: 'boot-2' }))
  await start('l5', 'lost')
  t.strictSame(await sessions.lose('lost'), [], 'the node has returned')
  await start('r1', 'removed')
  t.match(
    await sessions.lose('removed'),
    strictly([{ id: 'r1', state: 'Lost' }]),
    'sessions of a removed node are lost too',
  )
})

t.test('another node takes over the sessions on external clusters of a lost node', async (t) => {
  await store.register(node('away'))
  await start('t0', 'away')
  for (const id of ['t1', 't2', 't3', 't4']) await start(id, 'away', { cluster: 'hpc' })
  const location = { kind: 'address', host: 'c1', port: 1 } as const
  await sessions.update('t2', 1, { state: 'Active', location, jobId: 'hpc:1' })
  await sessions.update('t4', 1, { state: 'Stopped' })
  const share = { from: 'away', to: 'well', most: 2 }
  t.strictSame(await sessions.takeOver(share), [], 'the node is not marked as lost')
  await expire('away')
  await store.lose({ name: 'away', epoch: 1 })
  const shares = await Promise.all([
    sessions.takeOver(share),
    sessions.takeOver({ ...share, to: 'other' }),
  ])
  const taken = shares.flat().sort((a, b) => (a.id < b.id ? -1 : 1))
  t.match(
    taken,
    strictly([
      { id: 't1', state: 'Starting', epoch: 1, version: 2 },
      { id: 't2', state: 'Active', epoch: 1, version: 3, location, jobId: 'hpc:1' },
      { id: 't3', state: 'Starting', epoch: 1, version: 2 },
    ]),
  )
  t.notOk(taken.some((each) => each.node === 'away'))
  t.ok(
    shares.every(({ length }) => length <= 2),
    'nobody takes more than the share',
  )
  t.match(await sessions.lose('away'), strictly([{ id: 't0' }]), 'the others are lost')
})

t.test('a draining node gets no new sessions, even from concurrent starts', async (t) => {
  await store.register(node('full'))
  const starts = Array.from({ length: 30 }, (_, at) => start(`d${at}`, 'full'))
  const drained = store.setDraining('full', true)
  const results = await Promise.allSettled(starts)
  await drained
  const refused = results.filter(({ status }) => status === 'rejected')
  for (const each of refused) t.match(each, { reason: { code: 'NO_NODE' } })
  const held = (await sessions.all()).filter((session) => session.node === 'full')
  t.equal(held.length, results.length - refused.length)
  await t.rejects(start('d-after', 'full'), { code: 'NO_NODE' })
  const once = { key: 'k', fingerprint: 'f' }
  const wanted = {
    id: 'd-once',
    user: 'ann',
    name: null,
    ide: 'vscode',
    python: null,
    r: null,
  } as const
  await t.rejects(sessions.insertOnce({ ...wanted, profile: null, node: 'full' }, once), {
    code: 'NO_NODE',
  })
  await store.setDraining('full', false)
  t.ok(await start('d-again', 'full'))
  t.equal(await store.setDraining('nobody', true), undefined)
})

t.test(
  'a node can be removed, and the cluster reset, only while the nodes are offline',
  async (t) => {
    await store.register(node('kept'))
    t.equal(await store.remove('kept'), false)
    t.equal(await store.resetCluster(), false)
    await store.release({ name: 'kept', bootId: 'boot-1' })
    t.equal(await store.remove('kept'), true)
    t.equal(await store.remove('kept'), false)
    await db.query(`update atelier.nodes set lease_until = now()`)
    t.equal(await store.resetCluster(), true)
    t.match(await store.cluster({ keyFingerprint: 'new', protocol: 2 }), { keyFingerprint: 'new' })
  },
)

t.test(
  'renews the lease, restores a removed one, and fails if another process has taken it',
  async (t) => {
    const leaseOf = (changes: object = {}) =>
      new NodeLease({ store, node: node('leased', changes), listening: () => true, log: silent })
    const lease = leaseOf()
    t.equal(lease.heldFor(), 0)
    await lease.take()
    await lease.renew()
    t.ok(lease.heldFor() > 0)
    t.match(await lease.renew(), { listening: true, databaseMs: Number, clockAheadMs: Number })
    lease.moved('http://a:2', '10.0.0.1:7')
    t.match(await lease.renew(), { url: 'http://a:2', gossipAddress: '10.0.0.1:7' })
    await t.rejects(leaseOf({ installation: 'other' }).take(), {
      name: 'JoinError',
      message: /already uses the node name leased.*node\.name/,
    })
    await db.query(`delete from atelier.nodes where name = 'leased'`)
    t.match(
      await lease.renew(),
      { name: 'leased', epoch: 1 },
      'registers the node again if an administrator has removed it',
    )
    await leaseOf({ bootId: 'boot-2' }).take()
    await t.rejects(lease.renew(), {
      name: 'JoinError',
      message: /Another process has started as the node/,
    })
  },
)

t.test('a node registers again if a failover has brought back its earlier start', async (t) => {
  const lease = new NodeLease({
    store,
    node: node('restarted'),
    listening: () => true,
    log: silent,
  })
  const { bootId } = await lease.take()
  await db.query(
    `update atelier.nodes set boot_id = 'earlier', started_at = started_at - interval '1 minute' where name = 'restarted'`,
  )
  t.match(await lease.renew(), { bootId, leased: true })
})
