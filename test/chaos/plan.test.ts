import t from 'tap'
import { FAULT_KINDS, planOf, SERVERS, STORM_MS } from './plan.ts'

t.test('a seed always gives the same plan, and a longer run begins with it', async (t) => {
  t.strictSame(planOf(7, 5), planOf(7, 5))
  t.strictSame(planOf(7, 9).slice(0, 5), planOf(7, 5))
  t.strictNotSame(planOf(8, 5), planOf(7, 5))
})

t.test('five minutes contain every kind of fault, and upgrade each node once', async (t) => {
  for (const seed of [1, 2, 3]) {
    const faults = planOf(seed, 5).flat()
    const kinds = new Set(faults.map(({ kind }) => kind))
    t.strictSame([...kinds].sort(), [...FAULT_KINDS, 'upgrade'].sort())
    const upgraded = faults.filter(({ kind }) => kind === 'upgrade').map(({ target }) => target)
    t.strictSame(upgraded.sort(), SERVERS)
  }
})

t.test('the faults of a storm overlap, and end within it', async (t) => {
  for (const storm of planOf(1, 20).slice(1)) {
    t.ok(storm.every(({ after, lasts }) => after >= 0 && after + lasts <= STORM_MS))
    t.ok(storm.some(({ after, lasts }, at) => after + lasts > (storm[at + 1]?.after ?? Infinity)))
  }
})
