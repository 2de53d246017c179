import {
  DRAINED_CODE,
  isFinalStatus,
  type Run,
  SERVER_FAILED_CODE,
  SHUTDOWN_CODE,
  PREEMPTED_CODE,
  TIME_LIMIT_CODE,
} from '../launcher/service/job.ts'
import { stoppedBy } from './lost-sentences.ts'
import { RETURNS, SHUT_DOWN } from './maintenance-stops.ts'
import { type ReasonCode, type Session, type StopCode } from './session.ts'
import { isFinal, type SessionState } from '../placement/session-state.ts'
import { losesWorkspace, NOT_SAVED } from './workspace-saves.ts'

export type Step =
  | { readonly do: 'nothing' }
  | { readonly do: 'submit' }
  | { readonly do: 'probe'; readonly run: Run }
  | { readonly do: 'stop'; readonly run: Run }
  | { readonly do: 'kill'; readonly run: Run }
  /** The run's id has gained or lost the name of its cluster, because the default cluster has changed. */
  | { readonly do: 'note-id'; readonly run: Run }
  /** The run has ended with a crash of this server. */
  | { readonly do: 'recover'; readonly run: Run }
  | {
      readonly do: 'set'
      readonly state: SessionState
      readonly reason: string | null
      readonly reasonCode?: ReasonCode
      readonly stopCode?: StopCode
      readonly withLog?: Run
    }

/** Timeouts of the steps, in ms. */
export interface StepLimits {
  readonly startTimeout: number
  readonly stopTimeout: number
}

const NOTHING: Step = { do: 'nothing' }

/**
 * Decides the next step from the requested state and the Launcher's answer. `run` is undefined only
 * if the Launcher answered that it has no run for this session; do not call this if the Launcher
 * did not answer. Times are in ms. `now` and `askedSince`, when this process first probed the IDE or
 * asked the run to stop, are in running time, so that a pause of this process does not count.
 */
export function nextStep(
  session: Session,
  run: Run | undefined,
  now: number,
  askedSince: number | undefined,
  limits: StepLimits,
): Step {
  const askedFor = askedSince === undefined ? 0 : now - askedSince
  if (isFinal(session.state)) {
    // A session that was stopped while its server was lost gets a normal stop, like other orphaned
    // runs.
    const isStopped = session.state === 'Stopped' && session.desired === 'stopped'
    return run && isLive(run) && !isStopped ? { do: 'kill', run } : NOTHING
  }
  if (session.desired !== 'running') return stepToStop(session, run, askedFor, limits)
  if (run?.statusCode === SHUTDOWN_CODE) {
    return { do: 'set', state: 'Stopped', reason: SHUT_DOWN, stopCode: 'maintenance' }
  }
  if (run?.statusCode === SERVER_FAILED_CODE) return { do: 'recover', run }
  if (session.state === 'Lost') return stepToReclaim(session, run)
  if (run === undefined) {
    if (session.state === 'Starting') return { do: 'submit' }
    return { do: 'set', state: 'Failed', reason: 'The Launcher no longer knows this session.' }
  }
  // Atelier kills a late IDE before it stores the reason, which may fail the first time.
  const isLate = session.state === 'Starting' && askedFor > limits.startTimeout
  const isKilled = run.status === 'Killed' && run.statusMessage === ''
  if (isLate && (run.status === 'Running' || isKilled)) {
    const seconds = Math.round(limits.startTimeout / 1000)
    const reason = `It did not answer within ${seconds} seconds.`
    return { do: 'set', state: 'Failed', reason, reasonCode: 'start-timeout', withLog: run }
  }
  if (isFinalStatus(run.status)) return ended(session, run)
  if (
    run.id === `${run.cluster}:${session.jobId}` ||
    session.jobId === `${run.cluster}:${run.id}`
  ) {
    return { do: 'note-id', run }
  }
  if (session.state !== 'Starting') return stepWithMessage(session, run)
  return run.status === 'Running' ? { do: 'probe', run } : NOTHING
}

/**
 * Continues after the lost server has returned: running runs continue, and sessions that had not
 * started yet start.
 */
function stepToReclaim({ location }: Session, run: Run | undefined): Step {
  const wasReady = location !== null
  if (run !== undefined && isLive(run)) {
    return { do: 'set', state: wasReady ? 'Active' : 'Starting', reason: null }
  }
  if (!wasReady) return { do: 'set', state: 'Starting', reason: null }
  const reason = `It ended while its server was lost. ${run?.statusMessage ?? ''}`.trim()
  return { do: 'set', state: 'Failed', reason, ...(run && { withLog: run }) }
}

/**
 * Passes on a message about a run, such as running out of memory, to the session's owner.
 */
function stepWithMessage({ state, reason, reasonCode }: Session, { statusMessage }: Run): Step {
  const message = aboutSession(statusMessage)
  if (message === '' || message === reason) return NOTHING
  if (reasonCode === 'unsaved-output') return NOTHING
  return { do: 'set', state, reason: message }
}

/** For a Launcher plugin, a session is a run too. */
function aboutSession(statusMessage: string): string {
  return statusMessage.replace(/^The job /, 'The session ')
}

function isLive(run: Run): boolean {
  return !isFinalStatus(run.status)
}

function stepToStop(
  session: Session,
  run: Run | undefined,
  askedFor: number,
  { stopTimeout }: StepLimits,
): Step {
  if (run === undefined || !isLive(run)) {
    const reason =
      session.stopReason ?? stoppedBy('owner', session.desired === 'killed' ? 'Killed' : 'Stopped')
    if (run === undefined || !losesWorkspace(session, run))
      return { do: 'set', state: 'Stopped', reason }
    return { do: 'set', state: 'Stopped', reason: `${reason} ${NOT_SAVED}`, withLog: run }
  }
  if (session.state !== 'Stopping') return { do: 'set', state: 'Stopping', reason: null }
  if (session.desired === 'killed' || askedFor > stopTimeout) return { do: 'kill', run }
  return { do: 'stop', run }
}

function ended(session: Session, run: Run): Step {
  if (run.statusCode === DRAINED_CODE) {
    const reason = `Stopped because an administrator drained its server ${run.host}. ${RETURNS}`
    return { do: 'set', state: 'Stopped', reason, stopCode: 'maintenance' }
  }
  const how = describeEnd(run)
  if (session.state === 'Starting') {
    return {
      do: 'set',
      state: 'Failed',
      reason: `It ended before it was ready: ${how}`,
      reasonCode: 'ended-early',
      withLog: run,
    }
  }
  if (run.statusCode === TIME_LIMIT_CODE) return stepAtTimeLimit(run)
  if (run.statusCode === PREEMPTED_CODE) {
    const reason = run.statusMessage || 'It made room for work with a higher priority.'
    return { do: 'set', state: 'Stopped', reason }
  }
  if (run.status === 'Finished' && run.exitCode === 0) {
    return { do: 'set', state: 'Stopped', reason: 'The IDE was closed from inside.' }
  }
  const reason = `It ended unexpectedly: ${how}`
  const code = /memory limit/.test(run.statusMessage) && ({ reasonCode: 'memory-limit' } as const)
  return { do: 'set', state: 'Failed', reason, ...code, withLog: run }
}

/** Returns the last step of a session that its cluster has ended at its time limit. */
export function stepAtTimeLimit({ statusMessage }: Run): Step {
  return { do: 'set', state: 'Stopped', reason: statusMessage || 'It reached its time limit.' }
}

function describeEnd({ status, exitCode, statusMessage }: Run): string {
  const said = statusMessage === '' ? '' : ` (${statusMessage})`
  // The reason why the run could not start, or how it ended.
  if (exitCode === null && statusMessage !== '') return statusMessage
  if (exitCode === null) return `${status.toLowerCase()}.`
  // Some back ends report why the system killed the run.
  if (exitCode === 137 && /memory limit|out.of.memory/i.test(statusMessage))
    return aboutSession(statusMessage)
  if (exitCode === 137) return `it was killed${said}.`
  if (exitCode === 126 || exitCode === 127) return `its program could not run${said}.`
  return `exit code ${exitCode}${said}.`
}
