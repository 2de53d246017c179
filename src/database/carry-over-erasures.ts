import { ERASED } from '../auth/users/user.ts'
import type { Step } from './carry-over-work.ts'
import type { Transaction } from './connect.ts'
import { eraseUser } from './stores/users/change-owner.ts'

/**
 * Erases the users again who were erased after the backup, and returns their names. The proof is a pseudonym in the later
 * copy of a user's last audit entry. A missing row would be none, because the replaced database may be damaged.
 */
export async function repeatErasures({
  client,
  continues,
}: Step): Promise<readonly string[] | null> {
  if (!continues) return null
  const { rows } = await client.query<{ name: string; pseudonym: string }>(
    `select last.user_name as name, later.user_name as pseudonym
     from (select distinct on (user_name) user_name, id, action from atelier.audit_log
           where user_name in (select user_name from atelier.users)
           order by user_name, number desc) as last
     join atelier_replaced.audit_log as later using (id)
     where starts_with(later.user_name, $1) and last.action <> 'user.released' order by name`,
    [ERASED],
  )
  const transaction: Transaction = {
    query: async (text, values = []) => (await client.query(text, [...values])).rows,
  }
  for (const { name, pseudonym } of rows) {
    // Work that ran during the backup had ended before the erasure.
    await client.query(
      `update atelier.sessions set state = 'Stopped' where user_name = $1 and state <> 'Failed'`,
      [name],
    )
    await client.query(
      `update atelier.jobs set state = 'Killed', ended_at = state_at
       where user_name = $1 and state not in ('Finished', 'Failed', 'Killed', 'Canceled')`,
      [name],
    )
    await eraseUser(transaction, { name, pseudonym })
    await client.query('delete from atelier.audit_inbox where $1 in (user_name, actor)', [name])
  }
  await client.query(
    `select atelier.erase_audit_entries(coalesce(json_agg(to_jsonb(later) || jsonb_build_object('user', later.user_name)), '[]'))
     from atelier_replaced.audit_log as later join atelier.audit_log as restored using (number, hash)
     where (later.user_name, later.actor, later.details) is distinct from (restored.user_name, restored.actor, restored.details)
       and strpos(later::text, $1) > 0`,
    [ERASED],
  )
  return rows.map(({ name }) => name)
}
