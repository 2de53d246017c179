import type { ClusterOffers } from '../../cluster-offers.ts'
import { RESPONSE } from '../../service/protocol.ts'
import type { PluginResponse } from '../kit/responses.ts'
import { ANY_IMAGE, GPU_LIMIT, namedImages } from './choices.ts'
import { offeredGpus } from './gpus.ts'
import type { KubernetesConfig, PodSettings } from './plugin-config.ts'

/** What a cluster without configured queues calls the whole of itself. */
const ALL_NODES = 'default'

/**
 * Returns the features of the cluster for a user with these settings. The nodes are no source for them: a role in one
 * namespace cannot list nodes, and a pool that an autoscaler has emptied has none.
 */
export function clusterResponse(
  settings: PodSettings,
  config: Pick<KubernetesConfig, 'queues' | 'gpu_types' | 'images'>,
  ofUser: Pick<ClusterOffers, 'warning' | 'storage'> = {},
): PluginResponse {
  const images = namedImages(settings)
  const names = Object.keys(config.queues)
  const queues = (names.length === 0 ? [ALL_NODES] : names).map((name, place) => ({
    name,
    isDefault: place === 0,
    maxSeconds: settings.max_seconds ?? null,
    maxCpus: settings.max_cpus ?? null,
    maxMemoryMib: settings.max_memory_mib ?? null,
    gpus: offeredGpus(config, name, settings.max_gpus),
    features: [],
    defaults: {
      cpus: settings.default_cpus ?? settings.max_cpus,
      memoryMib: settings.default_memory_mib ?? settings.max_memory_mib,
      seconds: settings.max_seconds,
    },
  }))
  const largest = (value: number | undefined) =>
    value === undefined ? {} : { maxValue: String(value) }
  const standard = (value: number | undefined) =>
    value === undefined ? {} : { defaultValue: String(value) }
  const gpus = Math.max(0, ...queues.flatMap((queue) => queue.gpus.map(({ max }) => max)))
  const offers: ClusterOffers = {
    queues,
    accounts: [],
    qos: [],
    ...(images.some((name) => name in config.images) && {
      imageDetails: images.map((name) => ({ name, ...config.images[name] })),
    }),
    ...ofUser,
  }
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
      { type: 'cpuCount', ...standard(settings.default_cpus), ...largest(settings.max_cpus) },
      {
        type: 'memory',
        ...standard(settings.default_memory_mib),
        ...largest(settings.max_memory_mib),
      },
      ...(gpus > 0 ? [{ type: GPU_LIMIT, defaultValue: '0', maxValue: String(gpus) }] : []),
    ],
    resourceProfiles: [],
    offers,
  }
}
