import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { ApiUser } from '../../fixtures/api.ts'
import type { Laptop } from '../../fixtures/clients/laptop.ts'
import type { Recorder } from '../history.ts'
import type { Site } from '../site/site.ts'
import { type HttpResponse, Client, errorOf } from '../users/client.ts'
import { marksIn } from './marks.ts'

/** How long a person waits for anything, in ms. Real IDEs start slowly on a busy machine. */
export const PATIENCE_MS = 150_000
const POLL_MS = 700

/** A session as its user remembers it. */
export interface OpenSession {
  readonly id: string
  readonly url: string
  readonly startedAt: string | null
  /** The id of the kernel or of RStudio's client, and the number of its inputs so far. */
  console?: { readonly id: string; readonly inputs: number } | undefined
}

interface PersonDeps {
  readonly id: string
  readonly name: string
  readonly uid: number
  readonly home: string
  readonly isAssigned: boolean
  readonly site: Site
  readonly recorder: Recorder
}

/** A person of the lab, with an account, a browser and perhaps a laptop. */
export class Person {
  readonly id: string
  readonly uid: number
  readonly home: string
  /** Whether Atelier has created the account. */
  readonly isAssigned: boolean
  /** The sessions by their IDE. */
  readonly sessions = new Map<string, OpenSession>()
  client: Client
  laptop: Laptop | undefined
  readonly #deps: PersonDeps
  readonly #seen = new Set<string>()
  #turn: Promise<unknown> = Promise.resolve()
  #changes = 0

  constructor(deps: PersonDeps) {
    this.#deps = deps
    this.id = deps.id
    this.uid = deps.uid
    this.home = deps.home
    this.isAssigned = deps.isAssigned
    this.client = new Client(deps.name, deps.site.address, deps.recorder)
  }

  get name(): string {
    return this.client.user
  }

  /** The browser in the form that fixtures take. */
  get browser(): ApiUser {
    return new ApiUser({ address: this.client.address, cookie: this.client.cookieFor('/') })
  }

  async signIn(name = this.name): Promise<void> {
    this.client = await signInAs(name, this.#deps)
  }

  /** Runs work after the person's earlier work, because a person does one thing at a time. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(work)
    this.#turn = result.catch(() => undefined)
    return result
  }

  /** Sends a request to the API, and records the marked texts in its answer. With `address`, it bypasses the balancer. */
  async request<T>(
    method: string,
    path: string,
    body?: object,
    address?: string,
  ): Promise<HttpResponse<T>> {
    const { recorder } = this.#deps
    const answer = await this.client.request<T>(method, `/api/v1${path}`, {
      ...(body && { body }),
      ...(address && { address }),
      patience: PATIENCE_MS,
    })
    for (const mark of marksIn(JSON.stringify(answer.body))) {
      if (!this.#seen.has(mark))
        recorder.add('sighting', { mark, source: 'answer', where: this.id })
      this.#seen.add(mark)
    }
    return answer
  }

  /** Like `request`, but returns the body, and throws unless the request succeeds. */
  async api<T>(method: string, path: string, body?: object): Promise<T> {
    const answer = await this.request<T>(method, path, body)
    if (answer.status >= 200 && answer.status < 300) return answer.body
    throw new Error(`${method} ${path}: ${errorOf(answer)}`)
  }

  /**
   * Like `api`, but repeats the request until a node answers. It accepts a refusal of a repetition, which may come too late.
   * A change goes directly to a node. The balancer would give up a paused node, which would later apply the change again,
   * and so undo the next one.
   */
  async insist<T>(method: string, path: string, body?: object): Promise<T> {
    const { servers } = this.#deps.site
    let attempts = 0
    const answer = await patiently(`${method} ${path} gets an answer`, async () => {
      attempts++
      const node = method === 'GET' ? undefined : servers[this.#changes++ % servers.length]
      const each = await this.request<T>(method, path, body, node && `http://${node.place}`)
      return each.status > 0 && each.status < 500 && each
    })
    if (answer.status < 300 || attempts > 1) return answer.body
    throw new Error(`${method} ${path}: ${errorOf(answer)}`)
  }

  /** Sends a request that rests on an outdated state, and throws unless Atelier refuses it. */
  async sendLate(method: string, path: string, body?: object): Promise<void> {
    const answer = await this.request<{ error?: { code: string } }>(method, path, body)
    if (answer.status === 409 && answer.body.error?.code === 'STATE_CHANGED') return
    throw new Error(`the late ${method} ${path} was not refused: ${errorOf(answer)}`)
  }

  /** Runs a line of bash as the person's account, without Atelier. */
  async shell(line: string, input = ''): Promise<string> {
    const as = { uid: this.uid, gid: this.uid, cwd: '/', env: { HOME: this.home } }
    return (
      await execa('bash', ['--norc', '-ec', line], { ...as, input, stripFinalNewline: false })
    ).stdout
  }
}

/** Signs in with a new browser. Nodes may need a moment to notice a changed account. */
export async function signInAs(
  name: string,
  { site, recorder }: Pick<PersonDeps, 'site' | 'recorder'>,
): Promise<Client> {
  const client = new Client(name, site.address, recorder)
  return patiently(`${name} can sign in`, () =>
    client.signIn(site.secret).then(
      () => client,
      () => undefined,
    ),
  )
}

/** Waits for a truthy result, and asks as rarely as a page does. Throws when a person would give up. */
export async function patiently<T>(
  what: string,
  condition: () => T | Promise<T>,
): Promise<Exclude<T, false | undefined>> {
  for (const end = Date.now() + PATIENCE_MS; Date.now() < end; await delay(POLL_MS)) {
    const result = await condition()
    if (result) return result as Exclude<T, false | undefined>
  }
  throw new Error(`waited in vain until ${what}`)
}
