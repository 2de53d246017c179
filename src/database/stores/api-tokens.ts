import type { Origin } from '../../audit/audit-event.ts'
import type { ApiToken, ApiTokenStore, NewApiToken, Scope } from '../../auth/api-token.ts'
import type { Database } from '../connect.ts'
import { sendHint } from '../hints.ts'
import { originSetting, originValue } from './origin-setting.ts'
import { storableText } from '../storable-text.ts'

/** Stores API tokens in the database. */
export class PostgresApiTokens implements ApiTokenStore {
  readonly #database: Pick<Database, 'query'>

  constructor(options: { readonly database: Pick<Database, 'query'> }) {
    this.#database = options.database
  }

  /** Stores a token, and deletes tokens that expired more than 30 days ago. */
  async insert(token: NewApiToken): Promise<ApiToken> {
    const { id, user, name, scopes, hash, expiresInDays, origin } = token
    const [row] = await this.#database.query<ApiTokenRow>(
      `with purged as (delete from atelier.api_tokens where expires_at < now() - interval '30 days')
       insert into atelier.api_tokens (id, user_name, name, scopes, token_hash, expires_at)
       values ($1, $2, $3, $4, $5, now() + $6 * interval '1 day') returning ${COLUMNS}, ${originSetting(7)}`,
      [
        id,
        storableText(user),
        storableText(name),
        scopes,
        hash,
        expiresInDays,
        originValue(origin),
      ],
    )
    if (row === undefined) throw new Error('the insert returned no API token')
    return toApiToken(row)
  }

  /** Returns the user's tokens, oldest first. */
  async list(user: string): Promise<readonly ApiToken[]> {
    const rows = await this.#database.query<ApiTokenRow>(
      `select ${COLUMNS} from atelier.api_tokens where user_name = $1 order by created_at, id`,
      [storableText(user)],
    )
    return rows.map(toApiToken)
  }

  /** Returns the token with this hash; undefined if it is unknown or has expired. */
  async find(hash: Buffer): Promise<ApiToken | undefined> {
    const [row] = await this.#database.query<ApiTokenRow>(
      `select ${COLUMNS} from atelier.api_tokens
       where token_hash = $1 and (expires_at is null or expires_at > now())`,
      [hash],
    )
    return row && toApiToken(row)
  }

  /** Deletes the user's token and sends a hint; false if there is none with this id. */
  async remove(user: string, id: string, origin?: Origin): Promise<boolean> {
    const [removed] = await this.#database.query<{ id: string }>(
      `delete from atelier.api_tokens where id = $1 and user_name = $2 returning id, ${originSetting(3)}`,
      [storableText(id), storableText(user), originValue(origin)],
    )
    if (removed === undefined) return false
    sendHint(this.#database, { kind: 'token', id: removed.id })
    return true
  }

  /** Records the use of a token, at most once a minute. */
  async touch(id: string): Promise<void> {
    await this.#database.query(
      `update atelier.api_tokens set last_used_at = now()
       where id = $1 and (last_used_at is null or last_used_at <= now() - interval '1 minute')`,
      [storableText(id)],
    )
  }
}

const COLUMNS = 'id, user_name, name, scopes, created_at, expires_at, last_used_at'

type ApiTokenRow = {
  readonly id: string
  readonly user_name: string
  readonly name: string
  readonly scopes: readonly Scope[]
  readonly created_at: Date
  readonly expires_at: Date | null
  readonly last_used_at: Date | null
}

function toApiToken(row: ApiTokenRow): ApiToken {
  return {
    id: row.id,
    user: row.user_name,
    name: row.name,
    scopes: row.scopes,
    createdAt: row.created_at,
    expiresAt: row.expires_at,
    lastUsedAt: row.last_used_at,
  }
}
