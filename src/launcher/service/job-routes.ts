import { pipeline } from 'node:stream/promises'
import type { Router } from '@koa/router'
import type { Context } from 'koa'
import { z } from 'zod'
import { AtelierError, parseInput } from '../../errors.ts'
import type { Log } from '../../log.ts'
import { tryOr } from '../../system/fallbacks.ts'
import { UNAVAILABLE_HEADER, USER_HEADER } from './api-schemas.ts'
import {
  JOB_OPERATIONS,
  JOB_STATUSES,
  type JobQuery,
  type JobSpec,
  onlyFields,
  type User,
} from './job.ts'
import { time } from './job-schemas.ts'
import type { LauncherJobs } from './launcher-jobs.ts'
import { type LiveStream, toLines } from './live-stream.ts'

const resourceLimit = z.object({ type: z.string().min(1), value: z.string().min(1) })
const objects = z.array(z.looseObject({})).optional()

/** The body of a submission. It must have `exe`, `command` or `container`, but not both `exe` and `command`. */
const jobSpec = z
  .object({
    user: z.string().min(1),
    cluster: z.string().min(1).optional(),
    name: z.string(),
    exe: z.string().default(''),
    command: z.string().default(''),
    args: z.array(z.string()).default([]),
    environment: z.record(z.string(), z.string()).default({}),
    workingDirectory: z.string().default(''),
    tags: z.array(z.string()).default([]),
    group: z.string().optional(),
    queues: z.array(z.string()).optional(),
    stdin: z.string().optional(),
    stdoutFile: z.string().optional(),
    stderrFile: z.string().optional(),
    container: z.looseObject({}).optional(),
    initContainers: objects,
    placementConstraints: objects,
    exposedPorts: objects,
    mounts: objects,
    config: objects,
    metadata: z.record(z.string(), z.json()).optional(),
    resourceProfile: z.string().default(''),
    resourceLimits: z.array(resourceLimit).default([]),
  })
  .refine(({ exe, command }) => exe === '' || command === '', 'has both a command and an exe')
  .refine(
    ({ exe, command, container }) => exe !== '' || command !== '' || container !== undefined,
    'has neither a command nor an exe nor a container',
  ) satisfies z.ZodType<JobSpec>

/** The header `Idempotency-Key` of a submission, which becomes part of a tag. */
const idempotencyKey = z.string().regex(/^[\x21-\x7e]{1,200}$/)

const controlBody = z.object({ operation: z.enum(JOB_OPERATIONS) })

const taskBody = z.object({ task: z.int().min(0) })

const tailQuery = z.object({ bytes: z.coerce.number().int().min(1).max(1_048_576) })

const several = z.union([z.string(), z.array(z.string())]).optional()

/** The query of a list. Jobs must have every `tag` and one of the `status` values. `fields` is separated by commas. */
const jobsQuery = z
  .object({
    tag: several,
    status: z.union([z.enum(JOB_STATUSES), z.array(z.enum(JOB_STATUSES))]).optional(),
    startTime: time.optional(),
    endTime: time.optional(),
    fields: z.string().optional(),
    user: z.string().optional(),
    cluster: z.string().optional(),
  })
  .transform(({ tag, status, fields, ...rest }): JobQuery => ({
    ...rest,
    tags: [tag ?? []].flat(),
    statuses: [status ?? []].flat(),
    fields: fields?.split(',').filter((field) => field !== '') ?? [],
  }))

/** Routes to submit, list, view and control jobs. */
export function jobRoutes({ router, jobs }: RouteDeps): void {
  router.get('/jobs', async (ctx) => {
    const query = parseInput(jobsQuery, ctx.query)
    const found = await jobs.list(userOf(ctx), query)
    if (found.unavailable.length > 0) ctx.set(UNAVAILABLE_HEADER, found.unavailable.join(','))
    ctx.body = found.jobs.map((job) => onlyFields(job, query.fields))
  })
  router.post('/jobs', async (ctx) => {
    const key = parseInput(idempotencyKey, ctx.get('Idempotency-Key'))
    ctx.body = await jobs.submit(userOf(ctx), parseInput(jobSpec, ctx.request.body), key)
  })
  router.get('/jobs/:id', async (ctx) => {
    const at = jobs.at(ctx.params['id'] ?? '')
    ctx.body = await at.jobs.get(userOf(ctx), at.id)
  })
  router.post('/jobs/:id/control', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    const { operation } = parseInput(controlBody, ctx.request.body)
    await verbs.control(userOf(ctx), id, operation)
    ctx.status = 204
  })
  // A route of its own, because an older Launcher would ignore the task and stop the whole job.
  router.post('/jobs/:id/stop-task', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    await verbs.control(userOf(ctx), id, 'stop', parseInput(taskBody, ctx.request.body).task)
    ctx.status = 204
  })
  router.get('/jobs/:id/network', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    ctx.body = await verbs.network(userOf(ctx), id)
  })
  router.get('/jobs/:id/ports', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    ctx.body = await verbs.ports(userOf(ctx), id)
  })
  router.post('/jobs/:id/discard-output', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    await verbs.discardOutput(userOf(ctx), id)
    ctx.status = 204
  })
  router.get('/jobs/:id/tail', async (ctx) => {
    const { verbs, id } = jobs.at(ctx.params['id'] ?? '')
    const { bytes } = parseInput(tailQuery, ctx.query)
    ctx.type = 'text/plain; charset=utf-8'
    ctx.body = await verbs.tail(userOf(ctx), id, bytes)
  })
}

export interface RouteDeps {
  readonly router: Router
  readonly jobs: LauncherJobs
  readonly log: Log
}

/**
 * Returns the user for whom a request is made. Throws BAD_REQUEST if the header is missing, so that access to all
 * users' jobs is always explicit.
 */
export function userOf(ctx: Context): User {
  const user = tryOr(() => decodeURIComponent(String(ctx.get(USER_HEADER))), '')
  if (user !== '') return user
  throw new AtelierError('BAD_REQUEST', `The header ${USER_HEADER} must name the user.`)
}

/** Responds with JSON lines as long as there are values. If the values end with an error, it closes the connection. */
export function sendLines(ctx: Context, values: LiveStream<unknown>, log: Log): void {
  ctx.respond = false
  ctx.res.once('close', () => values.destroy())
  ctx.res.writeHead(200, { 'Content-Type': 'application/x-ndjson' })
  ctx.res.flushHeaders()
  pipeline(values, toLines, ctx.res).catch((error: unknown) => {
    log.debug({ err: error, path: ctx.path }, 'A stream of the Launcher ended with an error')
  })
}
