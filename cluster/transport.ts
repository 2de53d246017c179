import { createSocket, type Socket } from 'node:dgram'
import { lookup as systemLookup } from 'node:dns/promises'
import { isIP, isIPv6 } from 'node:net'
import type { Seeds } from './membership.ts'

/** Transfers datagrams of any content. */
export interface Transport {
  /**
   * Starts receiving. Calls `receive` with each datagram and its source address (`ip:port`, IPv6 in
   * brackets), and `onError` for later errors. Resolves with the bound address, whose port is never
   * 0; rejects with a BindError.
   */
  bind(
    receive: (datagram: Uint8Array, from: string) => void,
    onError: (error: Error) => void,
  ): Promise<string>
  /**
   * Resolves when the datagram was sent; rejects if the system refused it. Losses on the network
   * are not detected.
   */
  send(datagram: Uint8Array, to: string): Promise<void>
  /** Stops receiving and releases the address. */
  close(): Promise<void>
}

/** The gossip address cannot be used. The message contains the reason and what to do. */
export class BindError extends Error {
  /** The system's error code, for example EADDRINUSE. */
  readonly code: string

  constructor(message: string, { code, cause }: { code: string; cause?: unknown }) {
    super(message, { cause })
    this.name = 'BindError'
    this.code = code
  }
}

const REASONS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another program already uses this port. Stop that program, or choose another port.',
  EADDRNOTAVAIL: 'this server does not have that address. Use one of its own addresses.',
  EACCES: 'this account cannot use that port. Choose a port above 1023.',
}

/**
 * Transfers datagrams over UDP, with IPv4 or IPv6 depending on the bound address. With port 0, the
 * system chooses a port.
 */
export class UdpTransport implements Transport {
  readonly #ip: string
  readonly #port: number
  #socket: Socket | undefined

  /** `ip` is an IP address of this server, or `0.0.0.0` or `::` for all of them. */
  constructor({ ip, port }: { ip: string; port: number }) {
    this.#ip = ip
    this.#port = port
  }

  async bind(
    receive: (datagram: Uint8Array, from: string) => void,
    onError: (error: Error) => void,
  ): Promise<string> {
    const socket = createSocket(isIPv6(this.#ip) ? 'udp6' : 'udp4')
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject)
      socket.bind({ address: this.#ip, port: this.#port, exclusive: true }, resolve)
    }).catch((error: NodeJS.ErrnoException) => {
      socket.close()
      throw bindError(error, { ip: this.#ip, port: this.#port })
    })
    socket.removeAllListeners('error')
    socket.on('error', onError)
    socket.on('message', (datagram, { address, port }) => {
      receive(datagram, formatAddress({ ip: address, port }))
    })
    this.#socket = socket
    const { address, port } = socket.address()
    return formatAddress({ ip: address, port })
  }

  async send(datagram: Uint8Array, to: string): Promise<void> {
    const socket = this.#socket
    const address = parseAddress(to)
    if (!socket || !address) throw new Error(`cannot send to ${to}`)
    await new Promise<void>((resolve, reject) => {
      socket.send(datagram, address.port, this.#reachable(address.ip), (error) => {
        if (error) reject(error)
        else resolve()
      })
    })
  }

  async close(): Promise<void> {
    const socket = this.#socket
    this.#socket = undefined
    if (socket) await new Promise<void>((resolve) => socket.close(resolve))
  }

  /** An IPv6 socket reaches IPv4 addresses in their IPv4-mapped form. */
  #reachable(ip: string): string {
    return isIPv6(this.#ip) && !isIPv6(ip) ? `::ffff:${ip}` : ip
  }
}

function bindError(error: NodeJS.ErrnoException, address: { ip: string; port: number }): BindError {
  const code = error.code ?? 'UNKNOWN'
  return new BindError(
    `Gossip cannot use UDP ${formatAddress(address)}: ${REASONS[code] ?? error.message}`,
    { code, cause: error },
  )
}

/** An IP address and a port. */
interface Address {
  readonly ip: string
  readonly port: number
}

/**
 * Parses `10.0.0.1:7946` or `[fd00::1]:7946`; undefined unless it is in the exact format of
 * formatAddress.
 */
export function parseAddress(text: string): Address | undefined {
  const [, v6, v4, digits] =
    /^(?:\[([0-9a-f:.]{2,45})\]|([0-9.]{7,15})):([0-9]{1,5})$/.exec(text) ?? []
  const ip = v6 ?? v4
  const port = Number(digits)
  if (ip === undefined || port < 1 || port > 65_535) return undefined
  if (isIP(ip) !== (v6 === undefined ? 4 : 6)) return undefined
  const address = { ip, port }
  return formatAddress(address) === text ? address : undefined
}

/**
 * Formats an address in its canonical form: IPv6 shortened and in brackets, and IPv4-mapped IPv6 as
 * IPv4.
 */
export function formatAddress({ ip, port }: Address): string {
  if (isIP(ip) !== 6) return `${ip}:${port}`
  const bare = ip.replace(/%.*$/, '')
  const [, mapped] = /^::ffff:([0-9.]+)$/i.exec(bare) ?? []
  if (mapped !== undefined) return `${mapped}:${port}`
  return `${new URL(`http://[${bare}]`).hostname}:${port}`
}

/** Splits `host:port`, where the host may be a name; undefined if the text is invalid. */
export function splitHostPort(text: string): { host: string; port: number } | undefined {
  const [, v6, name, digits] = /^(?:\[([^\]]+)\]|([^:[\]\s/]+)):([0-9]{1,5})$/.exec(text) ?? []
  const host = v6 ?? name
  const port = Number(digits)
  if (host === undefined || port < 1 || port > 65_535) return undefined
  return { host, port }
}

/** True for the wildcard addresses, which can be bound to but not sent to. */
function isWildcard(ip: string): boolean {
  return ip === '0.0.0.0' || ip === '::'
}

/** Resolves a host name to all its addresses. */
export type Lookup = (name: string) => Promise<readonly { address: string }[]>

/** Resolves a name with the system's resolver (hosts file and DNS). */
export const resolveName: Lookup = (name) => systemLookup(name, { all: true })

/** Dependencies of resolving seeds. `problem` is called for each unusable seed. */
interface SeedDeps {
  readonly lookup: Lookup
  readonly problem: (error: Error) => void
}

/**
 * Returns the current addresses of the seeds. Never rejects, because a cluster works without its
 * seeds.
 */
export async function lookUpSeeds(seeds: Seeds, deps: SeedDeps): Promise<readonly string[]> {
  try {
    return await resolveSeeds(await seeds(), deps)
  } catch (cause) {
    deps.problem(new Error('cannot get the seeds of the cluster', { cause }))
    return []
  }
}

/**
 * Resolves seeds (`host:port`) to unique addresses. A name may have several, for example a headless
 * service in Kubernetes. Reports invalid seeds to `problem` and returns the others.
 */
async function resolveSeeds(
  seeds: readonly string[],
  { lookup, problem }: SeedDeps,
): Promise<readonly string[]> {
  const found = await Promise.all(
    seeds.map(async (seed) => {
      const parts = splitHostPort(seed)
      if (!parts) {
        problem(new Error(`invalid seed "${seed}": expected host:port`))
        return []
      }
      const { host, port } = parts
      if (isIP(host) !== 0) return [formatAddress({ ip: host, port })]
      try {
        return (await lookup(host)).map(({ address }) => formatAddress({ ip: address, port }))
      } catch (cause) {
        problem(new Error(`cannot resolve the seed "${seed}"`, { cause }))
        return []
      }
    }),
  )
  return [...new Set(found.flat())]
}

/**
 * Returns the gossip address at which other nodes reach this one: the bound address with the
 * changes in `advertise`. Undefined if the bound address is a wildcard and `advertise` has no IP
 * address.
 */
export function reachableAddress(
  bound: string,
  advertise: Partial<Address> | undefined,
): string | undefined {
  const address = { ip: '', port: 0, ...parseAddress(bound), ...advertise }
  const reachable = formatAddress(address)
  return isWildcard(address.ip) || !parseAddress(reachable) ? undefined : reachable
}
