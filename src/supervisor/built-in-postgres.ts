import { dataPaths, type Config } from '../config.ts'
import type { Log } from '../log.ts'
import { ensureNodeAccount } from '../system/accounts/node-account.ts'
import { EmbeddedPostgres } from '../database/embedded/embedded.ts'

/**
 * Returns the built-in Postgres of a data directory without starting it. Under root, it runs as the nodes' account,
 * which this creates.
 */
export async function builtInPostgres(
  config: Config,
  { log, root }: { readonly log: Log; readonly root: boolean },
): Promise<EmbeddedPostgres> {
  const account = root ? await ensureNodeAccount(config) : undefined
  return new EmbeddedPostgres({ directory: dataPaths(config).postgres, log, account })
}
