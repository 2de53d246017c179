import { randomBytes } from 'node:crypto'
import { bearerTokenHash } from '../../../auth/bearer.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

/** Validity of a sign-in link in ms. */
export const SIGN_IN_LINK_MS = 24 * 3600 * 1000

/**
 * Stores one-time sign-in links. The table contains only SHA-256 hashes of the tokens, so a copy of
 * it is useless for signing in.
 */
export class SignInLinks extends PostgresStore {
  /**
   * Creates a token of 256 random bits in base64url, which signs in `user` once within
   * `lifetimeMs`.
   */
  async create(user: string, lifetimeMs: number, prefix = ''): Promise<string> {
    const token = prefix + randomBytes(32).toString('base64url')
    await this.database.query(
      `with purged as (delete from atelier.sign_in_links where expires_at <= now())
       insert into atelier.sign_in_links (token_hash, user_name, expires_at)
       values ($1, $2, now() + $3 * interval '1 millisecond')`,
      [bearerTokenHash(token), storableText(user), lifetimeMs],
    )
    return token
  }

  /**
   * Returns the user of a token and invalidates it; undefined if it is unknown, used or expired. Of
   * several simultaneous calls, only one succeeds.
   */
  async redeem(token: string): Promise<string | undefined> {
    const [link] = await this.database.query<{ user_name: string }>(
      `update atelier.sign_in_links set used_at = now()
       where token_hash = $1 and used_at is null and expires_at > now() returning user_name`,
      [bearerTokenHash(token)],
    )
    return link?.user_name
  }
}
