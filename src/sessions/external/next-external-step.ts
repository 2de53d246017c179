import { ERRORS } from '../../errors.ts'
import {
  DRAINED_CODE,
  isFinalStatus,
  type Run,
  TIME_LIMIT_CODE,
} from '../../launcher/service/job.ts'
import { type Step, stepAtTimeLimit } from '../next-step.ts'
import type { Session } from '../session.ts'
import type { Heartbeat } from './heartbeats.ts'

/** How long an agent may refuse connections or be silent before that has consequences, in ms. */
export const PATIENCE_MS = 15_000

const NOTHING: Step = { do: 'nothing' }

/** The answer of a session's agent, and for how many ms it has been the same. */
export interface AgentResponse extends Pick<Heartbeat, 'answer'> {
  readonly forMs: number
}

/**
 * Decides the next step of a session on an external cluster. `usual` is the step that follows from
 * the cluster's answer alone. It is not enough, because the cluster may have lost contact with the
 * host: a session stays open as long as its agent answers, and ends if its agent has ended. `agent`
 * is undefined while it is unknown.
 */
export function nextExternalStep(
  session: Session,
  run: Run | undefined,
  agent: AgentResponse | undefined,
  usual: Step,
): Step {
  const { state, reason, reasonCode } = session
  if (state === 'Starting') return stepOfStarting(session, run, usual)
  if (!isOpen(session)) return usual
  const isOverdue = agent !== undefined && agent.forMs >= PATIENCE_MS
  if (run === undefined || isFinalStatus(run.status)) {
    const mayLive = agent?.answer !== 'refused' && !(agent?.answer === 'silent' && isOverdue)
    return mayLive ? NOTHING : usual
  }
  // The session starts again when the cluster reports the end of its run.
  if (run.statusCode === DRAINED_CODE) return usual
  const host = hostOf(session, run)
  if (agent?.answer === 'refused' && isOverdue) {
    // The cluster may clean up for a long time.
    if (run.statusCode === TIME_LIMIT_CODE) return stepAtTimeLimit(run)
    return { do: 'set', state: 'Failed', reason: goneSentence(host), withLog: run }
  }
  // The cluster's answer may be older than that of the agent.
  if (run.status === 'Suspended' && agent?.answer === 'silent') {
    if (reasonCode === 'suspended') return NOTHING
    return { do: 'set', state, reason: ERRORS.SESSION_SUSPENDED.message, reasonCode: 'suspended' }
  }
  if (reasonCode === 'suspended' && run.status !== 'Suspended')
    return { do: 'set', state, reason: null }
  const isReported = reasonCode === 'host-silent' || reasonCode === 'suspended'
  if (agent?.answer === 'silent' && isOverdue) {
    if (isReported) return NOTHING
    return { do: 'set', state, reason: silentSentence(host), reasonCode: 'host-silent' }
  }
  if (isReported) return agent?.answer === 'answers' ? { do: 'set', state, reason: null } : NOTHING
  // The cluster's message ends, for example, when a node responds to it again.
  const isOver = reason !== null && reasonCode === null && run.statusMessage === ''
  if (isOver && usual.do === 'nothing') return { do: 'set', state, reason: null }
  return usual
}

/** True while people can use the session, unless it is being stopped. */
export function isOpen({ state, desired }: Pick<Session, 'state' | 'desired'>): boolean {
  return (state === 'Active' || state === 'Idle') && desired === 'running'
}

/** Says why the run waits, as long as it does. */
function stepOfStarting({ reason, desired }: Session, run: Run | undefined, usual: Step): Step {
  if (desired !== 'running' || run === undefined) return usual
  if (usual.do !== 'nothing' && usual.do !== 'probe') return usual
  const waitsFor = run.waitsFor ?? (run.statusMessage || null)
  const now = run.status === 'Pending' ? waitsFor : null
  return now === reason ? usual : { do: 'set', state: 'Starting', reason: now }
}

function hostOf({ location }: Session, { host }: Run): string {
  if (host !== '') return host
  return location?.kind === 'address' ? location.host : 'its host'
}

function goneSentence(host: string): string {
  return `Its processes on ${host} have ended, although the cluster reports its job as running. The server may have restarted.`
}

function silentSentence(host: string): string {
  return `No response from ${host}, which runs this session. The session continues when ${host} responds again.`
}
