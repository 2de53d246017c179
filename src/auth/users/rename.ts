import type { Account } from '../../system/accounts/accounts.ts'
import { isFormerName, type User } from './user.ts'
import type { Config } from '../../config.ts'

/** The accounts with the old and the new name of a user, and the user who has the new name now. */
interface RenameFacts {
  readonly before: Pick<Account, 'uid' | 'home'> | undefined
  readonly after: Pick<Account, 'uid' | 'home'> | undefined
  readonly owner: User | undefined
}

/** Returns why a user cannot move to the name `to`. Atelier moves no files, so that account must already have them. */
export function renameProblem(
  user: User,
  to: string,
  { before, after, owner }: RenameFacts,
): string | undefined {
  const { name, uid, publicId } = user
  if (to === name) return 'The user has this name already.'
  if (isFormerName(name)) return `${name} only holds data. Release it to ${to} instead.`
  if (owner !== undefined && hasOwner(owner)) {
    // `user` was read before `owner`, so it may be from before or after another rename.
    const mayBeRenamed = !hasOwner(user) || (publicId !== undefined && publicId === owner.publicId)
    return mayBeRenamed
      ? `The name ${to} is in use, and ${name} is free. The user may have been renamed already.`
      : `The name ${to} belongs to another user. Release it first.`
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

function hasOwner({ isInherited, uid, person, lock }: User): boolean {
  return isInherited || (uid ?? person ?? lock) !== null
}

/** Returns a warning for each setting that names a user's old name and not the new one. */
export function renameWarnings(
  { limits, roles, teams }: Pick<Config, 'limits' | 'roles' | 'teams'>,
  name: string,
  to: string,
): readonly string[] {
  const settings = {
    [`limits.${name}`]: Object.keys(limits),
    'teams.creators': teams.creators ?? [],
    ...Object.fromEntries(
      Object.entries(roles).map(([role, { over }]) => [`roles.${role}.over`, [over].flat()]),
    ),
  }
  return Object.entries<readonly string[]>(settings)
    .filter(([, names]) => names.includes(name) && !names.includes(to))
    .map(
      ([key]) =>
        `${key} does not apply to ${to}. Change the name in the configuration, and reload it.`,
    )
}
