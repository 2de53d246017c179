import type { Origin } from '../../audit/audit-event.ts'
import type { NewJob } from '../job-store.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import type { Schedule, ScheduleChoice } from './schedule.ts'

export type NewSchedule = ScheduleChoice & Pick<Schedule, 'id' | 'user' | 'nextAt'>

/** The fields that the owner can change. A new time also clears the last problem. */
export type ScheduleChanges = Partial<ScheduleChoice & Pick<Schedule, 'nextAt'>>

/** A due schedule that is reserved for this node for some seconds. */
export interface DueSchedule {
  readonly schedule: Schedule
  /** The current time of the database. */
  readonly now: Date
}

/** The result of a tick: its job, or why there is none. */
export type TickOutcome =
  | { readonly did: 'run'; readonly job: WorkbenchJob }
  /** The previous run is still going, and the schedule does not allow overlapping runs. */
  | { readonly did: 'overlap' }
  /** The job of this tick already exists. */
  | { readonly did: 'exists' }
  /** The schedule was changed, or another node has handled this tick. */
  | { readonly did: 'nothing' }

/**
 * Stores the schedules. Every method throws DATABASE_UNAVAILABLE if the database does not respond.
 */
export interface ScheduleStore {
  /** Returns the database's time, which alone decides what is due. */
  now(): Promise<Date>
  /** Returns the schedules of one user or of all, oldest first. */
  list(user?: string): Promise<readonly Schedule[]>
  get(id: string): Promise<Schedule | undefined>
  /** Returns the id of the schedule's newest job that succeeded. */
  lastSuccess(id: string): Promise<string | undefined>
  /**
   * Inserts a schedule, or returns the existing one with this id. Throws LIMIT_REACHED if the user
   * already has `most` schedules; null means unlimited.
   */
  insert(schedule: NewSchedule, most: number | null, origin?: Origin): Promise<Schedule>
  /**
   * Changes the row if it still has this version (compare-and-set); undefined if it was changed.
   */
  update(
    id: string,
    version: number,
    changes: ScheduleChanges,
    origin?: Origin,
  ): Promise<Schedule | undefined>
  remove(id: string): Promise<boolean>
  /** Records a job that the owner started manually. */
  ran(id: string, job: string): Promise<void>
  /**
   * Reserves due schedules for `lease` ms, during which other nodes ignore them. If this node
   * fails, they become due again. If it takes longer, compare-and-set prevents a second run.
   */
  claim(most: number, lease: number): Promise<readonly DueSchedule[]>
  /** Returns the time in ms until the next schedule is due; null if none is. */
  untilDue(): Promise<number | null>
  /**
   * Inserts the job of a tick and advances the schedule in one transaction, only once per tick.
   * Throws NO_NODE if the job's node accepts no new jobs, and LIMIT_REACHED if the user already has
   * `maxUnfinished` running and waiting jobs.
   */
  run(
    schedule: Schedule,
    next: Date | null,
    job: NewJob,
    maxUnfinished: number | null,
  ): Promise<TickOutcome>
  /** Advances the schedule without a job (compare-and-set), and records the problem, if any. */
  pass(schedule: Schedule, next: Date | null, problem: string | null): Promise<boolean>
  /** Postpones the next attempt for this tick by `wait` ms (compare-and-set). */
  postpone(schedule: Schedule, wait: number, problem: string): Promise<boolean>
}
