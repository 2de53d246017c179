import type { NodeNews } from '../../nodes/nodes.ts'
import type { Session } from '../../sessions/session.ts'

const GATHER_MS = 200

/**
 * Calls `changed` for each session whose node becomes reachable or unreachable, or gets another deadline, until the
 * returned function is called. The session's row does not change then. Checks the sessions at most five
 * times a second.
 */
export function watchReachable(deps: {
  readonly news: NodeNews
  readonly sessions: () => readonly Session[]
  readonly isReachable: (session: Session) => boolean
  /** Returns a text that changes with the session's announced maintenance; undefined without one. */
  readonly maintenanceOf?: (session: Session) => string | undefined
  readonly changed: (session: Session) => void
}): () => void {
  const { news, sessions, isReachable, maintenanceOf, changed } = deps
  const troubleOf = (each: Session) => (isReachable(each) ? maintenanceOf?.(each) : 'unreachable')
  const troubles = (all: readonly Session[]) =>
    new Map(all.map((each) => [each.id, troubleOf(each)]))
  let known = troubles(sessions())
  let timer: NodeJS.Timeout | undefined
  const look = () => {
    timer = undefined
    const all = sessions()
    const now = troubles(all)
    for (const session of all) {
      if (known.get(session.id) !== now.get(session.id)) changed(session)
    }
    known = now
  }
  const heard = () => {
    timer ??= setTimeout(look, GATHER_MS)
  }
  news.on('changed', heard)
  return () => {
    news.off('changed', heard)
    clearTimeout(timer)
  }
}
