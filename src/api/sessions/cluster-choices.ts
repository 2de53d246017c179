import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type { SiteImages } from '../../images/site-images.ts'
import { clusterOffers, defaultResources, imageDetail } from '../../launcher/cluster-offers.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import {
  clusterChoice,
  type ClusterChoice,
  type DescribedCluster,
  optionProblems,
} from '../../placement/cluster-choices.ts'
import type { ResourceOptions } from '../../placement/resource-options.ts'
import type { GpuPool } from '../../placement/gpu-pool.ts'
import type { Profiles } from '../../placement/grants.ts'
import type { Limits } from '../../placement/limits.ts'
import { LOCAL_CLUSTER } from '../../launcher/service/service.ts'
import { numberOrNull, optionalText } from '../response-fields.ts'
import type { Api } from '../api.ts'

const amount = (what: string) =>
  numberOrNull.describe(`${what} of one session or job; null for unlimited or unknown.`)
const names = (what: string) => z.array(z.string()).describe(what)

const most = {
  maxCpus: amount('Most processors'),
  maxMemoryMib: amount('Most memory'),
  maxSeconds: amount('Longest time limit'),
  gpus: z
    .array(z.object({ type: z.string(), max: numberOrNull }))
    .describe('The types of GPUs, and how many one session or job can have.'),
  features: names('The features that `constraint` can require.'),
  defaults: defaultResources
    .optional()
    .describe('What you get if you choose nothing, as far as it is known.'),
}

/** A Launcher cluster with what the user can choose there. */
export const clusterResponse = z
  .object({
    name: z.string(),
    isDefault: z.boolean().describe('True for the cluster of requests that name none.'),
    available: z.boolean().describe("False while the cluster's plugin does not respond."),
    queues: names('The queues that you may use, if any.'),
    queueDetails: z.array(z.object({ name: z.string(), isDefault: z.boolean(), ...most })),
    ...most,
    ownLimits: z
      .object({
        cpus: numberOrNull,
        memoryMib: numberOrNull,
        timeLimitSeconds: numberOrNull,
        gpus: numberOrNull,
      })
      .optional()
      .describe('What your administrator allows you. The maximums already include it.'),
    accounts: names('The accounts that you can charge; the default one first.'),
    qos: names('The QOS that you can choose; the default one first.'),
    images: names('The container images that you can choose.'),
    imageDetails: z
      .array(imageDetail)
      .optional()
      .describe('The titles and IDEs of images. The first one that has an IDE is its default.'),
    anyImage: z.boolean().describe('True if other container images are possible too.'),
    isElsewhere: z
      .boolean()
      .describe('True if sessions and jobs run on other hosts than the nodes.'),
    timeLimits: z
      .boolean()
      .describe(
        'True if the cluster itself applies `timeLimitSeconds`. On `Local`, the nodes apply it to jobs.',
      ),
    custom: z
      .boolean()
      .describe('True if you may choose processors, memory and GPUs instead of a profile.'),
    nodeGpus: z
      .object({
        total: z.int(),
        free: z.int(),
        mostFree: z.int().describe('The most that are free on one node.'),
        custom: z.boolean().describe('True if you may choose their number instead of a profile.'),
      })
      .optional()
      .describe('The GPUs of the nodes that accept work, if this cluster assigns them.'),
    decides: z
      .boolean()
      .optional()
      .describe(
        'True if the cluster itself judges queue, account, QOS and time limit, and may accept more than it offers.',
      ),
    warning: optionalText.describe(
      'What you must know before you work there, for example that your home is temporary.',
    ),
  })
  .meta({ id: 'ClusterChoice', description: 'What you can choose in a Launcher cluster.' })

export interface ClusterChoiceDeps {
  readonly launcher: Pick<LauncherClusters, 'as' | 'status'>
  readonly userLimits: Pick<Limits, 'of'>
  readonly profiles: Pick<Profiles, 'list'>
  readonly externalClusters: Pick<ExternalClusters, 'has' | 'isShared' | 'closed'>
  readonly gpuPool: Pick<GpuPool, 'maxGpus' | 'supply'>
  readonly images: Pick<SiteImages, 'namesIn' | 'refresh'>
}

/**
 * Returns the Launcher clusters that a user may use for sessions or jobs, with what the user can
 * choose there. Throws LAUNCHER_UNAVAILABLE.
 */
export async function clustersFor(
  user: string,
  what: 'sessions' | 'jobs',
  { launcher, userLimits, profiles, externalClusters, gpuPool, images }: ClusterChoiceDeps,
): Promise<readonly ClusterChoice[]> {
  const [{ clusters }, limits, offered] = await Promise.all([
    launcher.status(),
    userLimits.of(user),
    profiles.list(user),
  ])
  const own = launcher.as(user)
  const open = clusters.filter(({ name }) => name !== externalClusters.closed)
  const possible = open.filter(
    // A session needs a way back to Atelier. Jobs run anywhere.
    ({ name, isDefault }) => what === 'jobs' || isDefault || externalClusters.has(name),
  )
  const described = possible.map(async ({ name, isDefault, state }) => {
    // If one plugin does not respond, users can still choose other clusters.
    const info = await (state === 'Available' ? own.clusterInfo(name) : undefined)?.catch(NO_INFO)
    const isExternal = externalClusters.isShared(name)
    const mostGpus = gpuPool.maxGpus(name)
    const nodeGpus = mostGpus === 0 ? undefined : { supply: gpuPool.supply(), most: mostGpus }
    const cluster = {
      name,
      isDefault,
      isExternal,
      nodeGpus,
      hasQueue: what === 'jobs' && name === LOCAL_CLUSTER,
    }
    const whole = info && withOffers({ ...info, images: images.namesIn(name) ?? info.images })
    return clusterChoice(cluster, whole, limits, offered)
  })
  const all = await Promise.all(described)
  if (limits.clusters === null) return all
  const [standard] = limits.clusters
  return limits.clusters
    .flatMap((name) => all.filter((cluster) => cluster.name === name))
    .map((cluster) => ({ ...cluster, isDefault: cluster.name === standard }))
}

const NO_INFO = () => undefined

function withOffers(info: Omit<DescribedCluster, 'offers'> & { offers?: unknown }) {
  // Only some plugins describe their offers; those of others may mean something else.
  const { data } = clusterOffers.safeParse(info.offers)
  return { ...info, offers: data ?? clusterOffers.parse({}) }
}

/**
 * Checks a request against what its cluster has. Throws CLUSTER_UNKNOWN, or BAD_REQUEST with each
 * option that the cluster cannot fulfil. While the Launcher does not respond, every request passes
 * and is checked at its submission.
 */
export async function checkChoice(
  user: string,
  what: 'sessions' | 'jobs',
  wanted: { readonly cluster: string | null; readonly options: ResourceOptions | null },
  deps: ClusterChoiceDeps,
): Promise<void> {
  const { cluster: name, options } = wanted
  // Another node may have added the image a moment ago.
  if (options?.image != null) await deps.images.refresh()
  const clusters = await clustersFor(user, what, deps).catch(() => undefined)
  if (clusters === undefined) return
  const cluster = clusters.find((each) => (name === null ? each.isDefault : each.name === name))
  if (cluster === undefined) {
    const known = clusters.map((each) => each.name).join(', ')
    const message = `There is no Launcher cluster with this name. Available: ${known}.`
    throw new AtelierError('CLUSTER_UNKNOWN', message)
  }
  const problems = optionProblems(cluster, options ?? {})
  if (problems.length === 0) return
  const said = problems.map(({ field, message }) => `options.${field}: ${message}`)
  throw new AtelierError('BAD_REQUEST', said.join('; '))
}

/** `GET /session-choices`: where the user can start a session, and with which resources. */
export function sessionChoiceRoutes(api: Api, deps: ClusterChoiceDeps): void {
  api.add(
    'read',
    {
      id: 'getSessionChoices',
      method: 'get',
      path: '/session-choices',
      summary: 'List where you can start a session',
      errors: ['LAUNCHER_UNAVAILABLE'],
      responses: {
        200: {
          description: 'The Launcher clusters.',
          body: z.object({ clusters: z.array(clusterResponse) }),
        },
      },
    },
    async ({ user }) => {
      return { status: 200, body: { clusters: await clustersFor(user, 'sessions', deps) } }
    },
  )
}
