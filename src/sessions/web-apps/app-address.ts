/** A web app: a port that the programs of a session serve. */
export interface WebApp {
  readonly id: string
  readonly port: number
}

/** A browser's view of Atelier: the scheme, and the Host header. */
export interface BrowserAddress {
  readonly scheme: 'http' | 'https'
  readonly host: string | undefined
}

/**
 * Browsers connect to this machine for all names below this domain (RFC 6761, 6.3), so web apps have
 * their own addresses without DNS.
 */
const LOCAL_DOMAIN = 'localhost'
const LOOPBACK = /^(?:(?:.+\.)?localhost|127\.0\.0\.1|\[::1\])$/
const LABEL = /^([1-9]\d{0,4})--([a-z0-9]{1,50})$/
const MAX_PORT = 65_535

/**
 * Returns the web app whose own address has this host; undefined for all other hosts. `invalid`
 * means that the host looks like an app's but names none, so nothing may be served there. `domain`
 * is `routing.app_domain`.
 */
export function appOfHost(
  host: string | undefined,
  domain: string | undefined,
): WebApp | 'invalid' | undefined {
  const label = labelOfHost(host, domain)
  if (label === undefined) return undefined
  const [, digits, id] = LABEL.exec(label) ?? []
  const port = Number(digits)
  return id === undefined || port > MAX_PORT ? 'invalid' : { id, port }
}

/** Returns the part of a host before the domain for apps, if it looks like that of an app. */
export function labelOfHost(
  host: string | undefined,
  domain: string | undefined,
): string | undefined {
  const name = host?.toLowerCase().replace(/:\d*$/, '') ?? ''
  const plain = name.replace(/\.$/, '')
  const parent = [domain, LOCAL_DOMAIN].find(
    (each) => each !== undefined && plain.endsWith(`.${each}`),
  )
  if (parent === undefined || !plain.slice(0, -parent.length - 1).includes('--')) return undefined
  return name.slice(0, -parent.length - 1)
}

/** True if a Host header is the own address of this web app, below any domain. */
export function isHostOf({ id, port }: WebApp, host: string | undefined): boolean {
  return host?.toLowerCase().startsWith(`${port}--${id}.`) === true
}

/**
 * Returns the own address of a web app, such as `http://8050--<id>.localhost:8787`, for a browser that
 * uses Atelier at `browser`. Undefined if this server has no domain for web apps.
 */
export function appAddress(
  { id, port }: WebApp,
  browser: BrowserAddress,
  domain: string | undefined,
): string | undefined {
  const label = `${port}--${id}`
  return LABEL.test(label) ? ownAddress(label, browser, domain) : undefined
}

/** Like `appAddress`, for the first part of a host name. */
export function ownAddress(
  label: string,
  { scheme, host }: BrowserAddress,
  domain: string | undefined,
): string | undefined {
  if (host === undefined || !URL.canParse(`${scheme}://${host}`)) return undefined
  const atelier = new URL(`${scheme}://${host}`)
  const isLocal = scheme === 'http' && LOOPBACK.test(atelier.hostname)
  const parent = isLocal ? LOCAL_DOMAIN : domain
  if (parent === undefined) return undefined
  return `${scheme}://${label}.${parent}${atelier.port === '' ? '' : `:${atelier.port}`}`
}

/**
 * Returns the path at which Atelier signs the browser in to a web app and redirects to the app's own
 * address. `rest` is path and query in the app.
 */
export function openingPath({ id, port }: WebApp, rest = '/'): string {
  return `/apps/${id}/${port}${rest}`
}
