import type { Figure, Grid, Result } from '../report/result.ts'
import { type ProcessReading, SERVICES } from './process-reading.ts'
import type { Reading } from './readings.ts'

const [KIB, MIB] = [1024, 1024 * 1024]

/** Two readings, with the measured work between them. */
interface Span {
  readonly from: Reading
  readonly to: Reading
}

/** A time without requests, and a reading after a garbage collection at its end. */
export interface Rest extends Span {
  readonly collected: Reading
}

/** The measurements at one number of sessions. */
export interface AtSize {
  readonly size: number
  /** The last starts before this size. */
  readonly starts: Span & { readonly count: number }
  readonly rest: Rest
}

/** All measurements of a run, in their order. */
export interface LoadMeasurements {
  readonly empty: Rest
  readonly small: AtSize
  readonly large: AtSize
  readonly sockets: {
    readonly count: number
    readonly opened: Reading
    /** From the moment when half of them vanished until all were closed. */
    readonly seconds: number
    readonly left: number
    readonly broken: number
    readonly rest: Rest
  }
  readonly classSeconds: number
  readonly emptied: Rest
  /** Requests that got the status 503 and were repeated. */
  readonly refusals: number
}

/** Returns one figure of a reading. */
type Meter = (reading: Reading) => number

const all =
  (field: keyof ProcessReading): Meter =>
  (reading) =>
    SERVICES.reduce((sum, service) => sum + reading[service][field], 0)
const cpu: Meter = (reading) => all('cpuMs')(reading) + reading.postgresCpuMs
const statements: Meter = (reading) => reading.statements
const delay: Meter = (reading) => Math.max(...SERVICES.map((service) => reading[service].delayMs))
const PARTS: readonly (readonly [string, Meter])[] = [
  ...SERVICES.map((name) => [name, (reading: Reading) => reading[name].cpuMs] as const),
  ['Postgres', (reading) => reading.postgresCpuMs],
]

/** Turns the measurements into figures. Each cost of a session is what it adds to the empty cluster. */
export function loadResult(measured: LoadMeasurements): Result {
  const { small, large, sockets, classSeconds } = measured
  const costs = costGrid(measured)
  const growth = costs.rows.flatMap(({ name, cells }) =>
    name.startsWith(' ') ? [] : [Number(cells[2])],
  )
  const added = (meter: Meter) =>
    (meter(sockets.opened) - meter(large.rest.collected)) / sockets.count
  const figures: Figure[] = [
    { name: 'largest growth of a cost', value: Math.max(...growth), unit: 'x' },
    ...returns(measured),
    {
      name: 'WebSockets that stayed open or broke',
      value: sockets.left + sockets.broken,
      unit: '',
    },
    { name: 'requests repeated after a 503', value: measured.refusals, unit: '' },
    { name: 'vanished WebSockets closed after', value: sockets.seconds, unit: 's' },
    { name: 'memory of a WebSocket', value: added(all('residentBytes')) / KIB, unit: 'KiB' },
    {
      name: 'starting getent and id, while sessions start',
      value: lookups(large.starts),
      unit: '%',
    },
    { name: 'starting getent and id, at rest', value: lookups(large.rest), unit: '%' },
    { name: 'class started after', value: classSeconds, unit: 's' },
  ]
  return {
    benchmark: 'load',
    title: `load: ${small.size}, then ${large.size} sessions on three nodes, and ${sockets.count} WebSockets`,
    unit: 'sessions',
    series: [],
    figures,
    grids: [costs, stateGrid(measured)],
  }
}

function used({ from, to }: Span, meter: Meter): number {
  return meter(to) - meter(from)
}

/** Returns the part of the nodes' working time in which they have started getent and id, in %. */
function lookups(span: Span): number {
  return (100 * used(span, ({ node }) => node.lookupMs)) / used(span, ({ node }) => node.busyMs)
}

function perSecond(span: Span, meter: Meter): number {
  return (1000 * used(span, meter)) / used(span, ({ at }) => at)
}

function costGrid({ empty, small, large }: LoadMeasurements): Grid {
  const idle = (meter: Meter) => (at: AtSize) =>
    (perSecond(at.rest, meter) - perSecond(empty, meter)) / at.size
  // Leaves out what the cluster and its sessions would have used in that time anyway.
  const start = (meter: Meter) => (at: AtSize) => {
    const present = at.size - at.starts.count / 2
    const anyway = perSecond(empty, meter) + present * idle(meter)(at)
    const seconds = used(at.starts, (each) => each.at) / 1000
    return (used(at.starts, meter) - anyway * seconds) / at.starts.count
  }
  const memory = (meter: Meter) => (at: AtSize) =>
    (meter(at.rest.collected) - meter(empty.collected)) / at.size / KIB
  const row = (name: string, cost: (at: AtSize) => number) => ({
    name,
    cells: [cost(small), cost(large), cost(large) / cost(small)],
  })
  return {
    title: 'Cost of one session',
    columns: [`at ${small.size}`, `at ${large.size}`, 'growth'],
    rows: [
      row('start: processor ms', start(cpu)),
      ...PARTS.map(([name, meter]) => row(`  ${name}`, start(meter))),
      row('idle: processor ms per second', idle(cpu)),
      ...PARTS.map(([name, meter]) => row(`  ${name}`, idle(meter))),
      row('heap KiB', memory(all('heapBytes'))),
      row('  resident KiB', memory(all('residentBytes'))),
      row('start: statements', start(statements)),
      // The sessions add almost none, so a ratio of the differences would be noise.
      row('idle: statements per hour', (at) => (3600 * perSecond(at.rest, statements)) / at.size),
    ],
  }
}

/** Compares the cluster after the WebSockets and after the sessions with the cluster before them. */
function returns({ empty, large, sockets, emptied }: LoadMeasurements): Figure[] {
  const pairs = [
    [large.rest, sockets.rest],
    [empty, emptied],
  ] as const
  const worst = (compare: (before: Rest, after: Rest) => number) =>
    Math.max(...pairs.map(([before, after]) => compare(before, after)))
  const [heap, descriptors] = [all('heapBytes'), all('descriptors')]
  return [
    {
      name: 'heap afterwards',
      value: worst((before, after) => heap(after.collected) / heap(before.collected)),
      unit: 'x',
    },
    {
      name: 'more descriptors afterwards',
      value: worst((before, after) => descriptors(after.collected) - descriptors(before.collected)),
      unit: '',
    },
    {
      name: 'event-loop delay afterwards',
      // Shorter delays are the scheduler's.
      value: worst((before, after) => delay(after.to) / Math.max(10, delay(before.to))),
      unit: 'x',
    },
  ]
}

function stateGrid({ empty, small, large, sockets, emptied }: LoadMeasurements): Grid {
  const row = (name: string, reading: Reading, rest?: Rest) => ({
    name,
    cells: [
      all('residentBytes')(reading) / MIB,
      ...SERVICES.map((service) => reading[service].heapBytes / MIB),
      all('descriptors')(reading),
      rest?.to.node.delayMs,
      rest && delay(rest.to),
      rest && perSecond(rest, cpu) / 10,
      rest && perSecond(rest, statements),
    ],
  })
  const resting = (name: string, rest: Rest) => row(name, rest.collected, rest)
  return {
    title: 'All three servers together; memory in MiB, p99 of the event-loop delay in ms',
    columns: [
      'resident',
      ...SERVICES.map((name) => `${name} heap`),
      'descriptors',
      'node delay',
      'any delay',
      'CPU %',
      'statements/s',
    ],
    rows: [
      resting('empty', empty),
      resting(`${small.size} sessions`, small.rest),
      resting(`${large.size} sessions`, large.rest),
      row('with WebSockets', sockets.opened),
      resting('WebSockets gone', sockets.rest),
      resting('sessions gone', emptied),
    ],
  }
}
