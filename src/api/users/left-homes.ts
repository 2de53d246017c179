import { isFormerName } from '../../auth/users/user.ts'
import { clusterOffers } from '../../launcher/cluster-offers.ts'

/** Dependencies of the search for the files that a user leaves behind. */
export interface LeftHomesDeps {
  /** The Launcher clusters, by name. */
  readonly clusters: Readonly<Record<string, { readonly type: string }>>
  /** Returns undefined if the account does not exist. */
  readonly homeOf: (user: string) => Promise<string | undefined>
  /** Returns the `offers` of a Launcher cluster for a user. */
  readonly offersOf: (user: string, cluster: string) => Promise<unknown>
}

const ADVICE = 'before another person gets this name'

/** Returns a warning for each home or volume that the next person with this name would get. Never throws. */
export async function leftHomes(user: string, deps: LeftHomesDeps): Promise<readonly string[]> {
  if (isFormerName(user)) return []
  const clusters = Object.entries(deps.clusters)
  const withPods = clusters.filter(([, { type }]) => type === 'kubernetes').map(([name]) => name)
  const hasOnlyPods = withPods.length > 0 && withPods.length === clusters.length
  const warnings = await Promise.all([
    hasOnlyPods ? [] : directoryWarning(user, deps),
    ...withPods.map((cluster) => volumeWarnings(user, cluster, deps)),
  ])
  return warnings.flat()
}

async function directoryWarning(user: string, { homeOf }: LeftHomesDeps): Promise<string> {
  const home = await homeOf(user).catch(() => undefined)
  return home === undefined
    ? `Atelier cannot find the account ${user}. If its home directory still exists, move it away ${ADVICE}.`
    : `The home directory ${home} stays. Move the earlier files away ${ADVICE}.`
}

async function volumeWarnings(
  user: string,
  cluster: string,
  { offersOf }: LeftHomesDeps,
): Promise<readonly string[]> {
  try {
    const { storage = [] } = clusterOffers.parse(await offersOf(user, cluster))
    return storage.map(
      (place) =>
        `In the cluster ${cluster}, ${place} stays. Delete it or move the earlier files away ${ADVICE}.`,
    )
  } catch {
    return [
      `The cluster ${cluster} did not respond. If it has a volume of ${user}, delete that ${ADVICE}.`,
    ]
  }
}
