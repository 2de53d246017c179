import type { Account } from './accounts.ts'

/** The permissions of a home directory, with the name of its group if that is known. */
export interface HomeRights {
  readonly mode: number
  readonly gid: number
  readonly group: string | undefined
}

/**
 * Returns the argument of chmod(1) that closes a home to other users; undefined if it is closed. The user's own group keeps
 * its bits, which are also the mask of an ACL.
 */
export function closingMode(
  { mode, gid, group }: HomeRights,
  { name, uid }: Pick<Account, 'name' | 'uid'>,
): 'o=' | 'go=' | undefined {
  const isOwnGroup = group === name || group === `user-${uid}` || (!group && gid === uid)
  if ((mode & 0o070) !== 0 && !isOwnGroup) return 'go='
  return (mode & 0o007) === 0 ? undefined : 'o='
}

/** The format of stat(1) that `parseHomeRights` reads. */
export const HOME_RIGHTS_FORMAT = '%a %g %G'

/** Returns undefined for any other text. */
export function parseHomeRights(line: string): HomeRights | undefined {
  const [, mode, gid, group] = /^([0-7]+) (\d+) (.+)$/.exec(line.trim()) ?? []
  if (mode === undefined) return undefined
  const isNamed = group !== 'UNKNOWN' && group !== gid
  return { mode: Number.parseInt(mode, 8), gid: Number(gid), group: isNamed ? group : undefined }
}
