import { execa } from 'execa'
import { type Account, isSameIgnoringCase, NameService } from './name-service.ts'
import { sssdOutage } from './sssd.ts'

export { type Account, parsePasswd } from './name-service.ts'

/** A source of accounts, such as the name service of this machine. Every method throws if the source does not answer. */
export interface AccountSource {
  /** Returns the account with this name, or undefined if the source does not know it. */
  find(name: string): Promise<Account | undefined>
  /** Like `find`, for a source that may spell the name in another letter case. */
  resolve?(name: string): Promise<Account | undefined>
  /** Returns the names of the account's groups, or undefined if the source does not know the account. */
  groupsOf(name: string): Promise<readonly string[] | undefined>
  /** Returns accounts that are certainly no members of a group in this source, if it can find them without a lookup of each. */
  nonMembers?(group: string): Promise<ReadonlySet<string>>
  /** Reads what the source needs to answer during an outage. */
  refresh?(): Promise<void>
}

/** All accounts of the name service of this machine. */
export const nameService = new NameService({ outage: sssdOutage })

let sources: () => readonly AccountSource[] = () => [nameService]

/**
 * Sets the sources that `findAccount` and `groupsOf` ask in this process, as nsswitch.conf(5) does for the name service.
 * The Launcher and its plugins keep the name service, because local jobs need an account of the system.
 */
export function setAccountSources(wanted: () => readonly AccountSource[]): void {
  sources = wanted
}

/** Lets every source of accounts prepare for an outage. */
export async function refreshAccounts(): Promise<void> {
  for (const source of sources()) await source.refresh?.()
}

/** Returns the account with this name from the first source that knows it. Throws if a source does not answer. */
export async function findAccount(name: string): Promise<Account | undefined> {
  for (const source of sources()) {
    const account = await source.find(name)
    if (account !== undefined) return account
  }
  return undefined
}

/** Returns a name as its account spells it, or unchanged if there is no account. Throws like `findAccount`. */
export async function canonicalName(name: string): Promise<string> {
  for (const source of sources()) {
    const account = await (source.resolve?.(name) ?? source.find(name))
    if (account !== undefined) return account.name
  }
  return name
}

/**
 * Returns the names of an account's groups from all sources, its primary group first, with `configuredGroups`. Throws if
 * a source does not answer, or if no source knows the account.
 */
export async function groupsOf(
  name: string,
  configured: readonly string[] = [],
): Promise<readonly string[]> {
  const found: (readonly string[] | undefined)[] = []
  for (const source of sources()) found.push(await source.groupsOf(name))
  const known = found.filter((groups) => groups !== undefined)
  if (known.length === 0) throw new Error(`Cannot find the groups of ${name}.`)
  return [...new Set([...known.flat(), ...(await configuredGroups(known.flat(), configured))])]
}

/** Like `groupsOf`, but returns undefined if the account does not exist. */
export async function findGroups(
  name: string,
  configured: readonly string[] = [],
): Promise<readonly string[] | undefined> {
  return (await findAccount(name)) && groupsOf(name, configured)
}

/** Returns a function that finds out whether an account is a member of a group, for many accounts. Both throw like `findAccount`. */
export async function membershipTest(group: string): Promise<(name: string) => Promise<boolean>> {
  const all = await Promise.all(
    sources().map(async (source) => ({ source, nonMembers: await source.nonMembers?.(group) })),
  )
  return async (name) => {
    const undecided = all.filter(({ nonMembers }) => !nonMembers?.has(name))
    if (undecided.length < all.length) {
      const groups = await Promise.all(undecided.map(({ source }) => source.groupsOf(name)))
      if (!groups.flat().some((own) => own && isSameIgnoringCase(own, group))) return false
    }
    return (await findGroups(name, [group]))?.includes(group) ?? false
  }
}

/** Returns those of the `configured` names that the name service resolves to one of `groups`, also in another letter case. */
export async function configuredGroups(
  groups: readonly string[],
  configured: readonly string[],
  service: Pick<NameService, 'groupName'> = nameService,
): Promise<readonly string[]> {
  const matching: string[] = []
  for (const name of configured) {
    const similar = groups.filter((group) => isSameIgnoringCase(group, name))
    if (similar.length === 0) continue
    const spelling = similar.includes(name) ? name : await service.groupName(name)
    if (spelling !== undefined && similar.includes(spelling)) matching.push(name)
  }
  return matching
}

/** The exit code of useradd(8) if the account already exists. */
const USERADD_EXISTS = 9

/**
 * Returns the account with this name. If it does not exist, this creates a system account: with home directory and
 * shell for `sessions`, without them for the `service`. Only root can create accounts.
 */
export async function ensureAccount(
  name: string,
  purpose: 'sessions' | 'service',
): Promise<{ account: Account; made: boolean }> {
  // System accounts belong in /etc/passwd, so an outage of the directory does not prevent this.
  const found = await findAccount(name).catch(() => undefined)
  if (found) return { account: found, made: false }
  const options =
    purpose === 'sessions'
      ? ['--create-home', '--key', 'HOME_MODE=0700', '--shell', '/bin/bash']
      : ['--no-create-home', '--home-dir', '/nonexistent', '--shell', '/usr/sbin/nologin']
  // Two concurrent calls could both create the account, with different uids. All Ateliers of the server share this
  // lock.
  const args = ['/etc', 'useradd', '--system', '--user-group', ...options, name]
  const { exitCode, stderr } = await execa('flock', args, { reject: false })
  const account = await findAccount(name)
  // Another process may have created the account in the meantime.
  const made = exitCode === 0
  if (account === undefined || (!made && exitCode !== USERADD_EXISTS)) {
    throw new Error(`Cannot create the account ${name}: ${stderr}`)
  }
  return { account, made }
}

/** The account that sessions run as, and the reason for this choice, for the terminal. */
interface SessionAccount {
  readonly account: Account
  readonly why: string
}

/** The account that root creates for sessions if there is no other. */
export const SESSION_ACCOUNT = 'atelier-user'

/**
 * Chooses the account for sessions. Root uses the configured account, else the account that called sudo, else a new
 * system account. Other users use their own account. Throws if the configured account does not exist, is root, or
 * belongs to another user and we are not root.
 */
export async function chooseSessionAccount(options: {
  configured: string | undefined
  sudoUser: string | undefined
  self: string
  root: boolean
}): Promise<SessionAccount> {
  const { configured, sudoUser, self, root } = options
  if (!root) {
    if (configured !== undefined && configured !== self) {
      throw new Error(
        `launcher.user is ${configured}, but you are ${self}. Only root can run sessions as another user.`,
      )
    }
    return { account: await existing(self), why: 'the user who started Atelier' }
  }
  const named = configured ?? (sudoUser === 'root' ? undefined : sudoUser)
  if (named === undefined) {
    const { account, made } = await ensureAccount(SESSION_ACCOUNT, 'sessions')
    const why = made ? 'a new system account' : 'the system account for sessions'
    return { account, why: `${why}; to change it, set launcher.user` }
  }
  const account = await existing(named)
  if (account.uid === 0)
    throw new Error('launcher.user is root, but sessions need an ordinary account.')
  return { account, why: configured === undefined ? 'the user who called sudo' : 'launcher.user' }
}

async function existing(name: string): Promise<Account> {
  const account = await findAccount(name)
  if (account) return account
  throw new Error(
    `The account ${name} does not exist. Create it with useradd, or set launcher.user to another account.`,
  )
}
