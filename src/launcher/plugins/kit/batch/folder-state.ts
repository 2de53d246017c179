/*
 * The folder of a job is what all Launchers and compute nodes share. Its names say how far the job is:
 *
 *   permit-ATTEMPT        An empty directory that allows this attempt to begin. The process that renames it decides: the
 *                         job's script begins, another attempt takes over, or the job is canceled.
 *   queued-ATTEMPT.ID     The batch system has this attempt under this id.
 *   run-ID.HOST.PID       The permit, after the job with this id has begun. A job that cannot know its id writes
 *                         permit-ATTEMPT instead.
 *   part-TASK.ROUND       This round of this task has begun, in a job with several runs. Without an array, TASK is empty.
 *   exit-TASK.CODE        The program of this task has ended.
 *   cause-TASK.CAUSE      Something outside has ended the program of this task.
 *   ticks-ROUND.TICKS     The processor time of this round, if a cgroup has counted it.
 *   peak-ROUND.PEAK.CACHE The peak memory of this round and its file cache in bytes, if a cgroup has recorded them.
 *   stop, kill            A user has asked for this. Signals to a job that is just starting get lost.
 *   exit-code             The program has ended.
 *   job.json              The description of the job, for other Launchers.
 *   submission            The request, until the job begins. It may contain secrets.
 *   submission-ATTEMPT.sh The script, until the job begins, if the plugin does not submit its text.
 *   submission.variables  The variables, until the job begins. A job with tasks or rounds keeps them until it ends.
 */
import { peakWithoutCache } from '../cgroup-memory.ts'
import { cpuSeconds } from '../processes.ts'
import { END_CAUSES, type EndCause } from './end-causes.ts'

/** The attempt that gets the permit of a canceled job, and is never submitted. */
export const CANCELED = 'canceled'

export interface FolderState {
  /** The attempt that has the permit; undefined if the job has begun or the folder is missing. */
  readonly attempt: string | undefined
  /** The id of the job that has begun or has the permit; undefined if no Launcher has noted it. */
  readonly batchId: string | undefined
  readonly hasBegun: boolean
  /** The host on which the job has begun, or empty. */
  readonly host: string
  readonly isStopped: boolean
  readonly isKilled: boolean
  /** The exit code of the program, once it has ended. */
  readonly exitCode: number | undefined
  /** The tasks of an array that have begun, with the exit codes of those that have ended. */
  readonly tasks: ReadonlyMap<number, number | undefined>
  /** What has ended the program from outside, and the same for the tasks of an array. */
  readonly cause: EndCause | undefined
  readonly taskCauses: ReadonlyMap<number, EndCause | undefined>
  /** When the program ended or was last measured, in ms since 1970. */
  readonly aliveAt?: number | undefined
  /** The processor time of the rounds that have ended. */
  readonly cpuSeconds: number | undefined
  /** The peak memory of these rounds; undefined unless that of each one is known. */
  readonly peakMemoryBytes: number | undefined
  /** JSON that the user may have changed. */
  readonly description: string
}

export function permitOf(attempt: string): string {
  return `permit-${attempt}`
}

/** Returns the state of a folder with these names, and these texts of `exit-code` and `job.json`. */
export function folderState(names: readonly string[], code = '', description = ''): FolderState {
  const find = (pattern: string) => matches(names, new RegExp(pattern))[0] ?? []
  // An id becomes an argument of the batch system's commands, and users can create any name.
  const [run, begunAttempt, begunId, host = ''] = find(
    String.raw`^run-(?:permit-([0-9a-z]+)|(\w+))\.(?:([\w.-]*)\.\d+$)?`,
  )
  const [, attempt] = run === undefined ? find('^permit-([0-9a-z]+)$') : []
  const queued = attempt ?? begunAttempt
  const [, queuedId] = queued === undefined ? [] : find(String.raw`^queued-${queued}\.(\w+)$`)
  const causeOf = (word?: string) => END_CAUSES.find((cause) => cause === word)
  const rounds = matches(names, /^ticks-\d+\.(\d{1,13})$/).map(([, ticks]) => ({
    cpuTicks: Number(ticks),
  }))
  const peaks = matches(names, /^peak-\d+\.(\d{1,15})\.(\d{1,15})$/).map(
    ([, peak, cache]) => peakWithoutCache(Number(peak), Number(cache)) ?? Infinity,
  )
  const peak = Math.max(...peaks)
  return {
    attempt,
    batchId: begunId ?? queuedId,
    hasBegun: run !== undefined,
    host,
    isStopped: names.includes('stop'),
    isKilled: names.includes('kill'),
    exitCode: /^\d{1,3}$/.test(code) ? Number(code) : undefined,
    tasks: new Map([
      ...matches(names, /^part-(\d{1,7})\.\d+$/).map(
        ([, task]) => [Number(task), undefined] as const,
      ),
      ...matches(names, /^exit-(\d{1,7})\.(\d{1,3})$/).map(
        ([, task, exit]) => [Number(task), Number(exit)] as const,
      ),
    ]),
    cause: causeOf(find(String.raw`^cause-\.(.+)`)[1]),
    taskCauses: new Map(
      matches(names, /^cause-(\d{1,7})\.(.+)/).map(([, task, word]) => [
        Number(task),
        causeOf(word),
      ]),
    ),
    cpuSeconds: rounds.length === 0 ? undefined : cpuSeconds(rounds),
    peakMemoryBytes: Number.isFinite(peak) ? peak : undefined,
    description,
  }
}

function matches(names: readonly string[], pattern: RegExp): RegExpExecArray[] {
  return names.map((name) => pattern.exec(name)).filter((found) => found !== null)
}
