import { IDE_TAG } from '../../service/job.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { readLimits } from '../kit/job-record.ts'
import type { KubernetesConfig, PodSettings } from './plugin-config.ts'

const MIB = 1024 * 1024

/** The image name in the settings that allows every image. */
export const ANY_IMAGE = '*'

/** The limit of GPUs, in Posit's protocol. */
export const GPU_LIMIT = 'nvidiaGpuCount'

/** What a job gets: the user's choices within the administrator's limits. null means no limit or no choice. */
export interface Choices {
  readonly image: string
  readonly queue: string | null
  readonly cpus: number | null
  readonly memoryMib: number | null
  readonly gpus: number
  readonly gpuType: string | null
  readonly seconds: number | null
}

/** Returns the images that a user can choose by name; the default one first. */
export function namedImages({ images = [] }: PodSettings): readonly string[] {
  return images.filter((image) => image !== ANY_IMAGE)
}

/** Reads what a submission chooses. Throws a PluginError that says what the user can choose instead. */
export function readChoices(
  job: SubmittedJob,
  settings: PodSettings,
  config: Pick<KubernetesConfig, 'queues' | 'gpu_types' | 'images'>,
): Choices {
  refuseUnsupported(job)
  const named = (name: string) => job.config.find((each) => each.name === name)?.value || null
  const isGpus = ({ type }: { readonly type: string }) => type === GPU_LIMIT
  const limits = readLimits(job.resourceLimits.filter((limit) => !isGpus(limit)))
  const gpuType = oneOf('GPU type', named('gpuType'), Object.keys(config.gpu_types))
  const gpus = wholeNumber('GPUs', job.resourceLimits.find(isGpus)?.value ?? null)
  const wantedMib = limits.memoryBytes === null ? null : Math.ceil(limits.memoryBytes / MIB)
  const [queue = null, ...more] = job.queues
  if (more.length > 0) throw invalidRequest('A job has one queue.')
  const count = within('GPUs', gpus ?? (gpuType === null ? 0 : 1), settings.max_gpus) ?? 0
  if (gpuType !== null) within(`GPUs of the type ${gpuType}`, count, config.gpu_types[gpuType]?.max)
  return {
    image: imageOf(job, settings, config),
    queue: oneOf('queue', queue, Object.keys(config.queues)),
    cpus: within('processors', limits.cpus ?? settings.default_cpus, settings.max_cpus),
    memoryMib: within(
      'MiB of memory',
      wantedMib ?? settings.default_memory_mib,
      settings.max_memory_mib,
    ),
    gpus: count,
    gpuType,
    seconds: within(
      'seconds',
      wholeNumber('seconds', named('timeLimitSeconds')) ?? undefined,
      settings.max_seconds,
    ),
  }
}

/** Returns the chosen image, or the first one that has the IDE of the session. */
function imageOf(
  { container, tags }: SubmittedJob,
  settings: PodSettings,
  config: Pick<KubernetesConfig, 'images'>,
): string {
  const images = namedImages(settings)
  const isAny = settings.images?.includes(ANY_IMAGE) ?? false
  const ide = tags.find((tag) => tag.startsWith(IDE_TAG))?.slice(IDE_TAG.length)
  const fits = (name: string) =>
    ide === undefined || config.images[name]?.ides?.includes(ide) !== false
  const fitting = images.filter(fits)
  const image = container?.image || (fitting[0] ?? images[0])
  if (image === undefined) {
    const cure = isAny ? 'Choose one.' : 'An administrator must allow at least one.'
    throw invalidRequest(`There is no default image. ${cure}`)
  }
  if (!fits(image)) {
    const others =
      fitting.length === 0
        ? 'None of your images has it.'
        : `Choose one of these: ${fitting.join(', ')}.`
    throw invalidRequest(`The image ${image} does not have the IDE ${ide}. ${others}`)
  }
  if (isAny || images.includes(image)) return image
  throw invalidRequest(
    `You cannot use the image ${image}. Available: ${images.join(', ') || 'none'}.`,
  )
}

/** Returns the amount, or the maximum if nothing was chosen. Throws a PluginError if the amount is above the maximum. */
function within(what: string, wanted: number | null | undefined, most: number | undefined) {
  if (wanted === null || wanted === undefined) return most ?? null
  if (most === undefined || wanted <= most) return wanted
  throw invalidRequest(`You asked for ${wanted} ${what}, but can have at most ${most}.`)
}

function oneOf(what: string, wanted: string | null, known: readonly string[]): string | null {
  if (wanted === null || known.includes(wanted)) return wanted
  throw invalidRequest(`There is no ${what} ${wanted}. Available: ${known.join(', ') || 'none'}.`)
}

function wholeNumber(what: string, value: string | null): number | null {
  if (value === null || value === '') return null
  if (/^\d{1,9}$/.test(value)) return Number(value)
  throw invalidRequest(`The number of ${what} must be a whole number, not “${value}”.`)
}

const SETTINGS = ['gpuType', 'timeLimitSeconds']

/** Refuses what this cluster would ignore. Mounts would give users access to the nodes. */
function refuseUnsupported(job: SubmittedJob): void {
  const unknown = job.config.map(({ name }) => name).filter((name) => !SETTINGS.includes(name))
  const unsupported = [
    job.initContainers.length > 0 ? 'init containers' : '',
    job.mounts.length > 0 ? 'mounts of users' : '',
    job.placementConstraints.length > 0 ? 'placement constraints' : '',
    ...unknown.map((name) => `the setting ${name}`),
  ].filter((what) => what !== '')
  if (unsupported.length === 0) return
  const message = `Jobs on Kubernetes do not support ${unsupported.join(', ')}.`
  throw new PluginError(PLUGIN_ERROR.notSupported, message)
}
