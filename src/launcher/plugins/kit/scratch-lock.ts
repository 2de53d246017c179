import { setTimeout as delay } from 'node:timers/promises'
import { tryLockDirectory, type HeldLock } from '../../../system/process-lock.ts'

/** How many ms a plugin may take to finish after its Launcher has exited. */
const PATIENCE = 15_000
const RETRY_AFTER = 50

/**
 * Prevents two plugins from managing the same jobs. After a Launcher is killed, its plugin may still start a job while
 * the next plugin begins. The kernel releases the lock when the process exits.
 */
export class ScratchLock {
  readonly #directory: string
  #held: HeldLock | undefined

  constructor({ directory }: { directory: string }) {
    this.#directory = directory
  }

  /** Waits until the lock is free, then takes it. Throws an Error after fifteen seconds. */
  async take(): Promise<void> {
    for (const begin = performance.now(); performance.now() - begin < PATIENCE;) {
      this.#held ??= await tryLockDirectory(this.#directory)
      if (this.#held !== undefined) return
      await delay(RETRY_AFTER)
    }
    throw new Error(
      `Another plugin uses ${this.#directory}. Stop its Launcher, or give this one another directory.`,
    )
  }

  release(): void {
    void this.#held?.release().catch(() => {})
  }
}
