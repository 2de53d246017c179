import { isFinalStatus } from '../../launcher/service/job.ts'
import type { SessionRun } from '../session-runs.ts'
import { type Session } from '../session.ts'
import { isFinal } from '../../placement/session-state.ts'

/** The next action for a run that may not be the current one of its session. */
export type OrphanStep =
  | { readonly do: 'nothing' }
  | { readonly do: 'take-back' }
  | { readonly do: 'stop'; readonly why: 'stopped' | 'removed' | 'replaced' }

/** What is known about the session of a run. */
export interface OrphanFacts {
  readonly row: Session | undefined
  /** True if this node manages the row in the run's Launcher cluster. */
  readonly isOwn: boolean
  /** The last epoch of the session if it was removed. */
  readonly removedAt: number | undefined
  /** The newest epoch of the session among the Launcher's runs. */
  readonly newest: number
}

const NOTHING: OrphanStep = { do: 'nothing' }

/**
 * Decides what happens to a run of a session. A run stops only on evidence. A row that is missing or older than the run
 * is none, because a failover or a restore can lose changes.
 */
export function orphanStep({ run, epoch }: SessionRun, facts: OrphanFacts): OrphanStep {
  const { row, removedAt = 0, newest } = facts
  if (isFinalStatus(run.status)) {
    // Otherwise, the next restart would get this epoch again, and with it the run that has ended.
    const isLastRun = row !== undefined && row.epoch < epoch && epoch === newest
    return isLastRun ? { do: 'take-back' } : NOTHING
  }
  if (epoch < Math.max(newest, row?.epoch ?? 0)) return { do: 'stop', why: 'replaced' }
  if (row === undefined && epoch <= removedAt) return { do: 'stop', why: 'removed' }
  if (row === undefined || row.epoch < epoch) return { do: 'take-back' }
  if (row.state === 'Stopped' && row.desired === 'stopped') return { do: 'stop', why: 'stopped' }
  // The node of the row handles its run.
  if (facts.isOwn) return NOTHING
  // The Launcher of a node that took the session over may not know the run.
  if (row.cluster !== null && isFinal(row.state)) return { do: 'stop', why: 'stopped' }
  // Compare the runs and not the nodes: after a rename, a node still runs the sessions of its old name.
  const isRepeatedEpoch = row.jobId !== null && row.jobId !== run.id
  return isRepeatedEpoch ? { do: 'stop', why: 'replaced' } : NOTHING
}

/** True if a row lacks a restart or the end of the session as it was known before. No regular change undoes these. */
export function isBehind(row: Session, known: Session): boolean {
  if (row.epoch !== known.epoch) return row.epoch < known.epoch
  return isEnding(known) && !isEnding(row)
}

function isEnding({ desired, state }: Session): boolean {
  return desired !== 'running' || isFinal(state)
}
