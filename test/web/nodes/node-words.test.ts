import t from 'tap'
import { NODE_STATES } from '../../../src/nodes/cluster-node.ts'
import {
  changedNodes,
  clusterSummary,
  nodeActions,
  nodeNotices,
  versionsOf,
} from '../../../src/web/nodes/node-words.ts'
import { clusterNode } from '../../browser/node-scenes.ts'

const now = new Date(2026, 0, 1, 12, 0, 0).getTime()
const at = (minutes: number) => new Date(now + minutes * 60_000).toISOString()
/** Formats the time like the page, in the current locale. */
const shown = (minutes: number) =>
  new Date(now + minutes * 60_000).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' })

t.test('the notice of a node says what happened, when, and what happens next', (t) => {
  const times = { seenAt: at(-3), leaseUntil: at(4), lostAt: null, leftAt: null }
  const cases: [changes: Parameters<typeof clusterNode>[1], wanted: string][] = [
    [{}, ''],
    [{ state: 'suspect' }, 'Gets no new sessions until it responds.'],
    [{ state: 'leaving' }, 'Shutting down or restarting. Its sessions keep running.'],
    [
      { state: 'failed' },
      `Last seen ${shown(-3)}. Its sessions will be marked as lost at ${shown(4)}.`,
    ],
    [{ state: 'failed', leaseUntil: at(-1) }, 'Its sessions will be marked as lost in a moment.'],
    [{ state: 'lost', lostAt: at(-2) }, `Lost since ${shown(-2)}. Its sessions come back`],
    [{ state: 'offline', leftAt: at(-1) }, `Shut down at ${shown(-1)}. Its sessions cannot`],
    [{ draining: true }, 'Gets no new sessions. Existing ones keep running.'],
    [{ draining: true, sessions: 0 }, 'Has no sessions left and can be stopped.'],
    [{ draining: true, sessions: 0, jobs: 1 }, 'Has no sessions left. Still runs 1 job.'],
    [{ draining: true, state: 'lost', sessions: 0 }, 'when it comes back'],
    [{ unreachable: ['b'] }, 'No connection to b. Check the network.'],
  ]
  for (const [changes, wanted] of cases) {
    const said = nodeNotices(clusterNode('a', { ...times, ...changes }), now).join(' ')
    t.ok(wanted === '' ? said === '' : said.includes(wanted), said)
  }
  for (const state of ['failed', 'lost', 'offline'] as const) {
    const said = nodeNotices(clusterNode('a', { ...times, state, sessions: 0 }), now)
    t.equal(said.length, 1, `${state}: does not mention sessions if the node has none`)
  }
  t.end()
})

t.test('the actions for a node depend on its state', (t) => {
  const running = ['drain'] as const
  const wanted = {
    alive: running,
    suspect: running,
    leaving: running,
    failed: ['remove'],
    lost: ['remove'],
    offline: ['remove'],
  }
  for (const state of NODE_STATES) {
    t.strictSame(nodeActions({ state, draining: false }), wanted[state], state)
    t.ok(nodeActions({ state, draining: true }).includes('undrain'), state)
    t.notOk(nodeActions({ state, draining: true }).includes('drain'), state)
  }
  t.end()
})

t.test('summarizes the cluster in one line', (t) => {
  const some = [
    clusterNode('a', { sessions: 1 }),
    clusterNode('b', { sessions: 0, draining: true }),
    clusterNode('c', { sessions: 2, state: 'suspect' }),
  ]
  t.equal(clusterSummary(some.slice(0, 1)), '1 node. 1 session.')
  t.equal(clusterSummary(some), '3 nodes, 1 of which accepts new sessions. 3 sessions.')
  t.equal(clusterSummary(some.slice(1)), '2 nodes, none of which accepts new sessions. 2 sessions.')
  t.end()
})

t.test('lists only versions of running nodes', (t) => {
  const nodes = [
    clusterNode('a', { version: '1.10.0' }),
    clusterNode('b', { version: '1.9.0' }),
    clusterNode('c', { version: '1.9.0', state: 'leaving' }),
    clusterNode('d', { version: '1.0.0', state: 'lost' }),
    clusterNode('e', { version: '1.1.0', state: 'offline' }),
  ]
  t.strictSame(versionsOf(nodes), [
    { version: '1.9.0', names: ['b', 'c'] },
    { version: '1.10.0', names: ['a'] },
  ])
  t.end()
})

t.test('announces changed nodes to screen readers', (t) => {
  const before = [clusterNode('a'), clusterNode('b'), clusterNode('c')]
  const after = [clusterNode('a', { load: 3 }), clusterNode('b', { state: 'failed' })]
  t.equal(changedNodes(before, after), 'b is now Failed. c was removed.')
  t.equal(changedNodes(after, [...after, clusterNode('d')]), 'd is now Alive.')
  t.equal(changedNodes(before, before), '')
  t.end()
})
