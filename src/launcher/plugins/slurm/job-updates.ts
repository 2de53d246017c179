import { isFinalStatus } from '../../service/job.ts'
import { countingCopy, hasBegun, mayLackPermit } from './copies.ts'
import { type JobFolders, KILL_FILE, permitOf, placeOf, STOP_FILE } from './job-folders.ts'
import type { SlurmRecord } from './job-record.ts'
import { jobState, NEVER_BEGUN, NO_FOLDER, NO_RESULT, outlookOf, storedState } from './job-state.ts'
import type { JobTable } from './job-table.ts'
import type { QueuedJob, SeenJob } from './listing.ts'

/** Slurm estimates the start of a job anew all the time. Smaller differences are not reported, in ms. */
const NOTABLE = 60_000

/** After this time, in ms, any Launcher submits a lost job again. Before, only the one that submitted it does so. */
const ANYONE_AFTER = 30_000

/** The facts about a job that has ended without Slurm. */
const RAN_TO_END = { hasStarted: true, endsAt: Number.NaN }

/** Applies what Slurm says to the records of the jobs. */
export class JobUpdates {
  readonly #jobs: JobTable
  readonly #folders: JobFolders
  readonly #resubmit: (job: SlurmRecord) => Promise<'impossible' | undefined>
  /** When the jobs that were missing in the last look were first missing. */
  #missing: ReadonlyMap<string, number> = new Map()
  readonly #recovering = new Set<string>()
  /** The jobs that may have ended although Slurm says that they run. */
  readonly #doubtful = new Set<string>()

  /** `resubmit` submits a job again that Slurm has lost before it began. */
  constructor(parts: {
    jobs: JobTable
    folders: JobFolders
    resubmit: (job: SlurmRecord) => Promise<'impossible' | undefined>
  }) {
    this.#jobs = parts.jobs
    this.#folders = parts.folders
    this.#resubmit = parts.resubmit
  }

  /** Checks once for each job that runs whether it has ended. A controller that was killed may have forgotten its end. */
  doubtRunning(): void {
    for (const { id, status } of this.#jobs.list()) {
      if (!isFinalStatus(status)) this.#doubtful.add(id)
    }
  }

  /**
   * Updates a job that Slurm lists once or several times. Returns the job for `conclude` if its node has lost it before it
   * began.
   */
  async update(id: string, copies: readonly QueuedJob[]): Promise<SeenJob | undefined> {
    const job = this.#jobs.get(id)
    if (job === undefined || job.slurmId === null || isFinalStatus(job.status)) return
    const copy = await this.#choose(job, copies)
    if (copy === undefined) return
    const found = this.#isDoubtful(job, copy)
      ? await this.#folders.inspect(placeOf(job))
      : undefined
    const { exitCode, names = [] } = typeof found === 'object' ? found : {}
    // Another Launcher may have killed the job for its user.
    const killRequested = job.killRequested || names.includes(KILL_FILE)
    const isUnwanted = killRequested || names.includes(STOP_FILE)
    const isLost = copy.state === 'NODE_FAIL' && typeof found === 'object' && !isUnwanted
    if (isLost && !hasBegun(copy.slurmId, names)) {
      // Without its own permit, another attempt is on its way to Slurm.
      const isOpen = names.includes(permitOf(copy.comment.attempt))
      return isOpen ? { ...copy, state: NEVER_BEGUN } : undefined
    }
    if (copy.slurmId !== job.slurmId) {
      this.#jobs.change(id, { slurmId: copy.slurmId, attempt: copy.comment.attempt })
    }
    // Slurm sends signals to the program if it cancels the job or loses the node.
    const isSignalled = copy.state === 'CANCELLED' || copy.state === 'NODE_FAIL'
    if (exitCode !== undefined && !(isSignalled && exitCode > 128)) {
      this.apply(job, { ...copy, ...storedState(exitCode), ...RAN_TO_END })
      return
    }
    this.apply({ ...job, killRequested }, copy)
  }

  /**
   * Returns whether the folder may know more about a job than Slurm. A controller that was killed restarts with an older state: it
   * may start jobs again that have begun, cancel them, or not know that they have ended.
   */
  #isDoubtful({ id, status }: SlurmRecord, { state, hasStarted }: QueuedJob): boolean {
    if (state === 'PENDING') return status !== 'Pending'
    if (state === 'RUNNING') return this.#doubtful.delete(id)
    return hasStarted && (state === 'NODE_FAIL' || state === 'CANCELLED')
  }

  /** Applies the results of jobs that Slurm does not list any more or has lost. A missing result counts only after a second look. */
  conclude(results: ReadonlyMap<string, SeenJob>): void {
    const now = performance.now()
    const missing = new Map<string, number>()
    for (const [id, result] of results) {
      const job = this.#jobs.get(id)
      if (job === undefined) continue
      const isMissing = result.state === NO_RESULT || result.state === NEVER_BEGUN
      const since = this.#missing.get(id)
      if (isMissing) missing.set(id, since ?? now)
      if (isMissing && since === undefined) continue
      if (result.state !== NEVER_BEGUN) this.apply(job, result)
      else if (job.isOwn || now - (since ?? now) > ANYONE_AFTER) this.#recover(job, result)
    }
    this.#missing = missing
  }

  #recover(job: SlurmRecord, result: SeenJob): void {
    if (this.#recovering.has(job.id)) return
    this.#recovering.add(job.id)
    void this.#resubmit(job)
      .then((outcome) => {
        if (outcome === 'impossible') this.apply(job, result)
      })
      .finally(() => this.#recovering.delete(job.id))
  }

  /** Applies a state to a job. */
  apply({ id, killRequested }: SlurmRecord, seen: SeenJob): void {
    const job = this.#jobs.get(id)
    const state = jobState(seen, { killRequested })
    if (job === undefined || state === undefined || isFinalStatus(job.status)) return
    const host = seen.host || job.host
    const isPending = job.status === 'Pending'
    if (state.status === 'Pending' && !isPending) return
    const hasEnded = isFinalStatus(state.status)
    const outlook = outlookOf(seen, state)
    // A short job may have ended since the last look, but the Launcher expects each state.
    if (isPending && seen.hasStarted && hasEnded) {
      this.#jobs.change(id, { ...outlook, status: 'Running', statusMessage: '', host })
    }
    const isSame =
      job.status === state.status &&
      job.statusMessage === state.statusMessage &&
      job.host === host &&
      isNear(job.expectedStart, outlook.expectedStart) &&
      isNear(job.endsAt, outlook.endsAt)
    if (isSame) return
    this.#jobs.change(id, { ...state, ...outlook, host }, hasEnded ? seen.endsAt : Number.NaN)
  }

  /** Returns the copy that counts, or undefined if that is unknown. */
  async #choose(job: SlurmRecord, copies: readonly QueuedJob[]): Promise<QueuedJob | undefined> {
    const [first] = copies
    if (first === undefined) return undefined
    if (copies.length === 1 && !mayLackPermit(first)) return first
    const found = await this.#folders.inspect(placeOf(job))
    if (found === undefined) return undefined
    const names = found === 'missing' ? [] : found.names
    const copy = countingCopy(copies, names)
    if (copy === undefined) {
      // Another attempt may have begun, or be on its way to Slurm.
      const isOpen = names.some((name) => /^(permit|run)-/.test(name))
      if (isOpen || !copies.every(mayLackPermit)) return undefined
      return { ...first, state: NEVER_BEGUN }
    }
    if (!mayLackPermit(copy)) return copy
    if (!hasBegun(copy.slurmId, names)) return { ...copy, state: NO_FOLDER }
    // Slurm has started the same job twice, or the program itself has this exit code.
    const exitCode = found === 'missing' ? undefined : found.exitCode
    return { ...copy, ...(exitCode === undefined ? { state: NO_RESULT } : storedState(exitCode)) }
  }
}

function isNear(one: string | null, other: string | null): boolean {
  if (one === null || other === null) return one === other
  return Math.abs(Date.parse(one) - Date.parse(other)) < NOTABLE
}
