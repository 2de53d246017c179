import type { NodeJson } from '../../api/nodes/node-json.ts'
import type { NodeState } from '../../nodes/cluster-node.ts'
import { formatMoment } from '../format/format-moment.ts'
import { sessionCount } from '../home/bulk-words.ts'
import { counted } from '../list/bulk.ts'

export const NODE_WORDS: Readonly<Record<NodeState, string>> = {
  alive: 'Alive',
  suspect: 'Suspect',
  leaving: 'Leaving',
  failed: 'Failed',
  lost: 'Lost',
  offline: 'Offline',
}

/** True if a node responds or may respond; only then are its numbers meaningful. */
export function isHere({ state }: Pick<NodeJson, 'state'>): boolean {
  return state === 'alive' || state === 'suspect' || state === 'leaving'
}

/** True if new sessions may be placed on the node. */
export function takesSessions({
  state,
  draining,
  health,
}: Pick<NodeJson, 'state' | 'draining' | 'health'>): boolean {
  return state === 'alive' && !draining && health?.state !== 'unhealthy'
}

type Noticed = Pick<
  NodeJson,
  | 'state'
  | 'draining'
  | 'sessions'
  | 'jobs'
  | 'seenAt'
  | 'leaseUntil'
  | 'lostAt'
  | 'leftAt'
  | 'unreachable'
  | 'deadline'
  | 'health'
  | 'deadAt'
  | 'fenceProblem'
>

/** Explains the state of a node in sentences; none if all is well. `now` is the server's time in ms. */
export function nodeNotices(node: Noticed, now: number): readonly string[] {
  const cut = node.unreachable.map((name) => `No connection to ${name}. Check the network.`)
  return [
    ...stateNotices(node, now),
    ...healthNotices(node, now),
    ...cut,
    ...drainNotices(node, now),
  ]
}

function healthNotices(node: Noticed, now: number): readonly string[] {
  const { health, deadAt, fenceProblem } = node
  if (deadAt) return [`Known to be off since ${formatMoment(Date.parse(deadAt), now)}.`]
  if (fenceProblem) return [`Not switched off. ${fenceProblem}`]
  if (!health?.reason || !isHere(node)) return []
  const effect =
    health.state === 'unhealthy'
      ? 'Gets no new work. Its sessions stay reachable.'
      : 'Comes last until a session starts there.'
  return [health.reason, effect]
}

function stateNotices(node: Noticed, now: number): readonly string[] {
  const at = (time: string): string => formatMoment(Date.parse(time), now)
  const { state, sessions, seenAt, leaseUntil, lostAt, leftAt } = node
  const holds = sessions > 0
  switch (state) {
    case 'alive':
      return []
    case 'suspect':
      return ['Missed a gossip probe. Gets no new sessions until it responds.']
    case 'leaving':
      return ['Shutting down or restarting. Its sessions keep running.']
    case 'failed': {
      const silent = `Does not respond. Last seen ${at(seenAt)}.`
      if (!holds) return [silent]
      const isPast = Date.parse(leaseUntil) <= now
      return [
        silent,
        isPast
          ? 'Its sessions will be marked as lost in a moment.'
          : `Its sessions will be marked as lost at ${at(leaseUntil)}.`,
      ]
    }
    case 'lost': {
      const since = `Lost since ${at(lostAt ?? leaseUntil)}.`
      const back = 'Its sessions come back with it, unless they were started again elsewhere.'
      return holds ? [since, back] : [since]
    }
    case 'offline': {
      const ended = `Shut down at ${at(leftAt ?? leaseUntil)}.`
      return holds ? [ended, 'Its sessions cannot be reached until it starts again.'] : [ended]
    }
  }
}

function drainNotices(node: Noticed, now: number): readonly string[] {
  if (!node.draining) return []
  if (!isHere(node)) return ['Gets no new sessions when it comes back.']
  // Jobs end with the server, as sessions do.
  const runs = node.jobs > 0 ? [`Still runs ${counted('job', node.jobs)}.`] : []
  if (node.deadline !== undefined) {
    const { at, reason, passed } = node.deadline
    const when = `Deadline: ${formatMoment(Date.parse(at), now)}${reason === null ? '' : ` (${reason})`}.`
    if (!passed) return [when, 'Until then it gets only work that no other node accepts.', ...runs]
    if (node.sessions > 0) return [when, `Still has ${sessionCount(node.sessions)}.`, ...runs]
    return [when, ...(runs.length > 0 ? runs : ['Its server may reboot. Undrain it afterwards.'])]
  }
  if (node.sessions > 0) return ['Gets no new sessions. Existing ones keep running.', ...runs]
  if (runs.length > 0) return ['Has no sessions left.', ...runs]
  return ['Has no sessions left and can be stopped.']
}

export function nodeActions(
  node: Pick<NodeJson, 'state' | 'draining'> & Partial<Pick<NodeJson, 'sessions' | 'jobs'>>,
): readonly ('drain' | 'undrain' | 'declare-dead' | 'remove')[] {
  const { state, draining, sessions = 0, jobs = 0 } = node
  const isGone = state === 'failed' || state === 'lost' || state === 'offline'
  return [
    ...(draining ? (['undrain'] as const) : isGone ? [] : (['drain'] as const)),
    ...(isGone && sessions + jobs > 0 ? (['declare-dead'] as const) : []),
    ...(isGone ? (['remove'] as const) : []),
  ]
}

/** Summarizes the cluster: the number of nodes, of those that accept new sessions, and of sessions. */
export function clusterSummary(
  nodes: readonly Pick<NodeJson, 'state' | 'draining' | 'health' | 'sessions'>[],
): string {
  const taking = nodes.filter(takesSessions).length
  const held = nodes.reduce((sum, { sessions }) => sum + sessions, 0)
  const count = nodes.length === 1 ? '1 node' : `${nodes.length} nodes`
  const take =
    taking === nodes.length
      ? ''
      : taking === 0
        ? ', none of which accepts new sessions'
        : `, ${taking} of which ${taking === 1 ? 'accepts' : 'accept'} new sessions`
  return `${count}${take}. ${sessionCount(held)}.`
}

/** Returns the running versions with the names of their nodes; there are several during an upgrade. */
export function versionsOf(
  nodes: readonly Pick<NodeJson, 'name' | 'state' | 'version'>[],
): readonly { readonly version: string; readonly names: readonly string[] }[] {
  const here = nodes.filter(isHere)
  return [...new Set(here.map(({ version }) => version))]
    .toSorted((a, b) => VERSIONS.compare(a, b))
    .map((version) => ({
      version,
      names: here.filter((node) => node.version === version).map(({ name }) => name),
    }))
}

const VERSIONS = new Intl.Collator('en', { numeric: true })

/** Describes new, removed and changed nodes for screen readers. */
export function changedNodes(before: readonly NodeJson[], now: readonly NodeJson[]): string {
  const states = new Map(before.map(({ name, state }) => [name, state]))
  const names = new Set(now.map(({ name }) => name))
  return [
    ...now
      .filter(({ name, state }) => states.get(name) !== state)
      .map(({ name, state }) => `${name} is now ${NODE_WORDS[state]}.`),
    ...before.filter(({ name }) => !names.has(name)).map(({ name }) => `${name} was removed.`),
  ].join(' ')
}
