import type { Transaction } from '../../../connect.ts'
import type { Hint } from '../../../hints.ts'
import type { PersonalTable } from '../personal-table.ts'

/** A change of a user also changes the members of teams, so the nodes read all publications again. */
const ALL: readonly Hint[] = [{ kind: 'readers', id: 'user' }]

/** The id replaces a name that the new owner uses already. */
const MOVE = `
  update atelier.publications as moved set user_name = $2,
    name = case when exists (select from atelier.publications where user_name = $2 and name = moved.name) then id else name end
  where user_name = $1 and $1 <> $2`

/** An app would run one person's code as another person. */
const CLOSE_APPS = `
  update atelier.publications set next_version = null, closed_reason = coalesce(closed_reason,
    (select 'Its earlier owner has left.' from atelier.publication_versions where id = current_version and content ->> 'form' = 'app'))
  where user_name = $1 and $1 <> $2`

/** Replaces the reader $1 with $2, or with null removes it. An offer follows too. */
async function replaceReader(transaction: Transaction, name: string, to: string | null) {
  await transaction.query(
    `update atelier.publications set readers = array_remove(array_replace(readers, $1, $2), null),
       offered_to = case when offered_to = $1 then $2 else offered_to end
     where $1 = any (readers) or offered_to = $1`,
    [name, to],
  )
  await transaction.query(
    `update atelier.publication_versions set readers = array_remove(array_replace(readers, $1, $2), null)
     where $1 = any (readers)`,
    [name, to],
  )
  return ALL
}

export const PUBLICATIONS: PersonalTable = {
  columns: ['user_name', 'offered_to'],
  async rename(transaction, { name, to }) {
    await transaction.query(MOVE, [name, to])
    return replaceReader(transaction, name, to)
  },
  async release(transaction, { name, dataTo }) {
    await transaction.query(CLOSE_APPS, [name, dataTo])
    await transaction.query(MOVE, [name, dataTo])
    return replaceReader(transaction, name, null)
  },
  async erase(transaction, { name }) {
    await transaction.query('delete from atelier.publications where user_name = $1', [name])
    return replaceReader(transaction, name, null)
  },
  export: { key: 'id', row: `to_jsonb(own) - 'problem' - 'crash'` },
  restore: { step: 'closePublications' },
}
