import { EventEmitter } from 'node:events'
import { type WaitingLine, WaitingLines } from './queue/waiting-lines.ts'
import { isFinalJob, type WorkbenchJob } from './workbench-job.ts'

/** Events of the cache: a new, changed or ended job. */
interface RunningJobEvents {
  changed: [job: WorkbenchJob, before: WorkbenchJob | undefined]
}

/** What tells the versions of a row apart. */
type Stage = Pick<WorkbenchJob, 'version' | 'state'>

/** The maximum delay of late news, in ms. */
const LATE_MS = 10 * 60_000

/**
 * Caches all jobs of all nodes that have not ended. The table is authoritative; a row is accepted
 * only if its version is newer. For ended jobs only the version is kept, to recognize late news.
 */
export class RunningJobs extends EventEmitter<RunningJobEvents> {
  readonly #jobs = new Map<string, WorkbenchJob>()
  readonly #submitted = new Map<string, WorkbenchJob>()
  readonly #waiting = new WaitingLines()
  /** When each job was last updated here, in ms. */
  readonly #learnt = new Map<string, number>()
  readonly #ended = new Map<string, Stage & { readonly at: number }>()

  constructor() {
    super()
    this.setMaxListeners(0)
  }

  /** Returns the job with this id, if it has not ended. */
  get(id: string): WorkbenchJob | undefined {
    return this.#jobs.get(id)
  }

  /** Returns all jobs that have not ended, in no particular order. */
  all(): readonly WorkbenchJob[] {
    return [...this.#jobs.values()]
  }

  /** Returns the jobs that were submitted to the Launcher and have not ended. */
  submitted(): readonly WorkbenchJob[] {
    return [...this.#submitted.values()]
  }

  /** Returns the lines of the jobs that wait to be submitted to the Launcher. */
  lines(): readonly WaitingLine[] {
    return this.#waiting.all()
  }

  get hasWaiting(): boolean {
    return this.#jobs.size > this.#submitted.size
  }

  /** Returns the line in which a job waits; undefined if it does not. */
  lineOf(id: string): WaitingLine | undefined {
    const job = this.#jobs.get(id)
    return job?.submittedAt === null ? this.#waiting.lineOf(job) : undefined
  }

  /** Counts the user's jobs that were submitted to the Launcher and have not ended. */
  running(user: string): number {
    return this.submitted().filter((job) => job.user === user).length
  }

  /** Counts the user's jobs that wait to be submitted to the Launcher. */
  waiting(user: string): number {
    return this.lines().reduce((sum, line) => sum + (line[0].user === user ? line.length : 0), 0)
  }

  /**
   * Applies rows that were read or written. Rows older than the cached ones are ignored, unless the cached row was known
   * before the read began (`readSince`, by performance.now()): then a failover or restore has lost the newer version.
   */
  apply(rows: readonly WorkbenchJob[], readSince = -Infinity): void {
    for (const row of rows) {
      const known = this.#jobs.get(row.id)
      const ended = this.#ended.get(row.id)
      const before = known ?? ended
      const isLost = (this.#learnt.get(row.id) ?? ended?.at ?? Infinity) < readSince
      if (before !== undefined && !(isLost ? isOther(before, row) : before.version < row.version)) {
        continue
      }
      if (isFinalJob(row.state)) this.#bury(row)
      else this.#keep(row)
      this.emit('changed', row, known)
    }
  }

  /** Removes a job whose row was deleted. */
  remove(id: string): void {
    const job = this.#jobs.get(id)
    if (job?.submittedAt === null) this.#waiting.delete(job)
    this.#submitted.delete(id)
    this.#jobs.delete(id)
    this.#learnt.delete(id)
  }

  #keep(job: WorkbenchJob): void {
    this.remove(job.id)
    this.#jobs.set(job.id, job)
    this.#learnt.set(job.id, performance.now())
    if (job.submittedAt === null) this.#waiting.add(job)
    else this.#submitted.set(job.id, job)
  }

  #bury({ id, version, state }: WorkbenchJob): void {
    const now = performance.now()
    for (const [each, { at }] of this.#ended) {
      if (now - at < LATE_MS) break
      this.#ended.delete(each)
    }
    this.remove(id)
    this.#ended.delete(id)
    this.#ended.set(id, { version, state, at: now })
  }
}

/** After a lost version, the same number may belong to a different change. */
function isOther(known: Stage, row: Stage): boolean {
  return known.version !== row.version || known.state !== row.state
}
