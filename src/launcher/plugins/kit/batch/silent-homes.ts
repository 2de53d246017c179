import type { Account, Command } from '../batch-system.ts'

/** Ends a probe that the plugin has left behind. The next command then finds out whether the home is still silent. */
const PROBE_SECONDS = 600

/** The part of a child process that shows its end. */
interface Probe {
  once(event: 'close' | 'error', listener: () => void): unknown
}

/**
 * Remembers the homes that do not respond. Without that, each job in such a home would keep one of the few places for
 * commands until its time limit, at every look, and the jobs of all other users would wait.
 */
export class SilentHomes {
  readonly #start: (command: Command, account: Account) => Probe
  readonly #homes = new Set<string>()

  constructor(start: (command: Command, account: Account) => Probe) {
    this.#start = start
  }

  has({ home }: Account): boolean {
    return this.#homes.has(home)
  }

  /** Counts a home as silent until its file system responds. */
  add(account: Account): void {
    const { home } = account
    if (this.#homes.has(home)) return
    // No cache answers statfs(2), so it returns exactly when the file server does.
    const words = ['timeout', '-s', 'KILL', String(PROBE_SECONDS), 'stat', '-f', '--', home]
    const probe = this.#start({ words }, account)
    this.#homes.add(home)
    for (const event of ['close', 'error'] as const)
      probe.once(event, () => this.#homes.delete(home))
  }
}
