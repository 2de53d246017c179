// What the proxy needs from sockets that are already open, and Node has no public API for. Each function reports if
// the socket or the version of Node does not allow it, and callers then use the socket as a normal stream.
import { Socket, type SocketConstructorOpts } from 'node:net'
import { loadLibrary } from './libc.ts'

const SOL_SOCKET = 1
const SO_SNDBUF = 7

interface Handle {
  readonly fd?: number
  useUserBuffer?(buffer: Buffer): void
}

let setsockopt: ((...values: unknown[]) => number) | undefined

/** Returns the descriptor of an open socket without TLS. Use it at once: after a close, it belongs to another file. */
export function plainDescriptor(socket: Socket): number | undefined {
  const fd = 'encrypted' in socket ? undefined : handleOf(socket)?.fd
  return fd !== undefined && fd >= 0 ? fd : undefined
}

/** Sets SO_SNDBUF; see socket(7). The kernel limits it to `net.core.wmem_max`. Returns false after a failure. */
export function setSendBuffer(socket: Socket, bytes: number): boolean {
  const fd = plainDescriptor(socket)
  if (fd === undefined) return false
  setsockopt ??= loadLibrary('libc.so.6').func('int setsockopt(int, int, int, int *, uint32_t)')
  return setsockopt(fd, SOL_SOCKET, SO_SNDBUF, [bytes], Int32Array.BYTES_PER_ELEMENT) === 0
}

/**
 * Gives an open socket without TLS the option `onread` of `net.connect`, which sockets of a server cannot get
 * otherwise. Node then reads into `buffer` and calls `callback` instead of emitting data. Returns false if the socket
 * remains as it was.
 */
export function readIntoBuffer(
  socket: Socket,
  buffer: Buffer,
  callback: (bytes: number) => boolean,
): boolean {
  const handle = handleOf(socket)
  if (ON_READ === undefined || plainDescriptor(socket) === undefined) return false
  if (handle?.useUserBuffer === undefined || Reflect.get(socket, ON_READ.buffer)) return false
  Object.assign(socket, { [ON_READ.buffer]: buffer, [ON_READ.callback]: callback })
  handle.useUserBuffer(buffer)
  return true
}

/** The properties in which Node keeps the option `onread` (lib/net.js). */
const ON_READ = findOnRead()

function findOnRead(): { readonly buffer: symbol; readonly callback: symbol } | undefined {
  const onread = { buffer: Buffer.alloc(1), callback: () => true }
  const sample = new Socket({ onread } as SocketConstructorOpts)
  const [buffer, callback] = [onread.buffer, onread.callback].map((value) =>
    Object.getOwnPropertySymbols(sample).find((key) => Reflect.get(sample, key) === value),
  )
  return buffer && callback && { buffer, callback }
}

function handleOf(socket: Socket): Handle | undefined {
  return (socket as { _handle?: Handle | null })._handle ?? undefined
}
