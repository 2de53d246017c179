// A reader of a publication is a user, `@` and a group, `team:` and a team, or `*` for everybody who is signed in.
import type { Config } from '../config.ts'
import type { Publication } from './publication.ts'

export const EVERYBODY = '*'
export const TEAM_PREFIX = 'team:'
export const MAX_READERS = 200

type Sharing = Config['sessions']['share_apps']

/** Returns the users, `@groups` and `*` that may open a publication besides its owner. Apps also follow `sessions.share_apps`. */
export function audienceOf(
  { readers, teamMembers, current }: Pick<Publication, 'readers' | 'teamMembers' | 'current'>,
  sharing: Sharing,
): readonly string[] {
  const allowed = current?.form === 'app' ? sharing : 'everyone'
  if (allowed === 'nobody') return []
  const isValid = (name: string) =>
    !name.startsWith(TEAM_PREFIX) && (name !== EVERYBODY || allowed === 'everyone')
  return [...readers.filter(isValid), ...teamMembers]
}

/** Returns the names of the groups in an audience. */
export function groupsIn(audience: readonly string[]): readonly string[] {
  return audience.filter((name) => name.startsWith('@')).map((name) => name.slice(1))
}

/** Returns whether an audience has this user, whatever the user's groups are. */
export function namesUser(audience: readonly string[], user: string): boolean {
  // A provider may give a user any name.
  return audience.includes(EVERYBODY) || (!user.startsWith('@') && audience.includes(user))
}
