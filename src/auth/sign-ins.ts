import type { IncomingMessage } from 'node:http'
import { nanoid } from 'nanoid'
import { AtelierError } from '../errors.ts'
import type { Task } from '../system/task.ts'
import { canonicalName, refreshAccounts } from '../system/accounts/accounts.ts'
import { isSameIgnoringCase } from '../system/accounts/name-service.ts'
import type { AccountAdmission, AccountCache, Role } from './account-access.ts'
import {
  endOf,
  isRenewalDue,
  type Lifetimes,
  type SignIn,
  type SignInCookie,
} from './credentials.ts'
import type { ProxiedUser } from './clients.ts'
import type { SignOuts } from './sign-outs.ts'
import { linuxName } from '../system/accounts/linux-name.ts'

const REMEMBERED = 50_000
/** How many users are checked at the same time, so that their lookups can share a program. */
const CHECKED_AT_ONCE = 50
/** For how long another node may know more than this one about a user who has signed in there. */
const NEW_MS = 60_000

export interface Visitor {
  readonly user: string
  readonly role: Role
  readonly signIn: SignIn
}

/** A visitor, or a user who may only open publications. Only what is meant for readers asks for one. */
export interface Reader extends Omit<Visitor, 'role'> {
  readonly role: Role | 'reader'
}

/** The access on which an open connection depends. `signIn` is undefined for a connection with an API token. */
interface ConnectionAccess extends Omit<Reader, 'signIn'> {
  readonly signIn: SignIn | undefined
}

interface SignInsDeps {
  readonly cookie: SignInCookie
  readonly signOuts: SignOuts
  readonly accounts: Pick<AccountCache, 'of' | 'check'>
  readonly lifetimes: () => Lifetimes
  /** Returns the user that a trusted proxy names in this request. */
  readonly proxiedUser: (request: IncomingMessage) => ProxiedUser
  /**
   * Returns whether the cookie must have the name that requires TLS, because pages on other hosts of the domain could set
   * the plain one. By default, it need not.
   */
  readonly onlySecure?: (request: IncomingMessage) => boolean
  /** Returns a name as its account spells it. By default, the sources of accounts decide. */
  readonly canonicalName?: (name: string) => Promise<string>
  /** Reads all about a user again, without caches. */
  readonly readAgain?: (user: string) => Promise<void>
  /** Returns the time in ms since 1970. */
  readonly now?: () => number
}

/** Manages the sign-ins of browsers: starts, verifies and ends them, with the connections that depend on them. */
export class SignIns {
  readonly #deps: SignInsDeps
  readonly #now: () => number
  /** The last user activity of each sign-in, as seen by this node or recorded in a cookie, in ms since 1970. */
  readonly #usedAt = new Map<string, number>()
  /** The accounts of names that the proxy spells in another way. */
  readonly #spellings = new Map<string, string>()
  /** The new sign-ins for which this node has read the user again. */
  readonly #readAgain = new Map<string, Promise<void>>()
  /** The open connections of each user on this node, by the function that ends them. */
  readonly #connections = new Map<string, Map<() => void, ConnectionAccess>>()

  constructor(deps: SignInsDeps) {
    this.#deps = deps
    this.#now = deps.now ?? Date.now
  }

  /**
   * Returns the Set-Cookie header that signs a browser in as the account `user`. Throws ACCOUNT_REFUSED if the account
   * has no access.
   */
  async begin(user: string, secure: boolean, id: string = nanoid()): Promise<string> {
    const { cookie, signOuts, accounts, lifetimes } = this.#deps
    const standing = await accounts.check(user)
    if (!standing.admitted && !standing.mayRead)
      throw new AtelierError('ACCOUNT_REFUSED', standing.why)
    const at = signOuts.beginOf(user)
    const end = at + lifetimes().absolute
    return cookie.seal({ id, user, at, renewedAt: at, end }, secure)
  }

  /**
   * Returns the user who is signed in with the cookie of this request. Undefined if there is no cookie, if the sign-in
   * has expired or ended, if the user has lost access, or if the proxy names another user.
   */
  async visitor(request: IncomingMessage): Promise<Visitor | undefined> {
    return withAccount(await this.reader(request))
  }

  /** Like `visitor`, also for users who may only open publications. */
  async reader(request: IncomingMessage): Promise<Reader | undefined> {
    const signIn = await this.findSignIn(request)
    return signIn && this.#admitted(signIn)
  }

  /** Like `visitor`, for a sign-in that the request proves in another way than by our own cookie. */
  async visitorWith(signIn: SignIn, request: IncomingMessage): Promise<Visitor | undefined> {
    return withAccount(await this.readerWith(signIn, request))
  }

  /** Like `visitorWith`, also for users who may only open publications. */
  async readerWith(signIn: SignIn, request: IncomingMessage): Promise<Reader | undefined> {
    return (await this.#isValid(signIn, request)) ? this.#admitted(signIn) : undefined
  }

  /** Returns the valid sign-in from the request's cookie, without checking the user's access. */
  async findSignIn(request: IncomingMessage): Promise<SignIn | undefined> {
    const { cookie, onlySecure } = this.#deps
    const signIn = await cookie.open(request.headers, onlySecure?.(request))
    return signIn !== undefined && (await this.#isValid(signIn, request)) ? signIn : undefined
  }

  /** Returns the role of a user; undefined if the user has no access. */
  async roleOf(user: string): Promise<Role | undefined> {
    const standing = await this.#deps.accounts.of(user)
    return standing.admitted ? standing.role : undefined
  }

  async #admitted(signIn: SignIn): Promise<Reader | undefined> {
    const known = readerRole(await this.#deps.accounts.of(signIn.user))
    const role =
      known !== undefined && known !== 'reader' ? known : ((await this.#roleIfNew(signIn)) ?? known)
    // The user may have been signed out during the lookup.
    return role && !this.#hasEnded(signIn) ? { user: signIn.user, role, signIn } : undefined
  }

  /** The first request after a sign-in at another node can arrive before the hint that the user has new groups. */
  async #roleIfNew({ id, user, at }: SignIn): Promise<Reader['role'] | undefined> {
    const { readAgain } = this.#deps
    if (readAgain === undefined || this.#now() - at > NEW_MS) return undefined
    if (this.#readAgain.size >= REMEMBERED) this.#readAgain.clear()
    const reading = this.#readAgain.get(id) ?? readAgain(user).catch(() => undefined)
    this.#readAgain.set(id, reading)
    await reading
    return readerRole(await this.#deps.accounts.of(user))
  }

  async #isValid(signIn: SignIn, request: IncomingMessage): Promise<boolean> {
    if (signIn.end <= this.#now() || this.#hasEnded(signIn)) return false
    // Another node may have renewed the cookie. That activity also extends connections here with the old cookie.
    this.#noteUse(signIn.id, signIn.renewedAt)
    const proxied = this.#deps.proxiedUser(request)
    if (proxied.kind !== 'user') return proxied.kind !== 'contradiction'
    return proxied.user === signIn.user || this.#isSpellingOf(proxied.user, signIn.user)
  }

  async #isSpellingOf(name: string, user: string): Promise<boolean> {
    if (this.#spellings.get(name) === user) return true
    const { canonicalName: resolve = canonicalName } = this.#deps
    const mayMatch = isSameIgnoringCase(name, user) || linuxName(name) === user
    if (!mayMatch || (await resolve(name)) !== user) return false
    if (this.#spellings.size >= REMEMBERED) this.#spellings.clear()
    this.#spellings.set(name, user)
    return true
  }

  used({ id }: SignIn): void {
    this.#noteUse(id, this.#now())
  }

  /** Returns the Set-Cookie header that extends an active sign-in, or undefined if the current cookie is recent enough. */
  async renewal(signIn: SignIn, secure: boolean): Promise<string | undefined> {
    const renewed = this.renewed(signIn)
    return renewed && this.#deps.cookie.seal(renewed, secure)
  }

  /** Returns an active sign-in with its last use, or undefined if the time in its cookie is recent enough. */
  renewed(signIn: SignIn): SignIn | undefined {
    const usedAt = this.#usedAt.get(signIn.id)
    if (!isRenewalDue(signIn, this.#deps.lifetimes(), usedAt) || usedAt === undefined) return
    return { ...signIn, renewedAt: usedAt }
  }

  /**
   * Calls `end` once when the sign-in ends, or when its user loses access or gets another role. Returns a function that
   * cancels this.
   */
  follow(access: ConnectionAccess, end: () => void): () => void {
    const { user } = access
    const connections = this.#connections.get(user) ?? new Map<() => void, ConnectionAccess>()
    this.#connections.set(user, connections)
    // A new function for each call, because the caller may pass the same `end` twice.
    const once = (): void => {
      leave()
      end()
    }
    const leave = (): void => {
      connections.delete(once)
      if (connections.size === 0 && this.#connections.get(user) === connections) {
        this.#connections.delete(user)
      }
    }
    connections.set(once, access)
    return leave
  }

  /** Returns the Set-Cookie headers that delete the cookie. */
  clear(secure: boolean): readonly string[] {
    return this.#deps.cookie.clear(secure)
  }

  /** Ends this sign-in on every node. Throws DATABASE_UNAVAILABLE if the other nodes do not know it yet. */
  async signOut(signIn: Pick<SignIn, 'id' | 'user' | 'end'>): Promise<void> {
    await this.#deps.signOuts.signOut(signIn)
  }

  /** Ends all sign-ins of the user on every node. Throws like `signOut`. */
  async signOutEverywhere(user: string): Promise<void> {
    const { signOuts, lifetimes } = this.#deps
    await signOuts.signOutEverywhere(user, nanoid(), lifetimes().absolute)
  }

  /** Closes the user's connections whose sign-in the user has ended, possibly on another node. */
  closeSignedOut(user: string): void {
    const { signOuts } = this.#deps
    this.#close(user, ({ signIn }) => signIn !== undefined && signOuts.has(signIn))
  }

  /** Closes the user's connections that depend on a token. */
  closeByToken(user: string): void {
    this.#close(user, ({ signIn }) => signIn === undefined)
  }

  /** Closes the user's connections if the user has lost access or has a new role. */
  async closeRefused(user: string): Promise<void> {
    if (!this.#connections.has(user)) return
    try {
      const standing = await this.#deps.accounts.check(user)
      this.#close(user, ({ role }) => readerRole(standing) !== role)
    } catch (error) {
      // For a user with connections, this error means that the outage has outlasted auth.outage_grace_seconds.
      const isOver = error instanceof AtelierError && error.code === 'NAME_SERVICE_UNAVAILABLE'
      this.#close(user, () => isOver)
    }
  }

  /** Closes all connections whose sign-in has expired, or whose user has a new role or no access. */
  async closeExpired(signal: AbortSignal): Promise<void> {
    // Users may open new connections during the loop.
    const users = [...this.#connections.keys()]
    for (let first = 0; first < users.length; first += CHECKED_AT_ONCE) {
      signal.throwIfAborted()
      const checks = users.slice(first, first + CHECKED_AT_ONCE).map(async (user) => {
        await this.closeRefused(user)
        this.#close(user, ({ signIn }) => signIn !== undefined && this.#hasEnded(signIn))
      })
      await Promise.all(checks)
    }
    const oldest = this.#now() - this.#deps.lifetimes().idle
    for (const [id, at] of this.#usedAt) if (at < oldest) this.#usedAt.delete(id)
  }

  #close(user: string, hasEnded: (access: ConnectionAccess) => boolean): void {
    for (const [end, access] of this.#connections.get(user) ?? []) if (hasEnded(access)) end()
  }

  #noteUse(id: string, at: number): void {
    if (at <= (this.#usedAt.get(id) ?? -Infinity)) return
    // The cookies contain the forgotten times too, because activity renews them.
    if (this.#usedAt.size >= REMEMBERED) this.#usedAt.clear()
    this.#usedAt.set(id, at)
  }

  #hasEnded(signIn: SignIn): boolean {
    const { signOuts, lifetimes } = this.#deps
    if (signOuts.has(signIn)) return true
    return endOf(signIn, lifetimes(), this.#usedAt.get(signIn.id)) <= this.#now()
  }
}

function readerRole(standing: AccountAdmission): Reader['role'] | undefined {
  if (standing.admitted) return standing.role
  return standing.mayRead && 'reader'
}

function withAccount(reader: Reader | undefined): Visitor | undefined {
  return reader?.role === 'reader' ? undefined : (reader as Visitor | undefined)
}

/** Closes connections whose sign-in has expired or whose user has lost access. */
export class EndSignIns implements Task {
  readonly name = 'end-sign-ins'
  readonly period = 15_000
  readonly #signIns: Pick<SignIns, 'closeExpired'>

  constructor({ signIns }: { signIns: Pick<SignIns, 'closeExpired'> }) {
    this.#signIns = signIns
  }

  async run(signal: AbortSignal): Promise<void> {
    // Users keep their access during an outage of a source, because the node already knows their accounts.
    await refreshAccounts().catch(() => undefined)
    await this.#signIns.closeExpired(signal)
  }
}
