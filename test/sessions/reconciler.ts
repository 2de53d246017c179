import { EventEmitter } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import type { Job } from '../../src/launcher/service/job.ts'
import { ReconcileSessions } from '../../src/sessions/reconcile-sessions.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import type { SessionCopy } from '../../src/sessions/take-back/session-copy.ts'
import type { SessionRun } from '../../src/sessions/session-runs.ts'
import type { SessionChanges, SessionStore } from '../../src/sessions/session-store.ts'
import type { Session } from '../../src/sessions/session.ts'
import { logFields } from '../fixtures/log-fields.ts'
import { job, session } from '../fixtures/sessions/session.ts'

type Deps = ConstructorParameters<typeof ReconcileSessions>[0]

export const { id: ID, node: NODE } = session()
export const LOCATION = { kind: 'socket', path: '/run/ide.sock' } as const
export const LIMITS = { startTimeout: 60_000, stopTimeout: 10_000 }

/** Returns a job of the first run of the session, as the Launcher lists it. */
export function listed(changes: Partial<Job> = {}, epoch = 1, id = ID): SessionRun {
  return { session: id, epoch, run: job({ tags: [`key:${id}.${epoch}`], ...changes }) }
}

function memoryStore(sessions: readonly Session[]) {
  const rows = new Map(sessions.map((row) => [row.id, row]))
  const removed = new Map<string, number>()
  const put = (row: Session) => (rows.set(row.id, row), row)
  return {
    rows,
    removed,
    some: async (ids: readonly string[]) => ids.flatMap((id) => rows.get(id) ?? []),
    removals: async (ids: readonly string[]) =>
      new Map([...removed].filter(([id]) => ids.includes(id))),
    takeBack: async (row: Session): Promise<Session | undefined> =>
      put({ ...row, version: row.version + 1000 }),
    skipVersion: async (id: string, lost: number) => {
      const row = rows.get(id)
      if (row !== undefined && row.version <= lost) put({ ...row, version: lost + 1000 })
    },
    update: async (id: string, version: number, changes: SessionChanges) => {
      const row = rows.get(id)
      if (row?.version !== version) return undefined
      const stateAt = changes.state ? new Date(Date.now()) : row.stateAt
      return put({ ...row, ...changes, stateAt, version: version + 1 })
    },
  }
}

/** Returns the reconciler of a node, with its database and its Launcher in memory. */
export function reconcilerWith(
  sessions: readonly Session[],
  found: readonly SessionRun[] = [],
  cluster: string | null = null,
) {
  const store = memoryStore(sessions)
  const sessionCache = new SessionCache()
  sessionCache.apply(sessions)
  const { log, logged } = logFields()
  const launcher = { found, copies: new Map<string, SessionCopy>(), requests: [] as string[] }
  const jobs: Deps['runs'] = {
    list: async (ids) => launcher.found.filter((each) => ids?.has(each.session) ?? true),
    submit: async ({ id, epoch }) => {
      launcher.requests.push('submit')
      const submitted = listed({ clusterJobId: '77' }, epoch, id)
      launcher.found = [...launcher.found, submitted]
      return submitted.run
    },
    end: async ({ id }, ending) => void launcher.requests.push(`${ending} ${id}`),
    location: async () => LOCATION,
    isReady: async () => true,
    lastLines: async () => 'its last words',
    savedBytes: async () => undefined,
    copyOf: async (each) => launcher.copies.get(each.run.id),
  }
  const again: string[] = []
  const events = new EventEmitter().on('again', (id: string) => again.push(id))
  const deps: Deps = {
    node: NODE,
    cluster,
    isOwn: ({ node }) => node === NODE,
    store: store as Partial<SessionStore> as SessionStore,
    sessionCache,
    runs: jobs,
    limits: () => LIMITS,
    log,
    again: (id) => void events.emit('again', id),
  }
  const task = new ReconcileSessions(deps)
  const row = (id = ID) => store.rows.get(id)
  /** Changes a row as a request does. */
  const change = async (changes: SessionChanges) => {
    const changed = await store.update(ID, row()?.version ?? 0, changes)
    sessionCache.apply(changed ? [changed] : [])
  }
  /** Runs the task and the steps that it starts. A step that begins to sleep is interrupted. */
  const run = async (...ids: readonly string[]) => {
    const stop = new AbortController()
    await task.run(stop.signal, ids.length > 0 ? new Set(ids) : undefined)
    await setImmediate()
    stop.abort()
    await setImmediate()
  }
  return {
    parts: deps,
    task,
    store,
    sessionCache,
    launcher,
    jobs,
    again,
    events,
    logged,
    row,
    change,
    run,
  }
}
