import type { Identity } from '../../../auth/openid/identity.ts'
import type { IdentityStore } from '../../../auth/openid/users.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

/** Stores what the identity provider said about users. */
export class PostgresOpenIdUsers extends PostgresStore implements IdentityStore {
  async save({ user, groups, uid, gid, home, email, realName }: Identity): Promise<void> {
    await this.database.query(
      `insert into atelier.openid_users (user_name, groups, uid, gid, home, email, real_name)
       values ($1, $2, $3, $4, $5, $6, $7)
       on conflict (user_name) do update set groups = excluded.groups, uid = excluded.uid,
       gid = excluded.gid, home = excluded.home, email = excluded.email, real_name = excluded.real_name, written_at = now()`,
      [
        storableText(user),
        groups.map(storableText),
        uid,
        gid,
        home && storableText(home),
        email ?? null,
        realName ?? null,
      ],
    )
  }

  async list(seconds?: number): Promise<readonly Identity[]> {
    // Numbers of the type bigint arrive as text.
    const rows = await this.database.query<Identity>(
      `select user_name as user, groups, uid::float8, gid::float8, home, email, real_name as "realName" from atelier.openid_users
       where $1::float8 is null or written_at > now() - $1 * interval '1 second'`,
      [seconds ?? null],
    )
    return rows.map(({ email, realName, ...row }) => ({
      ...row,
      ...(email && { email }),
      ...(realName && { realName }),
    }))
  }
}
