import type { JobOrphans } from '../take-back/job-orphans.ts'
import { NO_LOOK, type JobRuns, type LauncherLook } from './job-runs.ts'
import { turnSentence } from '../job-sentences.ts'
import type { JobSteps } from './job-steps.ts'
import type { JobStore } from '../job-store.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { TakeBackGate } from '../take-back/take-back-jobs.ts'
import { isFinalJob, type WorkbenchJob } from '../workbench-job.ts'
import type { Log } from '../../log.ts'
import { type GpuPool, totalSentence } from '../../placement/gpu-pool.ts'
import type { UserLimits } from '../../placement/limits.ts'
import type { Task } from '../../system/task.ts'

interface ReconcileJobsDeps {
  readonly node: string
  readonly store: Pick<JobStore, 'unfinished' | 'handOver'>
  readonly unfinished: RunningJobs
  readonly runs: JobRuns
  readonly steps: JobSteps
  readonly orphans: Pick<JobOrphans, 'checkActive'>
  readonly gate: Pick<TakeBackGate, 'isOpen'>
  readonly limitsOf: (user: string) => Promise<Pick<UserLimits, 'jobs' | 'totalGpus'>>
  readonly gpus: Pick<GpuPool, 'requiredGpus' | 'targets' | 'heldBy'>
  readonly log: Log
  readonly again: () => void
}

/**
 * Brings each job of this node to the state that its row requests. Every step can be repeated, so a
 * crash at any point is harmless.
 */
export class ReconcileJobs implements Task {
  readonly name = 'reconcile-jobs'
  readonly period = 2000
  readonly #deps: ReconcileJobsDeps
  readonly #busy = new Set<string>()

  constructor(deps: ReconcileJobsDeps) {
    this.#deps = deps
  }

  /** Starts the next step of each job that needs one. A long step does not delay other jobs. */
  async run(signal: AbortSignal): Promise<void> {
    // Read the rows first, so that the list of Launcher jobs cannot miss the job of a row.
    const since = performance.now()
    const jobs = await this.#deps.store.unfinished(this.#deps.node)
    this.#deps.unfinished.apply(jobs, since)
    const look = await this.#deps.runs.look().catch((error: unknown) => {
      if (jobs.length > 0)
        this.#deps.log.warn({ err: error }, 'cannot list the jobs of the Launcher')
      return NO_LOOK
    })
    const turns = await this.#deps.gpus.targets()
    const idle = jobs.filter(({ id }) => !this.#busy.has(id))
    for (const job of idle) {
      if (job.submittedAt !== null) void this.#take(job, signal, () => this.#follow(job, look))
    }
    const waiting = idle.filter(({ submittedAt }) => submittedAt === null)
    const mayStart = waiting.length > 0 && (await this.#deps.gate.isOpen())
    // The jobs of all users compete for the GPUs, so they form one queue.
    const queueOf = (job: WorkbenchJob) => (this.#deps.gpus.requiredGpus(job) > 0 ? null : job.user)
    for (const queue of new Set(mayStart ? waiting.map(queueOf) : [])) {
      const queued = waiting.filter((job) => queueOf(job) === queue)
      void this.#letStart(queued, look, turns, signal)
    }
    await this.#deps.orphans.checkActive(look.active, jobs)
  }

  async #take(job: WorkbenchJob, signal: AbortSignal, act: () => Promise<void>): Promise<void> {
    this.#busy.add(job.id)
    try {
      await act()
    } catch (error) {
      if (!signal.aborted)
        this.#deps.log.warn({ err: error, job: job.id }, 'a step of a job failed')
    } finally {
      this.#busy.delete(job.id)
    }
    const known = this.#deps.unfinished.get(job.id)
    const isChanged = known !== undefined && known.version > job.version
    if (!signal.aborted && isChanged && !isFinalJob(known.state)) this.#deps.again()
  }

  async #follow(job: WorkbenchJob, look: LauncherLook): Promise<void> {
    await this.#deps.steps.act(
      job,
      this.#deps.steps.next(job, await this.#deps.runs.see(job, look)),
    )
  }

  /**
   * Handles the jobs of one queue one after the other, so that they start in the order of their
   * submission.
   */
  async #letStart(
    jobs: readonly WorkbenchJob[],
    look: LauncherLook,
    turns: ReadonlyMap<string | undefined, string>,
    signal: AbortSignal,
  ): Promise<void> {
    for (const { id } of jobs) this.#busy.add(id)
    const atLimit = new Set<string>()
    // Counted once for each user, because a queue may be long.
    const held = new Map<string, number>()
    for (const job of jobs) {
      let handed: WorkbenchJob | undefined
      await this.#take(job, signal, async () => {
        const step = this.#deps.steps.next(job, look.hasResponseFor(job) ? 'none' : 'unknown')
        if (step.do !== 'hand-over') return this.#deps.steps.act(job, step)
        if (step.prefersOther && (await this.#deps.steps.moveTo(job, { mayWait: false }))) return
        if (await this.#deps.steps.awaitImage(job)) return
        const lacksGpus = this.#deps.gpus.requiredGpus(job) > 0 && turns.get(job.id) !== job.node
        if (lacksGpus && !atLimit.has(job.user)) {
          const own = held.get(job.user) ?? this.#deps.gpus.heldBy(job.user)
          held.set(job.user, own)
          return this.#awaitGpus(job, own, turns.has(job.id))
        }
        const turn = await this.#handOver(job, atLimit.has(job.user))
        if (turn === 'waits') atLimit.add(job.user)
        else handed = turn
      })
      const submitted = handed
      // The next job need not wait for the Launcher's response.
      if (submitted !== undefined) {
        void this.#take(submitted, signal, () => this.#deps.steps.act(submitted, { do: 'submit' }))
      }
    }
  }

  /** Says why a job whose user has `held` GPUs gets none here. With `moves`, another node has them. */
  async #awaitGpus(job: WorkbenchJob, held: number, moves: boolean): Promise<void> {
    const { steps, gpus, limitsOf, unfinished } = this.#deps
    const { jobs: most, totalGpus = Infinity } = await limitsOf(job.user)
    const wanted = gpus.requiredGpus(job)
    if (wanted > totalGpus)
      return steps.write(job, {
        state: 'Failed',
        reason: totalSentence(totalGpus),
        endedAt: new Date(),
      })
    if (most !== null && unfinished.running(job.user) >= most)
      return steps.recordReason(job, turnSentence(most))
    if (held + wanted > totalGpus)
      return steps.recordReason(
        job,
        `Waiting for your other work. ${totalSentence(totalGpus)}`,
        true,
      )
    return steps.awaitGpus(job, wanted, moves)
  }

  /**
   * Submits a job to the Launcher if its user's limit allows it. Skips the database if an earlier
   * job of the user is waiting, or if this node knows that the limit is reached.
   */
  async #handOver(job: WorkbenchJob, waits: boolean): Promise<WorkbenchJob | 'waits' | undefined> {
    const { jobs: most } = await this.#deps.limitsOf(job.user)
    const isFull = most !== null && this.#deps.unfinished.running(job.user) >= most
    const turn =
      waits || isFull ? 'waits' : await this.#deps.store.handOver(job.id, job.version, most)
    if (turn === 'waits') await this.#deps.steps.recordReason(job, turnSentence(most ?? 0))
    else if (turn !== undefined) this.#deps.unfinished.apply([turn])
    return turn
  }
}
