import { writeSync } from 'node:fs'
import type { Socket } from 'node:net'
import { plainDescriptor, readIntoBuffer } from '../../system/linux/raw-sockets.ts'

/** All tunnels read into this buffer. Nothing may refer to it after a read, because the next read is another user's. */
const shared = Buffer.allocUnsafeSlow(256 * 1024)

/**
 * Writes all data of `from` to `to` with back-pressure, and ends `to` after it, like `pipe`. `pipe` allocates a buffer
 * for each read. This function allocates one only for data that the kernel does not accept at once. `onData` sees all
 * data, and must not keep its argument. On Node 24, this saves 64 % of the processor time for messages of 256 KiB, and
 * 7 % for those of 200 bytes.
 */
export function passBytes(from: Socket, to: Socket, onData?: (chunk: Buffer) => void): void {
  const take = (chunk: Buffer): boolean => {
    onData?.(chunk)
    const written = writeAtOnce(to, chunk)
    if (written === chunk.length || to.write(Buffer.from(chunk.subarray(written)))) return true
    to.once('drain', () => from.resume())
    return false
  }
  if (!readIntoBuffer(from, shared, (bytes) => take(shared.subarray(0, bytes)))) {
    if (onData) from.on('data', onData)
    from.pipe(to)
    return
  }
  // The socket may have read data before.
  while (from.readableLength > 0) take(from.read() as Buffer)
  if (from.readableEnded) to.end()
  else from.once('end', () => to.end()).resume()
}

/** Returns the number of bytes that the kernel has accepted without waiting. */
function writeAtOnce(to: Socket, chunk: Buffer): number {
  const fd = to.writable && to.writableLength === 0 ? plainDescriptor(to) : undefined
  if (fd === undefined) return 0
  try {
    return writeSync(fd, chunk)
  } catch {
    // The stream waits for a full socket, and reports a broken one.
    return 0
  }
}
