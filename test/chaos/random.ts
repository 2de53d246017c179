import { createHash } from 'node:crypto'

/** Random choices that depend only on a seed and a purpose. */
export class Random {
  readonly #key: string
  #count = 0

  constructor(seed: number, purpose: string) {
    this.#key = `${seed} ${purpose}`
  }

  /** Returns a whole number from `least` to `most`. */
  between(least: number, most: number): number {
    const hash = createHash('sha256')
      .update(`${this.#key} ${this.#count++}`)
      .digest()
    return least + (hash.readUInt32BE() % (most - least + 1))
  }

  /** Returns true in this percentage of the calls. */
  chance(percent: number): boolean {
    return this.between(1, 100) <= percent
  }

  /** Returns one of the choices. Throws if there is none. */
  pick<T>(choices: readonly T[]): T {
    const choice = choices[this.between(0, choices.length - 1)]
    if (choice === undefined) throw new Error('There is nothing to choose from.')
    return choice
  }

  /** Returns the items in a random order. */
  shuffled<T>(items: readonly T[]): T[] {
    const ranked = items.map((item) => ({ item, rank: this.between(0, 2 ** 30) }))
    return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item)
  }
}
