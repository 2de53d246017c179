import type { OpenIdSignInRecord, OpenIdSignInStore } from '../../../auth/openid/openid-sign-out.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

const COLUMNS = `id, user_name as user, sid, id_token as "sealedIdToken", ends_at as "endsAt"`

export class PostgresOpenIdSignIns extends PostgresStore implements OpenIdSignInStore {
  async insert({ id, user, sid, sealedIdToken, endsAt }: OpenIdSignInRecord): Promise<void> {
    await this.database.query(
      `with purged as (delete from atelier.openid_sign_ins where ends_at < now())
       insert into atelier.openid_sign_ins (id, user_name, sid, id_token, ends_at) values ($1, $2, $3, $4, $5)`,
      [id, storableText(user), sid && storableText(sid), sealedIdToken, endsAt],
    )
  }

  async find(id: string): Promise<OpenIdSignInRecord | undefined> {
    const [row] = await this.database.query<OpenIdSignInRecord>(
      `select ${COLUMNS} from atelier.openid_sign_ins where id = $1`,
      [storableText(id)],
    )
    return row
  }

  async ofSession(sid: string): Promise<readonly OpenIdSignInRecord[]> {
    return this.database.query<OpenIdSignInRecord>(
      `select ${COLUMNS} from atelier.openid_sign_ins where sid = $1`,
      [storableText(sid)],
    )
  }
}
