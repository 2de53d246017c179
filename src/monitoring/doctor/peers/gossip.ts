import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { failed, ok, skipped, type Check, type Finding } from '../check.ts'
import { listed, type DoctorPeers } from './doctor-peers.ts'

const POLL_MS = 1000
/** Members that cannot hear each other try again within two gossip rounds of 5 s. */
const PATIENCE_MS = 20_000

const heardBody = z.record(z.string(), z.number().nullable())

/** Whether datagrams arrive, by the names of sender and receiver. */
interface Ways {
  readonly from: string
  readonly to: string
  readonly heard: boolean
}

/** Waits until datagrams have arrived directly between this node and each other node, in both directions. */
export const gossip: Check = {
  name: 'gossip',
  area: 'cluster',
  looksAt: 'gossip between nodes (UDP), in both directions',
  dependsOn: ['cluster-key', 'clock'],
  async run({ peers, config, signal }) {
    const asked = await peers()
    const { own } = asked
    const others = asked.reached()
    if (own === undefined) return skipped('This node is offline.')
    const begin = performance.now()
    const patience = PATIENCE_MS + others.length * 500
    let ways: readonly Ways[] = []
    for (;;) {
      const since = performance.now() - begin
      ways = await waysOf(asked, own.name, since)
      const isDone = ways.every(({ heard }) => heard)
      if (isDone || since > patience) break
      await delay(POLL_MS, undefined, { signal })
    }
    return judgedWays(
      ways,
      own.name,
      own.gossipAddress?.split(':').at(-1) ?? String(config.gossip.port),
    )
  },
}

async function waysOf(asked: DoctorPeers, own: string, since: number): Promise<readonly Ways[]> {
  const all = [...asked.reached(), ...(asked.own === undefined ? [] : [asked.own])]
  const heard = await Promise.all(
    all.map(async (node) => ({
      to: node.name,
      by: await asked.request(node, '/heard').then(
        (answer) => heardBody.parse(answer),
        () => undefined,
      ),
    })),
  )
  return heard.flatMap(({ to, by }) => {
    // The check of HTTP reports nodes that do not answer.
    if (by === undefined) return []
    const senders = to === own ? asked.reached().map(({ name }) => name) : [own]
    return senders.map((from) => {
      const ago = by[from]
      return { from, to, heard: typeof ago === 'number' && ago <= since }
    })
  })
}

/** Returns the result for these directions, for the node `own`. */
function judgedWays(ways: readonly Ways[], own: string, port: string): Finding {
  const silent = ways.filter(({ heard }) => !heard)
  const [first] = silent
  if (ways.length === 0) return skipped('No node reports which gossip it receives.')
  if (first === undefined) {
    const others = new Set(ways.map(({ from, to }) => (from === own ? to : from)))
    return ok(`Gossip works between this node and ${listed([...others])}, in both directions.`)
  }
  const peer = first.from === own ? first.to : first.from
  const isBothWays = silent.some(({ from, to }) => from === first.to && to === first.from)
  return failed(
    isBothWays
      ? `Gossip does not work between ${own} and ${peer}.`
      : `Gossip from ${first.from} does not reach ${first.to}. The other direction works.`,
    `Open UDP port ${port} in the firewalls of both servers, for incoming and outgoing traffic.`,
  )
}
