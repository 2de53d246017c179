import type { IncomingMessage } from 'node:http'
import { Socket } from 'node:net'

/**
 * Lets a response arrive that began before the body of its request was complete (RFC 9112, 9.6). Browsers read a response
 * only after they have sent the whole body, and closing a connection with unread data resets it. So the node discards the
 * rest of the body before it closes the connection, for at most `maxMs` after the response.
 */
export function linger(socket: Socket, request: IncomingMessage, maxMs: number): void {
  const close = (): void => Socket.prototype.destroySoon.call(socket)
  let isAnswered = false
  const discardBody = (): void => {
    if (request.complete) return
    // The parser pushes the body, and null after it. resume() has no effect on a request that undici has destroyed.
    request.push = (chunk: unknown) => {
      if (chunk === null && isAnswered) close()
      return true
    }
    socket.resume()
  }
  // A response that exceeds the kernel's buffers cannot finish until the browser has sent its body.
  request.once('close', discardBody)
  // Node's server calls this method after the last response of a connection.
  socket.destroySoon = () => {
    if (request.complete) return close()
    isAnswered = true
    socket.end()
    discardBody()
    const limit = setTimeout(() => socket.destroy(), maxMs).unref()
    socket.once('close', () => clearTimeout(limit))
  }
}
