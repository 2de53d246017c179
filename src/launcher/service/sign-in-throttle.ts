import { AtelierError } from '../../errors.ts'
import { backoff } from '../../system/backoff.ts'

/** The number of failed attempts for an account without a delay. */
const FREE_ATTEMPTS = 5
/** The first delay in ms. It doubles with each further attempt. */
const FIRST_WAIT = 1000
const MAX_WAIT = 30_000
/** After how many ms failed attempts are forgotten. */
const FORGET_AFTER = 15 * 60_000
/** The maximum number of remembered accounts, because clients can send any number of names. */
const ACCOUNTS = 10_000

interface Failures {
  readonly count: number
  readonly at: number
}

/** Slows down password guessing: after failed attempts, further attempts for the account must wait, longer each time. */
export class SignInThrottle {
  readonly #now: () => number
  /** Sorted by time, oldest first. */
  readonly #failures = new Map<string, Failures>()

  /** `now` returns ms. */
  constructor({ now }: { now: () => number }) {
    this.#now = now
  }

  /** Counts an attempt before it starts, so that parallel attempts cannot avoid the delay. Throws TOO_MANY_REQUESTS. */
  begin(user: string): void {
    const { count, at } = this.#failuresOf(user)
    const wait = at + delayAfter(count) - this.#now()
    if (wait > 0) {
      const seconds = Math.ceil(wait / 1000)
      throw new AtelierError(
        'TOO_MANY_REQUESTS',
        `Too many failed sign-ins. Try again in ${seconds} s.`,
      )
    }
    this.count(user)
  }

  /** Counts a failure within an attempt that has begun. */
  count(user: string): void {
    this.#remember(keyOf(user), { count: this.#failuresOf(user).count + 1, at: this.#now() })
  }

  /** Resets the count for an account after a successful sign-in, or after a failure that was not due to the password. */
  forgive(user: string): void {
    this.#failures.delete(keyOf(user))
  }

  #failuresOf(user: string): Failures {
    const known = this.#failures.get(keyOf(user))
    const isForgotten = known === undefined || this.#now() - known.at > FORGET_AFTER
    return isForgotten ? { count: 0, at: -Infinity } : known
  }

  #remember(key: string, failures: Failures): void {
    this.#failures.delete(key)
    this.#failures.set(key, failures)
    if (this.#failures.size <= ACCOUNTS) return
    const [oldest] = this.#failures.keys()
    if (oldest !== undefined) this.#failures.delete(oldest)
  }
}

/** Returns the delay in ms after this many failed attempts. */
function delayAfter(count: number): number {
  return count < FREE_ATTEMPTS ? 0 : backoff(count - FREE_ATTEMPTS, FIRST_WAIT, MAX_WAIT)
}

/** Ignores case, as many account directories do. */
function keyOf(user: string): string {
  return user.toLowerCase()
}
