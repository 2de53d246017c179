import { readFile } from 'node:fs/promises'
import type { AccountSourceName } from '../../config/tables/auth-table.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import { AtelierError } from '../../errors.ts'
import {
  type Account,
  type AccountSource,
  findAccount,
  nameService,
  parsePasswd,
  setAccountSources,
} from '../../system/accounts/accounts.ts'
import { PublishedAccounts } from './published-accounts.ts'
import {
  accountsFromClaims,
  groupsFromClaims,
  type ProviderUsers,
  sharedAccounts,
} from './users.ts'

/** Makes this process ask the configured sources for accounts and groups, including the identity provider's claims. */
export function provideAccounts(
  live: Pick<LiveConfig, 'config'>,
  users: ProviderUsers,
  system: AccountSource = nameService,
): void {
  const directory = live.config.auth.openid_accounts_directory
  const published = directory === undefined ? undefined : new PublishedAccounts({ directory })
  const publish = (source: AccountSource) => published?.publishing(source) ?? source
  const sources: Readonly<Record<AccountSourceName, () => AccountSource>> = {
    system: () => system,
    files: () => {
      const passwd = live.config.auth.openid_passwd_file ?? ''
      return publish(accountFiles({ passwd, group: live.config.auth.openid_group_file }))
    },
    claims: () => publish(accountsFromClaims(users)),
    shared: () => publish(sharedAccounts(users, live.config.auth.openid_shared_uid)),
  }
  setAccountSources(() => [
    ...live.config.auth.openid_accounts.map((name) => sources[name]()),
    groupsFromClaims(users),
  ])
}

/** Throws ACCOUNT_REFUSED with what the administrator must do if none of these sources has an account for the user. */
export async function requireAccount(
  user: string,
  sources: readonly AccountSourceName[],
): Promise<void> {
  if ((await findAccount(user)) !== undefined) return
  throw new AtelierError(
    'ACCOUNT_REFUSED',
    `You have signed in as ${user}, but there is no account with this name here. Ask your administrator ${cure(sources, user)}.`,
  )
}

function cure(sources: readonly AccountSourceName[], user: string): string {
  if (sources.includes('system')) return `to create the account ${user} on every server`
  if (sources.includes('files')) return `to add ${user} to the file of accounts`
  return 'to let your identity provider send the claim uidNumber'
}

/**
 * Accounts in files of the formats passwd(5) and group(5). The files are read each time, so that changes need no reload.
 */
export function accountFiles(files: {
  readonly passwd: string
  readonly group: string | undefined
}): AccountSource {
  const find = async (name: string): Promise<Account | undefined> => {
    const accounts = (await linesOf(files.passwd)).map((line) => parsePasswd(line))
    return accounts.find((account) => account?.name === name)
  }
  return {
    find,
    async groupsOf(name) {
      const account = await find(name)
      if (account === undefined) return undefined
      const groups = files.group === undefined ? [] : (await linesOf(files.group)).map(groupOf)
      const primary = groups.filter(({ gid }) => gid === account.gid)
      const others = groups.filter(({ members }) => members.includes(name))
      return [...new Set([...primary, ...others].map((group) => group.name))]
    },
  }
}

async function linesOf(file: string): Promise<readonly string[]> {
  const lines = (await readFile(file, 'utf8')).split('\n')
  return lines.filter((line) => line.trim() !== '' && !line.startsWith('#'))
}

function groupOf(line: string) {
  const [name = '', , gid, members = ''] = line.trimEnd().split(':')
  return { name, gid: Number(gid), members: members.split(',') }
}
