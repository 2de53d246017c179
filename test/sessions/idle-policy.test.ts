import { fc } from '../fixtures/properties.ts'
import t from 'tap'
import { outlook, type IdleFacts } from '../../src/sessions/idle/idle-watch.ts'
import type { IdleLimits } from '../../src/placement/limits.ts'

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const NOW = Date.parse('2026-11-23T12:00:00Z')
const LIMITS: IdleLimits = { idleAfter: 15 * MINUTE, stopIdleAfter: 8 * HOUR, maximumAge: 0 }

const facts = (changes: Partial<IdleFacts> = {}): IdleFacts => ({
  startedAt: NOW - 24 * HOUR,
  lastUsedAt: NOW - HOUR,
  lastBusyAt: null,
  mayBeBusy: false,
  keepUntil: null,
  watchedSince: NOW - 24 * HOUR,
  ...changes,
})

const cases: readonly [
  what: string,
  facts: Partial<IdleFacts>,
  limits: Partial<IdleLimits>,
  state: 'Active' | 'Idle',
  /** In hours from now. */
  stopsIn: number | null,
  stopsFor: 'idle' | 'age' | null,
][] = [
  ['used just now', { lastUsedAt: NOW }, {}, 'Active', 8, 'idle'],
  ['unused for an hour', {}, {}, 'Idle', 7, 'idle'],
  ['unused for 8 hours', { lastUsedAt: NOW - 8 * HOUR }, {}, 'Idle', 0, 'idle'],
  ['unused for 9 hours', { lastUsedAt: NOW - 9 * HOUR }, {}, 'Idle', -1, 'idle'],
  ['unused, without an idle limit', {}, { stopIdleAfter: 0 }, 'Idle', null, null],
  ['busy', { mayBeBusy: true }, {}, 'Active', null, null],
  ['busy until now', { lastBusyAt: NOW }, {}, 'Active', 8, 'idle'],
  ['busy after its last use', { lastBusyAt: NOW - 0.5 * HOUR }, {}, 'Idle', 7.5, 'idle'],
  ['kept for 20 hours', { keepUntil: NOW + 20 * HOUR }, {}, 'Idle', 20, 'idle'],
  ['kept for less than the limit', { keepUntil: NOW + HOUR }, {}, 'Idle', 7, 'idle'],
  ['kept until an hour ago', { keepUntil: NOW - HOUR }, {}, 'Idle', 7, 'idle'],
  ['too old', {}, { maximumAge: 24 * HOUR }, 'Idle', 0, 'age'],
  ['too old, and busy', { mayBeBusy: true }, { maximumAge: 24 * HOUR }, 'Active', 0, 'age'],
  [
    'reaches the maximum age before the idle limit',
    {},
    { maximumAge: 25 * HOUR },
    'Idle',
    1,
    'age',
  ],
  [
    'reaches the idle limit before the maximum age',
    {},
    { maximumAge: 48 * HOUR },
    'Idle',
    7,
    'idle',
  ],
  [
    'too old, but kept',
    { keepUntil: NOW + HOUR, mayBeBusy: true },
    { maximumAge: 24 * HOUR },
    'Active',
    1,
    'age',
  ],
  [
    'not watched until now, and past the idle limit',
    { lastUsedAt: NOW - 9 * HOUR, watchedSince: NOW },
    {},
    'Idle',
    0.25,
    'idle',
  ],
  [
    'not watched until now, and before the idle limit',
    { watchedSince: NOW },
    {},
    'Idle',
    7,
    'idle',
  ],
  [
    'a short limit has a short grace period',
    { lastUsedAt: NOW - HOUR, watchedSince: NOW },
    { idleAfter: MINUTE, stopIdleAfter: 8 * MINUTE },
    'Idle',
    2 / 60,
    'idle',
  ],
  ['the clock was set back', { lastUsedAt: NOW + 100 * HOUR }, {}, 'Active', 8, 'idle'],
]

for (const [what, changes, limits, state, stopsIn, stopsFor] of cases) {
  t.strictSame(
    outlook(facts(changes), NOW, { ...LIMITS, ...limits }),
    { state, stopsAt: stopsIn === null ? null : NOW + stopsIn * HOUR, stopsFor },
    what,
  )
}

const moment = fc.integer({ min: NOW - 1000 * HOUR, max: NOW + 10 * HOUR })
const anyFacts = fc.record({
  startedAt: moment,
  lastUsedAt: moment,
  lastBusyAt: fc.option(moment),
  mayBeBusy: fc.boolean(),
  keepUntil: fc.option(fc.integer({ min: NOW - 100 * HOUR, max: NOW + 1000 * HOUR })),
  watchedSince: moment,
})
const anyLimits = fc.record({
  idleAfter: fc.integer({ min: 1, max: 100 * HOUR }),
  stopIdleAfter: fc.integer({ min: 0, max: 100 * HOUR }),
  maximumAge: fc.integer({ min: 0, max: 1000 * HOUR }),
})
const stopsAt = (...args: Parameters<typeof outlook>) => outlook(...args).stopsAt ?? Infinity

t.test('the idle policy holds for random inputs', async (t) => {
  await fc.assert(
    fc.property(anyFacts, anyLimits, (known, limits) => {
      const busy = outlook({ ...known, mayBeBusy: true }, NOW, limits)
      return busy.stopsFor !== 'idle' && busy.state === 'Active'
    }),
  )
  t.pass('a session that may be busy is not stopped as idle')

  await fc.assert(
    fc.property(anyFacts, anyLimits, fc.integer({ min: 1, max: HOUR }), (known, limits, more) => {
      return stopsAt({ ...known, keepUntil: NOW + more }, NOW, limits) >= NOW + more
    }),
  )
  t.pass('a kept session is not stopped before its keep time ends')

  await fc.assert(
    fc.property(
      anyFacts,
      anyLimits,
      fc.constantFrom('lastUsedAt', 'lastBusyAt', 'keepUntil', 'watchedSince', 'startedAt'),
      fc.integer({ min: 0, max: 100 * HOUR }),
      (known, limits, key, more) => {
        const later = { ...known, [key]: (known[key] ?? 0) + more }
        return stopsAt(later, NOW, limits) >= stopsAt(known, NOW, limits)
      },
    ),
  )
  t.pass('a later time in any input never makes a session stop earlier')

  await fc.assert(
    fc.property(anyFacts, anyLimits, fc.integer({ min: 1, max: 1000 }), (known, limits, now) => {
      const { stopIdleAfter, maximumAge } = limits
      fc.pre(stopIdleAfter > 8 && maximumAge > 8)
      const least = Math.min(stopIdleAfter, maximumAge, 60 * MINUTE) / 4
      return stopsAt({ ...known, watchedSince: NOW + now }, NOW + now, limits) >= NOW + now + least
    }),
  )
  t.pass('no session is stopped right after a gap in watching')
})
