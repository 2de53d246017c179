import { createHash } from 'node:crypto'
import type { Audit } from '../audit/audit-event.ts'
import { Repeats } from '../audit/repeats.ts'
import type { PublicationStore } from './publication-store.ts'
import type { Publication } from './publication.ts'

/** A node asks the database this often for one reader, in ms. The database decides for all nodes. */
const ASK_AGAIN_MS = 60_000

interface VisitsDeps {
  readonly store: Pick<PublicationStore, 'countVisit'>
  readonly audit: Audit
}

/** Counts and records the visits of readers. All that one reader opens within an hour is one visit. */
export class Visits {
  readonly #deps: VisitsDeps
  readonly #repeats = new Repeats()

  constructor(deps: VisitsDeps) {
    this.#deps = deps
  }

  note({ id, user, current }: Publication, reader: string, address: string): void {
    const { store, audit } = this.#deps
    if (reader === user || !this.#repeats.isNew(`${id} ${reader}`, ASK_AGAIN_MS)) return
    const key = createHash('sha256').update(`${id} ${reader}`).digest('base64url')
    store.countVisit(id, key).catch(() => undefined)
    if (!this.#repeats.isNew(`${id} ${reader} ${address} ${current?.id}`)) return
    const details = { publication: id, version: current?.number }
    audit.record({ action: 'publication.opened', user, actor: reader, address, details })
  }
}
