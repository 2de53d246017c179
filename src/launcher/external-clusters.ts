import { AtelierError } from '../errors.ts'
import type { LauncherClusters } from './service/launcher.ts'
import { LOCAL_CLUSTER } from './service/service.ts'

/** The keys of a Launcher cluster that say how nodes treat it. */
interface ClusterKind {
  readonly type: string
  readonly shared_jobs?: boolean | undefined
}

/** Returns the names of the external clusters, and of those whose jobs the Launcher of every node can manage. */
export function listExternal(
  clusters: Readonly<Record<string, ClusterKind>>,
): Pick<ExternalClusters, 'names' | 'shared'> {
  // Local runs sessions on this server, also with another plugin.
  const external = Object.entries(clusters).filter(
    ([name, { type }]) => type !== 'local' && name !== LOCAL_CLUSTER,
  )
  return {
    names: external.map(([name]) => name),
    shared: external.flatMap(([name, { type, shared_jobs = type !== 'plugin' }]) =>
      shared_jobs ? [name] : [],
    ),
  }
}

/**
 * The Launcher clusters that may run jobs on other hosts, so that their sessions need the session
 * agent. Sessions can run there and in the default cluster.
 */
export class ExternalClusters {
  readonly names: readonly string[]
  /** The names of the external clusters whose jobs the Launcher of every node can manage. */
  readonly shared: readonly string[]
  /** The external cluster of sessions and jobs that name none; null if nodes run them. */
  readonly standard: string | null
  /** The local cluster that takes no sessions and jobs, because an external one has replaced it. */
  readonly closed?: string | undefined
  readonly #launcher: Pick<LauncherClusters, 'status'>

  constructor(deps: {
    configured: {
      readonly clusters: Readonly<Record<string, ClusterKind>>
      readonly default_cluster?: string | undefined
    }
    closed?: string | undefined
    launcher: Pick<LauncherClusters, 'status'>
  }) {
    const { clusters, default_cluster: standard = null } = deps.configured
    const { names, shared } = listExternal(clusters)
    this.names = names
    this.shared = shared
    this.standard = this.has(standard) ? standard : null
    this.closed = deps.closed
    this.#launcher = deps.launcher
  }

  /** True for the name of an external cluster; null means the node's own Launcher. */
  has(cluster: string | null): boolean {
    return cluster !== null && this.names.includes(cluster)
  }

  /** True if the jobs of this cluster do not depend on the node that has submitted them. */
  isShared(cluster: string | null): boolean {
    return cluster !== null && this.shared.includes(cluster)
  }

  /**
   * Returns the cluster for a new session; null for the one in which nodes run sessions.
   * Throws CLUSTER_UNKNOWN if sessions cannot run there, and LAUNCHER_UNAVAILABLE.
   */
  async forSession(wanted: string | null): Promise<string | null> {
    if (wanted === null) return this.standard
    if (this.has(wanted)) return wanted
    const { clusters } = await this.#launcher.status()
    const standard = clusters.find(({ isDefault }) => isDefault)?.name
    if (wanted === standard) return null
    const names = [...new Set([standard, ...this.names])].filter((name) => name !== undefined)
    const message = `Sessions cannot run in a Launcher cluster with this name. Available: ${names.join(', ')}.`
    throw new AtelierError('CLUSTER_UNKNOWN', message)
  }
}
