import { z } from 'zod'
import { tryJson } from '../../system/fallbacks.ts'
import { CommandFailure } from '../failure.ts'
import { parseServerEvents, type ServerEvent } from '../../system/server-events.ts'
import { type Fetch, fetchAlong, type ServerResponse } from './route-fetch.ts'

/** The longest time for a response, in ms. With it, a command whose server hangs ends within 10 s. */
const ANSWER_MS = 8000
/** The longest silence of an event stream, in ms. Nodes send something at least every 15 s. */
const SILENCE_MS = 20_000
/** How long to wait for an address before the next one is tried, in ms. */
const REACH_MS = 2000
const SIGN_IN = '/api/v1/sign-in'

const failureBody = z.object({ error: z.object({ code: z.string(), message: z.string() }) })

/** Calls the API of a running Atelier as one user. */
export class ApiClient {
  /** The one that responded last is first. */
  #addresses: readonly [string, ...string[]]
  readonly #headers: Readonly<Record<string, string>>
  readonly #responseMs: number
  readonly #silenceMs: number
  readonly #send: Fetch

  /**
   * Every request has `headers`, which identify the user. If the server at `address` does not respond, requests go to one
   * of `others`, which are nodes of the same cluster. `answerMs` limits the time for a response, and `silenceMs` the
   * silence of an event stream.
   */
  constructor(options: {
    readonly address: string
    readonly others?: readonly string[]
    readonly headers: Readonly<Record<string, string>>
    readonly answerMs?: number
    readonly silenceMs?: number
    readonly fetch?: Fetch
  }) {
    this.#send = options.fetch ?? fetchAlong({ address: options.address, isDirect: true }, {})
    this.#addresses = [options.address, ...(options.others ?? [])]
    this.#headers = options.headers
    this.#responseMs = options.answerMs ?? ANSWER_MS
    this.#silenceMs = options.silenceMs ?? SILENCE_MS
  }

  /** The server that gets the next request. */
  get address(): string {
    return this.#addresses[0]
  }

  /** Returns a client that waits this long for a response, for routes that wait for their work. */
  waitingUpTo(answerMs: number): ApiClient {
    const [address, ...others] = this.#addresses
    const same = { headers: this.#headers, silenceMs: this.#silenceMs, fetch: this.#send }
    return new ApiClient({ ...same, address, others, answerMs })
  }

  /**
   * Returns the JSON of the response, or null if it is empty. Throws a CommandFailure with the API's own error, or if the
   * response does not arrive in time.
   */
  async request(
    method: string,
    path: string,
    body?: object,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<unknown> {
    const { response, text } = await this.#requestWhole(method, path, { body, headers })
    if (!isOk(response)) throw this.#failure(response, text)
    return text === '' ? null : tryJson(text)
  }

  /** Yields the events of a stream. Throws like `stream`. */
  events(path: string, signal: AbortSignal): AsyncGenerator<ServerEvent> {
    return parseServerEvents(this.stream(path, signal))
  }

  /**
   * Yields the body of a long response. Throws a CommandFailure with the API's own error or if the server falls silent, and
   * the abort reason of `signal`.
   */
  async *stream(path: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const silence = new Deadline((ms) => this.#silent(ms))
    try {
      silence.begin(this.#responseMs)
      const all = AbortSignal.any([signal, silence.signal])
      const response = await this.#fetch('GET', path, { signal: all })
      const body = this.#read(response, all)
      if (!isOk(response)) throw this.#failure(response, await readText(body))
      for await (const chunk of body) {
        // The caller may take any time, for example because its own output is blocked.
        silence.pause()
        yield chunk
        silence.begin(this.#silenceMs)
      }
    } finally {
      silence.close()
    }
  }

  /** Returns the response to a request for a page, without following a redirect. Throws if it does not arrive in time. */
  async page(path: string): Promise<{ status: number; location: string | null; text: string }> {
    const { response, text } = await this.#requestWhole('GET', path, {
      headers: { origin: this.address },
    })
    return { status: response.status, location: response.location ?? null, text }
  }

  /** Sends a request and reads its whole response in time. */
  async #requestWhole(
    method: string,
    path: string,
    content: Pick<Content, 'body' | 'headers'>,
  ): Promise<{ readonly response: ServerResponse; readonly text: string }> {
    const answer = new Deadline((ms) => this.#silent(ms, path === SIGN_IN ? 'GET' : method))
    try {
      answer.begin(this.#responseMs)
      const response = await this.#fetch(method, path, { ...content, signal: answer.signal })
      return { response, text: await readText(this.#read(response, answer.signal)) }
    } finally {
      answer.close()
    }
  }

  /** Yields the body of a response. Throws the abort reason of `signal`, or a CommandFailure if the connection breaks. */
  async *#read({ body }: ServerResponse, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    try {
      yield* body
    } catch (error) {
      signal.throwIfAborted()
      const message = `The connection to ${this.address} broke during a response.`
      throw new CommandFailure('NOT_RUNNING', message, { cause: error })
    }
    // A response without a length seems complete if it is aborted.
    signal.throwIfAborted()
  }

  #silent(ms: number, method = 'GET'): CommandFailure {
    const mayWork = method === 'GET' ? '' : ' The request may still take effect.'
    return new CommandFailure(
      'NOT_RUNNING',
      `${this.address} did not answer within ${ms / 1000} s.${mayWork} To find the cause, run on that server: atelier doctor`,
    )
  }

  #failure({ status }: ServerResponse, text: string): CommandFailure {
    const failure = failureBody.safeParse(text === '' ? null : tryJson(text))
    if (failure.success) {
      const { code, message } = failure.data.error
      return new CommandFailure(code, message)
    }
    return new CommandFailure(
      'NOT_ATELIER',
      `${this.address} responded with status ${status}, but is not an Atelier server.`,
    )
  }

  /** Signs in with the token of a one-time link. Returns a client for that user, which keeps its cookie only in memory. */
  async signIn(token: string): Promise<ApiClient> {
    const { response, text } = await this.#requestWhole('POST', SIGN_IN, { body: { token } })
    const cookie = response.cookies[0]?.split(';')[0]
    const failure = isOk(response) ? undefined : failureBody.safeParse(tryJson(text))
    if (failure?.success) {
      const { code, message } = failure.data.error
      throw new CommandFailure(code, message)
    }
    if (!isOk(response) || cookie === undefined) {
      throw new CommandFailure('SIGN_IN_FAILED', `${this.address} does not accept the sign-in.`)
    }
    return new ApiClient({
      address: this.address,
      headers: { ...this.#headers, cookie },
      answerMs: this.#responseMs,
      silenceMs: this.#silenceMs,
      fetch: this.#send,
    })
  }

  /** Chooses before each request, because a request that failed may have taken effect and must not be repeated. */
  async #chooseAddress(): Promise<void> {
    const [first, ...others] = this.#addresses
    if (others.length === 0 || (await this.#responds(first))) return
    const answers = others.map(async (address) => {
      if (await this.#responds(address)) return address
      throw new Error(`${address} does not respond`)
    })
    const found = await Promise.any(answers).catch(() => first)
    this.#addresses = [found, ...this.#addresses.filter((each) => each !== found)]
  }

  /** Returns whether a server responds at this address. A load balancer without nodes does not count. */
  async #responds(address: string): Promise<boolean> {
    try {
      const sent = { method: 'GET', headers: {}, signal: AbortSignal.timeout(REACH_MS) }
      const response = await this.#send(new URL('/health', address), sent)
      await readText(response.body)
      return response.status < 500
    } catch {
      return false
    }
  }

  async #fetch(
    method: string,
    path: string,
    { body, headers, signal }: Content,
  ): Promise<ServerResponse> {
    // A URL would take them for steps in the path, and so ask for something else.
    if (/\/\.\.?(\/|$)/.test(path.split('?', 1)[0] ?? '')) {
      throw new CommandFailure('NOT_FOUND', 'Nothing has the id or name "." or "..".')
    }
    await this.#chooseAddress()
    try {
      return await this.#send(new URL(path, this.address), {
        method,
        signal,
        headers: {
          ...this.#headers,
          ...headers,
          ...(body && { 'content-type': 'application/json' }),
        },
        ...(body && { body: JSON.stringify(body) }),
      })
    } catch (error) {
      signal.throwIfAborted()
      if (error instanceof CommandFailure) throw error
      throw new CommandFailure(
        'NOT_RUNNING',
        `Atelier does not answer at ${this.address}; it may be starting or stopped.`,
        { cause: error },
      )
    }
  }
}

function isOk({ status }: ServerResponse): boolean {
  return status >= 200 && status < 300
}

async function readText(body: ServerResponse['body']): Promise<string> {
  return Buffer.concat(await Array.fromAsync(body)).toString()
}

interface Content {
  readonly body?: object | undefined
  readonly headers?: Readonly<Record<string, string>>
  readonly signal: AbortSignal
}

/** Aborts its signal with an error if an answer takes too long. */
class Deadline {
  readonly #late: (ms: number) => CommandFailure
  readonly #abort = new AbortController()
  #timer: NodeJS.Timeout | undefined

  constructor(late: (ms: number) => CommandFailure) {
    this.#late = late
  }

  get signal(): AbortSignal {
    return this.#abort.signal
  }

  begin(ms: number): void {
    this.pause()
    this.#timer = setTimeout(() => this.#abort.abort(this.#late(ms)), ms)
  }

  pause(): void {
    clearTimeout(this.#timer)
  }

  /** Also ends a response that is still open. */
  close(): void {
    this.pause()
    this.#abort.abort()
  }
}
