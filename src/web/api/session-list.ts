import type { SessionUsage, SessionView } from './session-view.ts'

/** Returns the newer of two versions of a session or job; if they are equal, the second, which has fresher usage. */
export function newerOf<T extends { version: number }>(
  known: NoInfer<T> | undefined,
  reported: T,
): T {
  return known !== undefined && known.version > reported.version ? known : reported
}

/** Adds a session to the list or updates it, unless the list has a newer version. */
export function withSession(
  list: readonly SessionView[],
  session: SessionView,
): readonly SessionView[] {
  if (!list.some(({ id }) => id === session.id)) return [session, ...list]
  return list.map((known) => (known.id === session.id ? newerOf(known, session) : known))
}

export function withoutSession(list: readonly SessionView[], id: string): readonly SessionView[] {
  return list.filter((session) => session.id !== id)
}

/** Updates the usage of sessions. Unchanged sessions stay the same objects, so they are not rendered again. */
export function withUsage(
  list: readonly SessionView[],
  usage: readonly SessionUsage[],
): readonly SessionView[] {
  const byId = new Map(usage.map((item) => [item.id, item]))
  return list.map((session) => {
    const used = byId.get(session.id)
    const same =
      used === undefined ||
      (used.cpuPercent === session.cpuPercent && used.memoryBytes === session.memoryBytes)
    return same ? session : { ...session, ...used }
  })
}

/** Merges a list from the server with the known one; the newer version of each session wins. */
export function mergedList(
  known: readonly SessionView[],
  read: readonly SessionView[],
): readonly SessionView[] {
  const byId = new Map(known.map((session) => [session.id, session]))
  return read.map((session) => newerOf(byId.get(session.id), session))
}

/** Sorts by creation time, newest first; the order does not depend on the state. */
export function newestFirst(list: readonly SessionView[]): readonly SessionView[] {
  return list.toSorted((a, b) => b.createdAt.localeCompare(a.createdAt) || a.id.localeCompare(b.id))
}
