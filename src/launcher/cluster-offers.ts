import { z } from 'zod'

const names = z.array(z.string()).default([])
const most = z
  .number()
  .nullish()
  .transform((value) => value ?? null)

/** What a session or job gets that chooses nothing. Unknown and unlimited amounts are missing. */
export const defaultResources = z.object({
  cpus: z.number().optional(),
  memoryMib: z.number().optional(),
  memoryMibPerCpu: z.number().optional(),
  seconds: z.number().optional(),
})

/** What an administrator says about a container image. */
export const imageDetail = z.object({
  name: z.string(),
  title: z.string().optional(),
  ides: z.array(z.string()).optional().describe('The IDEs that it has; missing if it has all.'),
})

/**
 * What a Launcher cluster offers to a user, beyond Posit's fields: the field `offers` of its cluster
 * information. Amounts are those of the largest node; null means unknown or unlimited.
 */
export const clusterOffers = z.object({
  queues: z
    .array(
      z.object({
        name: z.string(),
        isDefault: z.boolean().default(false),
        maxSeconds: most,
        maxCpus: most,
        maxMemoryMib: most,
        /** The GPUs of one node. The type is empty for GPUs without one. */
        gpus: z.array(z.object({ type: z.string().default(''), max: z.number() })).default([]),
        /** The features that a constraint can require. */
        features: names,
        defaults: defaultResources.optional(),
      }),
    )
    .default([]),
  /** The accounts that the user can charge; the default one first. */
  accounts: names,
  /** The quality-of-service levels that the user can choose; the default one first. */
  qos: names,
  imageDetails: z.array(imageDetail).optional(),
  /** True if the cluster may accept more than it offers, such as a hidden queue, and itself refuses what it does not. */
  decides: z.boolean().optional(),
  /** What the user must know before working there, for example that the home directory is temporary. */
  warning: z.string().max(1000).optional(),
  /** The places that keep files under the user's name, such as `the volume claim home-ada`. */
  storage: z.array(z.string()).readonly().optional(),
})

export type ClusterOffers = z.output<typeof clusterOffers>
