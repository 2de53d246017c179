import pg from 'pg'
import { ConfigError } from '../config.ts'
import { parseDatabaseUrl } from '../config/database-url.ts'
import type { LocalConnection } from './embedded/server-answer.ts'

const CONNECT_SECONDS = 3

/** A Postgres server that may hold the database. */
export interface Server {
  /** Host and port for messages. */
  readonly name: string
  /** The `pg` settings, which contain the password. */
  readonly config: pg.ClientConfig
}

/**
 * Returns the servers of a URL in its order, or the built-in server. Throws ConfigError, without
 * the URL, if it is invalid.
 */
export function serversOf(
  source: string | LocalConnection,
  applicationName: string,
): readonly [Server, ...Server[]] {
  const settings = (seconds = CONNECT_SECONDS) => ({
    application_name: applicationName,
    connectionTimeoutMillis: seconds * 1000,
    keepAlive: true,
    keepAliveInitialDelayMillis: 10_000,
  })
  if (typeof source !== 'string')
    return [{ name: source.host, config: { ...source, ...settings() } }]
  const { hosts = [], connectSeconds } = parseDatabaseUrl(source) ?? {}
  const [first, ...others] = hosts.map(({ name, url }) => ({
    name,
    config: { connectionString: url, ...settings(connectSeconds) },
  }))
  if (first === undefined || ![first, ...others].every(isUnderstood)) {
    throw new ConfigError([
      'database.url: must have the form postgres://user:password@host:5432/database',
    ])
  }
  return [first, ...others]
}

function isUnderstood({ config }: Server): boolean {
  try {
    // Only the constructor parses the whole URL, including certificates to load.
    new pg.Client(config)
    return true
  } catch {
    return false
  }
}
