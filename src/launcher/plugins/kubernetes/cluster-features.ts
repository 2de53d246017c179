import type { ClusterOffers } from '../../cluster-offers.ts'
import { RESPONSE } from '../../service/protocol.ts'
import type { Answer } from '../kit/answers.ts'
import type { KubernetesApi } from './api.ts'
import { ANY_IMAGE, GPU_LIMIT, namedImages } from './choices.ts'
import { type ApiNode, apiNode, pageOf, quantity } from './objects.ts'
import type { KubernetesConfig, PodSettings } from './plugin-config.ts'

const MIB = 1024 * 1024
/** How long the list of nodes is remembered, in ms. */
const FRESH = 60_000

/** What a cluster without configured queues calls the whole of itself. */
const ALL_NODES = 'default'

type Queue = ClusterOffers['queues'][number]

/** Describes the cluster to a user. */
export class ClusterFeatures {
  readonly #api: KubernetesApi
  #nodes: readonly ApiNode[] = []
  #reading: Promise<void> | undefined
  #readAt = Number.NEGATIVE_INFINITY

  constructor({ api }: { api: KubernetesApi }) {
    this.#api = api
  }

  /** Returns the response for a user with these settings. */
  async answer(settings: PodSettings, config: KubernetesConfig): Promise<Answer> {
    if (performance.now() - this.#readAt > FRESH) {
      this.#reading ??= this.#read().finally(() => (this.#reading = undefined))
      await this.#reading
    }
    return clusterAnswer(settings, config, this.#nodes)
  }

  /** Reads the nodes. The Launcher may not have access to them; then only the settings say what users can have. */
  async #read(): Promise<void> {
    this.#readAt = performance.now()
    try {
      this.#nodes = (await this.#api.get('/api/v1/nodes', pageOf(apiNode))).items
    } catch {
      // Keeps the last ones.
    }
  }
}

/** Returns the features of the cluster: what the settings allow, and what its largest nodes have. */
export function clusterAnswer(
  settings: PodSettings,
  config: Pick<KubernetesConfig, 'queues' | 'gpu_types'>,
  nodes: readonly ApiNode[],
): Answer {
  const images = namedImages(settings)
  const names = Object.keys(config.queues)
  const queues = (names.length === 0 ? [ALL_NODES] : names).map((name, place): Queue => {
    const selector = { ...settings.node_selector, ...config.queues[name]?.node_selector }
    const able = nodes.filter(
      ({ spec, metadata }) => !spec.unschedulable && hasLabels(metadata.labels, selector),
    )
    const most = (resource: string, unit: number, limit: number | undefined) => {
      const amounts = able.map(({ status }) => quantity(status.allocatable[resource]) / unit)
      const all = [...amounts, ...(limit === undefined ? [] : [limit])]
      const largest =
        amounts.length === 0 ? limit : Math.min(Math.max(...amounts), limit ?? Infinity)
      return all.length === 0 || largest === undefined ? null : Math.floor(largest * 100) / 100
    }
    return {
      name,
      isDefault: place === 0,
      maxSeconds: settings.max_seconds ?? null,
      maxCpus: most('cpu', 1, settings.max_cpus),
      maxMemoryMib: most('memory', MIB, settings.max_memory_mib),
      gpus: gpusOf(config, able, settings.max_gpus),
      features: [],
    }
  })
  const largest = (field: 'maxCpus' | 'maxMemoryMib') => {
    const amounts = queues.flatMap((queue) => queue[field] ?? [])
    return amounts.length === 0 ? {} : { maxValue: String(Math.max(...amounts)) }
  }
  const standard = (value: number | undefined) =>
    value === undefined ? {} : { defaultValue: String(value) }
  const gpus = Math.max(0, ...queues.flatMap((queue) => queue.gpus.map(({ max }) => max)))
  const offers: ClusterOffers = { queues, accounts: [], qos: [] }
  return {
    messageType: RESPONSE.clusterInfo,
    supportsContainers: true,
    supportsInitContainers: false,
    containersUseHostNetwork: false,
    images,
    ...(images[0] !== undefined && { defaultImage: images[0] }),
    allowUnknownImages: settings.images?.includes(ANY_IMAGE) ?? false,
    config: [
      ...(Object.keys(config.gpu_types).length > 0
        ? [{ name: 'gpuType', valueType: 'string' }]
        : []),
      { name: 'timeLimitSeconds', valueType: 'int' },
    ],
    placementConstraints: [],
    queues: names,
    ...(names[0] !== undefined && { defaultQueue: names[0] }),
    resourceLimits: [
      { type: 'cpuCount', ...standard(settings.default_cpus), ...largest('maxCpus') },
      { type: 'memory', ...standard(settings.default_memory_mib), ...largest('maxMemoryMib') },
      ...(gpus > 0 ? [{ type: GPU_LIMIT, defaultValue: '0', maxValue: String(gpus) }] : []),
    ],
    resourceProfiles: [],
    offers,
  }
}

function hasLabels(
  labels: Readonly<Record<string, string>>,
  wanted: Readonly<Record<string, string>>,
): boolean {
  return Object.entries(wanted).every(([name, value]) => labels[name] === value)
}

/** Returns the GPUs of the largest node by type. Without configured types, they have none. */
function gpusOf(
  { gpu_types: types }: Pick<KubernetesConfig, 'gpu_types'>,
  nodes: readonly ApiNode[],
  limit = Number.POSITIVE_INFINITY,
): Queue['gpus'] {
  const named = Object.entries(types).map(([type, each]) => ({ type, ...each }))
  const all =
    named.length > 0 ? named : [{ type: '', resource: 'nvidia.com/gpu', node_selector: {} }]
  return all.flatMap(({ type, resource, node_selector: selector }) => {
    const able = nodes.filter(({ metadata }) => hasLabels(metadata.labels, selector))
    const most = Math.max(0, ...able.map(({ status }) => quantity(status.allocatable[resource])))
    const max = Math.min(most, limit)
    return max > 0 ? [{ type, max }] : []
  })
}
