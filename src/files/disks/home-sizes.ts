import type { RunAs } from '../../environments/versions.ts'
import type { Log } from '../../log.ts'
import { type DiskUse, homeSizeScript, parseDiskUse } from './disk-use.ts'

/** How many homes are measured at the same time. More would slow down the work of users. */
const AT_ONCE = 2
/** If the use of the disk changes by this share of its size, the results may name the wrong users. */
const OUTDATING_SHARE = 0.02

/** What a user's account has reported, and when. */
export interface DiskReading {
  readonly user: string
  readonly use: DiskUse
  readonly at: Date
}

interface HomeSizesDeps {
  /** Returns the output so far at its limit. */
  readonly runAs: RunAs
  readonly program: () => string | undefined
  readonly log: Pick<Log, 'debug'>
}

/** Measures homes as their users. The results stay in memory, because the database may be on the full disk. */
export class HomeSizes {
  readonly #deps: HomeSizesDeps
  /** `use` is missing if the home could not be measured. */
  readonly #results = new Map<string, { readonly use: DiskUse | undefined; readonly at: Date }>()
  readonly #pending = new Map<string, Promise<void>>()
  /** The last measurement of each queue. */
  readonly #queues = Array.from({ length: AT_ONCE }, () => Promise.resolve())
  /** The use of the disk when it last changed much, and that time in ms since 1970. */
  #lastChange: { readonly used: number; readonly at: number } | undefined

  constructor(deps: HomeSizesDeps) {
    this.#deps = deps
  }

  /** Outdates all results if the use of the homes' disk has changed much. */
  noteDiskUse({ used, free }: DiskUse['fileSystem']): void {
    const change = Math.abs(used - (this.#lastChange?.used ?? -Infinity))
    if (change > OUTDATING_SHARE * (used + free)) this.#lastChange = { used, at: Date.now() }
  }

  /** Measures those of these homes whose result is outdated or older than `maxAgeMs`, in this order. Never throws. */
  async measure(users: readonly string[], maxAgeMs: number): Promise<void> {
    for (const user of users) {
      const measuredAt = this.#results.get(user)?.at.getTime() ?? 0
      const isCurrent = measuredAt > Math.max(Date.now() - maxAgeMs, this.#lastChange?.at ?? 0)
      if (this.#pending.has(user) || isCurrent) continue
      const done = Promise.resolve(this.#queues.shift()).then(() => this.#measureOne(user))
      this.#queues.push(done)
      this.#pending.set(user, done)
    }
    await Promise.all(users.flatMap((user) => this.#pending.get(user) ?? []))
  }

  /** Returns what is known about these homes. */
  report(users: readonly string[]) {
    const readings: DiskReading[] = []
    const failed: string[] = []
    for (const user of users) {
      const result = this.#results.get(user)
      if (result?.use !== undefined) readings.push({ user, use: result.use, at: result.at })
      else if (result !== undefined) failed.push(user)
    }
    return { readings, failed, pending: users.filter((user) => this.#pending.has(user)).length }
  }

  async #measureOne(user: string): Promise<void> {
    const { runAs, program, log } = this.#deps
    const at = new Date()
    const printed = await runAs(user, homeSizeScript(program())).catch((err: unknown) => {
      log.debug({ err, user }, 'cannot measure a home directory')
      return ''
    })
    const use = parseDiskUse(printed)
    this.#results.set(user, { use: use?.bytes ? use : undefined, at })
    this.#pending.delete(user)
  }
}
