import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { jobOutcome } from '../../jobs/job-outcome.ts'
import { jobTask } from '../../launcher/job-array.ts'
import type { JobTask } from '../../launcher/service/job.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { ownCommand } from '../../system/own-command.ts'
import { CommandFailure } from '../failure.ts'
import { ApiCalls } from './api-calls.ts'
import { ambiguity, findNamed } from './find-named.ts'
import type { Outage } from './outage.ts'

const POLL_MS = 300
/** How many jobs that contain a text are searched for a name or the beginning of an id. */
const MAX_SEARCHED = 1000
/** The states that are final for a waiting command. A lost job may return, but no one knows when. */
export const SETTLED = new Set(['Finished', 'Failed', 'Killed', 'Canceled', 'Lost'])

const text = z.string().nullable()
const number = z.number().nullable()

/** The announced maintenance that ends a session or job. */
export const maintenanceBody = z
  .looseObject({ at: z.string(), reason: text, keeps: z.string().optional() })
  .optional()

// A loose object, so that --json prints all fields of the API.
const jobBody = z.looseObject({
  id: z.string(),
  user: z.string(),
  name: z.string(),
  script: text,
  command: text,
  args: z.array(z.string()),
  environmentNames: z.array(z.string()),
  workingDirectory: text,
  python: text,
  r: text,
  cluster: text,
  profile: text,
  node: z.string(),
  host: text,
  waitsFor: text.optional(),
  expectedStart: text.optional(),
  endsAt: text.optional(),
  maintenance: maintenanceBody,
  clusterJobId: z.string().optional(),
  kernel: z.string().optional(),
  options: z.looseObject({ image: text.optional() }).nullish(),
  imageDigest: z.string().optional(),
  warnings: z.array(z.string()).optional(),
  taskCount: z.int().optional(),
  directives: z
    .array(z.looseObject({ line: z.int(), text: z.string(), effect: z.string(), reason: text }))
    .optional(),
  session: text,
  schedule: text,
  state: z.string(),
  desired: z.string().optional(),
  reason: text,
  exitCode: number,
  createdAt: z.string(),
  startedAt: text,
  endedAt: text,
  cpuSeconds: number,
  peakMemoryBytes: number,
  isPeakExact: z.boolean().optional(),
  outputBytes: number,
})

const pageBody = z.object({ items: z.array(jobBody), next: text })

const tasksBody = z.object({ items: z.array(jobTask) })

export type OwnJob = z.infer<typeof jobBody>

interface WantedJobs {
  readonly outcome?: string
  readonly failed?: 'true'
  readonly user?: string
  /** Text in the name, script or id. */
  readonly q?: string
  readonly limit: number
}

export class OwnJobs extends ApiCalls {
  /** Submits a job exactly once, even if the connection breaks. */
  async submit(body: object, textBase64?: string): Promise<OwnJob> {
    return this.#post('/api/v1/jobs', { ...body, textBase64 })
  }

  /** Submits a new job with the same request. With `sameImage`, it keeps the version of its image. */
  async runAgain(id: string, sameImage = false): Promise<OwnJob> {
    const query = sameImage ? '?sameImage=true' : ''
    return this.#post(`/api/v1/jobs/${encodeURIComponent(id)}/run-again${query}`)
  }

  /** Returns jobs, newest first, and whether there are more than the limit. */
  async list({
    limit,
    ...wanted
  }: WantedJobs): Promise<{ readonly items: readonly OwnJob[]; readonly hasMore: boolean }> {
    const jobs: OwnJob[] = []
    let cursor: string | null = ''
    while (cursor !== null && jobs.length < limit) {
      const page = String(Math.min(200, limit - jobs.length))
      const query: URLSearchParams = new URLSearchParams({
        ...wanted,
        limit: page,
        ...(cursor && { cursor }),
      })
      const answer = await this.client.request('GET', `/api/v1/jobs?${query.toString()}`)
      const { items, next }: z.infer<typeof pageBody> = pageBody.parse(answer)
      jobs.push(...items)
      cursor = next
    }
    return { items: jobs, hasMore: cursor !== null }
  }

  async get(id: string): Promise<OwnJob> {
    return jobBody.parse(await this.client.request('GET', `/api/v1/jobs/${encodeURIComponent(id)}`))
  }

  /**
   * Calls `action` with the id of the job that a user means by an id, a name or the beginning of an id. It tries the text as
   * an id first, because that needs no right to list jobs, and also finds those of other users.
   */
  async withId<T>(text: string, action: (id: string) => Promise<T>): Promise<T> {
    if (text === '') throw new CommandFailure('JOB_NOT_FOUND', 'The id of the job is empty.')
    try {
      return await action(text)
    } catch (error) {
      if (!(error instanceof CommandFailure) || error.code !== 'JOB_NOT_FOUND') throw error
      const { id } = await this.#search(text)
      if (id === text) throw error
      return action(id)
    }
  }

  /** Like `withId`, for one job after the other. It finds all of several jobs first, so that a mistyped one changes nothing. */
  async withEach(texts: readonly string[], action: (id: string) => Promise<void>): Promise<void> {
    const [only] = texts
    if (only !== undefined && texts.length === 1) return this.withId(only, action)
    const ids = new Set<string>()
    for (const text of texts) ids.add((await this.find(text)).id)
    for (const id of ids) await action(id)
  }

  /** Returns the job that a user means; see `withId`. */
  async find(text: string): Promise<OwnJob> {
    return this.withId(text, (id) => this.get(id))
  }

  /** Stops a job, which may take a moment to end. */
  async stop({ id }: Pick<OwnJob, 'id'>, force: boolean): Promise<OwnJob> {
    const path = `/api/v1/jobs/${encodeURIComponent(id)}/stop`
    return jobBody.parse(await this.client.request('POST', path, { force }))
  }

  async tasks(id: string): Promise<readonly JobTask[]> {
    const path = `/api/v1/jobs/${encodeURIComponent(id)}/tasks`
    return tasksBody.parse(await this.client.request('GET', path)).items
  }

  /** Stops one task of an array, which may take a moment to end. */
  async stopTask(id: string, index: string): Promise<void> {
    const task = `${encodeURIComponent(id)}/tasks/${encodeURIComponent(index)}`
    await this.client.request('POST', `/api/v1/jobs/${task}/stop`)
  }

  /** Waits until a job has ended or is lost, and returns it. It also waits for a server that does not answer. */
  async ended(
    id: string,
    { outage, signal }: { readonly outage: Outage; readonly signal: AbortSignal },
  ): Promise<OwnJob> {
    for (;;) {
      const job = await this.get(id).catch((error: unknown) => {
        if (!isPassing(error)) throw error
        outage.failed(error)
        return undefined
      })
      if (job !== undefined) outage.over()
      if (job !== undefined && SETTLED.has(job.state)) return job
      await delay(POLL_MS, undefined, { signal })
    }
  }

  async #search(text: string): Promise<OwnJob> {
    const { items: candidates, hasMore } = await this.list({ q: text, limit: MAX_SEARCHED })
    const matches = findNamed(candidates, text)
    if (matches.length > 1) {
      throw ambiguity('job', text, {
        matches,
        describe: (job) => `${formatTime(job.createdAt)}  ${jobOutcome(job)}`,
      })
    }
    const hint = `To see your jobs, run: ${ownCommand('job list')}`
    if (hasMore) {
      throw new CommandFailure(
        'JOB_AMBIGUOUS',
        `Too many jobs contain ${text}, so use an id. ${hint}`,
      )
    }
    const [job] = matches
    if (job === undefined)
      throw new CommandFailure('JOB_NOT_FOUND', `There is no job ${text}. ${hint}`)
    return job
  }

  async #post(path: string, body?: object): Promise<OwnJob> {
    const headers = { 'idempotency-key': randomUUID() }
    return jobBody.parse(await this.client.request('POST', path, body, headers))
  }
}

/** Returns whether this failure is temporary, such as during the restart of a node. */
export function isPassing(error: unknown): error is CommandFailure {
  return error instanceof CommandFailure && PASSING.has(error.code)
}

const PASSING: ReadonlySet<string> = new Set([
  'NOT_RUNNING',
  // A load balancer without nodes responds like this.
  'NOT_ATELIER',
  'NODE_UNREACHABLE',
  'NODE_STOPPING',
  'DATABASE_UNAVAILABLE',
  'SESSION_MOVED',
  'TOO_MANY_REQUESTS',
])
