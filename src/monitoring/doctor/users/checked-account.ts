import { findAccount, type Account } from '../../../system/accounts/accounts.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { CheckSkipped } from '../check-skipped.ts'

/** Returns the account to check. Throws a CheckSkipped if there is none or it does not exist. */
export async function accountLookedAt({ user }: Pick<DoctorContext, 'user'>): Promise<Account> {
  if (user === undefined) throw new CheckSkipped('No account to check: use --user NAME.')
  const found = await findAccount(user)
  if (found === undefined) throw new CheckSkipped(`The account ${user} does not exist.`)
  return found
}
