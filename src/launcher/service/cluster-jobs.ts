import type { ClusterLog } from './cluster-log.ts'
import { JobFeed, type JobListener } from './job-feed.ts'
import {
  type AtelierPaths,
  HELPER_TAG,
  isFinalStatus,
  matchesJobFilter,
  type Job,
  type JobQuery,
  type JobSpec,
  type ResourceLimit,
  type User,
  withAtelierPaths,
} from './job.ts'
import { PLUGIN_ERROR, PluginError } from './plugin-error.ts'
import type { PluginProcess } from './plugin-process.ts'
import {
  type RequestedJob,
  clusterInfoRequest,
  getRequest,
  listRequest,
  type OwnJobSpec,
  submitRequest,
  qualifiedId,
} from './plugin-requests.ts'
import { RESPONSES } from './protocol.ts'

/** The fields that are needed to filter jobs and to check access. */
const NEEDED_FIELDS = ['id', 'user', 'status', 'tags', 'submissionTime'] as const

interface ClusterJobsDeps {
  readonly plugin: PluginProcess
  /** The names of this Launcher cluster and of the default one. */
  readonly name: string
  readonly standard: string
  /** Identifies the Launcher in the jobs that it submits. */
  readonly instanceId?: string | undefined
  /** Throws a PluginError with the reason if this user may not have jobs. */
  readonly checkUser?: ((user: string) => Promise<unknown>) | undefined
  readonly places?: AtelierPaths | undefined
  readonly log: ClusterLog
}

/**
 * The jobs of one Launcher cluster, by their ids in the plugin. It keeps no state of its own, so it can restart at any
 * time. It rejects impossible reports from the plugin, and throws the plugin's PluginErrors.
 */
export class ClusterJobs {
  readonly #deps: ClusterJobsDeps
  readonly #guard: JobGuard
  readonly #feed: JobFeed
  readonly #submissions: Submissions

  constructor(deps: ClusterJobsDeps) {
    const { plugin, log } = deps
    this.#deps = deps
    this.#guard = new JobGuard({ log })
    this.#feed = new JobFeed({ plugin, readJob: (id) => this.#read(this.requested('*', id)), log })
    this.#submissions = new Submissions({ plugin })
  }

  /** Starts to follow the plugin's reports. */
  start(): void {
    this.#deps.plugin.onReady(() => this.#guard.reset())
    this.#feed.start()
  }

  async stop(): Promise<void> {
    await this.#feed.stop()
  }

  /** Calls `listener` for each changed job of a user, with its id in the plugin, until the returned function is called. */
  listenOwn(user: User, listener: JobListener): () => void {
    return this.#feed.listen((job) => {
      if (mayAccess(user, job)) listener(job)
    })
  }

  /** Starts a job, once per key. */
  async submit(spec: JobSpec, key: string): Promise<Job> {
    const { name, instanceId, checkUser, places } = this.#deps
    await checkUser?.(spec.user)
    const placed = places === undefined ? spec : withAtelierPaths(spec, places)
    const job = await this.#submissions.submit({ ...placed, cluster: name, instanceId }, key)
    return this.qualified(this.#guarded(job))
  }

  /** Returns the jobs of a user that match a query, with their ids in the plugin. */
  async listOwn(user: User, { user: of, ...query }: JobQuery): Promise<readonly Job[]> {
    const owner = user === '*' ? (of ?? '*') : user
    const fields = query.fields?.length ? [...new Set([...NEEDED_FIELDS, ...query.fields])] : []
    const request = listRequest(owner, query, fields)
    const { jobs } = await this.#deps.plugin.request(request, RESPONSES.jobs)
    return this.#guard
      .checkAll(jobs)
      .filter(
        (job) => mayAccess(user, job) && mayAccess(of ?? '*', job) && matchesJobFilter(job, query),
      )
  }

  async list(user: User, query: JobQuery): Promise<readonly Job[]> {
    return (await this.listOwn(user, query)).map((job) => this.qualified(job))
  }

  /** Returns a job of a user. Throws a PluginError with code 3 if it does not exist or belongs to another user. */
  async get(user: User, id: string): Promise<Job> {
    // The plugin would return all jobs for `*`.
    const job = id === '*' ? undefined : await this.#read(this.requested(user, id))
    if (job !== undefined && mayAccess(user, job)) return this.qualified(job)
    throw new PluginError(PLUGIN_ERROR.jobNotFound, 'the job does not exist')
  }

  /** Returns a job for a request, after checking the user's access. Throws a PluginError with code 3 if there is none. */
  async own(user: User, id: string): Promise<RequestedJob> {
    // Needs no check for `*`, who has access to all jobs. The plugin itself reports unknown jobs.
    if (user !== '*' || id === '*') await this.get(user, id)
    return this.requested(user, id)
  }

  /** Returns a job with its id outside the Launcher cluster. */
  qualified(job: Job): Job {
    const { name, standard } = this.#deps
    return { ...job, cluster: name, id: qualifiedId({ cluster: name, id: job.id }, standard) }
  }

  /** Returns a job for a request without checking access. */
  requested(user: User, id: string): RequestedJob {
    const { name: cluster, standard } = this.#deps
    return { user, id, qualifiedId: qualifiedId({ cluster, id }, standard) }
  }

  async #read(requested: RequestedJob): Promise<Job | undefined> {
    const { jobs } = await this.#deps.plugin.request(getRequest(requested), RESPONSES.jobs)
    const [job] = jobs
    if (job === undefined) return undefined
    if (job.id === requested.id) return this.#guarded(job)
    throw new PluginError(PLUGIN_ERROR.unknown, `the plugin answered ${job.id} for ${requested.id}`)
  }

  #guarded(job: Job): Job {
    const checked = this.#guard.check(job)
    if (checked !== undefined) return checked
    throw new PluginError(PLUGIN_ERROR.unknown, 'the plugin reported another owner for the job')
  }
}

/** Returns whether a user may see and control a job. */
function mayAccess(user: User, job: Pick<Job, 'user'>): boolean {
  return user === '*' || user === job.user
}

/** Atelier's own types of limits. Only plugins that list them in their cluster info get them. */
const OURS = new Set(['processes', 'openFiles', 'nice'])

/** Starts each job once. A job has the tag `key:<key>` of its submission, which identifies it in a repeated request. */
export class Submissions {
  readonly #plugin: PluginProcess
  readonly #pending = new Map<string, Promise<Job>>()

  constructor({ plugin }: { plugin: PluginProcess }) {
    this.#plugin = plugin
  }

  /** Returns the job with this key and user, or starts it. Throws PluginError. */
  async submit(spec: OwnJobSpec, key: string): Promise<Job> {
    const pendingKey = `${spec.user}\n${key}`
    const pending = this.#pending.get(pendingKey)
    if (pending !== undefined) return pending
    const started = this.#findOrStart(spec, `key:${key}`)
    this.#pending.set(pendingKey, started)
    try {
      return await started
    } finally {
      this.#pending.delete(pendingKey)
    }
  }

  async #findOrStart(spec: OwnJobSpec, tag: string): Promise<Job> {
    const { user } = spec
    const wanted = { tags: [tag] }
    const found = await this.#plugin.request(listRequest('*', wanted), RESPONSES.jobs)
    // Some plugins ignore the filter.
    const present = found.jobs.find((job) => job.user === user && matchesJobFilter(job, wanted))
    if (present !== undefined) return present
    const resourceLimits = await this.#supportedLimits(spec)
    const request = submitRequest({ ...spec, resourceLimits, tags: [...spec.tags, tag] })
    const { jobs } = await this.#plugin.request(request, RESPONSES.jobs)
    const [job] = jobs
    if (job === undefined) throw new PluginError(PLUGIN_ERROR.unknown, 'the plugin returned no job')
    if (job.user === user) return job
    throw new PluginError(
      PLUGIN_ERROR.unknown,
      `the plugin started the job for the wrong user (${job.user || 'none'})`,
    )
  }

  // A plugin may refuse a job with an unknown limit.
  async #supportedLimits({
    user,
    tags,
    resourceLimits = [],
  }: OwnJobSpec): Promise<readonly ResourceLimit[]> {
    // No user has asked for the limits of a helper.
    const isOptional = (type: string) => OURS.has(type) || tags.includes(HELPER_TAG)
    if (!resourceLimits.some(({ type }) => isOptional(type))) return resourceLimits
    const info = await this.#plugin.request(clusterInfoRequest(user), RESPONSES.clusterInfo)
    const listed = info.resourceLimits.map(({ type }) => type)
    return resourceLimits.filter(({ type }) => !isOptional(type) || listed.includes(type))
  }
}

interface Known extends Pick<Job, 'user' | 'submissionTime'> {
  /** The result of a job that has ended. */
  readonly end: Pick<Job, 'status' | 'statusMessage' | 'exitCode' | 'lastUpdateTime'> | undefined
}

/** The maximum number of remembered jobs. Beyond that, the oldest are forgotten. */
const MAX_CACHED_JOBS = 20_000

/**
 * Rejects impossible reports from a plugin: a job cannot change its owner or its final state. After a job has ended,
 * another job may have the same id if its submission time differs. A restart of the plugin clears the memory.
 */
class JobGuard {
  readonly #log: ClusterLog
  readonly #cache = new Map<string, Known>()

  constructor({ log }: { log: ClusterLog }) {
    this.#log = log
  }

  /** Forgets all jobs. */
  reset(): void {
    this.#cache.clear()
  }

  /** Returns the valid jobs, without duplicates, with corrected final states. */
  checkAll(jobs: readonly Job[]): Job[] {
    const ids = new Set<string>()
    return jobs.flatMap((reported) => {
      const job = this.check(reported)
      if (job === undefined) return []
      if (ids.has(job.id)) {
        this.#log.warn({ job: job.id }, 'The plugin reported two jobs with the same id')
        return []
      }
      ids.add(job.id)
      return [job]
    })
  }

  /** Returns the job with its correct final state, or undefined if its owner has changed. */
  check(job: Job): Job | undefined {
    const known = this.#cache.get(job.id)
    const isAnother = known?.submissionTime !== job.submissionTime
    if (known === undefined || (isAnother && (known.end || known.user === job.user))) {
      this.#remember(job)
      return job
    }
    if (known.user !== job.user) {
      const about = { job: job.id, was: known.user, now: job.user }
      this.#log.warn(about, 'Ignored a report from the plugin that changes the owner of a job')
      return undefined
    }
    if (known.end === undefined || known.end.status === job.status) {
      if (known.end === undefined && isFinalStatus(job.status)) this.#remember(job)
      return job
    }
    const about = { job: job.id, was: known.end.status, now: job.status }
    this.#log.warn(about, 'Ignored a report from the plugin that changes the final state of a job')
    return { ...job, ...known.end }
  }

  #remember({ id, user, submissionTime, ...job }: Job): void {
    const { status, statusMessage, exitCode, lastUpdateTime } = job
    const end = isFinalStatus(status)
      ? { status, statusMessage, exitCode, lastUpdateTime }
      : undefined
    this.#cache.delete(id)
    this.#cache.set(id, { user, submissionTime, end })
    const [oldest] = this.#cache.keys()
    if (this.#cache.size > MAX_CACHED_JOBS && oldest !== undefined) this.#cache.delete(oldest)
  }
}
