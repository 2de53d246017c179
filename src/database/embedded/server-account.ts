import { getuid } from 'node:process'
import type { Account } from '../../system/accounts/accounts.ts'

/** The account of the built-in server when Atelier runs as root. */
export type ServerAccount = Pick<Account, 'name' | 'uid' | 'gid'>

/** True if this process is root. Postgres refuses to run as root and then needs another account. */
export function isRoot(): boolean {
  return getuid?.() === 0
}

/**
 * Returns the command that runs `file` as `account` without root's groups; unchanged without an
 * account.
 */
export function commandAs(
  account: ServerAccount | undefined,
  file: string,
  args: readonly string[],
): { readonly file: string; readonly args: readonly string[] } {
  if (account === undefined) return { file, args }
  const drop = [`--reuid=${account.uid}`, `--regid=${account.gid}`, '--clear-groups']
  return { file: 'setpriv', args: [...drop, '--', file, ...args] }
}

/** The complete environment of Postgres' programs, with English messages. */
export const SERVER_ENVIRONMENT = {
  PATH: '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin',
  LC_ALL: 'C',
} as const
