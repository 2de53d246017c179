import { RESPONSE } from '../../service/protocol.ts'
import type { Answers } from './answers.ts'

/** One of the two outputs of a job. */
export type OutputType = 'stdout' | 'stderr'

/** The maximum number of characters per response. */
const PIECE = 65_536
/**
 * The maximum number of unacknowledged responses, if the Launcher sends acknowledgements. The Launcher cancels a stream
 * that is too far ahead.
 */
const UNACKNOWLEDGED_MOST = 32

/** The responses to one request for output. */
export class OutputAnswer {
  readonly #answers: Answers
  readonly #requestId: number
  readonly #isPaced: boolean
  readonly #closing = new AbortController()
  #seqId = 0
  #acknowledged = 0
  /** The two outputs of a job may wait at the same time. */
  readonly #waiting: (() => void)[] = []

  /** With `isPaced`, it waits for a slow Launcher. */
  constructor(parts: { answers: Answers; requestId: number; isPaced: boolean }) {
    this.#answers = parts.answers
    this.#requestId = parts.requestId
    this.#isPaced = parts.isPaced
  }

  /** Aborted when the stream is closed. */
  get signal(): AbortSignal {
    return this.#closing.signal
  }

  close(): void {
    this.#closing.abort()
    this.#resume()
  }

  /** Records how many responses the Launcher has read. */
  acknowledge(count: number): void {
    this.#acknowledged = Math.max(this.#acknowledged, count)
    this.#resume()
  }

  async send(outputType: OutputType | 'mixed', output: string): Promise<void> {
    for (let begin = 0; begin < output.length; begin += PIECE) {
      await this.#sendPiece(outputType, output.slice(begin, begin + PIECE), false)
    }
  }

  async complete(): Promise<void> {
    await this.#sendPiece('mixed', '', true)
  }

  #resume(): void {
    for (const resume of this.#waiting.splice(0)) resume()
  }

  async #sendPiece(outputType: string, output: string, complete: boolean): Promise<void> {
    while (this.#isPaced && this.#seqId - this.#acknowledged >= UNACKNOWLEDGED_MOST) {
      if (this.signal.aborted) return
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    }
    const fields = {
      messageType: RESPONSE.output,
      seqId: this.#seqId++,
      ...(this.#isPaced && { acknowledge: true }),
    }
    await this.#answers.send(this.#requestId, { ...fields, output, outputType, complete })
  }
}
