import type { Config } from '../../config.ts'
import type { Task } from '../../system/task.ts'

interface WatchAddressDeps {
  /** The IP address at which other nodes reach this one; undefined if it is not on an interface, as behind NAT. */
  readonly address: string | undefined
  readonly config: {
    readonly node: Pick<Config['node'], 'url'>
    readonly server: Pick<Config['server'], 'host'>
    readonly gossip: Pick<Config['gossip'], 'host'>
  }
  /** Returns the IP addresses of this server's active interfaces, without loopback. */
  readonly interfaces: () => readonly string[]
  readonly resolve: (host: string) => Promise<readonly string[]>
  /** Ends the node with this error. Its service manager starts it again. */
  readonly restart: (error: Error) => void
}

/** Notices that this server has lost the node's address, and restarts the node if it would then find a new one. */
export class WatchAddress implements Task {
  readonly name = 'watch-address'
  readonly period = 2000
  readonly #deps: WatchAddressDeps
  /** The addresses of this server when it last had the node's. */
  #before: readonly string[]

  constructor(deps: WatchAddressDeps) {
    this.#deps = deps
    this.#before = deps.interfaces()
  }

  /** Returns why other nodes cannot reach this one, in sentences; undefined while the server has its address. */
  problem(): string | undefined {
    const { address, config, interfaces } = this.#deps
    if (address === undefined || interfaces().includes(address)) return undefined
    const key = this.#keyWithAddress() ?? (config.node.url === undefined ? undefined : 'node.url')
    const fix =
      key === undefined ? '' : ` If it has a new one, correct ${key} and restart the node.`
    return `The server has lost its address ${address}.${fix}`
  }

  async run(): Promise<void> {
    const { address, interfaces, restart } = this.#deps
    if (address === undefined) return
    const current = interfaces()
    if (current.includes(address)) {
      this.#before = current
      return
    }
    const [next] = await this.#candidates(address, current)
    if (next === undefined) return
    const message = `The address of this server has changed from ${address} to ${next}. The node exits, so that it starts again with the new address. Sessions keep running.`
    restart(new Error(message))
  }

  /** Returns the addresses that a new start could use. There is none while only a cable is unplugged. */
  async #candidates(address: string, current: readonly string[]): Promise<readonly string[]> {
    const { config, resolve } = this.#deps
    if (this.#keyWithAddress() !== undefined) return []
    if (config.node.url !== undefined) {
      const resolved = await resolve(new URL(config.node.url).hostname)
      return resolved.filter((ip) => current.includes(ip))
    }
    const isSameFamily = (ip: string) => ip.includes(':') === address.includes(':')
    return current.filter((ip) => isSameFamily(ip) && !this.#before.includes(ip))
  }

  #keyWithAddress(): string | undefined {
    const { address, config } = this.#deps
    if (config.server.host === address) return 'server.host'
    return config.gossip.host === address ? 'gossip.host' : undefined
  }
}
