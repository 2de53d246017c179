import { z } from 'zod'
import type { LiveConfig } from '../../config/live-config.ts'
import { AtelierError } from '../../errors.ts'
import type { SignInAttempt } from '../openid/attempts.ts'
import { clientSecret } from '../openid/client-secret.ts'
import { explainFailure } from '../openid/failures.ts'
import { fetchFromProvider } from '../openid/provider-fetch.ts'
import type { Provider, ProviderResponse } from '../openid/provider.ts'
import { OTHER_SUBJECT } from '../openid/refusals.ts'
import { toClaims, serviceOf } from './plain-claims.ts'
import { beginAuthorization, codeGrant, type OAuthTokens, requestTokens } from './oauth-client.ts'

const ANSWER_MS = 10_000
const MAX_PAGES = 40

/** The service's refusal of an access token. */
class Unauthorized extends Error {}

/** An identity provider with OAuth 2 and an API in place of OpenID Connect, such as GitHub. */
export class PlainProvider implements Provider {
  readonly #live: Pick<LiveConfig, 'config'>

  constructor({ live }: { readonly live: Pick<LiveConfig, 'config'> }) {
    this.#live = live
  }

  async begin(redirectUri: string, { mayChange }: { readonly mayChange: boolean }) {
    const service = serviceOf(this.#live.config)
    const { url, attempt } = beginAuthorization(service, { redirectUri, scopes: service.scopes })
    const choice = mayChange ? '&prompt=select_account' : ''
    return { url: url + choice, attempt: { ...attempt, nonce: '' } }
  }

  async finish(attempt: SignInAttempt, query: URLSearchParams) {
    const failed = (why: string) => new AtelierError('SIGN_IN_FAILED', why)
    const code = query.get('code')
    if (code === null) throw failed('Your identity provider refused the sign-in.')
    const tokens = await this.#request(codeGrant(attempt, code))
    if (tokens === undefined) {
      throw failed('This sign-in has expired or was already used. Sign in again.')
    }
    const claims = await this.#claims(tokens).catch((error) => Promise.reject(this.#explain(error)))
    const person = { issuer: this.#live.config.auth.openid_issuer ?? '', subject: claims.sub }
    return { claims, refresh: refreshOf(tokens), userInfoFailure: undefined, person, idToken: '' }
  }

  async renew(kept: string, subject: string) {
    const [kind, token = ''] = kept.split(/ (.*)/s)
    let tokens: OAuthTokens | undefined = { access_token: token }
    try {
      if (kind === 'refresh') {
        const next = await this.#request({ grant_type: 'refresh_token', refresh_token: token })
        tokens = next && { refresh_token: token, ...next }
      }
    } catch (error) {
      return { failure: this.#explain(error), mayBeUsed: true }
    }
    if (tokens === undefined) return { refusal: 'The service has refused the refresh token.' }
    const refresh = refreshOf(tokens)
    try {
      const claims = await this.#claims(tokens)
      if (claims.sub !== subject) return { refusal: OTHER_SUBJECT }
      return { claims, refresh, userInfoFailure: undefined }
    } catch (error) {
      if (error instanceof Unauthorized) return { refusal: 'User disabled, or approval withdrawn' }
      // The next refresh token must be kept, although the claims are missing.
      return { claims: {}, refresh, userInfoFailure: this.#explain(error) }
    }
  }

  async readLogoutToken(): Promise<never> {
    throw new AtelierError('BAD_REQUEST', 'Only OpenID Connect has logout tokens.')
  }

  async signOutPage(): Promise<undefined> {
    return undefined
  }

  async check(): Promise<void> {
    // A wrong client id or secret gives another error than this unknown token.
    await this.#request({ grant_type: 'refresh_token', refresh_token: 'none' })
  }

  #explain(error: unknown): AtelierError {
    const isExplained = error instanceof AtelierError && error.code !== 'SERVICE_FAILED'
    return isExplained ? error : explainFailure(error, this.#live.config.auth)
  }

  async #request(grant: Readonly<Record<string, string>>): Promise<OAuthTokens | undefined> {
    try {
      const secret = clientSecret(this.#live.config)
      return await requestTokens({ ...serviceOf(this.#live.config), client_secret: secret }, grant)
    } catch (error) {
      throw this.#explain(error)
    }
  }

  async #claims({ access_token: token }: OAuthTokens) {
    const { kind, user, hasOrganisations } = serviceOf(this.#live.config)
    const read = async (url: string) => {
      const response = await fetchFromProvider(url, {
        method: 'GET',
        headers: { accept: 'application/json', authorization: `Bearer ${token}` },
        body: undefined,
        redirect: 'manual',
        signal: AbortSignal.timeout(ANSWER_MS),
      })
      const body: unknown = await response.json().catch(() => undefined)
      const why = `${url} answered with status ${response.status}`
      // At GitHub, 403 means too many requests. At Gitea, it means a disabled user.
      const isRefusal = response.status === 401 || (response.status === 403 && kind === 'gitea')
      if (isRefusal && url === user) throw new Unauthorized(why)
      if (!response.ok) throw new Error(why)
      return body
    }
    const list = async (path: string) => {
      const items: unknown[] = []
      for (let page = 1; hasOrganisations && page <= MAX_PAGES; page++) {
        const url = `${user}/${path}?page=${page}&per_page=100&limit=100`
        const more = z.array(z.unknown()).parse(await read(url))
        if (more.length === 0) break
        items.push(...more)
      }
      return items
    }
    const person = await read(user)
    return toClaims(this.#live.config, {
      person,
      orgs: await list('orgs'),
      teams: await list('teams'),
    })
  }
}

/** GitHub's OAuth apps issue no refresh token, and their access tokens do not expire. */
function refreshOf(tokens: OAuthTokens): ProviderResponse['refresh'] {
  const { access_token: access, refresh_token: refresh, expires_in: seconds } = tokens
  if (refresh !== undefined) return { token: `refresh ${refresh}`, endsIn: null }
  return seconds === undefined ? { token: `access ${access}`, endsIn: null } : undefined
}
