import type { Session } from '../../sessions/session.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import { amongAll, askedUser, type Asking } from '../others.ts'

/**
 * Returns the caller's sessions, or for administrators those of `whose`, where `*` means all users.
 * Throws FORBIDDEN_SCOPE and ADMINISTRATORS_ONLY.
 */
export function sessionsOf(
  sessions: Pick<Sessions, 'listSessions' | 'allSessions'>,
  asking: Asking,
  whose: string = asking.user,
): readonly Session[] {
  const user = askedUser(asking, whose)
  return user === undefined ? sessions.allSessions() : sessions.listSessions(user)
}

/**
 * Returns the user on whose behalf a session is stopped: its owner for administrators, otherwise
 * the caller, who gets "not found" for other users' sessions.
 */
export async function ownerFor(
  sessions: Pick<Sessions, 'lookUp'>,
  asking: Asking,
  id: string,
): Promise<string> {
  return ((await amongAll(asking, () => sessions.lookUp(id))) ?? asking).user
}
