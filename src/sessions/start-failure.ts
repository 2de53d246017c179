import { INTERRUPTED_CODE, NOT_STARTED_CODE } from '../launcher/service/job.ts'
import type { Step } from './next-step.ts'
import type { Session, StartFailure } from './session.ts'

/** Returns the failure with which a step ends a start, if the start could succeed on another node. */
export function toStartFailure(step: Step): StartFailure | undefined {
  if (step.do !== 'set' || step.withLog === undefined || step.reason === null) return undefined
  const { reason, reasonCode, withLog: run } = step
  // After a failover, a session that its owner has stopped may be Starting again.
  const wasEnded = run.status === 'Killed' || run.statusCode === INTERRUPTED_CODE
  const isFailure = reasonCode === 'start-timeout' || (reasonCode === 'ended-early' && !wasEnded)
  return isFailure
    ? { reason, reasonCode, ranUserCode: run.statusCode !== NOT_STARTED_CODE }
    : undefined
}

/** Returns the reason of a failed start, with the node of its first try if this was the second. */
export function withFirstTry({ failedStart }: Session, reason: string): string {
  return failedStart ? `${reason} It also failed on the server ${failedStart.node}.` : reason
}
