import pg from 'pg'
import { ConfigError } from '../config.ts'
import { Durations } from '../system/durations.ts'
import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import { OutageLog } from '../log/repeated-errors.ts'
import {
  databaseError,
  describeError,
  findWriteRefusal,
  isTimeout,
  type WriteRefusal,
} from './database-errors.ts'
import type { LocalConnection } from './embedded/await-server.ts'
import { NoPrimary, PrimaryWatch } from './primary-watch.ts'
import type { ServerState } from './server-state.ts'
import { type Server, parseServers } from './servers.ts'
import { urlProblem } from './url-problem.ts'

const OLDEST_POSTGRES = 14

const MAX_POOL_SIZE = 10

/**
 * Maximum number of connections of a node: its pool, the connection for hints, and one for
 * migrations or the search for the primary.
 */
export const NODE_CONNECTIONS = MAX_POOL_SIZE + 2

/**
 * If a node is paused or cut off during a transaction, the server ends the transaction and frees its locks. That takes less
 * than the timeout of the statements that wait for them. `set local` also works through a connection pooler.
 */
const BEGIN = `begin isolation level read committed; set local idle_in_transaction_session_timeout = '5s'`

/** Runs statements in an open transaction. */
export type Transaction = Pick<Database, 'query'>

/**
 * The database: a pool of connections that survives restarts of the server. Every method throws
 * DATABASE_UNAVAILABLE if the database does not respond in time, and works again when the database
 * does.
 */
export class Database {
  /** Duration of all statements, including failed ones and the wait for a connection. */
  readonly took = new Durations()
  readonly #log: Log
  readonly #outages: OutageLog
  readonly #moveListeners: ((config: pg.ClientConfig) => void)[] = []
  readonly #refusalListeners: ((refusal: WriteRefusal, server: string) => void)[] = []
  /** The open connections of the pool, also the busy ones. */
  readonly #clients = new Set<pg.Client>()
  #config: pg.ClientConfig
  #pool: pg.Pool
  #watch: PrimaryWatch | undefined
  /** True between the first response and `close`. Otherwise, the caller decides what to log. */
  #isOpen = false
  #failures = 0

  constructor(options: { readonly config: pg.ClientConfig; readonly log: Log }) {
    this.#log = options.log
    this.#config = options.config
    this.#pool = this.#newPool()
    this.#outages = new OutageLog({ log: options.log, service: 'the database' })
  }

  /**
   * Settings for separate connections to the server that is now in use. They contain the password,
   * so never log them.
   */
  get config(): pg.ClientConfig {
    return this.#config
  }

  /** What the servers answered last; empty unless `database.url` names several. */
  get servers(): readonly ServerState[] {
    return this.#watch?.states ?? []
  }

  /** Moves to each new primary that `watch` finds, until `close`. */
  follow(watch: PrimaryWatch): void {
    this.#watch = watch
    watch.start(({ config }) => this.#moveTo(config))
  }

  /** Calls `listener` with the new settings after each move to another server. */
  onMove(listener: (config: pg.ClientConfig) => void): void {
    this.#moveListeners.push(listener)
  }

  /** Calls `listener` whenever the server refuses a write because it is read-only or full. */
  onWriteRefusal(listener: (refusal: WriteRefusal, server: string) => void): void {
    this.#refusalListeners.push(listener)
  }

  /**
   * Gives new connections the user and password of a URL that names the same servers. Open connections stay, because
   * Postgres may not know the new password yet.
   */
  useCredentials(url: string): void {
    const servers = parseServers(url, this.#config.application_name ?? '')
    const { config } = this.#watch?.useServers(servers) ?? servers[0]
    this.#config = config
    this.#pool.options.connectionString = config.connectionString
  }

  /** Replaces all connections, for example because this server's address has changed. */
  reconnect(): void {
    this.#moveTo(this.#config)
  }

  /** The numbers of all connections, of idle ones, and of statements that wait for one. */
  get connections(): { readonly open: number; readonly idle: number; readonly waiting: number } {
    const { totalCount: open, idleCount: idle, waitingCount: waiting } = this.#pool
    return { open, idle, waiting }
  }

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
    const result = await this.#measure(() => this.#pool.query<Row>(text, [...values]))
    return result.rows
  }

  /**
   * Runs the statements of `work` in one transaction, and returns its result after the commit. If `work` or a statement
   * throws, nothing changes. Only if the connection is lost during the commit, the transaction may have committed, as with
   * `query`.
   *
   * Each statement sees what others have committed before it, so lock the rows on which a decision depends. `work` must
   * wait for nothing but its statements. Send hints afterwards.
   */
  async transaction<Result>(work: (transaction: Transaction) => Promise<Result>): Promise<Result> {
    const client = await this.#measure(() => this.#begin())
    let hasEnded = false
    let isCommitted = false
    const query = async <Row extends pg.QueryResultRow>(
      text: string,
      values: readonly unknown[] = [],
    ) => {
      if (hasEnded) throw new Error('the transaction has ended')
      return (await this.#measure(() => client.query<Row>(text, [...values]))).rows
    }
    try {
      const result = await work({ query })
      const { command } = await this.#measure(() => client.query('commit'))
      isCommitted = command === 'COMMIT'
      // After a failed statement, Postgres responds to a commit with a rollback and no error.
      if (!isCommitted) throw new Error('a statement of the transaction has failed')
      return result
    } finally {
      hasEnded = true
      release(client, { isReusable: isCommitted })
    }
  }

  /** Returns this client's address as the server sees it; undefined on the same machine. */
  async clientAddress(): Promise<string | undefined> {
    const [row] = await this.query<{ address: string | null }>(
      'select host(inet_client_addr()) as address',
    )
    return row?.address ?? undefined
  }

  /** Closes all connections after their current statements and transactions. */
  async close(): Promise<void> {
    this.#isOpen = false
    this.#watch?.stop()
    await this.#pool.end()
  }

  async #begin(): Promise<pg.PoolClient> {
    const client = await this.#pool.connect()
    client.on('error', ignoreError)
    try {
      await client.query(BEGIN)
      return client
    } catch (error) {
      release(client, { isReusable: false })
      throw error
    }
  }

  /** Sends one request to the server. Records its duration and outcome, and converts its error. */
  async #measure<Result>(send: () => Promise<Result>): Promise<Result> {
    const sentAt = performance.now()
    try {
      const result = await send()
      this.#isOpen = true
      this.#outages.worked()
      return result
    } catch (cause) {
      this.#reportRefusal(cause)
      const error = databaseError(cause)
      if (error instanceof AtelierError && error.code !== 'ACCOUNT_REFUSED') {
        this.#failures += 1
        this.#watch?.hurry()
        const isOut = this.#isOpen && error.code === 'DATABASE_UNAVAILABLE'
        if (isOut && isTimeout(cause)) this.#outages.timedOut(error, performance.now() - sentAt)
        else if (isOut) this.#outages.failed(error)
      }
      throw error
    } finally {
      this.took.add((performance.now() - sentAt) / 1000)
    }
  }

  #reportRefusal(error: unknown): void {
    const refusal = findWriteRefusal(error)
    if (refusal === undefined) return
    const [client] = this.#clients
    const server = client === undefined ? 'unknown' : `${client.host}:${client.port}`
    for (const listener of this.#refusalListeners) listener(refusal, server)
  }

  #newPool(): pg.Pool {
    const pool = new pg.Pool({
      ...this.#config,
      // The listener and the migrations set their own timeouts.
      query_timeout: 10_000,
      max: MAX_POOL_SIZE,
      idleTimeoutMillis: 30_000,
      onConnect: prepareConnection,
    })
    // Without a listener, losing an idle connection would end the process. The next statement opens
    // another one.
    pool.on('error', (error) => {
      this.#log.debug({ reason: describeError(error) }, 'lost an idle database connection')
    })
    pool.on('connect', (client) => {
      this.#clients.add(client)
      client.once('end', () => this.#clients.delete(client))
    })
    return pool
  }

  /** Statements on the previous server fail at once. They are not repeated, because they may have committed. */
  #moveTo(config: pg.ClientConfig): void {
    void this.#pool.end()
    for (const client of this.#clients) client.connection.stream.destroy()
    this.#config = config
    this.#pool = this.#newPool()
    for (const listener of this.#moveListeners) listener(config)
  }
}

/** Without a listener, losing the connection of a transaction would end the process. Its next statement fails instead. */
function ignoreError(): void {}

/**
 * Returns the connection of a transaction to the pool, or closes it, which rolls the transaction back. The statement
 * `rollback` would wait behind a statement that has timed out, and cannot reach the server if the connection is broken.
 */
function release(client: pg.PoolClient, { isReusable }: { readonly isReusable: boolean }): void {
  client.release(!isReusable)
  client.off('error', ignoreError)
}

/**
 * Connects to the database at a URL (`database.url`) or to the built-in server. Throws ConfigError
 * if the URL or the server must be changed first, and DATABASE_UNAVAILABLE if the server does not
 * respond. Of several servers it uses the primary, and follows a failover.
 */
export async function connectDatabase(options: {
  readonly source: string | LocalConnection
  readonly applicationName: string
  readonly log: Log
}): Promise<Database> {
  const { log } = options
  const servers = parseServers(options.source, options.applicationName)
  const watch = servers.length > 1 ? new PrimaryWatch({ servers, log }) : undefined
  const { config } = watch ? await firstPrimary(watch) : servers[0]
  const database = new Database({ config, log })
  try {
    const [server] = await database.query<ServerFacts>(
      `select current_setting('server_version_num')::int as version,
              current_setting('server_encoding') as encoding,
              pg_is_in_recovery() as standby`,
    )
    if (server) assertServerFits(server)
    if (watch) database.follow(watch)
    return database
  } catch (error) {
    await database.close()
    const problem = await urlProblem(error, config)
    throw problem === undefined ? error : new ConfigError([problem])
  }
}

async function firstPrimary(watch: PrimaryWatch): Promise<Server> {
  const primary = await watch.search()
  if (primary) return primary
  // While a single server may still become usable, the caller can wait for it.
  const problems = await Promise.all(
    watch.states.map(({ error, server }) => urlProblem(error, server.config)),
  )
  if (problems.every((each) => each !== undefined)) throw new ConfigError([...new Set(problems)])
  throw new AtelierError('DATABASE_UNAVAILABLE', undefined, { cause: new NoPrimary(watch.states) })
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
 * Uses a statement, because connection poolers refuse unknown startup parameters. With only the
 * catalog in the search path, other roles cannot replace our functions and tables. Without the
 * keepalives, the connections of a deleted server would count against max_connections for two hours.
 */
async function prepareConnection(client: pg.ClientBase): Promise<void> {
  await client.query(
    `select set_config('search_path', 'pg_catalog, pg_temp', false), set_config('statement_timeout', '9000', false),
       set_config('tcp_keepalives_idle', '60', false), set_config('tcp_keepalives_interval', '10', false)`,
  )
}
