import type { IncomingHttpHeaders } from 'node:http'
import { stringifySetCookie } from 'cookie'
import { jwtVerify, SignJWT } from 'jose'
import type { LiveConfig } from '../config/live-config.ts'
import type { ClusterKey } from './cluster-key.ts'
import { createHmac, timingSafeEqual } from 'node:crypto'
import { type Session } from '../sessions/session.ts'
import { isFinal } from '../placement/session-state.ts'
import { readSessionBearer } from './bearer.ts'
import type { IsRevoked, Scope } from './api-token.ts'
import { TokenConnections } from './token-connections.ts'

const REMEMBERED = 10_000
/** With this prefix, browsers accept a cookie only over TLS, for this host and all paths (RFC 6265bis, 4.1.3.2). */
export const HOST_PREFIX = '__Host-'
const OUR_NAME = /^(?:__host-|__secure-)?atelier/i
/** The cookie is renewed after this part of the idle lifetime, and after at most an hour, not with each request. */
const RENEWAL_PART = 0.1
const MAX_RENEWAL_MS = 3_600_000

/** A browser's sign-in, as its cookie describes it. Times are in ms since 1970. */
export interface SignIn {
  /** The unique id, to which sign-outs refer. */
  readonly id: string
  readonly user: string
  /** When the user signed in. */
  readonly at: number
  /** When the cookie was last renewed: at the sign-in, or because of user activity. */
  readonly renewedAt: number
  /** The latest possible end, according to the lifetime at the sign-in. */
  readonly end: number
}

/** How long a sign-in lasts, in ms. */
export interface Lifetimes {
  /** Since the last activity. */
  readonly idle: number
  /** Since the sign-in. */
  readonly absolute: number
}

export function configuredLifetimes(live: Pick<LiveConfig, 'config'>): () => Lifetimes {
  return () => ({
    idle: live.config.auth.idle_seconds * 1000,
    absolute: live.config.auth.lifetime_seconds * 1000,
  })
}

/** Returns when the sign-in ends if there is no activity after `usedAt`. */
export function endOf(
  { at, renewedAt, end }: SignIn,
  { idle, absolute }: Lifetimes,
  usedAt: number = renewedAt,
): number {
  return Math.min(end, at + absolute, Math.max(renewedAt, usedAt) + idle)
}

/** Returns whether the cookie needs renewal after user activity at `usedAt`. */
export function isRenewalDue(
  { renewedAt }: Pick<SignIn, 'renewedAt'>,
  { idle }: Lifetimes,
  usedAt: number | undefined,
): boolean {
  return usedAt !== undefined && usedAt - renewedAt >= Math.min(idle * RENEWAL_PART, MAX_RENEWAL_MS)
}

/** The signed cookie of a signed-in browser: a JWT (RFC 7519) that every node with the cluster key can verify. */
export class SignInCookie {
  /** The name contains the cluster's fingerprint, because all ports of a host share cookies. */
  readonly name: string
  readonly #key: Uint8Array
  readonly #verified = new Map<string, SignIn>()

  constructor({ clusterKey }: { clusterKey: ClusterKey }) {
    this.name = `atelier-${clusterKey.fingerprint}`
    this.#key = clusterKey.derive('sign-in cookie')
  }

  /** Returns the Set-Cookie header for a sign-in. `secure` says whether the browser uses TLS. */
  async seal({ id, user, at, renewedAt, end }: SignIn, secure: boolean): Promise<string> {
    const token = await new SignJWT({ auth_time: at / 1000 })
      .setProtectedHeader({ alg: 'HS256' })
      .setJti(id)
      .setSubject(user)
      .setIssuedAt(renewedAt / 1000)
      .setExpirationTime(end / 1000)
      .sign(this.#key)
    const seconds = Math.max(1, Math.ceil((end - renewedAt) / 1000))
    return stringifySetCookie({
      name: this.#nameFor(secure),
      value: token,
      ...cookieAttributes(secure, seconds),
    })
  }

  /** Returns the Set-Cookie headers that delete the cookie, under both names. */
  clear(secure: boolean): readonly string[] {
    const plain = stringifySetCookie({ name: this.name, value: '', ...cookieAttributes(secure, 0) })
    return secure
      ? [
          plain,
          stringifySetCookie({
            name: HOST_PREFIX + this.name,
            value: '',
            ...cookieAttributes(true, 0),
          }),
        ]
      : [plain]
  }

  /**
   * Returns the sign-in from the cookie in these headers if the signature and the expiry are valid. Other checks follow
   * elsewhere. With `onlySecure`, the cookie must have the name that requires TLS.
   */
  async open(headers: IncomingHttpHeaders, onlySecure = false): Promise<SignIn | undefined> {
    if (headers.cookie?.includes(this.name) !== true) return undefined
    // The cookie that requires TLS has priority.
    for (const name of onlySecure
      ? [HOST_PREFIX + this.name]
      : [HOST_PREFIX + this.name, this.name]) {
      for (const token of cookieValues(headers, name)) {
        const signIn = await this.#verify(token)
        if (signIn !== undefined && signIn.end > Date.now()) return signIn
      }
    }
    return undefined
  }

  #nameFor(secure: boolean): string {
    return secure ? HOST_PREFIX + this.name : this.name
  }

  async #verify(token: string): Promise<SignIn | undefined> {
    const known = this.#verified.get(token)
    if (known !== undefined) return known
    try {
      const { payload } = await jwtVerify(token, this.#key, { algorithms: ['HS256'] })
      const { sub, jti, iat, exp, auth_time: at } = payload
      if (sub === undefined || jti === undefined || typeof at !== 'number') return undefined
      if (iat === undefined || exp === undefined) return undefined
      const signIn = { id: jti, user: sub, at: toMs(at), renewedAt: toMs(iat), end: toMs(exp) }
      this.#remember(token, signIn)
      return signIn
    } catch {
      return undefined
    }
  }

  // Caches the result, because every request to a session needs it and verifying a signature is slow.
  #remember(token: string, signIn: SignIn): void {
    if (this.#verified.size >= REMEMBERED) this.#verified.clear()
    this.#verified.set(token, signIn)
  }
}

function toMs(seconds: number): number {
  return Math.round(seconds * 1000)
}

export function cookieAttributes(secure: boolean, maxAge: number) {
  return { httpOnly: true, sameSite: 'lax', path: '/', secure, maxAge } as const
}

/**
 * Returns all values of a cookie, the most general one first. There are several if a page on another host below the same
 * domain has set one of this name. Browsers send cookies for longer paths first, and Atelier's own are for all paths.
 */
export function cookieValues(
  { cookie = '' }: IncomingHttpHeaders,
  name: string,
): readonly string[] {
  const values: string[] = []
  if (!cookie.includes(name)) return values
  for (const pair of cookie.split(';')) {
    const equals = pair.indexOf('=')
    if (equals > 0 && pair.slice(0, equals).trim() === name) {
      values.unshift(pair.slice(equals + 1).trim())
    }
  }
  return values
}

/** Returns whether a cookie of this name is Atelier's, of any cluster. */
export function isOurCookie(name: string): boolean {
  return OUR_NAME.test(name)
}

/** Removes Atelier's cookies and those that match `hidden` from a Cookie header; may return an empty string. */
export function withoutCookies(cookie: string, hidden?: RegExp): string {
  if (hidden === undefined && !/atelier/i.test(cookie)) return cookie
  const others = cookie.split(';').filter((pair) => {
    const name = pair.split('=', 1)[0]?.trim() ?? ''
    return !isOurCookie(name) && hidden?.test(name) !== true
  })
  return others.join(';').trim()
}

/** The scopes of programs in a session: view the user's data, and run jobs. */
export const SESSION_SCOPES: readonly Scope[] = ['read', 'jobs']

/**
 * The API tokens that sessions have in their environment. A token is derived from the cluster key and never stored.
 * Every node accepts it for the session's user while the session lives and keeps its epoch, until a lock revokes it.
 */
export class SessionTokens {
  readonly #key: Buffer
  readonly #sessionOf: (id: string) => Session | undefined
  readonly #isRevoked: IsRevoked
  readonly #connections = new TokenConnections()

  constructor(deps: {
    readonly clusterKey: ClusterKey
    /** Returns a session from memory, because every request needs it. */
    readonly sessionOf: (id: string) => Session | undefined
    readonly isRevoked: IsRevoked
  }) {
    this.#isRevoked = deps.isRevoked
    this.#key = deps.clusterKey.derive('session tokens')
    this.#sessionOf = deps.sessionOf
  }

  /** Returns the token of a session for its current epoch. */
  tokenOf(session: Pick<Session, 'id' | 'epoch' | 'user'>): string {
    const { id, epoch } = session
    return `atl_session.${id}.${epoch}.${this.#signature(session).toString('base64url')}`
  }

  /**
   * Returns the session of the token in an Authorization header. Undefined if the header has no such token or the
   * session has ended.
   */
  verify(authorization: string): Session | undefined {
    const claims = readSessionBearer(authorization)
    const session = claims && this.#sessionOf(claims.id)
    if (claims === undefined || session === undefined) return undefined
    const { id, epoch, signature } = claims
    // Computed from the claimed values, so that the response time reveals nothing about the session.
    const right = timingSafeEqual(this.#signature({ id, epoch, user: session.user }), signature)
    const isCurrent = right && epoch === session.epoch && !isFinal(session.state)
    return isCurrent && !this.#isRevoked(session.user, session.startedAt) ? session : undefined
  }

  /** Calls `end` once when the session's token becomes invalid. Returns a function that cancels this. */
  follow({ id }: Pick<Session, 'id'>, end: () => void): () => void {
    return this.#connections.add(id, Infinity, end)
  }

  /** Ends the connections with the token of a session that has ended or has a new epoch. */
  ended(id: string): void {
    this.#connections.end(id)
  }

  #signature({ id, epoch, user }: Pick<Session, 'id' | 'epoch' | 'user'>): Buffer {
    return createHmac('sha256', this.#key).update(`${id}.${epoch}.${user}`).digest()
  }
}

/**
 * Returns the function that derives the secret of a session, which its IDE knows and the proxy sends. The secret is not
 * stored, so every node knows it, but the database and the Launcher's files do not contain it.
 */
export function sessionSecrets(
  clusterKey: ClusterKey,
): (session: { readonly id: string; readonly epoch: number }) => string {
  const key = clusterKey.derive('session secrets')
  return ({ id, epoch }) => createHmac('sha256', key).update(`${id}.${epoch}`).digest('base64url')
}

/**
 * Returns the function that derives the key of a session's agent: the program beside an IDE on another host, through which
 * nodes connect to the IDE. Like the session's secret, it is not stored.
 */
export function agentKey(
  clusterKey: ClusterKey,
): (session: { readonly id: string; readonly epoch: number }) => Buffer {
  const key = clusterKey.derive('session agents')
  return ({ id, epoch }) => createHmac('sha256', key).update(`${id}.${epoch}`).digest()
}
