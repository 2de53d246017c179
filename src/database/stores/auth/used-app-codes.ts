import type { UsedCodes } from '../../../auth/app-passes.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

/** Stores the used one-time codes of web apps, so that each code works on one node only. */
export class PostgresUsedCodes extends PostgresStore implements UsedCodes {
  /** Of several simultaneous calls, only one returns true. */
  async use(nonce: string, until: Date): Promise<boolean> {
    const rows = await this.database.query(
      // Keep them an hour longer, because the clocks of nodes may differ.
      `with purged as (delete from atelier.used_app_codes where until < now() - interval '1 hour')
       insert into atelier.used_app_codes (nonce, until) values ($1, $2)
       on conflict (nonce) do nothing returning nonce`,
      [storableText(nonce), until],
    )
    return rows.length > 0
  }
}
