import { lookup } from 'node:dns/promises'
import { isIP, isIPv6 } from 'node:net'
import { networkInterfaces } from 'node:os'

/** The known addresses from which a node determines its own URL. */
export interface OwnAddresses {
  /** The configured `node.url`, if any. */
  readonly configured: string | undefined
  /** `server.host`. */
  readonly host: string
  /** The port for other nodes: `server.port`, or `peer.port` with TLS. */
  readonly port: number
  readonly scheme: 'http' | 'https'
  readonly hostname: string
  /** The IP addresses of this server's interfaces, without loopback. */
  readonly interfaces: readonly string[]
  /**
   * The addresses to which this server and each peer resolve the host name. An empty list means
   * that the name was not found.
   */
  readonly resolved: readonly (readonly string[])[]
  /** The local address of the database connection, if known. */
  readonly toDatabase: string | undefined
}

/** The URL at which other nodes reach this one, and its source. */
interface OwnUrl {
  readonly url: string
  readonly why: 'node.url' | 'server.host' | "the host's name" | 'the database connection'
}

const WILDCARDS = ['0.0.0.0', '::']

/**
 * Determines the URL at which other nodes reach this one: the configured URL, the configured
 * listening address, the host name if all nodes resolve it to this server, or the address used for
 * the database. If none is certain, throws an Error that says what to configure.
 */
export function ownUrl(known: OwnAddresses): OwnUrl {
  const { configured, host, port, scheme, hostname, interfaces, resolved, toDatabase } = known
  if (configured !== undefined) return { url: configured, why: 'node.url' }
  if (isLoopback(host)) {
    throw new Error(
      `Other nodes cannot reach this node, because server.host is ${host}. Set server.host to "0.0.0.0" or to an address of this server, or set node.url.`,
    )
  }
  if (!WILDCARDS.includes(host)) return { url: urlOf(scheme, host, port), why: 'server.host' }
  const isOwn = (address: string) => interfaces.includes(address)
  const isFound =
    resolved.length > 0 && resolved.every((found) => found.length > 0 && found.every(isOwn))
  if (isFound) return { url: urlOf(scheme, hostname, port), why: "the host's name" }
  if (toDatabase !== undefined && isOwn(toDatabase)) {
    return { url: urlOf(scheme, toDatabase, port), why: 'the database connection' }
  }
  throw new Error(
    `Other nodes cannot reach this node: they do not resolve its host name ${hostname} to one of its addresses, and the database connection does not reveal an address either. Set node.url, for example to "${scheme}://${hostname}.example.com:${port}".`,
  )
}

/** Inserts the actual port into a URL with port 0, after the server has started to listen. */
export function withPort(url: string, port: number): string {
  const parsed = new URL(url)
  if (parsed.port !== '0') return url
  parsed.port = String(port)
  return parsed.origin
}

/** True for a loopback host, which only programs on this server can reach. */
export function isLoopback(host: string): boolean {
  return /^(?:localhost|\[?::1\]?|127\..*)$/.test(host)
}

function urlOf(scheme: string, host: string, port: number): string {
  return `${scheme}://${isIP(host) === 6 ? `[${host}]` : host}:${port}`
}

/** The IP address to which gossip binds, and the one that other nodes use. */
interface GossipPlace {
  readonly bind: string
  readonly advertise: string
}

/**
 * Chooses the gossip address: `gossip.host`, or the address at which other nodes reach this one. If
 * this server does not have that address, for example behind NAT, gossip binds to all interfaces.
 */
export function chooseGossipAddress(known: {
  /** The configured `gossip.host`, if any. */
  readonly configured: string | undefined
  /** The IP addresses of the host name in this node's URL. */
  readonly reached: readonly string[]
  /** The IP addresses of this server's interfaces, including loopback. */
  readonly interfaces: readonly string[]
}): GossipPlace {
  const { configured, reached, interfaces } = known
  const own = reached.find((ip) => interfaces.includes(ip))
  const advertise = own ?? reached[0]
  if (configured !== undefined && !WILDCARDS.includes(configured)) {
    return { bind: configured, advertise: configured }
  }
  if (advertise === undefined) {
    throw new Error(
      'The host in node.url has no IP address. Set gossip.host to an address of this server.',
    )
  }
  if (configured !== undefined) return { bind: configured, advertise }
  return { bind: own ?? (isIPv6(advertise) ? '::' : '0.0.0.0'), advertise }
}

/** Returns the IP addresses of this server's interfaces, optionally with loopback. */
export function interfaceAddresses(withLoopback = false): readonly string[] {
  return Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal }) => withLoopback || !internal)
    .map(({ address }) => address)
}

/** Resolves a host to IP addresses on this server; empty if that fails. */
export async function resolveHost(host: string): Promise<readonly string[]> {
  const found = await lookup(host.replace(/^\[(.*)\]$/, '$1'), { all: true }).catch(() => [])
  return found.map(({ address }) => address)
}
