import { AtelierError } from '../../errors.ts'
import type { SiteImages } from '../../images/site-images.ts'
import { withOptions, withSbatchOptions } from '../../launcher/cluster-options.ts'
import { endJob, type Ending } from '../../launcher/end-job.ts'
import { type RowCopies, submissionKey } from '../../launcher/row-copies.ts'
import {
  EXACT_OUTPUT_TAG,
  keepOutputTag,
  memoryRequestTag,
} from '../../launcher/service/plugin-requests.ts'
import {
  type Run,
  type JobSpec,
  NOT_STARTED_CODE,
  STATE_FIELDS,
} from '../../launcher/service/job.ts'
import type { Launcher, LauncherClusters } from '../../launcher/service/launcher.ts'
import { LOCAL_CLUSTER } from '../../launcher/service/service.ts'
import { jobLimits } from '../../placement/grants.ts'
import type { Room } from '../../placement/room.ts'
import type { JobCommand } from '../command/job-command.ts'
import { copyOfJob, type JobCopy, jobKey } from '../take-back/job-copy.ts'
import type { SeenRun } from './next-job-step.ts'
import { timeLimitTag } from './time-limit.ts'
import type { WorkbenchJob } from '../workbench-job.ts'

const ACTIVE = ['Pending', 'Running', 'Suspended'] as const
const EVERY_CLUSTER = '*'

export interface FoundRun {
  readonly id: string
  readonly job: Run
}

/** The Launcher's answer about its jobs that have not ended. */
export interface LauncherLook {
  /** True if the Launcher cluster of this job responded. */
  hasResponseFor(job: WorkbenchJob): boolean
  /** The jobs that have not ended. */
  readonly active: readonly FoundRun[]
}

/** The result if the Launcher does not respond. */
export const NO_LOOK: LauncherLook = { hasResponseFor: () => false, active: [] }

/** Runs Workbench jobs as Launcher jobs, in any Launcher cluster. */
export class JobRuns {
  readonly #deps
  readonly #tag: string

  constructor(deps: {
    launcher: Pick<Launcher, 'submit'> &
      Pick<LauncherClusters, 'find' | 'get' | 'control' | 'status'>
    images?: Pick<SiteImages, 'reference'>
    /** Returns the command of a job. Throws if the job cannot run. */
    commandOf: (job: WorkbenchJob) => Promise<JobCommand>
    copies: RowCopies<JobCopy>
    /** Distinguishes these jobs from those of other clusters that use the same Launcher. */
    cluster: string
    /** The Launcher cluster that only finishes its earlier jobs. */
    closedCluster?: string | undefined
    /** Returns how many bytes from the start of a job's output the Launcher should keep. */
    keptOutput: () => number
    /** Returns what the queue counts for a job; undefined on an external cluster. */
    requestOf?: (job: WorkbenchJob) => Room | undefined
  }) {
    this.#deps = deps
    this.#tag = `atelier-job:${deps.cluster}`
  }

  /**
   * Lists all jobs that have not ended. Throws LAUNCHER_UNAVAILABLE if no Launcher cluster
   * responds.
   */
  async look(): Promise<LauncherLook> {
    const query = { cluster: EVERY_CLUSTER, tags: [this.#tag], statuses: ACTIVE }
    const [{ jobs, unavailable }, { clusters }] = await Promise.all([
      this.#deps.launcher.find(query),
      this.#deps.launcher.status(),
    ])
    const standard = clusters.find(({ isDefault }) => isDefault)?.name
    const answering = new Set(
      clusters.map(({ name }) => name).filter((name) => !unavailable.includes(name)),
    )
    return {
      hasResponseFor: ({ cluster }) => answering.has(cluster ?? standard ?? ''),
      active: foundRuns(jobs),
    }
  }

  /** Returns the Launcher clusters, each with a function that lists all its jobs briefly. Both throw LAUNCHER_UNAVAILABLE. */
  async all(): Promise<readonly { cluster: string; list: () => Promise<readonly FoundRun[]> }[]> {
    const { clusters } = await this.#deps.launcher.status()
    return clusters.map(({ name: cluster }) => ({
      cluster,
      list: async () =>
        foundRuns(
          (await this.#deps.launcher.find({ cluster, tags: [this.#tag], fields: STATE_FIELDS }))
            .jobs,
        ),
    }))
  }

  /** Returns the epoch with which a Launcher job was submitted; undefined if it was submitted for another Workbench job. */
  epochOf({ id, job }: FoundRun): number | undefined {
    const key = submissionKey(job) ?? ''
    const epoch = Number(key.split('.').at(-1))
    return key === jobKey({ id, epoch }) ? epoch : undefined
  }

  /** Returns the copy of its row that a Launcher job carries; undefined if it has no valid one. */
  async copyOf(found: FoundRun): Promise<JobCopy | undefined> {
    const epoch = this.epochOf(found)
    if (epoch === undefined) return undefined
    const whole = await this.#deps.launcher.get(found.job.id)
    return whole && this.#deps.copies.read(whole, jobKey({ id: found.id, epoch }))
  }

  /**
   * Returns the current state of a job, even if it has ended. Asks the Launcher if `look` does not
   * contain the job.
   */
  async see(job: WorkbenchJob, look: LauncherLook): Promise<SeenRun> {
    if (!look.hasResponseFor(job)) return 'unknown'
    const active = look.active.find((found) => found.id === job.id && found.job.user === job.user)
    if (active !== undefined) return active.job
    try {
      if (job.jobId !== null) return (await this.#deps.launcher.get(job.jobId)) ?? 'none'
      const tags = [this.#tag, `workbench-job:${job.id}`]
      // A job that names no cluster may have gone to the previous default.
      const cluster = job.cluster ?? (this.#deps.closedCluster && EVERY_CLUSTER)
      const { jobs, unavailable } = await this.#deps.launcher.find({
        tags,
        ...(cluster !== undefined && { cluster }),
      })
      // A job may return to the node on which its start has failed.
      const isEarlierTry = (each: Run) =>
        each.statusCode === NOT_STARTED_CODE && submissionKey(each) !== jobKey(job)
      const own = jobs.find((each) => each.user === job.user && !isEarlierTry(each))
      return own ?? (unavailable.length > 0 ? 'unknown' : 'none')
    } catch {
      return 'unknown'
    }
  }

  /**
   * Submits the job, only once per epoch even if called repeatedly. Throws if the job cannot run.
   */
  async submit(job: WorkbenchJob): Promise<Run> {
    if (job.cluster === this.#deps.closedCluster) {
      throw new AtelierError(
        'CLUSTER_UNKNOWN',
        `The cluster ${job.cluster} takes no jobs. Choose another one.`,
      )
    }
    const image = (await this.#deps.images?.reference(job)) ?? job.options?.image
    const command = await this.#deps.commandOf(job)
    const isLocal = (job.cluster ?? LOCAL_CLUSTER) === LOCAL_CLUSTER
    const ownTimeLimit = isLocal ? job.options?.timeLimitSeconds : undefined
    const request = this.#deps.requestOf?.(job)
    const spec: JobSpec = {
      user: job.user,
      ...(job.cluster !== null && { cluster: job.cluster }),
      name: job.name,
      ...command,
      tags: [
        this.#tag,
        `workbench-job:${job.id}`,
        `epoch:${job.epoch}`,
        keepOutputTag(this.#deps.keptOutput()),
        EXACT_OUTPUT_TAG,
        ...(ownTimeLimit == null ? [] : [timeLimitTag(ownTimeLimit)]),
        ...(request === undefined ? [] : [memoryRequestTag(request.memoryBytes)]),
      ],
      ...(job.limits !== null && jobLimits(job.profile, job.limits)),
    }
    const options = { ...job.options, image, ...(isLocal && { timeLimitSeconds: null }) }
    const whole = withSbatchOptions(withOptions(spec, options), job.batch?.applied?.sbatch)
    const key = jobKey(job)
    return this.#deps.launcher.submit(
      await this.#deps.copies.attach(whole, key, copyOfJob(job)),
      key,
    )
  }

  /** Ends the Launcher job, whether it waits or runs. */
  async end(job: Run, ending: Ending): Promise<void> {
    await endJob(this.#deps.launcher, job, ending)
  }
}

function foundRuns(jobs: readonly Run[]): readonly FoundRun[] {
  return jobs.flatMap((job) => {
    const id = workbenchId(job)
    return id === undefined ? [] : [{ id, job }]
  })
}

/** Returns the id of the Workbench job that this Launcher job runs, if any. */
export function workbenchId({ tags }: Pick<Run, 'tags'>): string | undefined {
  const tag = 'workbench-job:'
  return tags.find((each) => each.startsWith(tag))?.slice(tag.length)
}
