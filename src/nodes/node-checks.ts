import { setTimeout as delay } from 'node:timers/promises'
import { ownCommand } from '../system/own-command.ts'
import { type ClusterRow, MIN_PROTOCOL_LEVEL, type NodeRow } from './cluster-node.ts'

/** Maximum time in ms in which a service must respond. */
const READY_MS = 2000

/**
 * Maximum difference between a node's clock and the database's, in ms. Above it, the node does not
 * come online.
 */
export const MAX_CLOCK_DIFFERENCE_MS = 30_000

/** The facts about a starting node that are compared with the cluster. */
export interface OwnFacts {
  readonly name: string
  readonly keyFingerprint: string
  readonly keyFile: string
  /** The commands that restrict access to the key file to this node. */
  readonly closeKeyFile: string
  readonly protocol: number
  readonly enabled: boolean
}

/** Explains why a node cannot join the cluster, and how to fix it. */
export class JoinError extends Error {
  override readonly name = 'JoinError'
}

/**
 * Throws a JoinError if this node does not match the cluster of the database: its key or protocol
 * differs, or its clock differs by more than 30 s.
 */
export function checkCluster(own: OwnFacts, cluster: ClusterRow, asked: ClockReadTimes): void {
  if (own.keyFingerprint !== cluster.keyFingerprint) {
    throw new JoinError(
      `The cluster key of this node (${own.keyFingerprint}) differs from the key of the cluster in this database (${cluster.keyFingerprint}). Copy the key file of another node to ${own.keyFile} and restrict access to it: ${own.closeKeyFile}. If the cluster's key is lost, stop all nodes and run "${ownCommand('cluster reset --yes')}".`,
    )
  }
  if (own.protocol !== cluster.protocol) {
    throw new JoinError(
      `This node uses version ${own.protocol} of the protocol between nodes, but the cluster uses version ${cluster.protocol}. Run the same version of Atelier on all nodes. To change the version, stop all nodes and run "${ownCommand('cluster reset --yes')}" before you start them.`,
    )
  }
  const ahead = clockAhead(cluster.now, asked)
  if (Math.abs(ahead) > MAX_CLOCK_DIFFERENCE_MS) {
    throw new JoinError(
      `${clockSentence(ahead)} The maximum difference is 30 s. Synchronize both clocks (NTP) and start this node again.`,
    )
  }
}

/** Describes a clock that is `ahead` ms ahead of the database's. */
export function clockSentence(ahead: number): string {
  const seconds = Math.round(Math.abs(ahead) / 1000)
  return `The clock of this server is ${seconds} s ${ahead > 0 ? 'ahead of' : 'behind'} the database's clock.`
}

/** The times of this clock, in ms, before and after another clock was read. */
export interface ClockReadTimes {
  readonly askedAt: number
  readonly answeredAt: number
}

/**
 * Returns by how many ms this clock is at least ahead of another clock that returned `other`;
 * negative if it is behind.
 */
export function clockAhead(other: Date, { askedAt, answeredAt }: ClockReadTimes): number {
  const there = other.getTime()
  return there < askedAt ? askedAt - there : Math.min(0, answeredAt - there)
}

/**
 * Throws a JoinError if this node cannot form a cluster with another node that uses the database.
 */
export function checkOthers(own: OwnFacts, nodes: readonly NodeRow[]): void {
  const others = nodes.filter(({ name, leased }) => leased && name !== own.name)
  const tooOld = others.filter(isTooOld)
  if (tooOld.length > 0) throw tooOldError(tooOld)
  if (!own.enabled && others.length > 0) {
    throw new JoinError(
      `The node ${others[0]?.name} already uses this database. To form a cluster, set cluster.enabled = true on both nodes. Otherwise, give this node its own database.`,
    )
  }
  const single = others.find(({ gossipAddress }) => gossipAddress === null)
  if (single !== undefined && own.enabled) {
    throw new JoinError(
      `The node ${single.name} uses this database but does not have the cluster enabled. Set cluster.enabled = true there and restart that node.`,
    )
  }
}

/** True if this node cannot run beside that node. */
export function isTooOld({ protocolLevel }: NodeRow): boolean {
  return protocolLevel < MIN_PROTOCOL_LEVEL
}

/** Builds the error for running nodes that are too old. */
export function tooOldError(nodes: readonly NodeRow[]): JoinError {
  const names = nodes.map(({ name, version }) => `${name} (${version})`).join(', ')
  return new JoinError(
    `These nodes are too old to run beside this version of Atelier: ${names}. Upgrade all nodes to 0.5.0 first, or stop all nodes and upgrade them together.`,
  )
}

/** Builds the error for a node name that another installation uses. */
export function nameTaken(name: string, holder: NodeRow | undefined): JoinError {
  const where = holder === undefined ? '' : ` (${holder.url})`
  return new JoinError(
    `Another server${where} already uses the node name ${name}. Set a different name in node.name. If this server replaces the other one, switch that one off, and run on a node that is online: ${ownCommand(`node declare-dead ${name}`)}`,
  )
}

/**
 * The services that a node needs to handle all requests, by name. Each function throws while its
 * service is unavailable.
 */
export type Needs = Readonly<Record<string, () => Promise<void>>>

/**
 * Checks which services are available. A service that does not respond within 2 s counts as
 * unavailable.
 */
export async function readiness(needs: Needs): Promise<Readonly<Record<string, boolean>>> {
  const checks = Object.entries(needs).map(async ([name, check]) => {
    const usable = check().then(
      () => true,
      () => false,
    )
    return [name, await Promise.race([usable, delay(READY_MS, false, { ref: false })])] as const
  })
  return Object.fromEntries(await Promise.all(checks))
}
