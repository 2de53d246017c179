import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { AGENT_TAG, isFinalStatus, type JobOperation } from '../../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import type { SubmittedJob } from '../../../service/plugin-requests.ts'
import type { ScriptOptions } from '../batch-system.ts'
import { maySee, type JobRequest, jobNotFound, hasExpired } from '../job-record.ts'
import { ScratchLock } from '../scratch-lock.ts'
import { type BatchScriptOptions, batchScript } from '../start/batch-script.ts'
import { submittedProgram } from '../submitted-program.ts'
import { findRecord } from './adoption.ts'
import type { AccountCommands } from './commands.ts'
import { JobControl } from './control.ts'
import { permitOf } from './folder-state.ts'
import { JobFolders } from './folders.ts'
import { type BatchDeps, noResponseError } from './deps.ts'
import { Poller } from './poller.ts'
import type { BatchRecord } from './record.ts'
import { JobSubmission } from './submission.ts'
import { JobTable } from './table.ts'
import { JobUpdates } from './updates.ts'

/** The longest time between two looks whether a job has begun, in ms. */
const BEGIN_EVERY = 5_000
/** How long a batch system may take to report the end of a program, in ms. */
const END_WITHIN = 60_000
/** The time between two searches for expired jobs, in ms. */
const EXPIRE_EVERY = 60_000

interface BatchJobsDeps extends Pick<BatchDeps, 'system' | 'accounts' | 'log'> {
  /** Runs the programs that access homes. These may not respond, so the batch system has its own. */
  readonly commands: AccountCommands
  readonly scratchPath: string
  /** The umask of jobs; see `StartOptions`. */
  readonly umask?: string | undefined
  /** How long ended jobs are kept, in ms. */
  readonly expiryMs: number
  /** The pause between two looks at the batch system while jobs are likely to change, in ms. */
  readonly interval: number
}

/**
 * The jobs that this Launcher has submitted to a batch system, and those of other Launchers that a client has asked for. The
 * Launcher sees a job once the batch system has confirmed it.
 */
export class BatchJobs {
  readonly #deps: BatchJobsDeps & BatchDeps
  readonly #lock: ScratchLock
  readonly #updates: JobUpdates
  readonly #submission: JobSubmission
  readonly #control: JobControl
  /** The jobs of other Launchers whose state is not known yet. */
  readonly #recalling = new Map<string, Promise<void>>()
  #expiryMs: number
  #expiries: NodeJS.Timeout | undefined

  constructor(given: BatchJobsDeps) {
    const { system, scratchPath, commands, interval, umask, log } = given
    const jobs = new JobTable({ path: join(scratchPath, 'jobs'), log })
    const folders = new JobFolders({ commands, name: system.name })
    const poller = new Poller({ jobs, look: () => this.#updates.look(), interval, log })
    const deps = { ...given, jobs, folders, poller }
    this.#deps = deps
    this.#expiryMs = given.expiryMs
    this.#lock = new ScratchLock({ directory: scratchPath })
    this.#submission = new JobSubmission({
      ...deps,
      scriptOf: (job, request, options) =>
        scriptOf(job, request, { ...options, umask, idVariable: system.idVariable }),
      recall: (jobId) => this.recall({ jobId }),
      doubt: (id) => this.#updates.doubt(id),
    })
    this.#updates = new JobUpdates({ ...deps, submission: this.#submission })
    this.#control = new JobControl({ ...deps, updates: this.#updates })
  }

  /** Loads the jobs from disk and starts to follow them. */
  async start(): Promise<void> {
    const { accounts, scratchPath, jobs } = this.#deps
    await accounts.start()
    mkdirSync(scratchPath, { recursive: true, mode: 0o700 })
    await this.#lock.take()
    jobs.load()
    this.#updates.doubt()
    await this.refresh()
    this.#expire()
    this.#expiries = setInterval(() => this.#expire(), EXPIRE_EVERY).unref()
  }

  /** Stops following the jobs, which keep running. */
  stop(): void {
    clearInterval(this.#expiries)
    this.#deps.poller.stop()
    this.#lock.release()
  }

  /** Changes how long ended jobs are kept. */
  keepFor(expiryMs: number): void {
    this.#expiryMs = expiryMs
  }

  /** Calls `listener` after each change of a job, until the returned function is called. */
  listen(listener: (job: BatchRecord) => void): () => void {
    return this.#deps.jobs.listen((job) => {
      if (this.#isVisible(job)) listener(job)
    })
  }

  /** Returns a job if the requesting user may see it. Otherwise throws a PluginError. */
  find({ jobId, username }: JobRequest): BatchRecord {
    const job = this.#deps.jobs.get(jobId)
    if (job !== undefined && this.#isVisible(job) && maySee({ username }, job.user)) return job
    throw jobNotFound()
  }

  /** Returns one job, or with the id `*` all jobs that the requesting user may see. Throws a PluginError like `find`. */
  requested(request: JobRequest): BatchRecord[] {
    const { jobs, poller } = this.#deps
    if (request.jobId === '*') {
      return jobs.list().filter((job) => this.#isVisible(job) && maySee(request, job.user))
    }
    const job = this.find(request)
    if (!isFinalStatus(job.status)) poller.noteInterest()
    return [job]
  }

  /**
   * Returns a job once its script runs, or undefined if `signal` is aborted before. No step may start in the job earlier: Slurm
   * never notices that a node has lost a job if the job has steps.
   */
  async whenBegun(id: string, signal: AbortSignal): Promise<BatchRecord | undefined> {
    const { jobs, folders } = this.#deps
    for (let pause = 100; !signal.aborted;) {
      const job = jobs.get(id)
      if (job === undefined) return undefined
      if (job.status !== 'Pending') {
        const folder = await folders.inspect(job)
        if (folder?.hasBegun && folder.batchId === job.batchId) return job
        pause = Math.min(2 * pause, BEGIN_EVERY)
      }
      await delay(pause, undefined, { signal }).catch(() => undefined)
    }
    return undefined
  }

  /** Asks the batch system soon, because the program of a job has ended. */
  expectEnd(id: string): void {
    this.#deps.poller.expectChange(id)
    setTimeout(() => this.#updates.doubt(id), END_WITHIN).unref()
  }

  /** Loads a job of another Launcher, if there is one with this id. Throws a PluginError if that is unknown. */
  async recall({ jobId }: Pick<JobRequest, 'jobId'>): Promise<void> {
    const { jobs, poller } = this.#deps
    const running = this.#recalling.get(jobId)
    if (running !== undefined || jobs.get(jobId) !== undefined) return running
    const recalled = this.#adopt(jobId).finally(() => this.#recalling.delete(jobId))
    this.#recalling.set(jobId, recalled)
    await recalled
    // Reports the new job, even if its state has not changed.
    jobs.change(jobId, {}, Date.parse(jobs.get(jobId)?.lastUpdateTime ?? ''))
    if (jobs.get(jobId)?.status === 'Pending') poller.expectChange(jobId)
  }

  /** Submits a job as its user. Throws a PluginError for the user if the batch system refuses it or does not answer. */
  async submit(submitted: SubmittedJob): Promise<BatchRecord> {
    const jobId = await this.#submission.submit(submitted)
    await this.#recalling.get(jobId)
    return this.find({ jobId, username: '*' })
  }

  /** Controls a job. Throws a PluginError if its state does not allow the operation, or if the batch system does not answer. */
  async control(
    request: JobRequest & { readonly task?: number | undefined },
    operation: JobOperation,
  ): Promise<void> {
    const { id } = this.find(request)
    if (request.task === undefined) await this.#control.control(id, operation)
    else await this.#control.stopTask(id, request.task)
  }

  /** Updates all jobs now. Resolves with false if the batch system did not answer, which changes nothing. */
  refresh(): Promise<boolean> {
    return this.#deps.poller.refresh()
  }

  #isVisible({ id, batchId }: BatchRecord): boolean {
    return batchId !== null && !this.#recalling.has(id)
  }

  async #adopt(id: string): Promise<void> {
    const { system, jobs } = this.#deps
    const job = await findRecord(this.#deps, id)
    if (job === undefined || jobs.get(id) !== undefined) return
    jobs.add(job)
    this.#updates.doubt(id)
    if (await this.refresh()) return
    jobs.forget(id)
    throw noResponseError(system)
  }

  #expire(): void {
    const { jobs, folders, log } = this.#deps
    for (const job of jobs.list()) {
      if (!hasExpired(job, this.#expiryMs)) continue
      jobs.forget(job.id)
      void folders.remove(job).then((isRemoved) => {
        if (!isRemoved) log.warn({ job: job.id }, 'Cannot remove the folder of a job')
      })
    }
  }
}

/** Returns the script of one attempt to submit a job. Throws a PluginError for a job that the script cannot run as requested. */
function scriptOf(
  { folder, home, attempt }: BatchRecord,
  request: SubmittedJob,
  options: ScriptOptions & Pick<BatchScriptOptions, 'umask' | 'idVariable'>,
): string {
  const program = options.program ?? plainProgram(request)
  // The agent measures its session itself.
  const isMeasured = !request.tags.includes(AGENT_TAG)
  const permit = permitOf(attempt)
  return batchScript(request, { ...options, folder, home, permit, program, isMeasured })
}

function plainProgram(request: SubmittedJob): string[] {
  if (request.container?.image || request.initContainers.length + request.mounts.length > 0) {
    const message = 'This Launcher cluster does not support containers and mounts.'
    throw new PluginError(PLUGIN_ERROR.notSupported, message)
  }
  // The batch system writes the files for the output.
  const { exe, args } = submittedProgram({ ...request, stdoutFile: '', stderrFile: '' })
  return [exe, ...args]
}
