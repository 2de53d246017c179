import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { systemCode } from '../errors.ts'
import { PortTakenError } from '../gateway/listen.ts'

const LEFT_OUT_MS = 1000
const CONNECT_MS = 1000

/** The address at which a node accepts connections. */
interface Target {
  readonly host: string
  readonly port: number
}

/**
 * Distributes connections to nodes in turn, for a cluster on one machine. If a node refuses a connection, the balancer
 * tries the next node and skips the first one for a second. It forwards bytes unchanged, with back-pressure,
 * half-closes and resets.
 */
export class Balancer {
  readonly #targets: readonly Target[]
  readonly #now: () => number
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  readonly #refusedAt = new Map<Target, number>()
  #turn = 0

  /** `now` returns ms. */
  constructor(options: { readonly targets: readonly Target[]; readonly now?: () => number }) {
    this.#targets = options.targets
    this.#now = options.now ?? Date.now
    this.#server = createServer({ allowHalfOpen: true, noDelay: true })
    this.#server.on('connection', (client) => void this.#serve(client))
  }

  /** Starts listening and returns the address. Throws PortTakenError. */
  async listen({ host, port }: Target): Promise<AddressInfo> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', (error) =>
        reject(systemCode(error) === 'EADDRINUSE' ? new PortTakenError(host, port) : error),
      )
      this.#server.listen({ host, port }, resolve)
    })
    const address = this.#server.address()
    if (address === null || typeof address === 'string') throw new Error('no TCP address')
    return address
  }

  /** Stops accepting connections and closes the open ones. */
  async stop(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()))
    for (const socket of this.#sockets) socket.destroy()
    await closed
  }

  async #serve(client: Socket): Promise<void> {
    this.#keep(client)
    const node = await this.#firstThatAccepts(client)
    if (node === undefined || client.destroyed) {
      client.destroy()
      node?.destroy()
      return
    }
    this.#keep(node)
    join(client, node)
    join(node, client)
  }

  async #firstThatAccepts(client: Socket): Promise<Socket | undefined> {
    const refusedAt = Object.fromEntries(
      this.#targets.map((target, index) => [index, this.#refusedAt.get(target)]),
    )
    for (const index of inTurn(this.#targets.length, this.#turn++, refusedAt, this.#now())) {
      const target = this.#targets[index]
      if (target === undefined || client.destroyed) return undefined
      const node = await tryToConnect(target)
      if (node !== undefined) {
        this.#refusedAt.delete(target)
        return node
      }
      this.#refusedAt.set(target, this.#now())
    }
    return undefined
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket)
    // The joined socket handles the error too.
    socket.on('error', () => undefined)
    socket.on('close', () => this.#sockets.delete(socket))
  }
}

/** Returns the order in which to try the targets: in turn, but with recently failed targets last. */
export function inTurn(
  count: number,
  turn: number,
  refusedAt: Readonly<Record<number, number | undefined>>,
  now: number,
): readonly number[] {
  const order = Array.from({ length: count }, (_, step) => (turn + step) % count)
  const isLeftOut = (index: number) => now - (refusedAt[index] ?? -Infinity) < LEFT_OUT_MS
  return [...order.filter((index) => !isLeftOut(index)), ...order.filter(isLeftOut)]
}

function tryToConnect(target: Target): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ ...target, allowHalfOpen: true, noDelay: true })
    const give = (result: Socket | undefined) => {
      clearTimeout(timer)
      socket.off('error', refuse)
      resolve(result)
    }
    const refuse = () => {
      give(undefined)
      socket.destroy()
    }
    // A stopped process (SIGSTOP) accepts connections at first, and later does not answer at all.
    const timer = setTimeout(refuse, CONNECT_MS)
    socket.once('error', refuse)
    socket.once('connect', () => give(socket))
  })
}

/** Forwards the data, the end and the reset of `from`. */
function join(from: Socket, to: Socket): void {
  from.on('error', () => to.resetAndDestroy())
  from.pipe(to)
}
