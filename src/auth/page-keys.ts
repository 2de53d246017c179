import { createHmac, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { stringifySetCookie } from 'cookie'
import { nanoid } from 'nanoid'
import type { ClusterKey } from './cluster-key.ts'
import { cookieValues, type Lifetimes, type SignIn } from './credentials.ts'
import type { SignOuts } from './sign-outs.ts'

const KEY_HEADER = 'x-atelier-page'
const TICKET_SECONDS = 60

/**
 * What has sent a request with the sign-in cookie. `unmarked` is a program, or a browser that sends no Fetch Metadata, as
 * on plain HTTP. A `navigation` only reads, into a tab or a download.
 */
export type Sender = 'own-page' | 'other-page' | 'navigation' | 'unmarked'

interface PageKeysDeps {
  readonly clusterKey: ClusterKey
  readonly signOuts: Pick<SignOuts, 'has'>
  readonly lifetimes: () => Lifetimes
}

/**
 * Tells Atelier's own pages from those of sessions, which have the same origin and send the same cookie. Only an own page
 * gets a key (api/pages.ts), and sends it with its requests.
 */
export class PageKeys {
  readonly #secret: Buffer
  readonly #deps: PageKeysDeps

  constructor(deps: PageKeysDeps) {
    this.#secret = deps.clusterKey.derive('page keys')
    this.#deps = deps
  }

  /**
   * Returns a new key for a page. It also works with the user's later sign-ins, as after one in another tab, until the user
   * is signed out everywhere.
   */
  keyOf({ user, at }: Pick<SignIn, 'user' | 'at'>): string {
    const times = [at, Date.now() + this.#deps.lifetimes().absolute].map(String)
    return [...times, this.#sign('key', user, ...times)].join(':')
  }

  /** Returns what has sent a request with this user's cookie. Scripts can neither set nor remove `Sec-Fetch-…`. */
  senderOf({ method, headers }: Pick<IncomingMessage, 'method' | 'headers'>, user: string): Sender {
    // Not Sec-Fetch-Mode, which Node's fetch sends too.
    if (headers['sec-fetch-site'] === undefined) return 'unmarked'
    if (this.#isKeyOf(user, String(headers[KEY_HEADER]))) return 'own-page'
    // In Chromium, a link with the attribute "download" has no destination.
    const isTop = ['document', 'empty'].includes(String(headers['sec-fetch-dest']))
    const isNavigation = method === 'GET' && headers['sec-fetch-mode'] === 'navigate' && isTop
    return isNavigation ? 'navigation' : 'other-page'
  }

  /** Returns a ticket for a URL, and the Set-Cookie header that makes it work once in this browser. */
  newTicket(user: string): { readonly ticket: string; readonly cookie: string } {
    const ticket = nanoid()
    return { ticket, cookie: cookieOf(ticket, this.#sign('ticket', user, ticket), TICKET_SECONDS) }
  }

  /** Returns the Set-Cookie header that ends a valid ticket; undefined for all others. */
  redeem(ticket: string, headers: IncomingHttpHeaders, user: string): string | undefined {
    const right = this.#sign('ticket', user, ticket)
    const isValid = cookieValues(headers, nameOf(ticket)).some((value) => isSame(value, right))
    return isValid ? cookieOf(ticket, '', 0) : undefined
  }

  #isKeyOf(user: string, key: string): boolean {
    const [at = '', end = '', signature = ''] = key.split(':')
    if (!isSame(signature, this.#sign('key', user, at, end))) return false
    return Number(end) > Date.now() && !this.#deps.signOuts.has({ id: '', user, at: Number(at) })
  }

  #sign(...parts: readonly string[]): string {
    return createHmac('sha256', this.#secret).update(JSON.stringify(parts)).digest('base64url')
  }
}

/** Each ticket has its own cookie, because a browser restores all its tabs at once. */
function nameOf(ticket: string): string {
  return `atelier-ticket-${ticket}`
}

function cookieOf(ticket: string, value: string, maxAge: number): string {
  return stringifySetCookie({
    name: nameOf(ticket),
    value,
    httpOnly: true,
    sameSite: 'lax',
    path: '/',
    maxAge,
  })
}

function isSame(given: string, right: string): boolean {
  const [one, other] = [Buffer.from(given), Buffer.from(right)]
  return one.length === other.length && timingSafeEqual(one, other)
}
