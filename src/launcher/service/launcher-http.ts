import { readFileSync } from 'node:fs'
import { Agent, type Dispatcher } from 'undici'
import { ZodError, type z } from 'zod'
import { AtelierError, ERRORS, type ErrorCode } from '../../errors.ts'
import { failure, KEY_HEADER, keyHeader, USER_HEADER } from './api-schemas.ts'
import type { OutageLog } from '../../log/repeated-errors.ts'
import type { User } from './job.ts'
import { fromLines } from './live-stream.ts'

/** The parameters of a request to the Launcher, except its path. */
export interface LauncherRequestOptions {
  readonly user: User
  readonly method?: 'GET' | 'POST' | 'PUT'
  /** The body, sent as JSON. */
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
  /** The timeout for the response in ms. The default is `requestLimit`. */
  readonly limit?: number
}

/**
 * The socket of LauncherService and the file with its key, which need not exist yet. The limits are timeouts for
 * responses in ms: `readLimit` for reading job data (default 5 000), `requestLimit` for all other requests (default 15
 * 000).
 */
export interface LauncherAddress {
  readonly socket: string
  readonly keyFile: string
  readonly readLimit?: number
  readonly requestLimit?: number
  /** Gets the result of every request, to log outages of the Launcher. */
  readonly outages?: Pick<OutageLog, 'failed' | 'timedOut' | 'worked'> | undefined
}

/**
 * Sends requests to the Launcher on a unix socket. Connection failures become LAUNCHER_UNAVAILABLE, and invalid
 * responses become INTERNAL.
 */
export class LauncherHttp {
  readonly #agent: Agent
  readonly #key: ClientKey
  readonly readLimit: number
  readonly #requestLimit: number
  #outages: LauncherAddress['outages']

  constructor({
    socket,
    keyFile,
    readLimit = 5_000,
    requestLimit = 15_000,
    outages,
  }: LauncherAddress) {
    this.#outages = outages
    this.#key = new ClientKey(keyFile)
    this.readLimit = readLimit
    this.#requestLimit = requestLimit
    // Does not reuse connections, because a connection from before a restart would fail the next request.
    this.#agent = new Agent({
      connect: { socketPath: socket },
      pipelining: 0,
      headersTimeout: 60_000,
      bodyTimeout: 0,
    })
  }

  /** Cancels all running requests. */
  async close(): Promise<void> {
    this.#outages = undefined
    await this.#agent.destroy()
  }

  async text(path: string, ask: LauncherRequestOptions): Promise<string> {
    return (await this.#response(path, ask)).text
  }

  async json<S extends z.ZodType>(
    path: string,
    schema: S,
    ask: LauncherRequestOptions,
  ): Promise<{ readonly value: z.output<S>; readonly header: (name: string) => string }> {
    const { text, headers } = await this.#response(path, ask)
    return {
      value: parse(schema, text),
      header: (name) => [headers[name.toLowerCase()] ?? ''].flat().join(','),
    }
  }

  /** Yields the values of a streamed response. It ends without an error if `signal` is aborted. */
  async *lines<S extends z.ZodType>(
    path: string,
    schema: S,
    { signal, ...ask }: LauncherRequestOptions & { readonly signal: AbortSignal },
  ): AsyncGenerator<z.output<S>> {
    try {
      const { body } = await this.#successful(path, ask, signal)
      for await (const value of fromLines(body)) yield schema.parse(value)
    } catch (error) {
      if (!signal.aborted) throw toAtelierError(error)
    }
  }

  async #response(path: string, ask: LauncherRequestOptions) {
    const askedAt = performance.now()
    const timeout = AbortSignal.timeout(ask.limit ?? this.#requestLimit)
    try {
      const { body, headers } = await this.#successful(path, ask, timeout)
      const text = await body.text()
      this.#outages?.worked()
      return { text, headers }
    } catch (thrown) {
      const error = toAtelierError(thrown)
      // An error that the Launcher sent proves that it responds.
      const isOut = error !== thrown && error.code === 'LAUNCHER_UNAVAILABLE'
      if (isOut && timeout.aborted) this.#outages?.timedOut(error, performance.now() - askedAt)
      else if (isOut) this.#outages?.failed(error)
      throw error
    }
  }

  /** Returns a successful response. Otherwise throws the error from the Launcher. */
  async #successful(
    path: string,
    ask: LauncherRequestOptions,
    signal: AbortSignal,
  ): Promise<Dispatcher.ResponseData> {
    const answer = await this.#sendWithKey(path, ask, signal)
    if (answer.statusCode < 400) return answer
    const { error } = failure.parse(await answer.body.json())
    throw new AtelierError(isErrorCode(error.code) ? error.code : 'INTERNAL', error.message)
  }

  /** Sends a request with the key. If the Launcher refuses the key, it reads the file again, because the key may be new. */
  async #sendWithKey(
    path: string,
    ask: LauncherRequestOptions,
    signal: AbortSignal,
  ): Promise<Dispatcher.ResponseData> {
    const { header } = this.#key
    const answer = await this.#send(path, ask, { key: header, signal })
    if (!isRefused(answer)) return answer
    await answer.body.dump()
    if (this.#key.reread(header)) {
      const again = await this.#send(path, ask, { key: this.#key.header, signal })
      if (!isRefused(again)) return again
      await again.body.dump()
    }
    throw new Error('The Launcher refused the key in its key file.')
  }

  #send(
    path: string,
    { user, method = 'GET', body, headers }: LauncherRequestOptions,
    { key, signal }: { key: string; signal: AbortSignal },
  ): Promise<Dispatcher.ResponseData> {
    const all = { ...headers, [KEY_HEADER]: key, [USER_HEADER]: encodeURIComponent(user) }
    const json = { 'Content-Type': 'application/json' }
    // Not as one URL: that would take the ids "." and ".." for steps in the path, also when they are encoded.
    return this.#agent.request({
      origin: 'http://launcher',
      path,
      method,
      headers: body === undefined ? all : { ...all, ...json },
      body: body === undefined ? null : JSON.stringify(body),
      signal,
    })
  }
}

/** The key as nodes send it, read from its file when it is first needed. */
class ClientKey {
  readonly #file: string
  #header: string | undefined

  constructor(file: string) {
    this.#file = file
  }

  /** The header's value. Throws the errors of node:fs if the file cannot be read. */
  get header(): string {
    this.#header ??= keyHeader(readFileSync(this.#file, 'utf8').trim())
    return this.#header
  }

  /** Reads the file again if the key is still the `refused` one. Returns whether the key is now different. */
  reread(refused: string): boolean {
    if (this.#header === refused) this.#header = undefined
    return this.header !== refused
  }
}

/** Returns whether the Launcher refused the key. All its other responses have a content type. */
function isRefused({ statusCode, headers }: Dispatcher.ResponseData): boolean {
  return statusCode === 403 && headers['content-type'] === undefined
}

function parse<S extends z.ZodType>(schema: S, text: string): z.output<S> {
  try {
    return schema.parse(JSON.parse(text))
  } catch (error) {
    throw toAtelierError(error)
  }
}

/** Converts any error to an AtelierError. Most errors mean that the Launcher is unavailable. */
function toAtelierError(error: unknown): AtelierError {
  if (error instanceof AtelierError) return error
  const misunderstood = error instanceof ZodError || error instanceof SyntaxError
  const code = misunderstood ? 'INTERNAL' : 'LAUNCHER_UNAVAILABLE'
  return new AtelierError(code, undefined, { cause: error })
}

function isErrorCode(code: string): code is ErrorCode {
  return Object.hasOwn(ERRORS, code)
}
