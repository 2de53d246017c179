import type { Origin } from '../../../audit/audit-event.ts'

/**
 * Returns the argument of `atelier.require_access`, which makes a statement throw ACCOUNT_REFUSED if the access of its
 * request has ended. A statement must call it before it takes other locks, because changes of a user lock the user first.
 *
 * The origin carries the user's last revocation that the node knew. The function shares the lock on the user's row, and
 * fails after a later revocation. The check is part of the statement, so that a paused node holds no lock.
 */
export function accessValue(origin: Origin | undefined): string | null {
  return origin?.access === undefined ? null : JSON.stringify(origin.access)
}
