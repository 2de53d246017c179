import type { LiveConfig } from '../../config/live-config.ts'
import {
  MAX_QUOTAS,
  type QuotaOrder,
  type QuotaProblems,
} from '../../launcher/service/user-quotas.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'

/** After this time in ms, a quota is set again, because groups change and quotas may have been turned on. */
const REPEAT_MS = 10 * 60_000

interface SetQuotasDeps {
  readonly live: Pick<LiveConfig, 'config' | 'onChange'>
  /** Returns the users who have an account. */
  readonly owners: () => readonly string[]
  readonly limits: { of(user: string): Promise<{ readonly diskMib?: number }> }
  readonly launcher: { setQuotas(order: QuotaOrder): Promise<QuotaProblems> }
  readonly log: Pick<Log, 'warn'>
  readonly now?: () => number
}

/**
 * Has this server's kernel enforce `disk_mib`. Each node does it for all users, because only the server with the disk can.
 * The quota of a user without that key stays as it is.
 */
export class SetQuotas implements Task {
  readonly name = 'set-quotas'
  readonly period = 5000
  readonly #deps: SetQuotasDeps
  readonly #setAt = new Map<string, number>()
  readonly #logged = new Set<string>()

  constructor(deps: SetQuotasDeps) {
    this.#deps = deps
    deps.live.onChange(() => this.#setAt.clear())
  }

  async run(signal: AbortSignal): Promise<void> {
    const { live, owners, now = () => performance.now() } = this.#deps
    const { config } = live
    if (Object.values(config.limits).every((table) => table.disk_mib === undefined)) return
    const due = owners().filter((user) => now() - (this.#setAt.get(user) ?? -Infinity) >= REPEAT_MS)
    for (let start = 0; start < due.length; start += MAX_QUOTAS) {
      signal.throwIfAborted()
      const users = due.slice(start, start + MAX_QUOTAS)
      const done = await this.#set(users)
      if (live.config === config) for (const user of done) this.#setAt.set(user, now())
    }
  }

  /** Returns the users whose limits could be read. */
  async #set(users: readonly string[]): Promise<readonly string[]> {
    const { limits, launcher, log } = this.#deps
    const read = await Promise.all(users.map((user) => limits.of(user).catch(() => undefined)))
    const order = users.flatMap((user, index) => {
      const mib = read[index]?.diskMib
      return mib === undefined ? [] : { user, mib }
    })
    for (const { user, problem } of order.length > 0 ? await launcher.setQuotas(order) : []) {
      if (!this.#logged.has(problem)) log.warn({ user, problem }, 'cannot set a disk quota')
      this.#logged.add(problem)
    }
    return users.filter((_, index) => read[index] !== undefined)
  }
}
