import type { AuditEvent } from './audit-event.ts'

const HOUR_MS = 3_600_000
const SUMMARY_MS = 60_000
/** How many refused sign-ins a node records in an hour: of all users, and of one. */
export const REFUSALS_AN_HOUR = { all: 600, ofUser: 60 } as const
/** Maximum number of users that a summary names. */
const NAMED_MOST = 10

/**
 * Limits the entries for refused sign-ins, which any client can cause. Each user has a share, and
 * unknown names have one together, so that a flood of those does not hide an attack on an account.
 */
export class RefusalLimit {
  #hour = { since: -Infinity, all: 0, ofUser: new Map<string | null, number>() }
  #omitted: { readonly since: number; count: number; readonly users: Set<string> } | undefined

  /** Counts a refusal at `now`, in ms. True if it gets its own entry. */
  admits(user: string | null, now: number): boolean {
    if (Math.abs(now - this.#hour.since) >= HOUR_MS) {
      this.#hour = { since: now, all: 0, ofUser: new Map() }
    }
    const ofUser = this.#hour.ofUser.get(user) ?? 0
    if (this.#hour.all < REFUSALS_AN_HOUR.all && ofUser < REFUSALS_AN_HOUR.ofUser) {
      this.#hour.all += 1
      this.#hour.ofUser.set(user, ofUser + 1)
      return true
    }
    this.#omitted ??= { since: now, count: 0, users: new Set() }
    this.#omitted.count += 1
    if (user !== null && this.#omitted.users.size < NAMED_MOST) this.#omitted.users.add(user)
    return false
  }

  /** Returns the event that counts the omitted refusals, a minute after the first of them. */
  summary(now: number): AuditEvent | undefined {
    if (this.#omitted === undefined) return undefined
    const { since, count, users } = this.#omitted
    if (Math.abs(now - since) < SUMMARY_MS) return undefined
    this.#omitted = undefined
    return { action: 'sign-in.refusals-omitted', details: { count, users: [...users] } }
  }
}
