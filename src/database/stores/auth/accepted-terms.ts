import type { Origin } from '../../../audit/audit-event.ts'
import type { AcceptedTerms } from '../../../auth/terms.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'
import { accessValue } from '../users/access-check.ts'

export class PostgresAcceptedTerms extends PostgresStore implements AcceptedTerms {
  async versionOf(user: string): Promise<string | null> {
    const [row] = await this.database.query<{ accepted_terms: string | null }>(
      'select accepted_terms from atelier.users where user_name = $1',
      [storableText(user)],
    )
    return row?.accepted_terms ?? null
  }

  async accept(user: string, version: string, origin?: Origin): Promise<boolean> {
    const rows = await this.database.query(
      `insert into atelier.users (user_name, accepted_terms) select $1, $2 where atelier.require_access($3)
       on conflict (user_name) do update set accepted_terms = $2 where users.accepted_terms is distinct from $2
       returning user_name`,
      [storableText(user), storableText(version), accessValue(origin)],
    )
    return rows.length > 0
  }
}
