import { Readable } from 'node:stream'
import { z } from 'zod'
import type { BillRuns } from '../../database/bill-runs.ts'
import {
  MONTH,
  USAGE_KEYS,
  usagePeriod,
  usageRows,
  type UsageStore,
  usageTotal,
} from '../../database/history/usage-report.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import { ofUsers, reachedUsers } from '../others.ts'
import { usageResponse, usageCsv } from './usage-json.ts'

export interface UsageDeps {
  readonly pastUse: Pick<UsageStore, 'monthly'>
  readonly billRuns: Pick<BillRuns, 'run'>
}

const month = z.string().regex(MONTH, 'must be a month such as 2026-11').optional()
const name = z.string().min(1).max(300).optional()

const getUsage = {
  id: 'getUsage',
  right: 'usage',
  administrators: true,
  method: 'get',
  path: '/usage',
  summary: 'Hours of sessions, jobs, processors, memory and GPUs by user, group or month',
  query: {
    by: z.enum(USAGE_KEYS).default('user'),
    from: month.describe(
      'The first month, in UTC. The default is `to`, or 11 months earlier by month.',
    ),
    to: month.describe('The last month. The default is the current one.'),
    user: name.describe('Only this user.'),
    group: name.describe('Only the runs of users who were in this group then.'),
    format: z.enum(['json', 'csv']).default('json'),
  },
  errors: ['NAME_SERVICE_UNAVAILABLE'],
  responses: {
    200: {
      description: 'The usage, including sessions and jobs that are still running.',
      headers: { 'Content-Disposition': 'The file name, for csv.' },
      body: usageResponse,
      texts: {
        'text/csv': 'A header line, then one line per item. In UTF-8 with a byte-order mark.',
      },
    },
  },
} as const

export function usageRoutes(api: Api, { pastUse, billRuns }: UsageDeps): void {
  api.add('admin', getUsage, async (request) => {
    const { query } = request
    const { by, user, group } = query
    const { from, to } = usagePeriod(query, new Date())
    if (from > to) throw new AtelierError('BAD_REQUEST', `from: must not be later than ${to}.`)
    if (by === 'group' || group !== undefined) await billRuns.run()
    const uses = ofUsers(await pastUse.monthly(from, to), await reachedUsers(request)).filter(
      (use) =>
        use.user === (user ?? use.user) && (group === undefined || use.groups.includes(group)),
    )
    const items = [...usageRows(uses, by)]
    const report = { by, from, to, items, total: usageTotal(uses) }
    if (query.format === 'json') return { status: 200, body: report }
    const details = { report: 'usage', rows: by, group, from, until: to }
    request.record?.({ action: 'admin.exported', user, details })
    const file = `atelier-usage-by-${by}-${from}-to-${to}.csv`
    const headers = { 'Content-Disposition': `attachment; filename="${file}"` }
    const content = Readable.from([usageCsv(report)])
    return { status: 200, headers, text: { type: 'text/csv', content } }
  })
}
