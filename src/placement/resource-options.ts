import { z } from 'zod'
import { clusterOptions } from '../launcher/cluster-options.ts'

/**
 * What a user chose for a session or job: the options of its cluster, and processors and memory if
 * the user chose them instead of a resource profile. The granted limits contain those two as well,
 * but a session that starts again needs to know that the user chose them.
 */
export const resourceOptions = clusterOptions
  .extend({
    cpus: z
      .number()
      .min(0.01)
      .max(10_000)
      .nullish()
      .describe('The number of processors, instead of a resource profile.'),
    memoryMib: z
      .int()
      .min(64)
      .max(1_000_000_000)
      .nullish()
      .describe('The memory, instead of a resource profile.'),
  })
  .meta({
    id: 'ResourceOptions',
    description: 'What a session or job gets. Missing fields have the default of the cluster.',
  })

export type ResourceOptions = Readonly<z.output<typeof resourceOptions>>
