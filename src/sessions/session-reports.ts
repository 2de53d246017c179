import { EventEmitter } from 'node:events'
import { z } from 'zod'
import { memoryKills } from '../launcher/service/job-schemas.ts'
import { Durations } from '../system/durations.ts'
import { Tally } from '../system/tally.ts'
import { isOpen } from './external/next-external-step.ts'
import type { Activity } from './idle/activity.ts'
import type { IdleWatch } from './idle/idle-watch.ts'
import type { SessionCache } from './session-cache.ts'
import { type Session } from './session.ts'
import { isFinal } from '../placement/session-state.ts'
import { IDE_NAMES, type IdeName } from '../config/ide-names.ts'
import type { Usage } from './usage.ts'

const STALE_MS = 20_000
const GATHER_MS = 200

/**
 * What a node knows about a session it holds, beyond the stored row. Times are in ms since 1970.
 */
export const sessionReport = z.object({
  id: z.string().max(64),
  /** Percent of one processor; null if unknown. */
  cpuPercent: z.number().nullable(),
  memoryBytes: z.number().nullable(),
  lastUsedAt: z.number(),
  /** When it will be stopped if it stays unused and not busy; null if never or unknown. */
  stopsAt: z.number().nullable(),
  stopsFor: z.enum(['idle', 'age']).nullable(),
  memoryKills: memoryKills.optional(),
})

/**
 * What a node knows about a session it holds, beyond the stored row. Times are in ms since 1970.
 */
export type SessionReport = Readonly<z.infer<typeof sessionReport>>

interface SessionReportsDeps {
  /** The name of this node. */
  readonly node: string
  readonly usage: Usage
  readonly activity: Activity
  readonly watch: IdleWatch
  readonly sessionCache: SessionCache
}

/**
 * Provides reports about sessions on all nodes: measured here for this node's own sessions, and at
 * most 20 s old from the nodes that hold the others. Its event names the nodes with new reports.
 */
export class SessionReports extends EventEmitter<{ measured: [nodes: ReadonlySet<string>] }> {
  readonly #deps: SessionReportsDeps
  readonly #remote = new Map<string, { readonly report: SessionReport; readonly at: number }>()
  /** The nodes that have reported since the last event. */
  #gathered = new Set<string>()

  constructor(deps: SessionReportsDeps) {
    super()
    this.#deps = deps
    this.setMaxListeners(0)
    this.#deps.usage.on('measured', () => void this.emit('measured', new Set([deps.node])))
  }

  of(session: Session): SessionReport {
    if (session.node === this.#deps.node) return this.#own(session)
    const { id, lastUsedAt } = session
    const remote = this.#remote.get(id)
    if (remote !== undefined && performance.now() - remote.at < STALE_MS) return remote.report
    const unknown = { cpuPercent: null, memoryBytes: null, stopsAt: null, stopsFor: null }
    return { id, lastUsedAt: lastUsedAt.getTime(), ...unknown }
  }

  /**
   * Returns reports for other nodes, about each session that this node holds and that has not
   * ended.
   */
  own(): readonly SessionReport[] {
    return this.#deps.sessionCache
      .all()
      .filter(({ node, state }) => node === this.#deps.node && !isFinal(state))
      .map((session) => this.#own(session))
  }

  /** Accepts a report from the node `from`, if that node holds the session. */
  take(from: string, report: SessionReport): void {
    if (this.#deps.sessionCache.get(report.id)?.node !== from) return
    this.#remote.set(report.id, { report, at: performance.now() })
    // Reports about many sessions arrive separately; emit one event for all of them.
    const isFirst = this.#gathered.size === 0
    this.#gathered.add(from)
    if (!isFirst) return
    setTimeout(() => {
      const nodes = this.#gathered
      this.#gathered = new Set()
      this.emit('measured', nodes)
    }, GATHER_MS).unref()
  }

  forget(id: string): void {
    this.#remote.delete(id)
  }

  #own(session: Session): SessionReport {
    const usage = isFinal(session.state) ? undefined : this.#deps.usage.of(session)
    const ahead = isOpen(session) ? this.#deps.watch.outlook(session) : undefined
    return {
      id: session.id,
      cpuPercent: usage?.cpuPercent ?? null,
      memoryBytes: usage?.residentBytes ?? null,
      lastUsedAt: this.#deps.activity.lastUsed(session).getTime(),
      stopsAt: ahead?.stopsAt ?? null,
      stopsFor: ahead?.stopsFor ?? null,
      ...(usage?.memoryKills && { memoryKills: usage.memoryKills }),
    }
  }
}

/** Histogram bounds in seconds that suit the start of an IDE. */
const START_BOUNDS = [0.5, 1, 2, 3, 5, 7.5, 10, 15, 20, 30, 45, 60, 90, 120, 180, 300]

/** Reasons for a failed start: the IDE did not respond in time, ended early, or could not be launched. */
const START_FAILURES = ['timeout', 'ended', 'refused'] as const

function startFailure({
  reasonCode,
}: Pick<Session, 'reasonCode'>): (typeof START_FAILURES)[number] {
  if (reasonCode === 'start-timeout') return 'timeout'
  return reasonCode === 'ended-early' ? 'ended' : 'refused'
}

/**
 * Collects statistics about how this node's sessions start and why they are stopped, from changes
 * of their rows.
 */
export class SessionStarts {
  readonly #took = new Map<IdeName, Durations>(
    IDE_NAMES.map((ide) => [ide, new Durations(START_BOUNDS)]),
  )
  /** Number of sessions that failed before they were ready, by reason. */
  readonly failures = new Tally(START_FAILURES)
  #stoppedByLimits = 0

  constructor({ node, sessionCache }: { node: string; sessionCache: Pick<SessionCache, 'on'> }) {
    sessionCache.on('changed', (session, before) => {
      const { failedStart } = session
      if (failedStart?.node === node && before?.epoch === failedStart.epoch) {
        this.failures.add(startFailure(failedStart))
      }
      if (session.node !== node || before === undefined) return
      if (before.state === 'Starting') this.#started(session, before)
      if (session.stopCode === 'limit' && before.stopCode !== 'limit') this.#stoppedByLimits += 1
    })
  }

  /** Time from the request until the IDE responded. An app appears with its first start. */
  get took(): Readonly<Record<IdeName, Durations>> {
    return Object.fromEntries(this.#took)
  }

  /** Number of sessions that were stopped because of idle time or age. */
  get stoppedByLimits(): number {
    return this.#stoppedByLimits
  }

  #started(session: Session, before: Session): void {
    const { ide, state, stateAt } = session
    if (state === 'Failed') this.failures.add(startFailure(session))
    if (state !== 'Active') return
    const took = this.#took.get(ide) ?? new Durations(START_BOUNDS)
    this.#took.set(ide, took)
    took.add((stateAt.getTime() - before.stateAt.getTime()) / 1000)
  }
}
