import type { Peers } from '../../src/nodes/peers/known-peers.ts'

/** The cluster settings of a data plane process. Without them, the process is a single node. */
export interface BenchNode {
  /** The name of the node. */
  readonly node?: string
  /** The cluster key in hexadecimal. */
  readonly key?: string
  /** The other node, which holds all sessions. */
  readonly holder?: { readonly name: string; readonly url: string }
  /** The ports of all nodes by name, if several of them hold sessions. */
  readonly ports?: Readonly<Record<string, number>>
  /** The names of these nodes by the ids of their sessions. */
  readonly holders?: Readonly<Record<string, string>>
}

/** Creates a peer list whose nodes never move or fail. */
export function peersOf(holder?: BenchNode['holder'], ports: BenchNode['ports'] = {}): Peers {
  const all = Object.entries(ports).map(([name, port]) => ({
    name,
    url: `http://127.0.0.1:${port}`,
  }))
  const peers = new Map(
    (holder ? [holder] : all).map((peer) => [peer.name, { ...peer, failed: false }]),
  )
  return {
    get: (name) => peers.get(name),
    refresh: () => Promise.reject(new Error('no session moves in a benchmark')),
  }
}
