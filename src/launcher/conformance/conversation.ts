import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { encodeFrame, FrameDecoder } from '../service/frames.ts'
import { type OutputForm, outputTypeIn } from '../service/output-form.ts'
import { OUTPUT_TYPES } from '../service/protocol.ts'
import { message, type Message, type ConformanceRequest } from './message.ts'
import type { RunningPlugin } from './running-plugin.ts'
import { CheckFailure } from './verdict.ts'

/** How many ms the last output of an exited plugin may take to arrive. */
const LAST_WORDS = 1_000

/** All messages between the checks and one plugin. Messages from the plugin are not trusted. */
export class Conversation {
  /** All messages from the plugin, in order. */
  readonly messages: Message[] = []
  /** All requests by id. */
  readonly requests = new Map<number, ConformanceRequest>()
  /** How the plugin reads `outputType`. The checks use numbers. */
  outputForm: OutputForm = 'numbers'
  readonly #plugin: RunningPlugin
  readonly #timeout: number
  readonly #responses = new Map<number, Message[]>()
  readonly #watchers = new Set<() => void>()
  #ending: string | undefined
  #nonsense: string | undefined
  #nextId = 1

  /** `timeout` is the maximum waiting time in ms. */
  constructor({ plugin, timeout }: { plugin: RunningPlugin; timeout: number }) {
    this.#plugin = plugin
    this.#timeout = timeout
  }

  /** Starts to read the plugin's output. */
  begin(): void {
    const listened = this.#listen()
    void this.#plugin.ended.then(async (how) => {
      // Jobs of a faulty plugin may keep its output open.
      await Promise.race([listened, delay(LAST_WORDS, undefined, { ref: false })])
      this.#ending = how
      this.#notifyWatchers()
    })
  }

  /** How the plugin exited; undefined while it runs. */
  get ending(): string | undefined {
    return this.#ending
  }

  /** Sends a request and returns its id. */
  send(question: ConformanceRequest): number {
    const { requestId, frame } = this.prepare(question)
    this.sendBytes(frame)
    return requestId
  }

  /** Encodes a request without sending it. */
  prepare(question: ConformanceRequest): { readonly requestId: number; readonly frame: Buffer } {
    const requestId = this.#nextId++
    this.requests.set(requestId, question)
    return { requestId, frame: this.#encode(requestId, question) }
  }

  /** Sends a request with an existing id, for example to close a stream. */
  sendAs(requestId: number, question: ConformanceRequest): void {
    this.sendBytes(this.#encode(requestId, question))
  }

  /** Sends raw bytes. */
  sendBytes(bytes: Buffer): void {
    this.#plugin.input.write(bytes)
  }

  /** Returns the responses to a request so far. */
  responses(requestId: number): readonly Message[] {
    return this.#responses.get(requestId) ?? []
  }

  /** Sends a request and returns the first response. Throws CheckFailure after the timeout. */
  async request(question: ConformanceRequest, what: string): Promise<Message> {
    const requestId = this.send(question)
    return this.until(() => this.responses(requestId)[0], `a response to ${what}`)
  }

  /**
   * Waits until `find` returns a value. `what` is a noun phrase for error messages. Throws CheckFailure after the
   * timeout, or if the plugin exits.
   */
  until<T>(find: () => T | undefined, what: string): Promise<T> {
    return new Promise((resolve, reject) => {
      const end = (finish: () => void) => {
        clearTimeout(timer)
        this.#watchers.delete(look)
        finish()
      }
      const look = () => {
        try {
          const found = find()
          if (found !== undefined) return end(() => resolve(found))
        } catch (error) {
          return end(() => reject(asError(error)))
        }
        const broken = this.#nonsense ?? this.#ending
        if (broken === undefined) return
        end(() => reject(new CheckFailure(`While waiting for ${what}, ${broken}`)))
      }
      const timer = setTimeout(() => {
        const seconds = this.#timeout / 1000
        end(() =>
          reject(new CheckFailure(`Timed out after ${seconds} s while waiting for ${what}.`)),
        )
      }, this.#timeout)
      this.#watchers.add(look)
      look()
    })
  }

  /** Closes the plugin's input, as if the Launcher had exited. */
  hangUp(): void {
    this.#plugin.input.end()
  }

  /** Waits until the plugin has exited. Throws CheckFailure after the timeout. */
  async untilEnded(what: string): Promise<void> {
    await this.until(() => this.#ending, what)
  }

  signal(name: 'SIGTERM' | 'SIGKILL'): void {
    this.#plugin.signal(name)
  }

  /** Kills the plugin and waits until it has exited. */
  async kill(): Promise<void> {
    this.#plugin.signal('SIGKILL')
    await this.#plugin.ended
  }

  #encode(requestId: number, question: ConformanceRequest): Buffer {
    const type = OUTPUT_TYPES[Number(question['outputType'])]
    const output = type && { outputType: outputTypeIn(this.outputForm, type) }
    return encodeFrame({ ...question, ...output, requestId })
  }

  async #listen(): Promise<void> {
    const decoder = new FrameDecoder()
    try {
      for await (const chunk of this.#plugin.output) {
        for (const each of decoder.decode(chunk)) this.#receive(each)
        this.#notifyWatchers()
      }
    } catch (error) {
      this.#nonsense = `the plugin violated the protocol: ${asError(error).message}`
      this.#notifyWatchers()
    }
  }

  #receive(content: unknown): void {
    const parsed = message.safeParse(content)
    if (!parsed.success) throw new Error(z.prettifyError(parsed.error))
    this.messages.push(parsed.data)
    const { requestId, sequences } = parsed.data
    const ids = sequences?.length ? sequences.map((each) => each.requestId) : [requestId]
    for (const id of ids) {
      const before = this.#responses.get(id)
      if (before === undefined) this.#responses.set(id, [parsed.data])
      else before.push(parsed.data)
    }
  }

  #notifyWatchers(): void {
    for (const look of this.#watchers) look()
  }
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error))
}
