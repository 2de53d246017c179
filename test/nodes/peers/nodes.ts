import type { Peer } from '../../../src/nodes/peers/known-peers.ts'
import { SealedHops } from '../../../src/nodes/peers/sealed-hops.ts'
import type { Session } from '../../../src/sessions/session.ts'
import { HOP_KEY, stage, type Teardown } from '../../gateway/proxy/stage.ts'
import { WAIT_LIMIT_MS } from '../../fixtures/until.ts'

/** Short pauses between retries, and a total time that is long enough for every test. */
const WAIT_TIMES = { pauseMs: 5, maxMs: WAIT_LIMIT_MS }

/** A group of test nodes that know each other as peers. */
export class TestNodes {
  readonly peers = new Map<string, Peer>()
  /** Peers as single nodes see them, by the name of that node. */
  readonly own = new Map<string, Peer>()
  /** The sessions that nodes have read again. Each time, `onRefresh` is called. */
  readonly refreshed: string[] = []
  onRefresh: (sessionId: string) => void = () => {}
  readonly #t: Teardown

  constructor(t: Teardown) {
    this.#t = t
  }

  /** Starts a node that knows these sessions. */
  async start(
    node: string,
    sessions: readonly Session[],
    parts: Partial<
      Pick<
        Parameters<typeof stage>[1],
        'port' | 'apps' | 'waitTimes' | 'control' | 'tls' | 'peerTls'
      >
    > = {},
  ) {
    const running = await stage(this.#t, {
      waitTimes: WAIT_TIMES,
      ...parts,
      node,
      sessions,
      upgradeTimes: { handshakeMs: WAIT_LIMIT_MS, lingerMs: 100 },
      peers: {
        get: (name) => {
          const own = this.own.get(node)
          return own?.name === name ? own : this.peers.get(name)
        },
        refresh: (id) => {
          this.refreshed.push(`${node}: ${id}`)
          this.onRefresh(id)
          return Promise.resolve()
        },
      },
    })
    this.knows(node, running.port)
    return running
  }

  /** Sets the port at which all nodes expect this node. */
  knows(name: string, port: number, changes: Partial<Peer> = {}): void {
    this.peers.set(name, { name, url: `http://127.0.0.1:${port}`, failed: false, ...changes })
  }
}

/** Returns the header with which the node `from` forwards a request. */
export function hopFrom(
  from: string,
  line: { method?: string; url: string },
  hop: { session: string; to: string; client?: { address: string; scheme: 'http' | 'https' } },
  { key = HOP_KEY, now = Date.now }: { key?: Buffer; now?: () => number } = {},
): { 'x-atelier-hop': string } {
  const hops = new SealedHops({ key, node: from, now })
  const client = { address: '192.0.2.7', scheme: 'https' } as const
  return { 'x-atelier-hop': hops.seal({ method: 'GET', ...line }, { client, ...hop }) }
}
