import { RETURNS } from './maintenance-stops.ts'
import type { SessionChanges } from './session-store.ts'
import type { Session } from './session.ts'

/** How often in a row Atelier starts a session again whose server has failed. The session itself may be the cause. */
const MAX_RESTARTS = 2
/** After a run of this many ms, earlier failures do not count. */
const STABLE_MS = 24 * 3_600_000

/** Returns the changes that end a run whose server has certainly failed. `endedAt` is its last sign of life. */
export function afterServerFailure(session: Session, endedAt: Date): SessionChanges {
  const { node, startedAt, serverFailures: before = 0 } = session
  const wasStable = endedAt.getTime() - startedAt.getTime() >= STABLE_MS
  const serverFailures = wasStable ? 1 : before + 1
  // If the server returns after all, its node stops the run of such a row.
  const ended = { desired: 'stopped', location: null, serverFailures } as const
  if (serverFailures > MAX_RESTARTS) {
    const reason = `Its server has failed ${serverFailures} times in a row, last ${node}. The session may be the cause, so it does not start again automatically.`
    return { ...ended, state: 'Failed', reason, stopReason: null }
  }
  const reason = `Stopped because its server ${node} failed. ${RETURNS}`
  return { ...ended, state: 'Stopped', reason, stopReason: reason, stopCode: 'server-failure' }
}
