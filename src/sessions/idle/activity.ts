import type { Task } from '../../system/task.ts'
import type { SessionStore } from '../session-store.ts'

/**
 * Keeps the latest time of an event per session, and which times the database does not have yet.
 */
export class LatestTimes {
  readonly #times = new Map<string, number>()
  readonly #ahead = new Map<string, { readonly time: number; readonly firstSeen: number }>()
  #unwritten = new Map<string, Date>()

  /** Records that the event happens now. */
  note(id: string): void {
    const now = Date.now()
    this.#times.set(id, now)
    this.#unwritten.set(id, new Date(now))
  }

  /** Accepts a time from the database, which another node may have written. */
  learn(id: string, time: Date | null): void {
    const known = this.#times.get(id) ?? 0
    if (time !== null && time.getTime() > known) this.#times.set(id, time.getTime())
  }

  /**
   * Returns the later of this node's value and the database's, but never a future time. If the
   * clock was ahead when a time was recorded, the time at which that was first noticed counts.
   */
  latest(id: string, known: Date | null): Date | null {
    const now = Date.now()
    const times = [this.#times.get(id), known?.getTime()].filter((time) => time !== undefined)
    if (times.length === 0) return null
    const future = Math.max(...times)
    const past = times.filter((time) => time <= now)
    return new Date(Math.max(...past, future > now ? this.#firstSeen(id, future, now) : 0))
  }

  #firstSeen(id: string, time: number, now: number): number {
    const ahead = this.#ahead.get(id)
    if (ahead !== undefined && ahead.time === time && ahead.firstSeen <= now) return ahead.firstSeen
    this.#ahead.set(id, { time, firstSeen: now })
    return now
  }

  /** Returns the times to write to the database. If the write fails, pass them to `untaken`. */
  take(): ReadonlyMap<string, Date> {
    const taken = this.#unwritten
    this.#unwritten = new Map()
    return taken
  }

  /** Restores times from `take`, unless newer ones exist. */
  untaken(times: ReadonlyMap<string, Date>): void {
    this.#unwritten = new Map([...times, ...this.#unwritten])
  }

  forget(id: string): void {
    this.#times.delete(id)
    this.#ahead.delete(id)
    this.#unwritten.delete(id)
  }
}

/** Remembers when each session was last used and last busy, as seen by this node's data plane. */
export class Activity {
  readonly uses = new LatestTimes()
  readonly computing = new LatestTimes()

  /** Records that the session is in use now. */
  used(id: string): void {
    this.uses.note(id)
  }

  /** Records that the session is busy now. */
  computed(id: string): void {
    this.computing.note(id)
  }

  /** Returns the later of this node's value and the database's. */
  lastUsed(session: { readonly id: string; readonly lastUsedAt: Date }): Date {
    return this.uses.latest(session.id, session.lastUsedAt) ?? session.lastUsedAt
  }

  /** Returns when the session was last busy; null if never. */
  lastBusy(session: { readonly id: string; readonly lastBusyAt: Date | null }): Date | null {
    return this.computing.latest(session.id, session.lastBusyAt)
  }

  forget(id: string): void {
    this.uses.forget(id)
    this.computing.forget(id)
  }
}

/**
 * Writes the times of last use and last activity to the database. Losing some of them is harmless.
 */
export class WriteActivity implements Task {
  readonly name = 'write-activity'
  readonly #deps

  constructor(deps: {
    activity: Activity
    /** The times after which a session changes its state, in ms. */
    watch: { readonly times: readonly number[] }
    store: Pick<SessionStore, 'touch'>
  }) {
    this.#deps = deps
  }

  /**
   * Short enough that the node that manages a session on an external cluster learns of its use at other nodes before the session counts as idle.
   */
  get period(): number {
    return Math.min(30_000, ...this.#deps.watch.times.map((time) => time / 4))
  }

  /** Writes new times. While the database is unavailable, they are kept for the next run. */
  async run(): Promise<void> {
    await this.#write(this.#deps.activity.uses, 'used')
    await this.#write(this.#deps.activity.computing, 'busy')
  }

  async #write(times: LatestTimes, what: 'used' | 'busy'): Promise<void> {
    const taken = times.take()
    if (taken.size === 0) return
    try {
      await this.#deps.store.touch(taken, what)
    } catch (error) {
      times.untaken(taken)
      throw error
    }
  }
}
