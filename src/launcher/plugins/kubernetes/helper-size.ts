import { z } from 'zod'
import { HELPER_TAG } from '../../service/job.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'

/** The table `[helper]`: the limits of a user's helper, and the part of them that Kubernetes reserves. */
export const helperSize = z
  .strictObject({
    cpus: z.number().positive().default(0.5),
    memory_mib: z.int().positive().default(512),
    request_ratio: z.number().positive().max(1).default(0.25),
  })
  .prefault({})

interface SizeSettings {
  readonly default_cpus?: number | undefined
  readonly default_memory_mib?: number | undefined
  readonly max_cpus?: number | undefined
  readonly max_memory_mib?: number | undefined
  readonly cpu_request_ratio?: number | undefined
  readonly memory_request_ratio?: number | undefined
}

/** Gives a helper its own size, but not more than its user may have. Other jobs stay as they are. */
export function withHelperSize<S extends SizeSettings>(
  submitted: SubmittedJob,
  settings: S,
  { cpus, memory_mib, request_ratio }: z.output<typeof helperSize>,
): { readonly submitted: SubmittedJob; readonly settings: S } {
  if (!submitted.tags.includes(HELPER_TAG)) return { submitted, settings }
  return {
    submitted: { ...submitted, resourceLimits: [] },
    settings: {
      ...settings,
      default_cpus: Math.min(cpus, settings.max_cpus ?? Infinity),
      default_memory_mib: Math.min(memory_mib, settings.max_memory_mib ?? Infinity),
      cpu_request_ratio: request_ratio,
      memory_request_ratio: request_ratio,
    },
  }
}
