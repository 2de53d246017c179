export type BulkChange = 'lock' | 'unlock' | 'erase'

interface SelectedUser {
  readonly access: string
  readonly role: string | null
  readonly lock: object | null
  /** Missing if the name service does not answer, or from the nodes of release 0.3.0. */
  readonly isAdministrator?: boolean | undefined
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
