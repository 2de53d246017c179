import { ok } from 'node:assert/strict'
import { fc } from '../../fixtures/properties.ts'
import t from 'tap'
import { isComputing, isMeant } from '../../../src/web/home/bulk-action.ts'
import {
  afterAll,
  afterClick,
  NO_SELECTION,
  onlyShown,
  type Selection,
} from '../../../src/web/list/selection.ts'
import { SESSION_STATES } from '../../../src/placement/session-state.ts'
import { inParallel } from '../../../src/web/list/use-bulk.ts'
import { sessionView } from '../../browser/scenes.ts'

const shown = ['a', 'b', 'c', 'd', 'e']
const ids = (selection: Selection) => [...selection.ids].toSorted().join('')
const click = (selection: Selection, id: string, range = false) =>
  afterClick(selection, { id, range, shown })

t.test('a click selects a row, and a second click deselects it', async (t) => {
  const one = click(NO_SELECTION, 'b')
  t.equal(ids(one), 'b')
  t.equal(ids(click(one, 'b')), '')
})

t.test('a click with Shift selects or deselects a range of rows in both directions', async (t) => {
  t.equal(ids(click(click(NO_SELECTION, 'b'), 'd', true)), 'bcd')
  t.equal(ids(click(click(NO_SELECTION, 'd'), 'b', true)), 'bcd')
  const all = afterAll(NO_SELECTION, shown)
  t.equal(ids(click(click(all, 'b'), 'd', true)), 'ae')
  t.equal(ids(click(NO_SELECTION, 'c', true)), 'c', 'without an earlier click, selects one row')
  const gone = { ids: new Set<string>(), anchor: 'gone' }
  t.equal(ids(click(gone, 'c', true)), 'c', 'selects one row if the row clicked earlier is gone')
})

t.test('selects all visible rows, then deselects them', async (t) => {
  const all = afterAll(click(NO_SELECTION, 'b'), shown)
  t.equal(ids(all), 'abcde')
  t.equal(ids(afterAll(all, shown)), '')
  t.equal(ids(afterAll(NO_SELECTION, [])), '')
})

t.test('never selects hidden rows', async (t) => {
  const clicks = fc.array(fc.tuple(fc.constantFrom(...shown, 'x'), fc.boolean()))
  await fc.assert(
    fc.property(clicks, fc.subarray(shown), (clicks, later) => {
      const selection = clicks.reduce((so, [id, range]) => click(so, id, range), NO_SELECTION)
      ok([...selection.ids].every((id) => shown.includes(id)))
      const visible = onlyShown(selection, later)
      ok([...visible.ids].every((id) => later.includes(id) && selection.ids.has(id)))
    }),
  )
  t.pass('for all examples')
})

t.test('offers remove only for ended sessions, and stop only for running ones', async (t) => {
  for (const state of SESSION_STATES) {
    const ended = state === 'Stopped' || state === 'Failed'
    t.equal(isMeant('remove', { state }), ended, state)
    t.equal(isMeant('force', { state }), !ended, state)
    t.equal(isMeant('stop', { state }), !ended && state !== 'Stopping', state)
  }
})

t.test('a session with CPU usage counts as busy, unless it has ended', async (t) => {
  t.ok(isComputing(sessionView('a', { cpuPercent: 80 })))
  t.notOk(isComputing(sessionView('a', { cpuPercent: 1 })))
  t.notOk(isComputing(sessionView('a', { cpuPercent: null })))
  t.notOk(isComputing(sessionView('a', { cpuPercent: 80, state: 'Stopped' })))
})

t.test('processes each item once, with limited concurrency', async (t) => {
  const done: number[] = []
  let running = 0
  let most = 0
  await inParallel([1, 2, 3, 4, 5, 6, 7], 3, async (item) => {
    running += 1
    most = Math.max(most, running)
    await new Promise((resolve) => setImmediate(resolve))
    running -= 1
    done.push(item)
  })
  t.strictSame(
    done.toSorted((a, b) => a - b),
    [1, 2, 3, 4, 5, 6, 7],
  )
  t.equal(most, 3)
})
