import type { ChildProcess, SendHandle } from 'node:child_process'

/**
 * The node's listening socket, kept open by its supervisor. While a killed node restarts, connections wait in the
 * kernel's queue instead of being refused. The supervisor never accepts connections.
 */
export class Listener {
  #handle: (SendHandle & { close(): void }) | undefined

  /** True once the first node has sent its socket. */
  get isHeld(): boolean {
    return this.#handle !== undefined
  }

  /** Keeps the handle that came with the node's message. */
  hold(handle: unknown): void {
    if (isHandle(handle)) this.#handle = handle
  }

  /** Sends the socket to a restarted node. The first node does not get one. */
  giveTo(child: ChildProcess): void {
    if (this.#handle === undefined) return
    const listen: ParentMessage = { type: 'listen' }
    // If the child dies before this message arrives, its successor gets it.
    child.send(listen, this.#handle, () => undefined)
  }

  /** Releases the socket, so that it closes together with the node. */
  release(): void {
    this.#handle?.close()
    this.#handle = undefined
  }
}

interface ParentMessage {
  readonly type: 'listen'
}

function isHandle(handle: unknown): handle is SendHandle & { close(): void } {
  return typeof handle === 'object' && handle !== null && 'close' in handle
}
