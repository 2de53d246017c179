import { builtInPostgres } from './built-in-postgres.ts'
import { PostgresSupervisor } from './postgres-supervisor.ts'
import type { StartContext, Stops } from './start-context.ts'

/**
 * Returns the URL of the configured database. Without one, it starts the built-in Postgres, keeps it running, and
 * returns its URL.
 */
export async function superviseDatabase(context: StartContext, stops: Stops): Promise<string> {
  const { live, log, root, print } = context
  const { url } = live.config.database
  if (url !== undefined) return url
  const postgres = await builtInPostgres(live.config, { log, root })
  const keeper = new PostgresSupervisor({ postgres, log })
  stops.push(() => keeper.stop())
  print('Starting the database …')
  return keeper.start()
}
