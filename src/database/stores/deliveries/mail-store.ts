import type { Origin } from '../../../audit/audit-event.ts'
import type { Lapse } from '../../../credentials/connections/lapse-mail.ts'
import type { MailDelivery, MailStore, WarningKind } from '../../../deliveries/mail/mail.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresQueueStore, QUEUE_COLUMNS } from './queue-store.ts'
import { IS_ERASED } from '../users/user-row.ts'
import { accessValue } from '../users/access-check.ts'

const SHOWN_MAILS = 20

export class PostgresMailStore extends PostgresQueueStore<MailDelivery> implements MailStore {
  protected readonly table = 'atelier.mail_deliveries'
  protected readonly columns = `${QUEUE_COLUMNS}, kind, subject, body, reader`

  async add(
    ...[{ id, user, kind, subject, body, reader, job }, { most, problem }]: Parameters<
      MailStore['add']
    >
  ) {
    const refusal = JSON.stringify([{ at: new Date(), status: null, problem }])
    const [row] = await this.database.query<Pick<MailDelivery, 'state'>>(
      `insert into ${this.table} (id, user_name, kind, subject, body, reader, job, state, tries)
       select $1, $2, $3, $4, $5, $6, $7, case when is_over then 'failed' else 'waiting' end,
         case when is_over then $9::jsonb else '[]' end
       from (select count(*) >= $8 as is_over from ${this.table}
             where user_name = $2 and kind = $3 and created_at > now() - interval '1 day'
               and (state <> 'failed' or attempts > 0)) as today
       where not exists (select from atelier.users where user_name = $2 and ($3 = any (muted_mail) or ${IS_ERASED}))
       on conflict (id) do nothing returning state`,
      [id, user, kind, storableText(subject), storableText(body), reader, job, most, refusal],
    )
    return row?.state
  }

  async ofUser(user: string): Promise<readonly MailDelivery[]> {
    return this.database.query<MailDelivery>(
      `select ${this.columns} from ${this.table} where user_name = $1 order by created_at desc limit ${SHOWN_MAILS}`,
      [user],
    )
  }

  async settingsOf(user: string) {
    const [row] = await this.database.query<{ muted: WarningKind[] | null; email: string | null }>(
      `select (select muted_mail from atelier.users where user_name = $1) as muted,
         (select email from atelier.openid_users where user_name = $1) as email`,
      [user],
    )
    return { muted: row?.muted ?? [], email: row?.email ?? null }
  }

  async mute(user: string, kinds: readonly WarningKind[], origin?: Origin): Promise<void> {
    await this.database.query(
      'update atelier.users set muted_mail = $2 where user_name = $1 and atelier.require_access($3)',
      [user, kinds, accessValue(origin)],
    )
  }

  async removeOld(): Promise<void> {
    await this.database.query(
      `delete from ${this.table} where created_at < now() - interval '30 days'`,
    )
  }

  /** Describes the mails that wait for a retry; undefined if there are none. `problem` is that of the last attempt at any of them. */
  async delayed() {
    const [row] = await this.database.query<{ count: number; seconds: number; problem: string }>(
      `select count(*) over ()::int as count,
         extract(epoch from now() - min(created_at) over ())::float8 as seconds,
         tries -> -1 ->> 'problem' as problem
       from ${this.table} where state = 'waiting' and tries <> '[]'
       order by tries -> -1 ->> 'at' desc limit 1`,
    )
    return row
  }

  /** Returns the users of the last `seconds` without a trusted address from the identity provider, sorted by name. */
  async usersWithoutAddress(seconds: number): Promise<readonly string[]> {
    const rows = await this.database.query<{ name: string }>(
      `select user_name as name from atelier.openid_users
       where email is null and written_at > now() - $1 * interval '1 second' order by user_name`,
      [seconds],
    )
    return rows.map(({ name }) => name)
  }

  /** Returns the connections to these services that have lapsed in the last day. */
  async lapses(services: readonly string[]): Promise<readonly Lapse[]> {
    return this.database.query<Lapse>(
      `select user_name as user, name, ends_at as "endsAt" from atelier.kept_credentials
       where name = any ($1) and ends_at between now() - interval '1 day' and now()`,
      [services],
    )
  }
}
