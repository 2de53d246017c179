import t from 'tap'
import { seedsOf } from '../../src/nodes/known-nodes.ts'

t.test('a node joins gossip through the configured seeds and the running nodes', async (t) => {
  const row = (name: string, changes: object = {}) => ({
    name,
    gossipAddress: `${name}:1`,
    leftAt: null,
    ...changes,
  })
  const rows = [
    row('own'),
    row('a'),
    row('left', { leftAt: new Date() }),
    row('single', { gossipAddress: null }),
    row('new', { gossipAddress: '' }),
  ]
  const seeds = {
    cluster: { enabled: true, fence_after_seconds: 0, lease_seconds: 40, seeds: ['seed:7946'] },
  }
  t.strictSame(seedsOf(seeds, rows, 'own'), ['seed:7946', 'a:1'])
})
