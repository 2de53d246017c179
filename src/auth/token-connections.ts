/** The longest possible timer in Node, in ms. */
const MAX_TIMER = 2 ** 31 - 1

/** Open connections that depend on a token, such as event streams. */
export class TokenConnections {
  readonly #ends = new Map<string, Set<() => void>>()

  /** Calls `end` once when the token is revoked, or after `left` ms. Returns a function that cancels this. */
  add(id: string, left: number, end: () => void): () => void {
    const ends = this.#ends.get(id) ?? new Set()
    this.#ends.set(id, ends)
    const stop = () => {
      clearTimeout(timer)
      ends.delete(once)
      if (ends.size === 0 && this.#ends.get(id) === ends) this.#ends.delete(id)
    }
    const once = () => {
      stop()
      end()
    }
    const timer = left > MAX_TIMER ? undefined : setTimeout(once, left)
    timer?.unref()
    ends.add(once)
    return stop
  }

  end(id: string): void {
    for (const end of this.#ends.get(id) ?? []) end()
  }

  /** Ends all connections with any token. */
  endAll(): void {
    for (const id of this.#ends.keys()) this.end(id)
  }
}
