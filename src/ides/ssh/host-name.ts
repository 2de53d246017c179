import { isIdPrefix } from '../../system/id-prefix.ts'

/** The ending of the host names under which SSH reaches sessions. */
export const HOST_SUFFIX = '.atelier'

interface Named {
  readonly id: string
  readonly name: string | null
}

/** Latin letters that Unicode does not split into a plain letter and a mark. */
const SPELLINGS: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  đ: 'd',
  ð: 'd',
  þ: 'th',
  ł: 'l',
  ħ: 'h',
  ı: 'i',
}

/** Returns a session's name as SSH can take it, such as `my-thesis` for "My Thesis"; its id if nothing is left. */
function hostLabelOf({ id, name }: Named): string {
  const plain = (name ?? '').normalize('NFKD').replaceAll(/\p{M}/gu, '').toLowerCase()
  const spelled = plain.replaceAll(/\p{L}/gu, (letter) => SPELLINGS[letter] ?? letter)
  return spelled.match(/[a-z0-9_]+/g)?.join('-') ?? id
}

/** Returns the label of a server, such as `hpc-example-org`. */
export function serverLabelOf(address: string): string {
  return new URL(address).host.replaceAll(/\W+/g, '-')
}

/** Returns the ending of host names that only mean sessions of this server. */
export function serverSuffixOf(address: string): string {
  return `.${serverLabelOf(address)}${HOST_SUFFIX}`
}

/** Returns a host name without the ending for the server at `address`. */
export function sessionNameIn(host: string, address: string): string {
  const suffix = [serverSuffixOf(address), HOST_SUFFIX].find((each) => host.endsWith(each))
  return suffix === undefined ? host : host.slice(0, -suffix.length)
}

/**
 * Returns the sessions that a user may mean: by id, else by name or label, else by the beginning of the id. Among names, sessions
 * that run hide those that have ended.
 */
export function sessionsNamed<S extends Named>(
  sessions: readonly S[],
  wanted: string,
  hasEnded: (session: S) => boolean,
): readonly S[] {
  const byId = sessions.filter(({ id }) => id === wanted)
  if (byId.length > 0) return byId
  const named = sessions.filter(
    (each) => each.name?.toLowerCase() === wanted.toLowerCase() || hostLabelOf(each) === wanted,
  )
  if (named.length === 0) return sessions.filter(({ id }) => isIdPrefix(wanted, id))
  const running = named.filter((each) => !hasEnded(each))
  return running.length > 0 ? running : named
}

/** Returns the label that means this session among all of its user's; its id if the name means another one too. */
export function hostLabelAmong<S extends Named>(
  sessions: readonly S[],
  session: S,
  hasEnded: (session: S) => boolean,
): string {
  const label = hostLabelOf(session)
  const isClear = sessionsNamed(sessions, label, hasEnded).every(({ id }) => id === session.id)
  return isClear ? label : session.id
}
