import type {
  Configuration,
  ServerMetadata,
  TokenEndpointResponse,
  TokenEndpointResponseHelpers,
} from 'openid-client'
import { AtelierError } from '../../errors.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import type { ProviderPerson } from '../users/user.ts'
import type { SignInAttempt } from './attempts.ts'
import { clientSecret } from './client-secret.ts'
import { explainFailure, mayRefuseOffline, Misconfigured, OfflineRefused } from './failures.ts'
import { claimRules, type Claims, lacksAddress } from './identity.ts'
import { KnownMetadata } from './known-metadata.ts'
import { LogoutTokens, type ProviderLogout } from './logout-token.ts'
import { fetchFromProvider } from './provider-fetch.ts'
import { mayHaveUsedToken, OTHER_SUBJECT, REFUSAL_CODES } from './refusals.ts'
import { orderSecretMethods, refusesClient, type SecretMethod } from './secret-methods.ts'

const OFFLINE = 'offline_access'
const TIMEOUT_SECONDS = 10
/** How long the provider's metadata is used to finish a sign-in. At the beginning, the provider must answer. */
const FRESH_MS = 60_000
/** By how much the clocks of the provider and of this server may differ. */
const CLOCK_TOLERANCE_SECONDS = 60

export interface ProviderResponse {
  readonly claims: Claims
  /** Why claims may be missing that only the UserInfo endpoint has. */
  readonly userInfoFailure: AtelierError | undefined
  /** The token for the next renewal, and in how many seconds it expires if the provider says so. */
  readonly refresh: { readonly token: string; readonly endsIn: number | null } | undefined
}

/** The result of a renewal: an answer, the provider's refusal of the token, or a failure that says nothing about the user. */
export type Renewal =
  | ProviderResponse
  | { readonly refusal: string }
  | { readonly failure: AtelierError; readonly mayBeUsed: boolean }

interface ProvenUser extends ProviderResponse {
  readonly person: ProviderPerson
  /** The signed ID token, which the provider wants back when the user signs out. */
  readonly idToken: string
  /** True if the provider has granted an offline_access that the configuration does not name. */
  readonly isOffline?: boolean
}

/** Returns the address to which the provider sends browsers back. Administrators register it there. */
export function redirectUri(address: string): string {
  return new URL('/sign-in', address).href
}

/** An identity provider with OpenID Connect or with plain OAuth. */
export type Provider = Pick<OpenIdProvider, keyof OpenIdProvider>

/**
 * The configured identity provider. Every method but `renew` throws SIGN_IN_UNAVAILABLE if it does not answer or if the
 * configuration does not match it.
 */
export class OpenIdProvider {
  readonly #live: Pick<LiveConfig, 'config'>
  readonly #logoutTokens = new LogoutTokens()
  readonly #cache = new KnownMetadata(discover)
  #acceptedMethod: SecretMethod | undefined

  constructor({ live }: { readonly live: Pick<LiveConfig, 'config'> }) {
    this.#live = live
  }

  /**
   * Begins a sign-in. Returns the page of the provider that the browser must open, and what the browser must keep. With
   * `mayChange`, the user may want another account than the last one. With `isRetry`, the provider has refused
   * offline_access.
   */
  async begin(
    redirectUri: string,
    { mayChange, isRetry }: { readonly mayChange: boolean; readonly isRetry?: boolean | undefined },
  ): Promise<{ url: string; attempt: SignInAttempt }> {
    return this.#explained(async () => {
      const client = await import('openid-client')
      const configuration = await this.#configuration(0)
      const { config } = this.#live
      const { openid_scopes: scopes, openid_offline_access: mayAdd } = config.auth
      const isOffered = configuration.serverMetadata().scopes_supported?.includes(OFFLINE) ?? false
      const triesOffline = mayAdd && isOffered && !isRetry && !scopes.includes(OFFLINE)
      const attempt = {
        ...(triesOffline && { triesOffline }),
        state: client.randomState(),
        nonce: client.randomNonce(),
        verifier: client.randomPKCECodeVerifier(),
        redirectUri,
      }
      const url = client.buildAuthorizationUrl(configuration, {
        redirect_uri: redirectUri,
        scope: [...scopes, ...(triesOffline ? [OFFLINE] : [])].join(' '),
        state: attempt.state,
        nonce: attempt.nonce,
        code_challenge: await client.calculatePKCECodeChallenge(attempt.verifier),
        code_challenge_method: 'S256',
        // Where users can sign out, they have already done so.
        ...(mayChange && !canSignOut(configuration) && { prompt: 'select_account' }),
      })
      return { url: url.href, attempt }
    })
  }

  /**
   * Finishes a sign-in with the query that the browser has brought back. Throws SIGN_IN_FAILED if the provider refuses
   * the user, and OfflineRefused.
   */
  async finish(attempt: SignInAttempt, query: URLSearchParams): Promise<ProvenUser> {
    return this.#explained(async () => {
      const client = await import('openid-client')
      const configuration = await this.#configuration()
      const answer = new URL(`${attempt.redirectUri}?${query.toString()}`)
      const tokens = await this.#requestTokens(configuration, (current) => {
        // The provider may use another key than a minute ago. A new configuration reads the keys again.
        client.enableNonRepudiationChecks(current)
        return client.authorizationCodeGrant(current, answer, {
          expectedState: attempt.state,
          expectedNonce: attempt.nonce,
          pkceCodeVerifier: attempt.verifier,
          idTokenExpected: true,
        })
      }).catch((error: unknown) => {
        throw attempt.triesOffline && mayRefuseOffline(error) ? new OfflineRefused() : error
      })
      const claims = tokens.claims()
      if (claims === undefined || tokens.id_token === undefined) {
        throw new Misconfigured('The identity provider sent no ID token.')
      }
      const person = { issuer: claims.iss, subject: claims.sub }
      const about = await this.#toResponse(configuration, tokens, claims.sub)
      // A response names the scopes if they differ from the requested ones (RFC 6749, 5.1).
      const isOffline =
        !!attempt.triesOffline && (tokens.scope?.split(' ').includes(OFFLINE) ?? true)
      return { ...about, person, idToken: tokens.id_token, isOffline }
    })
  }

  /** Asks the provider again about the user of a refresh token. */
  async renew(token: string, subject: string): Promise<Renewal> {
    const client = await import('openid-client')
    let configuration: Configuration | undefined
    try {
      configuration = await this.#configuration()
      const tokens = await this.#requestTokens(configuration, (current) =>
        client.refreshTokenGrant(current, token),
      )
      if ((tokens.claims()?.sub ?? subject) !== subject) return { refusal: OTHER_SUBJECT }
      return await this.#toResponse(configuration, tokens, subject)
    } catch (error) {
      if (error instanceof client.ResponseBodyError && REFUSAL_CODES.has(error.error)) {
        return { refusal: error.error_description?.slice(0, 300) ?? error.error }
      }
      const mayBeUsed = configuration !== undefined && mayHaveUsedToken(error)
      return { failure: explainFailure(error, this.#live.config.auth), mayBeUsed }
    }
  }

  /** Returns the sign-ins that the provider has ended. Throws BAD_REQUEST for an invalid token. */
  async readLogoutToken(token: string): Promise<ProviderLogout> {
    return this.#explained(async () =>
      this.#logoutTokens.read(token, await this.#metadata(FRESH_MS), {
        audience: this.#live.config.auth.openid_client_id ?? '',
        clockTolerance: CLOCK_TOLERANCE_SECONDS,
      }),
    )
  }

  /** Returns the page that ends the sign-in at the provider and then opens `next`; undefined if the provider has none. */
  async signOutPage(idToken: string | undefined, next: string): Promise<string | undefined> {
    return this.#explained(async () => {
      const client = await import('openid-client')
      const configuration = await this.#configuration()
      if (!canSignOut(configuration)) return undefined
      const url = client.buildEndSessionUrl(configuration, {
        post_logout_redirect_uri: next,
        // The provider returns it, so that the sign-in page knows why it opens.
        state: SIGNED_OUT,
        ...(idToken !== undefined && { id_token_hint: idToken }),
      })
      return url.href
    })
  }

  /** Reads the metadata of the provider and the client secret, for a check. */
  async check(): Promise<void> {
    await this.#explained(() => this.#configuration(0))
  }

  async #toResponse(
    configuration: Configuration,
    tokens: TokenEndpointResponse & TokenEndpointResponseHelpers,
    subject: string,
  ): Promise<ProviderResponse> {
    const client = await import('openid-client')
    const { issuer: iss, userinfo_endpoint: more } = configuration.serverMetadata()
    // The response to a refresh token need not contain an ID token.
    const claims = tokens.claims() ?? { iss, sub: subject }
    const { refresh_token: token, refresh_expires_in: seconds } = tokens
    // Keycloak sends 0 for a token without an end.
    const endsIn = typeof seconds === 'number' && seconds > 0 ? Math.min(seconds, 2 ** 31) : null
    const refresh = token === undefined ? undefined : { token, endsIn }
    const answer = { claims, refresh, userInfoFailure: undefined }
    const isComplete =
      this.#requestedClaims().every((name) => name in claims) &&
      !lacksAddress(claims, claimRules(this.#live.config))
    if (more === undefined || isComplete) return answer
    try {
      const info = await client.fetchUserInfo(configuration, tokens.access_token, subject)
      return { ...answer, claims: { ...info, ...claims } }
    } catch (error) {
      return { ...answer, userInfoFailure: explainFailure(error, this.#live.config.auth) }
    }
  }

  #requestedClaims(): readonly string[] {
    const { config } = this.#live
    const { openid_user_claim, openid_mail_claim, openid_groups_claims } = config.auth
    const names = [openid_user_claim, openid_mail_claim ?? [], openid_groups_claims].flat()
    return names.map((name) => name.split('.', 1)[0] ?? name)
  }

  async #explained<T>(attempt: () => Promise<T>): Promise<T> {
    try {
      return await attempt()
    } catch (error) {
      throw error instanceof AtelierError ? error : explainFailure(error, this.#live.config.auth)
    }
  }

  /** Sends a request to the token endpoint. If the provider refuses the client, it sends the secret in the other way. */
  async #requestTokens<T>(
    configuration: Configuration,
    send: (configuration: Configuration) => Promise<T>,
  ): Promise<T> {
    const metadata = configuration.serverMetadata()
    const methods = orderSecretMethods(
      metadata.token_endpoint_auth_methods_supported,
      this.#acceptedMethod,
    )
    let firstRefusal: unknown
    for (const method of methods) {
      try {
        const tokens = await send(await this.#configure(metadata, method))
        this.#acceptedMethod = method
        return tokens
      } catch (error) {
        if (!refusesClient(error)) throw error
        firstRefusal ??= error
      }
    }
    throw firstRefusal
  }

  /** Returns a configuration for all endpoints but that for tokens. */
  async #configuration(age = FRESH_MS): Promise<Configuration> {
    return this.#configure(await this.#metadata(age), 'client_secret_basic')
  }

  /** Returns a new configuration for each use, because each one keeps the provider's keys that it has read. */
  async #configure(metadata: ServerMetadata, method: SecretMethod): Promise<Configuration> {
    const client = await import('openid-client')
    const id = this.#live.config.auth.openid_client_id ?? ''
    const secret = clientSecret(this.#live.config)
    const prove =
      method === 'client_secret_post' ? client.ClientSecretPost : client.ClientSecretBasic
    const proof = secret === undefined ? client.None() : prove(secret)
    const tolerance = { [client.clockTolerance]: CLOCK_TOLERANCE_SECONDS }
    const configuration = new client.Configuration(metadata, id, tolerance, proof)
    configuration[client.customFetch] = fetchFromProvider
    configuration.timeout = TIMEOUT_SECONDS
    if (isLocal(metadata.issuer)) client.allowInsecureRequests(configuration)
    return configuration
  }

  /** Returns the provider's metadata, at most `age` ms old. */
  async #metadata(age: number): Promise<ServerMetadata> {
    return this.#cache.at(this.#live.config.auth.openid_issuer ?? '', age)
  }
}

/** The `state` with which the sign-in page opens after signing out at the provider. */
export const SIGNED_OUT = 'signed-out'

function canSignOut(configuration: Configuration): boolean {
  return configuration.serverMetadata().end_session_endpoint !== undefined
}

async function discover(issuer: string): Promise<ServerMetadata> {
  const client = await import('openid-client')
  const found = await client.discovery(new URL(issuer), 'discovery', undefined, client.None(), {
    [client.customFetch]: fetchFromProvider,
    timeout: TIMEOUT_SECONDS,
    ...(isLocal(issuer) && { execute: [client.allowInsecureRequests] }),
  })
  return found.serverMetadata()
}

/** The configuration allows plain HTTP only for a provider on this machine. */
function isLocal(issuer: string): boolean {
  return issuer.startsWith('http:')
}
