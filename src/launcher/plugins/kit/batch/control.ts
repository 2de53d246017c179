import { setTimeout as delay } from 'node:timers/promises'
import { isFinalStatus } from '../../../service/job.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import type { Operation, Status } from '../batch-system.ts'
import { wrongState } from '../job-record.ts'
import { CANCELED } from './folder-state.ts'
import { type BatchDeps, noResponseError, toPluginError } from './deps.ts'
import { toBatchJob, type BatchRecord, LOST } from './record.ts'
import type { JobUpdates } from './updates.ts'

/** How long to try to suspend a job, and the time between two attempts, in ms. */
const SUSPEND_LIMIT = 10_000
const SUSPEND_EVERY = 250

/** The statuses in which each operation is possible. */
const ALLOWED: Readonly<Record<Operation, readonly Status[]>> = {
  suspend: ['Running'],
  resume: ['Suspended'],
  stop: ['Running', 'Suspended'],
  kill: ['Running', 'Suspended'],
  cancel: ['Pending'],
}

/** Controls jobs as their users. */
export class JobControl {
  readonly #deps: BatchDeps & { readonly updates: JobUpdates }

  constructor(deps: BatchDeps & { readonly updates: JobUpdates }) {
    this.#deps = deps
  }

  /** Controls a job. Throws a PluginError if its state does not allow the operation, or if the batch system does not answer. */
  async control(id: string, operation: Operation): Promise<void> {
    const { jobs, folders, poller } = this.#deps
    const job = await this.#current(id)
    if (!ALLOWED[operation].includes(job.status)) throw wrongState(job.status, operation)
    if (operation === 'cancel') return this.#cancel(job)
    if (operation === 'suspend') return this.#suspend(job)
    if (operation === 'kill') jobs.change(id, { killRequested: true })
    if (operation !== 'resume') await folders.mark(job, operation)
    // Further tasks and rounds may still wait.
    if (operation !== 'resume' && job.runs) await this.#send(job, 'cancel')
    await this.#send(job, operation)
    // A stopped process handles SIGTERM only after it continues.
    if (operation === 'stop' && job.status === 'Suspended') await this.#send(job, 'resume')
    if (operation === 'resume') await poller.refresh()
    poller.expectChange(id)
  }

  /** Stops one task of an array, unless it has ended. Throws like `control`. */
  async stopTask(id: string, task: number): Promise<void> {
    const job = await this.#current(id)
    const { state } = job.tasks?.find(({ index }) => index === task) ?? {}
    if (state === undefined) throw invalidRequest(`The job has no task ${task}.`)
    if (!isFinalStatus(state)) await this.#send(job, 'stop', task)
    this.#deps.poller.expectChange(id)
  }

  /** Takes the permit first, so that the job cannot begin meanwhile and no Launcher submits it again. */
  async #cancel(job: BatchRecord): Promise<void> {
    const { jobs, folders, updates } = this.#deps
    const isTaken = await folders.movePermit(job, job.attempt, CANCELED)
    if (isTaken === false) {
      updates.doubt(job.id)
      const { status } = await this.#current(job.id)
      throw wrongState(status === 'Pending' ? 'Running' : status, 'cancel')
    }
    await this.#send(job, 'cancel')
    if (isTaken) {
      jobs.change(job.id, { attempt: CANCELED })
      const tasks = job.tasks?.map((task) => ({
        ...task,
        state: 'Canceled' as const,
        reason: null,
      }))
      return updates.apply(job.id, { status: 'Canceled', ...(tasks && { tasks }) })
    }
    // The home does not respond, so only the batch system knows what has happened.
    const { status } = await this.#current(job.id)
    if (status !== 'Canceled') throw wrongState(status, 'cancel')
  }

  /** Repeats the request until the batch system reports its effect, because signals to a job that is just starting get lost. */
  async #suspend(job: BatchRecord): Promise<void> {
    for (const begin = performance.now(); performance.now() - begin < SUSPEND_LIMIT;) {
      await this.#send(job, 'suspend')
      if ((await this.#current(job.id)).status !== 'Running') return
      await delay(SUSPEND_EVERY)
    }
    const message = `${this.#deps.system.name} did not suspend the job.`
    throw new PluginError(PLUGIN_ERROR.controlFailure, message)
  }

  async #current(id: string): Promise<BatchRecord> {
    const { system, jobs, poller } = this.#deps
    if (!(await poller.refresh())) throw noResponseError(system)
    const job = jobs.get(id)
    if (job !== undefined) return job
    throw new PluginError(PLUGIN_ERROR.jobNotFound, 'This job does not exist.')
  }

  async #send(job: BatchRecord, operation: Operation, task?: number): Promise<void> {
    const { system, updates, log } = this.#deps
    // The id of a job that is not listed may belong to another job by now.
    if (job.batchId === LOST || updates.hasVanished(job.id)) return
    await system
      .control({ ...toBatchJob(job), ...(task !== undefined && { task }) }, operation)
      .catch((error: unknown) => {
        log.warn({ err: error, job: job.id, operation }, 'Cannot control a job')
        throw toPluginError(error) ?? noResponseError(system)
      })
  }
}
