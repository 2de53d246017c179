const MASK_BYTES = 4
const MAX_HEADER_BYTES = 14
const MASKED = 0x80
const COMPRESSED = 0x40
const OPCODE = 0xf
const TEXT = 1
const BINARY = 2

/** A WebSocket frame that begins a message (RFC 6455, 5.2). */
export interface Frame {
  /** True if the payload is compressed (RFC 7692). */
  readonly compressed: boolean
  /** Length of the whole payload in bytes. */
  readonly length: number
  /** The first bytes of the payload, unmasked. */
  readonly start: Buffer
}

/** A frame whose first bytes are still arriving. */
interface PendingFrame {
  readonly frame: Frame
  /** The four bytes of the mask as one number; 0 if the frame has none. */
  readonly mask: number
  filled: number
}

interface FrameReaderDeps {
  /** The number of payload bytes to report. */
  readonly startBytes: number
  /** Called at the header of each message. If it returns false, the reader skips the message. */
  readonly isWanted: () => boolean
  readonly onFrame: (frame: Frame) => void
}

/**
 * Parses what a browser sends on a WebSocket, in chunks of any size, and reports the beginning of
 * messages. Control frames are ignored. Every message of a session passes here, so the reader works
 * with offsets and allocates nothing for a message that it skips.
 */
export class FrameReader {
  readonly #deps: FrameReaderDeps
  /** The beginning of a header at the end of the previous chunk. */
  #cutHeader: Buffer | undefined
  #pending: PendingFrame | undefined
  /** The number of payload bytes until the next header. */
  #left = 0

  constructor(deps: FrameReaderDeps) {
    this.#deps = deps
  }

  /** Parses the next bytes. The reader keeps no reference to `chunk`. */
  take(chunk: Buffer): void {
    let at = 0
    while (at < chunk.length) {
      at += this.#left === 0 ? this.#takeHeader(chunk, at) : this.#takePayload(chunk, at)
    }
  }

  /** Returns the number of bytes that it has read. */
  #takeHeader(chunk: Buffer, at: number): number {
    const cut = this.#cutHeader
    const bytes = cut ? Buffer.concat([cut, chunk.subarray(at, at + MAX_HEADER_BYTES)]) : chunk
    const from = cut ? 0 : at
    const size = headerSize(bytes[from + 1] ?? 0)
    if (from + size > bytes.length) {
      this.#cutHeader = Buffer.from(bytes.subarray(from))
      return chunk.length - at
    }
    this.#cutHeader = undefined
    this.#beginFrame(bytes, from, size)
    return size - (cut?.length ?? 0)
  }

  #beginFrame(bytes: Buffer, from: number, size: number): void {
    const { startBytes, isWanted, onFrame } = this.#deps
    const first = bytes[from] ?? 0
    const length = payloadLength(bytes, from)
    this.#left = length
    const opcode = first & OPCODE
    if ((opcode !== TEXT && opcode !== BINARY) || !isWanted()) return
    const start = Buffer.allocUnsafe(Math.min(length, startBytes))
    const frame = { compressed: (first & COMPRESSED) !== 0, length, start }
    if (length === 0) return onFrame(frame)
    const isMasked = ((bytes[from + 1] ?? 0) & MASKED) !== 0
    const mask = isMasked ? bytes.readInt32LE(from + size - MASK_BYTES) : 0
    this.#pending = { frame, mask, filled: 0 }
  }

  /** Returns the number of bytes that it has read. */
  #takePayload(chunk: Buffer, at: number): number {
    const count = Math.min(this.#left, chunk.length - at)
    this.#left -= count
    const pending = this.#pending
    if (pending === undefined) return count
    const { frame, mask, filled } = pending
    const end = Math.min(frame.start.length, filled + count)
    for (let index = filled; index < end; index++) {
      frame.start[index] = (chunk[at + index - filled] ?? 0) ^ (mask >> (8 * (index % MASK_BYTES)))
    }
    pending.filled = end
    if (end === frame.start.length) {
      this.#pending = undefined
      this.#deps.onFrame(frame)
    }
    return count
  }
}

/** Returns the size of a header from its second byte. */
function headerSize(second: number): number {
  const length = second & ~MASKED
  const mask = (second & MASKED) === 0 ? 0 : MASK_BYTES
  return 2 + (length === 126 ? 2 : length === 127 ? 8 : 0) + mask
}

function payloadLength(bytes: Buffer, from: number): number {
  const length = (bytes[from + 1] ?? 0) & ~MASKED
  if (length === 126) return bytes.readUInt16BE(from + 2)
  if (length < 126) return length
  return bytes.readUInt32BE(from + 2) * 2 ** 32 + bytes.readUInt32BE(from + 6)
}
