import { AtelierError } from '../errors.ts'
import type { LauncherClusters } from './service/launcher.ts'

/**
 * The Launcher clusters that run jobs on other hosts, where the Launcher of every node can manage
 * them. Sessions can run there and in the default cluster.
 */
export class ExternalClusters {
  /** The names of the external clusters. */
  readonly names: readonly string[]
  /** The external cluster of sessions and jobs that name none; null if nodes run them. */
  readonly standard: string | null
  readonly #launcher: Pick<LauncherClusters, 'status'>

  constructor(parts: {
    configured: {
      readonly clusters: Readonly<Record<string, { readonly type: string }>>
      readonly default_cluster?: string | undefined
    }
    launcher: Pick<LauncherClusters, 'status'>
  }) {
    const { clusters, default_cluster: standard = null } = parts.configured
    this.names = Object.entries(clusters).flatMap(([name, { type }]) =>
      type === 'local' || type === 'plugin' ? [] : [name],
    )
    this.standard = this.has(standard) ? standard : null
    this.#launcher = parts.launcher
  }

  /** True for the name of an external cluster; null means the node's own Launcher. */
  has(cluster: string | null): boolean {
    return cluster !== null && this.names.includes(cluster)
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
    const names = [standard, ...this.names].filter((name) => name !== undefined)
    const message = `Sessions cannot run in a Launcher cluster with this name. Available: ${names.join(', ')}.`
    throw new AtelierError('CLUSTER_UNKNOWN', message)
  }
}
