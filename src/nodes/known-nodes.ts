import { EventEmitter } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import type { Config } from '../config.ts'
import type { NodeRow, NodeStore } from './cluster-node.ts'

const RETRY_MS = 1000

/**
 * Caches the nodes table for routing and for gossip seeds. Reads it again after each hint, and
 * whenever hints may have been lost. The cache stays available while the database is down.
 */
export class KnownNodes extends EventEmitter<{ changed: [] }> {
  readonly #store: Pick<NodeStore, 'all'>
  readonly #stopping = new AbortController()
  #rows: ReadonlyMap<string, NodeRow> = new Map()
  #readAt = -Infinity
  #isReadPending = false
  #reading: Promise<void> | undefined

  constructor({ store }: { store: Pick<NodeStore, 'all'> }) {
    super()
    this.setMaxListeners(0)
    this.#store = store
  }

  get(name: string): NodeRow | undefined {
    return this.#rows.get(name)
  }

  /** Returns the age of the cache in ms. */
  age(): number {
    return performance.now() - this.#readAt
  }

  /** Returns the database's time in ms since 1970, which a wrong clock of this server does not affect. */
  now(): number {
    const [row] = this.#rows.values()
    return row === undefined ? Date.now() : row.now.getTime() + this.age()
  }

  /** Returns all nodes, sorted by name. */
  all(): readonly NodeRow[] {
    return [...this.#rows.values()]
  }

  changed(): void {
    this.resync()
  }

  /** Schedules a read of the table. Calls during a read cause one more read. */
  resync(): void {
    this.#isReadPending = true
    this.#reading ??= this.#readUntilQuiet().finally(() => {
      this.#reading = undefined
    })
  }

  /** Reads the table now. Throws DATABASE_UNAVAILABLE. */
  async readAll(): Promise<void> {
    const readAt = performance.now()
    const rows = await this.#store.all()
    this.#readAt = readAt
    this.#rows = new Map(rows.map((row) => [row.name, row]))
    this.emit('changed')
  }

  /** Stops reading. Resolves when the last read has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#reading
  }

  async #readUntilQuiet(): Promise<void> {
    const { signal } = this.#stopping
    while (this.#isReadPending && !signal.aborted) {
      this.#isReadPending = false
      try {
        await this.readAll()
      } catch {
        // Other parts log that the database is unavailable; just retry here.
        this.#isReadPending = true
        await delay(RETRY_MS, undefined, { signal }).catch(() => undefined)
      }
    }
  }
}

/** Returns the gossip seeds: the configured ones and all running nodes in the table. */
export function seedsOf(
  config: { readonly cluster: Pick<Config['cluster'], 'seeds'> },
  nodes: readonly Pick<NodeRow, 'name' | 'gossipAddress' | 'leftAt'>[],
  own: string,
): readonly string[] {
  const known = nodes.flatMap(({ name, gossipAddress, leftAt }) => {
    // The address is empty until the node has started to gossip.
    const isSeed = name !== own && leftAt === null && gossipAddress !== null && gossipAddress !== ''
    return isSeed ? [gossipAddress] : []
  })
  return [...config.cluster.seeds, ...known]
}
