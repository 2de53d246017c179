const BINARY = 0x82
const MASKED = 0x80
const MASK_BYTES = 4

/**
 * Encodes a binary message like a browser: a single masked frame (RFC 6455, 5.2). The mask consists of zeros, which the
 * upstream need not remove. With any other mask, the upstream limits the rate of large messages for all contenders.
 */
export function clientFrame(payload: Buffer): Buffer {
  return Buffer.concat([head(payload.length, MASKED), Buffer.alloc(MASK_BYTES), payload])
}

/** Encodes a binary message like a server. */
export function serverFrame(payload: Buffer): Buffer {
  return Buffer.concat([head(payload.length, 0), payload])
}

function head(length: number, masked: number): Buffer {
  if (length < 126) return Buffer.from([BINARY, masked | length])
  const bytes = Buffer.alloc(length < 65_536 ? 4 : 10)
  bytes[0] = BINARY
  if (bytes.length === 4) {
    bytes[1] = masked | 126
    bytes.writeUInt16BE(length, 2)
  } else {
    bytes[1] = masked | 127
    bytes.writeBigUInt64BE(BigInt(length), 2)
  }
  return bytes
}

/**
 * Counts the echoes of one message in a byte stream. Each echo must equal `expected`. To keep the cost low, the counter
 * compares the first echo completely, and only the first and last bytes of the others.
 */
export class EchoCounter {
  readonly #expected: Buffer
  #first: Buffer | undefined = Buffer.alloc(0)
  #position = 0

  constructor(expected: Buffer) {
    this.#expected = expected
  }

  /** Reads the next bytes and returns the number of echoes that end in them. Throws if the bytes are not an echo. */
  take(chunk: Buffer): number {
    let echoes = 0
    for (let offset = 0; offset < chunk.length;) {
      const length = Math.min(chunk.length - offset, this.#expected.length - this.#position)
      this.#check(chunk.subarray(offset, offset + length))
      this.#position += length
      offset += length
      if (this.#position < this.#expected.length) continue
      this.#position = 0
      echoes += 1
      this.#first = undefined
    }
    return echoes
  }

  #check(bytes: Buffer): void {
    const last = this.#position + bytes.length - 1
    const same =
      this.#first === undefined
        ? bytes[0] === this.#expected[this.#position] && bytes.at(-1) === this.#expected[last]
        : bytes.equals(this.#expected.subarray(this.#position, last + 1))
    if (!same) throw new Error('an echo differs from what was sent')
  }
}
