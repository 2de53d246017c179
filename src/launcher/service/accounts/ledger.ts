import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { tryOr } from '../../../system/fallbacks.ts'
import { replaceFile } from '../../../system/files/replace-file.ts'
import { type Assignment, assignment } from './assignment.ts'

/** The server's own copy of all assignments, one file each. It outlasts a database that loses rows. */
export class Ledger {
  readonly #directory: string
  #entries: Map<number, Assignment> | undefined

  constructor(directory: string) {
    this.#directory = directory
  }

  get(id: number): Assignment | undefined {
    return this.#read().get(id)
  }

  all(): readonly Assignment[] {
    return [...this.#read().values()]
  }

  put(entry: Assignment): void {
    if (isDeepStrictEqual(this.get(entry.id), entry)) return
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 })
    replaceFile(join(this.#directory, `${entry.id}.json`), JSON.stringify(entry))
    this.#read().set(entry.id, entry)
  }

  #read(): Map<number, Assignment> {
    if (this.#entries !== undefined) return this.#entries
    const files = existsSync(this.#directory) ? readdirSync(this.#directory) : []
    const entries = files
      .filter((file) => file.endsWith('.json'))
      .map((file) => readFileSync(join(this.#directory, file), 'utf8'))
      // A power failure can leave an empty file. The node then sends that assignment again.
      .flatMap((text) => tryOr(() => [assignment.parse(JSON.parse(text))], []))
    this.#entries = new Map(entries.map((entry) => [entry.id, entry]))
    return this.#entries
  }
}
