import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterNode, ClusterNodes, NodeWork } from './cluster-nodes.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { CommandFailure } from '../failure.ts'
import type { Outage } from './outage.ts'
import { ownCommand } from '../../system/own-command.ts'

const POLL_MS = 500

/** Failures that are temporary while nodes restart one after the other. */
const PASSING: readonly string[] = [
  'NOT_RUNNING',
  'NOT_ATELIER',
  'NODE_STOPPING',
  'DATABASE_UNAVAILABLE',
  'TOO_MANY_REQUESTS',
]

/**
 * Waits until a drained node has no sessions and jobs and its deadline has passed, or until a retiring one has retired.
 * Returns the node. Calls `say` with what is left after each change. Throws a CommandFailure if the node is undrained or
 * removed, or is lost with its work.
 */
export async function untilDrained(
  nodes: Pick<ClusterNodes, 'find' | 'workOf'>,
  drained: ClusterNode,
  {
    say,
    outage,
    signal,
  }: {
    readonly say: (left: string) => void
    readonly outage: Outage
    readonly signal: AbortSignal
  },
): Promise<ClusterNode> {
  const { name } = drained
  let said: string | undefined
  for (let node = drained; ;) {
    if (!node.draining || (drained.retiring && !node.retiring)) {
      throw new CommandFailure(
        'NODE_UNDRAINED',
        `${name} was undrained, so it gets new sessions again.`,
      )
    }
    if (isDone(node)) return node
    if (node.lostAt !== null && node.sessions + node.jobs > 0) {
      throw new CommandFailure(
        'NODE_LOST',
        `${name} does not respond, so its ${heldBy(node)} cannot stop. Start the node. If its server is off, run: ${ownCommand(`node declare-dead ${name}`)}`,
      )
    }
    const work = node.deadline?.passed ? await nodes.workOf(name).catch(() => []) : []
    const left = [
      `${heldBy(node)}.`,
      ...work.map((each) => workLine({ ...each, cpuPercent: null })),
    ].join('\n')
    const isAboutToRetire = node.retiring && node.sessions + node.jobs === 0
    if (left !== said && !isAboutToRetire) say((said = left))
    await delay(POLL_MS, undefined, { signal })
    node = (await findIfPossible(nodes, name, outage)) ?? node
  }
}

function isDone({ retiring, retiredAt, sessions, jobs, deadline }: ClusterNode): boolean {
  if (retiring) return retiredAt !== undefined
  // Until its deadline, the node may get new work.
  return sessions === 0 && jobs === 0 && deadline?.passed !== false
}

/** Describes the sessions and jobs of a node in words. */
export function heldBy({ sessions, jobs }: Pick<ClusterNode, 'sessions' | 'jobs'>): string {
  const held = formatCount(sessions, 'session')
  if (jobs === 0) return held
  return `${held} and ${formatCount(jobs, 'job')}`
}

/** Describes a session or job in an indented line. */
export function workLine({ id, user, ide, state, cpuPercent }: NodeWork): string {
  const cpu = cpuPercent == null ? '' : `, ${Math.round(cpuPercent)} % CPU`
  return `  ${id}  ${user}  ${ide}  ${state}${cpu}`
}

async function findIfPossible(
  nodes: Pick<ClusterNodes, 'find'>,
  name: string,
  outage: Outage,
): Promise<ClusterNode | undefined> {
  try {
    const found = await nodes.find(name)
    outage.over()
    return found
  } catch (error) {
    if (!(error instanceof CommandFailure && PASSING.includes(error.code))) throw error
    outage.failed(error)
    return undefined
  }
}
