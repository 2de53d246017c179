import { isDeepStrictEqual } from 'node:util'
import type { Log } from '../log.ts'
import { HintedReader } from '../system/hinted-reader.ts'
import { Semaphore } from '../system/semaphore.ts'
import { PUBLICATION_NAME } from './names.ts'
import type { PublicationStore } from './publication-store.ts'
import type { Publication } from './publication.ts'

interface KnownPublicationsDeps {
  readonly store: Pick<PublicationStore, 'list'>
  /** Called for each publication that is new, has changed or was removed. */
  readonly onChange: (id: string) => void
  readonly log: Log
}

/** Keeps all publications in memory, without their files, so that a request needs no query. */
export class KnownPublications extends HintedReader {
  readonly #deps: KnownPublicationsDeps
  readonly #publications = new Map<string, Publication>()
  /** One read at a time, so that an earlier one never replaces the result of a later one. */
  readonly #reads = new Semaphore({ atOnce: 1 })

  constructor(deps: KnownPublicationsDeps) {
    super({ log: deps.log, what: 'publications' })
    this.#deps = deps
  }

  get(id: string): Publication | undefined {
    return this.#publications.get(id)
  }

  all(): readonly Publication[] {
    return [...this.#publications.values()]
  }

  /** Reads a publication now. Throws DATABASE_UNAVAILABLE. */
  async read(id: string): Promise<Publication | undefined> {
    if (PUBLICATION_NAME.test(id)) await this.readSome([id])
    return this.get(id)
  }

  async readAll(): Promise<void> {
    await this.#read()
  }

  protected async readSome(ids: readonly string[]): Promise<void> {
    await this.#read(ids)
  }

  #read(ids?: readonly string[]): Promise<void> {
    return this.#reads.take(async () => {
      const rows = new Map((await this.#deps.store.list(ids)).map((row) => [row.id, row]))
      for (const id of new Set([...(ids ?? this.#publications.keys()), ...rows.keys()])) {
        const row = rows.get(id)
        if (isDeepStrictEqual(row, this.get(id))) continue
        if (row === undefined) this.#publications.delete(id)
        else this.#publications.set(id, row)
        this.#deps.onChange(id)
      }
    })
  }
}
