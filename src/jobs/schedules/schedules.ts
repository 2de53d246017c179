import { setTimeout as delay } from 'node:timers/promises'
import { customAlphabet } from 'nanoid'
import type { Origin } from '../../audit/audit-event.ts'
import { AtelierError } from '../../errors.ts'
import { deriveId } from '../derived-id.ts'
import { kindOfFile } from '../requests/file-kinds.ts'
import {
  jobRequest,
  type PartialJobRequest,
  sendsNotebook,
  withReadersDefault,
} from '../requests/job-request.ts'
import type { Jobs, SubmittedJob } from '../jobs.ts'
import type { Limits } from '../../placement/limits.ts'
import type { Idempotency } from '../../sessions/session-store.ts'
import type { ScheduleChanges, ScheduleStore } from './schedule-store.ts'
import type { Schedule, ScheduleChoice } from './schedule.ts'
import { plainCron, type Timing } from './cron.ts'
import { FOLLOWING, requireLeader, requireNoFollower } from './following.ts'
import { changesEnvironment, type KeepEnvironment } from './kept-environment.ts'
import { type Move, withMovedPaths } from './moved-paths.ts'
import { revisionOf } from './revision.ts'
import { tickAfter, timingProblem } from './ticks.ts'
import { plainName } from '../requests/job-variables.ts'

const newId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12)
const ATTEMPTS = 30

/** A request for a new schedule. The default name is the name of what it runs. */
type ScheduleRequest = Omit<ScheduleChoice, 'request'> & { readonly request: PartialJobRequest }

/**
 * Changes of a schedule's job request. A null value removes an environment variable; omitted
 * variables stay.
 */
export type RequestEdit = Omit<PartialJobRequest, 'environment' | 'text' | 'after'> & {
  readonly environment?: Readonly<Record<string, string | null>> | undefined
}

/** Changes of a schedule. Omitted fields stay, also within `request`. */
type ScheduleEdit = {
  readonly [K in Exclude<keyof ScheduleRequest, 'request'>]?: ScheduleRequest[K] | undefined
} & { readonly request?: RequestEdit | undefined }

/** Default limit of schedules per user, because their list has only one page. */
const MAX_SCHEDULES = 100

interface SchedulesDeps {
  readonly store: ScheduleStore
  readonly jobs: Pick<Jobs, 'prepare' | 'requireRunnable' | 'submitJob'>
  readonly limits: Pick<Limits, 'of'>
  readonly keepEnvironment: KeepEnvironment
  /** Returns the minimum interval between runs in seconds; read each time. */
  readonly minInterval: () => number
  /** Throws BAD_REQUEST while a node has a release in which no schedule follows another. */
  readonly requireGroups: () => void
}

/** The operations of users on schedules. A task starts the jobs. */
export class Schedules {
  readonly #deps: SchedulesDeps

  constructor(deps: SchedulesDeps) {
    this.#deps = deps
  }

  /** Returns the schedules of one user or of all, oldest first. */
  async listSchedules(user?: string): Promise<readonly Schedule[]> {
    return this.#deps.store.list(user)
  }

  /** Returns the user's limit of schedules, and the minimum interval between runs in seconds. */
  async scheduleLimits(
    user: string,
  ): Promise<{ readonly most: number; readonly shortest: number }> {
    const most = (await this.#deps.limits.of(user)).schedules ?? MAX_SCHEDULES
    return { most, shortest: this.#deps.minInterval() }
  }

  /**
   * Returns the user's schedule with this id. Throws SCHEDULE_NOT_FOUND, also for other users'
   * schedules.
   */
  async getSchedule(user: string, id: string): Promise<Schedule> {
    const schedule = await this.findSchedule(id)
    if (schedule.user !== user) throw new AtelierError('SCHEDULE_NOT_FOUND')
    return schedule
  }

  /** Returns the schedule with this id, of any user. Throws SCHEDULE_NOT_FOUND. */
  async findSchedule(id: string): Promise<Schedule> {
    const schedule = await this.#deps.store.get(id)
    if (schedule === undefined) throw new AtelierError('SCHEDULE_NOT_FOUND')
    return schedule
  }

  /** Returns the id of the newest job of a schedule that succeeded. */
  async lastSuccessOf({ id }: Schedule): Promise<string | undefined> {
    return this.#deps.store.lastSuccess(id)
  }

  /**
   * Creates a schedule. If an earlier identical request had the key in `once`, returns that
   * request's schedule instead. Throws BAD_REQUEST for an invalid time or job request, the errors
   * of submitting such a job, and LIMIT_REACHED.
   */
  async createSchedule(
    user: string,
    wish: ScheduleRequest,
    once?: Idempotency,
    origin?: Origin,
  ): Promise<Schedule> {
    const id = once === undefined ? newId() : deriveId(user, once.key, once.fingerprint)
    const earlier = once && (await this.#deps.store.get(id))
    if (earlier !== undefined) return earlier
    const asked = jobRequest(withReadersDefault(wish.request))
    const { job } = await this.#deps.jobs.prepare(user, asked)
    await this.#deps.jobs.requireRunnable(job)
    const most = (await this.#deps.limits.of(user)).schedules ?? MAX_SCHEDULES
    const request = await this.#deps.keepEnvironment(user, asked, job)
    const first = await this.#firstTick({ ...wish, id, user })
    const nextAt = wish.enabled ? first : null
    const name = wish.name || request.name
    const timing = wish.follows ? FOLLOWING : { cron: plainCron(wish.cron) }
    return this.#deps.store.insert(
      { ...wish, ...timing, id, user, name, request, nextAt },
      most,
      origin,
    )
  }

  /**
   * Changes a schedule. After a new time or a resume, the next run is in the future. Throws like
   * `createSchedule`, and STATE_CHANGED if the schedule has another revision than `seen`.
   */
  async changeSchedule(
    user: string,
    id: string,
    edit: ScheduleEdit,
    origin?: Origin,
    seen?: string,
  ): Promise<Schedule> {
    const changesOf = (schedule: Schedule) => {
      if (seen === undefined || seen === revisionOf(schedule)) return this.#changes(schedule, edit)
      const message =
        'This schedule was changed after you opened it, so nothing was saved. Open it again and repeat your edit.'
      throw new AtelierError('STATE_CHANGED', message)
    }
    return this.#update(user, id, changesOf, origin)
  }

  /** Returns the user's schedules that name moved paths, and gives them the new ones unless this is a preview. */
  async followMoves(
    user: string,
    moves: readonly Move[],
    { preview, origin }: { readonly preview: boolean; readonly origin?: Origin | undefined },
  ): Promise<readonly Schedule[]> {
    const all = await this.listSchedules(user)
    const affected = all.filter(({ request }) => withMovedPaths(request, moves) !== undefined)
    if (preview) return affected
    const follow = async ({ request }: Schedule) => ({
      request: withMovedPaths(request, moves) ?? request,
    })
    return Promise.all(affected.map(({ id }) => this.#update(user, id, follow, origin)))
  }

  /** Removes a schedule; its jobs keep running. Throws SCHEDULE_NOT_FOUND, and STATE_CHANGED if another follows it. */
  async removeSchedule(user: string, id: string): Promise<void> {
    await this.getSchedule(user, id)
    requireNoFollower(id, await this.listSchedules(user))
    if (!(await this.#deps.store.remove(id))) throw new AtelierError('SCHEDULE_NOT_FOUND')
  }

  /**
   * Submits the job of a schedule now, even if the schedule is paused or a run is in progress.
   * Throws the errors of submitting a job.
   */
  async runSchedule(
    user: string,
    id: string,
    once?: Idempotency,
    origin?: Origin,
  ): Promise<SubmittedJob> {
    const { request } = await this.getSchedule(user, id)
    const submitted = await this.#deps.jobs.submitJob(user, request, once, {
      schedule: id,
      origin,
    })
    if (!submitted.replayed) await this.#deps.store.ran(id, submitted.job.id)
    return submitted
  }

  async #update(
    user: string,
    id: string,
    changesOf: (schedule: Schedule) => Promise<ScheduleChanges>,
    origin: Origin | undefined,
  ): Promise<Schedule> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const schedule = await this.getSchedule(user, id)
      const changes = await changesOf(schedule)
      const changed = await this.#deps.store.update(id, schedule.version, changes, origin)
      if (changed !== undefined) return changed
      await delay(Math.random() * 10 * attempt)
    }
    throw new AtelierError('VERSION_CONFLICT', 'The schedule keeps changing. Try again.')
  }

  async #changes(schedule: Schedule, edit: ScheduleEdit): Promise<ScheduleChanges> {
    const { request: wish, ...others } = edit
    const timing = others.cron
      ? { cron: plainCron(others.cron), ...(schedule.follows && { follows: null }) }
      : {}
    const follows = others.cron ? null : (others.follows ?? schedule.follows ?? null)
    const plain = { ...others, ...timing, ...(follows !== null && FOLLOWING) }
    const timed = { ...schedule, ...withoutUnset(plain) }
    const { cron, timeZone, enabled } = timed
    const isRetimed =
      cron !== schedule.cron ||
      timeZone !== schedule.timeZone ||
      enabled !== schedule.enabled ||
      follows !== (schedule.follows ?? null)
    const first = isRetimed ? await this.#firstTick(timed) : undefined
    const retimed = first === undefined ? {} : { nextAt: enabled ? first : null }
    if (wish === undefined) return { ...withoutUnset(plain), ...retimed }
    const environment = changed(schedule.request.environment, wish.environment)
    const edited = {
      ...schedule.request,
      ...ofAnotherFile(schedule.request, wish),
      ...wish,
      environment,
      notify: {
        ...schedule.request.notify,
        // The files go with the last reader.
        ...(wish.notify?.documentTo?.length === 0 && { files: [] }),
        ...wish.notify,
      },
      results: {
        ...schedule.request.results,
        // Only a notebook has this field, which may come from the default for readers.
        ...(isOtherKind(schedule.request, wish) && { html: null }),
        ...wish.results,
      },
    }
    const keepsChoice = sendsNotebook(schedule.request) && wish.results?.html === undefined
    const asked = jobRequest(keepsChoice ? edited : withReadersDefault(edited))
    const { job } = await this.#deps.jobs.prepare(schedule.user, asked)
    const request = changesEnvironment(schedule.request, asked)
      ? await this.#deps.keepEnvironment(schedule.user, asked, job)
      : asked
    return { ...withoutUnset(plain), ...retimed, request }
  }

  /** Checks the timing of a schedule, and returns its next time. Throws BAD_REQUEST. */
  async #firstTick(
    timing: Timing & Pick<Schedule, 'id' | 'user' | 'follows'>,
  ): Promise<Date | null> {
    if (timing.follows) {
      this.#deps.requireGroups()
      requireLeader(timing.id, timing.follows, await this.listSchedules(timing.user))
      return null
    }
    const now = await this.#deps.store.now()
    const problem = timingProblem(timing, this.#deps.minInterval(), now)
    if (problem !== undefined) throw new AtelierError('BAD_REQUEST', problem)
    return tickAfter(timing, now)
  }
}

function changed(
  environment: Readonly<Record<string, string>>,
  edit: RequestEdit['environment'] = {},
): Record<string, string> {
  const kept = Object.entries(environment).filter(([name]) => !Object.hasOwn(edit, plainName(name)))
  const entries = [...kept, ...Object.entries(edit)]
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== null))
}

/** Resets the fields that are derived from the script or command, if that changes. */
function ofAnotherFile(
  request: Schedule['request'],
  { script, command, kind }: RequestEdit,
): object {
  if (script === undefined && command === undefined) return {}
  const other = script == null ? { script: null } : { command: null }
  const isSame = script == null ? command === request.command : script === request.script
  const name = isSame ? request.name : ''
  return { ...other, name, kernel: null, ...(kind === undefined && { kind: undefined }) }
}

function isOtherKind(
  request: Schedule['request'],
  { script, command, kind }: RequestEdit,
): boolean {
  if (script == null && command == null && kind === undefined) return false
  return (kind ?? kindOfFile(script ?? '')) !== request.kind
}

function withoutUnset<T extends object>(edit: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(edit).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>
  }
}
