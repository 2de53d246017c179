import t from 'tap'
import type { Log } from '../../src/log.ts'
import { Activity } from '../../src/sessions/idle/activity.ts'
import { BusySigns, StopIdle } from '../../src/sessions/idle/idle-sessions.ts'
import { IdleWatch } from '../../src/sessions/idle/idle-watch.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import type { Session } from '../../src/sessions/session.ts'
import { session } from '../fixtures/sessions/session.ts'

const HOUR = 60 * 60_000
const { signal } = new AbortController()

/** A node that last checked its sessions nine hours ago. Its only session was last used at that time. */
function stopping(limits: { stopIdleAfter: number; maximumAge: number }) {
  const started = new Date(Date.now() - 9 * HOUR)
  const unused = session({
    state: 'Idle',
    createdAt: started,
    lastUsedAt: started,
    location: { kind: 'socket', path: '/run/ide.sock' },
  })
  const clock = { now: started.getTime(), elapsed: 0 }
  const sessionCache = new SessionCache()
  sessionCache.apply([unused])
  const watch = new IdleWatch({
    activity: new Activity(),
    limits: { idleLimitsOf: () => ({ idleAfter: HOUR / 4, ...limits }), times: [] },
    isLive: () => true,
    now: () => clock.now,
    elapsed: () => clock.elapsed,
  })
  watch.look(15_000)
  watch.saw(unused.id, false)
  const stopped: string[] = []
  const seen = { isAway: false }
  const task = new StopIdle({
    node: unused.node,
    sessionCache,
    watch,
    signs: new BusySigns({
      usage: { load: () => ({ cpuPercent: 0, terminalPrograms: 0 }) },
      runs: { isBusy: () => Promise.resolve(false) },
    }),
    store: {
      some: () => Promise.resolve([unused]),
      update: (id, _version, changes): Promise<Session> => {
        stopped.push(id)
        return Promise.resolve({ ...unused, ...changes, version: unused.version + 1 })
      },
    },
    canSee: () => (seen.isAway ? Promise.reject(new Error('away')) : Promise.resolve()),
    log: { info: () => undefined } as unknown as Log,
  })
  const pass = (ms: number, elapsed = ms) => {
    clock.now += ms
    clock.elapsed += elapsed
  }
  const watched = () => {
    for (let minutes = 0; minutes < 9 * 60; minutes++) {
      pass(60_000)
      watch.look(15_000)
    }
  }
  return { task, watch, pass, watched, seen, stopped, id: unused.id }
}

for (const limits of [
  { stopIdleAfter: 8 * HOUR, maximumAge: 0 },
  { stopIdleAfter: 0, maximumAge: 8 * HOUR },
]) {
  const which = limits.maximumAge === 0 ? 'unused' : 'old'

  t.test(`stops an ${which} session that was watched without a gap`, async (t) => {
    const { task, watched, stopped, id } = stopping(limits)
    watched()
    await task.run(signal)
    t.same(stopped, [id])
  })

  t.test(`does not stop an ${which} session right after the clock jumped`, async (t) => {
    const { task, pass, stopped } = stopping(limits)
    pass(9 * HOUR, 5000)
    await task.run(signal)
    t.same(stopped, [])
  })

  t.test(`does not stop an ${which} session right after an outage`, async (t) => {
    const { task, watch, watched, seen, stopped } = stopping(limits)
    watched()
    seen.isAway = true
    await task.run(signal)
    seen.isAway = false
    await task.run(signal)
    watch.look(15_000)
    await task.run(signal)
    t.same(stopped, [])
  })
}
