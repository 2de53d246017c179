import { z } from 'zod'
import { GPU_LIMIT, type JobSpec } from './service/job.ts'

/** A word that becomes an argument of a cluster's own commands, so it must not look like an option. */
const word = z
  .string()
  .max(200)
  .regex(
    /^[^-\s\p{Cc}][^\p{Cc}]*$/u,
    'must not be empty, begin with - or contain control characters',
  )
  .nullish()

/**
 * What a user chose in a Launcher cluster, in addition to processors and memory. Missing and
 * null fields mean the cluster's default.
 */
export const clusterOptions = z.strictObject({
  queue: word.describe('The queue of the cluster, for example a partition of Slurm.'),
  account: word.describe('The account that the cluster charges.'),
  qos: word.describe('The quality of service.'),
  constraint: word.describe('The features that the host must have.'),
  gpus: z.int().min(1).max(1024).nullish().describe('The number of GPUs.'),
  gpuType: word.describe('The type of the GPUs.'),
  timeLimitSeconds: z
    .int()
    .min(60)
    .max(31_536_000)
    .nullish()
    .describe('After this time the cluster ends the work.'),
  image: word.describe('The container image.'),
})

export type ClusterOptions = Readonly<z.output<typeof clusterOptions>>

/** The options that Posit's protocol has no field for, so that plugins get them as `config`. */
const CONFIG = ['account', 'qos', 'constraint', 'gpuType', 'timeLimitSeconds'] as const

/** Adds a user's options to a submission, in the fields of Posit's protocol. */
export function withOptions(spec: JobSpec, options: ClusterOptions | null): JobSpec {
  if (options === null) return spec
  const { queue, gpus, image } = options
  const config = CONFIG.flatMap((name) => {
    const value = options[name]
    return value == null ? [] : [{ name, value: String(value) }]
  })
  const gpuCount = gpus == null ? [] : [{ type: GPU_LIMIT, value: String(gpus) }]
  const resourceLimits = [...(spec.resourceLimits ?? []), ...gpuCount]
  return {
    ...spec,
    ...(queue != null && { queues: [queue] }),
    ...(image != null && { container: { image } }),
    ...(config.length > 0 && { config }),
    ...(resourceLimits.length > 0 && { resourceLimits }),
  }
}

/** The setting of a job with more arguments of sbatch, as a list in JSON. They alone decide on its nodes, processors, memory and GPUs. */
export const SBATCH_OPTIONS = 'sbatchOptions'

/** Adds the checked options of a batch script to a submission for the Slurm plugin. */
export function withSbatchOptions(spec: JobSpec, options: readonly string[] | undefined): JobSpec {
  if (options === undefined) return spec
  const setting = { name: SBATCH_OPTIONS, value: JSON.stringify(options) }
  return { ...spec, config: [...(spec.config ?? []), setting] }
}
