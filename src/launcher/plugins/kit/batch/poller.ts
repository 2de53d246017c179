import type { Log } from '../../../../log.ts'
import { isFinalStatus } from '../../../service/job.ts'
import { pauseOf } from './schedule.ts'
import type { JobTable } from './table.ts'

interface PollerDeps {
  readonly jobs: JobTable
  /** Updates all jobs. Resolves with how long the batch system took, in ms, or with undefined if it did not answer. */
  readonly look: () => Promise<number | undefined>
  /** The pause between two looks while jobs are likely to change, in ms. */
  readonly interval: number
  readonly log: Log
}

/** Runs the looks at the batch system: one at a time, on request and by the schedule. */
export class Poller {
  readonly #deps: PollerDeps
  /** When something last happened that is likely to change a job. */
  readonly #events = new Map<string, number>()
  #timer: NodeJS.Timeout | undefined
  #current: Promise<boolean> | undefined
  #next: Promise<boolean> | undefined
  #lookedAt = 0
  #responseMs = 0
  #silentSince: number | undefined
  #isRequested = false
  #isStopped = false

  constructor(deps: PollerDeps) {
    this.#deps = deps
  }

  /** Updates all jobs now. Resolves with false if the batch system did not answer, which changes nothing. */
  refresh(): Promise<boolean> {
    // A look that has already begun may miss the latest changes, so all callers share the next one.
    this.#next ??= Promise.resolve(this.#current).then(() => {
      this.#next = undefined
      this.#current = this.#look()
      return this.#current
    })
    return this.#next
  }

  /** Looks more often for a while, because this job is about to change. */
  expectChange(id: string): void {
    this.#events.set(id, performance.now())
    this.#plan()
  }

  /** Looks once more within an interval, because a client has asked about a job. */
  noteInterest(): void {
    this.#isRequested = true
    this.#plan()
  }

  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#timer)
  }

  async #look(): Promise<boolean> {
    clearTimeout(this.#timer)
    this.#isRequested = false
    const answerMs = await this.#deps.look().catch((error: unknown) => {
      this.#deps.log.error({ err: error }, 'Cannot update the jobs')
      return undefined
    })
    this.#lookedAt = performance.now()
    this.#responseMs = answerMs ?? 0
    this.#silentSince = answerMs === undefined ? (this.#silentSince ?? this.#lookedAt) : undefined
    this.#current = undefined
    this.#plan()
    return answerMs !== undefined
  }

  #plan(): void {
    clearTimeout(this.#timer)
    if (this.#isStopped || this.#current !== undefined) return
    const now = performance.now()
    const active = this.#deps.jobs.list().filter(({ status }) => !isFinalStatus(status))
    const ids = new Set(active.map(({ id }) => id))
    for (const id of this.#events.keys()) if (!ids.has(id)) this.#events.delete(id)
    const pause = pauseOf({
      jobs: active.map(({ id, status }) => ({
        isWaiting: status === 'Pending',
        quietFor: now - (this.#events.get(id) ?? Number.NEGATIVE_INFINITY),
      })),
      interval: this.#deps.interval,
      isAsked: this.#isRequested,
      answerMs: this.#responseMs,
      silentFor: now - (this.#silentSince ?? now),
    })
    if (pause === undefined) return
    const wait = Math.max(0, this.#lookedAt + pause - now)
    this.#timer = setTimeout(() => void this.refresh(), wait).unref()
  }
}
