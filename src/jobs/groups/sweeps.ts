import { AtelierError } from '../../errors.ts'
import type { Placement } from '../../placement/placement.ts'
import type { Stopper } from '../../sessions/lost-sentences.ts'
import type { Idempotency } from '../../sessions/session-store.ts'
import { jobPlacementRequest } from '../held-job.ts'
import { hasSucceeded } from '../job-outcome.ts'
import type { JobStore, NewJob } from '../job-store.ts'
import { cancelChanges } from '../job-stops.ts'
import { type JobSource, type Jobs, newJobId, type RepeatChoice } from '../jobs.ts'
import type { AllowedCommands } from '../requests/allowed-commands.ts'
import { checkRequest } from '../requests/check-request.ts'
import { jobRequest, type PartialJobRequest } from '../requests/job-request.ts'
import type { RunningJobs } from '../running-jobs.ts'
import { isFinalJob, type SweepRow } from '../workbench-job.ts'
import { repeatId, repeatLinks } from './attempts.ts'
import type { CurrentJob, GroupStore, Sweep } from './group-store.ts'
import { checkTable, fillValues, type SweepTable } from './sweep-values.ts'

/** The most characters in the arguments and variables of all jobs of a sweep, which one statement inserts. */
const MAX_TOTAL_LENGTH = 16_000_000

/** What tells the jobs of a sweep apart. */
type Member = Pick<NewJob, 'id' | 'args' | 'environment' | 'sweepRow' | 'repeats' | 'firstJob'>

interface SweepsDeps {
  readonly groups: GroupStore
  readonly store: Pick<JobStore, 'some'>
  readonly jobs: Pick<Jobs, 'prepare' | 'repeatedRequest' | 'findReplay' | 'stopJob'>
  readonly unfinished: Pick<RunningJobs, 'apply'>
  readonly placement: Pick<Placement, 'place'>
  readonly commands: () => AllowedCommands
}

/** The operations of users on sweeps. */
export class Sweeps {
  readonly #deps: SweepsDeps

  constructor(deps: SweepsDeps) {
    this.#deps = deps
  }

  /** Submits one job for each row of the table, or none. Throws like `Jobs.submitJob`. */
  async submitSweep(
    user: string,
    { request, table }: { readonly request: PartialJobRequest; readonly table: SweepTable },
    once?: Idempotency,
    from: JobSource = {},
  ): Promise<Sweep> {
    const replayed = await this.#deps.jobs.findReplay(user, once)
    if (replayed !== undefined) return this.getSweep(user, replayed.sweep ?? '')
    const members = this.#membersOf(request, table)
    const id = newJobId()
    const isInserted = await this.#insert({ user, id, request, members }, once, from)
    return isInserted
      ? this.getSweep(user, id)
      : this.submitSweep(user, { request, table }, once, from)
  }

  /** Repeats the jobs of a sweep within it, or with `failed` those that have ended without success. Throws like `Jobs.runAgain`. */
  async runAgain(
    user: string,
    id: string,
    once: Idempotency | undefined,
    { failed, ...choice }: JobSource & RepeatChoice & { readonly failed: boolean },
  ): Promise<Sweep> {
    const { jobs, store } = this.#deps
    const sweep = await this.getSweep(user, id)
    if (await jobs.findReplay(user, once)) return sweep
    const earlier = await store.some(chooseRepeated(await this.currentJobs(sweep), failed))
    const [first] = earlier
    if (first === undefined) throw new AtelierError('SWEEP_NOT_FOUND')
    const members = earlier.map((job) => {
      const { args, environment } = job
      return { ...repeatLinks(job), id: repeatId(job), args, environment }
    })
    const request = await jobs.repeatedRequest(first, choice)
    if (await this.#insert({ user, id, request, members }, once, choice))
      return this.getSweep(user, id)
    throw new AtelierError('STATE_CHANGED', 'Another request has just repeated jobs of this sweep.')
  }

  /** Stops all jobs of a sweep that have not ended. */
  async stopSweep(
    sweep: Sweep,
    { force, by }: { readonly force: boolean; readonly by: Stopper },
  ): Promise<Sweep> {
    const { groups, unfinished, jobs } = this.#deps
    // The waiting jobs come first, because each stopped job makes room for one of them.
    unfinished.apply(await groups.updateWaiting(sweep.id, cancelChanges(force, by)))
    for (const { id, state } of await this.currentJobs(sweep))
      if (!isFinalJob(state)) await jobs.stopJob(sweep.user, id, { force, by })
    return this.getSweep(sweep.user, sweep.id)
  }

  /** Returns the user's sweep with this id. Throws SWEEP_NOT_FOUND, also for those of other users. */
  async getSweep(user: string, id: string): Promise<Sweep> {
    const [sweep] = await this.findSweeps([id])
    if (sweep?.user !== user) throw new AtelierError('SWEEP_NOT_FOUND')
    return sweep
  }

  /** Returns the sweeps with these ids, of any user. */
  async findSweeps(ids: readonly string[]): Promise<readonly Sweep[]> {
    return this.#deps.groups.sweeps(ids)
  }

  async currentJobs({ id }: Sweep): Promise<readonly CurrentJob[]> {
    return this.#deps.groups.currentJobs(id)
  }

  #membersOf(partial: PartialJobRequest, table: SweepTable): readonly Member[] {
    checkTable(table)
    const request = jobRequest(partial)
    if (request.webhook !== null || request.notify?.documentTo !== undefined) {
      const message =
        'sweep: it sends one mail to you, but no webhook and nothing to readers. Give these to a job that runs after it.'
      throw new AtelierError('BAD_REQUEST', message)
    }
    let length = 0
    return table.rows.map((row, index) => {
      const values: SweepRow['values'] = table.names.map((name, column) => [
        name,
        row[column] ?? '',
      ])
      const inputs = fillValues(request, values)
      checkRequest({ ...request, ...inputs }, this.#deps.commands())
      length += JSON.stringify(inputs).length
      if (length > MAX_TOTAL_LENGTH)
        throw new AtelierError(
          'BAD_REQUEST',
          'sweep: the arguments and variables of its jobs are too long. Put large data into a file.',
        )
      return { ...inputs, id: newJobId(), sweepRow: { index, size: table.rows.length, values } }
    })
  }

  /** Reads the file and checks the environment only once. Returns false if another request was faster. */
  async #insert(
    sweep: Pick<Sweep, 'user' | 'id'> & {
      readonly request: PartialJobRequest
      readonly members: readonly Member[]
    },
    once: Idempotency | undefined,
    from: JobSource,
  ): Promise<boolean> {
    const { jobs, groups, placement, unfinished } = this.#deps
    const [first, ...others] = sweep.members
    if (first === undefined) return true
    const request = { ...sweep.request, args: first.args, environment: first.environment }
    const source = {
      ...from,
      links: { sweep: sweep.id, ...(first.repeats && { repeats: first.repeats }) },
    }
    const { job, maxUnfinished } = await jobs.prepare(sweep.user, request, source, 'user')
    return placement.place(jobPlacementRequest(job), async (node) => {
      const placed = (member: Member) => ({ ...job, ...member, node })
      const rows = await groups.insertAll(
        [placed(first), ...others.map(placed)],
        maxUnfinished,
        once,
      )
      unfinished.apply(rows ?? [])
      return rows !== undefined
    })
  }
}

/** Returns the ids of the jobs to repeat. A Lost job may still run, so it is never among them. Throws STATE_CHANGED. */
function chooseRepeated(jobs: readonly CurrentJob[], onlyFailed: boolean): readonly string[] {
  const ended = jobs.filter(({ state }) => isFinalJob(state))
  if (!onlyFailed && ended.length < jobs.length)
    throw new AtelierError(
      'STATE_CHANGED',
      'This sweep has not ended. Stop it first, or repeat only its failed jobs.',
    )
  const chosen = ended.filter((job) => !onlyFailed || !hasSucceeded(job))
  if (chosen.length > 0) return chosen.map(({ id }) => id)
  throw new AtelierError('STATE_CHANGED', 'No job of this sweep has ended without success.')
}
