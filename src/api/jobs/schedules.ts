import { z } from 'zod'
import type { Schedule } from '../../jobs/schedules/schedule.ts'
import type { Schedules } from '../../jobs/schedules/schedules.ts'
import { type AuditedDeps, recordRequest } from '../admin/audited-requests.ts'
import type { Api } from '../api.ts'
import { fingerprintOf, idempotencyKey, queryUser } from '../request-fields.ts'
import { jobResponse, jobJson, type JobExtras } from './job-json.ts'
import { checkChoice, type ClusterChoiceDeps } from '../sessions/cluster-choices.ts'
import { amongAll, requestedUsers, isByRole, ofUsers } from '../others.ts'
import { changeScheduleBody, createScheduleBody } from './schedule-bodies.ts'
import { scheduleResponse, scheduleJson } from './schedule-json.ts'
import type { SignedIn } from '../sign-in/signed-in.ts'

export interface ScheduleDeps extends ClusterChoiceDeps {
  readonly schedules: Schedules
  readonly jobExtras: JobExtras
}

const params = { id: z.string() }
const refusals = ['COMMAND_UNKNOWN', 'PROFILE_UNKNOWN', 'CLUSTER_UNKNOWN', 'LIMIT_REACHED'] as const

const listSchedules = {
  id: 'listSchedules',
  right: 'view',
  method: 'get',
  path: '/schedules',
  summary: 'List your schedules, oldest first',
  description: 'Administrators with the scope "admin" can list those of other users.',
  query: {
    user: queryUser,
  },
  errors: ['ADMINISTRATORS_ONLY'],
  responses: {
    200: {
      description: 'The complete list.',
      body: z.object({
        items: z.array(scheduleResponse),
        most: z.int().nullable().describe('Your limit of schedules; null for unlimited.'),
        shortestIntervalSeconds: z.int().describe('Minimum interval between runs.'),
      }),
    },
  },
} as const

const createSchedule = {
  id: 'createSchedule',
  method: 'post',
  path: '/schedules',
  summary: 'Create a schedule',
  needsTerms: true,
  headers: { 'idempotency-key': idempotencyKey.optional() },
  body: createScheduleBody,
  errors: [...refusals, 'LAUNCHER_UNAVAILABLE'],
  responses: {
    201: {
      description: 'The new schedule, which has not run yet.',
      headers: { Location: 'The URL of the schedule.' },
      body: scheduleResponse,
    },
  },
} as const

const getSchedule = {
  id: 'getSchedule',
  right: 'view',
  method: 'get',
  path: '/schedules/{id}',
  summary: 'Get a schedule',
  params,
  errors: ['SCHEDULE_NOT_FOUND'],
  responses: { 200: { description: 'The schedule.', body: scheduleResponse } },
} as const

const changeSchedule = {
  id: 'changeSchedule',
  right: 'stop',
  method: 'patch',
  path: '/schedules/{id}',
  summary: 'Change, pause or resume a schedule',
  description: 'Administrators with the scope "admin" can pause the schedules of other users.',
  params,
  query: {
    revision: z
      .string()
      .max(64)
      .optional()
      .describe(
        'The `revision` that you have seen. If the schedule has another one, nothing changes.',
      ),
  },
  body: changeScheduleBody,
  errors: [
    'SCHEDULE_NOT_FOUND',
    'STATE_CHANGED',
    'VERSION_CONFLICT',
    'LAUNCHER_UNAVAILABLE',
    ...refusals,
  ],
  responses: { 200: { description: 'The schedule as it is now.', body: scheduleResponse } },
} as const

const removeSchedule = {
  id: 'removeSchedule',
  method: 'delete',
  path: '/schedules/{id}',
  summary: 'Remove a schedule; its jobs keep running',
  description: 'Administrators with the scope "admin" can remove the schedules of other users.',
  params,
  errors: ['SCHEDULE_NOT_FOUND', 'STATE_CHANGED'],
  responses: { 204: { description: 'The schedule was removed.' } },
} as const

const runSchedule = {
  id: 'runSchedule',
  method: 'post',
  path: '/schedules/{id}/run',
  summary: 'Run the job of a schedule now',
  needsTerms: true,
  params,
  headers: { 'idempotency-key': idempotencyKey.optional() },
  errors: [
    'SCHEDULE_NOT_FOUND',
    'IDEMPOTENCY_KEY_REUSED',
    'NO_NODE',
    'LAUNCHER_UNAVAILABLE',
    ...refusals,
  ],
  responses: {
    201: {
      description: 'The new job, in state Pending.',
      headers: { Location: 'The URL of the job.' },
      body: jobResponse,
    },
  },
} as const

export function scheduleRoutes(api: Api, deps: ScheduleDeps & AuditedDeps): void {
  const { schedules, jobExtras } = deps

  api.add('read', listSchedules, async (request) => {
    const { user } = request
    const owners = await requestedUsers(request, request.query.user)
    const items = ofUsers(await schedules.listSchedules(owners.user), owners.users)
    const { most, shortest } = await schedules.scheduleLimits(user)
    return {
      status: 200,
      body: {
        items: items.map((schedule) => shownTo(request, schedule)),
        most,
        shortestIntervalSeconds: shortest,
      },
    }
  })

  api.add('jobs', createSchedule, async ({ user, origin, body, headers, ctx }) => {
    const key = headers['idempotency-key']
    const once = key === undefined ? undefined : { key, fingerprint: fingerprintOf(body) }
    if (body.request.cluster !== null || body.request.options !== null) {
      await checkChoice(user, 'jobs', body.request, deps)
    }
    const schedule = await schedules.createSchedule(
      user,
      { ...body, cron: body.cron ?? '' },
      once,
      origin,
    )
    recordRequest(deps, ctx, { action: 'schedule.created', user, details: detailsOf(schedule) })
    return {
      status: 201,
      headers: { Location: `/api/v1/schedules/${schedule.id}` },
      body: scheduleJson(schedule, user),
    }
  })

  api.add('read', getSchedule, async (request) => {
    const owner = await ownerOf(schedules, request, request.params.id)
    const schedule = await schedules.getSchedule(owner, request.params.id)
    const lastSuccess = await schedules.lastSuccessOf(schedule)
    return { status: 200, body: { ...shownTo(request, schedule), lastSuccess } }
  })

  api.add('jobs', changeSchedule, async (request) => {
    const { user, body } = request
    const isPause = Object.keys(body).every((key) => key === 'enabled') && body.enabled === false
    const owner = isPause ? await ownerOf(schedules, request, request.params.id) : user
    const { cluster, options } = body.request ?? {}
    if (cluster !== undefined || options !== undefined) {
      const { request: known } = await schedules.getSchedule(owner, request.params.id)
      const wanted = {
        cluster: cluster === undefined ? known.cluster : cluster,
        options: options === undefined ? known.options : options,
      }
      await checkChoice(user, 'jobs', wanted, deps)
    }
    const seen = owner === user ? request.query.revision : undefined
    const changed = await schedules.changeSchedule(
      owner,
      request.params.id,
      body,
      request.origin,
      seen,
    )
    const details = { ...detailsOf(changed), fields: Object.keys(body) }
    recordRequest(deps, request.ctx, { action: 'schedule.changed', user: owner, details })
    return { status: 200, body: shownTo(request, changed) }
  })

  api.add('jobs', removeSchedule, async (request) => {
    const owner = await ownerOf(schedules, request, request.params.id)
    await schedules.removeSchedule(owner, request.params.id)
    const details = { schedule: request.params.id }
    recordRequest(deps, request.ctx, { action: 'schedule.removed', user: owner, details })
    return { status: 204 }
  })

  api.add('jobs', runSchedule, async ({ user, origin, params, headers }) => {
    const key = headers['idempotency-key']
    const once =
      key === undefined ? undefined : { key, fingerprint: fingerprintOf({ run: params.id }) }
    const { job } = await schedules.runSchedule(user, params.id, once, origin)
    const location = { Location: `/api/v1/jobs/${job.id}` }
    return { status: 201, headers: location, body: jobJson(job, jobExtras) }
  })
}

function shownTo(reader: SignedIn, schedule: Schedule) {
  const json = scheduleJson(schedule, reader.user)
  return isByRole(reader, schedule)
    ? { ...json, request: { ...json.request, args: [], notify: undefined } }
    : json
}

/** Leaves out arguments, environment and webhook, which may contain secrets. */
function detailsOf({ id, name, cron, timeZone, enabled, request }: Schedule) {
  const { kind, script, command } = request
  return { schedule: id, cron, timeZone, enabled, name, kind, script, command }
}

/**
 * Returns the user on whose behalf the request acts: the schedule's owner if the caller reaches that user,
 * otherwise the caller.
 */
async function ownerOf(
  schedules: Pick<Schedules, 'findSchedule'>,
  caller: SignedIn,
  id: string,
): Promise<string> {
  return ((await amongAll(caller, () => schedules.findSchedule(id))) ?? caller).user
}
