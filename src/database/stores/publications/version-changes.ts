// The changes of a publication's versions. Each runs in a transaction.
import { AtelierError } from '../../../errors.ts'
import type { Draft, Owned } from '../../../publications/publication-store.ts'
import { KEPT_VERSIONS } from '../../../publications/publication.ts'
import type { Transaction } from '../../connect.ts'
import { storable } from '../../storable-text.ts'
import { lockPublication, requireRoom, usedBytes } from './publication-rows.ts'

/** Removes the versions beyond the count $2 or the bytes $3. The current one counts first, and then the newest. */
const PRUNE = `
  delete from atelier.publication_versions where id in (
    select id from (
      select versions.id, row_number() over ordered as place, sum(bytes) over ordered as total
      from atelier.publication_versions as versions join atelier.publications on publications.id = publication
      where publication = $1 and number is not null
      window ordered as (order by versions.id = current_version desc, number desc)) as ranked
    where place > 1 and (place > $2 or total > $3::float8))`

export async function addDraft(
  transaction: Transaction,
  owned: Owned,
  { id, content, files, bytes, readers, scheduledJob }: Draft,
  limit: number,
): Promise<boolean> {
  await lockPublication(transaction, owned)
  const handled = await transaction.query(
    `select from atelier.publication_versions where publication = $1 and scheduled_job = $2
     union all
     select from atelier.publications join atelier.jobs on jobs.id = $2
     where publications.id = $1 and (publications.schedule is null or ended_at <= followed_until)`,
    [owned.id, scheduledJob],
  )
  if (handled.length > 0) return false
  await requireRoom(transaction, owned, bytes, limit)
  await transaction.query(
    `insert into atelier.publication_versions (id, publication, content, files, bytes, readers, scheduled_job)
     values ($1, $2, $3, $4, $5, $6, $7)`,
    [id, owned.id, storable(content), JSON.stringify(files), bytes, readers, scheduledJob],
  )
  return true
}

export async function goLive(
  transaction: Transaction,
  owned: Owned,
  version: string,
  { limit, onlyIfNext }: { readonly limit: number; readonly onlyIfNext: boolean },
): Promise<void> {
  const { next } = await lockPublication(transaction, owned)
  if (onlyIfNext && next !== version) return
  const changed = await transaction.query(
    `update atelier.publications
     set current_version = versions.id, next_version = null, problem = null, crash = null,
       readers = coalesce(versions.readers, publications.readers),
       followed_until = greatest(followed_until, (select ended_at from atelier.jobs where id = scheduled_job))
     from atelier.publication_versions as versions where publications.id = $1 and versions.id = $2 returning 1`,
    [owned.id, version],
  )
  if (changed.length === 0) throw removedMeanwhile()
  await transaction.query(
    `update atelier.publication_versions set readers = null, scheduled_job = null, number = coalesce(number,
       (select coalesce(max(number), 0) + 1 from atelier.publication_versions where publication = $1))
     where id = $2`,
    [owned.id, version],
  )
  await removeUntried(transaction, next)
  const room = limit - (await usedBytes(transaction, owned.user, owned.id))
  await transaction.query(PRUNE, [owned.id, KEPT_VERSIONS, room])
}

/** Without a current version, the new readers count at once. They then remain if the first start fails. */
export async function tryNext(
  transaction: Transaction,
  owned: Owned,
  version: string,
): Promise<void> {
  const { next } = await lockPublication(transaction, owned)
  const changed = await transaction.query(
    `update atelier.publications
     set next_version = nullif(versions.id, current_version), problem = null,
       readers = coalesce(case when current_version is null then versions.readers end, publications.readers)
     from atelier.publication_versions as versions where publications.id = $1 and versions.id = $2 returning 1`,
    [owned.id, version],
  )
  if (changed.length === 0) throw removedMeanwhile()
  if (next !== version) await removeUntried(transaction, next)
}

/** Removes a version if it has never been live. */
export async function removeUntried(
  transaction: Transaction,
  version: string | null,
): Promise<void> {
  await transaction.query(
    'delete from atelier.publication_versions where id = $1 and number is null',
    [version],
  )
}

function removedMeanwhile(): AtelierError {
  return new AtelierError('STATE_CHANGED', 'This version was removed meanwhile. Publish it again.')
}
