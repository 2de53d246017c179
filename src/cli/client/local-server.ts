// How commands reach the server on their own machine. The client for laptops has laptop/no-local-server.ts instead.
import type { Command } from 'commander'
import type { Config } from '../../config.ts'
import { createLog } from '../../log.ts'
import { OWN_NODE_HEADER } from '../../nodes/peers/own-node-header.ts'
import { newSignInToken } from '../../supervisor/sign-in-link.ts'
import { type ConfigOptions, readConfig, withConfig } from '../config-options.ts'
import type { CliContext } from '../context.ts'
import { databaseInTime } from '../database-in-time.ts'
import { type UserOption, withUser } from '../user-option.ts'
import { ApiClient } from './api-client.ts'
import { type ServerOption, serverOption } from './logins.ts'
import type { OwnSession } from './own-sessions.ts'

export type LocalOptions = ConfigOptions & UserOption & ServerOption

/** Adds the options that choose the local server and its user, or another server. */
export function withLocalServer(command: Command): Command {
  return withUser(withConfig(command)).addOption(serverOption().conflicts(['set', 'user']))
}

/** Returns a client for the user whose sessions the local server runs, or the one in --user. Throws if no server runs. */
export async function connectLocally(
  context: CliContext,
  options: LocalOptions,
): Promise<ApiClient> {
  const { localClient } = await import('./local-client.ts')
  const { SUDO_USER: caller } = context.environment
  return localClient(readConfig(context, options), {
    named: options.user,
    otherwise: caller === 'root' ? undefined : caller,
  })
}

/** Returns the address that opens a session of the local server. If users sign in by links, it is such a link. */
export async function localAddressOf(
  context: CliContext,
  options: LocalOptions,
  session: OwnSession,
): Promise<string> {
  const { newSignInLink } = await import('../../supervisor/sign-in-link.ts')
  const { localInstance, signsInByLinks } = await import('../../supervisor/local-instance.ts')
  const { publicAddress } = await import('../../supervisor/public-address.ts')
  const config = readConfig(context, options)
  if (!signsInByLinks(config)) {
    const { address } = localInstance(config, { named: session.id })
    return new URL(session.url, publicAddress(config, address)).href
  }
  const log = createLog('silent', 'session open')
  return databaseInTime(newSignInLink(config, log, { next: session.url, user: options.user }))
}

const TOKEN_MS = 60_000

/**
 * Returns a client for the server that runs on this data directory. It acts for the user whose sessions run there or,
 * if there are several users, for the given one. Read access to the database is the only proof needed. Throws if no
 * server runs.
 */
async function localClient(
  config: Config,
  user: { readonly named: string | undefined; readonly otherwise: string | undefined },
): Promise<ApiClient> {
  const log = createLog('silent', 'session')
  const { address, token } = await databaseInTime(newSignInToken(config, log, TOKEN_MS, user))
  return new ApiClient({ address, headers: { [OWN_NODE_HEADER]: 'yes' } }).signIn(token)
}
