import type { IncomingHttpHeaders } from 'node:http'
import { parseCookie, stringifySetCookie } from 'cookie'
import { EncryptJWT, jwtDecrypt } from 'jose'
import type { Config } from '../../config.ts'
import type { ClusterKey } from '../cluster-key.ts'
import { cookieAttributes } from '../credentials.ts'

/** How long users have to sign in at the identity provider. */
export const ATTEMPT_SECONDS = 3600
/** The number of tabs that can sign in at the same time. Headers have a limited size. */
const MAX_ATTEMPTS = 10
const STATE = /^[\w-]{16,128}$/

/** A sign-in at an identity provider that has not ended yet. */
export interface SignInAttempt {
  /** The id that the provider sends back. */
  readonly state: string
  /** The value that the ID token must contain. */
  readonly nonce: string
  /** The secret that proves to the provider that the same client began the sign-in (PKCE, RFC 7636). */
  readonly verifier: string
  /** The address to which the provider sends the browser back. */
  readonly redirectUri: string
  /** True if it requests offline_access only because the provider offers that scope. */
  readonly triesOffline?: true
}

/**
 * Returns the sign-in page at the public address if the browser is at another one. The provider sends browsers only to the
 * public address, which has its own cookies.
 */
export function atPublicAddress(
  { public_url: publicUrl }: Pick<Config['routing'], 'public_url'>,
  { address, next }: { readonly address: string; readonly next: string | undefined },
): string | undefined {
  if (publicUrl === undefined || new URL(publicUrl).origin === new URL(address).origin) return
  const url = new URL('/sign-in', publicUrl)
  if (next !== undefined) url.searchParams.set('next', next)
  return url.href
}

export interface RequestingBrowser {
  readonly headers: IncomingHttpHeaders
  /** Whether it uses TLS. */
  readonly secure: boolean
}

/**
 * Keeps each attempt in an encrypted cookie of the browser that began it. Any node can finish it, and no other browser
 * can. Each attempt has its own cookie, so that several tabs can sign in at the same time.
 */
export class AttemptCookies<Attempt extends { readonly state: string } = SignInAttempt> {
  readonly #prefix: string
  readonly #key: Uint8Array

  constructor(deps: {
    readonly clusterKey: ClusterKey
    readonly method?: 'openid' | 'saml' | 'connect'
  }) {
    const { clusterKey, method = 'openid' } = deps
    this.#prefix = `atelier-${clusterKey.fingerprint}-${method}-`
    this.#key = clusterKey.derive(
      method === 'openid' ? 'sign-in attempts' : `${method.toUpperCase()} attempts`,
    )
  }

  /** Returns the Set-Cookie headers that store a new attempt and delete the oldest ones if there are too many. */
  async store(
    attempt: Attempt,
    { headers, secure }: RequestingBrowser,
  ): Promise<readonly string[]> {
    const { state, ...rest } = attempt
    const sealed = await new EncryptJWT(rest)
      .setProtectedHeader({ alg: 'dir', enc: 'A256GCM' })
      .setSubject(state)
      .setExpirationTime(`${ATTEMPT_SECONDS}s`)
      .encrypt(this.#key)
    const start = this.#nameOf('', secure)
    // Browsers send the oldest cookie first (RFC 6265, 5.4).
    const stored = Object.keys(parseCookie(headers.cookie ?? '')).filter((name) =>
      name.startsWith(start),
    )
    const surplus = stored.slice(0, Math.max(0, stored.length + 1 - MAX_ATTEMPTS))
    return [
      ...surplus.map((name) =>
        stringifySetCookie({ name, value: '', ...cookieAttributes(secure, 0) }),
      ),
      stringifySetCookie({
        name: this.#nameOf(state, secure),
        value: sealed,
        ...cookieAttributes(secure, ATTEMPT_SECONDS),
      }),
    ]
  }

  /** Returns the attempt with this state if this browser began it and it has not expired. */
  async find(state: string, { headers, secure }: RequestingBrowser): Promise<Attempt | undefined> {
    if (!STATE.test(state)) return undefined
    const sealed = parseCookie(headers.cookie ?? '')[this.#nameOf(state, secure)]
    if (!sealed) return undefined
    try {
      const { payload } = await jwtDecrypt(sealed, this.#key, {
        subject: state,
        requiredClaims: ['exp'],
        keyManagementAlgorithms: ['dir'],
        contentEncryptionAlgorithms: ['A256GCM'],
      })
      const { sub: _state, exp: _end, ...rest } = payload
      // Only `store` encrypts with this key.
      return { state, ...rest } as Attempt
    } catch {
      return undefined
    }
  }

  /** Returns the Set-Cookie header that deletes an attempt, because each one can be finished once. */
  clear({ state }: Pick<SignInAttempt, 'state'>, secure: boolean): string {
    return stringifySetCookie({
      name: this.#nameOf(state, secure),
      value: '',
      ...cookieAttributes(secure, 0),
    })
  }

  // With this prefix, browsers accept the cookie only from this host, so that no other site can plant an attempt.
  #nameOf(state: string, secure: boolean): string {
    return `${secure ? '__Host-' : ''}${this.#prefix}${state.slice(0, 16)}`
  }
}
