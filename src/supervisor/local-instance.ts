import type { Config } from '../config.ts'
import { isMultiUser } from '../config/session-users.ts'
import { formatAddress } from './address.ts'
import { findInstance, neverRan, type Instance } from './instance-file.ts'

/**
 * The Atelier on this machine that commands connect to. `kind` says whether `atelier start` runs it or only the
 * configuration describes it.
 */
export interface LocalInstance extends Instance {
  readonly user: string
  readonly kind: 'started' | 'configured'
}

/**
 * Returns the Atelier of this data directory: the one that `atelier start` runs, else the node with this configuration.
 * Its user is `named`, else the account that sessions run as, else `otherwise`. Throws if there is none.
 */
export function localInstance(
  config: Config,
  {
    named,
    otherwise,
  }: { readonly named?: string | undefined; readonly otherwise?: string | undefined } = {},
): LocalInstance {
  const wanted = named ?? config.launcher.user
  const { url } = config.database
  const left = findInstance(config)
  if (left !== undefined) {
    const { address, databaseUrl, user } = left
    return {
      kind: 'started',
      address,
      databaseUrl: url ?? databaseUrl,
      user: required(wanted ?? user ?? otherwise),
    }
  }
  if (url === undefined) throw neverRan(config)
  return {
    kind: 'configured',
    address: nodeAddress(config),
    databaseUrl: url,
    user: required(wanted ?? otherwise),
  }
}

/** Returns whether users sign in with links, as far as this machine knows. */
export function signsInByLinks(config: Config): boolean {
  const left = findInstance(config)
  return !isMultiUser(config) && (left === undefined || left.user !== undefined)
}

function required(user: string | undefined): string {
  if (user !== undefined) return user
  throw new Error('This server has several users. Choose one with --user NAME.')
}

function nodeAddress({ server }: Config): string {
  if (server.port !== 0) return formatAddress(server.host, server.port)
  throw new Error('server.port is 0, so the port of the node is unknown. Set a fixed port.')
}
