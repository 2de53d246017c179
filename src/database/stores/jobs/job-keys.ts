import type { Database } from '../../connect.ts'
import { storableText } from '../../storable-text.ts'

export const KEY_LIFE = "interval '24 hours'"

/** Frees an idempotency key that its user has last used before its lifetime. */
export async function expireKey(
  database: Pick<Database, 'query'>,
  user: string,
  key: string,
): Promise<void> {
  await database.query(
    `update atelier.jobs set idempotency_key = null
     where user_name = $1 and idempotency_key = $2 and created_at <= now() - ${KEY_LIFE}`,
    [user, key].map(storableText),
  )
}
