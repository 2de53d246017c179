import { setTimeout as delay } from 'node:timers/promises'
import { errorMessage } from '../../errors.ts'
import type { Log } from '../../log.ts'
import { ClusterJobs } from './cluster-jobs.ts'
import { clusterLog, type ClusterLog } from './cluster-log.ts'
import { ClusterVerbs } from './cluster-verbs.ts'
import type { LoadBalancerNode } from './job-schemas.ts'
import type { AtelierPaths } from './job.ts'
import type { PluginState } from './launcher-status.ts'
import { PluginProcess, type PluginProcessOptions } from './plugin-process.ts'
import { nodesRequest, reloadRequest } from './plugin-requests.ts'
import { type PluginVersion, RELOAD_ERROR, RESPONSES } from './protocol.ts'

export interface ClusterOptions extends Omit<PluginProcessOptions, 'log'> {
  readonly name: string
  /** Whether the Launcher needs this cluster. If so, the Launcher does not start without its plugin. */
  readonly isRequired: boolean
  /** Throws a PluginError with the reason if this user may not have jobs. Without this function, the plugin decides. */
  readonly checkUser?: ((user: string) => Promise<unknown>) | undefined
  /** The paths that the Launcher inserts into jobs that run a program of Atelier. Without them, the plugin does that. */
  readonly places?: AtelierPaths | undefined
  /** The directory with a folder for each job, if this is a local cluster that may have been the default one. */
  readonly jobsDirectory?: string
}

/** The first API versions with these requests. Older plugins may exit when they receive them. */
const KNOWS_NODES = { major: 3, minor: 5 }
const KNOWS_RELOAD = { major: 3, minor: 6 }

/** Changes of the nodes within this time are sent together, in ms. */
const GATHER_NODES = 100

/** A plugin with its jobs. Its failures do not affect other clusters. */
export class LauncherCluster {
  readonly name: string
  readonly isRequired: boolean
  readonly jobs: ClusterJobs
  readonly verbs: ClusterVerbs
  readonly #plugin: PluginProcess
  readonly #log: ClusterLog
  #nodes: readonly LoadBalancerNode[] | undefined
  #sending: Promise<void> | undefined

  /** `standard` is the name of the default cluster, and `instanceId` identifies the Launcher in its jobs. */
  constructor(
    deps: ClusterOptions & { standard: string; instanceId?: string | undefined; log: Log },
  ) {
    const { name, isRequired, standard, instanceId, checkUser, places } = deps
    const log = clusterLog(deps.log, name)
    this.name = name
    this.isRequired = isRequired
    this.#log = log
    const plugin = new PluginProcess({ ...deps, log })
    this.#plugin = plugin
    this.jobs = new ClusterJobs({ plugin, name, standard, instanceId, checkUser, places, log })
    this.verbs = new ClusterVerbs({ plugin, jobs: this.jobs, log })
  }

  get state(): PluginState {
    return this.#plugin.state
  }

  /** Starts the plugin. If it is required and cannot start, this throws. Other plugins are retried in the background. */
  async start(): Promise<void> {
    this.#plugin.onReady(() => this.#sendNodes())
    if (this.isRequired) await this.#plugin.start()
    else this.#plugin.keepStarting()
    this.jobs.start()
  }

  /** Stops the plugin. Its jobs keep running. */
  async stop(): Promise<void> {
    await this.jobs.stop()
    await this.#plugin.stop()
    await this.#sending
  }

  /** Informs the plugin, now and after each start, about the Launchers behind the same load balancer. */
  setNodes(nodes: readonly LoadBalancerNode[]): void {
    this.#nodes = nodes
    this.#sendNodes()
  }

  /**
   * Reloads the plugin's configuration, and returns a code of RELOAD_ERROR with a message. Returns null if the plugin
   * cannot reload while it runs. Throws a PluginError if the plugin is unavailable.
   */
  async reload(): Promise<{ readonly errorType: number; readonly errorMessage: string } | null> {
    if (!isSince(this.state.version, KNOWS_RELOAD)) return null
    return this.#plugin.request(reloadRequest(), RESPONSES.configReload)
  }

  #sendNodes(): void {
    this.#sending ??= this.#pushNodes().finally(() => (this.#sending = undefined))
  }

  async #pushNodes(): Promise<void> {
    for (let sent; sent !== this.#nodes;) {
      await delay(GATHER_NODES)
      const { isReady, version } = this.state
      if (this.#nodes === undefined || !isReady || !isSince(version, KNOWS_NODES)) return
      sent = this.#nodes
      try {
        await this.#plugin.request(nodesRequest(sent), RESPONSES.loadBalancerNodes)
      } catch (error) {
        // Not critical. A plugin that has exited gets the nodes after its restart.
        this.#log.debug({ err: error }, 'Could not send the nodes to the plugin')
      }
    }
  }
}

function isSince(version: PluginVersion | null, since: { major: number; minor: number }): boolean {
  return version !== null && version.major === since.major && version.minor >= since.minor
}

/** The result of reloading a plugin's configuration. `unsupported` means that the plugin cannot do so while it runs. */
export interface ClusterReload {
  readonly cluster: string
  readonly outcome: 'read' | 'unsupported' | keyof Omit<typeof RELOAD_ERROR, 'none'>
  readonly message: string
}

/** Reloads the configuration of a Launcher cluster's plugin, and logs a failure. */
export async function reloadCluster(
  cluster: Pick<LauncherCluster, 'name' | 'reload'>,
  log: Log,
): Promise<ClusterReload> {
  const reload = await outcomeOf(cluster)
  if (reload.outcome !== 'read' && reload.outcome !== 'unsupported') {
    const text = 'The plugin could not reload its configuration; the previous one stays in force'
    log.error(reload, text)
  }
  return reload
}

async function outcomeOf(
  cluster: Pick<LauncherCluster, 'name' | 'reload'>,
): Promise<ClusterReload> {
  const { name } = cluster
  try {
    const answer = await cluster.reload()
    if (answer === null) return { cluster: name, outcome: 'unsupported', message: '' }
    return { cluster: name, outcome: outcomeName(answer.errorType), message: answer.errorMessage }
  } catch (error) {
    return { cluster: name, outcome: 'unknown', message: errorMessage(error) }
  }
}

function outcomeName(errorType: number): ClusterReload['outcome'] {
  switch (errorType) {
    case RELOAD_ERROR.none:
      return 'read'
    case RELOAD_ERROR.load:
      return 'load'
    case RELOAD_ERROR.validate:
      return 'validate'
    case RELOAD_ERROR.save:
      return 'save'
    default:
      return 'unknown'
  }
}
