import { createServer } from 'node:net'
import { once } from 'node:events'
import t from 'tap'
import { type Member, type MemberMeta, MetaTooLargeError } from '../../../cluster/index.ts'
import type { Log } from '../../../src/log.ts'
import { connects, PeerLinks } from '../../../src/nodes/peers/peer-links.ts'
import { memberOf, META } from '../../cluster/cluster-of.ts'

/** The links of node a to b and c, which `reached` says it can connect to. */
function links(members: readonly Member[], publishable = Infinity) {
  const reached = new Map<string, boolean>()
  const published: (readonly string[] | undefined)[] = []
  const logged: string[] = []
  const write = (_fields: unknown, text: string) => void logged.push(text)
  const local = memberOf('a')
  const all = [local, ...members]
  const lease = { age: () => 0 }
  const built = new PeerLinks({
    membership: {
      local,
      members: () => all,
      updateMeta({ unreachable }: Partial<MemberMeta>) {
        if ((unreachable?.length ?? 0) > publishable) throw new MetaTooLargeError(500)
        published.push(unreachable)
      },
    },
    lease,
    log: { info: write, warn: write } as unknown as Log,
    connects: (url) => Promise.resolve(reached.get(new URL(url).hostname.slice(0, 1)) ?? true),
  })
  const cut: string[] = []
  built.on('cut', (name) => void cut.push(name))
  return { links: built, reached, published, logged, cut, all, lease }
}

t.test('a node is isolated if it reaches neither the database nor another node', async (t) => {
  const { links: own, reached, lease } = links([memberOf('b'), memberOf('c')])
  const isolatedWith = async (b: boolean, c: boolean, leaseAge: number) => {
    reached.set('b', b).set('c', c)
    lease.age = () => leaseAge
    await own.run()
    return own.wasIsolated()
  }
  t.equal(await isolatedWith(false, false, 2500), false, 'it reaches the database')
  t.equal(await isolatedWith(false, true, 9000), false, 'it reaches a node')
  t.equal(await isolatedWith(false, false, 9000), true)
  t.equal(await isolatedWith(true, true, 0), true, 'its view of the others is still old')
  t.equal(own.wasIsolated(performance.now() + 10_000), false)
})

t.test('a node that cannot be connected to is announced once, until it is back', async (t) => {
  const { links: own, reached, published, logged, cut } = links([memberOf('b'), memberOf('c')])
  await own.run()
  t.strictSame([own.unreachable, cut, published], [[], [], [undefined]])
  reached.set('b', false)
  await own.run()
  await own.run()
  t.strictSame([own.unreachable, cut, published.at(-1)], [['b'], ['b'], ['b']])
  t.ok(own.cutSince('b'))
  t.equal(own.relayTo('b')?.name, 'c')
  reached.set('b', true)
  await own.run()
  t.strictSame([own.unreachable, own.cutSince('b'), published.at(-1)], [[], undefined, undefined])
  t.equal(logged.length, 2)
})

t.test('a running node of any version can relay if it reaches the other one', async (t) => {
  const cases: [changes: Partial<Member>, canRelay: boolean][] = [
    [{}, true],
    [{ state: 'leaving' }, false],
    [{ state: 'failed' }, false],
    [{ meta: { ...META, version: '0.0.1' } }, true],
    [{ meta: { ...META, unreachable: ['b'] } }, false],
  ]
  for (const [changes, canRelay] of cases) {
    const { links: own } = links([memberOf('b'), memberOf('c', changes)])
    t.equal(own.relayTo('b') !== undefined, canRelay, JSON.stringify(changes))
  }
  const { links: own, reached } = links([memberOf('b'), memberOf('c')])
  reached.set('b', false).set('c', false)
  await own.run()
  t.equal(own.relayTo('b'), undefined, 'it is out of reach itself')
})

t.test('connections to a failed node are closed, but it is not reported as cut off', async (t) => {
  const { links: own, reached, cut } = links([memberOf('b', { state: 'failed' })])
  reached.set('b', false)
  await own.run()
  t.strictSame([cut, own.unreachable], [['b'], []])
})

t.test('names that do not fit into a datagram are left out', async (t) => {
  const { links: own, reached, published } = links([memberOf('b'), memberOf('c')], 1)
  reached.set('b', false).set('c', false)
  await own.run()
  t.strictSame(published, [['b']])
})

t.test('a host that refuses a connection is reachable', async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  const port = typeof address === 'object' ? address?.port : 0
  t.equal(await connects(`http://127.0.0.1:${port}`), true)
  server.close()
  await once(server, 'close')
  t.equal(await connects(`http://127.0.0.1:${port}`), true)
})
