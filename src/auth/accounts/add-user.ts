import type { Audit } from '../../audit/audit-event.ts'
import { AtelierError } from '../../errors.ts'
import { linuxName } from '../../system/accounts/linux-name.ts'
import type { KnownUsers } from '../users/known-users.ts'
import type { Administrator } from '../users/user-administration.ts'
import type { AssignedAccounts } from './assigned-accounts.ts'

export interface AddUserDeps {
  /** Missing without `accounts.uids`. */
  readonly assigned: Pick<AssignedAccounts, 'assign' | 'apply'> | undefined
  readonly users: Pick<KnownUsers, 'readSome' | 'uidOf' | 'noteUse' | 'writeAll'>
  readonly audit: Audit
}

const NO_RANGE =
  'Atelier creates no accounts on this site. Set accounts.uids = "70000-99999" on all nodes, and restart their Launchers and nodes.'

/** Creates the account of a new user with its home. The other nodes follow within seconds. Throws BAD_REQUEST. */
export async function addUser(
  { assigned, users, audit }: AddUserDeps,
  name: string,
  by: Administrator,
): Promise<void> {
  if (assigned === undefined) throw new AtelierError('BAD_REQUEST', NO_RANGE)
  if (linuxName(name) !== name) {
    const message = `name: Use up to 32 ASCII letters, digits and _ . - such as in "${linuxName(name)}".`
    throw new AtelierError('BAD_REQUEST', message)
  }
  await users.readSome([name])
  if (users.uidOf(name) !== null) {
    const message = `The user ${name} exists already. If another person needs this name, release it first.`
    throw new AtelierError('BAD_REQUEST', message)
  }
  const wanted = { name, isGroup: false }
  const { id } = await assigned.assign(wanted, null).catch(asMistake)
  await assigned.apply(wanted, true).catch(asMistake)
  // Last, so that the command can be repeated after a failure.
  users.noteUse(name, { uid: id })
  await users.writeAll()
  audit.record({ action: 'user.account-created', user: name, ...by })
}

function asMistake(error: unknown): never {
  const isConflict = error instanceof AtelierError && error.code === 'ACCOUNT_REFUSED'
  throw isConflict ? new AtelierError('BAD_REQUEST', error.message) : error
}
