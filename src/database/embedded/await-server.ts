import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'
import { systemCode } from '../../errors.ts'

export interface LocalConnection {
  /** Folder of the unix socket. */
  readonly host: string
  readonly port: number
  readonly user: string
  readonly password: string
  readonly database: string
  readonly ssl: false
}

/** Returns the connection as a URL for `database.url`, including the password. */
export function connectionUrl(connection: LocalConnection): string {
  const url = new URL('postgres://localhost')
  url.username = connection.user
  url.password = connection.password
  url.pathname = connection.database
  url.searchParams.set('host', connection.host)
  url.searchParams.set('port', String(connection.port))
  return url.href
}

/**
 * Tries to connect every 20 ms until the server responds, creates the database if necessary, and
 * returns the server's version. Returns undefined if the server ends (`isRunning`) or shows no
 * activity for `patience` ms; recovery counts as activity.
 */
export async function awaitServer(options: {
  readonly connection: LocalConnection
  readonly isRunning: () => Promise<boolean>
  readonly patience: number
  readonly signal?: AbortSignal | undefined
}): Promise<string | undefined> {
  let lastSign = Date.now()
  while (Date.now() - lastSign < options.patience) {
    options.signal?.throwIfAborted()
    if (!(await options.isRunning())) return undefined
    try {
      return await withClient(options.connection, serverVersion)
    } catch (error) {
      const sign = signOfLife(error)
      if (sign === 'no database') await createDatabase(options.connection)
      if (sign !== 'none') lastSign = Date.now()
    }
    await sleep(20, undefined, options.signal && { signal: options.signal })
  }
  return undefined
}

/** Interprets a failed connection. Rethrows errors that waiting cannot fix. */
function signOfLife(error: unknown): 'none' | 'starting' | 'no database' {
  const code = systemCode(error)
  if (code === '57P03') return 'starting'
  if (code === '3D000') return 'no database'
  if (code === '28P01') {
    throw new Error(
      'The built-in Postgres rejected the password in the file `password` of its directory. Restore the original file of this data directory.',
    )
  }
  if (code !== undefined && error instanceof pg.DatabaseError) throw error
  return 'none'
}

async function createDatabase(connection: LocalConnection): Promise<void> {
  await withClient({ ...connection, database: 'postgres' }, async (client) => {
    await client.query(`create database ${pg.escapeIdentifier(connection.database)}`)
  })
}

async function serverVersion(client: pg.Client): Promise<string> {
  const result = await client.query<{ server_version: string }>('show server_version')
  return result.rows[0]?.server_version ?? ''
}

async function withClient<T>(
  connection: LocalConnection,
  use: (client: pg.Client) => Promise<T>,
): Promise<T> {
  const client = new pg.Client({
    ...connection,
    application_name: 'atelier start',
    connectionTimeoutMillis: 2000,
    query_timeout: 5000,
  })
  // The current statement fails too. Without a listener, the event would end the process.
  client.on('error', () => {})
  try {
    await client.connect()
    return await use(client)
  } finally {
    await client.end()
  }
}
