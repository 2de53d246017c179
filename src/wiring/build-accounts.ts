import type { Audit } from '../audit/audit-event.ts'
import { AssignedAccounts } from '../auth/accounts/assigned-accounts.ts'
import { AssigningSignIn } from '../auth/accounts/assigning-sign-in.ts'
import { FirstAccounts } from '../auth/accounts/first-accounts.ts'
import type { KnownUsers } from '../auth/users/known-users.ts'
import { assignmentStore } from '../database/stores/users/assignment-store.ts'
import type { LauncherClient } from '../launcher/service/client.ts'
import { canonicalName, nameService } from '../system/accounts/accounts.ts'
import { idRange } from '../system/accounts/id-range.ts'
import type { OpenedNode } from './joined-cluster.ts'

/** What a node needs to give accounts to new users. */
export type AccountsNode = Pick<OpenedNode, 'live' | 'log'> & {
  readonly database: Pick<OpenedNode['database'], 'query' | 'transaction'>
  readonly audit: Audit
  readonly launcher: Pick<LauncherClient, 'createAccount' | 'accounts'>
  /** By default, the name service. */
  readonly system?: Parameters<AssignedAccounts['completing']>[0]
}

/** Creates the services for the accounts of new users: those of `accounts.uids`, or else those of the site's program. */
export function buildAccounts(
  { live, database, audit, launcher, log, system = nameService }: AccountsNode,
  users: KnownUsers,
) {
  const range = idRange(live.config.accounts.uids)
  const store = assignmentStore(database)
  const isAssigned = async (name: string) => (await store.list({ name, isGroup: false })).length > 0
  if (range === undefined) {
    const createAccount: LauncherClient['createAccount'] = (user) => launcher.createAccount(user)
    const firstAccounts = new FirstAccounts({ live, users, createAccount, audit })
    return { firstAccounts, source: system, nameOf: canonicalName }
  }
  const assigned = new AssignedAccounts({ live, store, server: launcher.accounts, log })
  const firstAccounts = new AssigningSignIn({ live, range, assigned, store, users, system, audit })
  const nameOf = (sent: string) => firstAccounts.nameOf(sent)
  return { firstAccounts, source: assigned.completing(system), nameOf, assigned, isAssigned }
}
