import pg from 'pg'
import { ConfigError } from '../config.ts'
import { Durations } from '../system/durations.ts'
import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import { OutageLog } from '../log/repeated-errors.ts'
import { databaseError, describeError, isTimeout } from './database-errors.ts'
import type { LocalConnection } from './embedded/server-answer.ts'
import { urlProblem } from './url-problem.ts'

/** The oldest supported major version of Postgres. */
const OLDEST_POSTGRES = 14

const POOL_MOST = 10

/**
 * Maximum number of connections of a node: its pool, the connection for hints, and one for
 * migrations.
 */
export const NODE_CONNECTIONS = POOL_MOST + 2

/**
 * The database: a pool of connections that survives restarts of the server. Every method throws
 * DATABASE_UNAVAILABLE if the database does not respond in time, and works again when the database
 * does.
 */
export class Database {
  /** Settings for separate connections. They contain the password, so never log them. */
  readonly config: pg.ClientConfig
  /** Duration of all statements, including failed ones and the wait for a connection. */
  readonly took = new Durations()
  readonly #pool: pg.Pool
  readonly #outages: OutageLog
  /** True between the first response and `close`. Otherwise, the caller decides what to log. */
  #isOpen = false
  #failures = 0

  constructor(options: { readonly config: pg.ClientConfig; readonly log: Log }) {
    this.config = options.config
    this.#pool = new pg.Pool({
      ...options.config,
      // The listener and the migrations set their own timeouts.
      query_timeout: 10_000,
      max: POOL_MOST,
      idleTimeoutMillis: 30_000,
      onConnect: prepareConnection,
    })
    this.#outages = new OutageLog({ log: options.log, service: 'the database' })
    // Without a listener, losing an idle connection would end the process. The next statement opens
    // another one.
    this.#pool.on('error', (error) => {
      options.log.debug({ reason: describeError(error) }, 'lost an idle database connection')
    })
  }

  /** The numbers of all connections, of idle ones, and of statements that wait for one. */
  get connections(): { readonly open: number; readonly idle: number; readonly waiting: number } {
    const { totalCount: open, idleCount: idle, waitingCount: waiting } = this.#pool
    return { open, idle, waiting }
  }

  /** True while the database is unavailable. */
  get isOut(): boolean {
    return this.#outages.isOut
  }

  /** Number of statements that failed because the database was unavailable. */
  get failures(): number {
    return this.#failures
  }

  /** Runs one statement in its own transaction. Table names must include the schema `atelier`. */
  async query<Row extends pg.QueryResultRow>(
    text: string,
    values: readonly unknown[] = [],
  ): Promise<readonly Row[]> {
    const askedAt = performance.now()
    try {
      const result = await this.#pool.query<Row>(text, [...values])
      this.#isOpen = true
      this.#outages.worked()
      return result.rows
    } catch (cause) {
      const error = databaseError(cause)
      if (error instanceof AtelierError) {
        this.#failures += 1
        const isOut = this.#isOpen && error.code === 'DATABASE_UNAVAILABLE'
        if (isOut && isTimeout(cause)) this.#outages.timedOut(error, performance.now() - askedAt)
        else if (isOut) this.#outages.failed(error)
      }
      throw error
    } finally {
      this.took.add((performance.now() - askedAt) / 1000)
    }
  }

  /** Returns this client's address as the server sees it; undefined on the same machine. */
  async clientAddress(): Promise<string | undefined> {
    const [row] = await this.query<{ address: string | null }>(
      'select host(inet_client_addr()) as address',
    )
    return row?.address ?? undefined
  }

  /** Closes all connections after their current statements. */
  async close(): Promise<void> {
    this.#isOpen = false
    await this.#pool.end()
  }
}

/**
 * Connects to the database at a URL (`database.url`) or to the built-in server. Throws ConfigError
 * if the URL or the server must be changed first, and DATABASE_UNAVAILABLE if the server does not
 * respond.
 */
export async function connectDatabase(options: {
  readonly source: string | LocalConnection
  readonly applicationName: string
  readonly log: Log
}): Promise<Database> {
  const config = connectionConfig(options.source, options.applicationName)
  const database = new Database({ config, log: options.log })
  try {
    const [server] = await database.query<ServerFacts>(
      `select current_setting('server_version_num')::int as version,
              current_setting('server_encoding') as encoding,
              pg_is_in_recovery() as standby`,
    )
    if (server) assertServerFits(server)
    return database
  } catch (error) {
    await database.close()
    const problem = urlProblem(error)
    throw problem === undefined ? error : new ConfigError([problem])
  }
}

/** The properties of a server that are checked before use. */
type ServerFacts = {
  /** `server_version_num`, for example 180004. */
  readonly version: number
  readonly encoding: string
  readonly standby: boolean
}

/** Throws ConfigError if Atelier cannot use this server. */
export function assertServerFits(server: ServerFacts): void {
  const problems: string[] = []
  if (server.version < OLDEST_POSTGRES * 10_000) {
    problems.push(
      `database.url: the server runs Postgres ${Math.floor(server.version / 10_000)}, but Atelier needs version ${OLDEST_POSTGRES} or newer`,
    )
  }
  if (server.encoding !== 'UTF8') {
    problems.push(
      `database.url: the encoding of the database is ${server.encoding}, but must be UTF8`,
    )
  }
  if (server.standby) {
    problems.push('database.url: the server is a read-only standby')
  }
  if (problems.length > 0) throw new ConfigError(problems)
}

/**
 * Returns the `pg` settings for a URL or the built-in server. Throws ConfigError, without the URL,
 * if it is invalid.
 */
export function connectionConfig(
  source: string | LocalConnection,
  applicationName: string,
): pg.ClientConfig {
  const config: pg.ClientConfig = {
    ...(typeof source === 'string' ? { connectionString: source } : source),
    application_name: applicationName,
    connectionTimeoutMillis: 3000,
    keepAlive: true,
    keepAliveInitialDelayMillis: 10_000,
  }
  if (typeof source === 'string' && !isUnderstood(config, source)) {
    throw new ConfigError([
      'database.url: must have the form postgres://user:password@host:5432/database',
    ])
  }
  return config
}

function isUnderstood(config: pg.ClientConfig, url: string): boolean {
  try {
    // Only the constructor parses the whole URL, including certificates to load.
    new pg.Client(config)
    return /^postgres(ql)?:\/\//.test(url)
  } catch {
    return false
  }
}

/**
 * Uses a statement, because connection poolers refuse unknown startup parameters. With only the
 * catalog in the search path, other roles cannot replace our functions and tables.
 */
async function prepareConnection(client: pg.ClientBase): Promise<void> {
  await client.query(
    `select set_config('search_path', 'pg_catalog, pg_temp', false), set_config('statement_timeout', '9000', false)`,
  )
}
