import type { ClusterOffers } from '../launcher/cluster-offers.ts'
import { GPU_LIMIT } from '../launcher/service/job.ts'
import type { GpuSupply } from './gpu-pool.ts'
import type { ResourceOptions } from './resource-options.ts'
import { mayChooseFreely, mayUseImage, type Profile } from './chosen-resources.ts'
import { durationWords } from '../system/formats/format-duration.ts'
import { formatCount } from '../system/formats/format-count.ts'
import type { UserLimits } from './limits.ts'

/** The most that one session or job can have; null means unlimited or unknown. */
export interface MaxResources {
  readonly maxCpus: number | null
  readonly maxMemoryMib: number | null
  readonly maxSeconds: number | null
  /** The types of GPUs; the type is empty for GPUs without one. Empty if there are no GPUs. */
  readonly gpus: readonly { readonly type: string; readonly max: number | null }[]
  /** The features that a constraint can require. */
  readonly features: readonly string[]
  /** What a session or job gets that chooses nothing. */
  readonly defaults?: ClusterOffers['queues'][number]['defaults']
}

/** What an administrator allows a user in one session or job; null means unlimited. */
type OwnLimits = Readonly<Record<'cpus' | 'memoryMib' | 'timeLimitSeconds' | 'gpus', number | null>>

interface QueueChoice extends MaxResources {
  readonly name: string
  readonly isDefault: boolean
}

/** What a user can choose in a Launcher cluster. */
export interface ClusterChoice extends MaxResources {
  readonly name: string
  readonly isDefault: boolean
  /** False while its plugin does not respond; then only its name is known. */
  readonly available: boolean
  /** The names of its queues, with details in `queueDetails`. */
  readonly queues: readonly string[]
  readonly queueDetails: readonly QueueChoice[]
  readonly accounts: readonly string[]
  readonly qos: readonly string[]
  readonly images: readonly string[]
  /** Titles and IDEs. Without a choice, the first image that has the IDE runs. */
  readonly imageDetails?: ClusterOffers['imageDetails']
  /** True if other images are possible too. */
  readonly anyImage: boolean
  /** True if it runs sessions and jobs on other hosts than Atelier's own servers, which have no accounts, QOS and features. */
  readonly isElsewhere: boolean
  /** True if its plugin says that sessions and jobs can have a time limit there. */
  readonly timeLimits: boolean
  /** True if the user may choose processors, memory and GPUs instead of a resource profile. */
  readonly custom: boolean
  /** The GPUs of the nodes, if this cluster assigns them. With `custom`, the user may choose their number. */
  readonly nodeGpus?: GpuSupply & { readonly custom: boolean }
  /** True if the cluster itself judges queue, account, QOS and time limit, and may accept more than it offers. */
  readonly decides?: boolean
  /** The user's own limits, which the maximums already include. */
  readonly ownLimits?: OwnLimits
  /** What the user must know before working there. */
  readonly warning?: string | undefined
}

/** A Launcher cluster as it describes itself, in the fields of Posit's protocol. */
export interface DescribedCluster {
  readonly queues: readonly string[]
  readonly defaultQueue: string
  readonly resourceLimits: readonly { readonly type: string; readonly maxValue: string }[]
  readonly config: readonly { readonly name: string }[]
  readonly supportsContainers: boolean
  readonly images: readonly string[]
  readonly allowUnknownImages: boolean
  readonly offers: ClusterOffers
}

const NOTHING: MaxResources = {
  maxCpus: null,
  maxMemoryMib: null,
  maxSeconds: null,
  gpus: [],
  features: [],
}

/**
 * Returns what a user with these limits can choose in a cluster. `info` is undefined while the
 * cluster does not respond.
 */
export function clusterChoice(
  {
    name,
    isDefault,
    isExternal,
    nodeGpus,
    hasQueue = false,
  }: Pick<ClusterChoice, 'name' | 'isDefault'> & {
    /** True if it runs jobs on other hosts than those of Atelier. */
    readonly isExternal: boolean
    /** True for jobs on Atelier's own servers, which wait for what they request. */
    readonly hasQueue?: boolean
    /** The GPUs of all nodes, and the `most` of one. The responding node's own plugin may have none. */
    readonly nodeGpus?: { readonly supply: GpuSupply; readonly most: number } | undefined
  },
  info: DescribedCluster | undefined,
  limits: UserLimits,
  profiles: readonly Pick<Profile, 'cluster'>[],
): ClusterChoice {
  const custom = mayChooseFreely(name, limits, profiles)
  if (info === undefined) {
    const lists = { queues: [], queueDetails: [], accounts: [], qos: [], images: [] }
    const flags = {
      available: false,
      anyImage: false,
      isElsewhere: false,
      timeLimits: false,
      custom,
    }
    return { name, isDefault, ...NOTHING, ...lists, ...flags }
  }
  const { offers } = info
  // A cluster without queues may describe itself as one queue, which also names the types of its GPUs.
  const only = info.queues.length === 0 ? offers.queues[0] : undefined
  const ofNodes = nodeGpus && { gpus: [{ type: '', max: nodeGpus.most }] }
  const whole = withinLimits({ ...(only ?? wholeCluster(info)), ...ofNodes }, limits)
  const queueDetails = allowedQueues(info, limits).map((queue): QueueChoice => {
    const known = offers.queues.find((each) => each.name === queue)
    const most = known === undefined ? whole : withinLimits(known, limits)
    return { ...most, name: queue, isDefault: false }
  })
  const standard = limits.queues === null ? info.defaultQueue : limits.queues[0]
  return {
    name,
    isDefault,
    available: true,
    ...whole,
    ownLimits: toOwnLimits(limits),
    queues: queueDetails.map((queue) => queue.name),
    queueDetails: queueDetails.map((queue) => ({ ...queue, isDefault: queue.name === standard })),
    accounts: offers.accounts,
    qos: offers.qos,
    ...(offers.warning !== undefined && { warning: offers.warning }),
    images: info.images.filter((image) => mayUseImage(image, limits)),
    ...(offers.imageDetails && { imageDetails: offers.imageDetails }),
    anyImage: info.supportsContainers && info.allowUnknownImages,
    isElsewhere: isExternal || queueDetails.length > 0,
    timeLimits: hasQueue || info.config.some((setting) => setting.name === 'timeLimitSeconds'),
    ...(offers.decides === true && { decides: true }),
    ...(nodeGpus && { nodeGpus: { ...nodeGpus.supply, custom } }),
    // For sessions on Atelier's own servers, users choose only if an administrator has configured it.
    custom: isExternal || hasQueue ? custom : custom && limits.customResources === true,
  }
}

function allowedQueues({ queues }: DescribedCluster, limits: UserLimits): readonly string[] {
  return limits.queues === null ? queues : limits.queues.filter((name) => queues.includes(name))
}

/** Reads the limits of Posit's protocol, which apply to all queues. */
function wholeCluster({ resourceLimits }: DescribedCluster): MaxResources {
  const mostOf = (type: string): number | null => {
    const text = resourceLimits.find((limit) => limit.type === type)?.maxValue ?? ''
    const value = Number(text)
    return text === '' || Number.isNaN(value) ? null : value
  }
  const hasGpus = resourceLimits.some(({ type }) => type === GPU_LIMIT) && mostOf(GPU_LIMIT) !== 0
  return {
    ...NOTHING,
    maxCpus: mostOf('cpuCount'),
    maxMemoryMib: mostOf('memory'),
    gpus: hasGpus ? [{ type: '', max: mostOf(GPU_LIMIT) }] : [],
  }
}

const MIB = 1024 * 1024

function toOwnLimits({ cpus, memoryBytes, timeLimitSeconds, gpus }: UserLimits): OwnLimits {
  const memoryMib = memoryBytes === null ? null : Math.floor(memoryBytes / MIB)
  return { cpus, memoryMib, timeLimitSeconds, gpus }
}

function withinLimits(most: MaxResources, limits: UserLimits): MaxResources {
  const { memoryMib } = toOwnLimits(limits)
  return {
    maxCpus: smaller(most.maxCpus, limits.cpus),
    maxMemoryMib: smaller(most.maxMemoryMib, memoryMib),
    maxSeconds: smaller(most.maxSeconds, limits.timeLimitSeconds),
    gpus: most.gpus
      .map(({ type, max }) => ({ type, max: smaller(max, limits.gpus) }))
      .filter(({ max }) => max !== 0),
    features: most.features,
    ...(most.defaults && {
      // Atelier asks for the user's longest time if the user chooses none.
      defaults: { ...most.defaults, seconds: limits.timeLimitSeconds ?? most.defaults.seconds },
    }),
  }
}

export function smaller(a: number | null, b: number | null): number | null {
  return a === null || b === null ? (a ?? b) : Math.min(a, b)
}

interface OptionProblem {
  readonly field: keyof ResourceOptions
  /** A sentence that says what would be right. */
  readonly message: string
}

/** Returns the most that a session or job can have in this queue, or in the default one if null. */
export function maxResourcesIn(cluster: ClusterChoice, queue: string | null): MaxResources {
  const { queueDetails } = cluster
  return (
    queueDetails.find((each) => (queue === null ? each.isDefault : each.name === queue)) ?? cluster
  )
}

/** Compares options with what the cluster has. An unavailable cluster has no problems. */
export function optionProblems(
  cluster: ClusterChoice,
  options: ResourceOptions,
): readonly OptionProblem[] {
  if (!cluster.available) return []
  const { queue = null, gpuType = null, gpus = null, image = null } = options
  const { decides = false } = cluster
  const problems: OptionProblem[] = []
  const add = (field: OptionProblem['field'], message: string) => problems.push({ field, message })
  const oneOf = (field: 'queue' | 'account' | 'qos', known: readonly string[], what: string) => {
    const value = options[field] ?? null
    if (value === null || decides || known.includes(value)) return
    const has = known.length === 0 ? `${cluster.name} has none.` : `Available: ${known.join(', ')}.`
    add(field, `You cannot use the ${what} ${value}. ${has}`)
  }
  oneOf('queue', cluster.queues, 'queue')
  // A cluster without accounting reports none, and ignores them.
  if (cluster.accounts.length > 0) oneOf('account', cluster.accounts, 'account')
  if (cluster.qos.length > 0) oneOf('qos', cluster.qos, 'QOS')
  const most = decides ? certainIn(cluster, queue) : maxResourcesIn(cluster, queue)
  const where = queue ?? cluster.name
  const addLimit = (field: keyof OwnLimits, limit: number, words: string) => {
    const isOwn = cluster.ownLimits?.[field] === limit
    add(field, `${isOwn ? 'Your administrator allows you' : `${where} allows`} at most ${words}.`)
  }
  const atMost = (
    field: 'cpus' | 'memoryMib' | 'timeLimitSeconds',
    limit: number | null,
    words: (value: number) => string,
  ) => {
    const value = options[field] ?? null
    if (value === null || limit === null || value <= limit) return
    addLimit(field, limit, words(limit))
  }
  for (const field of ELSEWHERE) {
    const isOffered = field === 'timeLimitSeconds' && cluster.timeLimits
    if (options[field] != null && !cluster.isElsewhere && !isOffered) {
      add(field, `${cluster.name} does not support this option.`)
    }
  }
  atMost('cpus', most.maxCpus, (value) => formatCount(value, 'processor'))
  atMost('memoryMib', most.maxMemoryMib, (value) => `${value} MiB of memory`)
  atMost('timeLimitSeconds', most.maxSeconds, durationWords)
  const knowsGpus = !decides || cluster.queues.includes(queue ?? '')
  if (knowsGpus && (gpus !== null || gpuType !== null)) {
    const types = most.gpus.filter(({ type }) => gpuType === null || type === gpuType)
    const known = most.gpus.map(({ type }) => type).filter((type) => type !== '')
    const max = Math.max(0, ...types.map((each) => each.max ?? Infinity))
    if (most.gpus.length === 0) add('gpus', `${where} has no GPUs for you.`)
    else if (types.length === 0) {
      const has = known.length === 0 ? 'Leave the type out.' : `Available: ${known.join(', ')}.`
      add('gpuType', `${where} has no GPUs of the type ${gpuType}. ${has}`)
    } else if ((gpus ?? 1) > max) addLimit('gpus', max, formatCount(max, 'GPU'))
  }
  if (image !== null && !cluster.anyImage && !cluster.images.includes(image)) {
    const has =
      cluster.images.length === 0
        ? `${cluster.name} has no images for you.`
        : `Available: ${cluster.images.join(', ')}.`
    add('image', `This image is not available. ${has}`)
  }
  return problems
}

/**
 * Returns what a cluster that decides cannot exceed: the size of its hosts. A QOS may allow more time, a hidden queue has other
 * hosts, and the site may choose any queue for a job that names none.
 */
function certainIn(cluster: ClusterChoice, queue: string | null): MaxResources {
  const known = queue === null ? cluster : cluster.queueDetails.find(({ name }) => name === queue)
  return { ...(known ?? NOTHING), maxSeconds: null }
}

const ELSEWHERE = ['account', 'qos', 'constraint', 'timeLimitSeconds'] as const
