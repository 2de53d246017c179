import t from 'tap'
import { Activity } from '../../src/sessions/idle/activity.ts'
import { IdleWatch } from '../../src/sessions/idle/idle-watch.ts'
import { stopSentence } from '../../src/sessions/idle/idle-sessions.ts'
import { formatDuration } from '../../src/system/formats/format-duration.ts'
import { session } from '../fixtures/sessions/session.ts'

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const LIMITS = { idleAfter: 15 * MINUTE, stopIdleAfter: 8 * HOUR, maximumAge: 0 }
const START = Date.parse('2026-01-01T20:00:00Z')
/** A session that was last used eight hours before START. */
const unused = session({ state: 'Idle' })

function watched() {
  const clock = { now: START - 24 * HOUR, elapsed: 0 }
  const activity = new Activity()
  const ended = new Set<string>()
  const watch = new IdleWatch({
    activity,
    limits: { idleLimitsOf: () => LIMITS, times: [] },
    isLive: (id) => !ended.has(id),
    now: () => clock.now,
    elapsed: () => clock.elapsed,
  })
  const leap = (ms: number, elapsed = ms) => {
    clock.now += ms
    clock.elapsed += elapsed
  }
  const pass = (ms: number, elapsed = ms) => {
    leap(ms, elapsed)
    watch.look(15_000)
  }
  for (let looked = 0; looked < 24 * HOUR; looked += MINUTE) pass(MINUTE)
  const stopsIn = () => {
    const { stopsAt } = watch.outlook(unused)
    return stopsAt === null ? null : (stopsAt - clock.now) / MINUTE
  }
  return { activity, ended, watch, leap, pass, stopsIn }
}

t.test('a session that was watched without a gap stops at its idle limit', async (t) => {
  const { watch, stopsIn } = watched()
  t.equal(stopsIn(), null, 'not before the first check')
  watch.saw(unused.id, false)
  t.equal(stopsIn(), 0)
})

t.test('a clock that is ahead of the database does not make a session older', async (t) => {
  const now = unused.startedAt.getTime() + 2 * HOUR
  const watch = new IdleWatch({
    activity: new Activity(),
    limits: { idleLimitsOf: () => ({ ...LIMITS, maximumAge: HOUR }), times: [] },
    isLive: () => true,
    clockAhead: () => 2 * HOUR,
    now: () => now,
  })
  t.equal(watch.outlook(unused).stopsAt, now + HOUR)
})

t.test('after a gap in watching, idle sessions get a grace period', async (t) => {
  for (const [what, gap] of [
    ['the machine was suspended', ({ pass }) => pass(10 * HOUR, 1000)],
    ['the clock was set', ({ pass }) => pass(10 * HOUR, 15_000)],
    ['the process was paused', ({ pass }) => pass(10 * MINUTE)],
    ['the limits have changed', ({ watch }) => watch.restart()],
  ] as [string, (parts: ReturnType<typeof watched>) => void][]) {
    const parts = watched()
    parts.watch.saw(unused.id, false)
    gap(parts)
    t.equal(parts.stopsIn(), 15, what)
    for (let minute = 0; minute < 15; minute++) parts.pass(MINUTE)
    t.equal(parts.stopsIn(), 0, 'the session stops after the grace period')
  }
})

t.test('the grace period applies before the next check, and starts at that check', async (t) => {
  for (const [what, gap] of [
    ['the machine was suspended', ({ leap }) => leap(10 * HOUR, 1000)],
    ['the clock was set', ({ leap }) => leap(10 * HOUR, 5000)],
    ['the process was paused', ({ leap }) => leap(10 * MINUTE)],
  ] as [string, (parts: ReturnType<typeof watched>) => void][]) {
    const parts = watched()
    parts.watch.saw(unused.id, false)
    parts.leap(5000)
    t.ok((parts.stopsIn() ?? 1) <= 0, 'a few seconds do not count as a gap')
    gap(parts)
    t.equal(parts.stopsIn(), 15, what)
    t.equal(parts.stopsIn(), 15, 'a second call returns the same time')
    parts.pass(5000)
    t.equal(parts.stopsIn(), 15)
    parts.pass(MINUTE)
    t.equal(parts.stopsIn(), 14)
  }
})

t.test('ignores late reports about a session that has ended', async (t) => {
  const { activity, ended, watch, stopsIn } = watched()
  watch.saw(unused.id, false)
  ended.add(unused.id)
  watch.forget(unused.id)
  watch.saw(unused.id, false)
  t.equal(stopsIn(), null, 'the session counts as never checked')
  watch.saw(unused.id, true)
  t.equal(activity.lastBusy(unused), null)
})

t.test(
  'no session is stopped during an outage of the Launcher or database, nor right after it',
  async (t) => {
    const { watch, pass, stopsIn } = watched()
    watch.saw(unused.id, false)
    watch.blind()
    t.equal(stopsIn(), 15)
    pass(MINUTE)
    t.equal(stopsIn(), 15)
    pass(MINUTE)
    t.equal(stopsIn(), 14)
  },
)

t.test(
  'a session that may be busy is kept for an hour, then stopped after a grace period',
  async (t) => {
    const { activity, watch, pass, stopsIn } = watched()
    for (let minute = 0; minute < 60; minute++) {
      watch.saw(unused.id, undefined)
      t.equal(stopsIn(), null)
      pass(MINUTE)
    }
    t.equal(activity.lastBusy(unused), null, 'an unknown state is not recorded as busy')
    watch.saw(unused.id, undefined)
    t.equal(stopsIn(), 15)
    watch.saw(unused.id, undefined)
    pass(MINUTE)
    t.equal(stopsIn(), 14)
  },
)

t.test('one unanswered check gives the session a grace period', async (t) => {
  const { watch, stopsIn, pass } = watched()
  watch.saw(unused.id, undefined)
  pass(MINUTE)
  watch.saw(unused.id, false)
  t.equal(stopsIn(), 15, 'the session may have been busy until now')
  watch.saw(unused.id, true)
  t.equal(stopsIn(), null)
  t.ok(watch.outlook({ ...unused, id: 'other' }))
})

t.test('the stop reason names the limit', async (t) => {
  t.equal(stopSentence('idle', LIMITS), 'Stopped after 8 hours of inactivity.')
  const aged = { ...LIMITS, maximumAge: 24 * HOUR }
  t.equal(stopSentence('age', aged), 'Stopped because it reached the maximum age of 24 hours.')
  for (const [ms, words] of [
    [10_000, '10 seconds'],
    [1, '1 second'],
    [90 * MINUTE, '1 hour 30 minutes'],
    [48 * HOUR, '2 days'],
    [75 * HOUR, '3 days 3 hours'],
  ] as const) {
    t.equal(formatDuration(ms), words)
  }
})
