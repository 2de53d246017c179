import pg from 'pg'
import { ConfigError } from '../config.ts'
import { parseDatabaseUrl } from '../config/database-url.ts'
import { systemCode } from '../errors.ts'
import { systemBundle } from '../system/trusted-certificates.ts'
import type { LocalConnection } from './embedded/await-server.ts'
import { preferTls } from './prefer-tls.ts'
import { withSystemTrust } from './system-trust.ts'
import { parameterProblems } from './url-parameters.ts'

const CONNECT_SECONDS = 3
const MALFORMED = 'database.url: must have the form postgres://user:password@host:5432/database'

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
export function parseServers(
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
  const parameters = new URLSearchParams(/\?(.*)/.exec(source)?.[1])
  const { hosts = [], connectSeconds } =
    parseDatabaseUrl(withSystemBundle(source, parameters)) ?? {}
  const [first, ...others] = hosts.map(({ name, url }) => ({
    name,
    config: {
      connectionString: url,
      enableChannelBinding: parameters.get('channel_binding') === 'prefer',
      ...settings(connectSeconds),
    },
  }))
  if (first === undefined) throw new ConfigError([MALFORMED])
  const [database = ''] = [first, ...others].map(databaseOf)
  const problems = parameterProblems(parameters, database)
  if (problems.length > 0) throw new ConfigError(problems)
  const trusting = ({ name, config }: Server) => ({
    name,
    config: preferTls(withSystemTrust(config)),
  })
  return [trusting(first), ...others.map(trusting)]
}

/** `pg` would take `sslrootcert=system` for the name of a file. As in libpq, that value implies `verify-full`. */
function withSystemBundle(url: string, parameters: URLSearchParams): string {
  if (parameters.get('sslrootcert') !== 'system') return url
  if ((parameters.get('sslmode') ?? 'verify-full') !== 'verify-full') {
    throw new ConfigError(['database.url: sslrootcert=system needs sslmode=verify-full'])
  }
  // Of repeated parameters, the last one counts. Without a file, `withSystemTrust` applies.
  return `${url}&sslmode=verify-full&sslrootcert=${encodeURIComponent(systemBundle() ?? '')}`
}

/** Returns the name of the database. Throws ConfigError if `pg` does not understand the URL. */
function databaseOf({ config }: Server): string {
  try {
    // Only the constructor parses the whole URL, including certificates to load.
    return new pg.Client(config).database ?? ''
  } catch (error) {
    if (!(error instanceof Error && 'path' in error)) throw new ConfigError([MALFORMED])
    throw new ConfigError([
      `database.url: cannot read the file ${String(error.path)} (${systemCode(error)})`,
    ])
  }
}
