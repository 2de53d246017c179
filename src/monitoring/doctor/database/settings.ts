import { PostgresNodeStore } from '../../../database/stores/nodes/node-store.ts'
import { NODE_CONNECTIONS } from '../../../database/connect.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { failed, ok, warning, type Check } from '../check.ts'

type Settings = {
  readonly connections: number
  readonly reserved: number
  readonly idle: string | null
  readonly synced: boolean
}

/** Checks the settings of Postgres that matter to nodes. */
export const settings: Check = {
  name: 'database-settings',
  area: 'database',
  looksAt: 'the connection limit and idle timeouts',
  async run({ database, node }) {
    const db = await database()
    const [found] = await db.query<Settings>(
      `select least(current_setting('max_connections')::int,
           nullif((select rolconnlimit from pg_roles where rolname = current_user), -1),
           nullif((select datconnlimit from pg_database where datname = current_database()), -1)
         ) as connections,
         current_setting('superuser_reserved_connections')::int as reserved,
         nullif(current_setting('idle_session_timeout', true), '0') as idle,
         current_setting('fsync')::bool as synced`,
    )
    if (found === undefined) throw new Error('Postgres did not return its settings.')
    const nodes = await new PostgresNodeStore({ database: db }).all().catch(() => [])
    const others = nodes.filter(({ name, leased }) => leased && name !== node).length
    const needed = (others + 1) * NODE_CONNECTIONS + found.reserved
    if (found.connections < needed) {
      return failed(
        `Postgres allows ${found.connections} connections, but ${formatCount(others + 1, 'node')} may need ${needed}.`,
        `Set max_connections = ${Math.max(100, needed * 2)} in postgresql.conf (or the limit of the role), and restart Postgres.`,
      )
    }
    if (found.idle !== null) {
      return warning(
        `Postgres closes connections that are idle for ${found.idle}, so nodes learn about changes late.`,
        'Set idle_session_timeout = 0 for this role: alter role NAME set idle_session_timeout = 0',
      )
    }
    if (!found.synced) {
      return warning(
        'Postgres can lose recent changes if its server fails, because fsync is off.',
        'Set fsync = on in postgresql.conf.',
      )
    }
    return ok(
      `${found.connections} connections are enough for ${formatCount(others + 1, 'node')}, and idle ones stay open.`,
    )
  },
}
