import { createServer, type Server } from 'node:net'
import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { tryLockDirectory, type HeldLock } from '../../../system/process-lock.ts'
import { listenOnUnixSocket, SocketTakenError } from '../../service/unix-socket.ts'

/** How many ms a plugin may take to finish after its Launcher has exited. */
const PATIENCE = 15_000
const RETRY_AFTER = 50

/**
 * Prevents two plugins from managing the same jobs. After a Launcher is killed, its plugin may still start a job while
 * the next plugin begins. The kernel releases the lock when the process exits. It locks the directory, and also listens
 * on a socket, because plugins of earlier versions only check the socket.
 */
export class ScratchLock {
  readonly #path: string
  #directory: HeldLock | undefined
  #server: Server | undefined

  constructor({ path }: { path: string }) {
    this.#path = path
  }

  /** Waits until the lock is free, then takes it. Throws a SocketTakenError after fifteen seconds. */
  async take(): Promise<void> {
    for (const begin = performance.now(); this.#server === undefined; await delay(RETRY_AFTER)) {
      const patient = performance.now() - begin < PATIENCE
      this.#directory ??= await tryLockDirectory(dirname(this.#path))
      if (this.#directory === undefined) {
        if (patient) continue
        throw new SocketTakenError(this.#path)
      }
      const server = createServer((socket) => socket.destroy())
      try {
        await listenOnUnixSocket(server, this.#path)
        this.#server = server.unref()
        return
      } catch (error) {
        if (!(error instanceof SocketTakenError && patient)) throw error
      }
    }
  }

  /** Releases the lock. */
  release(): void {
    this.#server?.close()
    void this.#directory?.release().catch(() => {})
  }
}
