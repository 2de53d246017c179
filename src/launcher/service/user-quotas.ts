import { z } from 'zod'

/** How many quotas one request may set. */
export const MAX_QUOTAS = 200

/** The disk quotas that a node asks for. 0 means no limit. */
export const quotaOrder = z
  .array(z.object({ user: z.string().max(300), mib: z.int().min(0) }))
  .max(MAX_QUOTAS)

/** See `quotaOrder`. */
export type QuotaOrder = z.output<typeof quotaOrder>

/** The users whose quotas were not set, with the reasons. */
export const quotaProblems = z.array(z.object({ user: z.string(), problem: z.string() }))

/** See `quotaProblems`. */
export type QuotaProblems = z.output<typeof quotaProblems>
