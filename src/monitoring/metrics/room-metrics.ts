import { by, type Metric } from './metric.ts'

/** A node that takes new work. */
interface OpenNode {
  readonly sessions: number
  readonly jobs: number
  /** Undefined if the node does not report it. */
  readonly availableBytes: number | undefined
}

interface RoomSource {
  readonly open: readonly OpenNode[]
  /** How many sessions a node may have; undefined for unlimited. */
  readonly nodeLimit: number | undefined
  readonly freeGpus: number
  /** The work of the whole cluster that waits for room. */
  readonly waiting: Readonly<Record<'session' | 'job', number>>
  /** How often this node has found no place for a session, by reason. */
  readonly refusals: Readonly<Record<string, number>>
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0)

/** What an autoscaler needs. Each node reports the gauges for the whole cluster. */
export const ROOM_METRICS: readonly Metric<RoomSource>[] = [
  {
    name: 'atelier_room_sessions',
    type: 'gauge',
    help: 'Sessions that still fit on the nodes that take new work. Missing without sessions.node_limit.',
    read: ({ open, nodeLimit }) =>
      nodeLimit && sum(open.map(({ sessions }) => Math.max(0, nodeLimit - sessions))),
  },
  {
    name: 'atelier_room_memory_bytes',
    type: 'gauge',
    help: 'Available memory of the nodes that take new work.',
    read: ({ open }) => sum(open.map(({ availableBytes }) => availableBytes ?? 0)),
  },
  {
    name: 'atelier_room_gpus',
    type: 'gauge',
    help: 'Free GPUs of the nodes that take new work.',
    read: ({ freeGpus }) => freeGpus,
  },
  {
    name: 'atelier_room_empty_nodes',
    type: 'gauge',
    help: 'Nodes that take new work and have no session or job.',
    read: ({ open }) => open.filter(({ sessions, jobs }) => sessions + jobs === 0).length,
  },
  {
    name: 'atelier_room_waiting',
    type: 'gauge',
    help: 'Work that waits for a node: sessions that are to start again, and jobs whose node takes no work or lacks free GPUs.',
    labels: ['kind'],
    read: ({ waiting }) => by('kind', waiting),
  },
  {
    name: 'atelier_room_refusals_total',
    type: 'counter',
    help: 'Attempts of this node to start a session that found no room: all nodes were full, lacked free GPUs (gpus), or took no work (closed).',
    labels: ['reason'],
    read: ({ refusals }) => by('reason', refusals),
  },
]
