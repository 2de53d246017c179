import t, { type Test } from 'tap'
import { Activity } from '../../src/sessions/idle/activity.ts'
import { BusySigns, MarkIdle, StopIdle } from '../../src/sessions/idle/idle-sessions.ts'
import { IdleWatch } from '../../src/sessions/idle/idle-watch.ts'
import type { IdleLimits } from '../../src/placement/limits.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import type { SessionChanges } from '../../src/sessions/session-store.ts'
import type { Session } from '../../src/sessions/session.ts'
import { logFields } from '../fixtures/log-fields.ts'
import { session } from '../fixtures/sessions/session.ts'
import { stoppedClock } from '../fixtures/stopped-clock.ts'

const SECOND = 1000
const LIMITS = { idleAfter: 20 * SECOND, stopIdleAfter: 40 * SECOND, maximumAge: 0 }
const USED = session({ state: 'Active', location: { kind: 'socket', path: '/run/ide.sock' } })

/** Runs a test with a node whose only session was started and used just now. */
function nodeTest(
  title: string,
  test: (t: Test, node: ReturnType<typeof nodeOf>) => Promise<void>,
  changes: Partial<Session & IdleLimits> = {},
): void {
  t.test(title, (t) => test(t, nodeOf(t, changes)))
}

function nodeOf(t: Test, changes: Partial<Session & IdleLimits>) {
  const pass = stoppedClock(t, USED.lastUsedAt.getTime())
  const { idleAfter, stopIdleAfter, maximumAge, ...first } = { ...USED, ...LIMITS, ...changes }
  const state = {
    row: first as Session | undefined,
    isAway: false,
    reads: 0,
    probes: 0,
    answer: async (): Promise<boolean | undefined> => false,
  }
  const sessionCache = new SessionCache()
  sessionCache.apply([first])
  const activity = new Activity()
  const idleLimitsOf = () => ({ idleAfter, stopIdleAfter, maximumAge })
  const limits = { idleLimitsOf, times: [idleAfter] }
  const { log, logged } = logFields()
  const parts = {
    node: USED.node,
    sessionCache,
    activity,
    watch: new IdleWatch({ activity, limits, isLive: () => true }),
    signs: new BusySigns({
      usage: { load: () => ({ cpuPercent: 0, terminalPrograms: 0 }) },
      runs: { isBusy: () => (state.probes++, state.answer()) },
    }),
    store: {
      some: async (ids: readonly string[]) => {
        state.reads++
        return state.row && ids.includes(state.row.id) ? [state.row] : []
      },
      update: async (_: string, version: number, to: SessionChanges) => {
        if (state.row?.version !== version) return undefined
        return (state.row = { ...state.row, ...to, version: version + 1 })
      },
    },
    canSee: () => (state.isAway ? Promise.reject(new Error('away')) : Promise.resolve()),
    log,
  }
  const [marking, stopping] = [new MarkIdle(parts), new StopIdle(parts)]
  const shutdown = new AbortController()
  const after = (task: MarkIdle | StopIdle) => async (seconds: number) => {
    pass(seconds * SECOND)
    await task.run(shutdown.signal)
    return sessionCache.get(USED.id)?.state
  }
  const [mark, stop] = [after(marking), after(stopping)]
  return { ...parts, state, limits, logged, marking, stopping, shutdown, mark, stop }
}

nodeTest('an unused session becomes Idle, and Active when it is used or busy', async (t, node) => {
  t.equal(await node.mark(19), 'Active')
  t.equal(node.state.row?.version, 1, 'a check without news writes nothing')
  t.equal(await node.mark(1), 'Idle')
  node.activity.used(USED.id)
  t.equal(await node.mark(0), 'Active')
  t.equal(await node.mark(20), 'Idle')
  node.state.answer = async () => true
  t.equal(await node.mark(0), 'Active')
  node.state.answer = async () => false
  t.equal(await node.mark(19), 'Active', 'the idle time counts from the end of the work')
  t.equal(await node.mark(1), 'Idle')
  t.equal(node.state.reads, 0)
})

nodeTest('a session keeps what makes it active until it is used or Idle', async (t, node) => {
  const causeAfter = async (seconds: number, isBusy: boolean) => {
    node.state.answer = async () => isBusy
    await node.mark(seconds)
    return node.state.row?.activeCause
  }
  const first = await causeAfter(10, true)
  t.strictSame(first, { sign: 'ide', programs: [], since: new Date(Date.now()).toISOString() })
  t.equal(await causeAfter(5, false), first, 'a pause of the work')
  t.equal(await causeAfter(5, true), first)
  node.activity.used(USED.id)
  t.equal((await causeAfter(10, true))?.since, new Date(Date.now()).toISOString(), 'after a use')
  t.equal(await causeAfter(20, false), null)
})

nodeTest(
  'a session is stopped at its maximum age even while it is in use',
  async (t, { stop }) => void t.equal(await stop(5), 'Stopping'),
  { maximumAge: 5 * SECOND },
)

for (const [changes, seconds] of [
  [{}, 10],
  [{ stopIdleAfter: 0 }, 10],
  [{ stopIdleAfter: 8 * SECOND }, 4],
] as const) {
  const title = `an IDE is first asked after half of the shorter limit: ${JSON.stringify(changes)}`
  nodeTest(
    title,
    async (t, { state, mark }) => {
      await mark(seconds - 1)
      t.equal(state.probes, 0)
      await mark(1)
      t.equal(state.probes, 1)
    },
    changes,
  )
}

nodeTest('a session that was in use a moment ago shows when it will stop', async (t, node) => {
  await node.mark(1)
  t.equal(node.watch.outlook(USED).stopsAt, Date.now() + 39 * SECOND)
})

nodeTest(
  'a session on an external cluster stays Active while it is used through another node',
  async (t, { state, mark }) => {
    await mark(10)
    state.row = { ...USED, lastUsedAt: new Date(Date.now()) }
    t.equal(await mark(15), 'Active')
    t.equal(await mark(5), 'Idle')
  },
  { cluster: 'hpc' },
)

for (const changes of [
  { node: 'other', cluster: 'hpc' },
  { state: 'Starting' },
  { state: 'Lost' },
  { state: 'Stopping', desired: 'stopped' },
] as const) {
  nodeTest(
    `limits do not concern a session with ${JSON.stringify(changes)}`,
    async (t, { state, mark, stop }) => {
      await mark(40)
      await stop(0)
      t.strictSame([state.row?.version, state.probes, state.reads], [1, 0, 0])
    },
    { ...changes, maximumAge: SECOND },
  )
}

nodeTest('a session that leaves the node during a check is left alone', async (t, node) => {
  const [moved, removed] = [session({ ...USED, id: 'moved' }), session({ ...USED, id: 'removed' })]
  node.sessionCache.apply([moved, removed])
  node.state.answer = async () => {
    node.sessionCache.apply([{ ...moved, node: 'other', version: 2 }])
    node.sessionCache.remove(removed.id)
    node.state.row = undefined
    return false
  }
  t.equal(await node.mark(20), 'Active')
  t.equal(node.state.probes, 1)
})

nodeTest('during an outage no session becomes Idle, or is due', async (t, node) => {
  await node.mark(10)
  node.state.isAway = true
  t.equal(await node.mark(30), 'Active')
  node.state.isAway = false
  t.equal(await node.stop(0), 'Active')
})

nodeTest('a node that shuts down changes no session', async (t, { shutdown, mark, stop }) => {
  shutdown.abort()
  t.strictSame([await mark(40), await stop(0)], ['Active', 'Active'])
})

for (const [changes, why] of [
  [{}, 'after 40 seconds of inactivity.'],
  [
    { maximumAge: 40 * SECOND, stopIdleAfter: 0 },
    'because it reached the maximum age of 40 seconds.',
  ],
] as const) {
  nodeTest(
    `a session is stopped ${why.slice(0, -1)}, and its owner learns why`,
    async (t, { state, sessionCache, logged, mark, stop }) => {
      sessionCache.apply([session({ id: 'starting' })])
      await mark(39)
      state.isAway = true
      t.equal(await stop(0), 'Idle', 'a run with nothing to do needs no other service')
      state.isAway = false
      t.equal(await stop(1), 'Stopping')
      const stopReason = `Stopped ${why}`
      const reasons = { reason: `Stopping ${why}`, stopReason, stopCode: 'limit' }
      t.match(state.row, { desired: 'stopped', ...reasons })
      t.strictSame([logged.info, state.reads], [[{ session: USED.id, reason: stopReason }], 1])
    },
    changes,
  )
}

type Node = ReturnType<typeof nodeOf>
const rowWith =
  (changes: () => Partial<Session>) =>
  ({ state }: Node) =>
    void (state.row = { ...USED, version: 9, ...changes() })

for (const [what, meanwhile] of [
  ['has become busy', ({ state }: Node) => void (state.answer = async () => true)],
  ['does not answer', ({ state }: Node) => void (state.answer = async () => undefined)],
  ['was used through another node', rowWith(() => ({ lastUsedAt: new Date(Date.now()) }))],
  ['is kept by its owner', rowWith(() => ({ keepUntil: new Date(Date.now() + SECOND) }))],
  ['is being killed', rowWith(() => ({ desired: 'killed' }))],
  ['was removed', ({ state }: Node) => void (state.row = undefined)],
  ['changes at the last moment', ({ store }: Node) => void (store.update = async () => undefined)],
] as const) {
  nodeTest(`a due session is not stopped if it ${what}`, async (t, node) => {
    await node.mark(40)
    meanwhile(node)
    t.equal(await node.stop(0), 'Idle')
    t.strictSame(node.logged.info, [])
  })
}

nodeTest('short limits make the checks more frequent', async (t, node) => {
  const periods = () => [node.marking.period, node.stopping.period]
  t.strictSame(periods(), [10 * SECOND, 2 * SECOND])
  node.limits.times = [3600 * SECOND]
  t.strictSame(periods(), [15 * SECOND, 5 * SECOND])
})
