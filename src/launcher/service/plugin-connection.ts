import type { Writable } from 'node:stream'
import { z } from 'zod'
import { afterRunning, runningTime } from '../../system/running-time.ts'
import { encodeFrame, FrameDecoder, MAX_MESSAGE_BYTES, ProtocolError } from './frames.ts'
import { type LiveStream, StreamQueue } from './live-stream.ts'
import { PLUGIN_ERROR, PluginError } from './plugin-error.ts'
import {
  errorResponse,
  metricsResponse,
  type PluginReport,
  REQUEST,
  RESPONSE,
  responseBase,
} from './protocol.ts'

/** A request to a plugin without its id. Every request names the user for whom it is made; `*` means all users. */
export interface PluginRequest {
  readonly messageType: number
  readonly [field: string]: unknown
}

/**
 * After how many responses of a stream the plugin gets an acknowledgement. This is less than the plugin's limit of
 * unacknowledged responses.
 */
const ACKNOWLEDGED_EVERY = 8

/** Handles the responses to one request. `bytes` is the size of a message. */
interface Waiter {
  receive(message: unknown, bytes: number): void
  fail(error: Error): void
}

/** Communicates with a plugin through its standard input and output, and assigns responses to requests. */
export class PluginConnection {
  readonly #input: PluginInput
  readonly #maximum: number
  readonly #onReport: (report: PluginReport) => void
  readonly #waiters = new Map<number, Waiter>()
  #nextId = 1
  #closed: Error | undefined
  #lastMessageAt = runningTime()

  /**
   * `input` is the plugin's standard input. Pass its output to `read`. `maximum` is the maximum size of a message in
   * bytes.
   */
  constructor(deps: {
    input: Writable
    maximum?: number | undefined
    onReport?: (report: PluginReport) => void
  }) {
    const { input, maximum = MAX_MESSAGE_BYTES, onReport = () => {} } = deps
    this.#input = new PluginInput({ stream: input, maximum })
    this.#maximum = maximum
    this.#onReport = onReport
  }

  /** The running time in ms since the plugin last sent a message or read its waiting input. */
  get silence(): number {
    return Math.max(runningTime() - this.#lastMessageAt, this.#input.stalled)
  }

  /** Processes the plugin's output until it ends. Throws a ProtocolError if it violates the protocol. */
  async read(output: AsyncIterable<Buffer>): Promise<void> {
    const decoder = new FrameDecoder({ maximum: this.#maximum })
    for await (const chunk of output) {
      this.#lastMessageAt = runningTime()
      for (const message of decoder.decode(chunk)) this.#receive(message, decoder.size)
    }
  }

  /** Sends a heartbeat. Any message from the plugin counts as a response. */
  heartbeat(): void {
    this.#input.beat()
  }

  /** Sends the first request, which has the id 0. Throws a PluginError like `request`. */
  bootstrap<S extends z.ZodType>(
    version: object,
    schema: S,
    timeout: number,
  ): Promise<z.output<S>> {
    return this.#request({ messageType: REQUEST.bootstrap, version }, schema, { timeout, id: 0 })
  }

  /**
   * Returns the response to a request. Throws a PluginError from the plugin, after `timeout` ms (code 5), if the plugin
   * exits (4), or if the request is too large (2).
   */
  request<S extends z.ZodType>(
    fields: PluginRequest,
    schema: S,
    timeout: number,
  ): Promise<z.output<S>> {
    return this.#request(fields, schema, { timeout, id: this.#nextId++ })
  }

  /**
   * Returns the responses to a streaming request. The stream ends after a response with `complete`. It fails with a
   * PluginError if the plugin reports one or exits, or if the reader is too slow.
   */
  stream<S extends z.ZodType>(fields: PluginRequest, schema: S): LiveStream<z.output<S>> {
    const id = this.#nextId++
    let isPaced = false
    const queue = new StreamQueue<z.output<S>>(
      () => {
        if (this.#waiters.delete(id) && this.#closed === undefined) {
          this.#input.sendAnyway({ ...fields, requestId: id, cancel: true })
        }
      },
      {
        onRead: (count) => {
          if (!isPaced || count % ACKNOWLEDGED_EVERY > 0 || !this.#waiters.has(id)) return
          this.#input.sendAnyway({ ...fields, requestId: id, acknowledged: count })
        },
      },
    )
    const fail = (error: Error) => {
      this.#waiters.delete(id)
      queue.fail(error)
    }
    this.#send(fields, id, {
      fail,
      receive: (message, bytes) => {
        const answer = parse(schema, message)
        isPaced ||= wantsPace(answer)
        queue.push(answer, bytes)
        if (!isComplete(answer)) return
        this.#waiters.delete(id)
        queue.end()
      },
    })
    return queue.stream
  }

  /** Fails all waiting and later requests with code 4. */
  close(reason: string): void {
    this.#closed = new PluginError(PLUGIN_ERROR.pluginRestarted, reason)
    for (const waiter of this.#waiters.values()) waiter.fail(this.#closed)
    this.#waiters.clear()
  }

  #request<S extends z.ZodType>(
    fields: PluginRequest,
    schema: S,
    { timeout, id }: { timeout: number; id: number },
  ): Promise<z.output<S>> {
    return new Promise((resolve, reject) => {
      const settle = () => {
        cancel()
        this.#waiters.delete(id)
      }
      const fail = (error: Error) => {
        settle()
        reject(error)
      }
      const cancel = afterRunning(timeout, () => {
        const text = `the plugin did not answer within ${timeout} ms`
        fail(new PluginError(PLUGIN_ERROR.timeout, text))
      })
      this.#send(fields, id, {
        fail,
        receive(message) {
          const answer = parse(schema, message)
          settle()
          resolve(answer)
        },
      })
    })
  }

  #send(fields: PluginRequest, id: number, waiter: Waiter): void {
    try {
      if (this.#closed !== undefined) throw this.#closed
      this.#input.send({ ...fields, requestId: id })
      this.#waiters.set(id, waiter)
    } catch (error) {
      const reason = error instanceof Error ? error : new Error(String(error))
      queueMicrotask(() => waiter.fail(reason))
    }
  }

  #receive(message: unknown, bytes: number): void {
    const { messageType, requestId, sequences } = parse(responseBase, message)
    if (messageType === RESPONSE.heartbeat) return
    if (messageType === RESPONSE.metrics) return this.#onReport(parse(metricsResponse, message))
    const ids = sequences?.length ? sequences.map((sequence) => sequence.requestId) : [requestId]
    for (const id of ids) {
      // Without a waiter, the request has timed out or was cancelled.
      const waiter = this.#waiters.get(id)
      if (waiter === undefined) continue
      if (messageType === RESPONSE.error) {
        const { errorCode, errorMessage } = parse(errorResponse, message)
        this.#waiters.delete(id)
        waiter.fail(new PluginError(errorCode, errorMessage))
      } else {
        waiter.receive(message, bytes)
      }
    }
  }
}

function parse<S extends z.ZodType>(schema: S, message: unknown): z.output<S> {
  const result = schema.safeParse(message)
  if (result.success) return result.data
  throw new ProtocolError(`the plugin sent an invalid response: ${z.prettifyError(result.error)}`)
}

function wantsPace(answer: unknown): boolean {
  return (
    typeof answer === 'object' &&
    answer !== null &&
    'acknowledge' in answer &&
    answer.acknowledge === true
  )
}

function isComplete(message: unknown): boolean {
  return (
    typeof message === 'object' &&
    message !== null &&
    'complete' in message &&
    message.complete === true
  )
}

/** The maximum number of bytes that may wait for a plugin to read them. Beyond that, new requests fail. */
const MAX_WAITING = 16_777_216

/** Writes to a plugin's standard input with a limited buffer, in case the plugin does not read. */
export class PluginInput {
  readonly #stream: Writable
  readonly #maximum: number
  #lastReadAt = 0

  /** `maximum` is the maximum size of a message in bytes. */
  constructor({ stream, maximum }: { stream: Writable; maximum: number }) {
    this.#stream = stream
    this.#maximum = maximum
    // Ignored, because the exit of the plugin is detected separately.
    stream.on('error', () => {})
  }

  /** For how many ms of running time the plugin has not read a waiting message; 0 if none is waiting. */
  get stalled(): number {
    return this.#stream.writableLength === 0 ? 0 : runningTime() - this.#lastReadAt
  }

  /** Sends a request. Throws a PluginError with code 2 if it is too large, or 5 if too many bytes are waiting. */
  send(message: object): void {
    if (this.#stream.writableLength > MAX_WAITING) {
      throw new PluginError(PLUGIN_ERROR.timeout, 'the plugin does not read its requests')
    }
    this.#write(message)
  }

  /** Sends a small message that must not fail, even if many bytes are waiting. */
  sendAnyway(message: object): void {
    this.#write(message)
  }

  /** Sends a heartbeat unless other messages are already waiting. */
  beat(): void {
    if (!this.#stream.writableNeedDrain) this.#write({ messageType: 0, requestId: 0 })
  }

  #write(message: object): void {
    const frame = this.#encode(message)
    const now = () => (this.#lastReadAt = runningTime())
    if (this.#stream.writableLength === 0) now()
    this.#stream.write(frame, now)
  }

  #encode(message: object): Buffer {
    try {
      return encodeFrame(message, this.#maximum)
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      const text = `The request is too large for this Launcher cluster: ${error.message}.`
      throw new PluginError(PLUGIN_ERROR.invalidRequest, text, { cause: error })
    }
  }
}
