import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterKey } from '../../../auth/cluster-key.ts'
import type { Config } from '../../../config.ts'
import type { Database } from '../../../database/connect.ts'
import type { NodeRow } from '../../../nodes/cluster-node.ts'
import { PeerClient, reach, type Reach } from '../../../nodes/peers/peer-client.ts'
import { readPeerTrust } from '../../../nodes/peers/peer-tls.ts'
import { SealedHops } from '../../../nodes/peers/sealed-hops.ts'
import { PostgresNodeStore } from '../../../database/stores/nodes/node-store.ts'
import { CheckSkipped } from '../check-skipped.ts'

const LIMIT_MS = 30_000
/** A running node renews its lease at least twice in this time. */
const RENEWALS_MS = 6000

/** The answer of another node; undefined if it did not answer. */
export interface PeerResponse<T> {
  readonly peer: NodeRow
  readonly answer: T | undefined
}

/** The nodes of the cluster, and how this node reaches the others. */
interface Survey {
  readonly nodes: readonly NodeRow[]
  readonly ways: ReadonlyMap<string, Reach>
}

/** The other nodes of the cluster. Requests to them use this node's name and the cluster key. */
export class DoctorPeers {
  /** The name of this node, even before its first start. */
  readonly name: string
  /** This node as the database lists it; undefined while it is offline. */
  readonly own: NodeRow | undefined
  /** The other nodes that are online. */
  readonly others: readonly NodeRow[]
  /** The other nodes that are not, and whether they answer requests all the same. */
  readonly absent: readonly (NodeRow & { readonly answers: boolean })[]
  /** The online nodes that this node cannot reach. */
  readonly unreached: readonly { readonly peer: NodeRow; readonly way: Reach }[]
  readonly #client: PeerClient

  private constructor(deps: Survey & { name: string; client: PeerClient }) {
    const { name, nodes, ways, client } = deps
    const online = nodes.filter(({ leased, leftAt }) => leased && leftAt === null)
    this.name = name
    this.own = online.find((node) => node.name === name)
    this.others = online.filter((node) => node.name !== name)
    this.absent = nodes
      .filter((node) => node.name !== name && !online.includes(node))
      .map((node) => ({ ...node, answers: ways.get(node.name)?.reached === true }))
    this.unreached = this.others.flatMap((peer) => {
      const way = ways.get(peer.name)
      return way?.reached === false ? [{ peer, way }] : []
    })
    this.#client = client
  }

  /** Finds the nodes. Throws a CheckSkipped if there is no cluster, or if this node cannot talk to it. */
  static async of(deps: {
    readonly config: Config
    readonly node: string | undefined
    readonly database: () => Promise<Database>
    readonly clusterKey: () => Promise<ClusterKey>
  }): Promise<DoctorPeers> {
    const { config, node, database, clusterKey } = deps
    if (!config.cluster.enabled)
      throw new CheckSkipped('This node does not belong to a cluster (cluster.enabled).')
    const name = node ?? hostname()
    const store = new PostgresNodeStore({ database: await database() })
    const key = (await clusterKey()).derive('peer hops')
    const trust = readPeerTrust(config)
    const client = new PeerClient({ hops: new SealedHops({ key, node: name }), trust })
    return new DoctorPeers({ name, client, ...(await survey(name, store, client)) })
  }

  /** The online nodes that this node reaches. Throws a CheckSkipped if there are none. */
  reached(): readonly NodeRow[] {
    if (this.others.length === 0) throw new CheckSkipped('No other node is online.')
    const reached = this.others.filter((node) => !this.unreached.some(({ peer }) => peer === node))
    if (reached.length > 0) return reached
    throw new CheckSkipped('No other node answers; see the check "peers-http".')
  }

  /** Names the nodes for which a result holds: `nodes`, or `nodes that answer`. */
  get covered(): string {
    return this.absent.length + this.unreached.length === 0 ? 'nodes' : 'nodes that answer'
  }

  /** Returns the JSON that a node answers below `/peer/v1`. Throws if the request fails. */
  async request(peer: NodeRow, path: string): Promise<unknown> {
    return this.#client.get(peer, `/peer/v1${path}`, AbortSignal.timeout(LIMIT_MS))
  }

  /** Asks each of the reached nodes. The checks "nodes" and "peers-http" report the others. */
  async requestAll<T>(
    path: string,
    parse: (answer: unknown) => T,
  ): Promise<readonly PeerResponse<T>[]> {
    return Promise.all(
      this.reached().map(async (peer) => ({
        peer,
        answer: await this.request(peer, path).then(parse, () => undefined),
      })),
    )
  }

  /** Cancels all running requests. */
  async close(): Promise<void> {
    await this.#client.close()
  }
}

/**
 * Reads the nodes and tries to reach them. A lease outlasts a power cut for a while, so it does not count if its node
 * neither answers nor renews it.
 */
async function survey(own: string, store: PostgresNodeStore, client: PeerClient): Promise<Survey> {
  const nodes = await store.all().catch(() => [])
  const tried = nodes.filter(({ name, leftAt }) => name !== own && leftAt === null)
  const ways = new Map(
    await Promise.all(
      tried.map(async ({ name, url }) => [name, await reach(client, name, url)] as const),
    ),
  )
  const doubted = tried.filter(({ name, leased }) => leased && !ways.get(name)?.reached)
  if (doubted.length === 0) return { nodes, ways }
  await delay(RENEWALS_MS)
  const isStill = ({ name, renewedAt }: NodeRow) =>
    doubted.some((was) => was.name === name && was.renewedAt.getTime() === renewedAt.getTime())
  const later = await store.all()
  return { nodes: later.map((node) => (isStill(node) ? { ...node, leased: false } : node)), ways }
}

/** Joins names for a sentence: `node-1, node-2 and node-3`. */
export const listed = (names: readonly string[]): string =>
  new Intl.ListFormat('en-GB').format(names)
