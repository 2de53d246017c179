import { randomUUID } from 'node:crypto'
import { z } from 'zod'
import type { SweepTable } from '../../jobs/groups/sweep-values.ts'
import type { StopChoice } from '../../sessions/request-stop.ts'
import { ApiCalls } from './api-calls.ts'

export const sweepCounts = z.looseObject({
  waiting: z.int(),
  running: z.int(),
  lost: z.int(),
  succeeded: z.int(),
  failed: z.int(),
  stopped: z.int(),
})

// Loose objects, so that --json prints all fields of the API.
const sweepBody = z.looseObject({
  id: z.string(),
  name: z.string(),
  script: z.string().nullable(),
  command: z.string().nullable(),
  size: z.int(),
  counts: sweepCounts,
  createdAt: z.string(),
  endedAt: z.string().nullable(),
})

const sweepJob = z.looseObject({
  id: z.string(),
  values: z.record(z.string(), z.string()),
  attempt: z.int(),
  state: z.string(),
  desired: z.string(),
  reason: z.string().nullable(),
  exitCode: z.int().nullable(),
  startedAt: z.string().nullable(),
  endedAt: z.string().nullable(),
  peakMemoryBytes: z.number().nullable(),
})

const codeVersion = z.object({ jobs: z.array(z.string()), changes: z.array(z.string()) })

export type OwnSweep = z.infer<typeof sweepBody>

export type SweepJob = z.infer<typeof sweepJob>

export class OwnSweeps extends ApiCalls {
  /** Submits a sweep exactly once, even if the connection breaks. */
  async submit(request: object, table: SweepTable): Promise<OwnSweep> {
    return this.#post('/api/v1/sweeps', { request, ...table })
  }

  async get(id: string): Promise<OwnSweep> {
    return sweepBody.parse(await this.client.request('GET', pathOf(id)))
  }

  async jobs(id: string): Promise<readonly SweepJob[]> {
    const response = await this.client.request('GET', `${pathOf(id)}/jobs`)
    return z.object({ items: z.array(sweepJob) }).parse(response).items
  }

  /** Returns the versions of code that its jobs have run; none if the server cannot say. */
  async versions(id: string): Promise<readonly z.infer<typeof codeVersion>[]> {
    const response = await this.client.request('GET', `${pathOf(id)}/versions`).catch(() => ({}))
    return z.object({ items: z.array(codeVersion).default([]) }).parse(response).items
  }

  async stop(id: string, choice: StopChoice): Promise<OwnSweep> {
    return sweepBody.parse(await this.client.request('POST', `${pathOf(id)}/stop`, choice))
  }

  async runAgain(
    id: string,
    flags: { readonly failed: boolean; readonly sameImage: boolean },
    body?: object,
  ): Promise<OwnSweep> {
    return this.#post(
      `${pathOf(id)}/run-again?failed=${flags.failed}&sameImage=${flags.sameImage}`,
      body,
    )
  }

  async #post(path: string, body?: object): Promise<OwnSweep> {
    const headers = { 'idempotency-key': randomUUID() }
    return sweepBody.parse(await this.client.request('POST', path, body, headers))
  }
}

function pathOf(id: string): string {
  return `/api/v1/sweeps/${encodeURIComponent(id)}`
}
