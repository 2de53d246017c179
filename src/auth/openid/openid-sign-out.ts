import type { IncomingHttpHeaders } from 'node:http'
import { parseCookie, stringifySetCookie } from 'cookie'
import type { LiveConfig } from '../../config/live-config.ts'
import type { Log } from '../../log.ts'
import type { ClusterKey } from '../cluster-key.ts'
import { SealedText } from '../sealed-text.ts'
import type { SignIns } from '../sign-ins.ts'
import type { KnownUsers } from '../users/known-users.ts'
import type { ProviderStore } from '../users/provider-store.ts'
import { withoutAlias } from '../users/user.ts'
import { describeFailure } from './failures.ts'
import { type OpenIdProvider, redirectUri, SIGNED_OUT } from './provider.ts'

/** A sign-in by OpenID Connect, also of a user who got no access. */
export interface OpenIdSignInRecord {
  /** The id of the sign-in in Atelier. */
  readonly id: string
  readonly user: string
  /** The id of the user's session at the provider; null if the provider does not send it. */
  readonly sid: string | null
  readonly sealedIdToken: string
  readonly endsAt: Date
}

/** Stores the sign-ins by OpenID Connect. Every method throws DATABASE_UNAVAILABLE. */
export interface OpenIdSignInStore {
  /** Stores a sign-in, and deletes those that have ended. */
  insert(record: OpenIdSignInRecord): Promise<void>
  find(id: string): Promise<OpenIdSignInRecord | undefined>
  ofSession(sid: string): Promise<readonly OpenIdSignInRecord[]>
}

/** Where the cookie for signing out applies. */
interface CookiePlace {
  readonly secure: boolean
  readonly path: string
}

interface OpenIdSignOutDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly clusterKey: ClusterKey
  readonly provider: Pick<OpenIdProvider, 'signOutPage' | 'readLogoutToken'>
  readonly store: OpenIdSignInStore
  readonly renewals: Pick<ProviderStore, 'dropRefresh' | 'renewSoon'>
  readonly users: Pick<KnownUsers, 'all'>
  readonly signIns: Pick<SignIns, 'signOut' | 'signOutEverywhere'>
  readonly log: Log
}

/** Ends a sign-in at the provider when it ends in Atelier, and the other way round. */
export class OpenIdSignOut {
  readonly #deps: OpenIdSignOutDeps
  readonly #sealed: SealedText
  readonly #cookie: string

  constructor(deps: OpenIdSignOutDeps) {
    this.#deps = deps
    this.#sealed = new SealedText(deps)
    this.#cookie = `atelier-${deps.clusterKey.fingerprint}-id-token`
  }

  /** Stores what signing out needs, and returns the Set-Cookie header that refers to it. Throws DATABASE_UNAVAILABLE. */
  async prepare(
    { idToken, ...signIn }: Pick<OpenIdSignInRecord, 'id' | 'user' | 'sid'> & { idToken: string },
    place: CookiePlace,
  ): Promise<string> {
    const { lifetime_seconds: seconds } = this.#deps.live.config.auth
    // The sign-in may begin up to a minute later, after a sign-out everywhere.
    const endsAt = new Date(Date.now() + (seconds + 120) * 1000)
    const sealedIdToken = await this.#sealed.seal(idToken)
    await this.#deps.store.insert({ ...signIn, sealedIdToken, endsAt })
    return this.#cookieOf(signIn.id, seconds, place)
  }

  /** Returns the Set-Cookie header that deletes the cookie of `prepare`. */
  clear(place: CookiePlace): string {
    return this.#cookieOf('', 0, place)
  }

  /** Returns the page that signs the browser out at the provider, or the sign-in page if that is impossible. */
  async page({ cookie = '' }: IncomingHttpHeaders, address: string): Promise<string> {
    const { live, provider, renewals, log } = this.#deps
    const failed = (error: unknown): undefined =>
      void log.warn({ reason: describeFailure(error) }, 'cannot sign out at the identity provider')
    const id = parseCookie(cookie)[this.#cookie]
    const idToken = id === undefined ? undefined : await this.#idTokenOf(id).catch(failed)
    const home = redirectUri(live.config.routing.public_url ?? address)
    const page = await provider.signOutPage(idToken, home).catch(failed)
    if (page === undefined) return `/sign-in?state=${SIGNED_OUT}`
    // Otherwise the end of that refresh token would count as the end of the user's access.
    if (id !== undefined) await renewals.dropRefresh(id).catch(failed)
    return page
  }

  /**
   * Ends the sign-ins that the provider names in a logout token (OpenID Connect Back-Channel Logout 1.0), and returns their
   * users. Throws BAD_REQUEST for an invalid token, SIGN_IN_UNAVAILABLE and DATABASE_UNAVAILABLE.
   */
  async byProvider(logoutToken: string): Promise<readonly string[]> {
    const { provider, store, users, signIns, renewals } = this.#deps
    const { issuer, subject, sid } = await provider.readLogoutToken(logoutToken)
    const names = new Set<string>()
    if (sid === undefined) {
      for (const { name, person } of users.all()) {
        if (person?.issuer === issuer && person.subject === subject) names.add(name)
      }
      for (const name of names) await signIns.signOutEverywhere(name)
    } else {
      for (const { id, user: sent, endsAt } of await store.ofSession(sid)) {
        const user = withoutAlias(sent, users.all())
        await signIns.signOut({ id, user, end: endsAt.getTime() })
        names.add(user)
      }
    }
    // An administrator who signs a user out may have disabled the user too.
    for (const name of names) await renewals.renewSoon(name)
    return [...names]
  }

  async #idTokenOf(id: string): Promise<string | undefined> {
    const record = await this.#deps.store.find(id)
    return record && this.#sealed.open(record.sealedIdToken)
  }

  #cookieOf(value: string, maxAge: number, place: CookiePlace): string {
    return stringifySetCookie({
      name: this.#cookie,
      value,
      httpOnly: true,
      sameSite: 'lax',
      maxAge,
      ...place,
    })
  }
}
