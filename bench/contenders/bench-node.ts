import type { Peers } from '../../src/nodes/peers/known-peers.ts'

/** The cluster settings of a data plane process. Without them, the process is a single node. */
export interface BenchNode {
  /** The name of the node. */
  readonly node?: string
  /** The cluster key in hexadecimal. */
  readonly key?: string
  /** The other node, which holds all sessions. */
  readonly holder?: { readonly name: string; readonly url: string }
}

/** Creates a peer list that is empty, or has one other node that never moves or fails. */
export function peersOf(holder?: BenchNode['holder']): Peers {
  const peer = holder && { ...holder, failed: false }
  return {
    get: (name) => (name === peer?.name ? peer : undefined),
    refresh: () => Promise.reject(new Error('no session moves in a benchmark')),
  }
}
