import { isUtf8 } from 'node:buffer'
import { createHash, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import type { Config } from '../config.ts'
import { addressesIn } from '../config/networks.ts'
import type { Client, SealedHops } from '../nodes/peers/sealed-hops.ts'

const SAFE_METHODS = new Set(['GET', 'HEAD', 'OPTIONS'])
const SECRET_HEADER = 'x-atelier-proxy-secret'

/** Identifies the clients of requests, with the help of the configured proxies and of other nodes. */
export interface Clients {
  /** Returns the client of a request. Throws HOP_REFUSED for a false claim to come from another node. */
  readonly clientOf: (request: IncomingMessage) => Client
  /** Returns whether another node forwarded the request. Throws HOP_REFUSED for a false claim. */
  readonly isFromPeer: (request: IncomingMessage) => boolean
  /** Returns whether a browser sent this request over TLS. */
  readonly isSecure: (request: IncomingMessage) => boolean
  readonly isTrusted: (address: string) => boolean
  /** Returns the user that an authenticating proxy names in this request. */
  readonly proxiedUser: (request: IncomingMessage) => ProxiedUser
}

/** Returns the functions that identify clients according to this configuration. */
export function identifyClients(
  config: Pick<Config, 'auth' | 'server'>,
  hops: Pick<SealedHops, 'open'>,
  currentSecret = () => config.auth.proxied_secret,
): Clients {
  const { method, proxied_from, proxied_header: name } = config.auth
  const isProxy = addressesIn(proxied_from)
  const isTrusted = addressesIn([...config.server.trusted_proxies, ...proxied_from])
  const clientOfRequest = (request: IncomingMessage): Client =>
    identifyClient(request, hops.open(request), isTrusted)
  return {
    clientOf: clientOfRequest,
    isFromPeer: (request) => hops.open(request) !== undefined,
    isSecure: (request) => clientOfRequest(request).scheme === 'https',
    isTrusted,
    proxiedUser: (request) => {
      const secret = currentSecret()
      if (method !== 'proxied' || secret === undefined) return { kind: 'none' }
      // The first node has already checked the proxy.
      if (hops.open(request) !== undefined) return { kind: 'none' }
      // Use the address of the connection itself, not X-Forwarded-For, which another proxy could set.
      const { remoteAddress = '' } = request.socket
      return proxiedUser(request, remoteAddress, { name, secret, isTrusted: isProxy })
    },
  }
}

/**
 * Returns the client of a request: for a forwarded request the client that the first node saw,
 * otherwise the other end of the connection. Proxies at trusted addresses supply the client's
 * address (X-Forwarded-For) and whether it uses TLS (X-Forwarded-Proto).
 */
export function identifyClient(
  { headers, socket }: Pick<IncomingMessage, 'headers' | 'socket'>,
  forwarded?: { readonly client: Client },
  isTrusted: (address: string) => boolean = () => false,
): Client {
  if (forwarded !== undefined) return forwarded.client
  const address = socket.remoteAddress ?? ''
  const scheme = 'encrypted' in socket ? 'https' : 'http'
  const { 'x-forwarded-for': addresses, 'x-forwarded-proto': schemes } = headers
  if ((addresses === undefined && schemes === undefined) || !isTrusted(address)) {
    return { address, scheme }
  }
  const outer = lastOf(schemes)?.toLowerCase()
  return {
    address: firstUntrusted(String(addresses ?? ''), address, isTrusted),
    scheme: outer === 'https' || outer === 'http' ? outer : scheme,
  }
}

/**
 * Returns the host that the browser requested, according to a trusted proxy; undefined if missing
 * or invalid.
 */
export function forwardedHost(headers: IncomingHttpHeaders): string | undefined {
  const host = lastOf(headers['x-forwarded-host'])
  if (host === undefined || !/^[\w.:[\]-]{1,255}$/.test(host)) return undefined
  return URL.canParse(`http://${host}`) ? host : undefined
}

/**
 * Finds the nearest address that is not a trusted proxy. Each proxy appends the address it saw, so
 * the search begins at the right; clients can forge entries further left. An invalid address ends
 * the search at the last known proxy.
 */
function firstUntrusted(
  forwardedFor: string,
  nearest: string,
  isTrusted: (address: string) => boolean,
): string {
  let known = nearest
  for (const entry of forwardedFor.split(',').reverse()) {
    const address = withoutPort(entry.trim())
    if (isIP(address) === 0) return known
    known = address
    if (!isTrusted(address)) return known
  }
  return known
}

/** Some proxies add the port, and brackets around IPv6 addresses. */
function withoutPort(entry: string): string {
  const [, bracketed, dotted] = /^(?:\[([^\]]*)\](?::\d+)?|([\d.]+):\d+)$/.exec(entry) ?? []
  return bracketed ?? dotted ?? entry
}

/** Returns the value from the nearest proxy: proxies append to a header that already exists. */
function lastOf(header: string | string[] | undefined): string | undefined {
  return header === undefined ? undefined : String(header).split(',').at(-1)?.trim()
}

/** The user that the proxy names in a request: none, one, or contradictory values. */
export type ProxiedUser =
  | { readonly kind: 'none' }
  | { readonly kind: 'user'; readonly user: string }
  | { readonly kind: 'contradiction' }

/** The header in which a proxy names the signed-in user. */
interface ProxiedHeader {
  readonly name: string
  /** Returns whether such a proxy has this address. */
  readonly isTrusted: (address: string) => boolean
  /** The secret that the proxy sends too, because sessions may have the same address as the proxy. */
  readonly secret: string
}

/** Returns the user that the proxy names in a request from `address`. The header has no effect from any other address. */
export function proxiedUser(
  request: Pick<IncomingMessage, 'rawHeaders'>,
  address: string,
  { name, isTrusted, secret }: ProxiedHeader,
): ProxiedUser {
  const values = valuesOf(request.rawHeaders, name.toLowerCase())
  const [value, ...more] = values
  const isFromProxy = isTrusted(address) && hasSecret(request.rawHeaders, secret)
  if (value === undefined || !isFromProxy) return { kind: 'none' }
  // A second value may come from the browser and be forwarded by the proxy.
  if (more.length > 0) return { kind: 'contradiction' }
  // Node reads headers as Latin-1, and most proxies send UTF-8.
  const bytes = Buffer.from(value, 'latin1')
  const user = (isUtf8(bytes) ? bytes.toString() : value).trim()
  return user === '' || /[,\s]/.test(user) ? { kind: 'contradiction' } : { kind: 'user', user }
}

function hasSecret(rawHeaders: readonly string[], secret: string): boolean {
  const secrets = valuesOf(rawHeaders, SECRET_HEADER)
  return secrets.length === 1 && timingSafeEqual(digest(secrets[0] ?? ''), digest(secret))
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}

function valuesOf(rawHeaders: readonly string[], name: string): readonly string[] {
  return rawHeaders.filter((_, at) => at % 2 === 1 && rawHeaders[at - 1]?.toLowerCase() === name)
}

/**
 * Returns whether a request comes from our own pages or from no page, so that other websites cannot use the user's
 * cookie. An upgrade must name our own origin (RFC 6455, 10.2). A state-changing request must not name another origin.
 * For the rest, Fetch Metadata decides, and only top-level navigation may come from elsewhere.
 */
export function comesFromUs(
  request: Pick<IncomingMessage, 'headers' | 'method'>,
  kind: 'request' | 'upgrade',
): boolean {
  const { origin, host } = request.headers
  if (kind === 'upgrade') return origin !== undefined && isOriginOf(origin, host)
  const site = request.headers['sec-fetch-site']
  const sameSite = site === undefined || site === 'same-origin' || site === 'none'
  if (SAFE_METHODS.has(request.method ?? '')) return sameSite || isNavigation(request)
  return origin === undefined ? sameSite : isOriginOf(origin, host)
}

function isNavigation({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  return headers['sec-fetch-mode'] === 'navigate' && headers['sec-fetch-dest'] === 'document'
}

function isOriginOf(origin: string, host: string | undefined): boolean {
  if (host === undefined || !URL.canParse(origin)) return false
  const { protocol, host: originHost } = new URL(origin)
  if (protocol !== 'http:' && protocol !== 'https:') return false
  const own = URL.canParse(`${protocol}//${host}`) ? new URL(`${protocol}//${host}`) : undefined
  return own !== undefined && own.host === originHost
}
