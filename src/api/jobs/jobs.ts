import { bodyParser } from '@koa/bodyparser'
import { z } from 'zod'
import type { Jobs, SubmittedJob } from '../../jobs/jobs.ts'
import { withReadersDefault } from '../../jobs/requests/job-request.ts'
import { isFinalJob, JOB_STATES, type WorkbenchJob } from '../../jobs/workbench-job.ts'
import { pageResponse } from '../response-fields.ts'
import type { Api } from '../api.ts'
import { unreadableBody } from '../middleware.ts'
import {
  fingerprintOf,
  idempotencyKey,
  queryInteger,
  queryList,
  querySearch,
  readCursor,
  writeCursor,
  queryFlag,
} from '../request-fields.ts'
import { checkChoice, type ClusterChoiceDeps } from '../sessions/cluster-choices.ts'
import type { Sweep } from '../../jobs/groups/group-store.ts'
import type { Sweeps } from '../../jobs/groups/sweeps.ts'
import { jobBody, runAgainBody, stopBody } from './job-bodies.ts'
import { jobResponse, type JobExtras, type JobJson, jobJson } from './job-json.ts'
import { requestedUsers, type Caller, isByRole, keptWork } from '../others.ts'
import { stopJobFor } from '../stops.ts'
import { jobFor } from './others-jobs.ts'
import { JOB_OUTCOMES } from '../../jobs/job-outcome.ts'
import { withoutOutput } from '../../jobs/job-sentences.ts'

export interface JobDeps extends ClusterChoiceDeps {
  readonly workbenchJobs: Jobs
  readonly sweeps: Sweeps
  readonly jobExtras: JobExtras
}

const SORT = '-createdAt'
const params = { id: z.string() }
const word = z.string().min(1).max(256)
const day = z.iso
  .datetime({ offset: true, error: 'must be a time such as 2026-11-23T18:00:00Z' })
  .transform((text) => new Date(text))

const listJobs = {
  id: 'listJobs',
  right: 'view',
  method: 'get',
  path: '/jobs',
  summary: 'List your jobs, newest first',
  description: 'Administrators with the scope "admin" can list those of other users.',
  query: {
    state: queryList(JOB_STATES).optional().describe('Filter by state.'),
    outcome: queryList(JOB_OUTCOMES)
      .optional()
      .describe(
        'Filter by the state that pages show. There, a job with an exit code other than 0 is Failed or Stopped.',
      ),
    failed: z
      .enum(['true', 'false'])
      .optional()
      .describe(
        '`true`: only jobs that have ended without success, and that their owner has not stopped; `false`: only others.',
      ),
    user: word.optional().describe('For administrators: another user, or `*` for all users.'),
    cluster: word.optional().describe('Filter by Launcher cluster.'),
    node: word.optional().describe('Filter by node.'),
    schedule: word.optional().describe('Filter by the schedule that submitted them.'),
    sweep: word.optional().describe('Filter by sweep. This includes earlier attempts.'),
    onePerSweep: queryFlag(
      'List only one matching job of each sweep, with the `counts` of that sweep.',
    ),
    q: querySearch.describe(
      'Only jobs whose name, script, id, sweep or `clusterJobId` contains this text.',
    ),
    from: day.optional().describe('Only jobs submitted at this time or later.'),
    to: day.optional().describe('Only jobs submitted before this time.'),
    limit: queryInteger(1, 200, 50).describe('Maximum number of items.'),
    cursor: z.string().max(500).optional().describe('The `next` value of the previous page.'),
  },
  errors: ['ADMINISTRATORS_ONLY'],
  responses: { 200: pageResponse(jobResponse) },
} as const

const submitted = {
  201: {
    description: 'The new job, in state Pending.',
    headers: {
      Location: 'The URL of the job.',
      'Idempotency-Replayed': '`true` if an earlier request with the same key submitted the job.',
    },
    body: jobResponse,
  },
} as const

export const JOB_REFUSALS = [
  'COMMAND_UNKNOWN',
  'PROFILE_UNKNOWN',
  'CLUSTER_UNKNOWN',
  'LIMIT_REACHED',
  'IDEMPOTENCY_KEY_REUSED',
  'NO_NODE',
  'LAUNCHER_UNAVAILABLE',
] as const

const submitJob = {
  id: 'submitJob',
  fromJobs: true,
  method: 'post',
  path: '/jobs',
  summary: 'Submit a job',
  needsTerms: true,
  headers: { 'idempotency-key': idempotencyKey.optional() },
  body: jobBody,
  readBody: bodyParser({ enableTypes: ['json'], jsonLimit: '1mb', onError: unreadableBody }),
  errors: JOB_REFUSALS,
  responses: submitted,
} as const

const getJob = {
  id: 'getJob',
  right: 'view',
  method: 'get',
  path: '/jobs/{id}',
  summary: 'Get a job',
  params,
  errors: ['JOB_NOT_FOUND'],
  responses: { 200: { description: 'The job.', body: jobResponse } },
} as const

const stopJob = {
  id: 'stopJob',
  fromJobs: true,
  right: 'stop',
  method: 'post',
  path: '/jobs/{id}/stop',
  summary: 'Stop a job',
  description: 'Administrators with the scope "admin" can stop the jobs of other users.',
  params,
  body: stopBody.optional(),
  errors: ['JOB_NOT_FOUND', 'VERSION_CONFLICT'],
  responses: {
    202: {
      description: 'The job. It is Canceled if it had not started; otherwise it ends soon.',
      body: jobResponse,
    },
  },
} as const

const runJobAgain = {
  id: 'runJobAgain',
  fromJobs: true,
  method: 'post',
  path: '/jobs/{id}/run-again',
  summary: 'Run a job again as a new job',
  needsTerms: true,
  params,
  headers: { 'idempotency-key': idempotencyKey.optional() },
  query: {
    sameImage: queryFlag(
      "Use the job's `imageDigest` instead of the current version of its image.",
    ),
  },
  body: runAgainBody.optional(),
  errors: ['JOB_NOT_FOUND', 'STATE_CHANGED', ...JOB_REFUSALS],
  responses: submitted,
} as const

export function jobRoutes(api: Api, deps: JobDeps): void {
  const { workbenchJobs: jobs, jobExtras: extras } = deps
  const reported = ({ job, replayed }: SubmittedJob) => ({
    status: 201 as const,
    headers: {
      Location: `/api/v1/jobs/${job.id}`,
      ...(replayed && { 'Idempotency-Replayed': 'true' }),
    },
    body: jobJson(job, extras),
  })

  // The URL of a webhook can contain a secret, so only the owner sees it.
  const shownTo = (reader: Caller, job: WorkbenchJob) => ({
    ...jobJson(isByRole(reader, job) ? withoutValues(job) : job, extras),
    webhook: job.user === reader.user ? job.webhook : null,
    ...(isByRole(reader, job) && {
      args: [],
      notify: undefined,
      directives: undefined,
      warnings: undefined,
      reason: withoutOutput(job.reason),
    }),
  })

  api.add('read', listJobs, async (request) => {
    const {
      state: states,
      outcome: outcomes,
      failed,
      q: text,
      from,
      to,
      limit,
      cursor,
      user,
      onePerSweep,
      ...query
    } = request.query
    const after = cursor === undefined ? undefined : readCursor(cursor, SORT)
    const found = await jobs.listJobs({
      ...query,
      ...(await requestedUsers(request, user)),
      kept: user === '*' ? await keptWork(request) : undefined,
      states,
      outcomes,
      failed: failed && failed === 'true',
      text,
      onePerSweep: onePerSweep === 'true',
      createdFrom: from,
      createdBefore: to,
      after: after && { createdAt: new Date(after.time), id: after.id },
      // One extra item shows whether there is another page.
      limit: limit + 1,
    })
    const items = found.slice(0, limit)
    await extras.outlook?.refresh(items.filter(({ state }) => !isFinalJob(state)))
    const sweepIds = onePerSweep === 'true' ? items.flatMap(({ sweep }) => sweep ?? []) : []
    const sweeps = new Map(
      (await deps.sweeps.findSweeps(sweepIds)).map((sweep) => [sweep.id, sweep]),
    )
    const last = found.length > limit ? items.at(-1) : undefined
    return {
      status: 200,
      body: {
        items: items.map((job) => withCounts(shownTo(request, job), sweeps.get(job.sweep ?? ''))),
        next: last === undefined ? null : cursorAfter(last),
      },
    }
  })

  api.add('jobs', submitJob, async ({ user, session, origin, body, headers, ctx }) => {
    const once = onceOf(headers['idempotency-key'], ctx.request.body)
    const request = await toJobRequest(user, body, deps)
    return reported(await jobs.submitJob(user, request, once, { session, origin }))
  })

  api.add('read', getJob, async (request) => {
    const job = await jobFor(jobs, request, request.params.id)
    if (!isFinalJob(job.state)) await extras.outlook?.refresh([job])
    return { status: 200, body: shownTo(request, job) }
  })

  api.add('jobs', stopJob, async (request) => {
    const job = await jobFor(jobs, request, request.params.id)
    const stopped = await stopJobFor(request, jobs, job, request.body ?? { force: false })
    return { status: 202, body: shownTo(request, stopped) }
  })

  api.add('jobs', runJobAgain, async ({ user, session, origin, params, query, headers, body }) => {
    const kept = { ...(query.sameImage === 'true' && { sameImage: true }), ...body }
    const once = onceOf(headers['idempotency-key'], { runAgain: params.id, ...kept })
    return reported(await jobs.runAgain(user, params.id, once, { session, origin, ...kept }))
  })
}

/** Checks the choices in a body, and returns its request. Throws like `checkChoice`. */
export async function toJobRequest(
  user: string,
  body: z.output<typeof jobBody>,
  deps: ClusterChoiceDeps,
) {
  if (body.cluster !== null || body.options !== null) await checkChoice(user, 'jobs', body, deps)
  const { script, textBase64 } = body
  const text =
    script === null || textBase64 === undefined ? undefined : Buffer.from(textBase64, 'base64')
  return withReadersDefault({ ...body, text })
}

/** The values of a sweep are arguments, which roles do not see. */
function withoutValues(job: WorkbenchJob): WorkbenchJob {
  return job.sweepRow ? { ...job, sweepRow: { ...job.sweepRow, values: [] } } : job
}

function withCounts(job: JobJson, sweep: Sweep | undefined): JobJson {
  return job.sweep && sweep ? { ...job, sweep: { ...job.sweep, counts: sweep.counts } } : job
}

export function onceOf(key: string | undefined, body: unknown) {
  return key === undefined ? undefined : { key, fingerprint: fingerprintOf(body) }
}

function cursorAfter({ createdAt, id }: WorkbenchJob): string {
  return writeCursor({ sort: SORT, time: createdAt.getTime(), id })
}
