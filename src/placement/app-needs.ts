import { AtelierError } from '../errors.ts'
import { type ChosenApp, titleOfApp } from '../ides/apps/chosen-app.ts'
import type { ChosenResources, ResourceRequest } from './chosen-resources.ts'
import type { UserLimits } from './limits.ts'

const MIB = 1024 * 1024

/** Returns the wish with a cluster of the app, unless the user has chosen one, directly or perhaps by a profile. */
export function inClusterOf(
  { table: { clusters } }: ChosenApp,
  request: ResourceRequest,
  standard: string,
): ResourceRequest {
  if (clusters === undefined || request.cluster != null) return request
  if (!clusters.includes(standard)) return { ...request, cluster: clusters[0] }
  return request.profile === null ? { ...request, cluster: standard } : request
}

/**
 * Returns the grant for an app. In an external cluster, the app's minimum replaces an amount that is not set.
 * Throws CLUSTER_UNKNOWN or BAD_REQUEST if the grant does not suffice.
 */
export function withNeedsOf<G extends Pick<ChosenResources, 'limits' | 'cluster' | 'options'>>(
  app: ChosenApp,
  grant: G,
  standard: string,
  most: Pick<UserLimits, 'cpus' | 'memoryBytes'>,
): G {
  const { clusters, least_cpus: cpus, least_memory_mib: mib, least_gpus: gpus } = app.table
  const { cluster, limits, options } = grant
  const title = titleOfApp(app)
  if (clusters?.includes(cluster ?? standard) === false) {
    throw new AtelierError('CLUSTER_UNKNOWN', `${title} runs only in: ${clusters.join(', ')}.`)
  }
  const enough = (
    has: number | null,
    allowed: number | null,
    least: number | undefined,
    words: string,
  ) => {
    if (least === undefined) return has
    if ((has ?? allowed ?? Infinity) >= least) return has ?? (cluster === null ? null : least)
    const message = `${title} needs at least ${words}. Choose more, or a larger resource profile.`
    throw new AtelierError('BAD_REQUEST', message)
  }
  enough(options?.gpus ?? 0, null, gpus, gpus === 1 ? '1 GPU' : `${gpus} GPUs`)
  return {
    ...grant,
    limits: {
      ...limits,
      cpus: enough(limits.cpus, most.cpus, cpus, cpus === 1 ? '1 processor' : `${cpus} processors`),
      memoryBytes: enough(
        limits.memoryBytes,
        most.memoryBytes,
        mib && mib * MIB,
        `${mib} MiB of memory`,
      ),
    },
  }
}
