import t from 'tap'
import { keptDetails, waitingEntry } from '../../src/audit/audit-entry.ts'
import { ACTION_FILTERS } from '../../src/audit/audit-event.ts'
import { detailTexts } from '../../src/audit/audit-text.ts'

const x = (length: number) => 'x'.repeat(length)
const items = (length: number) => Array.from({ length }, (_, index) => `item ${index}`)

t.test('an entry says who did what, where and when, with names of a limited length', async (t) => {
  const at = '2026-03-01T10:00:00.123Z'
  const event = { action: 'user.locked', user: x(257), actor: x(256) } as const
  const { id: _, ...entry } = waitingEntry(event, 'n1', new Date(at))
  t.strictSame(entry, { ...event, at, node: 'n1', user: `${x(256)}…`, address: null, details: {} })
})

t.test('details have a limited size, and only values that Postgres can store', async (t) => {
  const cases: readonly (readonly [what: string, given: unknown, kept: unknown])[] = [
    ['null', null, null],
    ['a boolean', false, false],
    ['a number', 0.5, 0.5],
    ['a number that JSON lacks', Infinity, 'Infinity'],
    ['an object', { a: 1 }, '{"a":1}'],
    ['a value without JSON text', () => 1, ''],
    ['the longest path', x(4096), x(4096)],
    ['a longer text', x(4097), `${x(4096)}…`],
    ['NUL and half of a character', 'a\0\ud800🚀', 'a\uFFFD\uFFFD🚀'],
    ['a list', [1, x(257)], ['1', `${x(256)}…`]],
    ['the longest list', items(200), items(200)],
    ['a longer list', items(201), [...items(200), '…']],
  ]
  for (const [what, given, kept] of cases) {
    t.strictSame(keptDetails({ value: given }), { value: kept }, what)
  }
  const many = Object.fromEntries(items(201).map((name) => [name, 1]))
  t.strictSame(Object.keys(keptDetails({ none: undefined, ...many })), items(200))
})

t.test('administrators see details in the order of their names, as harmless text', async (t) => {
  const details = { users: ['ann', 'bob'], count: 2, 'why\n': '\u001b[2J', groups: [] }
  t.strictSame(detailTexts({ details }), [
    ['count', '2'],
    ['groups', 'none'],
    ['users', 'ann, bob'],
    [String.raw`why\u000a`, String.raw`\u001b[2J`],
  ])
})

t.test('a filter can select an action or all actions of a subject', async (t) => {
  for (const filter of ['sign-in', 'sign-in.refused']) t.ok(ACTION_FILTERS.includes(filter), filter)
})
