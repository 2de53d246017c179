import { Readable } from 'node:stream'
import { z } from 'zod'
import {
  MONTH,
  USAGE_KEYS,
  usagePeriod,
  usageRows,
  type UsageStore,
  usageTotal,
} from '../../database/history/usage-report.ts'
import { AtelierError } from '../../errors.ts'
import { findAccount, groupsOf } from '../../system/accounts.ts'
import type { Api } from '../api.ts'
import { ofUsers, reachedUsers } from '../others.ts'
import { usageAnswer, usageCsv } from './usage-json.ts'

/** Dependencies of the report of usage. */
export interface UsageParts {
  readonly pastUse: Pick<UsageStore, 'monthly'>
}

/** How many users are looked up at the same time. The name service gathers them into few calls. */
const AT_ONCE = 100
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
    group: name.describe('Only the members of this group.'),
    format: z.enum(['json', 'csv']).default('json'),
  },
  errors: ['NAME_SERVICE_UNAVAILABLE'],
  answers: {
    200: {
      description: 'The usage, including sessions and jobs that are still running.',
      headers: { 'Content-Disposition': 'The file name, for csv.' },
      body: usageAnswer,
      texts: {
        'text/csv': 'A header line, then one line per item. In UTF-8 with a byte-order mark.',
      },
    },
  },
} as const

/** The route for the usage of all users, for administrators. */
export function usageRoutes(api: Api, { pastUse }: UsageParts): void {
  api.add('admin', getUsage, async (request) => {
    const { query } = request
    const { by, user, group } = query
    const { from, to } = usagePeriod(query, new Date())
    if (from > to) throw new AtelierError('BAD_REQUEST', `from: must not be later than ${to}.`)
    const reached = ofUsers(await pastUse.monthly(from, to), await reachedUsers(request))
    const all = reached.filter((use) => use.user === (user ?? use.user))
    const needsGroups = by === 'group' || group !== undefined
    const groups = await groupsOfAll(needsGroups ? all.map((use) => use.user) : [])
    const uses = all.filter((use) => group === undefined || groups.get(use.user)?.includes(group))
    const items = [...usageRows(uses, by, (each) => groups.get(each) ?? [])]
    const report = { by, from, to, items, total: usageTotal(uses) }
    if (query.format === 'json') return { status: 200, body: report }
    const file = `atelier-usage-by-${by}-${from}-to-${to}.csv`
    const headers = { 'Content-Disposition': `attachment; filename="${file}"` }
    const content = Readable.from([usageCsv(report)])
    return { status: 200, headers, text: { type: 'text/csv', content } }
  })
}

/** Returns the groups of each user, without the private group that has the user's name. A deleted account has none. */
async function groupsOfAll(
  users: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const groups = new Map<string, readonly string[]>()
  const lookUp = async (user: string) => {
    if ((await findAccount(user)) === undefined) return
    groups.set(
      user,
      (await groupsOf(user)).filter((group) => group !== user),
    )
  }
  const distinct = [...new Set(users)]
  for (let at = 0; at < distinct.length; at += AT_ONCE) {
    await Promise.all(distinct.slice(at, at + AT_ONCE).map(lookUp))
  }
  return groups
}
