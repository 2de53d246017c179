import type { Audit } from '../../audit/audit-event.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import type { SealedText } from '../sealed-text.ts'
import type { SignIns } from '../sign-ins.ts'
import { whyUnconfirmed } from '../users/confirmations.ts'
import type { KnownUsers } from '../users/known-users.ts'
import type { DueRenewal, ProviderStore, TokenEnd } from '../users/provider-store.ts'
import { isCalled } from '../users/user.ts'
import { describeFailure } from './failures.ts'
import type { Identity } from './identity.ts'
import type { OpenIdProvider, ProviderResponse } from './provider.ts'
import { classifyRefusal } from './refusals.ts'
import type { ProviderUsers } from './users.ts'

/** How many users one node renews at the same time. */
const AT_ONCE = 10

interface RenewClaimsDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly provider: Pick<OpenIdProvider, 'renew'>
  /** Reads the user from an answer. Throws ACCOUNT_REFUSED, or another error if the answer is incomplete. */
  readonly identityIn: (response: ProviderResponse) => Promise<Identity>
  readonly store: Pick<ProviderStore, 'due' | 'renewed' | 'unused' | 'ended'>
  readonly users: Pick<KnownUsers, 'all'>
  readonly claims: Pick<ProviderUsers, 'save'>
  readonly sealed: SealedText
  readonly signIns: Pick<SignIns, 'signOutEverywhere'>
  readonly audit: Audit
  readonly log: Log
}

/**
 * Asks the identity provider again about each user, with the user's refresh token. Refused users lose access. All
 * nodes do it, and one of them handles each renewal.
 */
export class RenewClaims implements Task {
  readonly name = 'renew-claims'
  readonly period = 5000
  readonly #deps: RenewClaimsDeps
  /** Results that wait for the database. Many providers accept a refresh token only once, so the next one must not be lost. */
  readonly #unwritten = new Set<() => Promise<void>>()
  #issuer: string | undefined

  constructor(deps: RenewClaimsDeps) {
    this.#deps = deps
  }

  async run(signal: AbortSignal): Promise<void> {
    const { live, store } = this.#deps
    for (;;) {
      for (const write of this.#unwritten) {
        await write()
        this.#unwritten.delete(write)
      }
      if (signal.aborted) return
      const issuer = live.config.auth.openid_issuer ?? ''
      if (issuer !== this.#issuer) this.#warnOfOtherIssuers()
      this.#issuer = issuer
      const due = await store.due(issuer, live.config.auth.openid_renew_seconds, AT_ONCE)
      if (due.length === 0) return
      await Promise.all(due.map((each) => this.#renew(each)))
    }
  }

  /** The tokens of another issuer are not renewed, because they must not reach this provider. */
  #warnOfOtherIssuers(): void {
    const { live, users, log } = this.#deps
    const { length } = users
      .all()
      .filter((user) => user.renewal !== null)
      .filter((user) => whyUnconfirmed(user, live.config.auth, Date.now()) === 'issuer')
    if (length === 0) return
    log.warn(
      { users: length },
      'the issuer has changed, so renewals stop until users sign in again',
    )
  }

  async #renew(due: DueRenewal): Promise<void> {
    const { provider, store, sealed, log } = this.#deps
    const token = await sealed.open(due.sealed)
    if (token === undefined) return this.#lapse(due, 'doubted', 'the cluster key has changed')
    const answer = await provider.renew(token, due.subject)
    if ('claims' in answer) return this.#applyResponse(due, answer, token)
    if ('refusal' in answer) {
      const why = classifyRefusal(answer.refusal, due)
      if (why === 'denied') return this.#deny(due, answer.refusal)
      return this.#lapse(due, why, answer.refusal)
    }
    const reason = describeFailure(answer.failure)
    log.warn({ user: due.name, reason }, 'cannot renew the claims of a user')
    if (!answer.mayBeUsed) this.#unwritten.add(() => store.unused(due))
  }

  async #applyResponse(
    due: DueRenewal,
    response: ProviderResponse,
    earlier: string,
  ): Promise<void> {
    const { identityIn, store, claims, sealed, log } = this.#deps
    const { token = earlier, endsIn = null } = response.refresh ?? {}
    const next = { sealed: await sealed.seal(token), endsIn }
    let identity: Identity | undefined
    try {
      identity = await identityIn(response)
    } catch (error) {
      const isRefusal = error instanceof AtelierError && error.code === 'ACCOUNT_REFUSED'
      if (isRefusal) return this.#deny(due, error.message)
      log.warn(
        { user: due.name, reason: describeFailure(error) },
        'cannot renew the claims of a user',
      )
    }
    if (identity !== undefined && !isCalled(due, identity.user)) {
      return this.#deny(due, `The user's name is now ${identity.user}.`)
    }
    this.#unwritten.add(async () => {
      const user = await store.renewed(due, next, identity !== undefined)
      if (user !== undefined && identity !== undefined)
        await claims.save({ ...identity, user: due.name })
    })
  }

  /** Drops a token whose end does not prove that the user has left. */
  #lapse(due: DueRenewal, why: Exclude<TokenEnd, 'denied'>, reason: string): void {
    const { store, log } = this.#deps
    this.#unwritten.add(async () => {
      if ((await store.ended(due, why)) === undefined) return
      const fields = { user: due.name, reason }
      if (why === 'expired') log.warn(fields, 'the refresh token of a user has expired')
      else log.warn(fields, 'a user may have left the identity provider, and must sign in again')
    })
  }

  #deny(due: DueRenewal, reason: string): void {
    const { store, signIns, audit } = this.#deps
    this.#unwritten.add(async () => {
      if ((await store.ended(due, 'denied')) === undefined) return
      audit.record({ action: 'user.access-ended', user: due.name, details: { reason } })
      // Otherwise old cookies would work again after the user's next sign-in.
      await signIns.signOutEverywhere(due.name)
    })
  }
}
