import type { Config } from '../../config.ts'
import { createLog } from '../../log.ts'
import { OWN_NODE_HEADER } from '../../nodes/peers/own-node-header.ts'
import { newSignInToken } from '../../supervisor/sign-in-link.ts'
import { ApiClient } from './api-client.ts'
import { databaseInTime } from '../database-in-time.ts'

const TOKEN_MS = 60_000

/**
 * Returns a client for the server that runs on this data directory. It acts for the user whose sessions run there or,
 * if there are several users, for the given one. Read access to the database is the only proof needed. Throws if no
 * server runs.
 */
export async function localClient(
  config: Config,
  user: { readonly named: string | undefined; readonly otherwise: string | undefined },
): Promise<ApiClient> {
  const log = createLog('silent', 'session')
  const { address, token } = await databaseInTime(newSignInToken(config, log, TOKEN_MS, user))
  return new ApiClient({ address, headers: { [OWN_NODE_HEADER]: 'yes' } }).signIn(token)
}
