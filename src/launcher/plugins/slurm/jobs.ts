import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isFinalStatus, type JobOperation } from '../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { maySee } from '../kit/job-record.ts'
import { ScratchLock } from '../kit/scratch-lock.ts'
import { JobAdoption } from './job-adoption.ts'
import { JobControl } from './job-control.ts'
import { JobFolders, placeOf } from './job-folders.ts'
import type { SlurmRecord } from './job-record.ts'
import { JobSubmission, type JobSubmissionParts } from './job-submission.ts'
import { JobTable } from './job-table.ts'
import { JobUpdates } from './job-updates.ts'
import { copiesOf, hasBegun } from './copies.ts'
import type { QueuedJob, SeenJob } from './listing.ts'
import { SlurmQueue } from './queue.ts'

/**
 * The pauses between a submission and the next looks at the queue, in ms. Users wait for the node of their session then, and
 * most jobs start within two seconds.
 */
const SOON = [200, 200, ...Array.from({ length: 16 }, () => 100)]
/** The longest time between two looks whether a job has begun, in ms. */
const BEGIN_EVERY = 5_000
/** The time between two searches for expired jobs, in ms. */
const EXPIRE_EVERY = 60_000

/** The dependencies of `SlurmJobs`. */
interface SlurmJobsParts extends JobSubmissionParts {
  readonly scratchPath: string
  /** How long ended jobs are kept, in ms. */
  readonly expiryMs: number
  /** The interval for reading Slurm's queue, in ms. */
  readonly interval: number
}

/**
 * The jobs of all Launchers in Slurm. The Launcher sees a job once Slurm has confirmed it. Only an answer from Slurm changes a
 * job, because a command that fails proves nothing.
 */
export class SlurmJobs {
  readonly #parts: SlurmJobsParts
  readonly #jobs: JobTable
  readonly #lock: ScratchLock
  readonly #queue: SlurmQueue
  readonly #folders: JobFolders
  readonly #adoption: JobAdoption
  readonly #updates: JobUpdates
  readonly #submission: JobSubmission
  readonly #control: JobControl
  #expiryMs: number
  #timers: NodeJS.Timeout[] = []
  #soon: NodeJS.Timeout | undefined
  #looksSoon = 0
  #current: Promise<boolean> = Promise.resolve(true)
  #next: Promise<boolean> | undefined
  #answers = true
  readonly #adopting = new Map<string, Promise<void>>()

  constructor(parts: SlurmJobsParts) {
    const { scratchPath, commands, log } = parts
    const jobs = new JobTable({ path: join(scratchPath, 'jobs'), log })
    const folders = new JobFolders({ commands })
    const refresh = () => this.#refreshAll()
    const recall = (id: string) => this.recall({ jobId: id })
    this.#parts = parts
    this.#expiryMs = parts.expiryMs
    this.#jobs = jobs
    this.#folders = folders
    this.#queue = new SlurmQueue({ commands, folders })
    this.#lock = new ScratchLock({ directory: scratchPath })
    this.#adoption = new JobAdoption({ ...parts, folders })
    this.#submission = new JobSubmission({ ...parts, jobs, folders, refresh, recall })
    const resubmit = (job: SlurmRecord) => this.#submission.resubmit(job)
    this.#updates = new JobUpdates({ jobs, folders, resubmit })
    this.#control = new JobControl({ commands, jobs, folders, refresh: () => this.refresh() })
  }

  /** Loads the jobs from disk and starts to follow them in Slurm. */
  async start(): Promise<void> {
    const { accounts, scratchPath, interval } = this.#parts
    await accounts.start()
    mkdirSync(scratchPath, { recursive: true, mode: 0o700 })
    await this.#lock.take()
    this.#jobs.load()
    this.#updates.doubtRunning()
    await this.#refreshAll()
    this.#expire()
    const polls = setInterval(() => void this.refresh(), interval)
    const expiries = setInterval(() => this.#expire(), EXPIRE_EVERY)
    this.#timers = [polls.unref(), expiries.unref()]
  }

  /** Stops following the jobs, which keep running. */
  stop(): void {
    for (const timer of this.#timers) clearInterval(timer)
    clearTimeout(this.#soon)
    this.#lock.release()
  }

  /** Changes how long ended jobs are kept. */
  keepFor(expiryMs: number): void {
    this.#expiryMs = expiryMs
  }

  /** Calls `listener` after each change of a job, until the returned function is called. */
  listen(listener: (job: SlurmRecord) => void): () => void {
    return this.#jobs.listen(listener)
  }

  /** Returns a job if the requesting user may see it. Otherwise throws a PluginError. */
  find({ jobId, username }: { readonly jobId: string; readonly username: string }): SlurmRecord {
    const job = this.#jobs.get(jobId)
    if (job?.slurmId && maySee({ username }, job.user)) return job
    throw new PluginError(PLUGIN_ERROR.jobNotFound, 'This job does not exist.')
  }

  /** Returns a running job. Throws a PluginError like `find`, or if the job is not running. */
  findRunning(request: { readonly jobId: string; readonly username: string }): SlurmRecord {
    const job = this.find(request)
    if (job.status === 'Running') return job
    throw new PluginError(PLUGIN_ERROR.jobNotRunning, 'The job is not running.')
  }

  /**
   * Returns a job once its script runs, or undefined if `signal` is aborted before. No step may start in the job earlier: Slurm
   * never notices that a node has lost a job if the job has steps.
   */
  async whenBegun(id: string, signal: AbortSignal): Promise<SlurmRecord | undefined> {
    for (let pause = 100; !signal.aborted;) {
      const job = this.#jobs.get(id)
      if (job === undefined) return undefined
      if (job.status !== 'Pending') {
        const found = await this.#folders.inspect(placeOf(job))
        const names = typeof found === 'object' ? found.names : []
        if (hasBegun(job.slurmId ?? '', names)) return job
        pause = Math.min(2 * pause, BEGIN_EVERY)
      }
      await delay(pause, undefined, { signal }).catch(() => undefined)
    }
    return undefined
  }

  /** Returns one job, or with the id `*` all jobs that the requesting user may see. Throws a PluginError like `find`. */
  requested(request: { readonly jobId: string; readonly username: string }): SlurmRecord[] {
    if (request.jobId !== '*') return [this.find(request)]
    return this.#jobs.list().filter(({ slurmId, user }) => slurmId && maySee(request, user))
  }

  /** Loads a job that this Launcher has never seen, because Slurm had already forgotten it. Never throws. */
  async recall({ jobId }: { readonly jobId: string }): Promise<void> {
    if (this.#jobs.get(jobId) !== undefined) return
    const job = await this.#adoption.recall(jobId)
    if (job === undefined || this.#jobs.get(jobId) !== undefined) return
    const results = await this.#queue.results([job])
    const result = results.get(jobId)
    if (result === undefined || this.#jobs.get(jobId) !== undefined) return
    this.#jobs.add(job)
    this.#updates.apply(job, result)
  }

  /** Submits a job as its user. Throws a PluginError with a message for the user if Slurm refuses it or does not answer. */
  async submit(submitted: SubmittedJob): Promise<SlurmRecord> {
    const jobId = await this.#submission.submit(submitted)
    this.#looksSoon = 0
    this.#lookSoon()
    return this.find({ jobId, username: '*' })
  }

  /** Controls a job. Throws a PluginError if its state does not allow the operation, or if Slurm does not answer. */
  async control(
    request: { readonly jobId: string; readonly username: string },
    operation: JobOperation,
  ): Promise<void> {
    await this.#control.control(this.find(request).id, operation)
  }

  /** Reads Slurm's queue and updates all jobs. Resolves with false if Slurm did not answer, which changes nothing. */
  refresh(): Promise<boolean> {
    // A look that has already begun may miss the latest changes, so all callers share the next one.
    this.#next ??= this.#current.then(() => {
      this.#next = undefined
      this.#current = this.#look().catch((error: unknown) => {
        this.#parts.log.error({ err: error }, 'Cannot update the jobs')
        return false
      })
      return this.#current
    })
    return this.#next
  }

  #lookSoon(): void {
    const pause = SOON[this.#looksSoon]
    if (pause === undefined || this.#soon !== undefined) return
    this.#soon = setTimeout(() => {
      this.#soon = undefined
      this.#looksSoon++
      void this.refresh().then(() => this.#lookSoon())
    }, pause).unref()
  }

  async #look(): Promise<boolean> {
    // Both lists come first, because Slurm may not list a job that is submitted meanwhile.
    const unconfirmed = this.#submission.unconfirmed()
    const isActive = ({ status, slurmId }: SlurmRecord) => slurmId && !isFinalStatus(status)
    const active = this.#jobs.list().filter(isActive)
    const listing = await this.#queue.list()
    this.#noteAnswer(listing)
    if (listing.kind === 'unknown') return false
    await Promise.all(unconfirmed.map((job) => this.#submission.confirm(job, listing.jobs)))
    const copies = copiesOf(listing.jobs)
    const lost = new Map<string, SeenJob>()
    const updates = [...copies].map(async ([id, each]) => {
      if (this.#jobs.get(id) !== undefined) {
        const missing = await this.#updates.update(id, each)
        if (missing !== undefined) lost.set(id, missing)
        return
      }
      // Reading the folders of many new jobs takes time, and must not delay the next look.
      if (!this.#adopting.has(id)) this.#adopting.set(id, this.#adopt(id, each))
    })
    await Promise.all(updates)
    const forgotten = active.filter(({ id }) => !copies.has(id))
    const results = await this.#queue.results(forgotten)
    // This listing cannot have the new id of a job that was submitted again meanwhile.
    const current = forgotten.flatMap(({ id, slurmId }) => {
      const result = this.#jobs.get(id)?.slurmId === slurmId ? results.get(id) : undefined
      return result === undefined ? [] : [[id, result] as const]
    })
    this.#updates.conclude(new Map([...lost, ...current]))
    return true
  }

  /** Refreshes, and waits until the jobs of other Launchers are known too. */
  async #refreshAll(): Promise<boolean> {
    const hasAnswered = await this.refresh()
    await Promise.all(this.#adopting.values())
    return hasAnswered
  }

  async #adopt(id: string, copies: readonly QueuedJob[]): Promise<void> {
    try {
      const adopted = await this.#adoption.adopt(id, copies)
      if (adopted === undefined || this.#jobs.get(id) !== undefined) return
      this.#jobs.add(adopted)
      // Reports the new job, even if it still waits.
      this.#jobs.change(id, {})
      await this.#updates.update(id, copies)
    } catch (error) {
      this.#parts.log.error({ err: error, job: id }, 'Cannot add a job of another Launcher')
    } finally {
      this.#adopting.delete(id)
    }
  }

  #noteAnswer(listing: { readonly kind: string; readonly message?: string }): void {
    const { log } = this.#parts
    const hasAnswered = listing.kind === 'seen'
    if (!hasAnswered && this.#answers)
      log.warn({ reason: listing.message }, 'Slurm does not answer')
    if (hasAnswered && !this.#answers) {
      log.info({}, 'Slurm answers again')
      this.#updates.doubtRunning()
    }
    this.#answers = hasAnswered
  }

  #expire(): void {
    const oldest = Date.now() - this.#expiryMs
    for (const job of this.#jobs.list()) {
      if (!isFinalStatus(job.status) || Date.parse(job.lastUpdateTime) > oldest) continue
      this.#jobs.forget(job.id)
      void this.#folders.remove(job).then((outcome) => {
        if (outcome.kind === 'done') return
        const about = { job: job.id, reason: outcome.message }
        this.#parts.log.warn(about, 'Cannot remove the folder of a job')
      })
    }
  }
}
