import type { AuditAction, AuditEvent } from './audit-event.ts'
import { HOUR_MS } from './repeats.ts'

const SUMMARY_MS = 60_000
/** How many refusals of one kind a node records in an hour: of all users, and of one. */
export const REFUSALS_AN_HOUR = { all: 600, ofUser: 60 } as const
/** How many permitted actions of one kind a node records in an hour. */
export const USES_AN_HOUR = { all: 20_000, ofUser: 600 } as const
/** Maximum number of users that a summary names. */
const MAX_NAMED = 10

interface Quota {
  readonly all: number
  readonly ofUser: number
}

/** The actions that clients can cause at any rate. */
const QUOTAS: Partial<Record<AuditAction, Quota>> = {
  'sign-in.refused': REFUSALS_AN_HOUR,
  'token.refused': REFUSALS_AN_HOUR,
  'session.refused': REFUSALS_AN_HOUR,
  'app.refused': REFUSALS_AN_HOUR,
  'credential.refused': REFUSALS_AN_HOUR,
  'session.opened': USES_AN_HOUR,
  'app.opened': USES_AN_HOUR,
  'user.webhook-secret-replaced': USES_AN_HOUR,
  'schedule.created': USES_AN_HOUR,
  'schedule.changed': USES_AN_HOUR,
  'schedule.removed': USES_AN_HOUR,
  'file.copied': USES_AN_HOUR,
  'file.moved': USES_AN_HOUR,
  'file.deleted': USES_AN_HOUR,
}

/** Returns a new limit for each action that has one. */
export function entryLimits(): ReadonlyMap<string, EntryLimit> {
  return new Map(
    Object.entries(QUOTAS).map(([action, quota]) => [action, new EntryLimit(action, quota)]),
  )
}

/**
 * Limits the entries of one action. Each user has a share, and unknown clients have one together,
 * so that their flood does not hide an attack on an account.
 */
class EntryLimit {
  readonly #action: string
  readonly #quota: Quota
  #hour = { since: -Infinity, all: 0, ofUser: new Map<string | null, number>() }
  #omitted: { readonly since: number; count: number; readonly users: Set<string> } | undefined

  constructor(action: string, quota: Quota) {
    this.#action = action
    this.#quota = quota
  }

  /** Counts an event at `now`, in ms. True if it gets its own entry. */
  admits(user: string | null, now: number): boolean {
    if (Math.abs(now - this.#hour.since) >= HOUR_MS) {
      this.#hour = { since: now, all: 0, ofUser: new Map() }
    }
    const ofUser = this.#hour.ofUser.get(user) ?? 0
    if (this.#hour.all < this.#quota.all && ofUser < this.#quota.ofUser) {
      this.#hour.all += 1
      this.#hour.ofUser.set(user, ofUser + 1)
      return true
    }
    this.#omitted ??= { since: now, count: 0, users: new Set() }
    this.#omitted.count += 1
    if (user !== null && this.#omitted.users.size < MAX_NAMED) this.#omitted.users.add(user)
    return false
  }

  /** Returns the event that counts the omitted ones, a minute after the first of them. */
  summary(now: number): AuditEvent | undefined {
    if (this.#omitted === undefined) return undefined
    const { since, count, users } = this.#omitted
    if (Math.abs(now - since) < SUMMARY_MS) return undefined
    this.#omitted = undefined
    const details = { count, users: [...users] }
    return this.#action === 'sign-in.refused'
      ? { action: 'sign-in.refusals-omitted', details }
      : { action: 'audit.omitted', details: { ...details, of: this.#action } }
  }
}
