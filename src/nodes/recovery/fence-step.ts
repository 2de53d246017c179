import { isExpected, type NodeRow, type NodeState } from '../cluster-node.ts'

export type FenceStep =
  | { readonly do: 'nothing' | 'fence' }
  | { readonly do: 'refuse'; readonly reason: string }

type SeenNode = Pick<NodeRow, 'leased' | 'lostAt' | 'now' | 'deadAt' | 'retiredAt'> & {
  readonly state: NodeState
}

interface FenceFacts {
  readonly nodes: readonly SeenNode[]
  /** For how many ms this node has reached the database, beyond the duration of a lease. */
  readonly connectedFor: number
  /** For how many ms a node must be lost. */
  readonly after: number
}

/** Decides whether to switch off the server of a node that has lost sessions. */
export function fenceStep({ state, lostAt, now }: SeenNode, facts: FenceFacts): FenceStep {
  const { nodes, connectedFor, after } = facts
  // An offline node was stopped on purpose, and its sessions may still run.
  if (state !== 'lost' || lostAt === null) return { do: 'nothing' }
  // No node can renew its lease while the database is away, so that time does not count.
  if (Math.min(now.getTime() - lostAt.getTime(), connectedFor) < after) return { do: 'nothing' }
  const expected = nodes.filter((node) => node.state !== 'offline' && isExpected(node))
  const missing = expected.filter((each) => !each.leased || each.state === 'failed')
  if (missing.length * 2 <= expected.length) return { do: 'fence' }
  const reason = `${missing.length} of ${expected.length} nodes are missing, so the network may be the cause.`
  return { do: 'refuse', reason }
}
