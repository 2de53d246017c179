import type { Config } from '../config.ts'
import type { Log } from '../log.ts'
import { connectDatabase, type Database } from '../database/connect.ts'
import { builtInPostgres } from './built-in-postgres.ts'
import { dataLock } from './data-lock.ts'
import { readInstance } from './instance-file.ts'

export interface OwnDatabaseContext {
  readonly config: Config
  readonly log: Log
  readonly root: boolean
  /** The application name that the database shows. */
  readonly applicationName: string
}

/**
 * Calls `use` with the database at `database.url` or the built-in one. If the built-in Postgres is not running, it runs
 * during `use` only.
 */
export async function withOwnDatabase<T>(
  context: OwnDatabaseContext,
  use: (database: Database) => Promise<T>,
): Promise<T> {
  const { config, log, applicationName } = context
  const { url } = config.database
  if (url !== undefined) {
    return useAndClose(await connectDatabase({ source: url, applicationName, log }), use)
  }
  const running = await connectToRunning(context)
  if (running) return useAndClose(running, use)
  const lock = dataLock(config)
  await lock.acquire()
  try {
    return await withBuiltIn(context, use)
  } finally {
    await lock.release()
  }
}

/** Runs the built-in Postgres during `use`. The caller must hold the lock of the data directory. */
export async function withBuiltIn<T>(
  { config, log, root, applicationName }: OwnDatabaseContext,
  use: (database: Database) => Promise<T>,
): Promise<T> {
  const postgres = await builtInPostgres(config, { log, root })
  const { url } = await postgres.start()
  try {
    return await useAndClose(await connectDatabase({ source: url, applicationName, log }), use)
  } finally {
    await postgres.stop()
  }
}

/** Calls `use` and always closes the database afterwards. */
export async function useAndClose<T>(
  database: Database,
  use: (database: Database) => Promise<T>,
): Promise<T> {
  try {
    return await use(database)
  } finally {
    await database.close()
  }
}

async function connectToRunning({
  config,
  log,
  applicationName,
}: OwnDatabaseContext): Promise<Database | undefined> {
  try {
    const { databaseUrl } = readInstance(config)
    return await connectDatabase({ source: databaseUrl, applicationName, log })
  } catch {
    return undefined
  }
}
