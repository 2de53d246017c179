import { bodyParser } from '@koa/bodyparser'
import { z } from 'zod'
import type { Sweep } from '../../jobs/groups/group-store.ts'
import { MAX_SWEEP_ROWS } from '../../jobs/groups/sweep-values.ts'
import type { Sweeps } from '../../jobs/groups/sweeps.ts'
import { withoutOutput } from '../../jobs/job-sentences.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import type { Api } from '../api.ts'
import { unreadableBody } from '../middleware.ts'
import { amongAll, type Caller, isByRole } from '../others.ts'
import { idempotencyKey, queryFlag } from '../request-fields.ts'
import type { ClusterChoiceDeps } from '../sessions/cluster-choices.ts'
import { stopSweepFor } from '../stops.ts'
import { jobBody, runAgainBody, stopBody } from './job-bodies.ts'
import { JOB_REFUSALS, onceOf, toJobRequest } from './jobs.ts'
import { sweepJobJson, sweepJobResponse, sweepJson, sweepResponse } from './sweep-json.ts'

interface SweepDeps extends ClusterChoiceDeps {
  readonly sweeps: Sweeps
  /** Returns the first job of the line in which a job waits, which has the reason. */
  readonly firstInLine: (id: string) => WorkbenchJob | undefined
}

const params = { id: z.string() }
const headers = { 'idempotency-key': idempotencyKey.optional() }

const sweepBody = z
  .strictObject({
    request: jobBody,
    names: z.array(z.string().max(200)).max(100).describe('The names of the values.'),
    rows: z
      .array(z.array(z.string().max(4096)).max(100))
      .max(MAX_SWEEP_ROWS)
      .describe(
        'The values of each job. A value replaces its `{name}` in `args` and `environment`. Otherwise it is added to `args`, for a notebook or report as NAME=VALUE.',
      ),
  })
  .meta({ id: 'SubmitSweep', description: 'A job to run once for each row of values.' })

const submitSweep = {
  id: 'submitSweep',
  fromJobs: true,
  method: 'post',
  path: '/sweeps',
  summary: 'Submit a sweep: all of its jobs, or none',
  needsTerms: true,
  headers,
  body: sweepBody,
  readBody: bodyParser({ enableTypes: ['json'], jsonLimit: '4mb', onError: unreadableBody }),
  errors: JOB_REFUSALS,
  responses: {
    201: {
      description: 'The sweep.',
      headers: { Location: 'The URL of the sweep.' },
      body: sweepResponse,
    },
  },
} as const

const getSweep = {
  id: 'getSweep',
  right: 'view',
  method: 'get',
  path: '/sweeps/{id}',
  summary: 'Get a sweep with its progress',
  params,
  errors: ['SWEEP_NOT_FOUND'],
  responses: { 200: { description: 'The sweep.', body: sweepResponse } },
} as const

const listSweepJobs = {
  id: 'listSweepJobs',
  right: 'view',
  method: 'get',
  path: '/sweeps/{id}/jobs',
  summary: 'List the newest job for each row of a sweep',
  params,
  errors: ['SWEEP_NOT_FOUND'],
  responses: {
    200: {
      description: 'The complete list.',
      body: z.object({ items: z.array(sweepJobResponse) }),
    },
  },
} as const

const stopSweep = {
  id: 'stopSweep',
  fromJobs: true,
  right: 'stop',
  method: 'post',
  path: '/sweeps/{id}/stop',
  summary: 'Stop all jobs of a sweep',
  params,
  body: stopBody.optional(),
  errors: ['SWEEP_NOT_FOUND', 'VERSION_CONFLICT'],
  responses: { 202: { description: 'The sweep. Its running jobs end soon.', body: sweepResponse } },
} as const

const runSweepAgain = {
  id: 'runSweepAgain',
  fromJobs: true,
  method: 'post',
  path: '/sweeps/{id}/run-again',
  summary: 'Repeat the jobs of a sweep within that sweep',
  needsTerms: true,
  params,
  headers,
  query: {
    failed: queryFlag('Repeat only the jobs that have ended without success.'),
    sameImage: queryFlag('Use the version of the image that the jobs had.'),
  },
  body: runAgainBody.optional(),
  errors: ['SWEEP_NOT_FOUND', 'STATE_CHANGED', ...JOB_REFUSALS],
  responses: { 202: { description: 'The sweep with its new jobs.', body: sweepResponse } },
} as const

/** Finds a sweep that the caller owns, or that the caller's role may access. Throws SWEEP_NOT_FOUND. */
export async function sweepFor(sweeps: Sweeps, caller: Caller, id: string): Promise<Sweep> {
  const find = async () => (await sweeps.findSweeps([id]))[0]
  return (await amongAll(caller, find)) ?? sweeps.getSweep(caller.user, id)
}

export function sweepRoutes(api: Api, deps: SweepDeps): void {
  const { sweeps, firstInLine } = deps

  api.add('jobs', submitSweep, async ({ user, session, origin, body, headers: sent, ctx }) => {
    const once = onceOf(sent['idempotency-key'], ctx.request.body)
    const request = await toJobRequest(user, body.request, deps)
    const sweep = await sweeps.submitSweep(user, { request, table: body }, once, {
      session,
      origin,
    })
    return {
      status: 201,
      headers: { Location: `/api/v1/sweeps/${sweep.id}` },
      body: sweepJson(sweep),
    }
  })

  api.add('read', getSweep, async (request) => ({
    status: 200,
    body: sweepJson(await sweepFor(sweeps, request, request.params.id)),
  }))

  api.add('read', listSweepJobs, async (request) => {
    const sweep = await sweepFor(sweeps, request, request.params.id)
    const jobs = (await sweeps.currentJobs(sweep)).map((job) =>
      sweepJobJson({ ...job, reason: job.reason ?? firstInLine(job.id)?.reason ?? null }),
    )
    const items = isByRole(request, sweep)
      ? jobs.map((job) => ({ ...job, values: {}, reason: withoutOutput(job.reason) }))
      : jobs
    return { status: 200, body: { items } }
  })

  api.add('jobs', stopSweep, async (request) => {
    const sweep = await sweepFor(sweeps, request, request.params.id)
    const stopped = await stopSweepFor(request, sweeps, sweep, request.body ?? { force: false })
    return { status: 202, body: sweepJson(stopped) }
  })

  api.add('jobs', runSweepAgain, async (request) => {
    const { user, session, origin, query, body } = request
    const { id } = request.params
    const choice = {
      ...body,
      failed: query.failed === 'true',
      sameImage: query.sameImage === 'true',
    }
    const once = onceOf(request.headers['idempotency-key'], { runAgain: id, ...choice })
    return {
      status: 202,
      body: sweepJson(await sweeps.runAgain(user, id, once, { ...choice, session, origin })),
    }
  })
}
