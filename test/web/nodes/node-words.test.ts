import t from 'tap'
import { NODE_STATES } from '../../../src/nodes/cluster-node.ts'
import {
  changedNodes,
  clusterSummary,
  nodeActions,
  versionsOf,
} from '../../../src/web/nodes/node-words.ts'
import { clusterNode } from '../../browser/node-scenes.ts'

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
  t.equal(changedNodes(before, after), 'b is now Unreachable. c was removed.')
  t.equal(changedNodes(after, [...after, clusterNode('d')]), 'd is now Ready.')
  t.equal(changedNodes(before, before), '')
  t.end()
})
