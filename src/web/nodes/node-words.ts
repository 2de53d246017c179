import type { NodeJson } from '../../api/nodes/node-json.ts'
import { type NodeSummary, type ShownState, summarizeNode } from '../../nodes/node-summary.ts'
import { formatMoment } from '../format/format-moment.ts'
import { sessionCount } from '../home/bulk-words.ts'
import { counted } from '../list/bulk.ts'

export const NODE_WORDS: Readonly<Record<ShownState, string>> = {
  ready: 'Ready',
  draining: 'Draining',
  retired: 'Retired',
  unhealthy: 'Unhealthy',
  restarting: 'Restarting',
  unreachable: 'Unreachable',
  off: 'Off',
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

/** Returns the state of a node and its reason. `now` is the server's time in ms. */
export function summarize(node: NodeJson, now: number): NodeSummary {
  return summarizeNode(node, { now, format: (time) => formatMoment(Date.parse(time), now) })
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
  const stateOf = (node: NodeJson) => summarize(node, Date.now()).state
  const states = new Map(before.map((node) => [node.name, stateOf(node)]))
  const names = new Set(now.map(({ name }) => name))
  return [
    ...now
      .filter((node) => states.get(node.name) !== stateOf(node))
      .map((node) => `${node.name} is now ${NODE_WORDS[stateOf(node)]}.`),
    ...before.filter(({ name }) => !names.has(name)).map(({ name }) => `${name} was removed.`),
  ].join(' ')
}

/** Says what keeps running on a node that is drained without a deadline. */
export function stayingWork({ sessions, jobs }: Pick<NodeJson, 'sessions' | 'jobs'>): string {
  if (sessions + jobs === 0) return 'It has no sessions and no jobs, so you can stop it right away.'
  const work = [
    ...(sessions > 0 ? [sessionCount(sessions)] : []),
    ...(jobs > 0 ? [counted('job', jobs)] : []),
  ]
  return `Its ${work.join(' and ')} ${sessions + jobs === 1 ? 'keeps' : 'keep'} running.`
}
