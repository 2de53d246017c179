import type { Probe } from '../ides/ide.ts'
import { type RuntimeArchive, WANTS_RUNTIME } from '../ides/runtime/archive.ts'
import { OWN_RUNTIME } from '../ides/runtime/own-runtime.ts'
import type { IdeProbe } from './ide-connection.ts'

const NOTE_INTERVAL_MS = 3_600_000
const SEND_TIMEOUT_MS = 30_000

/** The runtimes of all builds that have submitted sessions. */
export interface RuntimeStore {
  /** Stores a runtime as in use, and removes those that no session can still wait for. */
  noteUse(id: string, archive: RuntimeArchive): Promise<void>
  get(id: string): Promise<RuntimeArchive | undefined>
}

/**
 * Sends sessions their runtime if their host lacks it. A session may wait in a queue during an upgrade. It then needs the
 * runtime of the build that has submitted it, so each build stores its own in the database.
 */
export class Runtimes {
  readonly #store: RuntimeStore
  #notedAt = -Infinity

  constructor({ store }: { readonly store: RuntimeStore }) {
    this.#store = store
  }

  /** Stores this build's runtime. Call it before each submission. */
  async noteUse(): Promise<void> {
    if (performance.now() - this.#notedAt < NOTE_INTERVAL_MS) return
    await this.#store.noteUse(OWN_RUNTIME.id, OWN_RUNTIME.archive)
    this.#notedAt = performance.now()
  }

  /** Returns a probe for a starting session, which also sends the runtime if the session responds that it waits for one. */
  delivering(session: Pick<IdeProbe, 'probe' | 'put'>): Probe {
    return async (path, signal) => {
      const response = await session.probe(path, signal)
      const { status, body: id } = response
      if (status === WANTS_RUNTIME && /^[0-9a-f]{32}$/.test(id)) {
        const archive = id === OWN_RUNTIME.id ? OWN_RUNTIME.archive : await this.#store.get(id)
        // An empty archive ends the session with a message.
        await session.put(archive ?? Buffer.alloc(0), AbortSignal.timeout(SEND_TIMEOUT_MS))
      }
      return response
    }
  }
}
