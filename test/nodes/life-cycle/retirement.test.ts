import t, { type Test } from 'tap'
import { SingleMembership } from '../../../cluster/index.ts'
import { liveNodes } from '../../../src/gateway/nginx.ts'
import { ForgetNodes } from '../../../src/nodes/life-cycle/forget-nodes.ts'
import { RetireNodes } from '../../../src/nodes/life-cycle/retire-nodes.ts'
import { Nodes } from '../../../src/nodes/nodes.ts'
import { memberOf } from '../../cluster/cluster-of.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { newJob } from '../../jobs/schedules/fixtures/schedules.ts'
import { clusterOf, inHours } from '../cluster-in-database.ts'

const DAY_MS = 86_400_000

async function site(t: Test, ...names: string[]) {
  const cluster = await clusterOf(t, ...names)
  const { nodes, nodeStore: store, database } = cluster
  const facts = {
    entrance: undefined as string | undefined,
    forgetAfterMs: DAY_MS,
    heldFor: DAY_MS,
  }
  const deps = {
    ...cluster,
    store,
    entrance: () => facts.entrance,
    externalClusters: { isShared: () => false, shared: ['Slurm'] },
    log: silent,
  }
  const api = new Nodes({
    ...deps,
    membership: new SingleMembership(memberOf('a')),
    jobs: { all: () => [] },
    findAddressUser: async () => ({ answers: false }),
  })
  const forget = new ForgetNodes({
    ...deps,
    lease: { heldFor: () => facts.heldFor, duration: 40_000 },
    forgetAfterMs: () => facts.forgetAfterMs,
    audit: { record: () => undefined },
  })
  const runTask = async (task: { run(): Promise<void> }) => {
    await nodes.readAll()
    await task.run()
    await nodes.readAll()
  }
  return {
    ...cluster,
    facts,
    api,
    isRetired: async (name: string) => {
      await runTask(new RetireNodes(deps))
      return nodes.get(name)?.retiredAt !== undefined
    },
    /** Returns the nodes that are left two minutes later. */
    remembered: async () => {
      await database.query(`update atelier.nodes set dead_at = dead_at - interval '2 minutes'`)
      await runTask(forget)
      return nodes.all().map(({ name }) => name)
    },
  }
}

t.test('a retiring node accepts no work, even before its deadline or by name', async (t) => {
  const { api, start, jobs, nodes } = await site(t, 'a')
  await jobs.insert(newJob({ id: 'waiting', node: 'a' }))
  await api.retireNode('a', { deadline: inHours(1) })
  for (const copy of ['lags', 'is current']) {
    await t.rejects(start(), { code: 'NO_NODE' }, `the copy in memory ${copy}`)
    await t.rejects(start({ node: 'a' }), { code: 'NO_NODE' })
    await nodes.readAll()
  }
  await t.rejects(jobs.insert(newJob({ id: 'new', tick: null, node: 'a' })), { code: 'NO_NODE' })
  t.equal(await jobs.handOver('waiting', 1, null), undefined)
  t.notOk((await api.undrainNode('a')).isRetiring)
  t.match(await jobs.handOver('waiting', 1, null), { id: 'waiting' })
})

t.test('a node retires once its sessions and begun jobs have ended', async (t) => {
  const { api, start, jobs, isRetired, run, settle, row } = await site(t, 'a', 'b')
  const { id } = await start({ node: 'b' })
  await jobs.insert(newJob({ id: 'own', node: 'b' }))
  await jobs.insert(newJob({ id: 'slurm', tick: null, node: 'b', cluster: 'Slurm' }))
  for (const job of ['own', 'slurm']) await jobs.handOver(job, 1, null)
  await api.retireNode('b')
  await jobs.update('own', 2, { state: 'Finished' })
  t.equal(await isRetired('b'), false, 'with a session')
  await api.retireNode('b', { deadline: new Date() })
  await isRetired('b')
  await run()
  await settle()
  await jobs.update('own', 3, { state: 'Running' })
  t.equal(await isRetired('b'), false, 'with a job')
  await jobs.update('own', 4, { state: 'Finished' })
  t.equal(await isRetired('b'), true)
  await run()
  t.match(row(id), { node: 'a', isResumed: true })
})

t.test('a retired node is listed without work, even if the copy in memory lags', async (t) => {
  const { api, start, database, isRetired } = await site(t, 'a', 'b')
  await start({ node: 'b' })
  t.match(await api.retireNode('b'), { sessions: 1 })
  await database.query(`update atelier.sessions set state = 'Stopped'`)
  await isRetired('b')
  t.match((await api.listNodes())[1], { name: 'b', retiredAt: Date, sessions: 0 })
})

t.test('a retirement outlasts a restart, but not a new server with that name', async (t) => {
  const { api, register, lose, isRetired } = await site(t, 'a', 'b')
  await api.retireNode('b', { deadline: inHours(1) })
  await isRetired('b')
  t.match(await register('b'), { draining: true, isRetiring: true, retiredAt: Date })
  await lose('b')
  const { draining, deadline, isRetiring, retiredAt } =
    (await register('b', undefined, { installation: 'new' })) ?? {}
  t.strictSame(
    [draining, deadline, isRetiring, retiredAt],
    [false, undefined, undefined, undefined],
  )
})

t.test('the entrance does not retire', async (t) => {
  const { api, facts } = await site(t, 'a', 'b')
  facts.entrance = 'a'
  await t.rejects(api.retireNode('a'), { code: 'CANNOT_RETIRE', message: /routing\.node/ })
})

t.test('load balancers do not use a retired node', async (t) => {
  const node = { name: 'a', state: 'alive', url: 'http://a:1', seenAt: new Date().toISOString() }
  const retired = { ...node, name: 'b', url: 'http://b:1', retiredAt: node.seenAt }
  t.strictSame(liveNodes([node, retired]), ['a:1'])
})

t.test('dead and retired nodes are forgotten soon, and other absent ones later', async (t) => {
  const names = ['a', 'dead', 'drained', 'entrance', 'lost', 'retired']
  const { api, facts, lose, deadServers, drain, isRetired, remembered } = await site(t, ...names)
  facts.entrance = 'entrance'
  await drain('drained')
  await api.retireNode('retired')
  await isRetired('retired')
  t.strictSame(await remembered(), names, 'a retired node stays while it runs')
  for (const name of names.slice(1)) await lose(name)
  await deadServers.declare('dead')
  facts.heldFor = 0
  t.strictSame(await remembered(), names, 'after an outage of the database')
  facts.heldFor = DAY_MS
  t.strictSame(await remembered(), ['a', 'drained', 'entrance', 'lost'])
  facts.forgetAfterMs = 0
  t.strictSame(await remembered(), ['a', 'drained', 'entrance'])
})

t.test('a node is not forgotten while it holds work, or a session waits to leave it', async (t) => {
  const { facts, start, jobs, lose, deadServers, run, remembered } = await site(t, 'a', 'b', 'c')
  facts.forgetAfterMs = 0
  await start({ node: 'b' })
  await jobs.insert(newJob({ id: 'j', node: 'c' }))
  await jobs.handOver('j', 1, null)
  for (const name of ['b', 'c']) await lose(name)
  t.strictSame(await remembered(), ['a', 'b', 'c'])
  for (const name of ['b', 'c']) await deadServers.declare(name)
  t.strictSame(await remembered(), ['a', 'b'])
  await run()
  t.strictSame(await remembered(), ['a'])
})
