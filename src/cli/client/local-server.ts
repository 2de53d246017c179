// How commands reach the server on their own machine. The client for laptops has laptop/no-local-server.ts instead.
import type { Command } from 'commander'
import { type ConfigOptions, withConfig } from '../options/config-options.ts'
import type { CliContext } from '../context.ts'
import { databaseInTime } from '../database-in-time.ts'
import { type UserOption, withUser } from '../options/user-option.ts'
import type { ApiClient } from './api-client.ts'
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
  const { readConfig } = await import('../options/read-config.ts')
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
  const { createLog } = await import('../../log.ts')
  const { readConfig } = await import('../options/read-config.ts')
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
