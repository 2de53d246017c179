import { readdir } from 'node:fs/promises'
import { parse } from 'node:path'
import { fileURLToPath } from 'node:url'
import pg from 'pg'
import { systemCode } from '../errors.ts'
import type { Log } from '../log.ts'
import type { Database } from './connect.ts'
import { databaseError } from './database-errors.ts'

const SCHEMA = 'atelier'
const TABLE = 'migrations'
const DIRECTORY = fileURLToPath(new URL('./migrations', import.meta.url))
const DEADLOCK = '40P01'
const MAX_ATTEMPTS = 5

/**
 * Updates the schema. If several nodes start at once, one does it and the others wait up to a
 * minute. Calls `onWork` if there is something to do. Throws like `missingMigrations`.
 */
export async function migrate({ database, log, onWork }: MigrateOptions): Promise<void> {
  const known = await knownMigrations()
  if (missingMigrations(known, await appliedMigrations(database)).length === 0) return
  onWork?.()
  const client = new pg.Client(database.config)
  // The current statement fails too. Without a listener, the event would end the process.
  client.on('error', () => undefined)
  try {
    await client.connect()
    // Uses a statement, because connection poolers refuse this startup parameter.
    await client.query(`set lock_timeout = '60s'`)
    await runBesideNodes(client, log)
  } catch (error) {
    throw databaseError(error)
  } finally {
    await client.end()
  }
  // A newer Atelier may have updated the schema while this one waited for the lock.
  missingMigrations(known, await appliedMigrations(database))
}

interface MigrateOptions {
  readonly database: Database
  readonly log: Log
  readonly onWork?: () => void
}

/**
 * Updates the schema within the client's current transaction. With `first`, it applies exactly
 * these migrations to an empty database. Throws an Error if this version does not know one of them.
 */
export async function migrateWithin(
  client: pg.Client,
  { log, first }: { readonly log: Log; readonly first?: readonly string[] },
): Promise<void> {
  const known = await knownMigrations()
  const newer = (first ?? []).filter((name) => !known.includes(name))
  if (newer.length > 0) {
    throw new Error(
      `The backup was created by a newer Atelier (with ${newer.join(', ')}). Restore it with that version.`,
    )
  }
  await run(withoutEnds(client), log, first?.length)
}

/**
 * Returns the migrations to apply. Throws an Error if a newer Atelier has removed something that
 * this version needs. Additions are harmless, so a node of the previous version can restart during
 * an upgrade.
 */
export function missingMigrations(
  known: readonly string[],
  applied: readonly string[],
): readonly string[] {
  const harmful = applied.filter((name) => !known.includes(name) && !canLiveWith(name, known))
  if (harmful.length > 0) {
    throw new Error(
      `The database was updated by a newer Atelier (with ${harmful.join(', ')}). Install that version on this server. To downgrade all nodes, restore a backup from this version.`,
    )
  }
  return known.filter((name) => !applied.includes(name))
}

/** A migration named `NNNN_contract-MMMM_…` removes what versions without migration MMMM use. */
function canLiveWith(name: string, known: readonly string[]): boolean {
  const [, needed] = /^\d+_contract-(\d+)_/.exec(name) ?? []
  return needed === undefined || known.some((each) => each.startsWith(`${needed}_`))
}

async function knownMigrations(): Promise<readonly string[]> {
  const files = (await readdir(DIRECTORY)).map((file) => parse(file))
  return files.filter(({ ext }) => ext === '.sql').map(({ name }) => name)
}

/** Returns the applied migrations in order; empty for an empty database. */
export async function appliedMigrations(
  database: Pick<Database, 'query'>,
): Promise<readonly string[]> {
  try {
    const rows = await database.query<{ name: string }>(
      `select name from ${SCHEMA}.${TABLE} order by id`,
    )
    return rows.map((row) => row.name)
  } catch (error) {
    // The first migration creates the table and the schema.
    if (['42P01', '3F000'].includes(systemCode(error) ?? '')) return []
    throw error
  }
}

/** Runs all missing migrations. Running nodes lock tables in other orders, so Postgres may roll them back for a deadlock. */
async function runBesideNodes(client: pg.Client, log: Log): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await run(client, log)
    } catch (error) {
      if (systemCode(error) !== DEADLOCK || attempt === MAX_ATTEMPTS) throw error
      log.warn({ attempt }, 'retrying the update of the database schema after a deadlock')
    }
  }
}

/** Runs all missing migrations, or `count` of them. */
async function run(client: pg.Client, log: Log, count?: number): Promise<void> {
  // Import it only when needed: loading it takes longer than the rest of a start.
  const { runner } = await import('node-pg-migrate')
  const say = (message: string): void => log.debug(message)
  const done = await runner({
    dbClient: client,
    dir: DIRECTORY,
    direction: 'up',
    ...(count !== undefined && { count }),
    schema: SCHEMA,
    createSchema: true,
    migrationsTable: TABLE,
    advisoryLockMode: 'wait',
    singleTransaction: true,
    logger: { info: say, warn: say, error: say },
  })
  const migrations = done.map(({ name }) => name)
  if (migrations.length > 0) log.info({ migrations }, 'updated the database schema')
}

/**
 * Wraps the client so that the migration runner does not begin or commit the caller's transaction.
 */
function withoutEnds(client: pg.Client): pg.Client {
  const query = async (text: string, values?: unknown[]) =>
    text === 'BEGIN' || text === 'COMMIT' ? { rows: [] } : client.query(text, values)
  return new Proxy(client, {
    get: (target, name) => (name === 'query' ? query : Reflect.get(target, name)),
  })
}
