import { sharesHomes } from '../../config/launcher-clusters.ts'
import { LOCAL_CLUSTER } from '../../launcher/service/service.ts'

/** The Launcher cluster in which a node reads homes. undefined is the default cluster. */
export type HomeCluster =
  | { readonly usesHelpers: true; readonly cluster: string }
  | { readonly usesHelpers: false; readonly cluster: string | undefined }

/**
 * Decides where a node reads homes. `external` is the default cluster if that is an external one. A scheduler such as Slurm
 * shares its homes with the nodes, so a local cluster spares its queue. Pods may have other homes and programs than nodes.
 */
export function homeCluster(
  clusters: Readonly<Record<string, { readonly type: string }>>,
  external: string | null,
): HomeCluster {
  if (external === null) return { usesHelpers: false, cluster: undefined }
  const implied = sharesHomes(clusters[external]?.type) ? LOCAL_CLUSTER : undefined
  const local = Object.keys(clusters).find((name) => clusters[name]?.type === 'local') ?? implied
  if (local === undefined || clusters[external]?.type === 'kubernetes') {
    return { usesHelpers: true, cluster: external }
  }
  return { usesHelpers: false, cluster: local }
}
