import { Readable } from 'node:stream'
import t from 'tap'
import type { AuditEntry } from '../../src/audit/audit-entry.ts'
import type { AuditEvent } from '../../src/audit/audit-event.ts'
import { allEntries, type AuditPage } from '../../src/audit/audit-store.ts'
import { chained, chainKey } from '../../src/audit/chain.ts'
import { problemSentence, restoreSentence, verifyChain } from '../../src/audit/verify.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { FORGED_KEY, KEY, MemoryChain, NOW, OTHER_KEY, pruned, signIn } from './memory-chain.ts'

type Options = Partial<Parameters<typeof verifyChain>[1]>
type Case = readonly [what: string, chain: MemoryChain, problems: string, options?: Options]

function chainOf(length = 6): MemoryChain {
  const chain = new MemoryChain()
  while (chain.entries.length < length) chain.add(signIn('ann'))
  return chain
}

const verdictOf = ({ entries }: MemoryChain, options: Options = {}) =>
  verifyChain(Readable.from(entries.filter(({ number }) => number > (options.after ?? 0))), {
    keys: [KEY],
    ...options,
  })

function testCases(title: string, cases: readonly Case[]): void {
  t.test(title, async (t) => {
    for (const [what, chain, wanted, options] of cases) {
      const { problems } = await verdictOf(chain, options)
      const words = problems.map(
        ({ kind, from, to }) => `${kind} ${from}${from === to ? '' : `-${to}`}`,
      )
      t.equal(words.join(', '), wanted, what)
    }
  })
}

t.test('names each restore with the time of its backup', async (t) => {
  const chain = chainOf(1)
  const madeAt = '2026-03-01T10:00:00.000Z'
  for (const details of [
    { command: 'backup', madeAt },
    { command: 'restore', madeAt },
    { command: 'restore', madeAt: 'never' },
  ]) {
    chain.add({ action: 'admin.command', details })
  }
  chain.add({ action: 'admin.request', details: { command: 'restore', madeAt } })
  const { restores } = await verdictOf(chain)
  t.strictSame(restores.map(restoreSentence), [`Entry 3: the backup of ${madeAt} was restored.`])
})

t.test('the hash of an entry stays the same in all releases', async (t) => {
  const key = chainKey(new ClusterKey(Buffer.alloc(32, 1)))
  const entry = {
    id: '00000000-0000-4000-8000-000000000000',
    at: '2026-03-01T10:00:00.123Z',
    node: 'n1',
    action: 'user.locked',
    user: 'ann',
    actor: 'root',
    address: '192.0.2.7',
  }
  for (const details of [
    { a: 1, b: ['x'], c: null },
    { c: null, a: 1, b: ['x'] },
  ]) {
    const [first] = chained([{ ...entry, details }], { last: undefined, key, now: NOW })
    t.equal(first?.hash, '3ecb590b4d82e6d0ca7be79b5292043a96610620149c422f23f421609a716399')
  }
})

t.test('a check of a sound chain counts its entries and returns the last as anchor', async (t) => {
  const chain = chainOf()
  const last = { number: 6, hash: chain.entries[5]?.hash }
  t.strictSame(await verdictOf(chain), { checked: 6, last, problems: [], restores: [] })
  t.strictSame(await verdictOf(chain, { after: 4 }), {
    checked: 2,
    last,
    problems: [],
    restores: [],
  })
  t.strictSame(await verdictOf(chainOf(0)), { checked: 0, last: null, problems: [], restores: [] })
})

const EVE = { user: 'eve' }
const withForeignEnd = chainOf(5)
withForeignEnd.entries.push(...chainOf().entries.slice(5))
const withOtherKey = () => chainOf(2).add(signIn('bob'), { key: OTHER_KEY })
const CUT: AuditEvent = { action: 'audit.cut' }

testCases('a check names each range of entries that was tampered with', [
  ['neighbours', chainOf().change(2, EVE).change(3, EVE), 'changed 2-3'],
  ['entries apart', chainOf().change(2, EVE).change(4, EVE), 'changed 2, changed 4'],
  ['two kinds', chainOf().change(2, EVE).remove(3, 4), 'changed 2, removed 3-4'],
  ['a hash', chainOf().change(2, { hash: 'x' }), 'changed 2'],
  ['a new entry', chainOf().add(signIn('eve'), { key: FORGED_KEY }), 'changed 7'],
  ['a closed gap', chainOf().remove(5).change(6, { number: 5 }), 'moved 5'],
  ['20 places later', chainOf().change(6, { number: 26 }), 'removed 6-25, moved 26'],
  ['21 places later', chainOf().change(6, { number: 27 }), 'removed 6-26, changed 27'],
  ['a genuine entry of another chain', withForeignEnd, 'unlinked 6'],
  ['an unknown key', withOtherKey(), 'other-key 3'],
  ['an earlier key', withOtherKey(), '', { keys: [OTHER_KEY, KEY] }],
  ["a node's report of a removed end", chainOf().add(CUT), 'cut 7'],
  ['such a report from the inbox', chainOf().add(CUT, { node: null }), ''],
])

const hiding = (event: AuditEvent, by: Parameters<MemoryChain['add']>[1] = {}) =>
  chainOf().add(event, by).remove(1, 2, 3)

testCases('only the retention entry of a node explains missing entries', [
  ['retention', hiding(pruned(3)), ''],
  ['retention that is not complete yet', hiding(pruned(5)), ''],
  ['more than it announced', hiding(pruned(1)), 'removed 2-3'],
  ['a later gap', hiding(pruned(3)).remove(5), 'removed 5'],
  ['a change in what it announced', hiding(pruned(5)).change(4, EVE), 'changed 4'],
  ['a forged entry', hiding(pruned(3), { key: FORGED_KEY }), 'removed 1-3, changed 7'],
  ['an unknown key', hiding(pruned(3), { key: OTHER_KEY }), 'removed 1-3, other-key 7'],
  ['a raised number', hiding(pruned(1)).change(7, pruned(3) as object), 'removed 1-3, changed 7'],
  ['an entry from the inbox', hiding(pruned(3), { node: null }), 'removed 1-3'],
  ['another action', hiding({ ...pruned(3), action: 'admin.request' }), 'removed 1-3'],
  ['a text as number', hiding({ ...pruned(3), details: { through: '3' } }), 'removed 1-3'],
])

const sound = chainOf()
const anchor = (number: number, hash = 'other') => ({ anchors: [{ number, hash }] })

testCases('an anchor reveals a removed or replaced end', [
  ['all entries as anchors', sound, '', { anchors: sound.entries }],
  ['beyond the end', sound, 'removed 7-8', anchor(8)],
  ['another hash at the end', sound, 'anchor 6', anchor(6)],
  ['its hash at another place', sound, 'anchor 3', anchor(3, sound.entries[4]?.hash)],
  ['before the checked part', sound, '', { ...anchor(3), after: 3 }],
  ['deleted by retention', hiding(pruned(3)), '', anchor(3)],
])

t.test('each problem has a sentence that names its entries', async (t) => {
  t.equal(problemSentence({ kind: 'removed', from: 3, to: 3 }), 'Entry 3: removed.')
  t.equal(problemSentence({ kind: 'removed', from: 3, to: 5 }), 'Entries 3 to 5: removed.')
  const remedy = problemSentence({ kind: 'other-key', from: 1, to: 1 })
  t.match(remedy, '--key-file')
  for (const kind of ['changed', 'moved', 'unlinked', 'cut', 'anchor'] as const) {
    t.match(problemSentence({ kind, from: 1, to: 1 }), /^Entry 1: \w.*\.$/, kind)
  }
})

t.test('a check or an export reads each entry of a long log once', async (t) => {
  const entries = Array.from({ length: 2500 }, (_, at) => ({ number: at + 1 }) as AuditEntry)
  const list = async (_: object, page: AuditPage) => {
    const part = 'after' in page ? entries.slice(page.after, page.after + page.limit) : []
    return { entries: part, next: part.at(-1)?.number }
  }
  const read: number[] = []
  for await (const { number } of allEntries({ list }, {}, 100)) read.push(number)
  t.strictSame([read.length, read[0], read.at(-1)], [2400, 101, 2500])
})
