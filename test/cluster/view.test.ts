import t from 'tap'
import type { Update } from '../../cluster/messages.ts'
import { changesBetween, syncTargets, toView } from '../../cluster/view.ts'

function record(
  name: string,
  {
    host = `10.0.0.${name.charCodeAt(0)}:7946`,
    state = 0,
    boot = 'first',
    startedAt = 1,
    going,
    sessions = 0,
  }: {
    host?: string
    state?: 0 | 1 | 2
    boot?: string
    startedAt?: number
    going?: 1 | 2
    sessions?: number
  } = {},
): Update {
  const meta = { n: name, b: boot, t: startedAt, u: 'http://x', v: '1', s: sessions, l: 0 }
  return { host, state, incarnation: 1, meta: going ? { ...meta, g: going } : meta }
}

t.test('the record of an address determines the state of its member', async (t) => {
  for (const [what, given, expected] of [
    ['alive', record('a'), 'alive'],
    ['suspect', record('a', { state: 1 }), 'suspect'],
    ['dead without leaving', record('a', { state: 2 }), 'failed'],
    ['about to leave', record('a', { going: 1 }), 'leaving'],
    ['suspect while leaving', record('a', { state: 1, going: 1 }), 'suspect'],
    ['died while leaving', record('a', { state: 2, going: 1 }), 'failed'],
    ['left as announced', record('a', { state: 2, going: 2 }), undefined],
  ] as const) {
    t.equal(toView([given]).get('a')?.state, expected, what)
  }
})

t.test('if several addresses share a name, the latest live one counts', async (t) => {
  const old = record('a', { host: '10.0.0.1:1', startedAt: 1 })
  const recent = record('a', { host: '10.0.0.2:1', startedAt: 2 })
  const address = (...records: readonly Update[]) => toView(records).get('a')?.address
  t.equal(address(old, recent), '10.0.0.2:1', 'the address that started later')
  t.equal(address(recent, old), '10.0.0.2:1')
  t.equal(address(old, { ...recent, state: 2 }), '10.0.0.1:1', 'the one that has not failed')
  t.equal(address({ ...old, state: 1 }, { ...recent, state: 2 }), '10.0.0.1:1')
  t.equal(toView([{ ...old, state: 2 }, record('a', { startedAt: 3, state: 2, going: 2 })]).size, 0)
})

t.test('the differences between two views become events', async (t) => {
  const alive = [record('a')]
  const failed = [record('a', { state: 2 })]
  for (const [what, before, after, expected] of [
    ['joins', [], alive, ['join']],
    ['joins as a suspect', [], [record('a', { state: 1 })], ['join']],
    ['is unknown until it is dead', [], failed, []],
    ['does not change', alive, alive, []],
    ['has another session', alive, [record('a', { sessions: 1 })], ['update']],
    ['is suspect', alive, [record('a', { state: 1 })], ['update']],
    ['is about to leave', alive, [record('a', { going: 1 })], ['update']],
    ['dies', alive, failed, ['fail']],
    ['stays dead', failed, failed, []],
    ['comes back', failed, alive, ['join']],
    ['comes back after a restart', failed, [record('a', { boot: 'second' })], ['join']],
    ['restarts', alive, [record('a', { boot: 'second' })], ['restart']],
    [
      'restarts elsewhere',
      alive,
      [record('a', { boot: 'second', host: '10.0.0.9:1' })],
      ['restart'],
    ],
    ['leaves', alive, [record('a', { state: 2, going: 2 })], ['leave']],
    ['is forgotten after its death', failed, [], []],
    ['one leaves and another joins', alive, [record('b')], ['leave', 'join']],
  ] as const) {
    const events = changesBetween(toView(before), toView(after)).map(({ event }) => event)
    t.same(events, expected, what)
  }
})

t.test('a sync goes to a live member, unknown seeds and some failed members', async (t) => {
  const records = [
    record('a'),
    record('b', { state: 1 }),
    record('c', { state: 2 }),
    record('d', { state: 2 }),
    record('e', { state: 2 }),
    record('f', { state: 2, going: 2 }),
  ]
  const [a, b, c, d, e, f] = records.map(({ host }) => host)
  const local = '10.0.0.1:1'
  const seeds = [local, a, c, '10.0.0.200:1'].filter((seed) => seed !== undefined)
  t.same(syncTargets({ records, seeds, local, random: () => 0 }), [a, c, '10.0.0.200:1', d])
  t.same(syncTargets({ records, seeds: [], local, random: () => 0.99 }), [b, e, d])
  t.notOk(syncTargets({ records, seeds: [], local, random: () => 0.99 }).includes(f ?? ''))
  t.same(syncTargets({ records: [], seeds: [], local, random: () => 0 }), [])
})
