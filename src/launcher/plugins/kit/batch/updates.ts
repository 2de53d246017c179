import { isDeepStrictEqual } from 'node:util'
import { errorMessage } from '../../../../errors.ts'
import { isFinalStatus } from '../../../service/job.ts'
import type { ListedJob } from '../batch-system.ts'
import { CANCELED } from './folder-state.ts'
import { withNotices } from './notices.ts'
import type { BatchDeps } from './deps.ts'
import { toBatchJob, type BatchRecord, isArray, isSameJob, LOST } from './record.ts'
import { verdictOfRuns } from './runs.ts'
import type { JobSubmission } from './submission.ts'
import {
  type Findings,
  type JobState,
  needsFolder,
  type Verdict,
  decideVerdict,
} from './verdict.ts'

/** A scheduler estimates the start of a job anew all the time. Smaller differences are not reported, in ms. */
const NOTABLE = 60_000

/** Returns the entries of a job in a list: at most one, or one for each task of an array. */
type Lookup = (job: BatchRecord) => readonly ListedJob[]

/** Applies what the batch system says to the records. A request that fails proves nothing, so it changes no job. */
export class JobUpdates {
  readonly #deps: BatchDeps & { readonly submission: JobSubmission }
  /** Since when the verdict on a job has been waiting for a second look. */
  readonly #suspected = new Map<string, number>()
  /** The jobs whose folder must be read even if the batch system says that they wait or run. */
  readonly #doubted = new Set<string>()
  #vanished: ReadonlySet<string> = new Set()
  #isReachable = true

  constructor(deps: BatchDeps & { readonly submission: JobSubmission }) {
    this.#deps = deps
  }

  /** Reads the folder of a job at the next look, or the folders of all jobs. */
  doubt(id?: string): void {
    for (const job of this.#active()) if ((id ?? job.id) === job.id) this.#doubted.add(job.id)
  }

  /** Returns whether the batch system did not list a job at the last look. */
  hasVanished(id: string): boolean {
    return this.#vanished.has(id)
  }

  /** Updates all jobs. Resolves with how long the batch system took, in ms, or with undefined if it did not answer. */
  async look(): Promise<number | undefined> {
    const { system, submission } = this.#deps
    const active = this.#active().filter(({ id }) => !submission.isSending(id))
    const confirmed = active.filter(({ batchId }) => batchId !== null)
    const unconfirmed = active.filter(({ batchId }) => batchId === null)
    const begin = performance.now()
    let queue: Lookup
    try {
      queue = await lookup(confirmed, (jobs) => system.list(jobs))
    } catch (error) {
      return this.#noteSilence(error)
    }
    const answerMs = performance.now() - begin
    this.#noteResponse()
    const vanished = confirmed.filter((job) => queue(job).length === 0)
    this.#vanished = new Set(vanished.map(({ id }) => id))
    const accounting = await lookup(vanished, async (jobs) => (await system.results?.(jobs)) ?? [])
      // The folders of the jobs may be enough.
      .catch(() => undefined)
    await Promise.all(confirmed.map((job) => this.#update(job, queue, accounting)))
    const searches = await Promise.allSettled(unconfirmed.map((job) => submission.confirm(job)))
    return searches.some(({ status }) => status === 'rejected') ? undefined : answerMs
  }

  /** Changes the state of a job, unless it has ended. */
  async apply(id: string, state: JobState): Promise<void> {
    const { jobs, folders } = this.#deps
    const job = jobs.get(id)
    if (job === undefined || isFinalStatus(job.status)) return
    const wasPending = job.status === 'Pending'
    if (state.status === 'Pending' && !wasPending) return
    const hasEnded = isFinalStatus(state.status)
    const change = withNotices(job, changeOf(job, state), this.#deps.system.name)
    // A short job may have ended since the last look, but the Launcher expects each state.
    if (wasPending && hasEnded && state.host && state.status !== 'Canceled') {
      jobs.change(id, {
        ...change,
        status: 'Running',
        statusMessage: '',
        statusCode: null,
        exitCode: null,
      })
    }
    if (isNews(job, change)) jobs.change(id, change, hasEnded ? state.endsAt : undefined)
    // The next task is likely to begin.
    if (!hasEnded && hasNewTasks(job, change)) this.#deps.poller.expectChange(id)
    if (!hasEnded) return
    this.#doubted.delete(id)
    this.#suspected.delete(id)
    if (state.status !== 'Finished' || job.runs) await folders.discardSecrets(job)
  }

  #active(): BatchRecord[] {
    return this.#deps.jobs.list().filter(({ status }) => !isFinalStatus(status))
  }

  async #update(job: BatchRecord, queue: Lookup, accounting: Lookup | undefined): Promise<void> {
    const { system, jobs, folders, submission } = this.#deps
    // The id of an array is also that of its last task, whose result is not the array's.
    const [result] = (isArray(job) ? undefined : accounting?.(job)) ?? []
    const hasResult = result?.status !== undefined && isFinalStatus(result.status)
    const all = hasResult ? [result] : queue(job)
    const [listed] = all
    const isDoubted = this.#doubted.has(job.id) || this.#suspected.has(job.id)
    const folder =
      isDoubted || job.runs || needsFolder(job, listed) ? await folders.inspect(job) : undefined
    if (folder !== undefined) this.#doubted.delete(job.id)
    const now = jobs.get(job.id)
    // These findings say nothing about a job that was submitted again meanwhile.
    if (now?.attempt !== job.attempt || now.batchId !== job.batchId) return
    if (submission.isSending(job.id)) return
    // The folder of a canceled job is removed by this name.
    if (folder?.attempt === CANCELED) jobs.change(job.id, { attempt: CANCELED })
    const isAccountingLate = accounting === undefined || result !== undefined
    const findings = { listed, folder, isAccountingLate }
    const { runs } = now
    const verdict = runs
      ? verdictOfRuns({ ...now, runs }, { ...findings, listed: all }, system)
      : decideVerdict(now, findings, system)
    await this.#act(now, verdict, findings)
  }

  async #act(job: BatchRecord, verdict: Verdict, { listed }: Findings): Promise<void> {
    const { system, jobs, poller, submission, log } = this.#deps
    const { id } = job
    if ('after' in verdict && !this.#isConfirmed(id, verdict.after)) return
    this.#suspected.delete(id)
    if ('state' in verdict) return this.apply(id, verdict.state)
    if (verdict.do === 'follow') {
      jobs.change(id, { batchId: verdict.batchId, attempt: verdict.attempt, isOwn: false })
      poller.expectChange(id)
      if (listed?.status !== 'Pending' || listed.id === verdict.batchId) return
      // This copy has no permit, so it would only wait and end.
      await system.control(toBatchJob(job), 'cancel').catch(() => undefined)
    }
    if (verdict.do !== 'resubmit') return
    // The submission must not delay the next look.
    void submission
      .resubmit(job, verdict.attempt)
      .then(async (message) => {
        if (message !== undefined) await this.apply(id, { status: 'Failed', message })
      })
      .catch((error: unknown) => log.warn({ err: error, job: id }, 'Cannot submit a job again'))
  }

  #isConfirmed(id: string, after: number): boolean {
    const since = this.#suspected.get(id)
    if (since !== undefined) return performance.now() - since >= after
    this.#suspected.set(id, performance.now())
    this.#deps.poller.expectChange(id)
    return false
  }

  #noteSilence(error: unknown): undefined {
    const { system, log } = this.#deps
    if (this.#isReachable)
      log.warn({ reason: errorMessage(error) }, `${system.name} does not answer`)
    this.#isReachable = false
  }

  #noteResponse(): void {
    if (this.#isReachable) return
    this.#isReachable = true
    this.#deps.log.info({}, `${this.#deps.system.name} answers again`)
    this.doubt()
  }
}

/** Asks about those jobs that have an id, if there are any. */
async function lookup(
  jobs: readonly BatchRecord[],
  ask: BatchDeps['system']['list'],
): Promise<Lookup> {
  const known = jobs.filter(({ batchId }) => batchId !== LOST).map(toBatchJob)
  const listed = known.length === 0 ? [] : await ask(known)
  const byId = new Map(listed.map(({ id }) => [id, [] as ListedJob[]]))
  for (const each of listed) byId.get(each.id)?.push(each)
  return (job) => {
    const found = byId.get(job.batchId ?? LOST) ?? []
    return (isArray(job) ? found : found.slice(-1)).filter((each) => isSameJob(each, job))
  }
}

export function changeOf(
  { host, grantedSeconds }: Pick<BatchRecord, 'host' | 'grantedSeconds'>,
  state: JobState,
) {
  const { status, message = '', statusCode = null, exitCode = null, startsAt, endsAt } = state
  const isPending = status === 'Pending'
  return {
    status,
    statusMessage: message,
    statusCode,
    exitCode,
    ...(state.tasks && { tasks: state.tasks }),
    ...(state.cpuSeconds !== undefined && { cpuSeconds: state.cpuSeconds }),
    ...(state.peakMemoryBytes !== undefined && { peakMemoryBytes: state.peakMemoryBytes }),
    host: state.host || host,
    grantedSeconds: grantedSeconds ?? state.timeLimitSeconds ?? null,
    waitsFor: isPending && message !== '' ? message : null,
    expectedStart: isPending ? isoTime(startsAt) : null,
    endsAt: isPending || isFinalStatus(status) ? null : isoTime(endsAt),
  }
}

function isoTime(time = Number.NaN): string | null {
  return Number.isNaN(time) ? null : new Date(time).toISOString()
}

function isNews(job: BatchRecord, change: ReturnType<typeof changeOf>): boolean {
  return (
    job.status !== change.status ||
    job.statusMessage !== change.statusMessage ||
    job.statusCode !== change.statusCode ||
    job.host !== change.host ||
    hasNewTasks(job, change) ||
    !isNear(job.expectedStart, change.expectedStart) ||
    !isNear(job.endsAt, change.endsAt)
  )
}

function hasNewTasks(job: BatchRecord, { tasks }: Pick<JobState, 'tasks'>): boolean {
  return tasks !== undefined && !isDeepStrictEqual(job.tasks, tasks)
}

function isNear(one: string | null, other: string | null): boolean {
  if (one === null || other === null) return one === other
  return Math.abs(Date.parse(one) - Date.parse(other)) < NOTABLE
}
