import type { PeerAddress, PeerClient } from './peer-client.ts'

/** Load balancers mark a node as failed if it does not respond within 10 s. */
const LIMIT_MS = 5000
const PEERS_AT_ONCE = 3
/** More than one page loads at the same time. */
const NAMES_AT_ONCE = 40
/** Enough for several versions. */
const KEPT_BYTES = 16 * 2 ** 20
/** How an asset names those that it loads later. */
const NAMED = /\bassets\/(\w[\w.-]{0,99}\.(?:js|css))\b/g

/**
 * Fetches assets that this node does not have from other nodes, which is necessary while nodes of
 * two versions serve the same browsers. Caches up to 16 MiB, so that many browsers cause only one
 * request between nodes, and pages of the old version still load when no node has that version.
 */
export class PeerAssets {
  readonly #others: () => readonly PeerAddress[]
  readonly #client: Pick<PeerClient, 'bytes'>
  readonly #kept = new Map<string, Buffer>()
  #keptBytes = 0
  readonly #searches = new Map<string, Promise<Buffer | undefined>>()

  constructor(deps: {
    /** Returns the other nodes to ask. */
    others: () => readonly PeerAddress[]
    client: Pick<PeerClient, 'bytes'>
  }) {
    this.#others = deps.others
    this.#client = deps.client
  }

  /** Returns the asset if it is cached. */
  kept(name: string): Buffer | undefined {
    return this.#kept.get(name)
  }

  /**
   * Returns the asset from the first node that has it; undefined if no node returns it within 5 s,
   * or if too many searches are running.
   */
  async find(name: string): Promise<Buffer | undefined> {
    const running = this.#searches.get(name)
    if (running !== undefined) return running
    if (this.#searches.size >= NAMES_AT_ONCE) return undefined
    const search = this.#search(name).finally(() => this.#searches.delete(name))
    this.#searches.set(name, search)
    return search
  }

  async #search(name: string): Promise<Buffer | undefined> {
    const found = new AbortController()
    const signal = AbortSignal.any([found.signal, AbortSignal.timeout(LIMIT_MS)])
    // The parallel requests share one list of nodes, so that a hanging node blocks only one of
    // them.
    const left = this.#others().values()
    const ask = async (): Promise<Buffer> => {
      for (const peer of left) {
        // Use the same path as browsers, which all versions support.
        const asset = await this.#client.bytes(peer, `/assets/${name}`, signal).catch(() => null)
        if (asset !== null) return asset
      }
      throw new Error('no node has this asset')
    }
    try {
      const asset = await Promise.any(Array.from({ length: PEERS_AT_ONCE }, ask))
      this.#keep(name, asset)
      void this.#findNamedIn(asset)
      return asset
    } catch {
      return undefined
    } finally {
      found.abort()
    }
  }

  /** Caches what an asset loads later, because the nodes that have these files may soon be upgraded. */
  async #findNamedIn(asset: Buffer): Promise<void> {
    for (const [, name = ''] of asset.toString('latin1').matchAll(NAMED)) {
      if (!this.#kept.has(name)) await this.find(name)
    }
  }

  #keep(name: string, asset: Buffer): void {
    this.#kept.set(name, asset)
    this.#keptBytes += asset.length
    for (const [oldest, { length }] of this.#kept) {
      if (this.#keptBytes <= KEPT_BYTES) return
      this.#kept.delete(oldest)
      this.#keptBytes -= length
    }
  }
}
