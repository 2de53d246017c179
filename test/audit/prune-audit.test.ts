import t from 'tap'
import { PruneAudit } from '../../src/audit/prune-audit.ts'
import { logFields } from '../fixtures/log-fields.ts'
import { strictly } from '../fixtures/strictly.ts'
import { FORGED_KEY, KEY, MemoryChain, NOW, OTHER_KEY, pruned, signIn } from './memory-chain.ts'

/** Returns a chain whose first two entries are from days that ended more than three days ago. */
function chainOf(key = KEY): MemoryChain {
  const chain = new MemoryChain()
  for (const time of ['03-01T12:00', '03-06T23:59', '03-07T00:00', '03-09T12:00']) {
    chain.add(signIn('ann'), { key, now: new Date(`2026-${time}Z`) })
  }
  return chain
}

async function prune(store: MemoryChain, days = 3) {
  const { log, logged } = logFields()
  const parts = { node: 'n1', key: KEY, store, log, days: () => days, now: () => NOW }
  await new PruneAudit(parts).run()
  return { numbers: store.entries.map(({ number }) => number), logged }
}

t.test('retention deletes whole days, and announces that in the chain and the log', async (t) => {
  const chain = chainOf()
  const { numbers, logged } = await prune(chain)
  t.strictSame(numbers, [3, 4, 5])
  const audit = chain.entries.at(-1)
  t.match(audit, { action: 'audit.pruned', node: 'n1', details: { through: 2, days: 3 } })
  t.strictSame(logged.info, [{ audit }])
})

t.test('retention keeps recent entries, and all entries with 0 days', async (t) => {
  for (const days of [30, 0]) t.strictSame((await prune(chainOf(), days)).numbers, [1, 2, 3, 4])
})

t.test('only the announcement of a node spares another one', async (t) => {
  for (const [what, chain, numbers] of [
    ['a node was killed after its announcement', chainOf().add(pruned(2)), [3, 4, 5]],
    ['an announcement of fewer entries', chainOf().add(pruned(1)), [3, 4, 5, 6]],
    ['a forged one', chainOf().add(pruned(2), { key: FORGED_KEY }), [3, 4, 5, 6]],
    ['one from the inbox', chainOf().add(pruned(2), { node: null }), [3, 4, 5, 6]],
  ] as const) {
    t.strictSame((await prune(chain)).numbers, numbers, what)
  }
})

t.test('retention announces again if another node has continued the chain first', async (t) => {
  const chain = chainOf()
  const append = chain.append.bind(chain)
  chain.append = (entries) => {
    if (chain.entries.length === 4) chain.add(signIn('bob'))
    return append(entries)
  }
  t.strictSame((await prune(chain)).numbers, [3, 4, 5, 6])
  t.equal(chain.entries.at(-1)?.action, 'audit.pruned')
})

t.test('retention deletes nothing on the word of an entry that it cannot verify', async (t) => {
  for (const [chain, warning] of [
    [chainOf().change(4, { storedAt: '2001-01-01' }), { number: 4, reason: /changed/ }],
    [chainOf(OTHER_KEY), { number: 2, reason: /key/ }],
  ] as const) {
    const { numbers, logged } = await prune(chain)
    t.strictSame(numbers, [1, 2, 3, 4])
    t.match(logged.warn, strictly([warning]))
  }
})
