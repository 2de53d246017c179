import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { seededRandom } from '../../test/fixtures/seeded-random.ts'

/** Texts and files that depend on a seed, so that no change is tuned to one input. */
export class Inputs {
  readonly #random: () => number

  constructor(seed: number) {
    this.#random = seededRandom(seed)
  }

  between(min: number, max: number): number {
    return min + Math.floor(this.#random() * (max - min + 1))
  }

  word(): string {
    return this.between(36 ** 3, 36 ** 6).toString(36)
  }

  /** Returns lines as in a table or a log, of about 25 bytes each. */
  lines(count: number): string {
    return Array.from(
      { length: count },
      (_, n) => `${n},${this.word()},${this.#random().toFixed(8)}\n`,
    ).join('')
  }

  /** Returns the names of small files, which are in folders of 100 unless `isFlat`. */
  names(count: number, { isFlat = false } = {}): readonly string[] {
    const folder = this.word()
    return Array.from(
      { length: count },
      (_, n) => `${isFlat ? '' : `${folder}-${Math.floor(n / 100)}/`}${this.word()}-${n}.csv`,
    )
  }

  /** Writes files of 1 KB on average, and returns their paths. */
  write(folder: string, names: readonly string[]): readonly string[] {
    return names.map((name) => {
      const path = join(folder, name)
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, this.lines(this.between(1, 90)))
      return path
    })
  }
}
