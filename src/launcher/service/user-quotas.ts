import { z } from 'zod'
import { findAccount } from '../../system/accounts/accounts.ts'
import { setDiskQuotas } from '../../system/linux/disk-quota.ts'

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

/** Sets the kernel's quotas. Leaves out missing accounts and those of the system. Throws NAME_SERVICE_UNAVAILABLE. */
export async function setUserQuotas(order: QuotaOrder, minimumUid: number): Promise<QuotaProblems> {
  const accounts = await Promise.all(order.map(({ user }) => findAccount(user)))
  const quotas = order.flatMap(({ user, mib }, index) => {
    const account = accounts[index]
    return account && account.uid >= Math.max(minimumUid, 1) ? { ...account, user, mib } : []
  })
  const problems = await setDiskQuotas(quotas)
  return quotas.flatMap(({ user }, index) => {
    const problem = problems[index]
    return problem ? { user, problem } : []
  })
}
