import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { isOurBearer } from '../../auth/bearer.ts'
import { isOurCookie, withoutCookies } from '../../auth/credentials.ts'
import { type Client, HOP_HEADER } from '../../nodes/peers/sealed-hops.ts'

export interface SessionHeaders {
  /** Path of the session without a trailing slash: `/s/<id>`; empty for an app at its own address. */
  readonly prefix: string
  /** True if the IDE itself uses the prefix `/s/<id>/…`. */
  readonly keepsPrefix: boolean
  /** Headers to add to each request, with names in lower case. */
  readonly ide: Readonly<Record<string, string>>
  /** Returns additional headers for one request from the full URL that the browser requested. */
  readonly ofRequest?: (url: string) => Readonly<Record<string, string>>
  /** Returns the value that replaces the browser's Host header. The Origin header changes with it. */
  readonly hostOf?: (headers: IncomingHttpHeaders) => string
  /** True if pages may contain `http:` URLs of their own host although the browser uses TLS. */
  readonly upgradesLinks?: boolean
  /** Names of the IDE's cookies, which a web app on the same host must not get. */
  readonly hiddenCookies?: RegExp | undefined
  /** The name, in lower case, of a header that is always removed. */
  readonly withheld?: string | undefined
  /** Its addresses as `host:port`, which may appear in redirects. */
  readonly upstream: readonly string[]
}

/** Hop-by-hop headers (RFC 9110, 7.6.1), in addition to those named Proxy-…. */
const HOP_BY_HOP = new Set(
  'connection keep-alive te trailer transfer-encoding upgrade http2-settings'.split(' '),
)

/**
 * Headers that browsers must not send to an IDE, because Atelier sets the client's address. Our
 * server has already handled `expect`.
 */
const NOT_FROM_BROWSERS = new Set(['expect', 'forwarded', 'x-real-ip'])

/**
 * Headers in which Atelier or other hosts of apps name the client or the visitor. WSGI and R do not tell an underscore from
 * a hyphen.
 */
const OUR_WORD =
  /^(?:x[-_](?:forwarded|atelier)[-_]|(?:shiny[-_]server|rstudio[-_]connect)[-_]credentials$)/

/** Headers that an IDE must not send to a browser, because they would affect the whole host. */
const NOT_FROM_IDES = new Set(['alt-svc', 'clear-site-data', 'strict-transport-security'])

/** The content of a Refresh header: seconds and, optionally, a URL. */
const REFRESH = /^\s*([\d.]+)[\s;,]+(?:url\s*=\s*)?(.*\S)\s*$/i
const ANY_HOST = 'http://host'
const MAY_CONTAIN_DOTS = /[/\\](?:\.|%2e)|[\t\r\n]/i
const WITH_HOST = /^(?:https?:)?[/\\]{2}/i

/** True for a hop-by-hop header (RFC 9110, 7.6.1). */
function isHopByHop(name: string): boolean {
  return HOP_BY_HOP.has(name) || name.startsWith('proxy-')
}

/** Returns the names that a Connection header declares as hop-by-hop. */
function connectionNames(connection: string | string[] | undefined): readonly string[] | undefined {
  if (connection === undefined || connection === 'keep-alive' || connection === 'close') return
  return String(connection)
    .toLowerCase()
    .split(',')
    .map((name) => name.trim())
}

/**
 * Builds the request headers for an IDE. Removes hop-by-hop headers and Atelier's cookies, tokens
 * and internal headers; adds the client's address and the IDE's own headers. `Host` and `Origin`
 * still match each other, because IDEs and apps compare them.
 */
export function requestHeaders(
  { headers, url }: Pick<IncomingMessage, 'headers' | 'url'>,
  client: Client,
  session: SessionHeaders,
): Record<string, string> {
  const dropped = connectionNames(headers.connection)
  const out: Record<string, string> = {}
  for (const name in headers) {
    const value = headers[name]
    if (typeof value !== 'string' || isHopByHop(name) || NOT_FROM_BROWSERS.has(name)) continue
    if (OUR_WORD.test(name)) continue
    if (name === session.withheld) continue
    // If Connection names a header that affects routing or framing, keep that header: removing it
    // is an attack on the next server.
    if (dropped?.includes(name) && name !== 'host' && name !== 'content-length') continue
    // Never forward API tokens: the IDE could act as the user.
    if (name === 'authorization' && isOurBearer(value)) continue
    if (name !== 'cookie') {
      out[name] = value
      continue
    }
    const cookie = withoutCookies(value, session.hiddenCookies)
    if (cookie !== '') out[name] = cookie
  }
  out['x-forwarded-for'] = client.address
  out['x-real-ip'] = client.address
  out['x-forwarded-proto'] = client.scheme
  if (headers.host !== undefined) out['x-forwarded-host'] = headers.host
  if (!session.keepsPrefix && session.prefix !== '') out['x-forwarded-prefix'] = session.prefix
  if (session.hostOf !== undefined) {
    out['host'] = session.hostOf(headers)
    // Requests with another origin do not get here.
    if (out['origin'] !== undefined) out['origin'] = `http://${out['host']}`
  }
  Object.assign(out, session.ide)
  if (session.ofRequest === undefined) return out
  return Object.assign(
    out,
    session.ofRequest(`${client.scheme}://${headers.host ?? 'localhost'}${url}`),
  )
}

/**
 * Builds the response headers for a browser. Removes hop-by-hop headers and those that affect the
 * whole host, and restricts cookies and redirects to the session. `host` is the browser's Host
 * header.
 */
export function responseHeaders(
  headers: IncomingHttpHeaders,
  host: string | undefined,
  session: SessionHeaders,
): IncomingHttpHeaders {
  const dropped = connectionNames(headers.connection)
  const out: IncomingHttpHeaders = {}
  for (const name in headers) {
    const value = headers[name]
    if (value === undefined || isHopByHop(name) || NOT_FROM_IDES.has(name)) continue
    if (name.startsWith('x-atelier-') || dropped?.includes(name)) continue
    const rewritten = confined(name, value, host, session)
    if (rewritten.length > 0) out[name] = rewritten
  }
  return out
}

/**
 * Makes the browser use TLS for the `http:` URLs in a page. Flask and others ignore X-Forwarded-Proto, and the browser
 * would block their scripts and forms as mixed content.
 */
export function withUpgradedLinks(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  if (!String(headers['content-type']).toLowerCase().startsWith('text/html')) return headers
  const policies = [headers['content-security-policy'] ?? [], 'upgrade-insecure-requests'].flat()
  return { ...headers, 'content-security-policy': policies.join(', ') }
}

/**
 * Builds the request headers for another node: all except hop-by-hop headers, because that node
 * makes the same decisions and rewrites the headers for the IDE.
 */
export function forwardedRequestHeaders(headers: IncomingHttpHeaders): Record<string, string> {
  const dropped = connectionNames(headers.connection)
  const out: Record<string, string> = {}
  for (const name in headers) {
    const value = headers[name]
    if (typeof value !== 'string' || isHopByHop(name) || name === HOP_HEADER) continue
    // Our server has already handled it.
    if (name === 'expect') continue
    if (dropped?.includes(name) && name !== 'host' && name !== 'content-length') continue
    out[name] = value
  }
  return out
}

/**
 * Builds the response headers for the browser from another node's response, without hop-by-hop
 * headers and headers between nodes.
 */
export function forwardedResponseHeaders(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const dropped = connectionNames(headers.connection)
  const out: IncomingHttpHeaders = {}
  for (const name in headers) {
    if (isHopByHop(name) || name.startsWith('x-atelier-') || dropped?.includes(name)) continue
    out[name] = headers[name]
  }
  return out
}

function confined(
  name: string,
  value: string | string[],
  host: string | undefined,
  session: SessionHeaders,
): string | string[] {
  switch (name) {
    case 'set-cookie':
      return confineCookies(typeof value === 'string' ? [value] : value, session)
    case 'location':
    case 'content-location':
      return confineLocation(String(value), host, session)
    case 'refresh':
      return confineRefresh(String(value), host, session)
    case 'service-worker-allowed':
      return `${session.prefix}/`
    case 'cross-origin-opener-policy':
      // With the policy of Atelier's own pages, a page of the same origin could read their windows.
      return session.prefix === '' ? value : []
    default:
      return value
  }
}

/**
 * Restricts an IDE's Set-Cookie headers to the session's path and this host. Cookies with Atelier's
 * names or hidden names are dropped, and so are cookies without a name, because their value could
 * be sent back as a name.
 */
function confineCookies(cookies: readonly string[], session: SessionHeaders): string[] {
  const confined: string[] = []
  for (const cookie of cookies) {
    const [pair = '', ...attributes] = cookie.split(';')
    const equals = pair.indexOf('=')
    const name = pair.slice(0, Math.max(equals, 0)).trim()
    if (name === '' || isOurCookie(name) || session.hiddenCookies?.test(name) === true) continue
    confined.push(confineCookie(pair, attributes, session))
  }
  return confined
}

function confineCookie(
  pair: string,
  attributes: readonly string[],
  session: SessionHeaders,
): string {
  const parts = [pair]
  let path: string | undefined
  for (const attribute of attributes) {
    const [name = '', value = ''] = attribute.split('=', 2).map((part) => part.trim())
    // The last Path attribute applies (RFC 6265, 5.3); an invalid one counts as missing.
    if (/^path$/i.test(name)) path = value.startsWith('/') ? value : undefined
    else if (!/^domain$/i.test(name)) parts.push(attribute)
  }
  // Without a path, browsers use the path of the request, which is inside the session.
  if (path !== undefined) parts.push(` Path=${confinePath(path, session)}`)
  return parts.join(';')
}

function confinePath(path: string, { prefix, keepsPrefix }: SessionHeaders): string {
  if (path.startsWith(`${prefix}/`)) return path
  return keepsPrefix || path === prefix ? `${prefix}/` : prefix + path
}

/**
 * Rewrites a Location header (RFC 9110, 10.2.2) for the browser. A URL with the IDE's own host or
 * the browser's host becomes a path. If the IDE does not use the prefix itself, the prefix is
 * added.
 */
function confineLocation(
  location: string,
  host: string | undefined,
  session: SessionHeaders,
): string {
  if (location.startsWith('/') && !WITH_HOST.test(location)) return withPrefix(location, session)
  const path = WITH_HOST.test(location)
    ? pathOnOwnHost(location, host, session.upstream)
    : undefined
  return path === undefined ? location : withPrefix(path, session)
}

/**
 * Rewrites a Refresh header like a Location header: `<seconds>; url=<location>`, where `url=` is
 * optional and the location may be in quotes (HTML, 4.2.5.3).
 */
function confineRefresh(
  refresh: string,
  host: string | undefined,
  session: SessionHeaders,
): string {
  const [, time = '', url] = REFRESH.exec(refresh) ?? []
  if (url === undefined) return refresh
  const [, quote, quoted] = /^(["'])(.*?)(?:\1.*)?$/.exec(url) ?? []
  const location = confineLocation((quoted ?? url).trim(), host, session)
  return `${time}; url=${quote ?? ''}${location}${quote ?? ''}`
}

/** Returns path, query and fragment of a URL on one of our hosts; undefined for other hosts. */
function pathOnOwnHost(
  location: string,
  host: string | undefined,
  upstream: readonly string[],
): string | undefined {
  const base = `http://${host ?? 'localhost'}`
  if (!URL.canParse(location, base)) return undefined
  const url = new URL(location, base)
  const isOurs = [host, ...upstream].some((own) => own !== undefined && sameHost(url, own))
  return isOurs ? url.pathname + url.search + url.hash : undefined
}

function sameHost(url: URL, host: string): boolean {
  const own = `${url.protocol}//${host}`
  return URL.canParse(own) && new URL(own).host === url.host
}

function withPrefix(path: string, { prefix, keepsPrefix }: SessionHeaders): string {
  const clean = withoutDots(path)
  if (keepsPrefix || isBelow(clean, prefix)) return clean
  return prefix + clean
}

// Browsers resolve dot segments before they navigate, and two leading slashes would begin a host
// name.
function withoutDots(path: string): string {
  const plain = path.replace(/^[/\\]+/, '/')
  if (!MAY_CONTAIN_DOTS.test(plain) || !URL.canParse(plain, ANY_HOST)) return plain
  const { pathname, search, hash } = new URL(plain, ANY_HOST)
  return pathname.replace(/^\/+/, '/') + search + hash
}

function isBelow(path: string, prefix: string): boolean {
  return path.startsWith(prefix) && /^[/?#]|^$/.test(path.slice(prefix.length))
}
