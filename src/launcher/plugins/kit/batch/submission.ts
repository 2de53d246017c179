import { setTimeout as delay } from 'node:timers/promises'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import { type SubmittedJob, submittedJob } from '../../../service/plugin-requests.ts'
import { type ScriptOptions, Unreachable } from '../batch-system.ts'
import { describeJob } from './adoption.ts'
import { SilentFolder } from './folders.ts'
import { markOf, newAttempt, newJobId } from './job-id.ts'
import { type BatchDeps, noResponseError, toPluginError, searchId } from './deps.ts'
import { accountOf, type BatchRecord, LOST, newBatchRecord } from './record.ts'
import { SlowWork, UNFINISHED } from './slow-work.ts'
import { batchVariables, VARIABLES_FILE } from '../start/batch-script.ts'

/** How often a Launcher repeats the submission of a job that the batch system has lost or has not confirmed. */
const MAX_REPEATS = 3
/** How long to wait for another Launcher that is submitting the same job, in ms. */
const OTHER_LAUNCHER_MS = 1000

interface JobSubmissionDeps extends BatchDeps {
  /** Returns the script of a job. Throws a PluginError for an invalid job. */
  readonly scriptOf: (job: BatchRecord, request: SubmittedJob, options?: ScriptOptions) => string
  /** Loads a job of another Launcher. Throws a PluginError if it is unknown whether there is one. */
  readonly recall: (id: string) => Promise<void>
  /** Has the next look read the folder of a job. */
  readonly doubt: (id: string) => void
}

/** A job whose folder is complete, and that the batch system does not know yet. */
interface PreparedJob {
  readonly record: BatchRecord
  readonly request: SubmittedJob
}

/**
 * Runs each job once, even if several Launchers submit it: only the attempt with the permit in the job's folder can begin. The
 * record is on disk before the batch system gets the job, and has no `batchId` until the batch system has confirmed it.
 */
export class JobSubmission {
  readonly #deps: JobSubmissionDeps
  readonly #submitting = new Map<string, Promise<void>>()
  readonly #sending = new Set<string>()
  /** How many submissions of a job got no answer and were not found either. */
  readonly #unanswered = new Map<string, number>()
  /** Only the folder is written without a waiting request, because the user may have canceled the job meanwhile. */
  readonly #preparing = new SlowWork<PreparedJob | undefined>((prepared) => {
    if (prepared !== undefined) void this.#deps.folders.abandon(prepared.record)
  })

  constructor(deps: JobSubmissionDeps) {
    this.#deps = deps
  }

  /**
   * Submits a job as its user and returns its id. Throws a PluginError with a message for the user if the batch system refuses
   * the job or does not answer, or if the home is slow. The Launcher repeats a submission without an answer, which returns the
   * first job if it exists.
   */
  async submit(request: SubmittedJob): Promise<string> {
    const { system, accounts, folders } = this.#deps
    const account = await accounts.find(request.user)
    const id = newJobId(account.uid, request)
    const place = { id, folder: folders.pathOf(account, id), runs: system.runs?.(request) }
    const record = newBatchRecord(place, request, account)
    const running = this.#submitting.get(id) ?? this.#submitOnce(record, request)
    this.#submitting.set(id, running)
    try {
      await running
    } catch (error) {
      if (!(error instanceof SilentFolder)) throw error
      const message = `Waiting for your home directory ${account.home}, which responds slowly or not at all.`
      throw new PluginError(PLUGIN_ERROR.slowHome, message)
    } finally {
      this.#submitting.delete(id)
    }
    return id
  }

  /** Returns whether a job is on its way to the batch system, which may not list it yet. */
  isSending(id: string): boolean {
    return this.#sending.has(id)
  }

  /**
   * Finds out whether the batch system has a job whose submission got no answer. If not, this takes away the job's permit, so
   * that a submission that arrives late cannot run, and removes the job. Throws if the batch system does not answer.
   */
  async confirm(job: BatchRecord): Promise<void> {
    const { system, jobs, folders } = this.#deps
    const found = await searchId(this.#deps, job)
    if (found !== undefined) return this.#note(job, found)
    const folder = await folders.inspect(job)
    if (folder?.batchId !== undefined) {
      jobs.change(job.id, { batchId: folder.batchId, attempt: folder.attempt ?? job.attempt })
    } else if (folder?.exitCode !== undefined) {
      // The job has run without knowing its id.
      jobs.change(job.id, { batchId: LOST })
    } else if (folder?.attempt !== undefined && folder.attempt !== job.attempt) {
      jobs.forget(job.id)
    } else if (await folders.withdraw(job)) {
      jobs.forget(job.id)
      // Without a search, nothing shows that the batch system works at all.
      if (system.search) this.#unanswered.set(job.id, (this.#unanswered.get(job.id) ?? 0) + 1)
    }
    // Otherwise the job has just begun, or its home does not respond. The next look decides.
  }

  /**
   * Submits a job again that the batch system has lost before it began. `holder` is the attempt that has the permit. Returns the
   * reason if the job can never run. Throws if the batch system does not answer.
   */
  async resubmit(job: BatchRecord, holder: string): Promise<string | undefined> {
    this.#sending.add(job.id)
    return this.#resubmit(job, holder).finally(() => this.#sending.delete(job.id))
  }

  async #resubmit(job: BatchRecord, holder: string): Promise<string | undefined> {
    const { system, folders, jobs, log } = this.#deps
    const held = { ...job, attempt: holder }
    const found = await searchId(this.#deps, held)
    if (found !== undefined && found !== job.batchId) return void (await this.#note(held, found))
    const stored = await folders.readSubmission(job)
    const attempt = newAttempt()
    if (stored === undefined || !(await folders.movePermit(job, holder, attempt))) return undefined
    // The batch system may give the old id to another job.
    const change = { attempt, batchId: LOST, isOwn: true, resubmissions: job.resubmissions + 1 }
    jobs.change(job.id, change)
    const request = parseSubmission(stored)
    if (request === undefined || job.resubmissions >= MAX_REPEATS) {
      return `${system.name} has lost the job before it began. Submit it again.`
    }
    log.warn({ job: job.id }, `${system.name} has lost a job before it began; submitting it again`)
    try {
      await folders.store(job, VARIABLES_FILE, batchVariables(request))
      await this.#send({ ...job, ...change }, request)
      return undefined
    } catch (error) {
      if (wasNeverSent(error)) jobs.change(job.id, { resubmissions: job.resubmissions })
      const refusal = toPluginError(error)
      if (refusal === undefined) throw error
      return refusal.message
    }
  }

  async #submitOnce(record: BatchRecord, request: SubmittedJob): Promise<void> {
    const { system } = this.#deps
    const { id } = record
    if (await this.#isKnown(id)) return
    if ((this.#unanswered.get(id) ?? 0) > MAX_REPEATS) {
      this.#unanswered.delete(id)
      const message = `${system.name} has not confirmed the job after ${MAX_REPEATS + 1} attempts. Submit it again later.`
      throw invalidRequest(message)
    }
    const prepared = await this.#preparing.collect(id, () => this.#prepare(record, request))
    if (prepared === UNFINISHED) throw new SilentFolder(record.folder)
    if (prepared !== undefined) await this.#submitPrepared(prepared)
  }

  /** Writes the folder of a job. Returns undefined if another Launcher has submitted the job. */
  async #prepare(record: BatchRecord, request: SubmittedJob): Promise<PreparedJob | undefined> {
    const { system, folders } = this.#deps
    const variables = batchVariables(request)
    const content = { description: describeJob(record), submission: JSON.stringify(request) }
    if (!(await folders.create(record, content))) {
      if (await this.#isSubmittedElsewhere(record)) return undefined
      if (!(await folders.create(record, content))) throw noResponseError(system)
    }
    try {
      await folders.store(record, VARIABLES_FILE, variables)
    } catch (error) {
      await folders.abandon(record)
      throw error
    }
    return { record, request }
  }

  async #submitPrepared({ record, request }: PreparedJob): Promise<void> {
    const { system, folders, jobs, poller, log } = this.#deps
    const { id } = record
    try {
      jobs.add(record)
    } catch (error) {
      await folders.withdraw(record)
      throw error
    }
    this.#sending.add(id)
    try {
      await this.#send(record, request).finally(() => this.#sending.delete(id))
    } catch (error) {
      const refusal = toPluginError(error)
      if (refusal !== undefined || wasNeverSent(error)) {
        jobs.forget(id)
        await folders.withdraw(record)
        throw refusal ?? (error instanceof SilentFolder ? error : noResponseError(system))
      }
      log.warn({ err: error, job: id }, `${system.name} did not confirm a job`)
      await poller.refresh()
      if (!jobs.get(id)?.batchId) throw noResponseError(system)
    }
  }

  async #send(job: BatchRecord, request: SubmittedJob): Promise<void> {
    const { system, folders, scriptOf } = this.#deps
    const { stdout, stderr } = job
    const script = (options?: ScriptOptions) => scriptOf(job, request, options)
    const scriptFile = (options?: ScriptOptions) =>
      folders.store(job, `submission-${job.attempt}.sh`, script(options))
    const facts = { request, account: accountOf(job), mark: markOf(job), stdout, stderr }
    const answer = await system.submit({ ...facts, script, scriptFile })
    const { id, notice } = typeof answer === 'string' ? { id: answer, notice: '' } : answer
    if (!/^\w+$/.test(id)) throw new Error(`“${id}” is not the id of a job.`)
    await this.#note(job, id, notice)
  }

  async #note(job: BatchRecord, batchId: string, notice = ''): Promise<void> {
    const { jobs, folders, poller, doubt } = this.#deps
    const hasPermit = await folders.noteId(job, batchId)
    this.#unanswered.delete(job.id)
    jobs.change(job.id, { batchId, attempt: job.attempt, notice })
    if (!hasPermit) doubt(job.id)
    poller.expectChange(job.id)
  }

  /** Returns whether this Launcher already has the job. Throws a PluginError if that is not certain. */
  async #isKnown(id: string): Promise<boolean> {
    const { system, jobs, poller } = this.#deps
    if (jobs.get(id)?.batchId === null) await poller.refresh()
    const known = jobs.get(id)
    if (known?.batchId === null) throw noResponseError(system)
    return known !== undefined
  }

  /**
   * Returns whether another Launcher has submitted the job. If the batch system does not have it, this removes the job's folder.
   * Throws a PluginError if neither is certain.
   */
  async #isSubmittedElsewhere(record: BatchRecord): Promise<boolean> {
    const { system, jobs, folders, recall } = this.#deps
    const before = await folders.inspect(record)
    if (before?.batchId === undefined) await delay(OTHER_LAUNCHER_MS)
    await recall(record.id)
    if (jobs.get(record.id) !== undefined) return true
    if (before === undefined) throw new SilentFolder(record.folder)
    if (await folders.withdraw(record, before.attempt)) return false
    throw noResponseError(system)
  }
}

/** Returns whether a submission has failed before the batch system could get it. Such a failure counts as no attempt. */
function wasNeverSent(error: unknown): boolean {
  return error instanceof Unreachable || error instanceof SilentFolder
}

/** Reads the request in a job's folder. The user may have changed it, which only concerns jobs of this user. */
function parseSubmission(text: string): SubmittedJob | undefined {
  try {
    return submittedJob.parse(JSON.parse(text))
  } catch {
    return undefined
  }
}
