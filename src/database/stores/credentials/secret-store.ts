import type { SecretOwner, SecretStore, StoredSecret } from '../../../credentials/secrets/secret.ts'
import type { Database } from '../../connect.ts'
import { storableText } from '../../storable-text.ts'
import { accessValue } from '../users/access-check.ts'

/** Stores the secrets of users and groups. */
export function secretStore(database: Pick<Database, 'query'>): SecretStore {
  const columnOf = ({ user }: SecretOwner) => (user === null ? 'group_name' : 'user_name')
  const nameOf = (owner: SecretOwner) =>
    storableText(owner.user === null ? owner.group : owner.user)
  return {
    list: (user) =>
      database.query<StoredSecret>(
        `select user_name as user, group_name as group, name, sealed, is_file as "isFile", is_automatic as "isAutomatic",
           changed_at as "changedAt"
         from atelier.secrets where user_name is null or user_name = $1 order by group_name nulls last, name`,
        [user && storableText(user)],
      ),

    async put(owner, { name, isFile, isAutomatic }, sealed, origin) {
      await database.query(
        `insert into atelier.secrets (${columnOf(owner)}, name, sealed, is_file, is_automatic)
         select $1, $2, $3, $4, $5 where atelier.require_access($6)
         on conflict (${columnOf(owner)}, name) do update set sealed = $3, is_file = $4, is_automatic = $5, changed_at = now()`,
        [nameOf(owner), name, sealed, isFile, isAutomatic, accessValue(origin)],
      )
    },

    async remove(owner, name) {
      const statement = `delete from atelier.secrets where ${columnOf(owner)} = $1 and name = $2 returning 1`
      return (await database.query(statement, [nameOf(owner), storableText(name)])).length > 0
    },
  }
}
