import { hostname } from 'node:os'
import type { ClusterKey } from '../../../auth/cluster-key.ts'
import type { Config } from '../../../config.ts'
import type { Database } from '../../../database/connect.ts'
import type { NodeRow } from '../../../nodes/cluster-node.ts'
import { PeerClient } from '../../../nodes/peers/peer-client.ts'
import { readPeerTrust } from '../../../nodes/peers/peer-tls.ts'
import { SealedHops } from '../../../nodes/peers/sealed-hops.ts'
import { PostgresNodeStore } from '../../../database/stores/node-store.ts'
import { CheckSkipped } from '../check-skipped.ts'

const LIMIT_MS = 30_000

/** The answer of another node; undefined if it did not answer. */
export interface PeerAnswer<T> {
  readonly peer: NodeRow
  readonly answer: T | undefined
}

/** The other online nodes of the cluster. Requests to them use this node's name and the cluster key. */
export class AskedPeers {
  /** The name of this node, even before its first start. */
  readonly name: string
  /** This node as the database lists it; undefined while it is offline. */
  readonly own: NodeRow | undefined
  readonly others: readonly NodeRow[]
  readonly #client: PeerClient

  private constructor(parts: { name: string; nodes: readonly NodeRow[]; client: PeerClient }) {
    const { name, nodes, client } = parts
    const online = nodes.filter(({ leased, leftAt }) => leased && leftAt === null)
    this.name = name
    this.own = online.find((node) => node.name === name)
    this.others = online.filter((node) => node.name !== name)
    this.#client = client
  }

  /** Finds the nodes. Throws a CheckSkipped if there is no cluster, or if this node cannot talk to it. */
  static async of(parts: {
    readonly config: Config
    readonly node: string | undefined
    readonly database: () => Promise<Database>
    readonly clusterKey: () => Promise<ClusterKey>
  }): Promise<AskedPeers> {
    const { config, node, database, clusterKey } = parts
    if (!config.cluster.enabled)
      throw new CheckSkipped('This node does not belong to a cluster (cluster.enabled).')
    const name = node ?? hostname()
    const nodes = await new PostgresNodeStore({ database: await database() }).all().catch(() => [])
    const key = (await clusterKey()).derive('peer hops')
    const trust = readPeerTrust(config)
    const client = new PeerClient({ hops: new SealedHops({ key, node: name }), trust })
    return new AskedPeers({ name, nodes, client })
  }

  /** Returns the JSON that a node answers below `/peer/v1`. Throws if the request fails. */
  async ask(peer: NodeRow, path: string): Promise<unknown> {
    return this.#client.get(peer, `/peer/v1${path}`, AbortSignal.timeout(LIMIT_MS))
  }

  /** Asks each of the other nodes. The check "peers-http" reports nodes that do not answer. */
  async askAll<T>(path: string, parse: (answer: unknown) => T): Promise<readonly PeerAnswer<T>[]> {
    if (this.others.length === 0) throw new CheckSkipped('No other node is online.')
    return Promise.all(
      this.others.map(async (peer) => ({
        peer,
        answer: await this.ask(peer, path).then(parse, () => undefined),
      })),
    )
  }

  /** The client itself, for requests to nodes that are not in the list. */
  get client(): Pick<PeerClient, 'get'> {
    return this.#client
  }

  /** Cancels all running requests. */
  async close(): Promise<void> {
    await this.#client.close()
  }
}

/** Joins names for a sentence: `node-1, node-2 and node-3`. */
export const listed = (names: readonly string[]): string =>
  new Intl.ListFormat('en-GB').format(names)
