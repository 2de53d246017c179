import type { Origin } from '../../../audit/audit-event.ts'
import type { ApiToken, ApiTokenStore, NewApiToken } from '../../../auth/api-token.ts'
import { sendHint } from '../../hints.ts'
import { originSetting, originValue } from '../audit/origin-setting.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'
import { accessValue } from '../users/access-check.ts'

export class PostgresApiTokens extends PostgresStore implements ApiTokenStore {
  /** Stores a token, and deletes tokens that expired more than 30 days ago. */
  async insert(token: NewApiToken): Promise<ApiToken> {
    const { id, user, name, scopes, hash, expiresInDays, origin } = token
    const [row] = await this.database.query<ApiToken & { readonly origin: string }>(
      `with purged as (delete from atelier.api_tokens where expires_at < now() - interval '30 days')
       insert into atelier.api_tokens (id, user_name, name, scopes, token_hash, expires_at)
       select $1, $2, $3, $4, $5, now() + $6 * interval '1 day' where atelier.require_access($8)
       returning ${COLUMNS}, ${originSetting(7)}`,
      [
        id,
        storableText(user),
        storableText(name),
        scopes,
        hash,
        expiresInDays,
        originValue(origin),
        accessValue(origin),
      ],
    )
    if (row === undefined) throw new Error('the insert returned no API token')
    const { origin: _, ...stored } = row
    return stored
  }

  /** Returns the user's tokens, oldest first. */
  async list(user: string): Promise<readonly ApiToken[]> {
    return this.database.query<ApiToken>(
      `select ${COLUMNS} from atelier.api_tokens where user_name = $1 order by created_at, id`,
      [storableText(user)],
    )
  }

  /** Returns the token with this hash; undefined if it is unknown or has expired. */
  async find(hash: Buffer): Promise<ApiToken | undefined> {
    const [row] = await this.database.query<ApiToken>(
      `select ${COLUMNS} from atelier.api_tokens
       where token_hash = $1 and (expires_at is null or expires_at > now())`,
      [hash],
    )
    return row
  }

  /** Deletes the user's token and sends a hint; false if there is none with this id. */
  async remove(user: string, id: string, origin?: Origin): Promise<boolean> {
    const [removed] = await this.database.query<{ id: string }>(
      `delete from atelier.api_tokens where id = $1 and user_name = $2 returning id, ${originSetting(3)}`,
      [storableText(id), storableText(user), originValue(origin)],
    )
    if (removed === undefined) return false
    sendHint(this.database, { kind: 'token', id: removed.id })
    return true
  }

  /** Records the use of a token, at most once a minute. */
  async touch(id: string): Promise<void> {
    await this.database.query(
      `update atelier.api_tokens set last_used_at = now()
       where id = $1 and (last_used_at is null or last_used_at <= now() - interval '1 minute')`,
      [storableText(id)],
    )
  }
}

const COLUMNS = `id, user_name as user, name, scopes, created_at as "createdAt", expires_at as "expiresAt",
  last_used_at as "lastUsedAt"`
