import type { KeyStore, StoredKey } from '../../../credentials/issuer/signing-keys.ts'
import type { Kept, KeptContent, KeptStore } from '../../../credentials/kept-credentials.ts'
import type { Database } from '../../connect.ts'
import { storableText } from '../../storable-text.ts'
import { accessValue } from '../users/access-check.ts'

/** Stores the signing keys that the cluster key with this fingerprint has sealed. A new cluster key ends all others. */
export function signingKeyStore(database: Pick<Database, 'query'>, fingerprint: string): KeyStore {
  return {
    // A key stays for an hour after its last token, and for another one because clocks differ.
    list: () =>
      database.query<StoredKey>(
        `with gone as (
           delete from atelier.signing_keys where sealed_with <> $1 or signs_from < (
             select max(signs_from) from atelier.signing_keys where sealed_with = $1 and signs_from < now() - interval '2 hours')
           returning id)
         select id, sealed, signs_from as "signsFrom" from atelier.signing_keys where id not in (table gone) order by signs_from`,
        [fingerprint],
      ),

    async add({ id, sealed }, afterSeconds, isOnly) {
      const [row] = await database.query<{ signs_from: Date }>(
        `with others as (delete from atelier.signing_keys where $5)
         insert into atelier.signing_keys values ($1, $2, $3, now() + make_interval(secs => $4)) returning signs_from`,
        [id, sealed, fingerprint, afterSeconds, isOnly],
      )
      if (row === undefined) throw new Error('the insert returned no key')
      return row.signs_from
    },
  }
}

const KEPT = `select id, user_name as user, name, sealed, created_at as "createdAt", renew_at as "renewAt", ends_at as "endsAt",
    keep_alive_at as "keepAliveAt"
  from atelier.kept_credentials`
const IS_FREE = 'coalesce(held_until < now(), true)'

/** Stores the OAuth connections and Kerberos tickets of users. */
export function keptStore(database: Pick<Database, 'query'>): KeptStore {
  const values = ({ sealed, renewAt, endsAt, keepAliveAt = null }: KeptContent) => [
    sealed,
    renewAt,
    endsAt,
    keepAliveAt,
  ]
  const changes = async (statement: string, ...given: readonly unknown[]) =>
    (await database.query(`${statement} returning 1`, given)).length > 0
  return {
    async find(user, name) {
      const statement = `${KEPT} where user_name = $1 and name = $2`
      return (await database.query<Kept>(statement, [user, name].map(storableText)))[0]
    },

    due: (name) =>
      database.query<Kept>(
        `${KEPT} where name = $1 and renew_at < now() and ${IS_FREE} order by renew_at limit 100`,
        [name],
      ),

    unused: (name) =>
      database.query<Kept>(
        `${KEPT} where name = $1 and sealed is not null and keep_alive_at < now()
         and ${IS_FREE} limit 100`,
        [name],
      ),

    async put(user, name, content, origin) {
      await changes(
        `insert into atelier.kept_credentials (user_name, name, sealed, renew_at, ends_at, keep_alive_at) select $1, $2, $3, $4, $5, $6
         where atelier.require_access($7)
           and not exists (select from atelier.users where user_name = $1 and locked_at is not null)
         on conflict (user_name, name) do update set id = excluded.id, sealed = $3, renew_at = $4, ends_at = $5,
           keep_alive_at = $6, created_at = now(), held_until = null`,
        storableText(user),
        name,
        ...values(content),
        accessValue(origin),
      )
    },

    hold: ({ id, sealed }) =>
      changes(
        `update atelier.kept_credentials set held_until = now() + interval '30 seconds' where id = $1 and sealed = $2 and ${IS_FREE}`,
        id,
        sealed,
      ),

    async update(id, content) {
      const statement = `update atelier.kept_credentials set sealed = $2, renew_at = $3, ends_at = $4, keep_alive_at = $5, held_until = null where id = $1`
      await changes(statement, id, ...values(content))
    },

    remove: (user, name) =>
      changes(
        'delete from atelier.kept_credentials where user_name = $1 and name = $2',
        storableText(user),
        storableText(name),
      ),
  }
}
