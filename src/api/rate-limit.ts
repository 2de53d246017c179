import type { IncomingMessage } from 'node:http'
import { isIPv6 } from 'node:net'
import type { Context, Middleware } from 'koa'
import { RateLimiterMemory, RateLimiterRes } from 'rate-limiter-flexible'
import { AtelierError } from '../errors.ts'
import { formatCount } from '../system/formats/format-count.ts'

/** A request, and where the headers about its quota go. */
type Limited = Pick<Context, 'req'> & { set(name: string, value: string): void }

/** The remaining quota. */
interface Left {
  readonly limit: number
  readonly remaining: number
  readonly seconds: number
}

/**
 * Limits requests per key in windows of one minute, in the memory of this node. `perMinute` is read
 * on every request.
 */
export class RateLimit {
  readonly #perMinute: () => number
  readonly #limiter: RateLimiterMemory

  constructor({ perMinute }: { perMinute: () => number }) {
    this.#perMinute = perMinute
    this.#limiter = new RateLimiterMemory({ points: perMinute(), duration: 60 })
  }

  /**
   * Counts one request for this key and sets the rate-limit headers. Throws TOO_MANY_REQUESTS above
   * the limit.
   */
  async take(ctx: Limited, key: string): Promise<void> {
    this.#limiter.points = this.#perMinute()
    try {
      this.#setHeaders(ctx, await this.#limiter.consume(key))
    } catch (refused) {
      if (!(refused instanceof RateLimiterRes)) throw refused
      throw tooMany(ctx, this.#setHeaders(ctx, refused))
    }
  }

  /** Counts each request of an authenticated user. */
  ofUser(): Middleware<{ readonly user: string }> {
    return async (ctx, next) => {
      await this.take(ctx, ctx.state.user)
      await next()
    }
  }

  /**
   * Counts one request for this key. If the limit is reached, throws TOO_MANY_REQUESTS and counts
   * nothing.
   */
  async reserve(ctx: Limited, key: string): Promise<void> {
    const counted = await this.#limiter.penalty(key)
    if (counted.consumedPoints <= this.#perMinute()) return
    const left = this.#setHeaders(ctx, counted)
    await this.giveBack(key)
    throw tooMany(ctx, left)
  }

  /** Removes one counted request of this key. */
  async giveBack(key: string): Promise<void> {
    await this.#limiter.reward(key)
  }

  // The three headers of the IETF drafts up to 2023 (draft-ietf-httpapi-ratelimit-headers-06).
  #setHeaders(ctx: Limited, { consumedPoints, msBeforeNext }: RateLimiterRes): Left {
    const limit = this.#perMinute()
    const remaining = Math.max(0, limit - consumedPoints)
    const seconds = Math.max(1, Math.ceil(msBeforeNext / 1000))
    ctx.set('RateLimit-Limit', String(limit))
    ctx.set('RateLimit-Remaining', String(remaining))
    ctx.set('RateLimit-Reset', String(seconds))
    return { limit, remaining, seconds }
  }
}

function tooMany(ctx: Limited, { limit, seconds }: Left): AtelierError {
  ctx.set('Retry-After', String(seconds))
  return new AtelierError(
    'TOO_MANY_REQUESTS',
    `You sent more than ${limit} requests in a minute. Try again in ${formatCount(seconds, 'second')}.`,
  )
}

/** Limits how often a client can fail with a sign-in link, password or API token. */
export class FailureLimit {
  readonly #deps

  constructor(deps: {
    limit: Pick<RateLimit, 'reserve' | 'giveBack'>
    clientOf: (request: IncomingMessage) => { readonly address: string }
    /** Called with the client's address after each failed attempt. */
    onFailure?: (address: string) => void
  }) {
    this.#deps = deps
  }

  /**
   * Runs an attempt and counts it against the client's address if it returns undefined. After too
   * many failures it throws TOO_MANY_REQUESTS without running the attempt.
   */
  async guard<T>(ctx: Limited, attempt: () => Promise<T | undefined>): Promise<T | undefined> {
    const { address } = this.#deps.clientOf(ctx.req)
    return this.guardKey(ctx, clientKey(address), async () => {
      const answer = await attempt()
      if (answer === undefined) this.#deps.onFailure?.(address)
      return answer
    })
  }

  /** Does the same as `guard`, but counts against `key`. */
  async guardKey<T>(
    ctx: Limited,
    key: string,
    attempt: () => Promise<T | undefined>,
  ): Promise<T | undefined> {
    // Reserve before the attempt; otherwise any number of attempts could run in parallel.
    await this.#deps.limit.reserve(ctx, key)
    let failed = false
    try {
      const answer = await attempt()
      failed = answer === undefined
      return answer
    } finally {
      if (!failed) await this.#deps.limit.giveBack(key)
    }
  }
}

/**
 * Returns the key under which an address is counted. For IPv6 that is the first 64 bits, because
 * one client usually has all addresses of such a network.
 */
export function clientKey(address: string): string {
  const plain = address.replace(/^::ffff:(?=\d+\.)/i, '').replace(/%.*$/, '')
  if (!isIPv6(plain)) return plain
  const [head = '', tail] = plain.split('::')
  const first = groups(head)
  const last = tail === undefined ? [] : groups(tail)
  const zeros = Array.from({ length: 8 - first.length - last.length }, () => '0')
  return [...first, ...zeros, ...last].slice(0, 4).join(':')
}

// The last 32 bits may be written as IPv4, which counts as two groups.
function groups(text: string): readonly string[] {
  if (text === '') return []
  return text.split(':').flatMap((group) => {
    if (group.includes('.')) return ['0', '0']
    return [Number.parseInt(group, 16).toString(16)]
  })
}
