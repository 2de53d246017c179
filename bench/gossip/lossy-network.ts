import { once } from 'node:events'
import type { Processes, Program } from '../processes.ts'

/** A program and its arguments. */
export type Command = readonly [string, ...string[]]

/** The network namespace of one cluster. Its kernel can drop packets, of UDP and TCP alike. */
export class LossyNetwork {
  readonly #processes: Processes
  readonly #holder: Program

  private constructor(processes: Processes, holder: Program) {
    this.#processes = processes
    this.#holder = holder
  }

  /** Creates the namespace. Throws if the system allows no user namespaces. */
  static async create(processes: Processes): Promise<LossyNetwork> {
    const hold = 'ip link set lo up && echo && exec cat'
    const holder = processes.start(['unshare', '--map-root-user', '--net', 'sh', '-c', hold], {
      input: true,
      output: true,
    })
    await new Promise((resolve) =>
      holder.child.once('close', resolve).stdout?.once('data', resolve),
    )
    holder.requireRunning()
    return new LossyNetwork(processes, holder)
  }

  /** Starts a program in this network, with pipes for its input and output. */
  start(command: Command): Program {
    const enter = [
      `--target=${this.#holder.child.pid}`,
      '--user',
      '--net',
      '--preserve-credentials',
    ]
    return this.#processes.start(['nsenter', ...enter, ...command], { input: true, output: true })
  }

  /** Drops this share of all packets from now on. */
  async lose(percent: number): Promise<void> {
    const nft = this.start([
      'nft',
      `add table inet loss; flush table inet loss
      add chain inet loss input { type filter hook input priority 0; }
      add rule inet loss input numgen random mod 100 < ${percent} drop`,
    ])
    const [code] = await once(nft.child, 'close')
    nft.stop()
    // Throws with the output of nft.
    if (code !== 0) nft.requireRunning()
  }

  /** Removes the namespace as soon as its programs have ended. */
  stop(): void {
    this.#holder.stop()
  }
}
