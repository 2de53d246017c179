import type { ClusterOffers } from '../../cluster-offers.ts'
import type { KubernetesConfig } from './plugin-config.ts'

type GpuConfig = Pick<KubernetesConfig, 'queues' | 'gpu_types'>
type GpuType = KubernetesConfig['gpu_types'][string]

const RESOURCE = 'nvidia.com/gpu'
/** How many GPUs of one node to offer if the settings declare GPUs, but no number. */
const DEFAULT_MAX_GPUS = 8

/** Returns the GPUs that the settings declare for a queue. `limit` is the most that the user can have. */
export function offeredGpus(
  config: GpuConfig,
  queue: string,
  limit: number | undefined,
): ClusterOffers['queues'][number]['gpus'] {
  if (limit === 0) return []
  if (Object.keys(config.gpu_types).length === 0) {
    const isDeclared = limit !== undefined || config.queues[queue]?.gpu_resource !== undefined
    return isDeclared ? [{ type: '', max: limit ?? DEFAULT_MAX_GPUS }] : []
  }
  return typesIn(config, queue).map(([type, { max = limit ?? DEFAULT_MAX_GPUS }]) => ({
    type,
    max: Math.min(max, limit ?? max),
  }))
}

/**
 * Returns the resource that a job asks for, and where its pod may run; undefined without GPUs. A job that names no type can
 * have any type with enough GPUs and the same resource as the first such type.
 */
export function gpuPlacement(
  wanted: { readonly gpus: number; readonly gpuType: string | null; readonly queue: string | null },
  config: GpuConfig,
): Omit<GpuType, 'max'> | undefined {
  const { gpus, gpuType, queue } = wanted
  if (gpus === 0) return undefined
  const fitting = Object.entries(config.gpu_types).filter(([name]) => name === gpuType)
  const possible = (gpuType === null ? typesIn(config, queue) : fitting)
    .map(([, type]) => type)
    .filter(({ max = gpus }) => gpus <= max)
  const ofQueue = queue === null ? undefined : config.queues[queue]?.gpu_resource
  const resource = (gpuType === null ? ofQueue : undefined) ?? possible[0]?.resource ?? RESOURCE
  const types = possible.filter((type) => type.resource === resource)
  // Most clusters keep other pods from their GPUs with a taint that has the name of the resource.
  const usual = { key: resource, operator: 'Exists', effect: 'NoSchedule' } as const
  return {
    resource,
    node_selector: types.length === 1 ? types[0]?.node_selector : undefined,
    tolerations: [usual, ...types.flatMap(({ tolerations = [] }) => tolerations)],
  }
}

/** Returns the types whose labels do not contradict those of a queue. */
function typesIn({ queues, gpu_types: types }: GpuConfig, queue: string | null) {
  const labels = (queue === null ? undefined : queues[queue]?.node_selector) ?? {}
  return Object.entries(types).filter(([, { node_selector: wanted = {} }]) =>
    Object.entries(wanted).every(([name, value]) => (labels[name] ?? value) === value),
  )
}
