import { nanoid } from 'nanoid'
import type { LiveConfig } from '../../config/live-config.ts'
import { renewsOffline } from '../../config/tables/auth-table.ts'
import type { Log } from '../../log.ts'
import type { ProviderProof } from '../arrivals.ts'
import type { ClusterKey } from '../cluster-key.ts'
import { SealedText } from '../sealed-text.ts'
import type { KnownUsers } from '../users/known-users.ts'
import { withoutAlias } from '../users/user.ts'
import {
  atPublicAddress,
  AttemptCookies,
  type RequestingBrowser,
  type SignInAttempt,
} from './attempts.ts'
import { describeFailure } from './failures.ts'
import { claimRules, type Identity, parseIdentity, lacksGroups, tooManyGroups } from './identity.ts'
import { type OpenIdProvider, type ProviderResponse, redirectUri } from './provider.ts'
import type { ProviderUsers } from './users.ts'

export interface OpenIdProof extends ProviderProof {
  readonly signIn: string
  readonly idToken: string
  /** The id of the user's session at the provider. */
  readonly sid: string | null
}

interface OpenIdSignInDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly clusterKey: ClusterKey
  readonly provider: Pick<OpenIdProvider, 'begin' | 'finish'>
  readonly claims: Pick<ProviderUsers, 'find'>
  readonly users: Pick<KnownUsers, 'all'>
  /** Returns the user for a name of the provider. */
  readonly nameOf: (sent: string) => Promise<string>
  readonly log: Log
}

/** Sign-in at the configured identity provider. It can begin at one node and finish at another. */
export class OpenIdSignIn {
  readonly #deps: OpenIdSignInDeps
  readonly #attempts: AttemptCookies
  readonly #sealed: SealedText

  constructor(deps: OpenIdSignInDeps) {
    this.#deps = deps
    this.#attempts = new AttemptCookies(deps)
    this.#sealed = new SealedText(deps)
  }

  /**
   * Begins a sign-in for a browser at `address`. Returns the page that it must open next, and the cookies for it.
   * `next` is where the user wants to go. With `mayChange`, the user may want another account than the last one. Throws
   * SIGN_IN_UNAVAILABLE.
   */
  async begin(
    browser: RequestingBrowser,
    wanted: {
      readonly address: string
      readonly next: string | undefined
      readonly mayChange: boolean
      /** True after OfflineRefused. */
      readonly isRetry?: boolean
    },
  ): Promise<{ readonly url: string; readonly cookies: readonly string[] }> {
    const { live, provider } = this.#deps
    const { address, mayChange, isRetry } = wanted
    const elsewhere = atPublicAddress(live.config.routing, wanted)
    if (elsewhere !== undefined) return { url: elsewhere, cookies: [] }
    const { url, attempt } = await provider.begin(redirectUri(address), { mayChange, isRetry })
    return { url, cookies: await this.#attempts.store(attempt, browser) }
  }

  /** Returns the attempt to which the provider's answer belongs, if this browser began it. */
  async findAttempt(
    browser: RequestingBrowser,
    query: URLSearchParams,
  ): Promise<SignInAttempt | undefined> {
    return this.#attempts.find(query.get('state') ?? '', browser)
  }

  /** Finishes an attempt. Throws OfflineRefused, SIGN_IN_FAILED, SIGN_IN_UNAVAILABLE, ACCOUNT_REFUSED and DATABASE_UNAVAILABLE. */
  async finish(attempt: SignInAttempt, query: URLSearchParams): Promise<OpenIdProof> {
    const { live, provider, log } = this.#deps
    const answer = await provider.finish(attempt, query)
    const { claims, refresh, person, idToken, userInfoFailure } = answer
    const identity = await this.identityIn(answer)
    const { user } = identity
    const overage = lacksGroups(claims, this.#rules()) ? tooManyGroups(user, log) : undefined
    if (userInfoFailure !== undefined) {
      const reason = describeFailure(userInfoFailure)
      log.warn({ user, reason }, 'the UserInfo endpoint of the identity provider failed')
    }
    const signIn = nanoid()
    const isOffline = answer.isOffline || renewsOffline(live.config.auth)
    return {
      identity,
      claims,
      person,
      signIn,
      idToken,
      sid: typeof claims['sid'] === 'string' ? claims['sid'] : null,
      refresh: refresh && {
        sealed: await this.#sealed.seal(refresh.token),
        endsIn: refresh.endsIn,
        signIn: isOffline ? null : signIn,
      },
      missingClaims: overage ?? userInfoFailure,
    }
  }

  /**
   * Reads the user from the provider's answer. Throws ACCOUNT_REFUSED, or the failure of the UserInfo endpoint if the user's
   * name or groups depend on it.
   */
  async identityIn({ claims, userInfoFailure }: ProviderResponse): Promise<Identity> {
    if (userInfoFailure === undefined)
      return this.#withOwnName(parseIdentity(claims, this.#rules()))
    let identity: Identity
    try {
      identity = parseIdentity(claims, this.#rules())
    } catch {
      throw userInfoFailure
    }
    identity = await this.#withOwnName(identity)
    // Without the groups, the user would lose a role or escape the limits of a group.
    const earlier = await this.#deps.claims.find(
      withoutAlias(identity.user, this.#deps.users.all()),
    )
    if (identity.groups.length === 0 && (earlier?.groups.length ?? 0) > 0) throw userInfoFailure
    return identity
  }

  /** Returns the Set-Cookie header that ends an attempt. */
  clear(attempt: SignInAttempt, secure: boolean): string {
    return this.#attempts.clear(attempt, secure)
  }

  async #withOwnName(identity: Identity): Promise<Identity> {
    return { ...identity, user: await this.#deps.nameOf(identity.user) }
  }

  #rules() {
    return claimRules(this.#deps.live.config)
  }
}
