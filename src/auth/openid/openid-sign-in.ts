import type { IncomingHttpHeaders } from 'node:http'
import { parse, serialize } from 'cookie'
import type { AccountSourceName } from '../../config/tables/auth-table.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import {
  type AccountSource,
  findAccount,
  nameService,
  setAccountSources,
} from '../../system/accounts.ts'
import type { ClusterKey } from '../cluster-key.ts'
import { accountFiles } from './account-files.ts'
import { AttemptCookies, type SignInAttempt } from './attempts.ts'
import { identityOf, lacksGroups } from './identity.ts'
import { OpenIdProvider, redirectUri, SIGNED_OUT } from './provider.ts'
import { PublishedAccounts } from './published-accounts.ts'
import {
  accountsFromClaims,
  groupsFromClaims,
  type IdentityStore,
  ProviderUsers,
  sharedAccounts,
} from './users.ts'

/** Browsers accept cookies of up to 4096 bytes. An ID token with hundreds of groups is longer. */
const MOST_COOKIE = 3900

/** The browser of a request. */
interface RequestingBrowser {
  readonly headers: IncomingHttpHeaders
  /** Whether it uses TLS. */
  readonly secure: boolean
}

/** Sign-in at the configured identity provider. It can begin at one node and finish at another. */
export class OpenIdSignIn {
  readonly #live: Pick<LiveConfig, 'config'>
  readonly #log: Log
  readonly #provider: OpenIdProvider
  readonly #attempts: AttemptCookies
  readonly #users: ProviderUsers
  readonly #tokenCookie: string

  constructor(parts: {
    readonly live: Pick<LiveConfig, 'config'>
    readonly clusterKey: ClusterKey
    readonly store: IdentityStore
    readonly log: Log
  }) {
    const { live, clusterKey, store, log } = parts
    this.#live = live
    this.#log = log
    this.#provider = new OpenIdProvider({ live })
    this.#attempts = new AttemptCookies({ clusterKey })
    this.#users = new ProviderUsers({ store })
    this.#tokenCookie = `atelier-${clusterKey.fingerprint}-id-token`
  }

  /** Makes this process ask the configured sources for accounts and groups, including the identity provider's claims. */
  provideAccounts(): void {
    const { config } = this.#live
    const { openid_accounts_directory: directory } = config.auth
    const published = directory === undefined ? undefined : new PublishedAccounts({ directory })
    const publish = (source: AccountSource) => published?.publishing(source) ?? source
    const sources: Readonly<Record<AccountSourceName, () => AccountSource>> = {
      system: () => nameService,
      files: () => {
        const { config } = this.#live
        const passwd = config.auth.openid_passwd_file ?? ''
        return publish(accountFiles({ passwd, group: config.auth.openid_group_file }))
      },
      claims: () => publish(accountsFromClaims(this.#users)),
      shared: () => publish(sharedAccounts(this.#users)),
    }
    setAccountSources(() => [
      ...this.#live.config.auth.openid_accounts.map((name) => sources[name]()),
      groupsFromClaims(this.#users),
    ])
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
    },
  ): Promise<{ readonly url: string; readonly cookies: readonly string[] }> {
    const { address, next, mayChange } = wanted
    const { public_url: publicUrl } = this.#live.config.routing
    // The provider sends browsers only to the public address, which has its own cookies.
    if (publicUrl !== undefined && new URL(publicUrl).origin !== new URL(address).origin) {
      const url = new URL('/sign-in', publicUrl)
      if (next !== undefined) url.searchParams.set('next', next)
      return { url: url.href, cookies: [] }
    }
    const { url, attempt } = await this.#provider.begin(redirectUri(address), { mayChange })
    return { url, cookies: await this.#attempts.store(attempt, browser) }
  }

  /** Returns the attempt to which the provider's answer belongs, if this browser began it. */
  async attemptOf(
    browser: RequestingBrowser,
    query: URLSearchParams,
  ): Promise<SignInAttempt | undefined> {
    return this.#attempts.find(query.get('state') ?? '', browser)
  }

  /**
   * Finishes an attempt. Returns the name of the user's account, and the cookies for the browser. Throws
   * SIGN_IN_FAILED, SIGN_IN_UNAVAILABLE, ACCOUNT_REFUSED and DATABASE_UNAVAILABLE.
   */
  async finish(
    attempt: SignInAttempt,
    query: URLSearchParams,
  ): Promise<{ readonly user: string; readonly idToken: string }> {
    const { claims, idToken } = await this.#provider.finish(attempt, query)
    const { config } = this.#live
    const rules = {
      user: config.auth.openid_user_claim,
      domains: config.auth.openid_domains,
      groups: config.auth.openid_groups_claims,
    }
    const identity = identityOf(claims, rules)
    const { user } = identity
    if (lacksGroups(claims, rules)) {
      const reason = 'the user is in too many; let the provider send only those that Atelier needs'
      this.#log.warn({ user, reason }, 'the identity provider did not send the groups of a user')
    }
    await this.#users.save(identity)
    return { user, idToken }
  }

  /** Throws ACCOUNT_REFUSED with what the administrator must do if no source has an account for this user. */
  async requireAccount(user: string): Promise<void> {
    if ((await findAccount(user)) !== undefined) return
    const sources = this.#live.config.auth.openid_accounts
    throw new AtelierError(
      'ACCOUNT_REFUSED',
      `You have signed in as ${user}, but there is no account with this name here. Ask your administrator ${cure(sources, user)}.`,
    )
  }

  /** Returns the Set-Cookie header that ends an attempt. */
  clear(attempt: SignInAttempt, secure: boolean): string {
    return this.#attempts.clear(attempt, secure)
  }

  /** Returns the Set-Cookie header that keeps the ID token for signing out, or deletes it. Only `path` receives it. */
  keepToken(
    idToken: string | undefined,
    { secure, path }: { readonly secure: boolean; readonly path: string },
  ): string {
    const value = idToken !== undefined && idToken.length <= MOST_COOKIE ? idToken : ''
    const maxAge = value === '' ? 0 : this.#live.config.auth.lifetime_seconds
    const options = { httpOnly: true, sameSite: 'lax', path, secure, maxAge } as const
    return serialize(this.#tokenCookie, value, options)
  }

  /** Returns the page that signs the browser out at the provider, or the sign-in page if that is impossible. */
  async signOutPage({ headers }: RequestingBrowser, address: string): Promise<string> {
    const idToken = parse(headers.cookie ?? '')[this.#tokenCookie]
    const home = redirectUri(this.#live.config.routing.public_url ?? address)
    const page = await this.#provider.signOutPage(idToken, home).catch((error: unknown) => {
      this.#log.warn({ reason: reasonOf(error) }, 'cannot sign out at the identity provider')
      return undefined
    })
    return page ?? `/sign-in?state=${SIGNED_OUT}`
  }
}

/** Returns the details of a failure for the log. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  return error.cause instanceof Error ? error.cause.message : error.message
}

function cure(sources: readonly AccountSourceName[], user: string): string {
  if (sources.includes('system')) return `to create the account ${user} on every server`
  if (sources.includes('files')) return `to add ${user} to the file of accounts`
  return 'to let your identity provider send the claim uidNumber'
}
