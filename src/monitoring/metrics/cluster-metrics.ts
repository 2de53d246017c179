import type { DatagramCounts, Member } from '../../../cluster/index.ts'
import { NODE_STATES, type NodeState } from '../../nodes/cluster-node.ts'
import { Tally } from '../../system/tally.ts'
import { by, type Metric } from './metric.ts'
import type { NodeHealth } from '../../nodes/health/node-health.ts'

interface MeasuredNode {
  readonly name: string
  readonly state: NodeState
  /** False for a dead or retired node. */
  readonly isExpected: boolean
  readonly health: NodeHealth
  readonly lostSessions: number
}

interface ClusterSource {
  /** All nodes, including lost and offline ones. */
  readonly nodes: readonly MeasuredNode[]
  readonly members: readonly Member[]
  /** The names of running nodes to which this node cannot connect. */
  readonly unreachable: readonly string[]
  /** Returns the round-trip time of a member in ms; undefined if unknown. */
  readonly roundTrip: (name: string) => number | undefined
  readonly datagrams: DatagramCounts
  /** How often other members were suspected, and marked as failed, since the start. */
  readonly suspicions: number
  readonly failures: number
}

const MEMBER_STATES = ['alive', 'suspect', 'leaving', 'failed'] as const satisfies Member['state'][]

/** Returns a gauge with one value for each node of the cluster. */
function byMember(
  name: Metric<ClusterSource>['name'],
  help: string,
  value: (node: MeasuredNode) => number | boolean,
): Metric<ClusterSource> {
  return {
    name,
    type: 'gauge',
    help,
    labels: ['member'],
    read: ({ nodes }) => nodes.map((node) => [{ member: node.name }, Number(value(node))]),
  }
}

export const CLUSTER_METRICS: readonly Metric<ClusterSource>[] = [
  {
    name: 'atelier_nodes',
    type: 'gauge',
    help: 'Nodes of the cluster by state, as this node sees them. Lost: its sessions are marked as lost. Offline: it shut down normally.',
    labels: ['state'],
    read: ({ nodes }) => {
      const states = nodes.map(({ state }) => state)
      return by('state', new Tally(NODE_STATES, states).counts)
    },
  },
  byMember(
    'atelier_node_lost',
    '1 while a node does not respond although it was not shut down, retired or declared dead, by its name; otherwise 0.',
    ({ state, isExpected }) => isExpected && (state === 'failed' || state === 'lost'),
  ),
  byMember(
    'atelier_node_offline',
    '1 while a node is shut down and not removed, retired or declared dead, by its name; otherwise 0.',
    ({ state, isExpected }) => isExpected && state === 'offline',
  ),
  byMember(
    'atelier_node_demoted',
    '1 while a running node comes last because its starts fail, by its name; otherwise 0.',
    ({ state, health }) => state === 'alive' && health.state === 'demoted',
  ),
  {
    name: 'atelier_node_unhealthy',
    type: 'gauge',
    help: '1 for each running node that takes no new work because its checks fail, with the reason.',
    labels: ['member', 'reason'],
    read: ({ nodes }) =>
      nodes
        .filter(({ state, health }) => state === 'alive' && health.state === 'unhealthy')
        .map(({ name, health }) => [{ member: name, reason: health.reason ?? '' }, 1]),
  },
  byMember(
    'atelier_lost_sessions',
    'Sessions in state Lost, by the name of their node.',
    ({ lostSessions }) => lostSessions,
  ),
  {
    name: 'atelier_unreachable_nodes',
    type: 'gauge',
    help: '1 for each running node to which this node cannot connect although other nodes can.',
    labels: ['member'],
    read: ({ unreachable }) => unreachable.map((member) => [{ member }, 1] as const),
  },
  {
    name: 'atelier_gossip_members',
    type: 'gauge',
    help: 'Members by gossip state, as this node sees them, including itself.',
    labels: ['state'],
    read: ({ members }) => {
      const states = members.map(({ state }) => state)
      return by('state', new Tally(MEMBER_STATES, states).counts)
    },
  },
  {
    name: 'atelier_gossip_round_trip_seconds',
    type: 'gauge',
    help: 'Round-trip time of the last probe of another member, by its name.',
    labels: ['member'],
    read: ({ members, roundTrip }) =>
      members.flatMap(({ name, state }) => {
        const ms = state === 'failed' ? undefined : roundTrip(name)
        return ms === undefined ? [] : [[{ member: name }, ms / 1000] as const]
      }),
  },
  {
    name: 'atelier_gossip_suspicions_total',
    type: 'counter',
    help: 'Number of times that another member missed its probes and was suspected.',
    read: ({ suspicions }) => suspicions,
  },
  {
    name: 'atelier_gossip_failures_total',
    type: 'counter',
    help: 'Number of times that another member was marked as failed.',
    read: ({ failures }) => failures,
  },
  {
    name: 'atelier_gossip_datagrams_total',
    type: 'counter',
    help: 'Gossip datagrams: received, sent, and not sent because there was no route.',
    labels: ['direction'],
    read: ({ datagrams: { received, sent, unsent } }) =>
      by('direction', { received, sent, unsent }),
  },
  {
    name: 'atelier_gossip_rejected_datagrams_total',
    type: 'counter',
    help: 'Rejected gossip datagrams by reason, such as an unknown key, a wrong clock or an invalid seal.',
    labels: ['reason'],
    read: ({ datagrams }) => by('reason', datagrams.rejected),
  },
]
