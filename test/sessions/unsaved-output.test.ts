import t, { type Test } from 'tap'
import { Activity } from '../../src/sessions/idle/activity.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import type { Session } from '../../src/sessions/session.ts'
import { ReportUnsavedOutput } from '../../src/sessions/unsaved-output.ts'
import { session } from '../fixtures/sessions/session.ts'
import { stoppedClock } from '../fixtures/stopped-clock.ts'

/** Returns a function that lets time pass, runs the task while the IDE gives this answer, and returns the row. */
function nodeWith(t: Test, changes: Partial<Session> = {}) {
  let row = session({ state: 'Active', ...changes })
  let answer: boolean | null | undefined
  const pass = stoppedClock(t, row.lastUsedAt.getTime())
  const [sessionCache, activity] = [new SessionCache(), new Activity()]
  sessionCache.apply([row])
  const task = new ReportUnsavedOutput({
    node: session().node,
    sessionCache,
    activity,
    runs: { hasUnsavedOutput: async () => answer },
    store: {
      update: async (_, version, to) =>
        (row = { ...row, reasonCode: null, ...to, version: version + 1 }),
    },
  })
  return async (isUnsaved: typeof answer, seconds = 15) => {
    answer = isUnsaved
    pass(seconds * 1000)
    await task.run(new AbortController().signal)
    return { ...row, isBusy: activity.lastBusy(row)?.getTime() === Date.now() }
  }
}

t.test('a session warns and is busy until its IDE has saved the output', async (t) => {
  const after = nodeWith(t)
  t.match(await after(false), { reason: null, isBusy: false })
  t.match(await after(true), { reason: /cannot be saved/, isBusy: true })
  t.match(await after(undefined), { reason: /cannot be saved/, isBusy: true })
  t.match(await after(false), { reason: null, isBusy: false })
})

t.test(
  'the warning replaces a message of the cluster, but not that the session is suspended',
  async (t) => {
    const after = nodeWith(t, { reason: 'Out of memory.' })
    t.match(await after(false), { reason: 'Out of memory.' })
    t.match(await after(true), { reason: /cannot be saved/, isBusy: true })
    await t.test('suspended', async (t) => {
      const suspended = nodeWith(t, { reason: 'Suspended.', reasonCode: 'suspended' })
      t.match(await suspended(true), { reason: 'Suspended.' })
    })
  },
)

t.test('a session that keeps no output is asked only once', async (t) => {
  const after = nodeWith(t)
  await after(null)
  t.equal((await after(true)).reason, null)
})

t.test('sessions in use and sessions of other nodes are not asked', async (t) => {
  await t.test('in use', async (t) => t.equal((await nodeWith(t)(true, 14)).reason, null))
  t.equal((await nodeWith(t, { node: 'other' })(true)).reason, null)
})
