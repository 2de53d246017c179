import { isFinal } from '../../placement/session-state.ts'
import type { SessionView } from '../api/session-view.ts'
import { formatMoment } from '../format/format-moment.ts'

/** Explains that the server of a session cannot be reached; null if it can. `now` is the server's time in ms. */
export function nodeNotice(
  {
    state,
    node,
    reachable,
    stateAt,
  }: Pick<SessionView, 'state' | 'node' | 'reachable' | 'stateAt'>,
  now: number,
): string | null {
  if (state === 'Lost') {
    return `Server ${node} has been lost since ${formatMoment(Date.parse(stateAt), now)}.`
  }
  if (reachable || isFinal(state)) return null
  return `Server ${node} does not respond. Atelier keeps trying to reconnect.`
}

/** True if the list should show nodes: the sessions are on several, or not on the node that serves this page. */
export function onSeveralNodes(
  sessions: readonly Pick<SessionView, 'node'>[],
  here: string | undefined,
): boolean {
  const nodes = new Set(sessions.map(({ node }) => node))
  if (here !== undefined && sessions.length > 0) nodes.add(here)
  return nodes.size > 1
}
