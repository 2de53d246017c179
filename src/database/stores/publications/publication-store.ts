import { AtelierError } from '../../../errors.ts'
import type {
  Owned,
  PublicationChanges,
  PublicationStore,
} from '../../../publications/publication-store.ts'
import type { Publication, Version } from '../../../publications/publication.ts'
import type { PackedFile } from '../../../system/files/pack.ts'
import type { Database, Transaction } from '../../connect.ts'
import { sendHint } from '../../hints.ts'
import { storable } from '../../storable-text.ts'
import {
  LIST_PUBLICATIONS,
  lockOwner,
  lockPublication,
  requireFreeName,
  requireRoom,
  usedBytes,
  VERSION_JSON,
} from './publication-rows.ts'
import { addDraft, goLive, removeUntried, tryNext } from './version-changes.ts'

const WITHOUT_SCHEDULE =
  'The schedule of its earlier owner does not update it. Publish a schedule of your own under its name.'

const IS_EMPTY = `schedule is null and problem is null
  and not exists (select from atelier.publication_versions where publication = publications.id)`

/** A job from "Run again" counts for the schedule of its first job. */
const NEW_RESULTS = `
  select publications.id, newest.id as job from atelier.publications, lateral (
    select jobs.id from atelier.jobs
    where user_name = publications.user_name and state = 'Finished' and exit_code = 0
      and ended_at > coalesce(followed_until, '-infinity')
      and coalesce(jobs.schedule, (select first.schedule from atelier.jobs as first where first.id = jobs.first_job))
        = publications.schedule
    order by ended_at desc limit 1) as newest
  where publications.schedule is not null`

const COUNT_VISIT = `
  with visit as (
    insert into atelier.publication_visits (key) values ($2)
    on conflict (key) do update set visited_at = now() where publication_visits.visited_at < now() - interval '1 hour'
    returning key)
  update atelier.publications set visits = visits + 1 where id = $1 and exists (table visit) returning id`

export function publicationStore(
  database: Pick<Database, 'query' | 'transaction'>,
): PublicationStore {
  const changing = async <T>(id: string, work: (transaction: Transaction) => Promise<T>) => {
    const result = await database.transaction(work)
    sendHint(database, { kind: 'publication', id })
    return result
  }
  /** Runs one statement about the publication $1, and returns whether it has changed a row. */
  const update = async (statement: string, id: string, ...values: unknown[]) => {
    const isChanged = (await database.query(statement, [id, ...values])).length > 0
    if (isChanged) sendHint(database, { kind: 'publication', id })
    return isChanged
  }
  return {
    list: (ids) => database.query<Publication>(LIST_PUBLICATIONS, [ids, null]),
    ofUser: (user) => database.query<Publication>(LIST_PUBLICATIONS, [null, user]),
    ensure: (owned) => database.transaction((transaction) => ensure(transaction, owned)),
    change: (owned, changes) => changing(owned.id, (each) => change(each, owned, changes)),
    accept: (taken, limit) => changing(taken.id, (each) => accept(each, taken, limit)),
    remove: (owned) =>
      changing(owned.id, async (transaction) => {
        await lockPublication(transaction, owned)
        await transaction.query('delete from atelier.publications where id = $1', [owned.id])
      }),
    usedBytes: (user) => usedBytes(database, user),

    addDraft: (owned, draft, limit) =>
      database.transaction((transaction) => addDraft(transaction, owned, draft, limit)),
    async addParts(version, first, parts) {
      // One parameter, because Postgres would get a list of them as text.
      const rows = await database.query(
        `insert into atelier.publication_parts (version, position, content)
         select id, $2::int + part, substr($3::bytea, part * $4::int + 1, $4)
         from atelier.publication_versions, generate_series(0, $5::int - 1) as part where id = $1 returning 1`,
        [version, first, Buffer.concat(parts), parts[0]?.length, parts.length],
      )
      if (rows.length === 0) throw new AtelierError('PUBLICATION_NOT_FOUND')
    },
    removeDraft: (id, version) =>
      changing(id, async (transaction) => {
        const [row] = await transaction.query<{ next: string | null }>(
          'select next_version as next from atelier.publications where id = $1 for update',
          [id],
        )
        // The statement that has failed may have taken effect.
        if (row?.next !== version) await removeUntried(transaction, version)
        await transaction.query(`delete from atelier.publications where id = $1 and ${IS_EMPTY}`, [
          id,
        ])
      }),
    goLive: (owned, version, limit, onlyIfNext = false) =>
      changing(owned.id, (each) => goLive(each, owned, version, { limit, onlyIfNext })),
    tryNext: (owned, version) => changing(owned.id, (each) => tryNext(each, owned, version)),
    failNext: (id, version, problem) =>
      changing(id, async (transaction) => {
        const rows = await transaction.query(
          'update atelier.publications set next_version = null, problem = $3 where id = $1 and next_version = $2 returning 1',
          [id, version, storable(problem)],
        )
        if (rows.length > 0) await removeUntried(transaction, version)
      }),
    noteCrash: (id, version, crash) =>
      update(
        `update atelier.publications set crash = $3
         where id = $1 and current_version = $2 and crash ->> 'run' is distinct from $3::jsonb ->> 'run' returning 1`,
        id,
        version,
        storable(crash),
      ),

    async versions(id) {
      const rows = await database.query<{ version: Version }>(
        `select ${VERSION_JSON} as version from atelier.publication_versions
         where publication = $1 and number is not null order by number desc`,
        [id],
      )
      return rows.map(({ version }) => version)
    },
    async files(version) {
      const [row] = await database.query<{ files: readonly PackedFile[] }>(
        'select files from atelier.publication_versions where id = $1',
        [version],
      )
      return row?.files
    },
    async parts(version, first, count) {
      const rows = await database.query<{ content: Buffer }>(
        'select content from atelier.publication_parts where version = $1 and position >= $2 order by position limit $3',
        [version, first, count],
      )
      return rows.map(({ content }) => content)
    },

    newResults: () => database.query<{ id: string; job: string }>(NEW_RESULTS),
    async noteResult(id, job, problem) {
      await update(
        `update atelier.publications set followed_until = ended_at, problem = $3 from atelier.jobs
         where publications.id = $1 and jobs.id = $2 and ended_at > coalesce(followed_until, '-infinity') returning 1`,
        id,
        job,
        storable(problem),
      )
    },

    countVisit: async (id, key) => void (await update(COUNT_VISIT, id, key)),
    async removeLeftovers() {
      const isOld = `created_at < now() - interval '1 hour'`
      await database.query(
        `delete from atelier.publication_versions as versions where number is null and ${isOld}
           and not exists (select from atelier.publications where id = publication and next_version = versions.id)`,
      )
      await database.query(`delete from atelier.publications where ${isOld} and ${IS_EMPTY}`)
      await database.query(
        `delete from atelier.publication_visits where visited_at < now() - interval '1 hour'`,
      )
    },
  }
}

async function ensure(transaction: Transaction, owned: Owned & { name: string }): Promise<string> {
  const { id, user, name } = owned
  await lockOwner(transaction, owned)
  const [existing] = await transaction.query<{ id: string }>(
    'select id from atelier.publications where user_name = $1 and name = $2',
    [user, name],
  )
  if (existing !== undefined) return existing.id
  await transaction.query(
    'insert into atelier.publications (id, user_name, name) values ($1, $2, $3)',
    [id, user, name],
  )
  return id
}

async function change(
  transaction: Transaction,
  owned: Owned,
  changes: PublicationChanges,
): Promise<void> {
  const { id } = owned
  const { name, readers } = changes
  await lockPublication(transaction, owned)
  if (name !== undefined) await requireFreeName(transaction, owned, name)
  await transaction.query(
    `update atelier.publications set name = coalesce($3, name), readers = coalesce($4, readers),
       followed_until = case when $2::jsonb ? 'schedule' and schedule is distinct from $2 ->> 'schedule' then null else followed_until end,
       schedule = case when $2 ? 'schedule' then $2 ->> 'schedule' else schedule end,
       schedule_shows_code = coalesce(($2 ->> 'scheduleShowsCode')::boolean, schedule_shows_code),
       closed_reason = case when $2 ? 'closedReason' then $2 ->> 'closedReason' else closed_reason end,
       offered_to = case when $2 ? 'offeredTo' then $2 ->> 'offeredTo' else offered_to end
     where id = $1`,
    [id, JSON.stringify(changes), name, readers],
  )
  if (readers === undefined) return
  // Otherwise a version that is about to go live would undo this change.
  await transaction.query(
    'update atelier.publication_versions set readers = null where publication = $1 and readers is not null',
    [id],
  )
}

/** A schedule stays with its owner, and so does a version that has not gone live. */
async function accept(
  transaction: Transaction,
  taken: Owned & { name: string; version: string | null },
  limit: number,
): Promise<void> {
  const { id, user, name, version } = taken
  await lockOwner(transaction, taken)
  await requireFreeName(transaction, taken, name)
  const rows = await transaction.query(
    `update atelier.publications
     set user_name = $2, name = $3, offered_to = null, schedule = null, next_version = null, crash = null,
       problem = case when schedule is not null then $5::jsonb end
     where id = $1 and offered_to = $2 and current_version is not distinct from $4 returning 1`,
    [
      id,
      user,
      name,
      version,
      storable({ message: WITHOUT_SCHEDULE, log: null, at: new Date().toISOString() }),
    ],
  )
  if (rows.length === 0) throw new AtelierError('PUBLICATION_NOT_FOUND')
  await transaction.query(
    'delete from atelier.publication_versions where publication = $1 and number is null',
    [id],
  )
  const [{ bytes = 0 } = {}] = await transaction.query<{ bytes?: number }>(
    'select coalesce(sum(bytes), 0)::float8 as bytes from atelier.publication_versions where publication = $1',
    [id],
  )
  await requireRoom(transaction, taken, bytes, limit)
}
