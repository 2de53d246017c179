import t from 'tap'
import type { MemberState } from '../../../cluster/index.ts'
import { KnownPeers } from '../../../src/nodes/peers/known-peers.ts'
import type { Relay } from '../../../src/nodes/peers/peer-links.ts'
import { memberOf } from '../../cluster/cluster-of.ts'
import { nodeView } from '../../fixtures/node.ts'
import { strictly } from '../../fixtures/strictly.ts'

const now = new Date('2026-01-01T12:00:00Z')
const ago = (ms: number) => new Date(now.getTime() - ms)
const member = (state: MemberState) => memberOf('n', { url: 'http://gossip', state })

/** Returns the state and URL of a node, based on gossip and a table row that was read `age` ms ago. */
function believed(
  state: MemberState | undefined,
  row: { renewed: number; left?: number } | undefined,
  age = 1000,
): string {
  const read = row && {
    ...nodeView({ url: 'http://table', now, renewedAt: ago(row.renewed) }),
    leftAt: row.left === undefined ? null : ago(row.left),
  }
  const peer = new KnownPeers({
    membership: { get: () => state && member(state) },
    nodes: { get: () => read, all: () => [], age: () => age },
    sessions: { readOne: () => Promise.resolve() },
    links: { cutSince: () => undefined, relayTo: () => undefined, wasIsolated: () => false },
  }).get('n')
  return peer === undefined ? 'unknown' : `${peer.failed ? 'failed' : 'there'} ${peer.url}`
}

t.test('derives the state and URL of other nodes from gossip and the database', async (t) => {
  t.equal(believed('alive', undefined), 'there http://gossip')
  t.equal(believed('suspect', { renewed: 60_000 }), 'there http://gossip')
  t.equal(believed('leaving', { renewed: 1000 }), 'there http://gossip')
  t.equal(believed('failed', undefined), 'failed http://gossip')
  t.equal(believed('failed', { renewed: 30_000 }), 'failed http://table')
  t.equal(believed('failed', { renewed: 2000 }), 'there http://table', 'only gossip is interrupted')
  t.equal(believed('failed', { renewed: 2000 }, 9000), 'failed http://table', 'the row is too old')
  t.equal(believed(undefined, { renewed: 1000, left: 5000 }), 'there http://table', 'restarting')
  t.equal(believed(undefined, { renewed: 60_000, left: 60_000 }), 'failed http://table')
  t.equal(believed(undefined, { renewed: 2000 }, 25_000), 'there http://table', 'it has just left')
  t.equal(
    believed(undefined, { renewed: 60_000 }),
    'failed http://table',
    'it had already failed when the row was read',
  )
  t.equal(believed(undefined, undefined), 'unknown')
})

t.test(
  'a node without a connection is reached through another one, or counts as failed',
  async (t) => {
    const since = ago(5000)
    const peers = (relay?: Relay) =>
      new KnownPeers({
        membership: { get: () => member('alive') },
        nodes: { get: () => undefined, all: () => [nodeView({ name: 'n' })], age: () => 0 },
        sessions: { readOne: () => Promise.resolve() },
        links: { cutSince: () => since, relayTo: () => relay, wasIsolated: () => false },
      })
    const through = peers({ name: 'relay', url: 'http://relay' })
    t.match(through.get('n'), { name: 'n', url: 'http://relay', via: 'relay', failed: false })
    t.strictSame(through.others('own'), [], 'this node cannot ask it itself')
    t.match(peers().get('n'), strictly({ failed: true, since }))
  },
)

t.test(
  'a node that was isolated tries the others, unless the table says that they failed',
  async (t) => {
    const peerAfter = (renewed: number) =>
      new KnownPeers({
        membership: { get: () => member('failed') },
        nodes: {
          get: () => nodeView({ now, renewedAt: ago(renewed) }),
          all: () => [],
          age: () => 60_000,
        },
        sessions: { readOne: () => Promise.resolve() },
        links: { cutSince: () => ago(50_000), relayTo: () => undefined, wasIsolated: () => true },
      }).get('n')
    t.equal(peerAfter(2000)?.failed, false)
    t.equal(peerAfter(30_000)?.failed, true)
  },
)
