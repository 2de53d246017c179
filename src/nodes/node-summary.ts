import { formatCount } from '../system/formats/format-count.ts'
import { NOTABLE_CLOCK_DIFFERENCE_MS } from './cluster-node.ts'

/** How long a node may take from its registration to its first gossip, in ms. */
const START_MS = 15_000

/** Allows for the age of a list, and for the clock of its reader. */
const LEASE_SLACK_MS = 60_000

/** The state that pages and commands show for a node. */
export type ShownState =
  | 'ready'
  | 'draining'
  | 'retired'
  | 'unhealthy'
  | 'restarting'
  | 'unreachable'
  | 'off'

export interface NodeSummary {
  readonly state: ShownState
  /** Why the node is in that state, in sentences; null if it is ready. */
  readonly reason: string | null
}

/** The fields of a node in the API that decide its summary. */
export interface NodeFacts {
  readonly state: string
  readonly draining: boolean
  readonly retiring?: boolean | undefined
  readonly retiredAt?: string | undefined
  readonly deadline?:
    | { readonly at: string; readonly reason: string | null; readonly passed: boolean }
    | undefined
  readonly health?: { readonly state: string; readonly reason: string | null } | undefined
  readonly deadAt?: string | undefined
  readonly fenceProblem?: string | undefined
  readonly sessions: number
  readonly jobs: number
  readonly startedAt: string
  readonly seenAt: string
  readonly leaseUntil: string
  readonly leftAt: string | null
  readonly lostAt: string | null
  readonly unreachable: readonly string[]
  readonly clockAheadMs?: number | null | undefined
}

interface Times {
  /** In ms since 1970. */
  readonly now: number
  readonly format: (time: string) => string
}

/** Reduces all that is known about a node to the one state that matters most to administrators. */
export function summarizeNode(node: NodeFacts, times: Times): NodeSummary {
  if (node.retiredAt !== undefined) {
    // The address of an absent node may already belong to another server.
    const next =
      node.state === 'alive' ? 'Its server can be switched off.' : 'The cluster forgets it soon.'
    return { state: 'retired', reason: `It takes no work. ${next}` }
  }
  const trouble = absence(node, times) ?? lostDatabase(node, times) ?? impairment(node)
  if (trouble === undefined) {
    return node.draining
      ? { state: 'draining', reason: drainReason(node, times) }
      : { state: 'ready', reason: null }
  }
  if (!node.draining) return trouble
  const drain = node.retiring ? 'It retires once it is empty.' : 'It stays drained.'
  return { ...trouble, reason: `${trouble.reason} ${drain}` }
}

function absence(node: NodeFacts, { now, format }: Times): NodeSummary | undefined {
  const { state, deadAt, sessions, startedAt, seenAt, leaseUntil, leftAt, lostAt } = node
  if (state === 'alive') return undefined
  const ifSessions = (sentence: string) => (sessions > 0 ? ` ${sentence}` : '')
  if (deadAt) return { state: 'off', reason: `Known to be off since ${format(deadAt)}.` }
  const hasTime = lostAt === null && Date.parse(leaseUntil) > now
  const isStarting = state === 'failed' && now - Date.parse(startedAt) < START_MS
  if (state === 'leaving' || isStarting || (state === 'offline' && hasTime)) {
    return {
      state: 'restarting',
      reason: `It counts as off unless it is back by ${format(leaseUntil)}.`,
    }
  }
  if (state === 'offline') {
    const held = ifSessions('Its sessions cannot be reached until it starts again.')
    return { state: 'off', reason: `Shut down at ${format(leftAt ?? seenAt)}.${held}` }
  }
  if (lostAt === null) {
    const when = hasTime ? `at ${format(leaseUntil)}` : 'in a moment'
    const held = ifSessions(`Its sessions will be marked as lost ${when}.`)
    return { state: 'unreachable', reason: `Last seen ${format(seenAt)}.${held}` }
  }
  const next = node.fenceProblem
    ? ` Not switched off: ${node.fenceProblem.replace(/\.?$/, '.')}`
    : ifSessions('Its sessions come back with it, unless they were started again elsewhere.')
  return { state: 'unreachable', reason: `Lost since ${format(lostAt)}.${next}` }
}

/** Gossip finds a node alive although it cannot renew its lease. */
function lostDatabase(node: NodeFacts, { now, format }: Times): NodeSummary | undefined {
  if (node.lostAt === null && now - Date.parse(node.leaseUntil) < LEASE_SLACK_MS) return undefined
  const reason = `It answers, but has not reached the database since ${format(node.seenAt)}. It gets no new work.`
  return { state: 'unhealthy', reason }
}

function impairment({ health, unreachable, clockAheadMs }: NodeFacts): NodeSummary | undefined {
  const ahead = clockAheadMs ?? 0
  const effect =
    health?.state === 'unhealthy'
      ? 'It gets no new work.'
      : 'It comes last until a session starts there.'
  const reason = [
    health?.reason && `${health.reason} ${effect}`,
    unreachable.length > 0 && `No connection to ${unreachable.join(' and ')}. Check the network.`,
    Math.abs(ahead) > NOTABLE_CLOCK_DIFFERENCE_MS &&
      `Its clock is ${Math.round(Math.abs(ahead) / 1000)} s ${ahead > 0 ? 'ahead' : 'behind'}.`,
  ].find(Boolean)
  return reason ? { state: 'unhealthy', reason } : undefined
}

function drainReason({ retiring, deadline, sessions, jobs }: NodeFacts, { format }: Times): string {
  const why = deadline?.reason == null ? '' : ` (${deadline.reason})`
  const when = deadline === undefined ? '' : `Deadline: ${format(deadline.at)}${why}. `
  const held = [
    ...(sessions > 0 ? [formatCount(sessions, 'session')] : []),
    ...(jobs > 0 ? [formatCount(jobs, 'job')] : []),
  ].join(' and ')
  if (retiring) return `${when}It retires once it is empty${held && `, and still has ${held}`}.`
  if (deadline?.passed === false)
    return `${when}Until then it gets only work that no other node accepts.`
  if (held !== '') return `${when}It gets no new work, and still has ${held}.`
  return `${when}It is empty, so its server may reboot. Undrain it afterwards.`
}
