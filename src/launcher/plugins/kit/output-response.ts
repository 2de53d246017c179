import type { RequestOf } from '../../service/plugin-requests.ts'
import { RESPONSE } from '../../service/protocol.ts'
import type { ResponseWriter } from './responses.ts'

export type OutputType = 'stdout' | 'stderr'

/** The maximum number of characters per response. */
const PIECE = 65_536
/**
 * The maximum number of unacknowledged responses, if the Launcher sends acknowledgements. The Launcher cancels a stream
 * that is too far ahead.
 */
const MAX_UNACKNOWLEDGED = 32

/** Sends the output that a request asks for, which may take as long as the job runs. Throws PluginError. */
export interface OutputSource {
  send(request: RequestOf<6>, response: OutputResponse): Promise<void>
}

export class OutputStreams {
  readonly #responses: ResponseWriter
  readonly #source: OutputSource
  readonly #open = new Map<number, OutputResponse>()

  constructor(responses: ResponseWriter, source: OutputSource) {
    this.#responses = responses
    this.#source = source
  }

  /** Opens, paces or closes a stream. */
  async handle(request: RequestOf<6>): Promise<void> {
    const { requestId, acknowledged } = request
    if (request.cancel) return this.#open.get(requestId)?.close()
    if (acknowledged) return this.#open.get(requestId)?.acknowledge(acknowledged)
    const isPaced = acknowledged !== undefined
    const answer = new OutputResponse({
      responses: this.#responses,
      requestId,
      isPaced,
      joins: request.joins,
    })
    this.#open.set(requestId, answer)
    await this.#source.send(request, answer).finally(() => this.#open.delete(requestId))
  }

  stop(): void {
    for (const answer of this.#open.values()) answer.close()
  }
}

export function outputTypes({ outputType }: RequestOf<6>): OutputType[] {
  return outputType === 0 ? ['stdout'] : outputType === 1 ? ['stderr'] : ['stdout', 'stderr']
}

export class OutputResponse {
  readonly #responses: ResponseWriter
  readonly #requestId: number
  readonly #isPaced: boolean
  readonly #joins: boolean
  /** The pieces that wait for `flush`. Neighbours have different types. */
  #joined: { readonly type: OutputType; text: string }[] = []
  #joinedLength = 0
  readonly #closing = new AbortController()
  #seqId = 0
  #acknowledged = 0
  /** The two outputs of a job may wait at the same time. */
  readonly #waiting: (() => void)[] = []

  /** With `isPaced`, it waits for a slow Launcher. */
  constructor(deps: {
    responses: ResponseWriter
    requestId: number
    isPaced: boolean
    joins?: boolean | undefined
  }) {
    this.#responses = deps.responses
    this.#requestId = deps.requestId
    this.#isPaced = deps.isPaced
    this.#joins = deps.joins ?? false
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

  /** Like `send`, but it may hold the text until `flush`, to send many short pieces in one response. */
  async add(type: OutputType, text: string): Promise<void> {
    if (this.#joinedLength + text.length > PIECE) await this.flush()
    if (!this.#joins || text.length > PIECE) return this.send(type, text)
    const last = this.#joined.at(-1)
    if (last?.type === type) last.text += text
    else if (text !== '') this.#joined.push({ type, text })
    this.#joinedLength += text.length
  }

  async flush(): Promise<void> {
    const texts = this.#joined.map(({ text }) => text)
    const [first] = this.#joined
    this.#joined = []
    this.#joinedLength = 0
    const parts = texts.length > 1 ? texts.map(({ length }) => length) : undefined
    if (first) await this.#sendPiece(first.type, texts.join(''), false, parts)
  }

  /** Ends the stream, unless it is closed. */
  async complete(): Promise<void> {
    if (!this.signal.aborted) await this.#sendPiece('mixed', '', true)
  }

  #resume(): void {
    for (const resume of this.#waiting.splice(0)) resume()
  }

  async #sendPiece(
    outputType: string,
    output: string,
    complete: boolean,
    parts?: readonly number[],
  ): Promise<void> {
    while (this.#isPaced && this.#seqId - this.#acknowledged >= MAX_UNACKNOWLEDGED) {
      if (this.signal.aborted) return
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    }
    const fields = {
      messageType: RESPONSE.output,
      seqId: this.#seqId++,
      ...(this.#isPaced && { acknowledge: true }),
      ...(parts && { parts }),
    }
    await this.#responses.send(this.#requestId, { ...fields, output, outputType, complete })
  }
}
