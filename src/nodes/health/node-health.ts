import type { PlacementHealth } from '../../placement/placement.ts'
import type { NodeRow } from '../cluster-node.ts'

/** How long a demoted node waits for its next trial, in ms. A failed trial delays the start of one session. */
export const TRIAL_AFTER_MS = 5 * 60_000

export const NODE_HEALTHS = ['healthy', 'demoted', 'unhealthy'] as const

const DEMOTED =
  'Sessions failed to start there and then started on other nodes. The page History has their reasons.'

type HealthFacts = Pick<NodeRow, 'startProblem' | 'demotedAt'>

export interface NodeHealth {
  readonly state: (typeof NODE_HEALTHS)[number]
  /** Why the node is not healthy, in sentences; null if it is. */
  readonly reason: string | null
}

/** Returns whether a node can start work, for administrators. */
export function healthOf({ startProblem, demotedAt }: HealthFacts): NodeHealth {
  if (startProblem !== undefined) return { state: 'unhealthy', reason: startProblem }
  return demotedAt ? { state: 'demoted', reason: DEMOTED } : { state: 'healthy', reason: null }
}

/** Returns how placement treats a node. `now` is in ms since 1970, by the database's clock. */
export function placementHealth(row: HealthFacts | undefined, now: number): PlacementHealth {
  const health = healthOf(row ?? {})
  const isDue = now - (row?.demotedAt?.getTime() ?? now) >= TRIAL_AFTER_MS
  return health.state === 'demoted' && isDue ? { ...health, state: 'on-trial' } : health
}
