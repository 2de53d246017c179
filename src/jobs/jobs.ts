import { setTimeout as delay } from 'node:timers/promises'
import { customAlphabet } from 'nanoid'
import type { Origin } from '../audit/audit-event.ts'
import { AtelierError } from '../errors.ts'
import type { ImageWork, SiteImages } from '../images/site-images.ts'
import type { Grants } from '../placement/grants.ts'
import type { Placement } from '../placement/placement.ts'
import { checkWebhook } from '../deliveries/webhooks/webhook-url.ts'
import type { Idempotency } from '../sessions/session-store.ts'
import type { AllowedCommands } from './requests/allowed-commands.ts'
import type { BatchPlan } from './batch/batch-plan.ts'
import { checkRequest } from './requests/check-request.ts'
import { jobPlacementRequest } from './held-job.ts'
import { jobRequest, repeatedRequest, type PartialJobRequest } from './requests/job-request.ts'
import type { Stopper } from '../sessions/lost-sentences.ts'
import type { ResourceOptions } from '../placement/resource-options.ts'
import { findReplacedRetry, repeatLinks } from './groups/attempts.ts'
import type { Predecessors } from './groups/predecessors.ts'
import { stopChanges } from './job-stops.ts'
import type { JobListQuery, JobStore, NewJob } from './job-store.ts'
import type { RunningJobs } from './running-jobs.ts'
import type { SubmittedScripts, Submitter } from './requests/submitted-scripts.ts'
import type { TakeBackGate } from './take-back/take-back-jobs.ts'
import type { JobLinks, JobRequest, WorkbenchJob } from './workbench-job.ts'

export const newJobId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12)
const ATTEMPTS = 30
/** How long a request with a key waits after a failover until the job of an earlier request is taken back, in ms. */
const TAKE_BACK_MS = 5000

export interface JobSource {
  readonly session?: string | null
  readonly schedule?: string | null
  readonly tick?: Date | null
  readonly origin?: Origin | undefined
  readonly links?: JobLinks
}

/** What a repetition changes. */
export interface RepeatChoice {
  /** True to keep the digest of the image. */
  readonly sameImage?: boolean | undefined
  readonly options?: Pick<ResourceOptions, 'cpus' | 'memoryMib' | 'timeLimitSeconds'> | undefined
}

/** A job submitted by this request or by an earlier one with the same key. */
export interface SubmittedJob {
  readonly job: WorkbenchJob
  readonly replayed: boolean
}

interface JobsDeps {
  readonly store: JobStore
  readonly unfinished: RunningJobs
  readonly grants: Pick<Grants, 'grantJob'>
  readonly images: Pick<SiteImages, 'choose'>
  /** Returns the digest with which a session runs, if the work names the same image. Throws LAUNCHER_UNAVAILABLE. */
  readonly sessionDigest: (session: string, work: ImageWork) => Promise<string | undefined>
  readonly placement: Pick<Placement, 'place'>
  /** Returns the commands that are currently allowed. */
  readonly commands: () => AllowedCommands
  /** Returns the names of the Launcher clusters. Throws LAUNCHER_UNAVAILABLE. */
  readonly clusters: () => Promise<readonly string[]>
  /** The cluster of jobs that name none; null if nodes run them. */
  readonly defaultCluster: string | null
  /** Returns private hosts to which webhooks may be sent. */
  readonly webhookHosts: () => readonly string[]
  /** Throws BAD_REQUEST if the cluster would not send what a request asks for. */
  readonly checkNotify: (user: string, request: JobRequest) => Promise<void>
  readonly scripts: SubmittedScripts
  /** Throws BAD_REQUEST or VERSION_UNUSABLE if the job would fail before its code runs. Returns the script if it has read it. */
  readonly requireRunnable: (user: string, request: JobRequest) => Promise<Buffer | undefined>
  readonly predecessors: Pick<Predecessors, 'resolve' | 'remaining' | 'newest'>
  /** Throws BAD_REQUEST if no server can ever meet the request of a job. */
  readonly requireServer: (job: Pick<JobRequest, 'cluster' | 'options'>) => void
  /** Throws BAD_REQUEST while a node has a release that ignores sweeps, steps and retries. */
  readonly requireGroups: () => void
  readonly gate: Pick<TakeBackGate, 'wait'>
  readonly reconcile: () => void
}

/**
 * The operations of users on Workbench jobs. Each one writes the requested state, and the
 * reconciler of the job's node carries it out.
 */
export class Jobs {
  readonly #deps: JobsDeps

  constructor(deps: JobsDeps) {
    this.#deps = deps
  }

  /**
   * Submits a job. If an earlier request had the key in `once`, returns that request's job instead.
   * Throws BAD_REQUEST, IDEMPOTENCY_KEY_REUSED, COMMAND_UNKNOWN, PROFILE_UNKNOWN or CLUSTER_UNKNOWN
   * before anything is written, LIMIT_REACHED if the user has too many jobs, and NO_NODE if no node
   * accepts it.
   */
  async submitJob(
    user: string,
    request: PartialJobRequest,
    once?: Idempotency,
    from: JobSource = {},
  ): Promise<SubmittedJob> {
    const replayed = await this.findReplay(user, once)
    if (replayed !== undefined) return { job: replayed, replayed: true }
    const { job, maxUnfinished } = await this.prepare(user, request, from, 'user')
    const inserted = await this.#deps.placement.place(jobPlacementRequest(job), async (node) => {
      const placed = { ...job, node }
      return this.#cacheRow(
        once === undefined
          ? await this.#deps.store.insert(placed, maxUnfinished)
          : await this.#deps.store.insertOnce(placed, once, maxUnfinished),
      )
    })
    // Another request with the same key was faster.
    if (inserted === undefined) return this.submitJob(user, request, once, from)
    this.#deps.reconcile()
    return { job: inserted, replayed: false }
  }

  /**
   * Validates a request and returns a job that only needs a node, with the user's limit of running
   * and waiting jobs. Throws BAD_REQUEST, COMMAND_UNKNOWN, PROFILE_UNKNOWN, CLUSTER_UNKNOWN and
   * LIMIT_REACHED.
   */
  async prepare(
    user: string,
    wish: PartialJobRequest,
    { session = null, schedule = null, tick = null, origin, links }: JobSource = {},
    by: Submitter = 'schedule',
  ): Promise<{ readonly job: Omit<NewJob, 'node'>; readonly maxUnfinished: number | null }> {
    const { request, granted, maxUnfinished } = await this.#grant(user, wish)
    const after = await this.#deps.predecessors.resolve(user, wish.after ?? [])
    // The runs of a schedule continue if the site later changes its mail or its servers.
    if (schedule === null) {
      if (after.length > 0 || request.retries || links?.sweep) this.#deps.requireGroups()
      this.#deps.requireServer(request)
      await this.#deps.checkNotify(user, request)
    }
    // The run of a schedule has the programs that the schedule keeps, so only its job can check them.
    const isChecked = by === 'user' && schedule === null
    const checking = isChecked ? this.#deps.requireRunnable(user, request) : undefined
    // An error about the file itself comes first.
    const [taken, checked] = await Promise.allSettled([
      this.#deps.scripts.take(request, by, wish.text ?? checking?.catch(() => undefined)),
      Promise.resolve(checking),
    ])
    if (taken.status === 'rejected') throw taken.reason
    if (checked.status === 'rejected') throw checked.reason
    const ofScript = taken.value
    const related = {
      ...links,
      ...(after.length > 0 && { after }),
      ...(origin?.byJob && { parent: origin.byJob }),
    }
    const job = {
      ...request,
      ...granted,
      ...ofScript,
      ...related,
      id: newJobId(),
      session,
      schedule,
      tick,
    }
    // "Run again" chooses its version itself.
    const inherits = session !== null && links?.repeats === undefined
    const kept = inherits ? await this.#deps.sessionDigest(session, job) : wish.imageDigest
    const imageDigest = await this.#deps.images.choose({ ...job, imageDigest: kept })
    return { job: { ...job, ...(imageDigest && { imageDigest }), origin }, maxUnfinished }
  }

  /** Refuses the result of `prepare` if it would fail before its code runs. Throws BAD_REQUEST or VERSION_UNUSABLE. */
  async requireRunnable(job: Omit<NewJob, 'node'>): Promise<void> {
    await this.#deps.requireRunnable(job.user, job)
  }

  /** Returns what the `#SBATCH` lines of a request's script would do; undefined if it has none. Throws like `prepare`. */
  async planScript(user: string, request: PartialJobRequest): Promise<BatchPlan | undefined> {
    return this.#deps.scripts.plan((await this.#grant(user, request)).request)
  }

  /** Returns the matching jobs, newest first. */
  async listJobs(query: JobListQuery): Promise<readonly WorkbenchJob[]> {
    return this.#deps.store.list(query)
  }

  /** Returns the user's job with this id. Throws JOB_NOT_FOUND, also for other users' jobs. */
  async getJob(user: string, id: string): Promise<WorkbenchJob> {
    const job = await this.findJob(id)
    if (job.user !== user) throw new AtelierError('JOB_NOT_FOUND')
    return job
  }

  /** Returns the job with this id, of any user. Throws JOB_NOT_FOUND. */
  async findJob(id: string): Promise<WorkbenchJob> {
    const job = await this.#deps.store.get(id)
    if (job === undefined) throw new AtelierError('JOB_NOT_FOUND')
    this.#deps.unfinished.apply([job])
    return job
  }

  /**
   * Stops a job, or kills it if `force` is set. A job that was not yet submitted to the Launcher is
   * Canceled at once. A job on a lost server becomes Killed; if the server returns, it ends the
   * remaining processes. A job that has already ended is returned unchanged, but its retry is stopped.
   */
  async stopJob(
    user: string,
    id: string,
    { force, by = 'owner' }: { readonly force: boolean; readonly by?: Stopper },
  ): Promise<WorkbenchJob> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const job = await this.getJob(user, id)
      if (job.retryJob !== undefined) return this.stopJob(user, job.retryJob, { force, by })
      const changes = stopChanges(job, force, by)
      if (changes === undefined) return job
      const changed = this.#cacheRow(await this.#deps.store.update(id, job.version, changes))
      if (changed !== undefined) {
        this.#deps.reconcile()
        return changed
      }
      await delay(Math.random() * 10 * attempt)
    }
    throw new AtelierError('VERSION_CONFLICT', 'The job keeps changing. Try again.')
  }

  /** Submits a new job with the same request, in place of a retry that waits. Throws STATE_CHANGED, and like `getJob` and `submitJob`. */
  async runAgain(
    user: string,
    id: string,
    once?: Idempotency,
    choice: JobSource & RepeatChoice = {},
  ): Promise<SubmittedJob> {
    const job = await this.getJob(user, id)
    const replayed = await this.findReplay(user, once)
    if (replayed !== undefined) return { job: replayed, replayed: true }
    const retry = findReplacedRetry(job, await this.#deps.predecessors.newest(job))
    const request = await this.repeatedRequest(job, choice)
    const submitted = await this.submitJob(user, request, once, {
      ...choice,
      links: repeatLinks(job),
    })
    if (retry !== undefined) await this.stopJob(user, retry, { force: false })
    return submitted
  }

  /** Returns the request that repeats a job. Throws BAD_REQUEST. */
  async repeatedRequest(
    job: WorkbenchJob,
    { sameImage = false, options }: RepeatChoice,
  ): Promise<PartialJobRequest> {
    if (sameImage && job.imageDigest === undefined)
      throw new AtelierError(
        'BAD_REQUEST',
        'sameImage: this job has no digest of an image to keep.',
      )
    const request = repeatedRequest(job)
    const replacesProfile = (options?.cpus ?? options?.memoryMib) != null
    return {
      ...request,
      ...(options && { options: { ...request.options, ...options } }),
      ...(replacesProfile && { profile: null }),
      imageDigest: sameImage ? job.imageDigest : undefined,
      after: await this.#deps.predecessors.remaining(job),
    }
  }

  /** Returns the job that an earlier request with this key has submitted. Throws IDEMPOTENCY_KEY_REUSED. */
  async findReplay(user: string, once: Idempotency | undefined): Promise<WorkbenchJob | undefined> {
    if (once === undefined) return undefined
    await this.#deps.gate.wait(TAKE_BACK_MS)
    const earlier = await this.#deps.store.submittedWith(user, once.key)
    if (earlier === undefined) return undefined
    if (earlier.fingerprint !== once.fingerprint) throw new AtelierError('IDEMPOTENCY_KEY_REUSED')
    this.#cacheRow(earlier.job)
    this.#deps.reconcile()
    return earlier.job
  }

  /** Validates a request, and returns it with its user and cluster, and with what the user's limits grant to it. */
  async #grant(user: string, wish: PartialJobRequest) {
    const request = jobRequest(wish)
    checkRequest(request, this.#deps.commands())
    checkWebhook(request.webhook, this.#deps.webhookHosts())
    const grant = await this.#deps.grants.grantJob(user, request)
    const { maxUnfinished, cluster: other, ...granted } = grant
    const cluster = other ?? request.cluster ?? this.#deps.defaultCluster
    await this.#requireCluster(cluster)
    return { request: { ...request, user, cluster }, granted, maxUnfinished }
  }

  // If the Launcher does not respond, accept the name; the job then waits for the Launcher.
  async #requireCluster(cluster: string | null): Promise<void> {
    if (cluster === null) return
    const known = await this.#deps.clusters().catch(() => undefined)
    if (known === undefined || known.includes(cluster)) return
    const message = `There is no Launcher cluster with this name. Available: ${known.join(', ')}.`
    throw new AtelierError('CLUSTER_UNKNOWN', message)
  }

  #cacheRow(row: WorkbenchJob | undefined): WorkbenchJob | undefined {
    if (row !== undefined) this.#deps.unfinished.apply([row])
    return row
  }
}
