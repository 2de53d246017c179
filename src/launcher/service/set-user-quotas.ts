import { findAccount } from '../../system/accounts/accounts.ts'
import { setDiskQuotas } from '../../system/linux/disk-quota.ts'
import type { QuotaOrder, QuotaProblems } from './user-quotas.ts'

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
