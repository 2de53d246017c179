import { AtelierError } from '../../../errors.ts'
import type { Owned } from '../../../publications/publication-store.ts'
import { formatBytes } from '../../../system/formats/format-usage.ts'
import type { Transaction } from '../../connect.ts'
import { accessValue } from '../users/access-check.ts'

/** A row of publication_versions as a `Version`. */
export const VERSION_JSON = `content || jsonb_build_object('id', id, 'number', number, 'bytes', bytes,
  'createdAt', to_char(created_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"'))`

export const LIST_PUBLICATIONS = `
  select id, user_name as user, name, readers, schedule, schedule_shows_code as "scheduleShowsCode",
    closed_reason as "closedReason", offered_to as "offeredTo", problem, crash, visits, created_at as "createdAt",
    (select ${VERSION_JSON} from atelier.publication_versions where id = current_version) as current,
    (select ${VERSION_JSON} from atelier.publication_versions where id = next_version) as next,
    array(select distinct user_name from atelier.team_members
          where 'team:' || team = any (readers) and not is_absent order by 1) as "teamMembers"
  from atelier.publications where ($1::text[] is null or id = any ($1)) and user_name = coalesce($2, user_name)`

/** The bytes of the user $1, without the versions of the publication $2 that a new one may replace. */
const USED_BYTES = `
  select coalesce(sum(bytes), 0)::float8 as bytes
  from atelier.publication_versions join atelier.publications on publications.id = publication
  where user_name = $1 and (publication is distinct from $2 or number is null)`

/** Repeats the access check of the request, and lets only one transaction at a time change the publications of a user. */
export async function lockOwner(transaction: Transaction, { user, origin }: Owned): Promise<void> {
  await transaction.query('select atelier.require_access($1)', [accessValue(origin)])
  await transaction.query(
    `select pg_advisory_xact_lock(hashtext('atelier.publications'), hashtext($1))`,
    [user],
  )
}

/** Like `lockOwner`, and locks the publication. Throws PUBLICATION_NOT_FOUND unless the user owns it. */
export async function lockPublication(transaction: Transaction, owned: Owned) {
  await lockOwner(transaction, owned)
  const [row] = await transaction.query<{ current: string | null; next: string | null }>(
    `select current_version as current, next_version as next from atelier.publications
     where id = $1 and user_name = $2 for no key update`,
    [owned.id, owned.user],
  )
  if (row === undefined) throw new AtelierError('PUBLICATION_NOT_FOUND')
  return row
}

export async function usedBytes(
  database: Transaction,
  user: string,
  without: string | null = null,
): Promise<number> {
  const [row] = await database.query<{ bytes: number }>(USED_BYTES, [user, without])
  return row?.bytes ?? 0
}

/** Throws LIMIT_REACHED unless `bytes` fit beside the user's other publications. */
export async function requireRoom(
  transaction: Transaction,
  { id, user }: Owned,
  bytes: number,
  limit: number,
): Promise<void> {
  const used = await usedBytes(transaction, user, id)
  if (used + bytes <= limit) return
  throw new AtelierError(
    'LIMIT_REACHED',
    `This needs ${formatBytes(bytes)}, and your other publications take ${formatBytes(used)} of your ${formatBytes(limit)}. Publish less, remove a publication, or ask your administrator to raise published_mib.`,
  )
}

/** Throws PUBLICATION_EXISTS if another publication of the user has this name. */
export async function requireFreeName(
  transaction: Transaction,
  { id, user }: Owned,
  name: string,
): Promise<void> {
  const rows = await transaction.query(
    'select from atelier.publications where user_name = $1 and name = $2 and id <> $3',
    [user, name, id],
  )
  if (rows.length === 0) return
  throw new AtelierError(
    'PUBLICATION_EXISTS',
    `You have a publication ${name} already. Choose another name.`,
  )
}
