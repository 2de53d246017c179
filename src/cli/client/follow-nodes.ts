import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { NodeFacts } from '../../gateway/nginx.ts'
import { ApiClient } from './api-client.ts'
import { CommandFailure } from '../failure.ts'

/** Nodes send an event every 2 s, so a node that is silent for this long hangs. */
const SILENCE_MS = 8000
const AGAIN_MS = 1000

const nodesEvent = z.object({
  items: z.array(
    z.object({
      name: z.string(),
      state: z.string(),
      url: z.string(),
      seenAt: z.string(),
      retiredAt: z.string().optional(),
    }),
  ),
})
const problemEvent = z.object({ error: z.object({ code: z.string(), message: z.string() }) })

export interface NodeFollower {
  /** The addresses of nodes or of their load balancer. The nodes found there are asked too. */
  readonly addresses: readonly string[]
  readonly token: string
  /** Called with all nodes every 2 s, and whenever they may have changed. */
  readonly onNodes: (nodes: readonly NodeFacts[]) => Promise<void>
  /** Called when a node does not answer or stops answering. The next node is asked then. */
  readonly onProblem: (address: string, error: unknown) => void
  readonly signal: AbortSignal
}

/** Follows the nodes until `signal` is aborted, through any node that answers. */
export async function followNodes(parts: NodeFollower): Promise<void> {
  const { addresses, onNodes, onProblem, signal } = parts
  let learned: readonly string[] = []
  // Only use protocols of the given addresses, so that the token never goes over plain HTTP by surprise.
  const protocols = addresses.map((address) => new URL(address).protocol)
  for (let turn = 0; !signal.aborted; turn++) {
    const all = [...new Set([...addresses, ...learned])]
    const address = all[turn % all.length] ?? ''
    try {
      for await (const nodes of nodesBy(address, parts)) {
        learned = nodes
          .filter(
            ({ state, url }) => state === 'alive' && protocols.includes(new URL(url).protocol),
          )
          .map(({ url }) => new URL(url).origin)
        await onNodes(nodes)
      }
    } catch (error) {
      if (!signal.aborted) onProblem(address, error)
    }
    await delay(AGAIN_MS, undefined, { signal }).catch(() => undefined)
  }
}

/** Returns all nodes. If none of the addresses answers, throws the error of the last one. */
export async function fetchNodes(
  parts: Pick<NodeFollower, 'addresses' | 'token'>,
): Promise<readonly NodeFacts[]> {
  let problem: unknown
  for (const address of parts.addresses) {
    const reported = nodesBy(address, { ...parts, signal: new AbortController().signal })
    try {
      for await (const nodes of reported) return nodes
    } catch (error) {
      problem = error
    }
  }
  throw problem
}

/** Yields the nodes as the node at this address reports them. Throws if it reports a problem or the stream ends. */
async function* nodesBy(
  address: string,
  { token, signal }: Pick<NodeFollower, 'token' | 'signal'>,
): AsyncGenerator<readonly NodeFacts[]> {
  const client = new ApiClient({
    address,
    headers: { authorization: `Bearer ${token}` },
    silenceMs: SILENCE_MS,
  })
  for await (const { event, data } of client.events('/api/v1/nodes/events', signal)) {
    if (event === 'nodes') yield nodesEvent.parse(JSON.parse(data)).items
    if (event === 'problem') {
      const { code, message } = problemEvent.parse(JSON.parse(data)).error
      throw new CommandFailure(code, message)
    }
  }
  throw new CommandFailure('NOT_RUNNING', `${address} closed the connection.`)
}
