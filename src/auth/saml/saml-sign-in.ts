import { randomBytes } from 'node:crypto'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { ProviderProof } from '../arrivals.ts'
import type { ClusterKey } from '../cluster-key.ts'
import {
  atPublicAddress,
  ATTEMPT_SECONDS,
  AttemptCookies,
  type RequestingBrowser,
} from '../openid/attempts.ts'
import { tooManyGroups } from '../openid/identity.ts'
import { userIn } from './assertion.ts'
import { SamlProvider, type SamlProviderDeps } from './provider.ts'

/** Remembers for all nodes which requests the provider has answered. */
export interface AnsweredRequests {
  /** Adds a request for `seconds`. Returns false if it is already there. Throws DATABASE_UNAVAILABLE. */
  add(requestId: string, seconds: number): Promise<boolean>
}

/** An attempt, whose state is the id of its request. */
interface SamlAttempt {
  readonly state: string
}

interface SamlSignInDeps extends SamlProviderDeps {
  readonly clusterKey: ClusterKey
  readonly answered: AnsweredRequests
  readonly log: Log
}

/** Sign-in at a SAML identity provider. It can begin at one node and finish at another. */
export class SamlSignIn {
  readonly #deps: SamlSignInDeps
  readonly #provider: SamlProvider
  readonly #attempts: AttemptCookies<SamlAttempt>

  constructor(deps: SamlSignInDeps) {
    this.#deps = deps
    this.#provider = new SamlProvider(deps)
    this.#attempts = new AttemptCookies({ clusterKey: deps.clusterKey, method: 'saml' })
  }

  /** Returns Atelier's own metadata. Throws SIGN_IN_UNAVAILABLE. */
  async metadata(): Promise<string> {
    return this.#provider.ownMetadata()
  }

  /**
   * Begins a sign-in for a browser at `address`. Returns the page that it must open next, and the cookies for it. Throws
   * SIGN_IN_UNAVAILABLE.
   */
  async begin(
    browser: RequestingBrowser,
    wanted: {
      readonly address: string
      readonly next: string | undefined
      readonly mayChange: boolean
    },
  ): Promise<{ readonly url: string; readonly cookies: readonly string[] }> {
    const elsewhere = atPublicAddress(this.#deps.live.config.routing, wanted)
    if (elsewhere !== undefined) return { url: elsewhere, cookies: [] }
    // An id in XML must not begin with a digit.
    const state = `_${randomBytes(20).toString('hex')}`
    const url = await this.#provider.begin(state, wanted)
    return { url, cookies: await this.#attempts.store({ state }, browser) }
  }

  /** Returns the attempt with this RelayState, if this browser began it. */
  async findAttempt(browser: RequestingBrowser, state: string): Promise<SamlAttempt | undefined> {
    return this.#attempts.find(state, browser)
  }

  /** Finishes an attempt once. Throws SIGN_IN_FAILED, SIGN_IN_UNAVAILABLE, ACCOUNT_REFUSED and DATABASE_UNAVAILABLE. */
  async finish({ state }: SamlAttempt, response: string): Promise<ProviderProof> {
    const { live, answered, log } = this.#deps
    const { issuer, assertion } = await this.#provider.finish(state, response)
    // Longer than the attempt's cookie, also by the clock of another node.
    if (!(await answered.add(state, 2 * ATTEMPT_SECONDS))) {
      throw new AtelierError('SIGN_IN_FAILED', 'This sign-in was already used. Sign in again.')
    }
    const { identity, subject, lacksGroups } = userIn(assertion, live.config)
    const missingClaims = lacksGroups ? tooManyGroups(identity.user, log) : undefined
    return { identity, person: { issuer, subject }, missingClaims }
  }

  /** Returns the Set-Cookie header that ends an attempt. */
  clear(attempt: SamlAttempt, secure: boolean): string {
    return this.#attempts.clear(attempt, secure)
  }
}
