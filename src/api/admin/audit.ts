import { Readable } from 'node:stream'
import { z } from 'zod'
import { detailsSchema } from '../../audit/audit-entry.ts'
import { ACTION_FILTERS } from '../../audit/audit-event.ts'
import type { AuditStore } from '../../audit/audit-store.ts'
import { searchEntries } from '../../audit/search-entries.ts'
import { pageResponse, textOrNull, time } from '../response-fields.ts'
import type { Api } from '../api.ts'
import { reachedUsers } from '../others.ts'
import { queryInteger, readCursor, writeCursor } from '../request-fields.ts'
import { auditExport, EXPORT_TYPES } from './audit-export.ts'

export interface AuditDeps {
  readonly auditStore: Pick<AuditStore, 'list'>
}

const SORT = '-number'
/** Time limit of one request in ms. The client continues the search with another request. */
const SEARCH_MS = 3000

const entryResponse = z
  .object({
    number: z.int().describe('The place in the log, from 1 and without gaps.'),
    id: z.string(),
    at: time.describe('When it happened.'),
    action: z.string().describe('Later versions may add actions.'),
    user: textOrNull.describe('The user whose access, work or files it concerns.'),
    actor: textOrNull.describe('The user or account that acted, if known.'),
    address: textOrNull.describe('The IP address of the client.'),
    node: textOrNull.describe('The node that saw it; null for the database and commands.'),
    details: detailsSchema.describe('Further facts, which depend on the action.'),
    storedAt: time.describe('When it was added to the log.'),
    key: z.string().describe('The fingerprint of the cluster key.'),
    previous: z.string().describe('The hash of the entry before it.'),
    hash: z.string().describe('The keyed hash of all other fields.'),
  })
  .meta({ id: 'AuditEntry', description: 'An entry of the audit log.' })

const moment = z.iso.datetime({ offset: true }).transform((text) => new Date(text))
const text = z.string().min(1).max(256).optional()
const filter = {
  user: text.describe('Only entries with this user or actor.'),
  action: z.enum(ACTION_FILTERS).optional().describe('An action, or the part before its dot.'),
  search: text.describe('Text in the address, node or details, in any letter case.'),
  from: moment.optional().describe('Only entries of this time or later.'),
  to: moment.optional().describe('Only entries before this time.'),
}

const listAudit = {
  id: 'listAudit',
  right: 'audit',
  method: 'get',
  path: '/audit',
  summary: 'List the audit log, latest first',
  description:
    'A request searches for about 3 seconds, so a page may be short or empty although more entries match. Continue with `next` until it is null.',
  administrators: true,
  query: {
    ...filter,
    limit: queryInteger(1, 200, 50).describe('Maximum number of items.'),
    cursor: z.string().max(500).optional().describe('The `next` value of the previous page.'),
  },
  responses: { 200: pageResponse(entryResponse) },
} as const

const exportAudit = {
  id: 'exportAudit',
  right: 'audit',
  method: 'get',
  path: '/audit/export',
  summary: 'Download the audit log, oldest first',
  administrators: true,
  audited: true,
  query: { ...filter, format: z.enum(['jsonl', 'csv']).default('jsonl') },
  responses: {
    200: {
      description: 'All selected entries.',
      headers: { 'Content-Disposition': 'The file name.' },
      texts: {
        [EXPORT_TYPES.jsonl]: 'One entry per line, with all fields.',
        [EXPORT_TYPES.csv]:
          'A header line, then one line per entry. In UTF-8 with a byte-order mark.',
      },
    },
  },
} as const

export function auditRoutes(api: Api, { auditStore }: AuditDeps): void {
  api.add('admin', listAudit, async (request) => {
    const { limit, cursor, ...wanted } = request.query
    const selected = { ...wanted, users: await reachedUsers(request) }
    const before = cursor === undefined ? undefined : readCursor(cursor, SORT).time
    const until = performance.now() + SEARCH_MS
    const isOver = () => performance.now() > until
    const { entries, next } = await searchEntries(auditStore, selected, { before, limit, isOver })
    const nextCursor = next === undefined ? null : writeCursor({ sort: SORT, time: next, id: '' })
    return { status: 200, body: { items: entries, next: nextCursor } }
  })

  api.add('admin', exportAudit, async (request) => {
    const { format, ...wanted } = request.query
    const selected = { ...wanted, users: await reachedUsers(request) }
    // Before the response begins, an outage of the database can still be reported as an error.
    await auditStore.list({}, { after: 0, limit: 1 })
    const content = Readable.from(auditExport(auditStore, format, selected))
    // An export that breaks off must not look complete.
    content.once('error', () => request.ctx.res.destroy())
    const headers = { 'Content-Disposition': `attachment; filename="atelier-audit.${format}"` }
    return { status: 200, headers, text: { type: EXPORT_TYPES[format], content } }
  })
}
