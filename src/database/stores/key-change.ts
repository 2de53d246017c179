import type { Database } from '../connect.ts'

/**
 * Revokes all API tokens and sign-in links, because the holder of the earlier cluster key may have created them, and returns
 * the number of tokens. `reseal` returns a refresh token for the new key, or undefined to leave it. No node may be running.
 */
export async function followNewKey(
  database: Pick<Database, 'query'>,
  reseal: (sealed: string) => Promise<string | undefined>,
): Promise<number> {
  const rows = await database.query<{ name: string; sealed: string }>(
    'select user_name as name, refresh_token as sealed from atelier.users where refresh_token is not null',
  )
  const revoked = await database.query(
    `with links as (delete from atelier.sign_in_links),
     resealed as (
       update atelier.users set refresh_token = next.sealed, version = version + 1
       from unnest($1::text[], $2::text[]) as next (name, sealed) where user_name = next.name and next.sealed is not null)
     delete from atelier.api_tokens returning id`,
    [rows.map(({ name }) => name), await Promise.all(rows.map(({ sealed }) => reseal(sealed)))],
  )
  return revoked.length
}
