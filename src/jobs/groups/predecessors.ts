import { AtelierError } from '../../errors.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { hasSucceeded } from '../job-outcome.ts'
import type { JobStore } from '../job-store.ts'
import type { RunningJobs } from '../running-jobs.ts'
import { isFinalJob, type WorkbenchJob } from '../workbench-job.ts'
import type { CurrentJob, GroupStore } from './group-store.ts'

/** How long a failure is not read again, in ms. A success is always read, because its job may have been repeated since. */
const FAILURE_KEPT_MS = 2000

interface PredecessorsDeps {
  readonly groups: Pick<GroupStore, 'currentJobs' | 'sweeps'>
  readonly store: Pick<JobStore, 'some'>
  readonly unfinished: Pick<RunningJobs, 'get' | 'lines' | 'submitted'>
}

/** The jobs and sweeps for which steps wait. The newest repetition of each decides. */
export class Predecessors {
  readonly #deps: PredecessorsDeps
  readonly #failures = new Map<string, string>()

  constructor(deps: PredecessorsDeps) {
    this.#deps = deps
  }

  /** Returns the ids that a step stores for these jobs and sweeps of its user. Throws BAD_REQUEST if one does not exist. */
  async resolve(user: string, ids: readonly string[]): Promise<readonly string[]> {
    const stored = await this.#findStoredIds(user, ids)
    const missing = ids.find((id) => !stored.has(id))
    if (missing === undefined) return [...new Set(stored.values())]
    throw new AtelierError('BAD_REQUEST', `after: you have no job or sweep with the id ${missing}.`)
  }

  /** Returns the predecessors of a job that have not left the history. */
  async remaining({ user, after = [] }: WorkbenchJob): Promise<readonly string[]> {
    return [...(await this.#findStoredIds(user, after)).values()]
  }

  /** Returns the newest repetition of a job, which may be that job. */
  async newest({ id, firstJob = id }: WorkbenchJob): Promise<CurrentJob | undefined> {
    return (await this.#deps.groups.currentJobs(firstJob))[0]
  }

  /** Returns why a job must wait for a predecessor; undefined if all have succeeded. A failure comes before a job that runs. */
  async findObstacle({ after = [] }: WorkbenchJob): Promise<string | undefined> {
    let waiting: string | undefined
    for (const id of after) {
      const obstacle = await this.#obstacleOf(id)
      if (obstacle?.hasFailed) return obstacle.sentence
      waiting ??= obstacle?.sentence
    }
    return waiting
  }

  async #obstacleOf(id: string): Promise<Obstacle | undefined> {
    const running = this.#findUnfinished(id)
    if (running !== undefined) return judgePredecessor(id, [running])
    const failure = this.#failures.get(id)
    if (failure !== undefined) return { sentence: failure, hasFailed: true }
    const obstacle = judgePredecessor(id, await this.#deps.groups.currentJobs(id))
    if (obstacle?.hasFailed) {
      this.#failures.set(id, obstacle.sentence)
      setTimeout(() => this.#failures.delete(id), FAILURE_KEPT_MS).unref()
    }
    return obstacle
  }

  #findUnfinished(id: string): WorkbenchJob | undefined {
    const { unfinished } = this.#deps
    const isPart = ({ sweep, firstJob }: WorkbenchJob) => sweep === id || firstJob === id
    const job =
      unfinished.get(id) ??
      unfinished.submitted().find(isPart) ??
      unfinished.lines().find(([first]) => isPart(first))?.[0]
    return job?.state === 'Lost' ? undefined : job
  }

  async #findStoredIds(user: string, ids: readonly string[]): Promise<ReadonlyMap<string, string>> {
    if (ids.length === 0) return new Map()
    const { store, groups } = this.#deps
    const [jobs, sweeps] = await Promise.all([store.some(ids), groups.sweeps(ids)])
    const own = [...jobs, ...sweeps].filter((work) => work.user === user)
    return new Map(own.map((work) => [work.id, ('firstJob' in work && work.firstJob) || work.id]))
  }
}

interface Obstacle {
  readonly sentence: string
  readonly hasFailed: boolean
}

type JudgedJob = Pick<CurrentJob, 'id' | 'name' | 'state' | 'exitCode'> & {
  readonly sweep?: string | null
  readonly sweepRow?: CurrentJob['sweepRow']
}

/** Returns what keeps the steps after the job or sweep `id` from starting, given its current jobs. */
export function judgePredecessor(id: string, jobs: readonly JudgedJob[]): Obstacle | undefined {
  const [first] = jobs
  const failure = (sentence: string) => ({ sentence, hasFailed: true })
  const isSweep = first?.sweep === id
  const gone = failure(`The job or sweep ${id} has left the history, so this job cannot start.`)
  if (first === undefined) return gone
  const what = `${isSweep ? 'the sweep' : 'the job'} ${first.name} (${isSweep ? id : first.id})`
  if (jobs.some(({ state }) => !isFinalJob(state) && state !== 'Lost'))
    return { sentence: `Waiting for ${what}.`, hasFailed: false }
  const failed = jobs.filter((job) => !hasSucceeded(job))
  if (failed.length === 0)
    return isSweep && jobs.length < (first.sweepRow?.size ?? 0) ? gone : undefined
  const which = isSweep ? `${formatCount(failed.length, 'job')} of ${what}` : what
  if (failed.every(({ state }) => state === 'Lost'))
    return failure(`Waiting for ${which}, whose server is lost.`)
  const command = `atelier job run-again ${isSweep ? `${id} --failed` : first.id}`
  return failure(
    `Waiting, because ${which} did not succeed. This job starts if a repetition does: ${command}`,
  )
}
