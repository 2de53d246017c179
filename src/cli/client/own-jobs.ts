import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { jobTask } from '../../launcher/job-array.ts'
import type { JobTask } from '../../launcher/service/job.ts'
import type { StopChoice } from '../../sessions/request-stop.ts'
import { CommandFailure } from '../failure.ts'
import { ApiCalls } from './api-calls.ts'
import type { Outage } from './outage.ts'
import { sweepCounts } from './own-sweeps.ts'

const POLL_MS = 300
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
  sweep: z
    .looseObject({
      id: z.string(),
      size: z.int(),
      values: z.record(z.string(), z.string()),
      counts: sweepCounts.optional(),
    })
    .optional(),
  after: z.array(z.string()).optional(),
  repeats: z.string().optional(),
  firstJob: z.string().optional(),
  retries: z.int().optional(),
  attempt: z.int().optional(),
  retryJob: z.string().optional(),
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

const recordBody = z.object({
  git: z.object({ commit: z.string(), hasChanges: z.boolean() }).optional(),
  packages: z
    .array(z.object({ language: z.string(), name: z.string(), version: z.string() }))
    .default([]),
  changes: z.array(z.string()).default([]),
})

export type OwnJob = z.infer<typeof jobBody>

interface WantedJobs {
  readonly outcome?: string
  readonly failed?: 'true'
  readonly user?: string
  /** Text in the name, script or id. */
  readonly q?: string
  readonly onePerSweep?: 'true'
  readonly limit: number
}

export class OwnJobs extends ApiCalls {
  /** Submits a job exactly once, even if the connection breaks. */
  async submit(body: object, textBase64?: string): Promise<OwnJob> {
    return this.#post('/api/v1/jobs', { ...body, textBase64 })
  }

  /** Submits a new job with the same request. With `sameImage`, it keeps the version of its image. */
  async runAgain(id: string, sameImage = false, body?: object): Promise<OwnJob> {
    const query = sameImage ? '?sameImage=true' : ''
    return this.#post(`/api/v1/jobs/${encodeURIComponent(id)}/run-again${query}`, body)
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

  /** Returns what a job has run; nothing if the server cannot say. */
  async record(id: string): Promise<z.infer<typeof recordBody>> {
    const path = `/api/v1/jobs/${encodeURIComponent(id)}/record`
    return recordBody.parse(await this.client.request('GET', path).catch(() => ({})))
  }

  /** Stops a job, which may take a moment to end. */
  async stop({ id }: Pick<OwnJob, 'id'>, choice: StopChoice): Promise<OwnJob> {
    const path = `/api/v1/jobs/${encodeURIComponent(id)}/stop`
    return jobBody.parse(await this.client.request('POST', path, choice))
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

  /** Waits until a job has ended or is lost, and returns it. */
  async ended(id: string, waiting: Waiting): Promise<OwnJob> {
    return pollUntil(
      () => this.get(id),
      ({ state }) => SETTLED.has(state),
      waiting,
    )
  }

  async #post(path: string, body?: object): Promise<OwnJob> {
    const headers = { 'idempotency-key': randomUUID() }
    return jobBody.parse(await this.client.request('POST', path, body, headers))
  }
}

export interface Waiting {
  readonly outage: Outage
  readonly signal: AbortSignal
}

/** Reads something until it `isDone`, and returns it. It also waits for a server that does not answer. */
export async function pollUntil<T>(
  read: () => Promise<T>,
  isDone: (value: T) => boolean,
  { outage, signal }: Waiting,
  intervalMs = POLL_MS,
): Promise<T> {
  for (;;) {
    const value = await read().catch((error: unknown) => {
      if (!isPassing(error)) throw error
      outage.failed(error)
      return undefined
    })
    if (value !== undefined) outage.over()
    if (value !== undefined && isDone(value)) return value
    await delay(intervalMs, undefined, { signal })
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
