import t from 'tap'
import type { AuditFilter } from '../../src/audit/audit-store.ts'
import { searchEntries } from '../../src/audit/search-entries.ts'
import { PostgresAuditStore } from '../../src/database/stores/audit/audit-store.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { entriesOf } from './fixtures.ts'

const database = await sharedDatabase(t)
const store = new PostgresAuditStore({ database })

// An entry every 1,000 numbers makes a log that is long but quick to write. The last entry follows a huge gap.
const LAST = 1e15
const MATCHES = [1000, 20_000, 21_000, 220_000, 221_000, 480_000, LAST]
await database.query(
  `insert into atelier.audit_log (number, id, at, stored_at, action, user_name, details, key, previous, hash)
   select number, gen_random_uuid(), now(), now(), 'file.uploaded', name, jsonb_build_object('path', name), '', '', ''
   from (select generate_series(1000, 500000, 1000)::bigint union select $2::bigint) as numbers (number),
     lateral (select case when number = any ($1::bigint[]) then 'needle' else 'hay' end) as names (name)`,
  [MATCHES, LAST],
)

/** Follows `next` to the end, and returns the numbers on each page. */
async function readPages(filter: AuditFilter, limit: number, isOver: () => boolean) {
  const pages: number[][] = []
  let before: number | undefined
  do {
    const { entries, next } = await searchEntries(store, filter, { before, limit, isOver })
    pages.push(entries.map(({ number }) => number))
    before = next
  } while (before !== undefined)
  return pages
}

for (const filter of [{ search: 'NEEDLE' }, { user: 'needle' }]) {
  t.test(`a long log is searched in parts for ${JSON.stringify(filter)}`, async (t) => {
    const latestFirst = MATCHES.toReversed()
    for (const limit of [1, 2, 50]) {
      const pages = await readPages(filter, limit, () => true)
      t.strictSame(pages.flat(), latestFirst, `out of time, with the limit ${limit}`)
      t.ok(pages.length > 3, 'each request stops after one part')
    }
    t.strictSame(await readPages(filter, 7, () => false), [latestFirst], 'with enough time')
    t.strictSame(await readPages(filter, 4, () => false), [
      latestFirst.slice(0, 4),
      latestFirst.slice(4),
    ])
    const exported = await entriesOf(database, filter)
    t.strictSame(
      exported.map(({ number }) => number),
      MATCHES,
      'an export continues after parts without a match',
    )
  })
}

t.test('the parts of a search neither overlap nor leave out an entry', async (t) => {
  const all = (await readPages({ search: 'hay' }, 200, () => true)).flat()
  t.strictSame([all.length, new Set(all).size], [494, 494])
})
