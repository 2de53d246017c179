import { isLoopback } from '../../system/proxy-variables.ts'
import type { CliContext } from '../context.ts'
import { loginInUse, namedAtelier } from './connect.ts'
import type { LocalOptions } from './local-server.ts'

/** Returns the address of Atelier in the user's browser, unless it is the local server. */
export function browserAddress(context: CliContext, options: LocalOptions): string | undefined {
  const { environment } = context
  const named = namedAtelier(environment)
  const login = loginInUse(context, options)
  if (login !== undefined || named === undefined) return login?.address
  const { ATELIER_PUBLIC_URL: shown } = environment
  // A session has its own node's address, which may differ from the address in its user's browser.
  const isInSession = shown !== undefined && isLoopback(named.address)
  return isInSession ? shown : named.address
}
