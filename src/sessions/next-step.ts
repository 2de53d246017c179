import {
  DRAINED_CODE,
  isFinalStatus,
  type Job,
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
  | { readonly do: 'probe'; readonly job: Job }
  | { readonly do: 'stop'; readonly job: Job }
  | { readonly do: 'kill'; readonly job: Job }
  /** The job's id has gained or lost the name of its cluster, because the default cluster has changed. */
  | { readonly do: 'note-id'; readonly job: Job }
  /** The job has ended with a crash of this server. */
  | { readonly do: 'recover'; readonly job: Job }
  | {
      readonly do: 'set'
      readonly state: SessionState
      readonly reason: string | null
      readonly reasonCode?: ReasonCode
      readonly stopCode?: StopCode
      readonly withLog?: Job
    }

/** Timeouts of the steps, in ms. */
export interface StepLimits {
  readonly startTimeout: number
  readonly stopTimeout: number
}

const NOTHING: Step = { do: 'nothing' }

/**
 * Decides the next step from the requested state and the Launcher's answer. `job` is undefined only
 * if the Launcher answered that it has no job for this session; do not call this if the Launcher
 * did not answer. Times are in ms. `now` and `askedSince`, when this process first probed the IDE or
 * asked the job to stop, are in running time, so that a pause of this process does not count.
 */
export function nextStep(
  session: Session,
  job: Job | undefined,
  now: number,
  askedSince: number | undefined,
  limits: StepLimits,
): Step {
  const askedFor = askedSince === undefined ? 0 : now - askedSince
  if (isFinal(session.state)) {
    // A session that was stopped while its server was lost gets a normal stop, like other orphaned
    // jobs.
    const isStopped = session.state === 'Stopped' && session.desired === 'stopped'
    return job && isLive(job) && !isStopped ? { do: 'kill', job } : NOTHING
  }
  if (session.desired !== 'running') return stepToStop(session, job, askedFor, limits)
  if (job?.statusCode === SHUTDOWN_CODE) {
    return { do: 'set', state: 'Stopped', reason: SHUT_DOWN, stopCode: 'maintenance' }
  }
  if (job?.statusCode === SERVER_FAILED_CODE) return { do: 'recover', job }
  if (session.state === 'Lost') return stepToReclaim(session, job)
  if (job === undefined) {
    if (session.state === 'Starting') return { do: 'submit' }
    return { do: 'set', state: 'Failed', reason: 'The Launcher no longer knows this session.' }
  }
  // Atelier kills a late IDE before it stores the reason, which may fail the first time.
  const isLate = session.state === 'Starting' && askedFor > limits.startTimeout
  const isKilled = job.status === 'Killed' && job.statusMessage === ''
  if (isLate && (job.status === 'Running' || isKilled)) {
    const seconds = Math.round(limits.startTimeout / 1000)
    const reason = `It did not answer within ${seconds} seconds.`
    return { do: 'set', state: 'Failed', reason, reasonCode: 'start-timeout', withLog: job }
  }
  if (isFinalStatus(job.status)) return ended(session, job)
  if (
    job.id === `${job.cluster}:${session.jobId}` ||
    session.jobId === `${job.cluster}:${job.id}`
  ) {
    return { do: 'note-id', job }
  }
  if (session.state !== 'Starting') return stepWithMessage(session, job)
  return job.status === 'Running' ? { do: 'probe', job } : NOTHING
}

/**
 * Continues after the lost server has returned: running jobs continue, and sessions that had not
 * started yet start.
 */
function stepToReclaim({ location }: Session, job: Job | undefined): Step {
  const wasReady = location !== null
  if (job !== undefined && isLive(job)) {
    return { do: 'set', state: wasReady ? 'Active' : 'Starting', reason: null }
  }
  if (!wasReady) return { do: 'set', state: 'Starting', reason: null }
  const reason = `It ended while its server was lost. ${job?.statusMessage ?? ''}`.trim()
  return { do: 'set', state: 'Failed', reason, ...(job && { withLog: job }) }
}

/**
 * Passes on a message about a running job, such as running out of memory, to the session's owner.
 */
function stepWithMessage({ state, reason, reasonCode }: Session, { statusMessage }: Job): Step {
  const message = aboutSession(statusMessage)
  if (message === '' || message === reason) return NOTHING
  if (reasonCode === 'unsaved-output') return NOTHING
  return { do: 'set', state, reason: message }
}

/** For a Launcher plugin, a session is a job too. */
function aboutSession(statusMessage: string): string {
  return statusMessage.replace(/^The job /, 'The session ')
}

function isLive(job: Job): boolean {
  return !isFinalStatus(job.status)
}

function stepToStop(
  session: Session,
  job: Job | undefined,
  askedFor: number,
  { stopTimeout }: StepLimits,
): Step {
  if (job === undefined || !isLive(job)) {
    const reason =
      session.stopReason ?? stoppedBy('owner', session.desired === 'killed' ? 'Killed' : 'Stopped')
    if (job === undefined || !losesWorkspace(session, job))
      return { do: 'set', state: 'Stopped', reason }
    return { do: 'set', state: 'Stopped', reason: `${reason} ${NOT_SAVED}`, withLog: job }
  }
  if (session.state !== 'Stopping') return { do: 'set', state: 'Stopping', reason: null }
  if (session.desired === 'killed' || askedFor > stopTimeout) return { do: 'kill', job }
  return { do: 'stop', job }
}

function ended(session: Session, job: Job): Step {
  if (job.statusCode === DRAINED_CODE) {
    const reason = `Stopped because an administrator drained its server ${job.host}. ${RETURNS}`
    return { do: 'set', state: 'Stopped', reason, stopCode: 'maintenance' }
  }
  const how = describeEnd(job)
  if (session.state === 'Starting') {
    return {
      do: 'set',
      state: 'Failed',
      reason: `It ended before it was ready: ${how}`,
      reasonCode: 'ended-early',
      withLog: job,
    }
  }
  if (job.statusCode === TIME_LIMIT_CODE) return stepAtTimeLimit(job)
  if (job.statusCode === PREEMPTED_CODE) {
    const reason = job.statusMessage || 'It made room for work with a higher priority.'
    return { do: 'set', state: 'Stopped', reason }
  }
  if (job.status === 'Finished' && job.exitCode === 0) {
    return { do: 'set', state: 'Stopped', reason: 'The IDE was closed from inside.' }
  }
  const reason = `It ended unexpectedly: ${how}`
  const code = /memory limit/.test(job.statusMessage) && ({ reasonCode: 'memory-limit' } as const)
  return { do: 'set', state: 'Failed', reason, ...code, withLog: job }
}

/** Returns the last step of a session that its cluster has ended at its time limit. */
export function stepAtTimeLimit({ statusMessage }: Job): Step {
  return { do: 'set', state: 'Stopped', reason: statusMessage || 'It reached its time limit.' }
}

function describeEnd({ status, exitCode, statusMessage }: Job): string {
  const said = statusMessage === '' ? '' : ` (${statusMessage})`
  // The reason why the job could not start, or how it ended.
  if (exitCode === null && statusMessage !== '') return statusMessage
  if (exitCode === null) return `${status.toLowerCase()}.`
  // Some back ends report why the system killed the job.
  if (exitCode === 137 && /memory limit|out.of.memory/i.test(statusMessage))
    return aboutSession(statusMessage)
  if (exitCode === 137) return `it was killed${said}.`
  if (exitCode === 126 || exitCode === 127) return `its program could not run${said}.`
  return `exit code ${exitCode}${said}.`
}
