import type { Source } from '../live/reconnecting-source.ts'
import { fetchedEvents } from './fetched-events.ts'
import type { ServerClock } from './server-clock.ts'

const API = '/api/v1'
/** Codes of a failed sign-in attempt; they do not mean that an existing sign-in has ended. */
const OF_SIGN_IN = new Set(['SIGN_IN_LINK_INVALID', 'SIGN_IN_FAILED'])

/** An error of the server or the network; `message` is a sentence for the user. */
export class ApiError extends Error {
  /** A code of the server, or NETWORK if no response came. */
  readonly code: string
  /** The HTTP status; 0 if no response came. */
  readonly status: number
  /** True while the server is starting what the request needs. */
  readonly isPending: boolean

  constructor(code: string, status: number, message: string, isPending = false) {
    super(message)
    this.name = 'ApiError'
    this.code = code
    this.status = status
    this.isPending = isPending
  }
}

/** True for an error after which the same request will succeed when the server is ready. */
export function isPendingError(error: unknown): error is ApiError {
  return error instanceof ApiError && error.isPending
}

interface RequestOptions {
  readonly body?: unknown
  /** Stays the same when a request is retried, so that the server runs it once. */
  readonly idempotencyKey?: string
  readonly signal?: AbortSignal
  /** The header Range. */
  readonly range?: string
  /** The header If-Match. */
  readonly ifMatch?: string
}

/** Calls the server's API. Every failure is an ApiError; a 401 also calls `onNotSignedIn`. */
export class Api {
  readonly #deps

  constructor(deps: {
    fetch: typeof globalThis.fetch
    clock: ServerClock
    /** Proves that requests come from one of Atelier's own pages. */
    pageKey?: string | undefined
    /** True if the user is active; such requests keep the sign-in alive, automatic ones do not. */
    isPersonHere: () => boolean
    onNotSignedIn: () => void
  }) {
    this.#deps = deps
  }

  /** Returns the JSON of the response, or `null` if it has no body. */
  async request<T>(
    method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE',
    path: string,
    options: RequestOptions = {},
  ): Promise<T> {
    const response = await this.#send(method, API + path, options)
    this.#deps.clock.observe(response.headers.get('date'))
    const text = await response.text().catch(() => '')
    if (response.ok) return (text === '' ? null : JSON.parse(text)) as T
    const error = parseApiError(response.status, text)
    if (error.status === 401 && !OF_SIGN_IN.has(error.code)) this.#deps.onNotSignedIn()
    throw error
  }

  /** Reads at most `most` bytes at a whole address. `size` is that of the whole file, and `version` its ETag. */
  async readPart(
    address: string,
    { from, most, signal }: { from: number; most: number; signal?: AbortSignal },
  ): Promise<{ bytes: Uint8Array; size: number; version: string | null }> {
    const range = `bytes=${from}-${from + most - 1}`
    const response = await this.#send('GET', address, { range, ...(signal && { signal }) })
    // An empty file has no first byte.
    if (response.status === 416) return { bytes: new Uint8Array(), size: 0, version: null }
    if (!response.ok) {
      const error = parseApiError(response.status, await response.text().catch(() => ''))
      if (error.status === 401) this.#deps.onNotSignedIn()
      throw error
    }
    const bytes = new Uint8Array(await response.arrayBuffer())
    const size = /\/(\d+)$/.exec(response.headers.get('content-range') ?? '')?.[1]
    const version = response.headers.get('etag')
    return { bytes, size: size === undefined ? bytes.length : Number(size), version }
  }

  /** Opens a stream of server-sent events. Unlike the browser's EventSource, it sends the page's key. */
  events(path: string): Source {
    return fetchedEvents((signal) => this.#send('GET', API + path, { signal }))
  }

  async #send(
    method: string,
    path: string,
    { body, idempotencyKey, signal, range, ifMatch }: RequestOptions,
  ): Promise<Response> {
    // Pages of sessions can forge the events that tabs share, so an id in the path may lead to another operation.
    if (/^[^?]*(?:[\\\t\n\r]|\/(?:\.|%2e){2}(?:[/?#]|\s*$))/i.test(path)) {
      throw new ApiError('BAD_REQUEST', 400, 'This address is invalid. Reload the page.')
    }
    try {
      return await this.#deps.fetch(path, {
        method,
        headers: {
          accept: 'application/json',
          'content-type': 'application/json',
          ...(this.#deps.isPersonHere() ? { 'x-atelier-person': 'true' } : {}),
          ...(this.#deps.pageKey === undefined ? {} : { 'x-atelier-page': this.#deps.pageKey }),
          ...(ifMatch === undefined ? {} : { 'if-match': ifMatch }),
          ...(range === undefined ? {} : { range }),
          ...(idempotencyKey === undefined ? {} : { 'idempotency-key': idempotencyKey }),
        },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        ...(signal === undefined ? {} : { signal }),
      })
    } catch (error) {
      if (signal?.aborted === true) throw error
      throw new ApiError('NETWORK', 0, 'The server does not respond. Check your connection.')
    }
  }
}

/** Returns the error in a response; its text may be a page of a load balancer. */
export function parseApiError(status: number, text: string): ApiError {
  try {
    const { error } = JSON.parse(text) as { error: Record<'code' | 'message' | 'pending', unknown> }
    if (typeof error.code === 'string' && typeof error.message === 'string') {
      return new ApiError(error.code, status, error.message, error.pending === true)
    }
  } catch {
    // Not an error of Atelier, but for example a page of a load balancer.
  }
  return new ApiError('UNKNOWN', status, `The server returned status ${status}. Try again.`)
}
