import { createRemoteJWKSet, customFetch, errors, jwtVerify } from 'jose'
import type { ServerMetadata } from 'openid-client'
import { AtelierError } from '../../errors.ts'
import { fetchFromProvider } from './provider-fetch.ts'

const EVENT = 'http://schemas.openid.net/event/backchannel-logout'
/** Limits how long a copy of a token can sign the user out again. */
const MAX_AGE = '5 minutes'

/** The sign-ins that a provider has ended: those of one session there, or else all of a subject. */
export interface ProviderLogout {
  readonly issuer: string
  readonly subject: string | undefined
  readonly sid: string | undefined
}

/** Verifies logout tokens (OpenID Connect Back-Channel Logout 1.0, 2.6). Any client can send one, so the keys are cached. */
export class LogoutTokens {
  #cache: { readonly uri: string; readonly keys: ReturnType<typeof createRemoteJWKSet> } | undefined

  /** Throws BAD_REQUEST for an invalid token, and other errors if the provider's keys cannot be read. */
  async read(
    token: string,
    { issuer, jwks_uri: uri = '' }: ServerMetadata,
    expected: { readonly audience: string; readonly clockTolerance: number },
  ): Promise<ProviderLogout> {
    if (this.#cache?.uri !== uri) {
      const keys = createRemoteJWKSet(new URL(uri), {
        [customFetch]: (url, init) => fetchFromProvider(url, init as never),
      })
      this.#cache = { uri, keys }
    }
    const options = { ...expected, issuer, maxTokenAge: MAX_AGE }
    const { payload } = await jwtVerify(token, this.#cache.keys, options).catch(
      (error: unknown) => {
        const isInvalid = error instanceof errors.JOSEError && error.code !== 'ERR_JWKS_TIMEOUT'
        throw isInvalid ? invalid(error.message) : error
      },
    )
    const { events, nonce, sub: subject } = payload
    const sid = typeof payload['sid'] === 'string' ? payload['sid'] : undefined
    // An ID token has the same signature.
    if (
      typeof events !== 'object' ||
      events === null ||
      !(EVENT in events) ||
      nonce !== undefined
    ) {
      throw invalid('it is another kind of token')
    }
    if (sid === undefined && subject === undefined) throw invalid('it has neither sub nor sid')
    return { issuer, subject, sid }
  }
}

function invalid(why: string): AtelierError {
  return new AtelierError('BAD_REQUEST', `logout_token: This is no valid logout token: ${why}.`)
}
