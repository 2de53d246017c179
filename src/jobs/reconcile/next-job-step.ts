import { isDeepStrictEqual } from 'node:util'
import {
  INTERRUPTED_CODE,
  isFinalStatus,
  type Run,
  newClusterJobId,
  PREPARING_CODE,
} from '../../launcher/service/job.ts'
import { noResponseSentence } from '../../sessions/lost-sentences.ts'
import {
  DOES_NOT_FIT,
  endSentence,
  FORGOTTEN,
  IN_MAINTENANCE,
  NOT_KNOWN,
  timeLimitSentence,
  unhealthySentence,
} from '../job-sentences.ts'
import type { JobChanges } from '../job-store.ts'
import { isFinalJob, type WorkbenchJob } from '../workbench-job.ts'
import { reachedTimeLimit } from './time-limit.ts'

/**
 * The next action of the reconciler for a Workbench job. The changes of `set` and `end` are written
 * to its row.
 */
export type JobStep =
  | { readonly do: 'nothing' }
  /** `waitsFor` is the reason if no other node accepts the job. */
  | { readonly do: 'move'; readonly waitsFor?: string }
  /** With `prefersOther`, the job starts here only if no other node accepts it. */
  | { readonly do: 'hand-over'; readonly prefersOther?: true }
  | { readonly do: 'submit' }
  | { readonly do: 'set'; readonly changes: JobChanges }
  | {
      readonly do: 'end'
      readonly changes: JobChanges
      /** The Launcher job, if it has ended without a request. The reason then gets its last error line. */
      readonly ended?: Run
    }
  | { readonly do: 'stop' | 'kill'; readonly job: Run }

/**
 * The Launcher's answer about a job: the Launcher job, `none` if it has none, or `unknown` if the
 * Launcher or the Launcher cluster does not respond.
 */
export type SeenRun = Run | 'none' | 'unknown'

/** Other facts that the next step depends on. Times are in ms. */
export interface JobFacts {
  readonly now: number
  /** True while this node is draining. */
  readonly draining: boolean
  /** The time until the deadline of that drain, negative after it; undefined without one. */
  readonly timeLeft?: number | undefined
  /** Why this node's server cannot start work; undefined if it can. */
  readonly startProblem?: string | undefined
  /** How long after its first submission a job unknown to the Launcher may be submitted again. */
  readonly submitAgainWithin: number
  /** How long ago the job was asked to stop; undefined if it was not. */
  readonly stoppingFor: number | undefined
  readonly stopTimeout: number
}

const NOTHING: JobStep = { do: 'nothing' }

/** Decides the next step from the requested state and the Launcher's answer. */
export function nextJobStep(job: WorkbenchJob, seen: SeenRun, facts: JobFacts): JobStep {
  if (isFinalJob(job.state)) return NOTHING
  if (job.submittedAt === null) return stepOfWaiting(job, seen, facts)
  if (seen === 'unknown') return sayNoResponse(job)
  if (seen === 'none') return stepOfMissing(job, facts)
  if (isFinalStatus(seen.status)) {
    const ended = withoutFalseSuccess(job, seen)
    const changes = { ...endChanges(job, ended), ...endTimes(job, seen, facts.now) }
    return { do: 'end', changes, ...(job.desired === 'running' && { ended }) }
  }
  // The row gets no Launcher job yet, so that no output is stored of a start that fails and moves.
  if (seen.statusCode === PREPARING_CODE && job.desired === 'running') return NOTHING
  const changes = newsOf(job, seen, facts.now)
  if (Object.keys(changes).length > 0) return { do: 'set', changes }
  if (job.desired !== 'running') return stepToStop(job, seen, facts)
  const limit = reachedTimeLimit(job, seen, facts.now)
  if (limit === undefined) return NOTHING
  return {
    do: 'set',
    changes: { desired: 'stopped', isStoppedByLimit: true, reason: timeLimitSentence(limit) },
  }
}

/** True if a job whose start has failed before its user's code ran may try another node. */
export function mayRetryStart({ state, desired, jobId, failedOn }: WorkbenchJob): boolean {
  return state === 'Pending' && desired === 'running' && jobId === null && failedOn === undefined
}

function stepOfWaiting(job: WorkbenchJob, seen: SeenRun, facts: JobFacts): JobStep {
  const { draining, timeLeft, startProblem, now } = facts
  if (job.desired !== 'running') {
    return { do: 'end', changes: { state: 'Canceled', endedAt: new Date(now) } }
  }
  if (startProblem !== undefined) return { do: 'move', waitsFor: unhealthySentence(startProblem) }
  if (draining) {
    if (timeLeft === undefined || seen === 'unknown') return { do: 'move' }
    if (timeLeft <= 0) return { do: 'move', waitsFor: IN_MAINTENANCE }
    const fits = (job.options?.timeLimitSeconds ?? 0) * 1000 <= timeLeft
    return fits ? { do: 'hand-over', prefersOther: true } : { do: 'move', waitsFor: DOES_NOT_FIT }
  }
  // Once submitted, the job could not move to another node, and would block other jobs of its user.
  return seen === 'unknown' ? sayNoResponse(job) : { do: 'hand-over' }
}

/**
 * Reports a missing answer only while the job waits. A running job continues without the Launcher.
 */
function sayNoResponse(job: WorkbenchJob): JobStep {
  const reason = noResponseSentence(job.cluster)
  if (job.jobId !== null || job.desired !== 'running' || job.state !== 'Pending') return NOTHING
  if (job.reason === reason) return NOTHING
  return {
    do: 'set',
    changes: { reason, ...(job.submittedAt === null && { standsAside: true, lacks: null }) },
  }
}

function stepOfMissing(job: WorkbenchJob, facts: JobFacts): JobStep {
  const endedAt = new Date(facts.now)
  if (job.jobId !== null) {
    return { do: 'end', changes: { state: 'Failed', reason: FORGOTTEN, endedAt } }
  }
  if (job.desired !== 'running') return { do: 'end', changes: { state: 'Canceled', endedAt } }
  // The Launcher forgets ended jobs after a while, so an old job that it does not know may have
  // run.
  const since = facts.now - (job.submittedAt?.getTime() ?? 0)
  if (since < facts.submitAgainWithin) return { do: 'submit' }
  return { do: 'end', changes: { state: 'Failed', reason: NOT_KNOWN, endedAt } }
}

function stepToStop(job: WorkbenchJob, seen: Run, facts: JobFacts): JobStep {
  const { stoppingFor, stopTimeout } = facts
  const overdue = stoppingFor !== undefined && stoppingFor > stopTimeout
  if (job.desired === 'killed' || overdue) return { do: 'kill', job: seen }
  return stoppingFor === undefined ? { do: 'stop', job: seen } : NOTHING
}

/**
 * Returns the changes of a running job that its row does not have yet. The reason for stopping it
 * is kept.
 */
function newsOf(job: WorkbenchJob, seen: Run, now: number): JobChanges {
  const host = seen.host === '' ? null : seen.host
  const reason = seen.statusMessage === '' ? null : seen.statusMessage
  const isStarted = seen.status !== 'Pending' && job.startedAt === null
  return {
    ...(job.jobId !== seen.id && { jobId: seen.id }),
    ...newClusterJobId(job, seen),
    ...newTasks(job, seen),
    ...(job.host !== host && { host }),
    ...(job.state !== seen.status && { state: seen.status }),
    ...(job.desired === 'running' && job.reason !== reason && { reason }),
    ...(isStarted && { startedAt: timeOf(seen.lastUpdateTime, now) }),
  }
}

/** A script that saves a checkpoint on SIGTERM exits with 0. Clients must not see that code, because they take it for success. */
function withoutFalseSuccess({ desired }: WorkbenchJob, seen: Run): Run {
  if (seen.exitCode !== 0) return seen
  if (seen.status !== 'Finished') return { ...seen, exitCode: null }
  if (desired === 'running' && seen.statusCode !== INTERRUPTED_CODE) return seen
  const statusMessage = seen.statusMessage || 'It was stopped before it had finished.'
  return { ...seen, status: 'Killed', statusMessage, exitCode: null }
}

function endTimes(job: WorkbenchJob, seen: Run, now: number): JobChanges {
  const hasRun = seen.exitCode !== null || seen.status === 'Killed'
  const startedAt = job.startedAt ?? (hasRun ? timeOf(seen.submissionTime, now) : null)
  const endedAt = timeOf(seen.lastUpdateTime, now)
  return {
    ...(startedAt !== job.startedAt && { startedAt }),
    // The two times may come from different clocks.
    endedAt: startedAt !== null && startedAt > endedAt ? startedAt : endedAt,
  }
}

function endChanges(job: WorkbenchJob, seen: Run): JobChanges {
  return {
    state: seen.status,
    jobId: seen.id,
    ...newClusterJobId(job, seen),
    ...newTasks(job, seen),
    host: seen.host === '' ? null : seen.host,
    exitCode: seen.exitCode,
    reason: job.desired === 'running' ? endSentence(seen) : job.reason,
    ...(seen.cpuSeconds !== undefined && { cpuSeconds: seen.cpuSeconds }),
    ...(seen.peakMemoryBytes !== undefined && {
      peakMemoryBytes: seen.peakMemoryBytes,
      isPeakExact: true,
    }),
  }
}

function newTasks(job: WorkbenchJob, { tasks }: Run): JobChanges {
  return tasks === undefined || isDeepStrictEqual(job.tasks, tasks) ? {} : { tasks }
}

/** Parses a time from a plugin; falls back to `now` if it is invalid. */
function timeOf(text: string, now: number): Date {
  const time = Date.parse(text)
  return new Date(Number.isNaN(time) ? now : Math.min(time, now))
}
