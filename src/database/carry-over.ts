import pg from 'pg'
import {
  closeApps,
  closePublications,
  pauseSchedules,
  type Step,
  stopWork,
} from './carry-over-work.ts'
import { RESTORE_RULES } from './restore-rules.ts'
import { endCredentials } from './stores/auth/end-credentials.ts'
import { repeatErasures } from './carry-over-erasures.ts'
import {
  type LaterIds,
  mergeIds,
  readAssignments,
  readBusyUids,
  type ServerIds,
} from './carry-over-ids.ts'
import { IS_ERASED } from './stores/users/user-row.ts'

/** The name of the replaced schema during a restore. The statements below contain it too. */
export const REPLACED = 'atelier_replaced'

/** What a restore has taken over from the replaced database. Null: that database did not tell. */
export interface CarriedOver {
  /** The users who are locked now, and were not in the backup. */
  readonly locked: readonly string[] | null
  /** The users whose name was released, rebound or renamed after the backup. Their credentials have ended. */
  readonly changedOwner: readonly string[] | null
  /** The users who were erased after the backup, and now again. Missing if there are none. */
  readonly erased?: readonly string[]
  /** The accounts and `@groups` that had got a new id, and return to that of the backup. Missing if there are none. */
  readonly restoredIds?: readonly string[]
  readonly revokedTokens: number | null
  readonly signOuts: number | null
  readonly drained: readonly string[] | null
  readonly auditEntries: number | null
  readonly pausedSchedules: number | null
  /** The number of sessions whose shared web apps got their later audience. */
  readonly closedApps: number | null
  /** True if the cluster key was replaced after the backup. The key of the backup may have leaked, and must not return. */
  readonly keepsKey: boolean
}

/**
 * Keeps a restore from giving access back: applies what the replaced database has withdrawn to the restored one
 * (`RESTORE_RULES`), and keeps its newer audit entries. Call it within the restore's transaction. Throws ConflictingIds.
 */
export async function carryOver(
  client: pg.Client,
  facts: Pick<Step, 'signInSeconds' | 'hasPublicIds'>,
  server: ServerIds,
): Promise<CarriedOver> {
  const continues = (await ifReadable(client, () => isLaterState(client))) === true
  const carry = <T>(part: (step: Step) => Promise<T>) =>
    ifReadable(client, () => part({ client, continues, ...facts }))
  // Before the later entries arrive, which may be about the next person with an erased name.
  const erased = (await carry(repeatErasures)) ?? []
  // Early, so that the entries of the other parts follow those that are kept.
  const auditEntries = await carry(keepAudit)
  const revokedTokens = await carry(revokeTokens)
  const signOuts = await carry(() => copyRows(client, 'sign_outs', 'id'))
  for (const table of Object.keys(RESTORE_RULES)) await carry((step) => applyRule(step, table))
  // After the members of teams, whose ids it corrects. Not with `carry`, because a failure must stop the restore.
  const restoredIds = await mergeIds(client, await readLaterIds(client), server)
  const pausedSchedules = await carry(pauseSchedules)
  const closedApps = await carry(closeApps)
  await carry(closePublications)
  await carry(stopWork)
  const keepsKey = (await carry(keepKey)) === true
  // Before the locks add rows for later users.
  const changedOwner = await carry(endChangedOwners)
  const locked = await carry(lockUsers)
  await carry(keepUsers)
  const drained = await carry(drainNodes)
  const ofWork = { pausedSchedules, closedApps }
  return {
    ...(erased.length > 0 && { erased }),
    ...(restoredIds.length > 0 && { restoredIds }),
    locked,
    changedOwner,
    revokedTokens,
    signOuts,
    drained,
    auditEntries,
    ...ofWork,
    keepsKey,
  }
}

async function applyRule({ client, continues }: Step, table: string): Promise<void> {
  const rule = RESTORE_RULES[table]
  if (rule !== undefined && 'takeLater' in rule && continues) {
    await client.query(`delete from atelier.${table}`)
    await copyRows(client, table, rule.takeLater)
  }
  if (rule !== undefined && 'addLater' in rule) await copyRows(client, table, rule.addLater)
  if (rule === undefined || !('followLater' in rule) || !continues) return
  const key = rule.followLater
  const isIn = (schema: string) => `(${key}) in (select ${key} from ${schema}.${table})`
  await client.query(`delete from atelier.${table} where not ${isIn(REPLACED)}`)
  await copyRows(client, table, key, isIn('atelier'))
}

async function readLaterIds(client: pg.Client): Promise<LaterIds> {
  const rows = await ifReadable(client, () => readAssignments(client, REPLACED))
  const busyUids = await ifReadable(client, () => readBusyUids(client))
  return { rows: rows ?? [], busyUids: new Set(busyUids) }
}

/** The next node that starts writes the row of the cluster again, with its own key. */
async function keepKey({ client, continues }: Step): Promise<boolean> {
  const { rowCount } = await client.query(
    `delete from atelier.cluster
     where $1 and key_fingerprint not in (select key_fingerprint from atelier_replaced.cluster)`,
    [continues],
  )
  return rowCount === 1
}

/** Returns null if the replaced database is missing, damaged, or from a version without these tables. */
async function ifReadable<T>(client: pg.Client, part: () => Promise<T>): Promise<T | null> {
  await client.query('savepoint part')
  try {
    return await part()
  } catch (error) {
    if (!(error instanceof pg.DatabaseError)) throw error
    await client.query('rollback to savepoint part')
    return null
  }
}

/**
 * The id does not tell, because running nodes write it into an empty database. After a reset of the cluster, only the audit
 * log shows it.
 */
async function isLaterState(client: pg.Client): Promise<boolean> {
  const { rowCount } = await client.query(
    'select from atelier.cluster join atelier_replaced.cluster using (id, key_fingerprint, created_at)',
  )
  if (rowCount === 1) return true
  const shared = await client.query(
    `select from (select number, hash from atelier.audit_log order by number desc limit 1) as last
     join atelier_replaced.audit_log using (number, hash)`,
  )
  return shared.rowCount === 1
}

/** Entries keep their hashes if they continue the restored chain. Otherwise a node adds them to it like new ones. */
async function keepAudit({ client, continues }: Step): Promise<number> {
  const chained = await client.query(
    `with last as (select number, hash from atelier.audit_log order by number desc limit 1)
     insert into atelier.audit_log (${await sharedColumns(client, 'audit_log')})
     select ${await sharedColumns(client, 'audit_log')} from atelier_replaced.audit_log
     where number > coalesce((select number from last), 0) and (
       exists (select from last join atelier_replaced.audit_log using (number, hash))
       or $1 and (select min(number) from atelier_replaced.audit_log) > coalesce((select number from last), 0))`,
    [continues],
  )
  await client.query(
    'delete from atelier.audit_inbox where exists (select from atelier.audit_log where id = audit_inbox.id)',
  )
  const waiting = await client.query(
    `insert into atelier.audit_inbox (id, at, action, user_name, actor, details)
     select * from (
       select id, at, action, user_name, actor,
         jsonb_strip_nulls(jsonb_build_object('recordedBy', node, 'address', address)) || details
       from atelier_replaced.audit_log
       union all select id, at, action, user_name, actor, details from atelier_replaced.audit_inbox) as entry
     where not exists (select from atelier.audit_log where id = entry.id)
       and at >= coalesce((select min(at) from atelier.audit_log), '-infinity')
     order by at on conflict (id) do nothing`,
  )
  return Number(chained.rowCount) + Number(waiting.rowCount)
}

async function revokeTokens({ client, continues }: Step): Promise<number> {
  const isMissing = 'id not in (select id from atelier_replaced.api_tokens)'
  const isLogged = `id in (
    select details ->> 'id' from atelier_replaced.audit_log where action = 'token.revoked'
    union all select details ->> 'id' from atelier_replaced.audit_inbox where action = 'token.revoked')`
  const { rowCount } = await client.query(
    `delete from atelier.api_tokens where ${continues ? isMissing : isLogged}`,
  )
  return Number(rowCount)
}

/** A lock follows the name, and the person, who may have had another name in the backup. */
async function lockUsers(step: Step): Promise<readonly string[]> {
  const names = await namesOf(
    step.client,
    `insert into atelier.users (user_name, locked_at, locked_by, lock_reason)
     select distinct on (name) name, later.locked_at, later.locked_by, later.lock_reason
     from atelier_replaced.users as later, lateral (
       select later.user_name as name
       union select user_name from atelier.users where (issuer, subject) = (later.issuer, later.subject)) as names
     where later.locked_at is not null
     on conflict (user_name) do update set locked_at = excluded.locked_at, locked_by = excluded.locked_by,
       lock_reason = excluded.lock_reason, version = users.version + 1
     where users.locked_at is null returning user_name as name`,
  )
  await endAccess(step, names)
  return names
}

/** Returns the condition that the name of the restored row `users` was not freed until the row `later`. */
const samePublicId = ({ hasPublicIds }: Step) =>
  hasPublicIds ? 'later.public_id = users.public_id' : 'true'

/** Returns the condition that the row `later` is for the same account and person as the restored row `users`. */
const sameOwner = (step: Step) => `later.user_name = users.user_name and ${samePublicId(step)}
  and (users.uid is null or later.uid = users.uid)
  and (users.subject is null or later.subject = users.subject)`

/** The name returns to its earlier owner together with the data, so the cookies of a later owner must end. */
async function endChangedOwners(step: Step): Promise<readonly string[] | null> {
  if (!step.continues) return null
  const names = await namesOf(
    step.client,
    `select user_name as name from atelier.users
     where not ${IS_ERASED} and not exists (select from atelier_replaced.users as later where ${sameOwner(step)})`,
  )
  await endAccess(step, names)
  // The later owner knows the secret.
  await step.client.query('delete from atelier.webhook_secrets where user_name = any ($1)', [names])
  await separateOwners(step, names)
  return names
}

/** Keeps two owners of a name from getting each other's values, as a release does. They may have the same uid. */
async function separateOwners(step: Step, names: readonly string[]): Promise<void> {
  await step.client.query(
    `with freed as (
       select user_name, not exists (select from atelier_replaced.users as later where ${samePublicId(step)}) as is_released
       from atelier.users join atelier_replaced.users as later using (user_name)
       where user_name = any ($1) and not ($2 and ${samePublicId(step)})),
     secrets as (delete from atelier.secrets where user_name in (select user_name from freed)),
     schedules as (
       update atelier.schedules set request = request - 'notify' || '{"environment": {}, "webhook": null}'
       where user_name in (select user_name from freed where is_released))
     update atelier.jobs
     set environment = '{}', webhook = null, notify = null, batch = jsonb_set(batch, '{applied,environment}', '{}', false)
     where user_name in (select user_name from freed where is_released)`,
    [names, step.hasPublicIds],
  )
}

/** All other users keep their later rows, with bindings, refusals by the provider and the refresh tokens that still work. */
async function keepUsers(step: Step): Promise<void> {
  const { client, continues } = step
  if (!continues) return
  const revoked = await namesOf(
    client,
    `select users.user_name as name from atelier.users join atelier_replaced.users as later on ${sameOwner(step)}
     where (to_jsonb(later) ->> 'revoked_at')::timestamptz > coalesce(users.revoked_at, '-infinity')`,
  )
  await endAccess(step, revoked)
  const isKept = `user_name in (
    select later.user_name from atelier_replaced.users as later left join atelier.users using (user_name)
    where users.user_name is null or ${sameOwner(step)})`
  await copyRows(client, 'openid_users', 'user_name', isKept)
  await copyRows(client, 'users', 'user_name', isKept)
  await ifReadable(client, () => copyRows(client, 'sign_in_method', 'is_only_row'))
}

async function drainNodes({ client }: Step): Promise<readonly string[]> {
  const columns = await sharedColumns(client, 'nodes')
  const drained = await namesOf(
    client,
    `insert into atelier.nodes (${columns}) select ${columns} from atelier_replaced.nodes where draining
     on conflict (name) do update set draining = true where not nodes.draining returning name`,
  )
  // A deadline of the backup may have been withdrawn since, and would stop sessions.
  await ifReadable(client, () =>
    client.query(`update atelier.nodes set (deadline, deadline_reason) =
      (select later.deadline, later.deadline_reason from atelier_replaced.nodes as later where later.name = nodes.name)`),
  )
  await ifReadable(client, () =>
    client.query(`update atelier.nodes set (retiring_since, retired_at) =
      (select later.retiring_since, null::timestamptz from atelier_replaced.nodes as later where later.name = nodes.name)`),
  )
  return drained
}

/** Ends the credentials of these users as a lock does, and signs them out. */
async function endAccess({ client, signInSeconds }: Step, names: readonly string[]): Promise<void> {
  // The minute is the most by which the clocks of nodes may differ.
  await client.query(
    `with owner as (select unnest($1::text[]) as name),
     ${endCredentials('the access of its owner ended after the restored backup')},
     users as (update atelier.users set revoked_at = now(), is_rebound = false where user_name in (table owner))
     insert into atelier.sign_outs (id, user_name, before, expires_at)
     select gen_random_uuid(), name, now() + interval '1 minute', now() + make_interval(mins => 1, secs => $2) from owner`,
    [names, signInSeconds],
  )
}

/** Inserts or overwrites the replaced rows that meet a condition, and returns their number. */
async function copyRows(
  client: pg.Client,
  table: string,
  key: string,
  condition = 'true',
): Promise<number> {
  const columns = await sharedColumns(client, table)
  const { rowCount } = await client.query(
    `insert into atelier.${table} (${columns}) select ${columns} from ${REPLACED}.${table} where ${condition}
     on conflict (${key}) do update set (${columns}) = row(${columns.replaceAll(/^|,/g, '$&excluded.')})`,
  )
  return Number(rowCount)
}

async function namesOf(client: pg.Client, statement: string): Promise<readonly string[]> {
  const { rows } = await client.query<{ name: string }>(statement)
  return rows.map(({ name }) => name).toSorted()
}

/** Returns the columns that a table has in both schemas, which may be from different versions. */
async function sharedColumns(client: pg.Client, table: string): Promise<string> {
  const { rows } = await client.query<{ name: string }>(
    `select quote_ident(attname) as name from pg_attribute
     where attrelid in ($1::regclass, $2::regclass) and attnum > 0 and not attisdropped
     group by attname having count(*) = 2`,
    [`atelier.${table}`, `${REPLACED}.${table}`],
  )
  return rows.map(({ name }) => name).join()
}
