import type { JobPort } from '../../service/job.ts'
import { type Process, readDescriptors, readProcessFacts, readTcpTables } from './processes.ts'
import { programTitle } from './program-title.ts'

/** A listening TCP socket, from a line of /proc/net/tcp or tcp6. */
export interface Listener {
  /**
   * The local address in the kernel's hexadecimal form with 8 or 32 digits, each group of 4 bytes in the machine's byte
   * order.
   */
  readonly address: string
  readonly port: number
  readonly uid: number
  readonly inode: string
}

const LISTEN = '0A'
const LINE =
  /^\s*\d+: ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) \S+ ([0-9A-F]{2}) \S+ \S+ \S+\s+(\d+)\s+\d+ (\d+) /

/**
 * The addresses to which a socket for each loopback address may be bound, most specific first, which is the kernel's
 * order too. In little-endian notation. `::` only counts for IPv6: the tables do not show whether the socket also
 * accepts IPv4 (IPV6_V6ONLY). If it does not, any user can bind the same port for IPv4.
 */
const BOUND_TO = {
  '127.0.0.1': [
    ['0100007F', '0000000000000000FFFF00000100007F'],
    ['00000000', '0000000000000000FFFF000000000000'],
  ],
  '::1': [['00000000000000000000000001000000'], ['00000000000000000000000000000000']],
} as const

/** Parses the listening sockets in such a table, and ignores invalid lines. */
export function parseListeners(table: string): Listener[] {
  const listeners: Listener[] = []
  for (const line of table.split('\n')) {
    const [, address = '', port = '', state, uid, inode = ''] = LINE.exec(line) ?? []
    if (state !== LISTEN) continue
    listeners.push({ address, port: Number.parseInt(port, 16), uid: Number(uid), inode })
  }
  return listeners
}

/**
 * Returns each listening socket once. The kernel writes its tables page by page, so a socket that opens or closes
 * meanwhile repeats or hides another one. A second reading finds the hidden socket.
 */
export function readListeners(readTables: () => string): Listener[] {
  const seen = parseListeners(readTables() + readTables())
  return [...new Map(seen.map((listener) => [listener.inode, listener])).values()]
}

/**
 * Returns the loopback ports on which a job listens, in order. `holders` contains the names of the job's process for
 * each inode. An address where another user's process might answer is left out.
 */
export function findServedPorts(
  listeners: readonly Listener[],
  uid: number,
  holders: ReadonlyMap<string, Pick<JobPort, 'process' | 'title'>>,
): JobPort[] {
  const ports: JobPort[] = []
  const numbers = new Set(listeners.map(({ port }) => port))
  for (const port of [...numbers].sort((a, b) => a - b)) {
    const samePort = listeners.filter((listener) => listener.port === port)
    for (const address of ['127.0.0.1', '::1'] as const) {
      const answering = mostSpecific(samePort, BOUND_TO[address])
      const isOwn = answering.every((each) => each.uid === uid && holders.has(each.inode))
      const [first] = answering
      if (first === undefined || !isOwn) continue
      const names = holders.get(first.inode) ?? { process: '' }
      ports.push({ port, address, ...names, listener: nameOf(answering) })
    }
  }
  return ports
}

function mostSpecific(
  listeners: readonly Listener[],
  bound: readonly (readonly string[])[],
): readonly Listener[] {
  for (const addresses of bound) {
    const found = listeners.filter(({ address }) => addresses.includes(address))
    if (found.length > 0) return found
  }
  return []
}

/** Several sockets may share a port (SO_REUSEPORT), so the name contains all of them. */
function nameOf(listeners: readonly Listener[]): string {
  return listeners
    .map(({ inode }) => inode)
    .sort()
    .join(',')
}

/** The maximum number of descriptors per search, because it blocks all other requests. */
const DESCRIPTORS = 20_000

/**
 * Finds the first of these processes that has each wanted socket open, and returns pids by inode. It stops when all are
 * found or after 20,000 descriptors, so that one user cannot delay the others.
 */
export function findHolders(
  pids: readonly number[],
  wanted: ReadonlySet<string>,
  descriptors: (pid: number) => Iterable<string | undefined>,
): Map<string, number> {
  const holders = new Map<string, number>()
  let remaining = DESCRIPTORS
  for (const pid of pids) {
    if (remaining === 0 || holders.size === wanted.size) break
    for (const inode of descriptors(pid)) {
      if (inode !== undefined && wanted.has(inode) && !holders.has(inode)) holders.set(inode, pid)
      remaining -= 1
      if (remaining === 0 || holders.size === wanted.size) break
    }
  }
  return holders
}

interface PortOwner {
  readonly record: { readonly uid: number }
  /** Returns the current processes of the job. */
  processes(): readonly Process[]
}

/**
 * Returns the loopback ports that processes of a job serve now. Only processes and sockets of the job's own account
 * count, because other users' processes can set the job's id in their environment.
 */
export function servedPorts(job: PortOwner): JobPort[] {
  const { uid } = job.record
  const listeners = readListeners(readTcpTables)
  const wanted = new Set(listeners.filter((each) => each.uid === uid).map(({ inode }) => inode))
  // Most sessions serve nothing, and a search for processes is slow.
  if (wanted.size === 0) return []
  const processes = job.processes().filter((process) => process.uid === uid)
  const pids = processes.sort((a, b) => a.startTime - b.startTime).map(({ pid }) => pid)
  const holders = [...findHolders(pids, wanted, readDescriptors)]
  return findServedPorts(
    listeners,
    uid,
    new Map(holders.map(([inode, pid]) => [inode, namesOf(pid)])),
  )
}

function namesOf(pid: number): Pick<JobPort, 'process' | 'title'> {
  const facts = readProcessFacts(pid)
  return { process: facts.name, title: programTitle(facts) }
}
