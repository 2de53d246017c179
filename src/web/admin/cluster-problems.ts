import type { DashboardJson } from '../../api/admin/dashboard-json.ts'
import type { NodeJson } from '../../api/nodes/node-json.ts'
import { NOTABLE_CLOCK_DIFFERENCE_MS } from '../../nodes/cluster-node.ts'
import { formatMoment } from '../format/format-moment.ts'
import { formatBytesOf } from '../../system/formats/format-usage.ts'
import { counted } from '../list/bulk.ts'
import { isHere } from '../nodes/node-words.ts'

/** From this share of a server's memory, the next session may cause the kernel to kill programs. */
const FULL = 0.9

/** Something that needs an administrator. */
export interface ClusterProblem {
  readonly says: string
  readonly fix: string
}

/** The Launcher clusters of the node that responds, or `silent` if its Launcher does not answer. */
export type LauncherState =
  | readonly { readonly name: string; readonly state: string; readonly problem: string | null }[]
  | 'silent'

/** Returns what needs an administrator, missing nodes first. A node that was shut down without sessions needs none, nor does a dead or retired one. */
export function clusterProblems(
  {
    nodes,
    capacity,
    gpuProblems = [],
  }: Pick<DashboardJson, 'nodes' | 'capacity'> & Partial<DashboardJson>,
  launcher: LauncherState,
  now: number,
): readonly ClusterProblem[] {
  const here = nodes.filter(isHere)
  const away = nodes.filter((node) => !isHere(node) && !node.deadAt && !node.retiredAt)
  const isDrained =
    here.length > 0 &&
    here.every(({ draining, deadline }) => draining && deadline?.passed !== false)
  return [
    ...away.filter(({ state }) => state !== 'offline').map((node) => absence(node, now)),
    ...away
      .filter(({ state, sessions }) => state === 'offline' && sessions > 0)
      .map((node) => absence(node, now)),
    ...launcherProblems(launcher, nodes.find(({ self }) => self)?.name ?? 'this node'),
    ...(isDrained
      ? [
          {
            says: 'All running nodes are drained, so no session can start.',
            fix: 'Undrain a node.',
          },
        ]
      : []),
    ...here.flatMap((node) => nodeProblems(node, now)),
    ...gpuProblems.map(({ node, readProblem, denyProblem }) => ({
      says:
        denyProblem === null
          ? `${node} cannot read its GPUs, so it assigns none. ${readProblem}`
          : `The kernel of ${node} cannot deny GPUs, so each session there can open all of them.`,
      fix: `The doctor on ${node} names the cause.`,
    })),
    ...capacity
      .filter(({ usedMemoryBytes, memoryBytes }) => usedMemoryBytes >= FULL * memoryBytes)
      .map(({ node, usedMemoryBytes, memoryBytes }) => ({
        says: `Sessions and jobs use ${formatBytesOf(usedMemoryBytes, memoryBytes)} of the memory of ${node}.`,
        fix: 'Ask the users with the most memory to stop some, or drain the node.',
      })),
  ]
}

function absence({ name, state, sessions, seenAt }: NodeJson, now: number): ClusterProblem {
  const what =
    state === 'offline'
      ? 'was shut down.'
      : `does not respond, and was not shut down. Last seen ${formatMoment(Date.parse(seenAt), now)}.`
  const held = sessions === 0 ? '' : ` Users cannot reach its ${counted('session', sessions)}.`
  return {
    says: `${name} ${what}${held}`,
    fix: 'Start it again. If it is gone for good, remove it on the page Cluster.',
  }
}

function launcherProblems(launcher: LauncherState, node: string): readonly ClusterProblem[] {
  const fix = `The doctor on ${node} names the cause.`
  if (launcher === 'silent') return [{ says: `The Launcher of ${node} does not answer.`, fix }]
  return launcher
    .filter(({ state }) => state !== 'Available')
    .map(({ name, problem }) => ({
      says: `The Launcher cluster ${name} is unavailable${problem === null ? '.' : `: ${problem}`}`,
      fix,
    }))
}

function nodeProblems(node: NodeJson, now: number): readonly ClusterProblem[] {
  const { name, unreachable, listening, clockAheadMs, leaseUntil, health } = node
  const clockOff = Math.abs(clockAheadMs ?? 0)
  const ofDatabase =
    Date.parse(leaseUntil) < now
      ? `${name} runs, but does not reach the database.`
      : listening === false &&
        `${name} gets no notifications from the database, so it shows changes late.`
  return [
    health?.reason != null && `${name} is ${health.state}. ${health.reason}`,
    ofDatabase,
    // Both nodes of a pair list each other.
    ...unreachable
      .filter((other) => other > name)
      .map((other) => `${name} and ${other} cannot connect to each other.`),
    clockOff > NOTABLE_CLOCK_DIFFERENCE_MS &&
      `The clock of ${name} differs from the database's by ${Math.round(clockOff / 1000)} s.`,
  ]
    .filter((says) => says !== false)
    .map((says) => ({ says, fix: `The doctor on ${name} names the cause.` }))
}
