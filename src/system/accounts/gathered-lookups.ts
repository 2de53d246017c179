/** How long lookups gather while another one runs, in ms. */
const GATHER_MS = 10

/** Returns the answers for those of the keys that it has found. Never throws. */
export type LookUpMany = (keys: readonly string[]) => Promise<ReadonlyMap<string, string>>

/**
 * Lets simultaneous lookups share one program. A node checks each connected user twice a minute.
 * A lookup that is alone does not wait.
 */
export class GatheredLookups {
  readonly #many: LookUpMany
  #running = 0
  #next: { readonly keys: Set<string>; readonly found: ReturnType<LookUpMany> } | undefined

  constructor(many: LookUpMany) {
    this.#many = many
  }

  /** Returns the answer for a key. If the shared lookup has none, `alone` decides what that means. */
  async get<Other>(key: string, alone: () => Promise<string | Other>): Promise<string | Other> {
    this.#running += 1
    try {
      const shared = this.#running > 1 ? (await this.#gather(key)).get(key) : undefined
      return shared ?? (await alone())
    } finally {
      this.#running -= 1
    }
  }

  #gather(key: string): ReturnType<LookUpMany> {
    if (this.#next === undefined) {
      const keys = new Set<string>()
      const found = new Promise((resolve) => setTimeout(resolve, GATHER_MS)).then(() => {
        this.#next = undefined
        return keys.size > 1 ? this.#many([...keys]) : new Map<string, string>()
      })
      this.#next = { keys, found }
    }
    this.#next.keys.add(key)
    return this.#next.found
  }
}
