import { setTimeout as delay } from 'node:timers/promises'
import { nanoid } from 'nanoid'
import { AtelierError } from '../../errors.ts'
import { Semaphore } from '../../system/semaphore.ts'

/** More at once would not finish sooner, because each starts a dozen programs. They would only run into timeouts. */
const SIGN_INS_AT_ONCE = 4
/** Fewer than the default of `api.sign_ins_per_minute`, which counts an unconfirmed sign-in as a failure of its address. */
const CONFIRMATIONS_AT_ONCE = 10
const MAX_TICKETS = 5000
/** Enough for a browser that restores its tabs. */
const MAX_TICKETS_PER_NAME = 10

const TIMES_MS = {
  /** After this time, a request responds with the position. */
  response: 5000,
  /** After this time, a sign-in lets the next one begin. It probably waits for a directory or a file server. */
  turn: 5000,
  /** How long the result of a sign-in waits for its browser. */
  result: 60_000,
  /** How long a sign-in waits until the identity provider is asked. */
  confirmation: 30_000,
}

/** For a ticket that no node knows. */
export const INTERRUPTED = 'The sign-in was interrupted. Sign in again.'

interface Entry {
  readonly name: string
  /** Resolves with the Set-Cookie header. */
  readonly cookie: Promise<string>
}

/** Runs first sign-ins in the order of their arrival, a few at a time, so that a whole class can arrive at once. */
export class SignInQueue {
  readonly #times: typeof TIMES_MS
  readonly #turns = new Semaphore({ atOnce: SIGN_INS_AT_ONCE })
  readonly #confirmations = new Semaphore({ atOnce: CONFIRMATIONS_AT_ONCE })
  readonly #entries = new Map<string, Entry>()
  /** The entries that wait or run, oldest first. */
  readonly #unfinished = new Set<Entry>()

  constructor(times: Partial<typeof TIMES_MS> = {}) {
    this.#times = { ...TIMES_MS, ...times }
  }

  /** Adds the sign-in of a user who has been authenticated, and returns its secret ticket. Throws TOO_MANY_REQUESTS. */
  enter(name: string, signIn: () => Promise<string>): string {
    const own = [...this.#unfinished].filter((entry) => entry.name === name)
    if (this.#entries.size >= MAX_TICKETS || own.length >= MAX_TICKETS_PER_NAME) {
      const message = 'Too many sign-ins are waiting. Try again in a minute.'
      throw new AtelierError('TOO_MANY_REQUESTS', message)
    }
    const ticket = nanoid()
    const entry = { name, cookie: this.#runInTurn(signIn) }
    this.#entries.set(ticket, entry)
    this.#unfinished.add(entry)
    void Promise.allSettled([entry.cookie]).then(() => {
      this.#unfinished.delete(entry)
      return setTimeout(() => this.#entries.delete(ticket), this.#times.result).unref()
    })
    return ticket
  }

  /** Waits for a sign-in, and returns its cookie or throws its error. The ticket is invalid afterwards. */
  async redeem(ticket: string): Promise<string> {
    const { cookie } = this.#find(ticket)
    this.#entries.delete(ticket)
    return cookie
  }

  /** Waits some seconds for a sign-in. Returns how many are still ahead of it, or undefined if it has finished. */
  async position(ticket: string): Promise<number | undefined> {
    const entry = this.#find(ticket)
    if (await settlesWithin(entry.cookie, this.#times.response)) return undefined
    return Math.max(0, [...this.#unfinished].indexOf(entry))
  }

  /** Asks the identity provider about a sign-in when it is its turn. Also throws SIGN_IN_UNAVAILABLE. */
  async confirm<T>(request: () => Promise<T>): Promise<T> {
    const late = AbortSignal.timeout(this.#times.confirmation)
    return this.#confirmations.take(request, late).catch((error: unknown) => {
      if (error !== late.reason) throw error
      const message = 'Too many sign-ins are waiting for the identity provider. Sign in again.'
      throw new AtelierError('SIGN_IN_UNAVAILABLE', message)
    })
  }

  #runInTurn(signIn: () => Promise<string>): Promise<string> {
    return new Promise((resolve) => {
      void this.#turns.take(() => {
        const cookie = signIn()
        resolve(cookie)
        return settlesWithin(cookie, this.#times.turn)
      })
    })
  }

  #find(ticket: string): Entry {
    const entry = this.#entries.get(ticket)
    if (entry !== undefined) return entry
    throw new AtelierError('SIGN_IN_TIMED_OUT', INTERRUPTED)
  }
}

async function settlesWithin(promise: Promise<unknown>, ms: number): Promise<boolean> {
  const settled = new AbortController()
  void Promise.allSettled([promise]).then(() => settled.abort())
  return delay(ms, false, { signal: settled.signal }).catch(() => true)
}
