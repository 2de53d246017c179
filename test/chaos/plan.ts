import { Random } from './random.ts'

export const SERVERS = ['node-1', 'node-2', 'node-3'] as const

/** The simulated users. */
export const USERS = ['ada', 'bob', 'cyd'] as const

/** The faults that are drawn at random. */
export const FAULT_KINDS = [
  'kill-node',
  'kill-launcher',
  'kill-plugin',
  'kill-postgres',
  'kill-server',
  'pause-node',
  'pause-launcher',
  'pause-plugin',
  'pause-postgres',
  'failover',
  'cut',
  'isolation',
  'one-way-cut',
  'loss',
  'deaf-listener',
  'wrong-clock',
  'full-disk',
  'stalled-home',
  'missing-homes',
  'broken-ide',
  'drain',
  'deadline',
  'retirement',
  'read-only-postgres',
] as const

export type FaultKind = (typeof FAULT_KINDS)[number] | 'upgrade'

export interface Fault {
  readonly kind: FaultKind
  /** A server, a user for `stalled-home`, or `database`. */
  readonly target: string
  /** When it begins, in ms after the beginning of its storm. */
  readonly after: number
  /** How long it lasts, in ms. */
  readonly lasts: number
  /** The other side of a cut: servers, `database` or `balancer`. */
  readonly peers?: readonly string[]
  /** The percentage of lost packets, or the seconds by which a clock is ahead. */
  readonly amount?: number
  /** Which packets of the target a one-way cut drops. */
  readonly direction?: 'in' | 'out'
}

/** Faults that overlap. A calm follows each storm, and together they take about a minute. */
export type Storm = readonly Fault[]

/** The time in which users work during a storm, and in which its faults end, in ms. */
export const STORM_MS = 45_000

const FAULTS_PER_STORM = 7
/** Shorter than the time after which the watchdog of systemd would kill a paused node. */
const MAX_MS = 26_000
/** Below and above the 30 s beyond which a node refuses to start, and a wrong time zone. */
const CLOCK_SECONDS = [-7200, -90, -20, 20, 90, 7200]

/** The faults beside the upgrade. No change of today can fix how a release deals with the others. */
const DURING_UPGRADE: readonly FaultKind[] = [
  'kill-node',
  'kill-launcher',
  'kill-plugin',
  'kill-postgres',
  'pause-node',
  'loss',
  'drain',
  'deadline',
]

/**
 * Returns one storm for each minute. The first one upgrades the nodes. The others draw from a shuffled deck, so five
 * minutes contain every kind of fault. A longer run with the same seed begins with the same storms.
 */
export function planOf(seed: number, minutes: number): readonly Storm[] {
  const random = new Random(seed, 'plan')
  const storms = [upgradeStorm(random)]
  const deck: FaultKind[] = []
  while (storms.length < minutes) {
    if (deck.length < FAULTS_PER_STORM) deck.push(...random.shuffled(FAULT_KINDS))
    storms.push(stormOf(deck.splice(0, FAULTS_PER_STORM), random))
  }
  return storms
}

function upgradeStorm(random: Random): Storm {
  const upgrades = random.shuffled(SERVERS).map((target, turn): Fault => ({
    kind: 'upgrade',
    target,
    after: 8000 + turn * 12_000,
    lasts: 0,
  }))
  return inOrder([...upgrades, ...stormOf(random.shuffled(DURING_UPGRADE).slice(0, 3), random)])
}

function stormOf(kinds: readonly FaultKind[], random: Random): Storm {
  // Faults of one server interact most, so most of them hit the same one.
  const unlucky = random.pick(SERVERS)
  const server = () => (random.chance(40) ? unlucky : random.pick(SERVERS))
  return inOrder(kinds.map((kind) => faultOf(kind, server(), random)))
}

/** Returns a fault of this kind with a random time and duration. */
export function faultOf(kind: FaultKind, server: string, random: Random): Fault {
  const isBrief = kind === 'kill-plugin' || (kind.startsWith('kill-') && random.chance(40))
  // An isolated node must stay away for longer than its lease, and a database that is away stops all changes.
  const least = kind === 'isolation' ? 20_000 : 3000
  const most = kind.endsWith('-postgres') || kind === 'failover' ? 14_000 : MAX_MS
  const lasts = isBrief ? 0 : random.between(least, most)
  const fault = { kind, target: server, lasts, after: random.between(0, STORM_MS - lasts - 2000) }
  const others = SERVERS.filter((name) => name !== server)
  const somePeers = () =>
    random.shuffled([...others, 'database', 'balancer']).slice(0, random.between(1, 3))
  switch (kind) {
    case 'kill-postgres':
    case 'pause-postgres':
    case 'read-only-postgres':
    case 'failover':
      return { ...fault, target: 'database' }
    case 'stalled-home':
      return { ...fault, target: random.pick(USERS) }
    case 'cut':
      return { ...fault, peers: somePeers() }
    case 'isolation':
      return { ...fault, peers: [...others, 'database'] }
    case 'one-way-cut':
      return { ...fault, peers: somePeers(), direction: random.pick(['in', 'out'] as const) }
    case 'loss':
      return { ...fault, amount: random.pick([5, 20, 40]) }
    case 'wrong-clock':
      return { ...fault, amount: random.pick(CLOCK_SECONDS) }
    default:
      return fault
  }
}

function inOrder(faults: readonly Fault[]): Storm {
  return faults.toSorted((a, b) => a.after - b.after)
}

/** Describes a fault in a few words. */
export function describeFault({ kind, target, peers, amount, direction, lasts }: Fault): string {
  const seconds = lasts === 0 ? undefined : `for ${(lasts / 1000).toFixed(1)} s`
  return [kind, target, direction, peers && `(${peers.join(', ')})`, amount, seconds]
    .filter((word) => word !== undefined)
    .join(' ')
}
