import pg from 'pg'
import { type CarriedOver, carryOver, REPLACED } from './carry-over.ts'
import type { ServerIds } from './carry-over-ids.ts'
import type { Database } from './connect.ts'
import { databaseError } from './database-errors.ts'
import { qualified, type TableRows } from './dump.ts'

/**
 * Replaces all of Atelier's data in the database with `tables`. `build` creates the empty tables as
 * of the backup, and `update` migrates them; both use the given client. Everything happens in one
 * transaction, so a failure at any point changes nothing. The role must own the database, or own
 * the schema and be allowed to create schemas. Returns what stays of the replaced data.
 * Throws ConflictingIds.
 */
export async function restoreTables(options: {
  readonly database: Pick<Database, 'config'>
  readonly build: (client: pg.Client) => Promise<void>
  readonly tables: AsyncIterable<TableRows>
  readonly update: (client: pg.Client) => Promise<void>
  /** How long a sign-in may last. */
  readonly signInSeconds: number
  readonly server: ServerIds
}): Promise<CarriedOver> {
  const { database, build, tables, update, signInSeconds, server } = options
  const client = new pg.Client(database.config)
  // The current statement fails too. Without a listener, the event would end the process.
  client.on('error', () => undefined)
  try {
    await client.connect()
    await client.query('begin')
    // Disable the server's timeouts: a restore can take long, and may wait for a slow disk.
    await client.query(
      'set local statement_timeout = 0; set local idle_in_transaction_session_timeout = 0',
    )
    await client.query(
      `create schema if not exists atelier; alter schema atelier rename to ${REPLACED}`,
    )
    await build(client)
    await withoutChecks(client, () => insertAll(client, tables))
    const { rowCount } = await client.query(
      `select from pg_attribute where attrelid = to_regclass('atelier.users') and attname = 'public_id'`,
    )
    await update(client)
    const carried = await carryOver(client, { signInSeconds, hasPublicIds: rowCount === 1 }, server)
    await client.query(`drop schema ${REPLACED} cascade`)
    await endLeases(client)
    await client.query('commit')
    return carried
  } catch (error) {
    throw databaseError(error)
  } finally {
    await client.end()
  }
}

async function insertAll(client: pg.Client, tables: AsyncIterable<TableRows>): Promise<void> {
  const filled = new Set<string>()
  for await (const { table, rows } of tables) {
    filled.add(table)
    const columns = (await ownColumns(client, table)).map((name) => pg.escapeIdentifier(name))
    await client.query(
      `insert into ${qualified(table)} (${columns.join()}) overriding system value
       select ${columns.join()} from json_populate_recordset(null::${qualified(table)}, $1)`,
      [`[${rows.join()}]`],
    )
  }
  for (const table of filled) await advanceSequences(client, table)
}

/**
 * Ends all leases. Returning nodes can then register again at once, and the sessions of the others
 * become lost, as after any outage.
 */
async function endLeases(client: pg.Client): Promise<void> {
  await client.query('update atelier.nodes set lease_until = now() where lease_until > now()')
}

async function ownColumns(client: pg.Client, table: string): Promise<readonly string[]> {
  const { rows } = await client.query<{ name: string }>(
    `select attname as name from pg_attribute
     where attrelid = $1::regclass and attnum > 0 and not attisdropped and attgenerated = ''`,
    [qualified(table)],
  )
  return rows.map(({ name }) => name)
}

async function advanceSequences(client: pg.Client, table: string): Promise<void> {
  for (const column of await ownColumns(client, table)) {
    await client.query(
      `select setval(sequence, (select max(${pg.escapeIdentifier(column)}::text::bigint) from ${qualified(table)}))
       from pg_get_serial_sequence($1, $2) as sequence where sequence is not null`,
      [qualified(table), column],
    )
  }
}

type ForeignKey = { readonly table: string; readonly name: string; readonly definition: string }

/**
 * Fills Atelier's tables without triggers and in any order, and then checks all foreign keys at
 * once. It uses statements that the owner of the tables can run, because `session_replication_role`
 * requires a superuser. Call it within a transaction.
 */
async function withoutChecks(client: pg.Client, fill: () => Promise<void>): Promise<void> {
  const { rows: tables } = await client.query<{ name: string }>(
    `select oid::regclass::text as name from pg_class
     where relnamespace = 'atelier'::regnamespace and relkind in ('r', 'p')`,
  )
  const { rows: keys } = await client.query<ForeignKey>(
    `select conrelid::regclass::text as table, quote_ident(conname) as name, pg_get_constraintdef(oid) as definition
     from pg_constraint where connamespace = 'atelier'::regnamespace and contype = 'f' and conparentid = 0`,
  )
  for (const { table, name } of keys)
    await client.query(`alter table ${table} drop constraint ${name}`)
  for (const { name } of tables) await client.query(`alter table ${name} disable trigger user`)
  await fill()
  for (const { name } of tables) await client.query(`alter table ${name} enable trigger user`)
  for (const { table, name, definition } of keys) {
    await client.query(`alter table ${table} add constraint ${name} ${definition}`)
  }
}
