import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Result } from './run-parts.ts'

interface Paths {
  /** The results of this machine, one file for each key. */
  readonly folder: string
  /** The file that brings results to other machines, one line for each key. */
  readonly saved: string
}

/** The last result of each test. What has happened on this machine overrides a saved result. */
export class ResultStore {
  readonly #paths: Paths

  constructor(places: Paths) {
    this.#paths = places
  }

  get(key: string): Result | undefined {
    const { folder, saved } = this.#paths
    const own = join(folder, key)
    if (existsSync(own))
      return (JSON.parse(readFileSync(own, 'utf8')) as Result | null) ?? undefined
    const lines = existsSync(saved) ? readFileSync(saved, 'utf8').split('\n').filter(Boolean) : []
    return new Map(lines.map((line) => JSON.parse(line) as [string, Result])).get(key)
  }

  /** Stores a result. Without one, notes that the test must run again. */
  set(key: string, result: Result | undefined): void {
    const { folder } = this.#paths
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, key), JSON.stringify(result ?? null))
  }

  /** Returns the names of the flaky tests among these keys. */
  flakyTests(keys: readonly string[]): readonly string[] {
    const results = keys.flatMap((key) => this.get(key) ?? [])
    return results.filter(({ isFlaky }) => isFlaky).map(({ name }) => name)
  }

  /** Replaces the saved results with those of these keys, and returns their number. */
  save(keys: readonly string[]): number {
    const lines = keys.flatMap((key) => {
      const result = this.get(key)
      return result === undefined ? [] : [`${JSON.stringify([key, portable(result)])}\n`]
    })
    writeFileSync(this.#paths.saved, lines.join(''))
    return lines.length
  }
}

/** Returns a result with whole seconds, and without the path of its output on this machine. */
function portable({ name, passed, seconds, processorSeconds, outcome, isFlaky }: Result): Result {
  const times = { seconds: Math.round(seconds), processorSeconds: Math.round(processorSeconds) }
  return { name, passed, ...times, outcome, ...(isFlaky && { isFlaky }) }
}
