import { markIn } from './comment.ts'
import { parseDuration } from './offers.ts'

export interface SeenJob {
  /** Slurm's word, such as `OUT_OF_MEMORY`. */
  readonly state: string
  /** The exit code, or 128 and the number of the signal that ended the job. */
  readonly exitCode: number
  /** The node that runs the job's script; empty if it is unknown. */
  readonly host: string
  readonly hasStarted: boolean
  /** Whether the accounting has recorded its end. In the queue, only the state says that. */
  readonly isOver?: boolean
  /** Slurm's word for why the job waits or has failed. */
  readonly reason: string
  /** When the job started or is expected to start, in ms since 1970; NaN if Slurm does not say. */
  readonly startsAt: number
  /** When the job ended or reaches its time limit, in ms since 1970; NaN if Slurm does not say. */
  readonly endsAt: number
}

export interface OwnedJob extends SeenJob {
  readonly slurmId: string
  readonly uid: number
  readonly timeLimitSeconds?: number | undefined
  /** The index of a task. `slurmId` is then the id of its array. */
  readonly task?: number | undefined
  readonly requeues?: number | undefined
  /** The mark of our submission, if the job's comment has one. */
  readonly mark?: string | undefined
}

export interface QueuedJob extends OwnedJob {
  readonly submittedAt: number
  readonly queue: string
}

const FIELDS =
  'jobid,state,exit_code,batchhost,reason,starttime,endtime,timelimit,submittime,userid,partition,arrayjobid,arraytaskid,restartcnt'

/**
 * Returns the format of squeue, for the variable SQUEUE_FORMAT2. The comment of a job is text of its user, who could
 * otherwise add lines about the jobs of others. So it stands between two secret marks.
 */
export function queueFormat(mark: string): string {
  return `${FIELDS.replaceAll(',', ':|,')}:|${mark}|,comment:|${mark}|`
}

export function parseQueue(text: string, mark: string): QueuedJob[] {
  const parts = text.split(`|${mark}|`)
  const jobs: QueuedJob[] = []
  for (let at = 0; at + 1 < parts.length; at += 2) {
    const line = parts[at]?.split('\n').at(-1) ?? ''
    const [id = '', state = '', exit = '', host = '', reason = '', ...more] = line.split('|')
    const [start = '', end = '', limit = '', submit = '', uid = '', queue = '', ...runs] = more
    const [array = '', task = '', requeues = ''] = runs
    const isTask = /^\d+$/.test(task)
    if (!/^\d+$/.test(id)) continue
    const ends = isEndless(limit) && state === 'RUNNING' ? '' : end
    jobs.push({
      ...seenJob({ state, exit, host, reason, start, end: ends }),
      slurmId: isTask ? array : id,
      ...(isTask && { task: Number(task) }),
      ...(Number(requeues) > 0 && { requeues: Number(requeues) }),
      uid: Number(uid),
      submittedAt: milliseconds(submit),
      queue,
      timeLimitSeconds: parseDuration(limit) ?? undefined,
      mark: markIn(parts[at + 1] ?? ''),
    })
  }
  return jobs
}

/** Slurm gives jobs without a time limit one of a year. */
function isEndless(limit: string): boolean {
  return !/^[\d:-]+$/.test(limit) || Number(/^(\d+)-/.exec(limit)?.[1] ?? 0) >= 365
}

/** The fields of sacct. Its JSON has other exit codes. */
export const ACCOUNTING_FORMAT = 'jobidraw,state,exitcode,nodelist,end,uid'

/** Parses the output of sacct in ACCOUNTING_FORMAT. */
export function parseAccounting(text: string): OwnedJob[] {
  return text.split('\n').flatMap((line) => {
    const [slurmId = '', state = '', exit = '', host = '', end = '', uid = ''] = line.split('|')
    if (!/^\d+$/.test(slurmId)) return []
    // A cancelled job is `CANCELLED by 1000`.
    const [word = ''] = state.split(' ')
    const seen = seenJob({ state: word, exit, host, reason: '', start: '', end })
    return [{ ...seen, isOver: !Number.isNaN(seen.endsAt), slurmId, uid: Number(uid) }]
  })
}

function seenJob(
  fields: Readonly<Record<'state' | 'exit' | 'host' | 'reason' | 'start' | 'end', string>>,
): SeenJob {
  const { state, exit, reason, start, end } = fields
  const host = ['n/a', '(null)', 'None assigned'].includes(fields.host) ? '' : fields.host
  return {
    state,
    exitCode: exitCodeOf(exit),
    host,
    hasStarted: host !== '',
    reason: reason === 'None' ? '' : reason,
    startsAt: milliseconds(start),
    endsAt: milliseconds(end),
  }
}

function milliseconds(seconds: string): number {
  return /^\d+$/.test(seconds) ? Number(seconds) * 1000 : Number.NaN
}

/** Reads `7:0` (exit code and signal) of sacct, or the status of wait(2) of squeue, which is 1792 for the same job.
 * sacct subtracts 128 from larger exit codes, so the kit prefers the exit code in the job's folder. */
function exitCodeOf(text: string): number {
  const status = Number(text)
  const [code = 0, signal = 0] = text.includes(':')
    ? text.split(':').map(Number)
    : [status >> 8, status & 127]
  return signal === 0 ? code : 128 + signal
}
