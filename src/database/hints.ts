import pgListen, { type Subscriber } from 'pg-listen'
import type pg from 'pg'
import { z } from 'zod'
import type { Log } from '../log.ts'
import { tryJson } from '../system/fallbacks.ts'
import type { Database } from './connect.ts'
import { describeError } from './database-errors.ts'
import { backoff } from '../system/backoff.ts'

export const HINT_CHANNEL = 'atelier'

const id = z.string().min(1).max(200)
const schema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('session'), id, version: z.number().int().positive() }),
  z.object({ kind: z.literal('job'), id, version: z.number().int().positive() }),
  z.object({ kind: z.literal('jobs'), id }),
  z.object({ kind: z.literal('schedule'), id }),
  z.object({ kind: z.literal('token'), id }),
  z.object({ kind: z.literal('sign-out'), id }),
  z.object({ kind: z.literal('user'), id: z.string().min(1).max(1000) }),
  z.object({ kind: z.literal('node'), id, version: z.number().int().positive() }),
  z.object({ kind: z.literal('notice'), id }),
  z.object({ kind: z.literal('publication'), id }),
  z.object({ kind: z.literal('readers'), id }),
  z.object({ kind: z.literal('missed'), id }),
  z.object({ kind: z.literal('echo'), id }),
])

/**
 * Reports a change: a new version of a session, job or node, a revoked token, a sign-out, or a
 * changed user, notice, schedule or publication. `jobs` stands for many jobs, and `readers` for those of many publications. An echo only proves that hints arrive. Hints can be late, duplicated
 * or lost, and with `missed` a node reports that some of its own may be.
 */
export type Hint = z.infer<typeof schema>

/**
 * Parses the payload of a notification; undefined if it is not a hint. Any client of the database
 * can send notifications.
 */
export function parseHint(payload: string): Hint | undefined {
  return schema.safeParse(tryJson(payload)).data
}

/**
 * Sends a hint after the commit of the change, without waiting. Inside the transaction, it would
 * serialize all commits of the server. The next full read makes up for a lost hint.
 */
export function sendHint(database: Pick<Database, 'query'>, hint: Hint): void {
  notify(database, hint).catch(() => undefined)
}

/** Sends a hint. Throws DATABASE_UNAVAILABLE. */
export async function notify(database: Pick<Database, 'query'>, hint: Hint): Promise<void> {
  await database.query('select pg_notify($1, $2)', [HINT_CHANNEL, JSON.stringify(hint)])
}

/** Delay in ms before another attempt if the server refuses to send hints. */
const LISTEN_AGAIN = 2000

/** After this time in ms without the connection for hints, the loss is logged. */
const LOG_AFTER_MS = 5000

/** Receives hints about changes. Hints can be late, duplicated or lost; `resync` means: read everything again. */
interface HintFollower {
  changed(id: string): void
  resync(): void
}

/** The receivers of hints by kind. Hints without a receiver are ignored. */
type HintFollowers = Readonly<Partial<Record<Exclude<Hint['kind'], 'echo'>, HintFollower>>>

/** Listens for hints on one connection, and reconnects whenever it is lost. */
export class HintListener {
  #config: pg.ClientConfig
  #followers: HintFollowers | undefined
  readonly #log: Log
  readonly #isOut: () => boolean
  #subscriber: Subscriber | undefined
  #timer: NodeJS.Timeout | undefined
  #lost = false
  /** Runs until the loss is logged. */
  #logTimer: NodeJS.Timeout | undefined
  #isLogged = false
  #closed = false
  #receivedAt = performance.now()
  #received = 0
  #losses = 0
  #resyncs = 0

  constructor(options: {
    readonly config: pg.ClientConfig
    readonly log: Log
    /** True while the whole database is unavailable, which is logged elsewhere. */
    readonly isOut?: () => boolean
  }) {
    this.#config = options.config
    this.#log = options.log
    this.#isOut = options.isOut ?? (() => false)
  }

  /**
   * Starts to listen and returns immediately, even if the database does not respond. Calls every
   * `resync` whenever listening has begun, because earlier hints are lost.
   */
  listen(followers: HintFollowers): void {
    if (this.#subscriber) throw new Error('listen() can be called only once')
    this.#followers = followers
    this.#subscribe(followers)
  }

  /** Continues to listen on another server. */
  moveTo(config: pg.ClientConfig): void {
    this.#config = config
    if (this.#followers === undefined || this.#closed) return
    this.#lose('the database has moved to another server')
    this.#subscribe(this.#followers)
  }

  /** Takes settings for the next connection to the same server. */
  useConfig(config: pg.ClientConfig): void {
    this.#config = config
  }

  /** Opens a connection, which replaces the previous one. */
  #subscribe(followers: HintFollowers): void {
    clearTimeout(this.#timer)
    // A silent server never confirms the end.
    void this.#subscriber?.close()
    const config = this.#config
    const subscriber = pgListen.default(
      // With this timeout, the regular connection check detects a server that no longer responds.
      { ...config, query_timeout: 2000 },
      {
        parse: parseHint,
        paranoidChecking: 5000,
        // By default it would give up permanently after 3 s.
        retryTimeout: Infinity,
        retryLimit: Infinity,
        retryInterval: retryDelay,
      },
    )
    this.#subscriber = subscriber
    subscriber.notifications.on(HINT_CHANNEL, (hint: Hint | undefined) => {
      this.#receivedAt = performance.now()
      this.#received += 1
      if (hint && hint.kind !== 'echo' && !this.#closed) followers[hint.kind]?.changed(hint.id)
    })
    subscriber.events.on('connected', () => void this.#connected(subscriber, followers))
    subscriber.events.on('reconnect', (attempt) => {
      if (!this.#isOver(subscriber)) {
        if (attempt === 1) this.#lose('lost the connection for hints')
        // The subscriber would keep its old password.
        if (config !== this.#config) this.#subscribe(followers)
      }
      // Throwing is the only way to stop its retries after close().
      if (this.#isOver(subscriber)) throw new Error('closed')
    })
    subscriber.events.on('error', (error) => {
      this.#listenAgain(subscriber, followers, error)
    })
    // It retries on its own; a second call would open a second connection.
    subscriber.connect().catch((error: unknown) => {
      if (!this.#isOver(subscriber)) this.#lose(describeError(error))
    })
  }

  /** True while hints arrive, as far as known. */
  get listening(): boolean {
    return this.#subscriber !== undefined && !this.#lost
  }

  /**
   * Statistics: the time in ms since the last hint, which can be long because hints are rare, and
   * the numbers of received hints, lost connections and full reads.
   */
  get record(): {
    readonly silence: number
    readonly heard: number
    readonly losses: number
    readonly resyncs: number
  } {
    return {
      silence: performance.now() - this.#receivedAt,
      heard: this.#received,
      losses: this.#losses,
      resyncs: this.#resyncs,
    }
  }

  /** Stops listening; no hint arrives afterwards. */
  async close(): Promise<void> {
    this.#closed = true
    clearTimeout(this.#timer)
    clearInterval(this.#logTimer)
    await this.#subscriber?.close()
  }

  async #connected(subscriber: Subscriber, followers: HintFollowers): Promise<void> {
    // The listener was closed or moved while this connection was opening.
    if (this.#isOver(subscriber)) return subscriber.close()
    try {
      // Returns undefined after a reconnect, when it has already subscribed again.
      await subscriber.listenTo(HINT_CHANNEL)
    } catch (error) {
      this.#listenAgain(subscriber, followers, error)
      return
    }
    if (this.#isOver(subscriber)) return
    clearInterval(this.#logTimer)
    if (this.#isLogged) this.#log.info('receiving hints from the database again')
    this.#isLogged = false
    this.#lost = false
    this.#resyncs += 1
    for (const follower of Object.values<{ resync(): void }>({ ...followers })) follower.resync()
  }

  /**
   * Retries if a server such as a standby responds but refuses LISTEN. It needs a new connection,
   * because the same address may lead to the primary by then.
   */
  #listenAgain(subscriber: Subscriber, followers: HintFollowers, error: unknown): void {
    if (this.#isOver(subscriber)) return
    this.#lose(describeError(error))
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#subscribe(followers), LISTEN_AGAIN)
  }

  #isOver(subscriber: Subscriber): boolean {
    return this.#closed || subscriber !== this.#subscriber
  }

  #lose(reason: string): void {
    if (this.#lost || this.#closed) return
    this.#lost = true
    this.#losses += 1
    this.#logTimer = setInterval(() => {
      if (this.#isOut()) return
      clearInterval(this.#logTimer)
      this.#isLogged = true
      this.#log.warn({ reason }, 'not receiving hints from the database')
    }, LOG_AFTER_MS).unref()
  }
}

/**
 * Starts at 100 ms and doubles up to 2 s, with a random part so that nodes do not reconnect all at
 * once.
 */
function retryDelay(attempt: number): number {
  return backoff(attempt, 100, 2000) * (0.5 + Math.random() / 2)
}
