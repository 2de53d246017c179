import { isDeepStrictEqual } from 'node:util'
import type { IdeStatus } from './ide.ts'

const EVERY_MS = 1000

/** Reports changes of the IDEs to any number of listeners. It checks once a second, and only while there are listeners. */
export class IdeWatch {
  readonly #ides: { list(): Promise<readonly IdeStatus[]> }
  readonly #listeners = new Set<(items: readonly IdeStatus[]) => void>()
  #statuses: readonly IdeStatus[] | undefined
  #isLooking = false

  constructor({ ides }: { ides: { list(): Promise<readonly IdeStatus[]> } }) {
    this.#ides = ides
  }

  /** Calls `listener` after each change until the returned function is called. */
  listen(listener: (items: readonly IdeStatus[]) => void): () => void {
    this.#listeners.add(listener)
    if (!this.#isLooking) this.#lookSoon()
    return () => this.#listeners.delete(listener)
  }

  async #look(): Promise<void> {
    const items = await this.#ides.list().catch(() => this.#statuses ?? [])
    if (this.#statuses !== undefined && !isDeepStrictEqual(items, this.#statuses)) {
      for (const listener of this.#listeners) listener(items)
    }
    this.#isLooking = this.#listeners.size > 0
    this.#statuses = this.#isLooking ? items : undefined
    if (this.#isLooking) this.#lookSoon()
  }

  #lookSoon(): void {
    this.#isLooking = true
    setTimeout(() => void this.#look(), EVERY_MS).unref()
  }
}
