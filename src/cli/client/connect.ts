import { readSessionBearer } from '../../auth/bearer.ts'
import { OPERATOR } from '../../auth/users/operator.ts'
import { ApiClient } from './api-client.ts'
import type { ConfigOptions } from '../options/config-options.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import { connectLocally, type LocalOptions } from './local-server.ts'
import type { Access, Login } from './login.ts'
import { chosenLogin } from './logins.ts'
import { fetchAlong } from './route-fetch.ts'

/** The help text about the server that a command connects to. */
export const CONNECT_HELP = `
Another server or account, set by "atelier login" or by environment variables:
  ATELIER_ADDRESS  the address of the server, such as https://atelier.example.org
  ATELIER_TOKEN    an API token of that server, created with: atelier token create
  A token is never an argument, because every user of a machine can read arguments.`

/** An Atelier server that the environment names. */
interface NamedAtelier {
  readonly address: string
  readonly token: string
  /** True with the token of a session, whose server is in its own cluster. */
  readonly isDirect: boolean
}

/**
 * Returns a client for the server that ATELIER_ADDRESS and ATELIER_TOKEN name. Without these variables, it returns a
 * client for the stored login, or else for the local server. Throws if no server runs, and a CommandFailure if a variable
 * is invalid.
 */
export async function connect(context: CliContext, options: LocalOptions): Promise<ApiClient> {
  const login = loginInUse(context, options)
  if (login !== undefined) return clientWith(login, context.environment)
  const named = namedAtelier(context.environment)
  if (named !== undefined) {
    if (options.user !== undefined) {
      throw new CommandFailure('USAGE', 'ATELIER_TOKEN always acts for its owner: remove --user.')
    }
    return clientWith(named, context.environment, otherAddresses(context.environment, named.token))
  }
  return connectLocally(context, options)
}

/** Returns a client that uses the authorities of this system and the proxy of the environment. */
export function clientWith(
  access: Access,
  environment: NodeJS.ProcessEnv,
  others: readonly string[] = [],
): ApiClient {
  const { address, token } = access
  const fetch = fetchAlong(access, environment)
  return new ApiClient({ address, others, headers: { authorization: `Bearer ${token}` }, fetch })
}

/** Returns the login of --server. Else returns the latest one, unless variables name another server, or options name the local one. */
export function loginInUse(
  { environment, account }: CliContext,
  { config = environment['ATELIER_CONFIG'] || undefined, set, user, server }: LocalOptions,
): Login | undefined {
  const isOverruled = [namedAtelier(environment), config, set, user].some(Boolean)
  return isOverruled && server === undefined ? undefined : chosenLogin(account.home, server)?.login
}

/** Returns whether the command uses the token of a session. Only then are its files certainly those of the user on that server. */
export function isInSession(context: CliContext, options: LocalOptions): boolean {
  const token = namedAtelier(context.environment)?.token
  return (
    loginInUse(context, options) === undefined && readSessionBearer(`Bearer ${token}`) !== undefined
  )
}

/** Like `connect`, but on the local server it acts as an administrator who needs no account. */
export async function connectAsAdministrator(
  context: CliContext,
  options: ConfigOptions,
): Promise<ApiClient> {
  const isLocal = namedAtelier(context.environment) === undefined
  return connect(context, { ...options, ...(isLocal && { user: OPERATOR }) })
}

/** Returns the server that the environment names, if any. Throws a CommandFailure, which never contains the token. */
export function namedAtelier(environment: NodeJS.ProcessEnv): NamedAtelier | undefined {
  const address = environment['ATELIER_ADDRESS']?.trim() ?? ''
  const token = environment['ATELIER_TOKEN']?.trim() ?? ''
  if (address === '' && token === '') return undefined
  if (address === '' || token === '') {
    const [present, missing] =
      token === '' ? ['ATELIER_ADDRESS', 'ATELIER_TOKEN'] : ['ATELIER_TOKEN', 'ATELIER_ADDRESS']
    throw new CommandFailure('ENVIRONMENT', `${present} is set; set ${missing} too, or unset both.`)
  }
  if (!isAddress(address)) {
    throw new CommandFailure(
      'ENVIRONMENT',
      'ATELIER_ADDRESS is not a valid server address; use the form https://atelier.example.org or http://127.0.0.1:8787',
    )
  }
  // Through a proxy, fetch would quote the token in its error if a header cannot contain it.
  if (!/^[\x21-\x7e]+$/.test(token)) {
    throw new CommandFailure(
      'ENVIRONMENT',
      'ATELIER_TOKEN contains characters that are invalid in an API token; copy it again.',
    )
  }
  const isDirect = readSessionBearer(`Bearer ${token}`) !== undefined
  return { address: new URL(address).origin, token, isDirect }
}

/**
 * Returns the addresses of the other nodes, which sessions on external clusters have in their environment. They only
 * belong to the token of a session: a user who has set another token may have chosen another cluster.
 */
function otherAddresses(environment: NodeJS.ProcessEnv, token: string): readonly string[] {
  if (readSessionBearer(`Bearer ${token}`) === undefined) return []
  const { ATELIER_OTHER_ADDRESSES: others = '' } = environment
  return others.split(/\s+/).filter(isAddress)
}

/** Returns whether a text is the origin of a server, without a path or a password. */
function isAddress(text: string): boolean {
  if (!URL.canParse(text)) return false
  const { protocol, username, password, pathname, search, hash } = new URL(text)
  const isPlain = [username, password, search, hash].every((part) => part === '')
  return (protocol === 'https:' || protocol === 'http:') && isPlain && pathname === '/'
}
