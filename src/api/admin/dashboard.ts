import { z } from 'zod'
import { SAMPLE_SECONDS, type SampleStore } from '../../database/history/cluster-sample.ts'
import { type RunningWorkStore, WORK_SORTS } from '../../database/history/running-work.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { Nodes } from '../../nodes/nodes.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import {
  dashboardResponse,
  runningResponse,
  runningJson,
  seriesResponse,
  totalsJson,
  type SampleJson,
} from './dashboard-json.ts'
import { type GpuHolders, gpusJson } from '../nodes/gpus.ts'
import { nodeJson } from '../nodes/node-json.ts'
import { keptWork, reachedUsers } from '../others.ts'
import { queryInteger } from '../request-fields.ts'

export interface DashboardDeps {
  readonly unfinished: Pick<RunningWorkStore, 'list' | 'users' | 'totals' | 'capacity'>
  readonly externalClusters: Pick<ExternalClusters, 'names' | 'standard'>
  readonly samples: Pick<SampleStore, 'between'>
  readonly nodes: Pick<Nodes, 'listNodes'>
}

const MAX_USERS = 500
const MEMORY_HOLDERS = 5
const MAX_POINTS = 1500
const NO_PROBLEMS = { readProblem: null, denyProblem: null }
const moment = z.iso.datetime({ offset: true }).transform((text) => new Date(text))

const getDashboard = {
  id: 'getDashboard',
  administrators: true,
  method: 'get',
  path: '/dashboard',
  summary: 'Current users, nodes and totals of the cluster',
  responses: {
    200: { description: 'The current state in the database.', body: dashboardResponse },
  },
} as const

const listWork = {
  id: 'listWork',
  right: 'view',
  administrators: true,
  method: 'get',
  path: '/dashboard/work',
  summary: "All users' sessions and jobs that have not ended",
  query: {
    user: z.string().min(1).max(256).optional().describe('Filter by user.'),
    sort: z
      .enum(WORK_SORTS)
      .default('-createdAt')
      .describe('What comes first: the newest item, or the highest use.'),
    limit: queryInteger(1, 1000, 200).describe('Maximum number of items.'),
  },
  responses: {
    200: {
      description: 'The first items. `more` is true if there are others.',
      body: z.object({ items: z.array(runningResponse), more: z.boolean() }),
    },
  },
} as const

const getSeries = {
  id: 'getDashboardHistory',
  administrators: true,
  method: 'get',
  path: '/dashboard/history',
  summary: 'Cluster usage over time, for charts',
  query: {
    from: moment,
    to: moment,
    step: queryInteger(SAMPLE_SECONDS, 31_536_000, 900).describe(
      'Length of each interval in seconds.',
    ),
  },
  responses: {
    200: { description: 'One point per interval that has samples.', body: seriesResponse },
  },
} as const

/** Routes for current and past cluster usage, for administrators. */
export function dashboardRoutes(api: Api, deps: DashboardDeps & GpuHolders): void {
  const { unfinished, samples, nodes, externalClusters } = deps

  api.add('admin', getDashboard, async () => {
    const [totals, users, holders, known, capacity] = await Promise.all([
      unfinished.totals(),
      unfinished.users(MAX_USERS),
      unfinished.users(MEMORY_HOLDERS, 'memoryBytes'),
      nodes.listNodes(),
      unfinished.capacity(externalClusters.names),
    ])
    const runsWork =
      externalClusters.standard === null || capacity.some((node) => node.usedMemoryBytes > 0)
    return {
      status: 200,
      body: {
        at: new Date().toISOString(),
        totals: totalsJson(totals),
        users: users.map(totalsJson),
        memoryHolders: holders.map(totalsJson),
        nodes: known.map(nodeJson),
        capacity: runsWork ? [...capacity] : [],
        gpus: gpusJson(known, deps),
        gpuProblems: known.flatMap(({ name: node, leased, gpus }) => {
          const { readProblem, denyProblem } = gpus ?? NO_PROBLEMS
          return leased && (readProblem ?? denyProblem) !== null
            ? [{ node, readProblem, denyProblem }]
            : []
        }),
      },
    }
  })

  api.add('admin', listWork, async (request) => {
    const { user, sort, limit } = request.query
    const users = await reachedUsers(request)
    const found = await unfinished.list({
      user,
      users,
      kept: await keptWork(request),
      sort,
      limit: limit + 1,
    })
    const items = found.slice(0, limit).map(runningJson)
    return { status: 200, body: { items, more: found.length > limit } }
  })

  api.add('admin', getSeries, async ({ query: { from, to, step } }) => {
    if (to <= from) throw new AtelierError('BAD_REQUEST', 'to: must be later than from.')
    if (to.getTime() - from.getTime() > MAX_POINTS * step * 1000) {
      const message = `step: too small for this time range; the maximum is ${MAX_POINTS} points.`
      throw new AtelierError('BAD_REQUEST', message)
    }
    const found = await samples.between(from, to, step)
    const items: readonly SampleJson[] = found.map(({ at, ...figures }) => ({
      at: at.toISOString(),
      ...figures,
    }))
    return {
      status: 200,
      body: { from: from.toISOString(), to: to.toISOString(), step, items: [...items] },
    }
  })
}
