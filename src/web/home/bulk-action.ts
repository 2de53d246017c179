import { isFinal } from '../../placement/session-state.ts'
import type { SessionView } from '../api/session-view.ts'

export const BULK_ACTIONS = ['stop', 'force', 'remove'] as const

export type BulkAction = (typeof BULK_ACTIONS)[number]

const COMPUTING_PERCENT = 5

/** True if the action applies to a session in this state. */
export function isMeant(action: BulkAction, { state }: Pick<SessionView, 'state'>): boolean {
  switch (action) {
    case 'stop':
      return !isFinal(state) && state !== 'Stopping'
    case 'force':
      return !isFinal(state)
    case 'remove':
      return isFinal(state)
  }
}

/** True if the session is computing, so that a stop may lose a result. */
export function isComputing({
  state,
  cpuPercent,
}: Pick<SessionView, 'state' | 'cpuPercent'>): boolean {
  return !isFinal(state) && cpuPercent !== null && cpuPercent >= COMPUTING_PERCENT
}
