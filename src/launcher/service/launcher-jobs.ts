import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { splitJobId } from './plugin-requests.ts'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import {
  type ClusterOptions,
  type ClusterReload,
  LauncherCluster,
  reloadCluster,
} from './cluster.ts'
import type { ClusterJobs } from './cluster-jobs.ts'
import type { ClusterInfo, LoadBalancerNode } from './job-schemas.ts'
import type { ClusterVerbs } from './cluster-verbs.ts'
import {
  isFinalStatus,
  type Job,
  JOB_STATUSES,
  STATE_FIELDS,
  type JobQuery,
  type JobSpec,
  type JobUsage,
  type User,
} from './job.ts'
import { type LiveStream, mergeStreams } from './live-stream.ts'
import {
  clusterStatus,
  launcherColor,
  type LauncherMetrics,
  type LauncherStatus,
} from './launcher-status.ts'
import { invalidRequest } from './plugin-error.ts'
import { PrivatePorts, type PrivatePortsOptions } from './private-ports/private-ports.ts'

/** Stands for all Launcher clusters in place of a name. */
const EVERY_CLUSTER = '*'

const LIVE_JOBS = {
  statuses: JOB_STATUSES.filter((status) => !isFinalStatus(status)),
  fields: STATE_FIELDS,
}

/** The jobs that match a query, and the Launcher clusters that did not answer. */
export interface FoundJobs {
  readonly jobs: readonly Job[]
  readonly unavailable: readonly string[]
}

/**
 * The Launcher clusters and their jobs. Users only have access to their own jobs; `*` has access to all. The id of a
 * job includes its cluster. Throws the plugins' PluginErrors, and NOT_FOUND for an unknown cluster.
 */
export class LauncherJobs {
  readonly privatePorts: PrivatePorts | undefined
  readonly #clusters: ReadonlyMap<string, LauncherCluster>
  readonly #standard: string
  readonly #options: readonly ClusterOptions[]
  readonly #log: Log
  readonly #startedAt = performance.now()
  #nodes: readonly LoadBalancerNode[] = []

  /** The first cluster is the default one, and at least one is required. `instanceId` identifies the Launcher in its jobs. */
  constructor(deps: {
    clusters: readonly ClusterOptions[]
    instanceId?: string | undefined
    privatePorts?: PrivatePortsOptions | undefined
    log: Log
  }) {
    const { clusters, log } = deps
    const [first] = clusters
    if (first === undefined) throw new Error('the Launcher has no cluster')
    const more = {
      standard: first.name,
      log,
      instanceId: deps.instanceId,
    }
    this.#standard = first.name
    this.#options = clusters
    this.#log = log
    this.#clusters = new Map(
      clusters.map((each) => [each.name, new LauncherCluster({ ...each, ...more })]),
    )
    const liveJobs = (name: string) => this.#cluster(name).jobs.list('*', LIVE_JOBS)
    this.privatePorts =
      deps.privatePorts && new PrivatePorts({ ...deps.privatePorts, liveJobs, log })
  }

  /** Starts all plugins. Throws if a required one cannot start. */
  async start(): Promise<void> {
    await Promise.all(this.#all().map((cluster) => cluster.start()))
  }

  /** Stops all plugins. Their jobs keep running. */
  async stop(): Promise<void> {
    await Promise.all(this.#all().map((cluster) => cluster.stop()))
  }

  /** Returns the status from memory, even if plugins are unavailable. */
  status(): LauncherStatus {
    const clusters = this.#all().map(({ name, state }) =>
      clusterStatus({ name, isDefault: name === this.#standard }, state),
    )
    return {
      status: launcherColor(clusters.map(({ state }) => state)),
      uptimeSeconds: (performance.now() - this.#startedAt) / 1000,
      clusters,
    }
  }

  metrics(): LauncherMetrics {
    const clusters = this.#all().map(({ name, state }) => ({
      cluster: name,
      restarts: state.restarts,
      ...state.metrics,
    }))
    return { clusters }
  }

  /** Returns the features of a Launcher cluster, or the default one, for a user. */
  async clusterInfo(user: User, name?: string): Promise<ClusterInfo> {
    return this.#cluster(name).verbs.info(user)
  }

  /** The Launchers behind the same load balancer, as last set. */
  get nodes(): readonly LoadBalancerNode[] {
    return this.#nodes
  }

  /** Informs all plugins about the Launchers behind the same load balancer, if they have changed. */
  setNodes(nodes: readonly LoadBalancerNode[]): void {
    const isNews = !isDeepStrictEqual(nodes.map(withoutTime), this.#nodes.map(withoutTime))
    this.#nodes = nodes
    if (!isNews) return
    for (const cluster of this.#all()) cluster.setNodes(nodes)
  }

  /** Reloads the configuration of all plugins, and logs failures. */
  async reload(): Promise<readonly ClusterReload[]> {
    return Promise.all(this.#all().map((cluster) => reloadCluster(cluster, this.#log)))
  }

  /** Starts a job, once per key, as the user in `spec`. Only `*` may start jobs for other users. */
  async submit(user: User, spec: JobSpec, key: string): Promise<Job> {
    if (user !== '*' && user !== spec.user) {
      throw invalidRequest(`${user} cannot start a job for ${spec.user}.`)
    }
    const { name, jobs } = this.#cluster(spec.cluster)
    const start = (wanted: JobSpec) => jobs.submit(wanted, key)
    return this.privatePorts?.submit(name, spec, start) ?? start(spec)
  }

  /** Returns the jobs that match a query. Throws if none of the requested clusters answers. */
  async list(user: User, query: JobQuery): Promise<FoundJobs> {
    const clusters = this.#named(query.cluster)
    const found = await Promise.allSettled(clusters.map(({ jobs }) => jobs.list(user, query)))
    const unavailable = clusters.flatMap(({ name }, place) =>
      found[place]?.status === 'rejected' ? [name] : [],
    )
    const [first] = found
    if (first?.status === 'rejected' && unavailable.length === clusters.length) throw first.reason
    const jobs = found.flatMap((each) => (each.status === 'fulfilled' ? each.value : []))
    return { jobs, unavailable }
  }

  /** Returns the cluster of a job by the job's id. Throws NOT_FOUND if this Launcher cluster does not exist. */
  at(id: string): {
    readonly jobs: ClusterJobs
    readonly verbs: ClusterVerbs
    readonly id: string
  } {
    const place = splitJobId(id, this.#formerDefaultOf(id) ?? this.#standard)
    const { jobs, verbs } = this.#cluster(place.cluster)
    return { jobs, verbs, id: place.id }
  }

  /**
   * Streams all jobs in a cluster, then each change, without end. Throws if the cluster is unavailable. With `*`, jobs
   * of unavailable clusters follow when their plugins answer.
   */
  async watch(user: User, cluster?: string): Promise<LiveStream<Job>> {
    return this.#merged(cluster, ({ verbs }, waits) => verbs.watch(user, { waits }))
  }

  /** Streams the resource usage of all running jobs in a cluster, without end. Throws like `watch`. */
  async usage(user: User, cluster?: string): Promise<LiveStream<JobUsage>> {
    return this.#merged(cluster, ({ verbs }, waits) => verbs.usage(user, { waits }))
  }

  /** Returns the local cluster that gave a job this plain id while it was the default one. */
  #formerDefaultOf(id: string): string | undefined {
    if (!/^\w+$/.test(id)) return undefined
    return this.#options.find(
      ({ jobsDirectory }) => jobsDirectory && existsSync(join(jobsDirectory, id)),
    )?.name
  }

  #all(): LauncherCluster[] {
    return [...this.#clusters.values()]
  }

  #cluster(name = this.#standard): LauncherCluster {
    const cluster = this.#clusters.get(name)
    if (cluster !== undefined) return cluster
    throw new AtelierError('NOT_FOUND', `There is no Launcher cluster ${name}.`)
  }

  #named(name: string | undefined): LauncherCluster[] {
    return name === EVERY_CLUSTER ? this.#all() : [this.#cluster(name)]
  }

  async #merged<T>(
    name: string | undefined,
    begin: (cluster: LauncherCluster, waits: boolean) => Promise<LiveStream<T>>,
  ): Promise<LiveStream<T>> {
    const waits = name === EVERY_CLUSTER
    return mergeStreams(await Promise.all(this.#named(name).map((each) => begin(each, waits))))
  }
}

/** Removes `lastSeen`, which changes all the time. */
function withoutTime(node: LoadBalancerNode): object {
  return { ...node, lastSeen: undefined }
}
