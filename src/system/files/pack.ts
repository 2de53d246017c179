// A pack carries files in one stream: a line of JSON that lists them, and then their bytes without gaps.

/** A longer line cannot list the files of a publication. */
const MAX_HEAD_BYTES = 16 * 1024 * 1024

export interface PackedFile {
  /** Relative, with slashes. */
  readonly path: string
  readonly size: number
  readonly isExecutable?: true | undefined
  /** Set for a symbolic link, whose size is 0. */
  readonly target?: string | undefined
}

export async function* writePack(
  head: { readonly files: readonly Pick<PackedFile, 'size'>[] },
  content: AsyncIterable<Buffer> | Iterable<Buffer>,
): AsyncGenerator<Buffer> {
  yield Buffer.from(`${JSON.stringify(head)}\n`)
  yield* content
}

/** Reads a stream in pieces of a chosen size. Its methods throw if the stream ends too early. */
export class PackReader {
  readonly #chunks: AsyncIterator<Buffer>
  #rest: Buffer = Buffer.alloc(0)

  constructor(stream: AsyncIterable<Buffer>) {
    this.#chunks = stream[Symbol.asyncIterator]()
  }

  /** Returns the parsed first line. */
  async head(): Promise<unknown> {
    const pieces: Buffer[] = []
    for (let length = 0; length < MAX_HEAD_BYTES;) {
      await this.#fill()
      const end = this.#rest.indexOf('\n')
      const piece = this.#take(end === -1 ? Infinity : end + 1)
      pieces.push(piece)
      if (end !== -1) return JSON.parse(Buffer.concat(pieces).toString())
      length += piece.length
    }
    throw new Error('the head of a pack is too long')
  }

  /** Yields the next `size` bytes. */
  async *bytes(size: number): AsyncGenerator<Buffer> {
    for (let left = size; left > 0;) {
      await this.#fill()
      const piece = this.#take(left)
      left -= piece.length
      yield piece
    }
  }

  /** Yields all that has not been read. */
  async *rest(): AsyncGenerator<Buffer> {
    yield this.#take(Infinity)
    yield* { [Symbol.asyncIterator]: () => this.#chunks }
  }

  /** Waits for the regular end of the stream. A sender that has noticed a problem breaks it off instead. */
  async end(): Promise<void> {
    if (this.#rest.length > 0 || (await this.#chunks.next()).done !== true)
      throw new Error('a pack is longer than its files')
  }

  async #fill(): Promise<void> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next()
      if (next.done === true) throw new Error('a pack ends too early')
      this.#rest = next.value
    }
  }

  #take(max: number): Buffer {
    const piece = this.#rest.subarray(0, max)
    this.#rest = this.#rest.subarray(piece.length)
    return piece
  }
}
