import { z } from 'zod'
import { SBATCH_OPTIONS } from '../../cluster-options.ts'
import { parseArray, MAX_TASKS } from '../../job-array.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import type { Runs } from '../kit/batch-system.ts'
import { readLimits } from '../kit/job-record.ts'

/** The settings of a job that Posit's protocol has no fields for, by their names in its `config`. */
export const SETTINGS = ['account', 'qos', 'constraint', 'gpuType', 'timeLimitSeconds'] as const

/** The type of the limit for the number of GPUs, of any brand. */
export const GPU_COUNT = 'nvidiaGpuCount'

/** The types of limits that Slurm applies to a whole job. */
const SLURM_LIMITS = ['cpuCount', 'memory', GPU_COUNT] as const

/** What a submission asks Slurm for. Undefined means Slurm's default. */
export interface Choices {
  readonly queues: readonly string[]
  readonly account: string | undefined
  readonly qos: string | undefined
  readonly constraint: string | undefined
  readonly gpus: number
  readonly gpuType: string | undefined
  readonly timeLimitSeconds: number | undefined
  readonly cpus: number | undefined
  readonly memoryMib: number | undefined
  readonly image: string | undefined
  /** The options of a batch script. They replace processors, memory and GPUs, which are then totals. */
  readonly sbatch: readonly string[] | undefined
}

/** Reads what a job asks for. Throws a PluginError with a message for the user if Slurm cannot do that. */
export function parseChoices(job: SubmittedJob): Choices {
  refuseUnsupported(job)
  const settings = new Map(job.config.map(({ name, value }) => [name, value]))
  const seconds = settings.get('timeLimitSeconds')
  const gpus = job.resourceLimits.find(({ type }) => type === GPU_COUNT)?.value
  const others = job.resourceLimits.filter(({ type }) => type !== GPU_COUNT)
  const { cpus, memoryBytes } = readLimits(others)
  return {
    queues: job.queues,
    account: settings.get('account') || undefined,
    qos: settings.get('qos') || undefined,
    constraint: settings.get('constraint') || undefined,
    gpuType: settings.get('gpuType') || undefined,
    gpus: gpus === undefined ? 0 : wholeNumber(GPU_COUNT, gpus),
    timeLimitSeconds: seconds ? wholeNumber('timeLimitSeconds', seconds) : undefined,
    cpus: cpus === null ? undefined : Math.ceil(cpus),
    // Slurm understands 0 as all memory of the node.
    memoryMib: memoryBytes === null ? undefined : Math.max(1, Math.ceil(memoryBytes / 2 ** 20)),
    image: job.container?.image || undefined,
    sbatch: sbatchOptions(settings.get(SBATCH_OPTIONS)),
  }
}

/** Returns the tasks and rounds that the options of a batch script ask for. Throws a PluginError for an invalid array. */
export function parseRuns({ sbatch = [] }: Pick<Choices, 'sbatch'>): Runs | undefined {
  const array = sbatch.findLast((option) => option.startsWith('--array='))?.slice('--array='.length)
  const mayRequeue = sbatch.findLast((option) => /^--(no-)?requeue$/.test(option)) === '--requeue'
  if (array === undefined) return mayRequeue ? { tasks: [], mayRequeue } : undefined
  const spec = parseArray(array)
  if (spec !== undefined) return { tasks: spec.indices, mayRequeue }
  const message = `--array must name at most ${MAX_TASKS} tasks, as in 1-9%2, not “${array}”.`
  throw invalidRequest(message)
}

function refuseUnsupported(job: SubmittedJob): void {
  const unsupported = [
    job.initContainers.length > 0 ? 'init containers' : '',
    job.mounts.length > 0 ? 'mounts' : '',
    job.placementConstraints.length > 0 ? 'placement constraints' : '',
    ...job.config
      .filter(({ name }) => name !== SBATCH_OPTIONS && !SETTINGS.some((each) => each === name))
      .map(({ name }) => `the setting ${name}`),
    ...job.resourceLimits
      .filter(({ type }) => !SLURM_LIMITS.some((each) => each === type))
      .map(({ type }) => `the resource limit ${type}`),
  ].filter((what) => what !== '')
  if (unsupported.length === 0) return
  const message = `Jobs on Slurm do not support ${unsupported.join(', ')}.`
  throw new PluginError(PLUGIN_ERROR.notSupported, message)
}

/** Any other word would be the script for sbatch. */
const longOptions = z.array(z.string().regex(/^--\w[^\0]*$/))

function sbatchOptions(json: string | undefined): readonly string[] | undefined {
  try {
    return json === undefined ? undefined : longOptions.parse(JSON.parse(json))
  } catch {
    throw invalidRequest(`${SBATCH_OPTIONS} must be a list in JSON, such as ["--nodes=2"].`)
  }
}

function wholeNumber(name: string, value: string): number {
  const number = Number(value)
  if (/^\d{1,9}$/.test(value) && number > 0) return number
  throw invalidRequest(`${name} must be a whole number above 0, not “${value}”.`)
}
