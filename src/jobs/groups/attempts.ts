import { constants } from 'node:os'
import { AtelierError } from '../../errors.ts'
import {
  DRAINED_CODE,
  INTERRUPTED_CODE,
  NOT_STARTED_CODE,
  PREEMPTED_CODE,
  type Run,
  SERVER_FAILED_CODE,
  SHUTDOWN_CODE,
  TIME_LIMIT_CODE,
} from '../../launcher/service/job.ts'
import { backoff } from '../../system/backoff.ts'
import { durationWords } from '../../system/formats/format-duration.ts'
import { deriveId } from '../derived-id.ts'
import { isOutOfMemory } from '../job-sentences.ts'
import type { NewJob } from '../job-store.ts'
import { copyOfJob } from '../take-back/job-copy.ts'
import { isFinalJob, type JobLinks, type WorkbenchJob } from '../workbench-job.ts'
import type { CurrentJob } from './group-store.ts'

const FIRST_PAUSE_MS = 15_000
const MAX_PAUSE_MS = 3_600_000

/** The ends that a server or a cluster has caused. */
const SYSTEM_CODES: readonly (string | undefined)[] = [
  DRAINED_CODE,
  NOT_STARTED_CODE,
  PREEMPTED_CODE,
  SERVER_FAILED_CODE,
  SHUTDOWN_CODE,
  TIME_LIMIT_CODE,
]

/** The exit codes after the signals with which people stop programs. */
const STOP_CODES = (['SIGHUP', 'SIGINT', 'SIGKILL', 'SIGTERM'] as const).map(
  (name) => 128 + constants.signals[name],
)

type RunEnd = Pick<Run, 'status' | 'exitCode' | 'statusCode' | 'statusMessage'>

/** How an attempt has ended: the end of its run, `refused` before it had a run, or `stopped` by Atelier. */
export type AttemptEnd = RunEnd | 'refused' | 'stopped'

export function hasRetries({ retries = 0, attempt = 1 }: WorkbenchJob): boolean {
  return attempt <= retries
}

/** Returns the retry of a job that ends now; undefined if it gets none. It runs the same text with the same limits. */
export function nextAttempt(job: WorkbenchJob, end: AttemptEnd, now: Date): NewJob | undefined {
  if (!hasRetries(job) || !deservesRetry(job, end)) return undefined
  const { once: _once, createdAt: _createdAt, epoch: _epoch, ...copy } = copyOfJob(job)
  const attempt = (job.attempt ?? 1) + 1
  return {
    ...copy,
    ...repeatLinks(job),
    id: repeatId(job),
    tick: null,
    attempt,
    notBefore: new Date(now.getTime() + pauseBefore(attempt)),
  }
}

/**
 * Returns the id of the waiting retry that "Run again" replaces. That retry has the old text, and would overwrite the new
 * results. Throws STATE_CHANGED while an attempt runs, because its retry could do the same.
 */
export function findReplacedRetry(
  { retries }: Pick<WorkbenchJob, 'retries'>,
  newest: Pick<CurrentJob, 'id' | 'state' | 'attempt'> | undefined,
): string | undefined {
  if (!retries || newest === undefined) return undefined
  const { id, state, attempt } = newest
  if (isFinalJob(state) || state === 'Lost') return undefined
  if (state === 'Pending' && (attempt ?? 1) > 1) return id
  const message = `This job has retries, and its attempt ${id} has not ended. Wait for it, or stop it first.`
  throw new AtelierError('STATE_CHANGED', message)
}

/** Returns the links of a job that repeats this one. */
export function repeatLinks({ id, firstJob, sweep, sweepRow }: WorkbenchJob): JobLinks {
  return { repeats: id, firstJob: firstJob ?? id, ...(sweep && sweepRow && { sweep, sweepRow }) }
}

/** A database that has lost the end of a job gives its repetition the same id again, so that it cannot run twice. */
export function repeatId({ id }: Pick<WorkbenchJob, 'id'>): string {
  return deriveId('repeat', id)
}

/** Explains why a retry has not started yet. */
export function pauseSentence({ attempt = 2, retries = 1 }: WorkbenchJob): string {
  const pause = durationWords(pauseBefore(attempt) / 1000)
  return `This is attempt ${attempt} of ${retries + 1}. It starts ${pause} after the end of the previous one.`
}

function pauseBefore(attempt: number): number {
  return backoff(attempt - 2, FIRST_PAUSE_MS, MAX_PAUSE_MS)
}

/** In doubt, a job gets no retry: a person may have stopped it outside Atelier, or it may still run. */
function deservesRetry({ desired, isStoppedByLimit }: WorkbenchJob, end: AttemptEnd): boolean {
  if (desired !== 'running') return isStoppedByLimit === true
  if (end === 'refused' || end === 'stopped') return end === 'refused'
  const { status, exitCode, statusCode, statusMessage } = end
  if (status === 'Finished' && exitCode === 0) return false
  if (SYSTEM_CODES.includes(statusCode) || isOutOfMemory(statusMessage)) return true
  if (status !== 'Finished' || statusCode === INTERRUPTED_CODE) return false
  return !STOP_CODES.includes(exitCode ?? 0)
}
