import { Agent, request } from 'undici'
import { until } from '../../fixtures/until.ts'
import type { Change, Recorder, SeenRun, SeenSession } from '../history.ts'

/** After this time a user gives up a request, in ms. */
export const PATIENCE_MS = 15_000

const dispatcher = new Agent()

/** A response. The status is 0 if there was none, and the body is then the error. */
export interface HttpResponse<T = unknown> {
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  /** Parsed if it is JSON. Only a successful response has the type `T`. */
  readonly body: T
}

interface RequestOptions {
  /** Replaces `PATIENCE_MS`. */
  readonly patience?: number
  readonly body?: object
  readonly headers?: Readonly<Record<string, string>>
}

/** Sends a request. Never rejects. */
export async function send<T>(
  method: string,
  url: string,
  { body, headers, patience = PATIENCE_MS }: RequestOptions,
): Promise<HttpResponse<T>> {
  try {
    const response = await request(url, {
      method,
      dispatcher,
      signal: AbortSignal.timeout(patience),
      headers: { ...headers, ...(body && { 'content-type': 'application/json' }) },
      body: body === undefined ? null : JSON.stringify(body),
    })
    const text = await response.body.text()
    const isJson = String(response.headers['content-type']).includes('json')
    const parsed = (isJson ? JSON.parse(text) : text) as T
    return { status: response.statusCode, headers: response.headers, body: parsed }
  } catch (error) {
    return { status: 0, headers: {}, body: String(error) as T }
  }
}

/** Describes a response that is an error. */
export function errorOf({ status, body }: HttpResponse): string {
  return `${status} ${typeof body === 'string' ? body : JSON.stringify(body)}`.slice(0, 300)
}

/** Returns the fields of a session that the history keeps. */
export function seenSession(session: SeenSession): SeenSession {
  const { id, user, name, node, state, desired, reason, startedAt, version } = session
  const { willResume } = session
  return {
    id,
    user,
    name,
    node,
    state,
    desired,
    reason,
    startedAt,
    version,
    ...(willResume && { willResume }),
  }
}

/** Returns the fields of a job that the history keeps. */
export function seenJob(job: SeenRun): SeenRun {
  const { id, user, name, node, state, desired, reason, exitCode } = job
  return { id, user, name, node, state, desired, reason, exitCode }
}

const OF_SESSIONS: readonly Change['action'][] = ['start', 'restart', 'rename', 'stop']

/** The browser of a signed-in user. */
export class Client {
  readonly user: string
  /** The URL of the balancer. */
  readonly address: string
  readonly recorder: Recorder
  /** The cookies by their name, each with the path below which it is sent. */
  readonly #cookies = new Map<string, { readonly path: string; readonly pair: string }>()

  constructor(user: string, address: string, recorder: Recorder) {
    this.user = user
    this.address = address
    this.recorder = recorder
  }

  /** Signs in as an authenticating proxy would. */
  async signIn(secret: string): Promise<void> {
    const headers = { 'x-atelier-user': this.user, 'x-atelier-proxy-secret': secret }
    await until(async () => {
      const answer = await this.request('POST', '/api/v1/sign-in/proxied', { headers })
      if (answer.status >= 400 && answer.status < 500) throw new Error(errorOf(answer))
      return answer.status === 204
    })
  }

  /** Returns the header Cookie for a path. */
  cookieFor(path: string): string {
    const cookies = [...this.#cookies.values()].filter((each) => path.startsWith(each.path))
    return cookies.map(({ pair }) => pair).join('; ')
  }

  /** Sends a request through the balancer, or to the node at `address`. */
  async request<T>(
    method: string,
    path: string,
    options: RequestOptions & { readonly address?: string } = {},
  ): Promise<HttpResponse<T>> {
    const headers = { cookie: this.cookieFor(path), ...options.headers }
    const url = (options.address ?? this.address) + path
    const answer = await send<T>(method, url, { ...options, headers })
    for (const line of [answer.headers['set-cookie'] ?? []].flat()) {
      const [pair = ''] = line.split(';')
      const below = /; path=([^;]*)/i.exec(line)?.[1] ?? '/'
      this.#cookies.set(`${pair.split('=')[0]} ${below}`, { path: below, pair })
    }
    return answer
  }

  /** Sends a request to the API that changes something, and records it. */
  async change<T>(
    change: Pick<Change, 'action' | 'target' | 'name' | 'lines'>,
    method: string,
    path: string,
    options?: RequestOptions,
  ): Promise<HttpResponse<T>> {
    const began = this.recorder.now()
    const answer = await this.request<T>(method, `/api/v1${path}`, options)
    const { status } = answer
    const hasSession = OF_SESSIONS.includes(change.action) && [200, 201, 202].includes(status)
    const session = hasSession ? seenSession(answer.body as SeenSession) : undefined
    this.recorder.add('change', {
      user: this.user,
      ...change,
      began,
      status,
      ...(session && { session, target: session.id }),
      ...((status === 0 || status >= 400) && { error: errorOf(answer) }),
    })
    return answer
  }
}
