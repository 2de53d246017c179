import type { Socket } from 'node:net'
import { systemCode } from '../../errors.ts'

type Done = (error?: Error | null) => void

/**
 * Keeps a connection readable after the other side has closed it during a write. A server that refuses an upload may
 * respond and close at once. Node would destroy the socket at the next write, with the response unread. Here that write
 * stays pending, and the socket closes when reading reaches the end.
 */
export function keepEarlyResponses(socket: Socket): Socket {
  const write = socket._write.bind(socket)
  const writeMany = socket._writev?.bind(socket)
  socket._write = (chunk, encoding, done) => write(chunk, encoding, unlessClosed(done))
  if (writeMany) socket._writev = (chunks, done) => writeMany(chunks, unlessClosed(done))
  return socket
}

function unlessClosed(done: Done): Done {
  return (error) => {
    const code = error ? systemCode(error) : undefined
    if (code !== 'EPIPE' && code !== 'ECONNRESET') done(error)
  }
}
