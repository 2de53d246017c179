import type { AnsweredRequests } from '../../../auth/saml/saml-sign-in.ts'
import { PostgresStore } from '../postgres-store.ts'

/** Stores which SAML requests have been answered. Of several simultaneous calls for one request, only one succeeds. */
export class PostgresSamlRequests extends PostgresStore implements AnsweredRequests {
  async add(requestId: string, seconds: number): Promise<boolean> {
    const added = await this.database.query(
      `with purged as (delete from atelier.saml_requests where expires_at <= now())
       insert into atelier.saml_requests (id, expires_at)
       values ($1, now() + $2 * interval '1 second') on conflict do nothing returning id`,
      [requestId, seconds],
    )
    return added.length > 0
  }
}
