import { Readable } from 'node:stream'
import { z } from 'zod'
import {
  END_STATES,
  type HistoryCursor,
  type HistoryQuery,
  WORK_KINDS,
} from '../../database/history/history-entry.ts'
import type { HistoryStore } from '../../database/history/history-store.ts'
import { ideName } from '../sessions/ide-name.ts'
import type { Api } from '../api.ts'
import { queryInteger, queryList, queryUser, readCursor, writeCursor } from '../request-fields.ts'
import { HISTORY_CSV_HEAD, historyCsv } from './history-csv.ts'
import { historyResponse, historyJson, useResponse, useJson } from './history-json.ts'
import { requestedUsers, type Caller, isByRole } from '../others.ts'
import { withoutOutput } from '../../jobs/job-sentences.ts'

export interface HistoryDeps {
  readonly history: Pick<HistoryStore, 'list' | 'use'>
}

const SORT = '-endedAt'
const CSV_PAGE = 1000
const moment = z.iso.datetime({ offset: true }).transform((text) => new Date(text))

const listHistory = {
  id: 'listHistory',
  right: 'view',
  method: 'get',
  path: '/history',
  summary: 'List your sessions and jobs that have ended, latest first',
  description: 'Administrators with the scope "admin" can list those of other users.',
  query: {
    user: queryUser,
    kind: z.enum(WORK_KINDS).optional(),
    ide: ideName.optional().describe('Only sessions with this IDE.'),
    state: queryList(END_STATES).optional().describe('Filter by final state.'),
    from: moment.optional().describe('Only items that ended at this time or later.'),
    to: moment.optional().describe('Only items that ended before this time.'),
    limit: queryInteger(1, 200, 50).describe('Maximum number of items.'),
    cursor: z.string().max(500).optional().describe('The `next` value of the previous page.'),
    format: z
      .enum(['json', 'csv'])
      .default('json')
      .describe('csv: the complete list as a spreadsheet file; `limit` and `cursor` are ignored.'),
  },
  errors: ['ADMINISTRATORS_ONLY'],
  responses: {
    200: {
      description: 'One page. `next` is the cursor of the next page, or null on the last page.',
      headers: { 'Content-Disposition': 'The file name, for csv.' },
      body: z.object({ items: z.array(historyResponse), next: z.string().nullable() }),
      texts: {
        'text/csv': 'A header line, then one line per item. In UTF-8 with a byte-order mark.',
      },
    },
  },
} as const

const getUse = {
  id: 'getUse',
  right: 'usage',
  method: 'get',
  path: '/history/use',
  summary: 'Your resource use this month',
  description: 'Administrators with the scope "admin" can query other users.',
  query: { user: queryUser.describe('For administrators: another user.') },
  errors: ['ADMINISTRATORS_ONLY'],
  responses: {
    200: { description: 'Resource use since the start of the month (UTC).', body: useResponse },
  },
} as const

/** Routes for ended sessions and jobs, and for resource use. */
export function historyRoutes(api: Api, { history }: HistoryDeps): void {
  api.add('read', listHistory, async (request) => {
    const { user: wanted, state, from, to, limit, cursor, format, kind, ide } = request.query
    const owners = await requestedUsers(request, wanted)
    const query = { ...owners, kind, ide, states: state, endedFrom: from, endedBefore: to }
    if (format === 'csv') {
      if (owners.user !== request.user) {
        const details = { report: 'history', from: from?.toISOString(), until: to?.toISOString() }
        request.record?.({ action: 'admin.exported', user: owners.user, details })
      }
      const headers = { 'Content-Disposition': 'attachment; filename="atelier-history.csv"' }
      const content = Readable.from(csvOf(shownTo(request, history), query))
      return { status: 200, headers, text: { type: 'text/csv', content } }
    }
    const after = cursor === undefined ? undefined : placeOf(cursor)
    // One extra item shows whether there is another page.
    const found = await shownTo(request, history).list({ ...query, after, limit: limit + 1 })
    const page = found.slice(0, limit)
    const last = found.length > limit ? page.at(-1)?.place : undefined
    const next =
      last === undefined
        ? null
        : writeCursor({ sort: SORT, time: last.endedAtMicros, id: last.run })
    return { status: 200, body: { items: page.map(({ entry }) => historyJson(entry)), next } }
  })

  api.add('read', getUse, async (request) => {
    const { user = request.user } = await requestedUsers(request, request.query.user)
    const now = new Date()
    const from = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth(), 1))
    return { status: 200, body: useJson(await history.use(user, from), from, now) }
  })
}

/** Returns the history as this reader may see it. */
function shownTo(reader: Caller, history: Pick<HistoryStore, 'list'>): Pick<HistoryStore, 'list'> {
  return {
    list: async (query) =>
      (await history.list(query)).map(({ entry, place }) => ({
        place,
        entry: isByRole(reader, entry) ? { ...entry, reason: withoutOutput(entry.reason) } : entry,
      })),
  }
}

function placeOf(cursor: string): HistoryCursor {
  const { time, id } = readCursor(cursor, SORT)
  return { endedAtMicros: time, run: id }
}

/** Reads page by page, so that a long history never fills the memory. */
async function* csvOf(
  history: Pick<HistoryStore, 'list'>,
  query: Omit<HistoryQuery, 'limit' | 'after'>,
): AsyncGenerator<string> {
  yield HISTORY_CSV_HEAD
  let after: HistoryCursor | undefined
  do {
    const page = await history.list({ ...query, after, limit: CSV_PAGE })
    yield page.map(({ entry }) => historyCsv(historyJson(entry))).join('')
    after = page.length === CSV_PAGE ? page.at(-1)?.place : undefined
  } while (after !== undefined)
}
