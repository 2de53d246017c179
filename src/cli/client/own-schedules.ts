import { randomUUID } from 'node:crypto'
import { z } from 'zod'
import { ownCommand } from '../../system/own-command.ts'
import { CommandFailure } from '../failure.ts'
import { ApiCalls } from './api-calls.ts'
import { ambiguity, findNamed } from './find-named.ts'
import { RUN_OUTCOMES } from '../../jobs/schedules/last-runs.ts'

// A loose object, so that --json prints all fields of the API.
const scheduleBody = z.looseObject({
  id: z.string(),
  name: z.string(),
  cron: z.string(),
  follows: z.string().nullish(),
  timeZone: z.string(),
  enabled: z.boolean(),
  nextAt: z.string().nullable(),
  lastAt: z.string().nullable(),
  lastJob: z.string().nullable(),
  lastProblem: z.string().nullable(),
  lastRuns: z
    .array(
      z.looseObject({
        at: z.string(),
        job: z.string().nullable(),
        outcome: z.enum(RUN_OUTCOMES),
        problem: z.string().nullable(),
      }),
    )
    .optional(),
  missed: z.string(),
  overlap: z.string(),
  request: z.looseObject({
    script: z.string().nullable(),
    command: z.string().nullable(),
    python: z.string().nullish(),
    retries: z.int().optional(),
    notify: z
      .looseObject({
        documentTo: z.array(z.string()).optional(),
        files: z.array(z.string()).optional(),
      })
      .optional(),
    results: z
      .looseObject({ folder: z.string(), html: z.string(), keep: z.number() })
      .partial()
      .optional(),
  }),
  pythonEnvironment: z.string().optional(),
})
const jobBody = z.looseObject({
  id: z.string(),
  state: z.string(),
  warnings: z.array(z.string()).optional(),
})
const secretBody = z.object({ secret: z.string() })

export type OwnSchedule = z.infer<typeof scheduleBody>

/** Calls the API for the schedules and the webhook secret of one user. */
export class OwnSchedules extends ApiCalls {
  /** Returns all schedules, oldest first. */
  async list(): Promise<readonly OwnSchedule[]> {
    const answer = await this.client.request('GET', '/api/v1/schedules')
    return z.object({ items: z.array(scheduleBody) }).parse(answer).items
  }

  /** Returns the ids of the schedules whose file is missing. It names none if the files cannot be checked. */
  async withoutFile(): Promise<readonly string[]> {
    const named = z.object({ items: z.array(z.object({ id: z.string() })).default([]) })
    const answer = await this.client
      .request('GET', '/api/v1/schedule-paths/missing')
      .catch(() => ({}))
    return named.parse(answer).items.map(({ id }) => id)
  }

  /** Returns when the user's schedules stop without a new sign-in at the identity provider; null if they do not. */
  async accessEnd(): Promise<string | null> {
    const me = z.object({ accessEndsAt: z.string().nullable().default(null) })
    // A token need not have the scope to read this.
    const answer = await this.client.request('GET', '/api/v1/me').catch(() => ({}))
    return me.parse(answer).accessEndsAt
  }

  /** Returns the schedule that `findNamed` finds. Throws a CommandFailure if there is none, or several. */
  async find(idOrName: string): Promise<OwnSchedule> {
    const found = findNamed(await this.list(), idOrName)
    const [schedule] = found
    if (schedule !== undefined && found.length === 1) return schedule
    if (schedule === undefined) {
      throw new CommandFailure(
        'SCHEDULE_NOT_FOUND',
        `There is no schedule ${idOrName}. To see your schedules, run: ${ownCommand('schedule list')}`,
      )
    }
    throw ambiguity('schedule', idOrName, {
      matches: found,
      describe: ({ cron, request }) => `${cron}  ${request.script ?? request.command ?? ''}`,
    })
  }

  /** Returns the warnings of a schedule's last run; none if that job was removed. */
  async lastWarnings({ lastJob }: OwnSchedule): Promise<readonly string[]> {
    if (lastJob === null) return []
    try {
      return (
        jobBody.parse(await this.client.request('GET', `/api/v1/jobs/${lastJob}`)).warnings ?? []
      )
    } catch (error) {
      if (error instanceof CommandFailure && error.code === 'JOB_NOT_FOUND') return []
      throw error
    }
  }

  async create(body: object): Promise<OwnSchedule> {
    const headers = { 'idempotency-key': randomUUID() }
    const answer = await this.client.request('POST', '/api/v1/schedules', body, headers)
    return scheduleBody.parse(answer)
  }

  async change({ id }: OwnSchedule, body: object): Promise<OwnSchedule> {
    return scheduleBody.parse(await this.client.request('PATCH', `/api/v1/schedules/${id}`, body))
  }

  async remove({ id }: OwnSchedule): Promise<void> {
    await this.client.request('DELETE', `/api/v1/schedules/${id}`)
  }

  /** Submits the job of a schedule now. */
  async run({ id }: OwnSchedule): Promise<z.infer<typeof jobBody>> {
    const headers = { 'idempotency-key': randomUUID() }
    const path = `/api/v1/schedules/${id}/run`
    return jobBody.parse(await this.client.request('POST', path, undefined, headers))
  }

  /** Returns the secret that signs webhooks, after replacing it if `replace` is true. */
  async webhookSecret(replace: boolean): Promise<string> {
    const method = replace ? 'POST' : 'GET'
    return secretBody.parse(await this.client.request(method, '/api/v1/webhook-secret')).secret
  }
}
