import { asAtelierError, type AtelierError, type ErrorCode } from '../../errors.ts'
import { ImageNotReady, type SiteImages } from '../../images/site-images.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import { type Run, NOT_STARTED_CODE } from '../../launcher/service/job.ts'
import type { Log } from '../../log.ts'
import type { Placement } from '../../placement/placement.ts'
import { runningTime } from '../../system/running-time.ts'
import { nextAttempt } from '../groups/attempts.ts'
import { jobPlacementRequest } from '../held-job.ts'
import type { JobRuns } from './job-runs.ts'
import { unavailableSentence } from '../../sessions/lost-sentences.ts'
import {
  DOES_NOT_FIT,
  endSentence,
  gpuSentence,
  INCOMPLETE_OUTPUT,
  NO_SERVER,
  turnSentence,
} from '../job-sentences.ts'
import type { JobChanges, JobStore, NewJob } from '../job-store.ts'
import { newWarnings } from '../output/job-warnings.ts'
import type { JobWatch } from './job-watch.ts'
import type { RunningJobs } from '../running-jobs.ts'
import {
  type JobFacts,
  type JobStep,
  mayRetryStart,
  nextJobStep,
  type SeenRun,
} from './next-job-step.ts'
import { isFinalJob, type WorkbenchJob } from '../workbench-job.ts'

/** Timeout for storing a job's output. Normally it ends earlier, when no more output arrives. */
const FINISH_MS = 120_000
/** After these errors the job is retried. All other errors are permanent. */
const PASSING: readonly ErrorCode[] = [
  'LAUNCHER_UNAVAILABLE',
  'DATABASE_UNAVAILABLE',
  'NAME_SERVICE_UNAVAILABLE',
  'IDE_INSTALLING',
  'INTERNAL',
]

interface JobStepsDeps {
  readonly store: Pick<JobStore, 'update' | 'endAndRetry' | 'move' | 'retryStart'>
  readonly unfinished: RunningJobs
  readonly runs: JobRuns
  readonly outputs: JobOutputs
  readonly watch: JobWatch
  readonly placement: Pick<Placement, 'place'>
  readonly images?: Pick<SiteImages, 'reference'>
  readonly facts: () => Omit<JobFacts, 'now' | 'stoppingFor'>
  readonly externalClusters: Pick<ExternalClusters, 'has' | 'isShared'>
  readonly log: Log
}

/**
 * Carries out the next steps of this node's jobs. Every step can be repeated. If a row has changed
 * in the meantime, the step has no effect.
 */
export class JobSteps {
  readonly #deps: JobStepsDeps
  readonly #stopRequestedAt = new Map<string, number>()

  constructor(deps: JobStepsDeps) {
    this.#deps = deps
  }

  /** Returns the next step for a job, given the Launcher's answer. */
  next(job: WorkbenchJob, seen: SeenRun): JobStep {
    const asked = this.#stopRequestedAt.get(job.id)
    const stoppingFor = asked === undefined ? undefined : runningTime() - asked
    const facts = this.#deps.facts()
    // A job on an external cluster does not use this server, so draining it changes nothing.
    const draining = facts.draining && !this.#deps.externalClusters.isShared(job.cluster)
    const startProblem = this.#deps.externalClusters.has(job.cluster)
      ? undefined
      : facts.startProblem
    return nextJobStep(job, seen, {
      ...facts,
      draining,
      startProblem,
      now: Date.now(),
      stoppingFor,
    })
  }

  /** Carries out a step. Throws if that fails. */
  async act(job: WorkbenchJob, step: JobStep): Promise<void> {
    if (step.do === 'submit') await this.#submit(job)
    else if (step.do === 'nothing') await this.#storeWarnings(job)
    else if (step.do === 'set') await this.write(job, step.changes)
    else if (step.do === 'end') await this.#end(job, step)
    else if (step.do === 'move') await this.#move(job, step.waitsFor)
    else if (step.do === 'stop' || step.do === 'kill') {
      await this.#deps.runs.end(step.job, step.do)
      if (!this.#stopRequestedAt.has(job.id)) this.#stopRequestedAt.set(job.id, runningTime())
    }
  }

  /** Writes changes to a row, unless the row has changed in the meantime. An end may come with a `retry`. */
  async write(job: WorkbenchJob, changes: JobChanges, retry?: NewJob): Promise<void> {
    const { store } = this.#deps
    const rows = retry
      ? await store.endAndRetry(job, changes, retry)
      : [await store.update(job.id, job.version, changes)].filter((row) => row !== undefined)
    this.#deps.unfinished.apply(rows)
    const changed = rows.find((row) => row.id === job.id)
    if (changed === undefined) return
    const { id, state, reason, jobId } = changed
    if (jobId !== null && job.jobId === null) this.#deps.watch.emit('started', changed, jobId)
    if (isFinalJob(state)) {
      this.#stopRequestedAt.delete(id)
      this.#deps.watch.emit('ended', changed)
    }
    if (state !== job.state)
      this.#deps.log.info({ job: id, state, reason }, 'the state of a job changed')
  }

  /** Records for the owner why the job is waiting. */
  async recordReason(
    job: WorkbenchJob,
    reason: string,
    standsAside = false,
    lacks: WorkbenchJob['lacks'] = null,
  ): Promise<void> {
    if (job.reason !== reason) await this.write(job, { reason, standsAside, lacks })
  }

  /** Lets a job wait until its user runs fewer than `most` jobs. */
  async awaitPlace(job: WorkbenchJob, most: number): Promise<void> {
    await this.recordReason(job, turnSentence(most), false, 'place')
  }

  /** Ends a job that has not run. */
  async fail(job: WorkbenchJob, reason: string): Promise<void> {
    const endedAt = new Date()
    await this.write(
      job,
      { state: 'Failed', reason, endedAt },
      nextAttempt(job, 'refused', endedAt),
    )
  }

  /** Lets a job wait for GPUs, without holding up other jobs of its user. With `moves`, it tries another node first. */
  async awaitGpus(job: WorkbenchJob, wanted: number, moves: boolean): Promise<void> {
    if (moves && (await this.moveTo(job, { mayWait: false }))) return
    await this.recordReason(job, gpuSentence(wanted), true)
  }

  /** Lets a job wait for its image, without holding up other jobs of its user. Returns false if it need not wait. */
  async awaitImage(job: WorkbenchJob): Promise<boolean> {
    const result = await this.#deps.images?.reference(job).catch((error: unknown) => error)
    // The submission reports all other errors.
    if (!(result instanceof ImageNotReady)) return false
    await this.recordReason(job, result.message, true)
    return true
  }

  async #storeWarnings(job: WorkbenchJob): Promise<void> {
    const changes = newWarnings(job, this.#deps.outputs.warningsOf(job.id))
    if (changes !== undefined) await this.write(job, changes)
  }

  async #submit(job: WorkbenchJob): Promise<void> {
    let found: Run
    try {
      found = await this.#deps.runs.submit(job)
    } catch (error) {
      return this.#refused(job, asAtelierError(error))
    }
    await this.act(job, this.next(job, found))
  }

  async #refused(job: WorkbenchJob, error: AtelierError): Promise<void> {
    if (error.code === 'GPUS_IN_USE' || error instanceof ImageNotReady)
      return this.recordReason(job, error.message)
    if (!PASSING.includes(error.code)) {
      if (await this.#retryStart(job, error.message)) return
      return this.fail(job, error.message)
    }
    if (error.code === 'LAUNCHER_UNAVAILABLE')
      await this.recordReason(job, unavailableSentence(error, job.cluster))
    throw error
  }

  async #end(
    job: WorkbenchJob,
    { changes, ended }: Extract<JobStep, { do: 'end' }>,
  ): Promise<void> {
    if (
      ended?.statusCode === NOT_STARTED_CODE &&
      (await this.#retryStart(job, ended.statusMessage))
    )
      return
    const isKept = job.jobId !== null || changes.jobId != null
    const { lastError, warnings, ...totals } = isKept
      ? await this.#totals({ ...job, ...changes })
      : {}
    const told = ended && { reason: endSentence(ended, lastError) }
    // The plugin's own total replaces the last measurement, which is some seconds old.
    const figures = { ...totals, ...changes, ...largerPeak(totals, changes) }
    // Without its run, nothing is known about the end of a job.
    const retry =
      changes.jobId == null ? undefined : nextAttempt(job, ended ?? 'stopped', new Date())
    await this.write(job, { ...figures, ...told, ...newWarnings(job, warnings) }, retry)
  }

  async #totals(job: WorkbenchJob): Promise<Partial<JobTotals>> {
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error('timeout')), FINISH_MS)
    })
    try {
      return await Promise.race([this.#deps.outputs.finish(job), late])
    } catch (error) {
      // The end of the job is recorded after the restart, when its output is complete.
      if (asAtelierError(error).code === 'NODE_STOPPING') throw error
      this.#deps.log.warn({ err: error, job: job.id }, 'cannot store the complete output of a job')
      return { warnings: [INCOMPLETE_OUTPUT] }
    } finally {
      clearTimeout(timer)
    }
  }

  async #move(job: WorkbenchJob, waitsFor: string | undefined): Promise<void> {
    // From a node without a deadline, a job may also move to one with a deadline, where it can start.
    const onlyOpen = this.#deps.facts().timeLeft !== undefined
    if (await this.moveTo(job, { mayWait: true, onlyOpen })) return
    // Shorter jobs of its user may still fit before the deadline.
    await this.recordReason(job, waitsFor ?? NO_SERVER, waitsFor === DOES_NOT_FIT)
  }

  /** Moves a job that has not begun. Returns false if no node accepts it. */
  async moveTo(
    job: WorkbenchJob,
    { mayWait, onlyOpen = true }: { mayWait: boolean; onlyOpen?: boolean },
  ): Promise<boolean> {
    return this.#place(job, 'move', { mayWait, onlyOpen })
  }

  /** Moves a job of which no code has run. Returns false if it must fail instead. */
  async #retryStart(job: WorkbenchJob, reason: string): Promise<boolean> {
    if (!mayRetryStart(job) || this.#deps.externalClusters.has(job.cluster)) return false
    if (!(await this.#place(job, 'retryStart'))) return false
    this.#deps.log.warn({ job: job.id, reason }, 'a job failed to start, and tries another node')
    return true
  }

  async #place(
    job: WorkbenchJob,
    change: 'move' | 'retryStart',
    needs?: { mayWait: boolean; onlyOpen: boolean },
  ): Promise<boolean> {
    const request = {
      ...jobPlacementRequest(job),
      except: [job.node, job.failedOn ?? job.node],
      ...needs,
    }
    try {
      await this.#deps.placement.place(request, async (to) => {
        const moved = await this.#deps.store[change](job.id, job.version, to)
        if (moved !== undefined) this.#deps.unfinished.apply([moved])
      })
      return true
    } catch (error) {
      if (!['NO_NODE', 'GPUS_IN_USE'].includes(asAtelierError(error).code)) throw error
      return false
    }
  }
}

/** A cgroup does not count the shared libraries that another job has loaded first, but the peak of a process does. */
function largerPeak(sampled: JobChanges, recorded: JobChanges): JobChanges {
  if (recorded.peakMemoryBytes == null) return {}
  return { peakMemoryBytes: Math.max(recorded.peakMemoryBytes, sampled.peakMemoryBytes ?? 0) }
}

/** The totals of a job after it has ended and its output is stored. */
interface JobTotals {
  readonly outputBytes: number | null
  readonly cpuSeconds: number | null
  readonly peakMemoryBytes: number | null
  /** The last line on stderr of a job that ended with an error. */
  readonly lastError?: string | undefined
  readonly warnings?: readonly string[]
}

/** Stores the output and resource use of jobs. */
export interface JobOutputs {
  /** Resolves when the complete output of an ended job is stored. */
  finish(job: WorkbenchJob): Promise<JobTotals>
  /** Returns the warnings that a running job has printed so far. */
  warningsOf(id: string): readonly string[]
}
