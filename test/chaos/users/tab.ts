import WebSocket from 'ws'
import type { Use } from '../history.ts'
import { type Client, PATIENCE_MS } from './client.ts'

let uses = 0

/** Sends a request to the IDE of a session and records it. Returns the status. */
export async function useSession(
  client: Client,
  session: string,
  address?: string,
): Promise<number> {
  const { recorder, user } = client
  const began = recorder.now()
  const asked = `use-${++uses}`
  const { status, headers, body } = await client.request<{ pid?: number }>(
    'GET',
    `/s/${session}/api/${asked}`,
    address === undefined ? {} : { address },
  )
  const received = String(headers['x-url']).split('/').at(-1) ?? ''
  const answer = status === 200 && { answer: { pid: body.pid ?? 0, asked: received } }
  recorder.add('use', { user, session, began, status, asked, ...answer })
  return status
}

/** An open page of an IDE. It sends requests, and messages on a WebSocket that it opens again if it closes. */
export class Tab {
  readonly #client: Client
  readonly #session: string
  #socket: WebSocket | undefined
  #isRequesting = false
  /** The message that waits for its echo. */
  #sent: Pick<Use, 'began' | 'asked'> | undefined

  constructor(client: Client, session: string) {
    this.#client = client
    this.#session = session
  }

  /** Sends a request and a message, unless the previous one still waits for its answer. */
  use(): void {
    if (!this.#isRequesting) {
      this.#isRequesting = true
      void useSession(this.#client, this.#session).then(() => (this.#isRequesting = false))
    }
    const now = this.#client.recorder.now()
    if (this.#socket === undefined) this.#open()
    else if (this.#sent === undefined && this.#socket.readyState === WebSocket.OPEN) {
      this.#sent = { began: now, asked: `use-${++uses}` }
      this.#socket.send(this.#sent.asked)
    } else if (this.#sent !== undefined && now - this.#sent.began > PATIENCE_MS) this.close()
  }

  close(): void {
    this.#socket?.terminate()
  }

  #open(): void {
    const { address, recorder, user } = this.#client
    const session = this.#session
    const path = `/s/${session}/api/echo`
    const socket = new WebSocket(address.replace('http', 'ws') + path, {
      origin: address,
      headers: { cookie: this.#client.cookieFor(path) },
      handshakeTimeout: PATIENCE_MS,
    })
    const opened = recorder.now()
    let pid = 0
    this.#socket = socket
    socket.on('upgrade', ({ headers }) => (pid = Number(headers['x-pid'])))
    socket.on('message', (data: Buffer) => {
      const sent = this.#sent ?? { began: recorder.now(), asked: 'nothing' }
      this.#sent = undefined
      const answer = { pid, asked: data.toString() }
      recorder.add('use', { user, session, opened, status: 101, ...sent, answer })
    })
    socket.on('error', () => undefined)
    socket.on('close', () => (this.#socket = this.#sent = undefined))
  }
}
