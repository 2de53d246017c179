import { customAlphabet } from 'nanoid'
import type { Origin } from '../audit/audit-event.ts'
import { AtelierError } from '../errors.ts'
import { formatTime } from '../system/formats/format-time.ts'
import type { ApiToken, ApiTokenStore, IsRevoked, Scope } from './api-token.ts'
import { bearerTokenHash, newBearerToken, readBearer } from './bearer.ts'
import { TokenConnections } from './token-connections.ts'

const DAY_MS = 86_400_000
/** The maximum number of tokens per user, which keeps the list readable. */
const MAX_TOKENS = 100
const newId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12)
const FRESH_MS = 30_000
/** How long a cached token stays valid if the database does not answer. Users cannot revoke it there either. */
const OUTAGE_MS = 15 * 60_000
const OUTAGE_RETRY_MS = 2000
const TOUCH_MS = 60_000
const REMEMBERED = 10_000

/** A token from the database. */
interface KnownToken {
  readonly token: ApiToken
  /** When the token was read, in ms. */
  readonly readAt: number
  /** Until when the token is valid without reading it again, in ms. */
  freshUntil: number
  /** When a use of the token was last recorded, in ms. */
  touchedAt: number
}

/** Manages API tokens and verifies those in requests. */
export class ApiTokens {
  readonly #store: ApiTokenStore
  readonly #now: () => number
  readonly #isRevoked: IsRevoked
  /** Recently used tokens by their hashes, without the tokens themselves. */
  readonly #cache = new Map<string, KnownToken>()
  readonly #reading = new Map<string, Promise<KnownToken>>()
  readonly #connections = new TokenConnections()
  #revocations = 0

  /** `now` returns the time in ms. */
  constructor(deps: {
    readonly store: ApiTokenStore
    readonly isRevoked?: IsRevoked
    readonly now?: () => number
  }) {
    this.#isRevoked = deps.isRevoked ?? (() => false)
    this.#store = deps.store
    this.#now = deps.now ?? Date.now
  }

  /** Returns the user's tokens, oldest first. */
  listTokens(user: string): Promise<readonly ApiToken[]> {
    return this.#store.list(user)
  }

  /**
   * Creates a token, which is returned once and never stored. Throws FORBIDDEN_SCOPE if `by` does not have a scope
   * itself or if the new token would outlive it, and TOO_MANY_TOKENS.
   */
  async createToken(
    by: {
      readonly user: string
      readonly scopes: readonly Scope[]
      /** When the creating token expires. */
      readonly expiresAt: Date | null
    },
    wanted: {
      readonly name: string
      readonly scopes: readonly Scope[]
      readonly expiresInDays: number | null
      readonly origin?: Origin | undefined
    },
  ): Promise<{ readonly apiToken: ApiToken; readonly token: string }> {
    const lacking = wanted.scopes.filter((scope) => !by.scopes.includes(scope))
    if (lacking.length > 0) {
      const message = `You cannot grant the scope ${lacking.join(', ')}, because your own token does not have it.`
      throw new AtelierError('FORBIDDEN_SCOPE', message)
    }
    const lasts = wanted.expiresInDays === null ? Infinity : wanted.expiresInDays * DAY_MS
    if (by.expiresAt !== null && this.#now() + lasts > by.expiresAt.getTime()) {
      const message = `Your own token expires at ${formatTime(by.expiresAt)}, and cannot create a token that expires later.`
      throw new AtelierError('FORBIDDEN_SCOPE', message)
    }
    if ((await this.#store.list(by.user)).length >= MAX_TOKENS)
      throw new AtelierError('TOO_MANY_TOKENS')
    const token = newBearerToken()
    const apiToken = await this.#store.insert({
      id: newId(),
      user: by.user,
      ...wanted,
      scopes: [...new Set(wanted.scopes)],
      hash: bearerTokenHash(token),
    })
    return { apiToken, token }
  }

  /** Revokes a token at once on this node, and on the other nodes as soon as they are notified. Throws TOKEN_NOT_FOUND. */
  async revokeToken(user: string, id: string, origin?: Origin): Promise<void> {
    const removed = await this.#store.remove(user, id, origin)
    if (!removed) throw new AtelierError('TOKEN_NOT_FOUND')
    this.changed(id)
  }

  /**
   * Returns the token in an Authorization header. Cached tokens are valid for 30 s, or up to 15 minutes if the database
   * does not answer. Throws TOKEN_INVALID, or DATABASE_UNAVAILABLE for a token that is not cached.
   */
  async verify(authorization: string): Promise<ApiToken> {
    const text = readBearer(authorization)
    if (text === undefined) {
      const message =
        'The Authorization header does not contain an API token. Use this form: Authorization: Bearer atl_…'
      throw new AtelierError('TOKEN_INVALID', message)
    }
    const hash = bearerTokenHash(text)
    const key = keyOf(hash)
    const remembered = this.#cache.get(key)
    const known =
      remembered !== undefined && remembered.freshUntil > this.#now()
        ? remembered
        : await this.#read(key, hash)
    const { user, createdAt } = known.token
    if (this.#hasExpired(known.token) || this.#isRevoked(user, createdAt))
      throw new AtelierError('TOKEN_INVALID')
    this.#noteUse(known)
    return known.token
  }

  /** Returns whether the cache has this token, and no revocation of it is known. */
  isRemembered(authorization: string): boolean {
    const text = readBearer(authorization)
    return text !== undefined && this.#cache.get(keyOf(bearerTokenHash(text))) !== undefined
  }

  /** Calls `end` once when the token is revoked or expires. Returns a function that cancels this. */
  follow({ id, expiresAt }: ApiToken, end: () => void): () => void {
    const left = expiresAt === null ? Infinity : expiresAt.getTime() - this.#now()
    return this.#connections.add(id, left, end)
  }

  /** Removes a token from the cache because it was revoked, possibly on another node. */
  changed(id: string): void {
    this.#startAnew()
    for (const [key, { token }] of this.#cache) if (token.id === id) this.#cache.delete(key)
    this.#connections.end(id)
  }

  /**
   * Handles possibly missed revocations: reads every token again and ends all open connections, whose clients can
   * reconnect.
   */
  resync(): void {
    this.refresh()
    this.#connections.endAll()
  }

  /** Reads every token again at its next use. */
  refresh(): void {
    this.#startAnew()
    for (const known of this.#cache.values()) known.freshUntil = -Infinity
  }

  /** Discards running reads, because their results may be older than a revocation. */
  #startAnew(): void {
    this.#revocations += 1
    this.#reading.clear()
  }

  #read(key: string, hash: Buffer): Promise<KnownToken> {
    const running = this.#reading.get(key)
    if (running !== undefined) return running
    const reading = this.#readNow(key, hash).finally(() => {
      if (this.#reading.get(key) === reading) this.#reading.delete(key)
    })
    this.#reading.set(key, reading)
    return reading
  }

  async #readNow(key: string, hash: Buffer): Promise<KnownToken> {
    const before = this.#revocations
    const now = this.#now()
    let token: ApiToken | undefined
    try {
      token = await this.#store.find(hash)
    } catch (error) {
      return this.#duringOutage(key, error)
    }
    if (token === undefined) {
      this.#cache.delete(key)
      throw new AtelierError('TOKEN_INVALID')
    }
    const known: KnownToken = {
      token,
      readAt: now,
      freshUntil: now + FRESH_MS,
      touchedAt: token.lastUsedAt?.getTime() ?? -Infinity,
    }
    if (before === this.#revocations) {
      if (this.#cache.size >= REMEMBERED) this.#cache.clear()
      this.#cache.set(key, known)
    }
    return known
  }

  #duringOutage(key: string, error: unknown): KnownToken {
    const known = this.#cache.get(key)
    const isOutage = error instanceof AtelierError && error.code === 'DATABASE_UNAVAILABLE'
    if (!isOutage || known === undefined || this.#now() - known.readAt > OUTAGE_MS) throw error
    known.freshUntil = this.#now() + OUTAGE_RETRY_MS
    return known
  }

  #hasExpired({ expiresAt }: ApiToken): boolean {
    return expiresAt !== null && expiresAt.getTime() <= this.#now()
  }

  #noteUse(known: KnownToken): void {
    const now = this.#now()
    if (now - known.touchedAt < TOUCH_MS) return
    known.touchedAt = now
    // A failed update is harmless, because the next one follows a minute later.
    this.#store.touch(known.token.id).catch(() => undefined)
  }
}

function keyOf(hash: Buffer): string {
  return hash.toString('base64')
}
