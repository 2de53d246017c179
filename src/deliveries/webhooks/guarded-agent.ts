import { lookup as systemLookup } from 'node:dns'
import { isIP, type LookupFunction } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { Agent, buildConnector } from 'undici'
import { AtelierError, systemCode } from '../../errors.ts'
import { trustedContext } from '../../system/trusted-certificates.ts'
import { isPublicAddress } from './public-address.ts'
import { NOT_PUBLIC } from './webhook-url.ts'

/** The name service does not know a name, or does not serve its domain. */
const UNKNOWN_NAME = ['ENOTFOUND', 'EAI_AGAIN', 'EAI_FAIL']

/** Resolves a host name to its addresses, like `dns.lookup` with `all`. */
export type Lookup = typeof systemLookup

/**
 * Creates an agent for one request to a user-supplied host. It connects to public addresses only.
 * It checks every address of the host name and connects to a checked one, so that a DNS change in
 * between has no effect. Its connections are not reused.
 */
export function guardedAgent({
  timeout,
  lookup = systemLookup,
}: {
  /** Timeout for connecting, in ms. */
  readonly timeout: number
  readonly lookup?: Lookup
}): Agent {
  const connect = buildConnector({
    timeout,
    allowH2: false,
    lookup: publicOnly(lookup),
    secureContext: trustedContext(),
  })
  return new Agent({
    pipelining: 0,
    allowH2: false,
    connect: (options, callback) => {
      const host = options.hostname.replace(/^\[(.*)\]$/, '$1')
      // IP addresses are not passed to `lookup`, so check them here.
      if (isIP(host) !== 0 && !isPublicAddress(host)) {
        callback(notPublic(), null)
        return
      }
      connect(options, callback)
    },
  })
}

/**
 * Guards a request through a proxy, which resolves the name itself. Throws if this node finds a private address for the
 * name. A name passes if the node cannot resolve it within `timeout` ms, because many networks with a proxy resolve no
 * outside names.
 */
export async function refuseKnownPrivate(
  { hostname }: URL,
  { timeout, lookup = systemLookup }: { readonly timeout: number; readonly lookup?: Lookup },
  signal: AbortSignal,
): Promise<void> {
  // With a final dot, the node would not find a name of /etc/hosts, but the proxy might.
  const host = hostname.replace(/^\[|[\].]+$/g, '')
  const error = await Promise.race([
    new Promise<Error | null>((resolve) => publicOnly(lookup)(host, {}, resolve)),
    delay(timeout, null, { signal, ref: false }),
  ])
  if (error !== null && !UNKNOWN_NAME.includes(systemCode(error) ?? '')) throw error
}

function publicOnly(lookup: Lookup): LookupFunction {
  return (hostname, options, callback) => {
    lookup(hostname, { ...options, all: true }, (error, addresses) => {
      if (error !== null) return callback(error, '')
      // A private address among public ones indicates an attack.
      const [first] = addresses
      const areFine = addresses.every(({ address }) => isPublicAddress(address))
      if (first === undefined || !areFine) return callback(notPublic(), '')
      if (options.all === true) return callback(null, [...addresses])
      callback(null, first.address, first.family)
    })
  }
}

function notPublic(): AtelierError {
  return new AtelierError('BAD_REQUEST', `The webhook ${NOT_PUBLIC}.`)
}
