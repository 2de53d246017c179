import { ERRORS } from '../../errors.ts'

export type BulkChange = 'lock' | 'unlock' | 'erase'

interface SelectedUser {
  readonly access: string
  readonly role: string | null
  readonly lock: object | null
  /** Missing if the name service does not answer. */
  readonly isAdministrator?: boolean | undefined
}

/** Returns why the API would refuse to erase a user; undefined if it would not. */
export function eraseRefusal({
  access,
  lock,
  isAdministrator,
  counts,
}: SelectedUser & { readonly counts: { readonly sessions: number; readonly jobs: number } }):
  | string
  | undefined {
  if (access === 'admitted') return ERRORS.USER_HAS_ACCESS.message
  if (lock !== null && isAdministrator) return 'Erasing would end the lock of an administrator.'
  return counts.sessions + counts.jobs > 0 ? ERRORS.USER_HAS_WORK.message : undefined
}

/** Returns why a change of many users leaves this one out; undefined if it applies. */
export function skipReason(
  change: BulkChange,
  { access, role, lock, isAdministrator }: SelectedUser,
): string | undefined {
  if (isAdministrator || role === 'administrator') return 'administrator'
  if (isAdministrator === undefined && role === null) return 'may be an administrator'
  if (change === 'lock' && access === 'former') return 'former user'
  if (change === 'unlock' && lock === null) return 'not locked'
  return change === 'erase' && access === 'admitted' ? 'user with access' : undefined
}
