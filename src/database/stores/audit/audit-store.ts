import { readFile } from 'node:fs/promises'
import { displayName, OPERATOR } from '../../../auth/users/operator.ts'
import { userInfo } from 'node:os'
import {
  type AuditEntry,
  keptDetails,
  type WaitingEntry,
  waitingEntry,
} from '../../../audit/audit-entry.ts'
import type { AuditEvent } from '../../../audit/audit-event.ts'
import type {
  AuditFilter,
  AuditPage,
  AuditPart,
  AuditStore,
  ChainEnd,
} from '../../../audit/audit-store.ts'
import {
  NAMING_ACTIONS,
  type PersonalEntries,
  type Tenure,
} from '../../../audit/personal-entries.ts'
import { systemCode } from '../../../errors.ts'
import { tryOr } from '../../../system/fallbacks.ts'
import type { Database } from '../../connect.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

const NO_LOGIN = '4294967295'
const INBOX_AT_ONCE = 500
const DELETED_AT_ONCE = 10_000
/** How many entries one statement examines. Each takes about 50 ms, far less than the timeout of statements. */
const FILTERED_AT_ONCE = 200_000
const SEARCHED_AT_ONCE = 20_000

const iso = (column: string) =>
  `to_char(${column} at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`
const FACTS = `'id', id, 'at', ${iso('at')}, 'action', action, 'user', user_name, 'actor', actor, 'details', details`
/** A row of the log as an `AuditEntry`. */
const ENTRY = `json_build_object('number', number, ${FACTS}, 'node', node, 'address', address,
  'storedAt', ${iso('stored_at')},
  'key', key, 'previous', previous, 'hash', hash)`

/** The numbers of a part of the log, including both ends. */
interface NumberRange {
  readonly min: number
  readonly max: number
}

export class PostgresAuditStore extends PostgresStore implements AuditStore, PersonalEntries {
  async end({ ids, number }: Parameters<AuditStore['end']>[0]): Promise<ChainEnd> {
    const [row] = await this.database.query<{
      last: ChainEnd['last'] | null
      inbox: readonly WaitingEntry[]
      found: readonly AuditEntry[]
      pruned: AuditEntry | null
    }>(
      `select
         (select json_build_object('number', number, 'hash', hash) from atelier.audit_log
          order by number desc limit 1) as last,
         array(select json_build_object(${FACTS}, 'node', null, 'address', null) from atelier.audit_inbox
               order by place limit ${INBOX_AT_ONCE}) as inbox,
         array(select ${ENTRY} from atelier.audit_log where id = any($1::uuid[]) or number = $2) as found,
         (select ${ENTRY} from atelier.audit_log where action = 'audit.pruned' and node is not null
          order by number desc limit 1) as pruned`,
      [ids, number ?? null],
    )
    return {
      last: row?.last ?? undefined,
      inbox: (row?.inbox ?? []).map(fromInbox),
      found: row?.found ?? [],
      pruned: row?.pruned ?? undefined,
    }
  }

  async append(entries: readonly AuditEntry[]): Promise<boolean> {
    try {
      // Rows are inserted in order, so the slower of two nodes fails before it holds any other row.
      await this.database.query(
        `with added as (
           insert into atelier.audit_log
             (number, id, at, stored_at, node, action, user_name, actor, address, details, key, previous, hash)
           select * from json_to_recordset($1) as entry (
             number bigint, id uuid, at timestamptz, "storedAt" timestamptz, node text, action text, "user" text,
             actor text, address text, details jsonb, key text, previous text, hash text)
           order by number returning id)
         delete from atelier.audit_inbox where id = any(array(select id from added))`,
        [JSON.stringify(entries)],
      )
      return true
    } catch (error) {
      if (systemCode(error) === '23505') return false
      throw error
    }
  }

  async list(filter: AuditFilter, page: AuditPage): Promise<AuditPart> {
    const unread = await this.#unreadRange(page)
    if (unread === undefined) return { entries: [], next: undefined }
    const size = filter.search ? SEARCHED_AT_ONCE : FILTERED_AT_ONCE
    const isAscending = 'after' in page
    const range = isAscending
      ? { min: unread.min, max: Math.min(unread.max, unread.min + size - 1) }
      : { min: Math.max(unread.min, unread.max - size + 1), max: unread.max }
    const entries = await this.#listRange(filter, range, page)
    const end = isAscending ? 'max' : 'min'
    const reached = entries[page.limit - 1]?.number ?? range[end]
    return { entries, next: reached === unread[end] ? undefined : reached }
  }

  /** Returns the numbers beyond the start of a page. Asks the table, because a manipulated log may have huge gaps. */
  async #unreadRange(page: AuditPage): Promise<NumberRange | undefined> {
    const [after, before] = 'after' in page ? [page.after, undefined] : [undefined, page.before]
    const [row] = await this.database.query<{ min: number | null; max: number }>(
      `select min(number)::float8 as min, max(number)::float8 as max from atelier.audit_log
       where number > $1 and number < $2`,
      [after ?? 0, before ?? Number.MAX_SAFE_INTEGER],
    )
    return row?.min == null ? undefined : { min: row.min, max: row.max }
  }

  async #listRange(
    filter: AuditFilter,
    { min, max }: NumberRange,
    page: AuditPage,
  ): Promise<readonly AuditEntry[]> {
    const { user, users = null, action, search, from = null, to = null } = filter
    const texts = [user, action, search].map((text) => (text ? storableText(text) : null))
    const has = (text: string) => `strpos(lower(${text}), lower($3)) > 0`
    const rows = await this.database.query<{ entry: AuditEntry }>(
      `select ${ENTRY} as entry from atelier.audit_log
       where ($1::text is null or user_name in ($1, $9) or actor in ($1, $9))
         and ($2::text is null or action = $2 or split_part(action, '.', 1) = $2)
         and ($3::text is null or ${has('address')} or ${has('node')}
              or exists (select from jsonb_each_text(details) where ${has('value')}))
         and ($4::timestamptz is null or at >= $4) and ($5::timestamptz is null or at < $5)
         and number between $6 and $10
         and ($8::text[] is null or user_name = any ($8))
       order by number ${'after' in page ? 'asc' : 'desc'} limit $7`,
      [
        ...texts,
        from,
        to,
        min,
        page.limit,
        users,
        user === displayName(OPERATOR) ? OPERATOR : null,
        max,
      ],
    )
    return rows.map(({ entry }) => entry)
  }

  async naming({ name, after, through }: Tenure): Promise<readonly AuditEntry[]> {
    const rows = await this.database.query<{ entry: AuditEntry }>(
      `select ${ENTRY} as entry from atelier.audit_log
       where number > $2 and number <= $3 and (user_name = $1 or actor = $1
         or (action = any($4) and strpos(lower(details::text), lower(trim('"' from to_jsonb($1::text)::text))) > 0))
       order by number limit 2000`,
      [storableText(name), after, through, NAMING_ACTIONS],
    )
    return rows.map(({ entry }) => entry)
  }

  async erase(entries: readonly AuditEntry[]): Promise<void> {
    await this.database.query('select atelier.erase_audit_entries($1)', [JSON.stringify(entries)])
  }

  async lastBefore(time: Date): Promise<AuditEntry | undefined> {
    const [row] = await this.database.query<{ entry: AuditEntry }>(
      `select ${ENTRY} as entry from atelier.audit_log where stored_at < $1
       order by stored_at desc, number desc limit 1`,
      [time],
    )
    return row?.entry
  }

  async prune(through: number): Promise<void> {
    const deleted = await this.database.query(
      `delete from atelier.audit_log where number in (
         select number from atelier.audit_log where number <= $1 order by number limit ${DELETED_AT_ONCE})
       returning 1`,
      [through],
    )
    if (deleted.length === DELETED_AT_ONCE) await this.prune(through)
  }
}

/** Triggers write the address of an origin into the details. */
function fromInbox(entry: WaitingEntry): WaitingEntry {
  const details = keptDetails(entry.details)
  const { address, ...others } = details
  const isOfOrigin = typeof address === 'string' && 'means' in details
  return isOfOrigin ? { ...entry, address, details: others } : { ...entry, details }
}

/**
 * Records an event of a command that uses the database directly. The actor is the account that runs
 * the command. The entry waits in the inbox until a node adds it to the chain.
 */
export async function recordCommand(
  database: Pick<Database, 'query'>,
  event: Omit<AuditEvent, 'actor' | 'address'>,
): Promise<void> {
  const details = { ...event.details, loginUid: await loginUid() }
  const entry = waitingEntry({ ...event, details, actor: ownAccount() }, null, new Date())
  try {
    await database.query(
      'insert into atelier.audit_inbox (action, user_name, actor, details) values ($1, $2, $3, $4)',
      [entry.action, entry.user, entry.actor, JSON.stringify(entry.details)],
    )
  } catch (error) {
    // During an upgrade from a version without an audit log, no node has created the table yet.
    if (systemCode(error) !== '42P01') throw error
  }
}

export function ownAccount(): string | undefined {
  // A container may run as a uid that has no account.
  return tryOr(() => userInfo().username, undefined)
}

/** Returns the uid with which the person logged in to this server, which `sudo` and `su` keep. */
async function loginUid(): Promise<number | undefined> {
  const text = await readFile('/proc/self/loginuid', 'utf8').catch(() => NO_LOGIN)
  return text === NO_LOGIN ? undefined : Number(text)
}
