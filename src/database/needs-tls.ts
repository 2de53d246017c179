import pg from 'pg'

/**
 * Returns whether a server that has refused a connection would accept one with TLS. Postgres reports both a missing
 * line in pg_hba.conf and a line `hostssl` with the same error, so only another attempt tells them apart.
 */
export async function needsTls(error: unknown, config: pg.ClientConfig): Promise<boolean> {
  if (!isHostRefused(error)) return false
  const { host, port, user, database, ssl } = new pg.Client(config)
  if (ssl || config.stream !== undefined) return false
  const askedForPassword = new Error('the server asks for the password')
  // The attempt accepts any certificate, so it must send neither the password nor a statement.
  const client = new pg.Client({
    host,
    port,
    user,
    database,
    password: () => Promise.reject(askedForPassword),
    ssl: { rejectUnauthorized: false },
    connectionTimeoutMillis: config.connectionTimeoutMillis,
  })
  client.on('error', () => undefined)
  try {
    await client.connect()
    return true
  } catch (outcome) {
    // After pg_hba.conf, a server may still miss a client certificate (28000) or the database (3D000).
    const isLater = outcome instanceof pg.DatabaseError && /^(28|3D)/.test(outcome.code ?? '')
    return outcome === askedForPassword || (isLater && !isHostRefused(outcome))
  } finally {
    client.connection.stream.destroy()
  }
}

/** The name of the file is in every translation of the message. */
function isHostRefused(error: unknown): boolean {
  return (
    error instanceof pg.DatabaseError &&
    error.code === '28000' &&
    error.message.includes('pg_hba.conf')
  )
}
