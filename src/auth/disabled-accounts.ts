import { setTimeout as delay } from 'node:timers/promises'

/** How long a lookup of an account waits for the Launcher, in ms. A later answer counts at the next lookup. */
const PATIENCE_MS = 1000
/** How much longer it waits for each account in the request, because PAM judges one after the other. */
const EXTRA_MS = 25
const MAX_EXTRA_MS = 5000
/** The minimum time between two requests, in ms, because each one starts programs. */
const PAUSE_MS = 100

/** Asks the Launcher which accounts are disabled, for many at once. While it does not answer, the last answer counts. */
export class DisabledAccounts {
  readonly #findDisabled: (users: readonly string[]) => Promise<readonly string[]>
  readonly #disabled = new Set<string>()
  #next: { readonly users: Set<string>; readonly answered: Promise<void> } | undefined
  #free: Promise<unknown> = Promise.resolve()

  constructor(findDisabled: (users: readonly string[]) => Promise<readonly string[]>) {
    this.#findDisabled = findDisabled
  }

  async has(user: string): Promise<boolean> {
    if (this.#next === undefined) {
      const users = new Set<string>()
      const answered = this.#free.then(() => this.#request(users))
      this.#next = { users, answered }
      this.#free = answered.then(() => delay(PAUSE_MS))
    }
    const { users, answered } = this.#next
    users.add(user)
    const patience = async () => {
      await delay(PATIENCE_MS, undefined, { ref: false })
      await delay(Math.min(users.size * EXTRA_MS, MAX_EXTRA_MS), undefined, { ref: false })
    }
    await Promise.race([answered, patience()])
    return this.#disabled.has(user)
  }

  async #request(users: ReadonlySet<string>): Promise<void> {
    this.#next = undefined
    const disabled = await this.#findDisabled([...users]).catch(() => undefined)
    if (disabled === undefined) return
    for (const user of users) this.#disabled.delete(user)
    for (const user of disabled) this.#disabled.add(user)
  }
}
