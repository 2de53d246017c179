import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { JOB_OPERATIONS, JOB_STATUSES } from '../../launcher/service/job.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Api } from '../api.ts'
import {
  jobResponse,
  jobJson,
  jobsResponse,
  launcherResponse,
  launcherClusterResponse,
} from './launcher-json.ts'
import { queryList } from '../request-fields.ts'

export interface LauncherDeps {
  /** The Launcher of this node, with access to all users' jobs. */
  readonly launcher: LauncherClusters
}

const words = z.preprocess(
  (text) => (typeof text === 'string' ? text.split(',') : text),
  z.array(z.string().min(1)).max(100),
)

const getLauncher = {
  id: 'getLauncher',
  method: 'get',
  path: '/launcher',
  summary: "Get the state of this node's Launcher and its clusters",
  errors: ['LAUNCHER_UNAVAILABLE'],
  administrators: true,
  responses: { 200: { description: 'The current state.', body: launcherResponse } },
} as const

const getLauncherCluster = {
  id: 'getLauncherCluster',
  method: 'get',
  path: '/launcher/clusters/{name}',
  summary: 'Get the capabilities of a Launcher cluster',
  params: { name: z.string() },
  errors: ['NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  administrators: true,
  responses: {
    200: {
      description: 'The capabilities that the plugin reports.',
      body: launcherClusterResponse,
    },
  },
} as const

const listJobs = {
  id: 'listLauncherJobs',
  method: 'get',
  path: '/launcher/jobs',
  summary: 'List the Launcher jobs of all users, including sessions',
  query: {
    cluster: z.string().default('*').describe('A Launcher cluster, or * for all.'),
    user: z.string().min(1).optional(),
    tag: words.optional().describe('Only jobs with all of these tags.'),
    status: queryList(JOB_STATUSES).optional().describe('Filter by status.'),
    from: z.iso
      .datetime({ offset: true })
      .optional()
      .describe('Only jobs submitted at this time or later.'),
    to: z.iso
      .datetime({ offset: true })
      .optional()
      .describe('Only jobs submitted at this time or earlier.'),
  },
  errors: ['NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  administrators: true,
  responses: { 200: { description: 'The matching jobs.', body: jobsResponse } },
} as const

const getJob = {
  id: 'getLauncherJob',
  method: 'get',
  path: '/launcher/jobs/{id}',
  summary: 'Get a Launcher job',
  params: { id: z.string() },
  errors: ['NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  administrators: true,
  responses: { 200: { description: 'The job.', body: jobResponse } },
} as const

const controlJob = {
  id: 'controlLauncherJob',
  method: 'post',
  path: '/launcher/jobs/{id}/control',
  summary: 'Suspend, resume, stop, kill or cancel a job',
  description:
    '`stop` sends SIGTERM and `kill` sends SIGKILL. `cancel` works while the job is Pending.',
  params: { id: z.string() },
  body: z.object({ operation: z.enum(JOB_OPERATIONS) }),
  errors: ['NOT_FOUND', 'JOB_STATE', 'LAUNCHER_UNAVAILABLE'],
  administrators: true,
  responses: { 204: { description: 'Done, or in progress.' } },
} as const

/** Routes for the Launcher of this node and its jobs, for administrators. */
export function launcherRoutes(api: Api, { launcher }: LauncherDeps): void {
  api.add('admin', getLauncher, async () => ({ status: 200, body: await launcher.status() }))

  api.add('admin', getLauncherCluster, async ({ params }) => ({
    status: 200,
    body: await launcher.clusterInfo(params.name),
  }))

  api.add('admin', listJobs, async ({ query }) => {
    const { cluster, user, tag, status, from, to } = query
    const range = { startTime: from, endTime: to }
    const asked = { cluster, user, tags: tag, statuses: status, ...range }
    const { jobs, unavailable } = await launcher.find(asked)
    return { status: 200, body: { items: jobs.map(jobJson), unavailable } }
  })

  api.add('admin', getJob, async ({ params }) => {
    const job = await launcher.get(params.id)
    if (job === undefined) throw new AtelierError('NOT_FOUND', 'There is no such job.')
    return { status: 200, body: jobJson(job) }
  })

  api.add('admin', controlJob, async ({ params, body }) => {
    await launcher.control(params.id, body.operation)
    return { status: 204 }
  })
}
