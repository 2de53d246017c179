import { jobPlacementRequest } from '../held-job.ts'
import { asAtelierError, AtelierError } from '../../errors.ts'
import type { Jobs } from '../jobs.ts'
import type { TakeBackGate } from '../take-back/take-back-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import type { Log } from '../../log.ts'
import { type Backlog, extendBacklog, GRACE_MS, nextTick, type TickStep } from './next-tick.ts'
import { afterRefusal } from './refusal.ts'
import type { DueSchedule, ScheduleStore, TickOutcome } from './schedule-store.ts'
import type { Placement } from '../../placement/placement.ts'
import { Tally } from '../../system/tally.ts'
import type { Task } from '../../system/task.ts'

/** The problem of a schedule whose tick no server could start in time. */
const MISSED = 'A run was missed because no server could start it in time.'

/** The problem of a schedule whose tick came while the previous run was still going. */
const OVERLAPPED = 'A run was skipped because the previous one was still going.'
const HELD = 'The next run waits, because the previous one is still going.'

/**
 * Explains why a run could not start, with the error message of the submission. `again` is true if
 * it will be retried.
 */
function refusedSentence(message: string, again: boolean): string {
  const what = again ? 'A run could not start yet' : 'A run could not start'
  return `${what}: ${message}`
}

/** Maximum number of ticks to handle in parallel. */
const AT_ONCE = 10
/**
 * How long a tick is reserved for one node, in ms. If that node fails, another one handles the tick
 * afterwards.
 */
const LEASE_MS = 5000
/** Maximum interval between checks of the table, because hints can be lost. */
const MAX_PERIOD_MS = 2000
/** Minimum interval between checks while something is due. */
const MIN_PERIOD_MS = 20

/** Returns whether a user has access, and else the reason. */
export interface OwnerAccess {
  check(user: string): Promise<{ readonly admitted: boolean; readonly why?: string }>
}

interface RunSchedulesDeps {
  readonly store: Pick<ScheduleStore, 'now' | 'claim' | 'untilDue' | 'run' | 'pass' | 'postpone'>
  readonly jobs: Pick<Jobs, 'prepare'>
  readonly placement: Pick<Placement, 'place'>
  readonly gate: Pick<TakeBackGate, 'isOpen'>
  readonly accounts: OwnerAccess
  readonly maintenance?: { holdsSchedules(): boolean; covers(time: Date): boolean }
  readonly started: (job: WorkbenchJob) => void
  readonly log: Log
}

/** Starts the jobs of due schedules. All nodes do it, and each tick is handled by one of them. */
export class RunSchedules implements Task {
  readonly name = 'run-schedules'
  /** Results of due ticks: the job was created, skipped as too late or overlapping, or refused. */
  readonly ticks = new Tally(['run', 'passed', 'refused'])
  readonly #deps: RunSchedulesDeps
  #period = MAX_PERIOD_MS

  constructor(deps: RunSchedulesDeps) {
    this.#deps = deps
  }

  /** Time until the next tick, as far as known. */
  get period(): number {
    return this.#period
  }

  /** Handles all due schedules, and determines when the next one is due. */
  async run(signal: AbortSignal): Promise<void> {
    this.#period = MAX_PERIOD_MS
    if (this.#deps.maintenance?.holdsSchedules()) return
    let backlog: Backlog | undefined
    for (;;) {
      const due = signal.aborted ? [] : await this.#deps.store.claim(AT_ONCE, LEASE_MS)
      if (due[0] === undefined) break
      backlog = extendBacklog(backlog, due[0].now)
      const grace = GRACE_MS + backlog.ms
      // The ticks are due again when their reservation expires.
      if (!(await this.#deps.gate.isOpen())) return
      await Promise.all(due.map((each) => this.#step(each, grace)))
    }
    const wait = (await this.#deps.store.untilDue()) ?? MAX_PERIOD_MS
    this.#period = Math.min(Math.max(wait, MIN_PERIOD_MS), MAX_PERIOD_MS)
  }

  async #step({ schedule: own, now }: DueSchedule, grace: number): Promise<void> {
    // A schedule makes up once for the ticks that it has missed in a maintenance, whatever its own rule is.
    const makesUp = own.nextAt !== null && this.#deps.maintenance?.covers(own.nextAt) === true
    const schedule = makesUp ? { ...own, missed: 'once' as const } : own
    const due = { schedule, now }
    try {
      const step = nextTick(schedule, now, makesUp ? 0 : grace)
      if (step.do === 'pass') {
        this.ticks.add('passed')
        await this.#deps.store.pass(schedule, step.next, MISSED)
      }
      if (step.do === 'run') await this.#runSchedule(due, step)
    } catch (error) {
      await this.#refused(due, error, grace)
    }
  }

  async #runSchedule(
    { schedule }: DueSchedule,
    step: TickStep & { readonly do: 'run' },
  ): Promise<void> {
    const { id, user, request } = schedule
    const { tick, next } = step
    const standing = await this.#deps.accounts.check(user)
    if (!standing.admitted) throw new AtelierError('ACCOUNT_REFUSED', standing.why)
    const { job, maxUnfinished } = await this.#deps.jobs.prepare(user, request, {
      schedule: id,
      tick,
    })
    const outcome = await this.#deps.placement.place(jobPlacementRequest(job), async (node) => {
      const made = await this.#deps.store.run(schedule, next, { ...job, node }, maxUnfinished)
      // Add the job to the cache while the placement still counts it, so that other jobs go to
      // other nodes.
      if (made.did === 'run') this.#deps.started(made.job)
      return made
    })
    await this.#made(schedule, step, outcome)
  }

  async #made(
    schedule: DueSchedule['schedule'],
    { tick, next }: TickStep & { readonly do: 'run' },
    outcome: TickOutcome,
  ): Promise<void> {
    // The previous run has read older results, and no later tick would make up for this one.
    if (outcome.did === 'overlap' && schedule.follows) {
      await this.#deps.store.postpone(schedule, LEASE_MS, HELD)
    } else if (outcome.did === 'overlap') {
      this.ticks.add('passed')
      await this.#deps.store.pass(schedule, next, OVERLAPPED)
    }
    if (outcome.did === 'exists') await this.#deps.store.pass(schedule, next, null)
    if (outcome.did !== 'run') return
    this.ticks.add('run')
    const reported = { schedule: schedule.id, tick, job: outcome.job.id, node: outcome.job.node }
    this.#deps.log.info(reported, 'a schedule started its job')
  }

  async #refused({ schedule }: DueSchedule, cause: unknown, grace: number): Promise<void> {
    const error = asAtelierError(cause)
    const { id } = schedule
    this.ticks.add('refused')
    this.#deps.log.warn({ err: error, schedule: id }, 'a schedule could not start its job')
    // The problem cannot be recorded; the schedule is due again when its reservation expires.
    if (error.code === 'DATABASE_UNAVAILABLE') return
    try {
      const now = await this.#deps.store.now()
      const step = afterRefusal(schedule, error.code, now, grace)
      const sentence = refusedSentence(error.message, step.do === 'again')
      if (step.do === 'again') await this.#deps.store.postpone(schedule, step.wait, sentence)
      else await this.#deps.store.pass(schedule, step.next, sentence)
    } catch (failure) {
      this.#deps.log.warn({ err: failure, schedule: id }, 'cannot record the problem of a schedule')
    }
  }
}
