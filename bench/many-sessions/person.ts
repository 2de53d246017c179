import { randomUUID } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import type { SessionResponse } from '../../test/fixtures/api.ts'

/** After this time without the expected event, the benchmark fails, in ms. */
const PATIENCE_MS = 300_000
const ATTEMPTS = 60

/** A user with an open home page at one node. The page's event stream tells the states of the user's sessions. */
export class Person {
  readonly port: number
  readonly cookie: string
  /** The latest event of each session. */
  readonly sessions = new Map<string, SessionResponse>()
  readonly #removed = new Set<string>()
  readonly #news = new EventEmitter()
  #stream: IncomingMessage | undefined

  private constructor(port: number, cookie: string) {
    this.port = port
    this.cookie = cookie
  }

  /** Signs in and opens the event stream. */
  static async arrive(name: string, port: number, proxySecret: string): Promise<Person> {
    const proxied = { 'x-atelier-user': name, 'x-atelier-proxy-secret': proxySecret }
    const signedIn = await send(port, 'POST', '/api/v1/sign-in/proxied', proxied)
    const person = new Person(
      port,
      signedIn.resume().headers['set-cookie']?.[0]?.split(';')[0] ?? '',
    )
    person.#follow(await send(port, 'GET', '/api/v1/events', { cookie: person.cookie }))
    return person
  }

  /** Starts a session, waits until it is Active, and loads a page of it. */
  async start(): Promise<void> {
    const body = await this.#request('POST', '/api/v1/sessions', { ide: 'jupyterlab' })
    const { id, url } = JSON.parse(body) as SessionResponse
    await this.#reached(id, 'Active')
    await this.#request('GET', `${url}api/status`)
  }

  /** Stops and removes all sessions, and closes the page. */
  async leave(): Promise<void> {
    for (const id of this.sessions.keys()) {
      await this.#request('DELETE', `/api/v1/sessions/${id}`)
      await this.#reached(id, 'Stopped')
      if (!this.#removed.has(id)) await this.#request('DELETE', `/api/v1/sessions/${id}`)
    }
    this.#stream?.destroy()
  }

  async #request(method: string, path: string, body?: object): Promise<string> {
    return text(await send(this.port, method, path, { cookie: this.cookie }, body))
  }

  #follow(stream: IncomingMessage): void {
    this.#stream = stream
    let event = ''
    const lines = createInterface({ input: stream }).on('error', () => {})
    lines.on('line', (line) => {
      if (line.startsWith('event: ')) event = line.slice('event: '.length)
      if (!line.startsWith('data: ')) return
      const session = JSON.parse(line.slice('data: '.length)) as SessionResponse
      if (event === 'removed') this.#removed.add(session.id)
      if (event !== 'session') return
      this.sessions.set(session.id, session)
      this.#news.emit('session')
    })
  }

  async #reached(id: string, wanted: string): Promise<void> {
    const signal = AbortSignal.timeout(PATIENCE_MS)
    for (;;) {
      const { state, reason, logTail } = this.sessions.get(id) ?? {}
      if (state === wanted) return
      if (state === 'Failed' || signal.aborted) {
        throw new Error(`The session ${id} is ${state} instead of ${wanted}: ${reason} ${logTail}`)
      }
      await once(this.#news, 'session', { signal }).catch(() => undefined)
    }
  }
}

/** The number of requests that an overloaded cluster has refused, and that were then repeated. */
export const refusals = { count: 0 }

/** Sends a request on its own connection, so that none stays open. Repeats it after a 503, and throws after other errors. */
async function send(
  port: number,
  method: string,
  path: string,
  given: Readonly<Record<string, string>>,
  body?: object,
): Promise<IncomingMessage> {
  const json = { 'content-type': 'application/json', 'idempotency-key': randomUUID() }
  const headers = { ...given, ...(body && json) }
  for (let attempt = 1; ; attempt++) {
    const sent = request({ host: '127.0.0.1', port, method, path, headers, agent: false })
    const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage]
    const { statusCode = 0 } = response
    // The refused attempt may have removed the session all the same.
    if (statusCode < 300 || (statusCode === 404 && method === 'DELETE' && attempt > 1))
      return response
    const problem = `${method} ${path}: ${statusCode} ${await text(response)}`
    if (statusCode !== 503 || attempt === ATTEMPTS) throw new Error(problem)
    refusals.count += 1
    await delay(1000)
  }
}
