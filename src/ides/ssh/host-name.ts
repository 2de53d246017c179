/** The ending of the host names under which SSH reaches sessions. */
export const HOST_SUFFIX = '.atelier'

interface Named {
  readonly id: string
  readonly name: string | null
}

/** Returns a session's name as SSH can take it, such as `my-thesis` for "My Thesis"; its id if nothing is left. */
function hostLabelOf({ id, name }: Named): string {
  const plain = (name ?? '').normalize('NFKD').replaceAll(/\p{M}/gu, '').toLowerCase()
  return plain.match(/[a-z0-9_]+/g)?.join('-') ?? id
}

/** Returns the sessions that a user may mean: by id, else by name or label. Sessions that run hide those that have ended. */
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
