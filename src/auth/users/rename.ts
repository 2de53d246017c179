import type { Account } from '../../system/accounts/accounts.ts'
import { isFormerName, type User } from './user.ts'

/** The accounts with the old and the new name of a user, and the user who has the new name now. */
interface RenameFacts {
  readonly before: Pick<Account, 'uid' | 'home'> | undefined
  readonly after: Pick<Account, 'uid' | 'home'> | undefined
  readonly owner: User | undefined
}

/** Returns why a user cannot move to the name `to`. Atelier moves no files, so that account must already have them. */
export function renameProblem(
  { name, uid }: User,
  to: string,
  { before, after, owner }: RenameFacts,
): string | undefined {
  if (to === name) return 'The user has this name already.'
  if (isFormerName(name)) return `${name} only holds data. Release it to ${to} instead.`
  if (
    owner !== undefined &&
    (owner.isInherited || (owner.uid ?? owner.person ?? owner.lock) !== null)
  ) {
    return `The name ${to} belongs to another user. Release it first.`
  }
  const choice = `Rename the account first, or keep the account ${name} (--keep-account).`
  if (after === undefined) return `There is no account ${to}. ${choice}`
  if (uid !== null && after.uid !== uid)
    return `The account ${to} has another uid than the user ${name}. ${choice}`
  if (before !== undefined && before.uid === uid && before.home !== after.home) {
    return `The account ${to} has another home than the account ${name}. ${choice}`
  }
  return undefined
}
