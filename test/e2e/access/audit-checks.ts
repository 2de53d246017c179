import { readFileSync } from 'node:fs'
import type { Test } from 'tap'
import { AUDIT_ACTIONS } from '../../../src/audit/audit-event.ts'
import type { Database } from '../../../src/database/connect.ts'
import { routeOf } from './routes.ts'
import type { Row } from './table.ts'

/** A request that has succeeded, with the times before and after it. */
export interface Success {
  readonly row: Row
  readonly actor: string | undefined
  readonly from: Date
  readonly to: Date
}

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8')

/** Reads what audit-table.txt says about each route. */
function readAuditTable(): ReadonlyMap<string, string> {
  const rows = read('audit-table.txt').matchAll(/^([A-Z]+) +(\S+) +-> (.+)$/gm)
  return new Map([...rows].map(([, method, path, entry = '']) => [`${method} ${path}`, entry]))
}

/** Checks that audit-table.txt is complete, and that the requests have written the entries that it names. */
export async function checkAudit(
  t: Test,
  database: Pick<Database, 'query'>,
  rows: readonly Row[],
  successes: readonly Success[],
): Promise<void> {
  const table = readAuditTable()
  const changing = rows.filter((row) => row.isOfRouter && row.method !== 'GET')
  const routes = new Set(changing.map((row) => routeOf(row.method, row.target)))
  t.strictSame([...table.keys()].toSorted(), [...routes].toSorted(), 'each route has a row')

  for (const [route, entry] of table) {
    if (/^none: \w+ \w+/.test(entry)) continue
    const [action = '', file] = entry.split(' in ')
    const requests = successes.filter(({ row }) => routeOf(row.method, row.target) === route)
    const problems = action in AUDIT_ACTIONS ? [] : ['there is no such action']
    if (file !== undefined) {
      if (!read(`../../${file}`).includes(action)) problems.push('the file does not check it')
    } else if (requests.length === 0) problems.push('no request has succeeded')
    for (const request of file === undefined ? requests : []) {
      if (!(await hasEntry(database, action, request))) problems.push(`none for ${request.actor}`)
    }
    t.strictSame(problems, [], `${route} writes ${entry}`)
  }
}

/** The caller has waited until the node has stored its entries. Times have been rounded to milliseconds. */
async function hasEntry(database: Pick<Database, 'query'>, action: string, request: Success) {
  const found = await database.query(
    `select from (select action, actor, at from atelier.audit_log union all select action, actor, at from atelier.audit_inbox) as entries
     where action = $1 and actor = $2 and at between $3 and $4::timestamptz + interval '1 ms'`,
    [action, request.actor, request.from, request.to],
  )
  return found.length > 0
}
