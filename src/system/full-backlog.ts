import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'

/** Shortest pause before the next attempt; the longest is twice this. */
const PAUSE_MS = 20
const WAIT_MS = 10_000

/**
 * Calls `attempt` again for up to `ms` while too many connections wait at a unix socket, for example
 * when all clients reconnect at once. TCP retries this case automatically; unix sockets do not.
 */
export async function retryFullBacklog<T>(attempt: () => Promise<T>, ms: number): Promise<T> {
  const deadline = performance.now() + ms
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      const isFull = (error as NodeJS.ErrnoException).code === 'EAGAIN'
      if (!isFull || performance.now() > deadline) throw error
    }
    await delay(PAUSE_MS * (1 + Math.random()))
  }
}

/** Connects to a unix socket, and waits up to `ms` if its backlog is full. */
export function connectToSocket(path: string, ms = WAIT_MS): Promise<Socket> {
  return retryFullBacklog(async () => {
    // Every error is followed by 'close'.
    const socket = connect(path).on('error', () => {})
    await once(socket, 'connect')
    return socket
  }, ms)
}
