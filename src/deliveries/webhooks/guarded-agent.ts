import { lookup as systemLookup } from 'node:dns'
import { isIP, type LookupFunction } from 'node:net'
import { Agent, buildConnector } from 'undici'
import { AtelierError } from '../../errors.ts'
import { isPublicAddress } from './public-address.ts'
import { NOT_PUBLIC } from './webhook-url.ts'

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
  const connect = buildConnector({ timeout, lookup: publicOnly(lookup) })
  return new Agent({
    pipelining: 0,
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
