import type { UserAccess } from '../../auth/users/user-access.ts'
import { AtelierError } from '../../errors.ts'
import { EVERYBODY, TEAM_PREFIX } from '../../publications/audience.ts'
import type { AppSharing } from '../../sessions/web-apps/app-sharing.ts'

export interface ReaderDeps {
  readonly accounts: Pick<UserAccess, 'judge'>
  readonly sharing: Pick<AppSharing, 'requireAllowed'>
  /** Returns a user's name as its account spells it. */
  readonly nameOf: (name: string) => Promise<string>
  readonly hasTeam: (name: string) => Promise<boolean>
  /** Returns whether the server or a user of the identity provider has this group. */
  readonly hasGroup: (name: string) => Promise<boolean>
  /** True if users sign in at an identity provider, whose groups Atelier learns only from their members. */
  readonly hasProvider: boolean
}

/**
 * Returns the readers as they are stored, with warnings. Readers that the publication has already need no check, so that a
 * colleague's absence blocks no change. Throws BAD_REQUEST and SHARING_NOT_ALLOWED.
 */
export async function checkReaders(
  deps: ReaderDeps,
  given: readonly string[],
  { earlier, isApp }: { readonly earlier: readonly string[]; readonly isApp: boolean },
): Promise<{ readonly readers: readonly string[]; readonly warnings: readonly string[] }> {
  if (isApp && given.length > 0)
    deps.sharing.requireAllowed(given.includes(EVERYBODY) ? null : given)
  const readers = new Set<string>()
  const warnings: string[] = []
  for (const reader of given) {
    if (reader === EVERYBODY || earlier.includes(reader)) readers.add(reader)
    else if (reader.startsWith(TEAM_PREFIX)) {
      if (!(await deps.hasTeam(reader.slice(TEAM_PREFIX.length)))) refuse(`There is no ${reader}.`)
      readers.add(reader)
    } else if (reader.startsWith('@')) {
      const isKnown = await deps.hasGroup(reader.slice(1))
      if (!isKnown && !deps.hasProvider) refuse(`This server has no group ${reader}.`)
      if (!isKnown) warnings.push(`No member of ${reader} has signed in yet. Check its spelling.`)
      readers.add(reader)
    } else readers.add(await checkUser(deps, reader))
  }
  return { readers: [...readers], warnings }
}

async function checkUser({ accounts, nameOf }: ReaderDeps, given: string): Promise<string> {
  const name = await nameOf(given)
  const standing = await accounts.judge(name)
  // Such users only have to sign in again.
  if (standing.admitted || standing.mayRead || standing.obstacle === 'expired') return name
  return refuse(`${given} cannot sign in here. ${standing.why}`)
}

function refuse(problem: string): never {
  const forms = 'Write a user as ada, a group as @lab, and a team as team:survey.'
  throw new AtelierError('BAD_REQUEST', `readers: ${problem} ${forms}`)
}
