import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { FenceServers } from '../../../src/nodes/recovery/fence-servers.ts'
import { addressUserFinder } from '../../../src/nodes/recovery/address-user.ts'
import { replaceServer } from '../../../src/nodes/recovery/replace-server.ts'
import { resumedSentence } from '../../../src/sessions/maintenance-stops.ts'
import { afterServerFailure } from '../../../src/sessions/server-failures.ts'
import { memberOf } from '../../cluster/cluster-of.ts'
import { session } from '../../fixtures/sessions/session.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { newJob } from '../../jobs/schedules/fixtures/schedules.ts'
import { clusterOf, inHours } from '../cluster-in-database.ts'
import { SingleMembership } from '../../../cluster/index.ts'
import { NodeLease } from '../../../src/nodes/node-lease.ts'
import { Nodes } from '../../../src/nodes/nodes.ts'
import { until } from '../../fixtures/until.ts'

t.test('lost sessions start again only after their server is declared dead', async (t) => {
  const { start, lose, run, row, deadServers, jobs, register } = await clusterOf(t, 'a', 'b')
  const { id } = await start({ node: 'b' })
  await jobs.insert(newJob({ id: 'j', node: 'b' }))
  await jobs.handOver('j', 1, null)
  t.equal(await deadServers.declare('b'), undefined, 'a node with a lease is not dead')
  await lose('b')
  await run()
  t.match(row(id), { state: 'Lost' })
  t.ok((await deadServers.declare('b'))?.deadAt)
  await run()
  t.match(row(id), { node: 'a', state: 'Starting', epoch: 2, isResumed: true })
  t.match(resumedSentence(row(id) ?? session()), 'because its server failed')
  t.match(await jobs.get('j'), { state: 'Failed', reason: /does not run again/ })
  t.equal((await register('b'))?.deadAt, undefined)
})

t.test('a session whose servers keep failing stays Failed', async (t) => {
  const { start, lose, run, row, deadServers, register, sessions } = await clusterOf(t, 'a', 'b')
  const { id } = await start()
  for (const state of ['Starting', 'Starting', 'Failed']) {
    const node = row(id)?.node ?? ''
    await lose(node)
    await deadServers.declare(node)
    await register(node)
    await run()
    t.match(row(id), { state })
  }
  t.match(row(id)?.reason, '3 times in a row')
  t.equal((await sessions.restartSession('ann', id)).serverFailures, undefined)
  const stable = session({ serverFailures: 2, startedAt: inHours(-25) })
  t.match(afterServerFailure(stable, new Date()), { state: 'Stopped', serverFailures: 1 })
})

t.test('a server that was refused a name does not get it when the holder restarts', async (t) => {
  const { register, nodeStore, lose, deadServers } = await clusterOf(t, 'a')
  const clone = () => register('a', undefined, { installation: 'clone' })
  t.equal(await clone(), undefined)
  await nodeStore.release({ name: 'a', bootId: 'b' })
  t.equal(await clone(), undefined)
  t.ok(await register('a'))
  await lose('a')
  t.equal(await clone(), undefined)
  await deadServers.declare('a')
  t.ok(await clone())
})

t.test('a successor gets the name of a killed node, and a pod that of any node', async (t) => {
  const { register, nodeStore, lose } = await clusterOf(t, 'a', 'pod')
  const successor = () => register('a', undefined, { installation: 'new' })
  const pod = () => register('pod', undefined, { installation: 'new', isReplaceable: true })
  t.strictSame([await successor(), await pod()], [undefined, undefined])
  await lose('a')
  await nodeStore.release({ name: 'pod', bootId: 'b' })
  t.ok(await successor())
  t.ok(await pod())
})

t.test(
  'another boot of an installation gets the name only if the holder stays silent',
  async (t) => {
    const { nodeStore: store, database } = await clusterOf(t)
    const leaseOf = (serverBoot: string) => {
      const same = {
        name: 'a',
        installation: 'a',
        url: '',
        gossipAddress: null,
        version: '1',
        lease: 3_600_000,
      }
      return new NodeLease({
        store,
        node: { ...same, bootId: serverBoot, serverBoot },
        listening: () => true,
        log: silent,
      })
    }
    const untilRefused = (boot: string) =>
      until(
        async () =>
          (
            await database.query('select from atelier.nodes where refused_installations ? $1', [
              boot,
            ])
          ).length > 0,
      )
    const real = leaseOf('first')
    await real.take()
    let refusal: unknown
    leaseOf('copy')
      .take()
      .catch((error: unknown) => (refusal = error))
    await until(async () => (await real.renew()) && refusal)
    t.match(refusal, { message: /already uses the node name/ })
    await real.take()
    const afterCrash = leaseOf('second').take()
    await untilRefused('second')
    await database.query('update atelier.nodes set lease_until = now()')
    t.match(await afterCrash, { bootId: 'second' })
  },
)

t.test(
  'a server that still answers is declared dead only by force, unless it is another node',
  async (t) => {
    const cluster = await clusterOf(t, 'a', 'b', 'c', 'd')
    const { start, lose, row } = cluster
    const nodes = new Nodes({
      ...cluster,
      store: cluster.nodeStore,
      membership: new SingleMembership(memberOf('a')),
      jobs: { all: () => [] },
      externalClusters: { isShared: () => false },
      findAddressUser: async ({ name }) => ({
        answers: true,
        successor: name === 'd' ? 'a' : undefined,
      }),
      entrance: () => undefined,
    })
    const sessions = [
      await start({ node: 'b' }),
      await start({ node: 'c' }),
      await start({ node: 'd' }),
    ]
    for (const name of ['b', 'c', 'd']) await lose(name)
    await t.rejects(nodes.declareNodeDead('b'), { code: 'NODE_ONLINE', message: /--force/ })
    await nodes.declareNodeDead('b', { force: true })
    await nodes.removeNode('c')
    await nodes.declareNodeDead('d')
    t.strictSame(
      sessions.map(({ id }) => row(id)?.state),
      ['Stopped', 'Lost', 'Stopped'],
    )
  },
)

/** Returns a cluster whose node c is lost with a session. */
async function fencing(t: Test, script = '') {
  const cluster = await clusterOf(t, 'a', 'b', 'c')
  const { nodes, nodeStore, start, lose, row } = cluster
  const program = join(t.testdir({ 'fence.calls': '' }), 'fence')
  writeFileSync(program, `#!/bin/sh\necho "$ATELIER_NODE_NAME" >> "$0.calls"\n${script}`, {
    mode: 0o755,
  })
  const { id } = await start({ node: 'c' })
  await lose('c')
  const facts = {
    gossips: ['a', 'b'],
    heldFor: Infinity,
    answers: false,
    fence_program: program,
    fence_after_seconds: 120,
  }
  const parts = {
    ...cluster,
    store: nodeStore,
    config: { cluster: facts },
    membership: {
      get: (name: string) => (facts.gossips.includes(name) ? memberOf(name) : undefined),
    },
    lease: { heldFor: () => facts.heldFor, duration: 40_000 },
    findAddressUser: async () => facts,
    audit: { record: () => undefined },
    log: silent,
  }
  /** Runs the task on two nodes at once. */
  const fence = async () => {
    await Promise.all([1, 2].map(() => new FenceServers(parts).run(new AbortController().signal)))
    await nodes.readAll()
    return { calls: readFileSync(`${program}.calls`, 'utf8'), state: row(id)?.state }
  }
  return { ...cluster, facts, fence }
}

t.test('one node fences a lost server, which ends its sessions', async (t) => {
  const { fence } = await fencing(t)
  t.strictSame(await fence(), { calls: 'c\n', state: 'Stopped' })
})

t.test(
  'sessions stay Lost if the fencing program fails, and its whole error is kept',
  async (t) => {
    const CAUSE = 'x'.repeat(500)
    const { fence, nodes } = await fencing(t, `printf '%s\\n' ${CAUSE} 'no route' >&2; exit 3`)
    await fence()
    t.strictSame(await fence(), { calls: 'c\n', state: 'Lost' })
    t.match(nodes.get('c')?.fenceProblem, `ended with 3: ${CAUSE} | no route`)
  },
)

const SPARED: Record<string, (site: Awaited<ReturnType<typeof fencing>>) => unknown> = {
  'most nodes are missing': ({ lose }) => lose('b'),
  'this node reaches no other': ({ facts }) => (facts.gossips = ['a']),
  'the database was away': ({ facts }) => (facts.heldFor = 100_000),
  'it has only lost the database': ({ facts }) => facts.gossips.push('c'),
  'its server answers': ({ facts }) => (facts.answers = true),
  'it was lost only recently': ({ facts }) => (facts.fence_after_seconds = 7200),
  'it was stopped on purpose': ({ nodeStore }) => nodeStore.release({ name: 'c', bootId: 'b' }),
}
for (const [why, arrange] of Object.entries(SPARED)) {
  t.test(`a node is not fenced if ${why}`, async (t) => {
    const site = await fencing(t)
    await arrange(site)
    t.strictSame(await site.fence(), { calls: '', state: 'Lost' })
  })
}

t.test('fencing spares the new owner of an address', async (t) => {
  const answering = await fencing(t)
  Object.assign(answering.facts, { answers: true, successor: 'b' })
  t.strictSame(await answering.fence(), { calls: '', state: 'Stopped' })
  const silentToo = await fencing(t)
  Object.assign(silentToo.facts, { successor: 'b' })
  t.strictSame(await silentToo.fence(), { calls: '', state: 'Lost' })
})

t.test('dead nodes do not count as missing', async (t) => {
  const { fence, register, lose, deadServers } = await fencing(t)
  for (const name of ['d', 'e', 'f']) {
    await register(name)
    await lose(name)
    await deadServers.declare(name)
  }
  t.strictSame(await fence(), { calls: 'c\n', state: 'Stopped' })
})

t.test('an address belongs to a later node only if that node responds there', async (t) => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const { register, nodeStore: store } = await clusterOf(t)
  const old = { name: 'old', url, renewedAt: inHours(-1) }
  for (const name of ['copy', 'new']) await register(name, undefined, { url })
  let owner = 'old'
  const get = async ({ name }: { name: string }) => {
    if (name !== owner) throw new Error('refused')
  }
  const find = addressUserFinder({ store, peerClient: { get } })
  t.strictSame(await find(old), { answers: true, successor: undefined })
  owner = 'new'
  t.strictSame(await find(old), { answers: true, successor: 'new' })
  await once(server.close(), 'close')
  t.match(await find(old), { answers: true }, 'a closed port shows a running server too')
})

const REPLACEMENTS = {
  'has its address': [{}, 'Stopped'],
  'has another address': [{ interfaces: ['10.0.0.3'] }, 'Lost'],
  'is the same boot with other files': [{ serverBoot: 'first' }, 'Lost'],
  'was refused while the old one ran': [{ isRival: true }, 'Lost'],
} as const
for (const [title, [changes, state]] of Object.entries(REPLACEMENTS)) {
  t.test(`sessions are ${state} if a new server with the name of theirs ${title}`, async (t) => {
    const { register, start, lose, row, nodeStore: store, deadServers } = await clusterOf(t, 'a')
    const old = () =>
      register('a', undefined, { serverBoot: 'first', gossipAddress: '10.0.0.2:7946' })
    const node = {
      name: 'a',
      installation: 'new',
      serverBoot: 'second',
      interfaces: ['10.0.0.2'],
      ...changes,
    }
    await old()
    const { id } = await start()
    const declareDead = (name: string) => deadServers.declare(name)
    const replace = () => replaceServer(node, { ...node, store, declareDead, log: silent })
    await replace()
    t.equal(row(id)?.state, 'Starting', 'a server with a lease lives')
    if ('isRival' in node) await register('a', undefined, node).then(old)
    await lose('a')
    await replace()
    t.equal(row(id)?.state, state)
  })
}
