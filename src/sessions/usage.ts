import { EventEmitter } from 'node:events'
import type { JobUsage } from '../launcher/service/job.ts'
import type { Launcher } from '../launcher/service/launcher.ts'
import type { Task } from '../system/task.ts'
import { follow } from '../launcher/service/live-stream.ts'
import type { SessionCache } from './session-cache.ts'
import { type Session } from './session.ts'
import { isFinal } from '../placement/session-state.ts'

const STALE_MS = 20_000
const HISTORY_MS = 60_000
const GATHER_MS = 200

/** The recent activity of a session. */
export interface Load {
  /** Average processor use, in percent of one processor. */
  readonly cpuPercent: number
  /** See JobUsage. */
  readonly terminalPrograms: number | null
  readonly workingPrograms?: JobUsage['workingPrograms']
  /** The peak use of its GPUs, in percent of one; null if their current use is unknown. Missing without GPUs. */
  readonly gpuPercent?: number | null
}

interface Measured {
  readonly usage: JobUsage
  /** In ms by the monotonic clock. */
  readonly at: number
}

/** Keeps the latest resource use of each session's job, as measured by the Launcher. */
export class Usage extends EventEmitter<{ measured: [] }> {
  readonly #launcher: Pick<Launcher, 'usage'>
  readonly #jobs = new Map<string, Measured>()
  readonly #history = new Map<string, readonly Measured[]>()
  readonly #stopping = new AbortController()
  readonly #clusters: readonly (string | undefined)[]
  #following: Promise<unknown> | undefined
  #gathering: NodeJS.Timeout | undefined

  /** `clusters` are the Launcher clusters to follow, in which undefined is the default one. */
  constructor({
    launcher,
    clusters = [undefined],
  }: {
    launcher: Pick<Launcher, 'usage'>
    clusters?: readonly (string | undefined)[]
  }) {
    super()
    this.setMaxListeners(0)
    this.#launcher = launcher
    this.#clusters = clusters
  }

  /**
   * Follows the Launcher's measurements until `stop`, and reconnects after restarts of the
   * Launcher.
   */
  start(): void {
    this.#following = Promise.all(
      this.#clusters.map((cluster) =>
        follow(
          (signal) => this.#launcher.usage(signal, cluster),
          (usage) => this.take(usage),
          this.#stopping.signal,
        ),
      ),
    )
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    clearTimeout(this.#gathering)
    await this.#following
  }

  /** Returns the last measurement of the session, unless it is more than 20 s old. */
  of({ jobId }: { readonly jobId: string | null }): JobUsage | undefined {
    const known = jobId === null ? undefined : this.#jobs.get(jobId)
    return known && performance.now() - known.at < STALE_MS ? known.usage : undefined
  }

  /**
   * Returns the session's activity over the last `window` ms, at most a minute. Undefined without
   * current measurements, or with only one: the first measurement is an average over the whole life
   * of the session, including its start.
   */
  load(session: { readonly jobId: string | null }, window: number): Load | undefined {
    const now = this.of(session)
    const last = now && this.#jobs.get(now.id)
    if (now === undefined || last === undefined) return undefined
    const { cpuPercent, terminalPrograms, workingPrograms } = now
    const history = this.#history.get(now.id) ?? []
    if (history.length < 2) return undefined
    const first = history.find(({ at }) => last.at - at <= window)
    const elapsed = first === undefined ? 0 : last.at - first.at
    const others = { terminalPrograms, workingPrograms, ...gpuLoad(last, history, window) }
    if (first === undefined || elapsed === 0) return { cpuPercent, ...others }
    const seconds = Math.max(0, now.cpuSeconds - first.usage.cpuSeconds)
    return { cpuPercent: (100_000 * seconds) / elapsed, ...others }
  }

  /**
   * Adds a measurement. Measurements of many jobs arrive separately; one event is emitted for all of
   * them.
   */
  take(usage: JobUsage): void {
    const at = performance.now()
    const measured = { usage, at }
    this.#jobs.set(usage.id, measured)
    const recent = this.#history.get(usage.id)?.filter((each) => at - each.at <= HISTORY_MS)
    this.#history.set(usage.id, [...(recent ?? []), measured])
    this.#gathering ??= setTimeout(() => {
      this.#gathering = undefined
      for (const [id, known] of this.#jobs) {
        if (at - known.at <= STALE_MS) continue
        this.#jobs.delete(id)
        this.#history.delete(id)
      }
      this.emit('measured')
    }, GATHER_MS)
  }
}

/** Takes the peak, because each measurement covers at most a second, and programs pause between their steps. */
function gpuLoad(last: Measured, history: readonly Measured[], window: number): Partial<Load> {
  const { gpuPercent } = last.usage
  if (gpuPercent == null) return gpuPercent === null ? { gpuPercent } : {}
  const recent = history.filter(({ at }) => last.at - at <= window)
  return { gpuPercent: Math.max(...recent.map(({ usage }) => usage.gpuPercent ?? 0)) }
}

/** How long after the end of a session its last measurement is still written, in ms. */
const AFTER_END_MS = 30_000

/** The fields of this node's Workbench jobs that are needed here. */
interface MeasuredJob {
  readonly id: string
  readonly epoch: number
  readonly jobId: string | null
}

/** The resource use of a session or job, as measured by its node. */
export interface MeasuredUse {
  readonly kind: 'session' | 'job'
  readonly id: string
  readonly epoch: number
  /** Percent of one processor. */
  readonly cpuPercent: number
  readonly memoryBytes: number
  /** See JobUsage. */
  readonly peakBytes?: number
  /** Since the start. */
  readonly cpuSeconds: number
  /** Percent of one GPU; missing if unknown. */
  readonly gpuPercent?: number
}

interface NoteUsageDeps {
  readonly node: string
  readonly sessionCache: Pick<SessionCache, 'some'>
  readonly usage: Pick<Usage, 'of'>
  readonly unfinished: { note(uses: readonly MeasuredUse[]): Promise<void> }
  /** Returns this node's jobs that have not ended. */
  readonly jobs: () => Promise<readonly MeasuredJob[]>
  /** Returns the current time in ms since 1970. */
  readonly now?: () => number
}

/**
 * Writes the resource use of this node's sessions and jobs to the database, for administrators and
 * for the history.
 */
export class NoteUsage implements Task {
  readonly name = 'note-usage'
  readonly period = 15_000
  readonly #deps: NoteUsageDeps
  readonly #now: () => number

  constructor(deps: NoteUsageDeps) {
    this.#deps = deps
    this.#now = deps.now ?? (() => Date.now())
  }

  /** Writes all measurements once, or those of the sessions with these `ids`. Values without a new measurement stay unchanged. */
  async run(_signal?: AbortSignal, ids?: ReadonlySet<string>): Promise<void> {
    const sessions = this.#deps.sessionCache
      .some(ids)
      .filter((session) => session.node === this.#deps.node && this.#needsUsage(session))
    const jobs = ids === undefined ? await this.#deps.jobs() : []
    await this.#deps.unfinished.note([
      ...sessions.flatMap((session) => this.#measured('session', session)),
      ...jobs.flatMap((job) => this.#measured('job', job)),
    ])
  }

  #needsUsage({ state, stateAt }: Session): boolean {
    return !isFinal(state) || this.#now() - stateAt.getTime() < AFTER_END_MS
  }

  #measured(kind: MeasuredUse['kind'], work: MeasuredJob): readonly MeasuredUse[] {
    const use = this.#deps.usage.of(work)
    if (use === undefined) return []
    const { cpuPercent, cpuSeconds, residentBytes: memoryBytes, gpuPercent, peakBytes } = use
    const more = { ...(gpuPercent != null && { gpuPercent }), ...(peakBytes && { peakBytes }) }
    return [{ kind, id: work.id, epoch: work.epoch, cpuPercent, cpuSeconds, memoryBytes, ...more }]
  }
}
