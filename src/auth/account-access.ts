import type { GroupWatch } from '../audit/lost-groups.ts'
import type { LiveConfig } from '../config/live-config.ts'
import { requiredGroups } from '../config/tables/auth-table.ts'
import { groupsOfRoles } from '../config/tables/roles-table.ts'
import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import { findAccount, groupsOf } from '../system/accounts/accounts.ts'
import type { DisabledAccounts } from './disabled-accounts.ts'
import { LookupOutage } from './lookup-outage.ts'

/** How long a result is used without another lookup. */
const FRESH_MS = 20_000
/** How long a result is used while a new lookup is running. After that, callers wait for the lookup. */
const STALE_MS = 60_000
/** How long an existing account must be missing, because a restarting name service briefly knows no accounts. */
const MISSING_MS = 10_000
/** How long to wait after a slow lookup has failed, so that hanging lookups do not pile up. */
const SILENCE_MS = 10_000
/** The minimum time between lookups of an account that has disappeared. */
const AGAIN_MS = 3000
/** How long callers wait for a slow name service if there is an earlier result. */
const PATIENCE_MS = 2000
const REMEMBERED = 10_000

/** The roles of users. Administrators manage the nodes, and can see and stop all sessions. */
export const ROLES = ['user', 'administrator'] as const

export type Role = (typeof ROLES)[number]

/** An account in the name service. */
export interface FoundAccount {
  readonly uid: number
  /** The names of the account's groups; empty if no rule needs them. */
  readonly groups: readonly string[]
  /** True if the account has expired, or its directory refuses it. */
  readonly isDisabled?: true
}

/** The rules that decide which users have access, and their roles. */
export interface RoleRules {
  /** The single user of the method link, whose account needs no check; undefined for other methods. */
  readonly onlyUser: string | undefined
  /** Users need one of these groups. Empty if every account may sign in. */
  readonly requiredGroups: readonly string[]
  readonly adminGroup: string | undefined
  /** Accounts with a smaller uid are system accounts. */
  readonly minimumUid: number
}

/** Whether a user has access, and with which role. */
export type AccountAdmission =
  | { readonly admitted: true; readonly role: Role }
  /** With `mayRead`, the user can sign in, but only to open publications. */
  | { readonly admitted: false; readonly why: string; readonly mayRead?: true }

/** Applies the rules to an account; undefined means that the account does not exist. */
export function evaluateAccount(
  found: FoundAccount | undefined,
  rules: RoleRules,
): AccountAdmission {
  if (found === undefined) return refused('This account does not exist on this system.')
  if (found.uid < rules.minimumUid) {
    return refused('System accounts may not sign in here.')
  }
  if (found.isDisabled) return refused('This account is disabled on this system.')
  const { adminGroup } = rules
  const why = groupRefusal(found.groups, rules.requiredGroups)
  if (why !== undefined) return refused(why)
  const isAdministrator = adminGroup !== undefined && found.groups.includes(adminGroup)
  return { admitted: true, role: isAdministrator ? 'administrator' : 'user' }
}

/** Returns why a user with these groups may not sign in, or undefined if the user has a required group or needs none. */
export function groupRefusal(
  groups: readonly string[],
  required: readonly string[],
): string | undefined {
  if (required.length === 0 || required.some((group) => groups.includes(group))) return undefined
  const names = new Intl.ListFormat('en', { type: 'disjunction' }).format(required)
  return `Only members of the group ${names} may sign in here.`
}

function refused(why: string): AccountAdmission {
  return { admitted: false, why }
}

interface Known {
  found: FoundAccount | undefined
  /** When this result was valid, in ms. */
  readAt: number
  missingSince: number | undefined
  /** When the last lookup started, in ms. */
  triedAt: number
  /** True if the result counts only until a new lookup succeeds. */
  isOutdated?: true
}

/**
 * Caches the access and role of each user, and refreshes them while the user is active. If the name service does not
 * answer, the last result stays valid for a limited time.
 */
export class AccountCache {
  readonly #deps
  readonly #outage: LookupOutage
  readonly #now: () => number
  readonly #cache = new Map<string, Known>()
  readonly #reading = new Map<string, Promise<Known>>()
  #silentUntil = -Infinity

  constructor(deps: {
    /** Looks up an account in the name service. Throws if it does not answer. */
    readonly lookUp: (user: string) => Promise<FoundAccount | undefined>
    readonly rules: () => RoleRules
    /** Returns for how many ms a result stays valid during an outage. */
    readonly grace: () => number
    readonly log: Pick<Log, 'warn' | 'info'>
    /** Returns the time in ms since 1970. */
    readonly now?: () => number
  }) {
    this.#deps = deps
    this.#now = deps.now ?? Date.now
    this.#outage = new LookupOutage({ ...deps, now: this.#now })
  }

  /**
   * Returns the user's access and role, at most a minute old. Throws NAME_SERVICE_UNAVAILABLE if the name service does
   * not answer and there is no valid earlier result.
   */
  async of(user: string): Promise<AccountAdmission> {
    return this.#admission(user, STALE_MS)
  }

  /** Like `of`, but at most 20 s old. */
  async check(user: string): Promise<AccountAdmission> {
    return this.#admission(user, FRESH_MS)
  }

  /** Like `of`, after a new lookup. If the name service does not answer, the last result counts. */
  async lookUpNow(user: string): Promise<AccountAdmission> {
    if (this.#deps.rules().onlyUser === undefined && this.#now() >= this.#silentUntil) {
      // A running lookup may have read the groups before the change that the caller knows of.
      const read = () => this.#read(user)
      const reading = this.#reading.get(user)?.then(read) ?? read()
      const known = this.#cache.get(user)
      await (known === undefined ? reading : Promise.race([reading, laterThan(PATIENCE_MS, known)]))
    }
    return this.check(user)
  }

  /** Returns the user's account, whether or not it has access. Undefined with the method link. Throws like `of`. */
  async account(user: string): Promise<FoundAccount | undefined> {
    if (this.#deps.rules().onlyUser !== undefined) return undefined
    return (await this.#account(user, STALE_MS)).found
  }

  /** Returns the account on which the user's last standing is based; undefined if there is none. */
  cachedAccount(user: string): FoundAccount | undefined {
    return this.#cache.get(user)?.found
  }

  /** Looks up all accounts again at their next use, because the rules have changed. Keeps the results for an outage. */
  outdate(): void {
    for (const [user, known] of this.#cache) {
      this.#cache.set(user, { ...known, triedAt: -Infinity, isOutdated: true })
    }
    this.#reading.clear()
  }

  async #admission(user: string, enough: number): Promise<AccountAdmission> {
    const rules = this.#deps.rules()
    if (rules.onlyUser !== undefined) {
      return { admitted: true, role: user === rules.onlyUser ? 'administrator' : 'user' }
    }
    return evaluateAccount((await this.#account(user, enough)).found, rules)
  }

  async #account(user: string, enough: number): Promise<Known> {
    const known = this.#valid(user)
    const now = this.#now()
    if (known !== undefined) {
      const age = known.isOutdated ? Infinity : now - known.readAt
      const isDue = age >= FRESH_MS && now - known.triedAt >= AGAIN_MS
      if (!isDue || now < this.#silentUntil) return known
      const reading = this.#read(user)
      if (age < enough) return known
      return Promise.race([reading, laterThan(PATIENCE_MS, known)])
    }
    if (now < this.#silentUntil && !this.#reading.has(user)) throw silent()
    return this.#read(user)
  }

  /** Returns the last result, unless it is older than an outage may last. */
  #valid(user: string): Known | undefined {
    const known = this.#cache.get(user)
    if (known === undefined || this.#now() - known.readAt <= Math.max(this.#deps.grace(), FRESH_MS))
      return known
    this.#cache.delete(user)
    return undefined
  }

  #read(user: string): Promise<Known> {
    const running = this.#reading.get(user)
    if (running !== undefined) return running
    const reading = this.#readNow(user).finally(() => {
      if (this.#reading.get(user) === reading) this.#reading.delete(user)
    })
    this.#reading.set(user, reading)
    // Callers that do not wait for this lookup see the error at the next one.
    reading.catch(() => undefined)
    return reading
  }

  async #readNow(user: string): Promise<Known> {
    let found: FoundAccount | undefined
    const known = this.#valid(user)
    const now = this.#now()
    if (known !== undefined) known.triedAt = now
    try {
      found = await this.#deps.lookUp(user)
    } catch (error) {
      if (this.#now() - now >= PATIENCE_MS) this.#silentUntil = this.#now() + SILENCE_MS
      this.#outage.failed(user, error)
      if (known === undefined) throw silent(error)
      return known
    }
    this.#outage.worked(user)
    if (found === undefined && known?.found !== undefined) {
      known.missingSince ??= now
      if (now - known.missingSince < MISSING_MS) return known
    }
    return this.#remember(user, { found, readAt: now, missingSince: undefined, triedAt: now })
  }

  #remember(user: string, known: Known): Known {
    if (this.#cache.size >= REMEMBERED) this.#cache.clear()
    this.#cache.set(user, known)
    return known
  }
}

/** Returns a cache that looks up accounts in the name service and applies the configured rules. */
export function accountCache(
  live: Pick<LiveConfig, 'config' | 'onChange'>,
  log: Log,
  watch?: GroupWatch,
  disabled?: Pick<DisabledAccounts, 'has'>,
): AccountCache {
  const accounts = new AccountCache({
    async lookUp(user) {
      const account = await findAccount(user)
      if (account === undefined) return undefined
      const { auth, roles } = live.config
      const { holding, covered } = groupsOfRoles(roles)
      const named = [requiredGroups(auth.required_group), auth.admin_group ?? [], holding].flat()
      const found = {
        uid: account.uid,
        groups: named.length > 0 ? await groupsOf(user, [...named, ...covered]) : [],
      }
      watch?.({ user, ...found }, named)
      return (await disabled?.has(user)) ? { ...found, isDisabled: true } : found
    },
    grace: () => live.config.auth.outage_grace_seconds * 1000,
    log,
    rules: () => {
      const { auth, launcher } = live.config
      return {
        onlyUser: auth.method === 'link' ? (launcher.user ?? '') : undefined,
        requiredGroups: requiredGroups(auth.required_group),
        adminGroup: auth.admin_group,
        minimumUid: launcher.minimum_uid,
      }
    },
  })
  live.onChange(() => accounts.outdate())
  return accounts
}

function silent(cause?: unknown): AtelierError {
  return new AtelierError('NAME_SERVICE_UNAVAILABLE', undefined, { cause })
}

async function laterThan<T>(ms: number, answer: T): Promise<T> {
  return new Promise((resolve) => setTimeout(resolve, ms, answer).unref())
}
