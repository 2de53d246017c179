import type { SiteImages } from '../../images/site-images.ts'
import { type GpuPool, totalSentence } from '../../placement/gpu-pool.ts'
import type { UserLimits } from '../../placement/limits.ts'
import type { Line } from '../../placement/room-plan.ts'
import { fitsInto } from '../../placement/room.ts'
import { pauseSentence } from '../groups/attempts.ts'
import type { Predecessors } from '../groups/predecessors.ts'
import type { LauncherLook } from '../reconcile/job-runs.ts'
import type { JobSteps } from '../reconcile/job-steps.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import type { ServerLoad } from './server-load.ts'

/** After this time in ms, all servers keep room for a job. Sessions may block its own. */
const OVERDUE_MS = 3_600_000

export type JobLimits = Pick<UserLimits, 'jobs' | 'totalGpus'>

/** What holds for all lines in one round of starts. */
export interface Round {
  readonly look: LauncherLook
  /** The node that has the GPUs for a job, by its id. */
  readonly gpuTargets: ReadonlyMap<string | undefined, string>
}

interface ReadyLinesDeps {
  readonly node: string
  readonly unfinished: Pick<RunningJobs, 'get' | 'running'>
  readonly steps: JobSteps
  readonly predecessors: Pick<Predecessors, 'findObstacle'>
  readonly load: Pick<ServerLoad, 'requestOf' | 'isChild' | 'maxRequests'>
  readonly gpus: Pick<GpuPool, 'requiredGpus' | 'heldBy'>
  readonly images?: Pick<SiteImages, 'isReadyOn'>
  /** True if this node is healthy and does not drain. */
  readonly takesJobs: () => boolean
}

/** Finds the waiting jobs that lack nothing but room and their turn. It moves this node's other jobs, or says why they wait. */
export class ReadyLines {
  readonly #deps: ReadyLinesDeps

  constructor(deps: ReadyLinesDeps) {
    this.#deps = deps
  }

  /** Returns the jobs of a line of this node for the plan; undefined if there are none. */
  async ofOwn(
    jobs: readonly WorkbenchJob[],
    limits: JobLimits,
    round: Round,
  ): Promise<Line<WorkbenchJob> | undefined> {
    const { node, unfinished, gpus } = this.#deps
    for (const [index, job] of jobs.entries()) {
      if (await this.#isReady(job, limits, round)) {
        const hasGpus = (later: WorkbenchJob) =>
          gpus.requiredGpus(later) === 0 || round.gpuTargets.get(later.id) === node
        return this.#toLine(job, jobs.slice(index).filter(hasGpus), 'own')
      }
      // Only a job that has moved or ended lets the next one try.
      if (unfinished.get(job.id)?.node === node) break
    }
    return undefined
  }

  /** Returns the jobs of a line of another node for the plan; undefined if they do not matter here. */
  async ofOther(
    jobs: readonly WorkbenchJob[],
    { look }: Round,
  ): Promise<Line<WorkbenchJob> | undefined> {
    const { node, gpus, images, takesJobs } = this.#deps
    const [first] = jobs
    if (first === undefined || first.desired !== 'running') return undefined
    const isOffered =
      first.lacks === 'room' &&
      first.failedOn !== node &&
      gpus.requiredGpus(first) === 0 &&
      images?.isReadyOn(node, first) !== false &&
      look.hasResponseFor(first) &&
      takesJobs()
    if (!isOffered && first.standsAside) return undefined
    if ((await this.#findHold(first)) !== undefined) return undefined
    return this.#toLine(first, jobs, isOffered ? 'offered' : 'other')
  }

  async #isReady(job: WorkbenchJob, limits: JobLimits, round: Round): Promise<boolean> {
    const { node, steps, gpus } = this.#deps
    const step = steps.next(job, round.look.hasResponseFor(job) ? 'none' : 'unknown')
    if (step.do !== 'hand-over') {
      await steps.act(job, step)
      return false
    }
    if (step.prefersOther && (await steps.moveTo(job, { mayWait: false }))) return false
    const hold = await this.#findHold(job)
    if (hold !== undefined) {
      // A job that stood aside would claim GPUs.
      await steps.recordReason(job, hold)
      return false
    }
    if (await steps.awaitImage(job)) return false
    if (gpus.requiredGpus(job) === 0 || round.gpuTargets.get(job.id) === node) return true
    await this.#awaitGpus(job, limits, round.gpuTargets.has(job.id))
    return false
  }

  /** Returns why a retry or a step must not start yet. */
  async #findHold(job: WorkbenchJob): Promise<string | undefined> {
    if ((job.notBefore?.getTime() ?? 0) > Date.now()) return pauseSentence(job)
    return this.#deps.predecessors.findObstacle(job)
  }

  /** Says why a job gets no GPUs here. With `moves`, another node has them. */
  async #awaitGpus(job: WorkbenchJob, limits: JobLimits, moves: boolean): Promise<void> {
    const { steps, gpus, unfinished, load } = this.#deps
    const { jobs: most, totalGpus = Infinity } = limits
    const wanted = gpus.requiredGpus(job)
    if (wanted > totalGpus) return steps.fail(job, totalSentence(totalGpus))
    if (most !== null && unfinished.running(job.user) >= most && !load.isChild(job))
      return steps.awaitPlace(job, most)
    if (gpus.heldBy(job.user) + wanted > totalGpus)
      return steps.recordReason(
        job,
        `Waiting for your other work. ${totalSentence(totalGpus)}`,
        true,
      )
    return steps.awaitGpus(job, wanted, moves)
  }

  #toLine(
    first: WorkbenchJob,
    jobs: readonly WorkbenchJob[],
    owner: Line<WorkbenchJob>['owner'],
  ): Line<WorkbenchJob> {
    const { load } = this.#deps
    const request = load.requestOf(first)
    const ownServer = load.maxRequests().get(first.node)
    const fitsOwnServer = request && ownServer && fitsInto(request, ownServer)
    const isOverdue = Date.now() - first.createdAt.getTime() > OVERDUE_MS
    return {
      user: first.user,
      jobs,
      request,
      owner,
      isOfSweep: first.sweep !== undefined,
      isChild: load.isChild(first),
      keepsRoom: owner === 'own' || !fitsOwnServer || isOverdue,
    }
  }
}
