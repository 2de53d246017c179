import { setImmediate as nextTurn } from 'node:timers/promises'
import t from 'tap'
import { STATE_FIELDS } from '../../src/launcher/service/job.ts'
import { Activity } from '../../src/sessions/idle/activity.ts'
import { BusySigns, MarkIdle } from '../../src/sessions/idle/idle-sessions.ts'
import { IdleWatch } from '../../src/sessions/idle/idle-watch.ts'
import { ReconcileSessions } from '../../src/sessions/reconcile-sessions.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import { SessionRuns } from '../../src/sessions/session-runs.ts'
import { SessionReports } from '../../src/sessions/session-reports.ts'
import type { Session } from '../../src/sessions/session.ts'
import { Usage } from '../../src/sessions/usage.ts'
import { session } from '../fixtures/sessions/session.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'

const { signal } = new AbortController()

function cacheOf(count: number, fields: (index: number) => Partial<Session>): SessionCache {
  const cache = new SessionCache()
  cache.apply(
    Array.from({ length: count }, (_, index) => session({ id: `s${index}`, ...fields(index) })),
  )
  return cache
}

function idleDeps() {
  const activity = new Activity()
  const idleLimitsOf = () => ({ idleAfter: 1000, stopIdleAfter: 0, maximumAge: 0 })
  const limits = { idleLimitsOf, times: [] }
  return { activity, watch: new IdleWatch({ activity, limits, isLive: () => true }) }
}

t.test(
  'after a change of one session, the reconciler asks for the state of its job alone',
  async (t) => {
    const asked: unknown[] = []
    const changed: string[] = []
    const launcher = { list: async (...query: unknown[]) => (asked.push(query), []) }
    const reconciler = new ReconcileSessions({
      node: 'own',
      cluster: null,
      isOwn: () => true,
      sessionCache: cacheOf(100, () => ({ state: 'Active' })),
      runs: new SessionRuns({ launcher, cluster: 'c' } as never),
      store: { update: async (id: string) => void changed.push(id) } as never,
      limits: () => ({ startTimeout: 1000, stopTimeout: 1000 }),
      log: silent,
      again: () => {},
    })
    await reconciler.run(signal, new Set(['s7']))
    t.strictSame(asked, [[['atelier-session:c', 'session:s7'], STATE_FIELDS, undefined]])
    t.strictSame(changed, ['s7'], 'sessions whose jobs it has not asked for do not count as gone')
  },
)

t.test("the cache follows the changes of each user's sessions", async (t) => {
  const cache = cacheOf(4, (index) => ({ user: index < 3 ? 'ada' : 'bob', version: 1 }))
  cache.apply([session({ id: 's0', user: 'ada', version: 2 })])
  cache.apply([session({ id: 's1', user: 'bob', version: 2 })])
  cache.remove('s2')
  const of = (user: string) => cache.ofUser(user).map(({ id, version }) => `${id}.${version}`)
  t.strictSame([of('ada'), of('bob').sort(), of('eve')], [['s0.2'], ['s1.2', 's3.1'], []])
})

t.test(
  'new reports name their nodes, so that only the pages of their users get an event',
  async (t) => {
    const sessionCache = cacheOf(3, (index) => ({ node: `node-${index}` }))
    const usage = new Usage({ launcher: {} as never })
    const reports = new SessionReports({ node: 'own', sessionCache, usage, ...idleDeps() })
    const events: string[][] = []
    reports.on('measured', (nodes) => events.push([...nodes]))
    const [first, second] = sessionCache.all() as [Session, Session]
    for (const each of [first, second, first]) reports.take(each.node, reports.of(each))
    await until(() => events.length > 0)
    usage.emit('measured')
    t.strictSame(events, [['node-0', 'node-1'], ['own']])
  },
)

t.test(
  'the checks of idle sessions leave turns for other work, and do not wait for each other',
  async (t) => {
    const location = { kind: 'socket', path: '/run/ide.sock' } as const
    const unused = { node: 'own', state: 'Active', location, lastUsedAt: new Date(0) } as const
    const answers: ((isBusy: boolean) => void)[] = []
    const running = new MarkIdle({
      node: 'own',
      sessionCache: cacheOf(100, () => unused),
      ...idleDeps(),
      signs: new BusySigns({
        usage: { load: () => undefined },
        runs: { isBusy: () => new Promise((resolve) => answers.push(resolve)) },
      }),
      store: { some: async () => [], update: async () => undefined },
      canSee: async () => {},
    }).run(signal)
    await nextTurn()
    t.ok(answers.length < 5)
    await until(() => answers.length === 100)
    for (const answer of answers) answer(true)
    await running
  },
)
