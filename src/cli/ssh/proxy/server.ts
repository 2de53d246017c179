import type { IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { WebSocket } from 'ws'
import { HOST_KEY_HEADER, SSH_PATH } from '../../../ides/ssh/protocol.ts'
import { SOCKET_OPTIONS } from '../../../ides/ssh/resumable-stream.ts'
import { OWN_NODE_HEADER } from '../../../nodes/peers/own-node-header.ts'
import { tryOr } from '../../../system/fallbacks.ts'
import type { Access } from '../../client/login.ts'
import { certificateFailure, send, type Transport } from '../../client/transport.ts'
import { CommandFailure } from '../../failure.ts'
import { nodeHint } from '../../../system/node-hint.ts'
import { ownCommand } from '../../../system/own-command.ts'

/** How long a request may take, in ms. A first WebSocket also waits for the session's front. */
const [ANSWER_MS, OPEN_MS] = [10_000, 40_000]

/** The server, or something before it, has no answer now. Another attempt may succeed. */
export class Unavailable extends CommandFailure {}

/** The server as the proxy calls it. ssh starts a proxy for each connection, and `ApiClient` would double its start. */
export class Server {
  readonly #address: string
  readonly #transport: Transport
  readonly #headers: Readonly<Record<string, string>>

  constructor({ address, token, isLocal }: Access, transport: Transport) {
    this.#address = address
    this.#transport = transport
    this.#headers = {
      authorization: `Bearer ${token}`,
      ...(isLocal && { [OWN_NODE_HEADER]: 'yes' }),
    }
  }

  /** Returns the JSON of a response of the API. Throws a CommandFailure. */
  async request(method: string, path: string): Promise<unknown> {
    const sent = { method, headers: this.#headers, signal: AbortSignal.timeout(ANSWER_MS) }
    try {
      const response = await send(this.#transport, new URL(`/api/v1${path}`, this.#address), sent)
      if (Number(response.statusCode) >= 300) throw await this.#failureIn(response)
      return JSON.parse(await text(response))
    } catch (error) {
      throw this.#toFailure(error)
    }
  }

  /** Opens the WebSocket of a connection, and returns it paused. Throws a CommandFailure. */
  async open(
    session: { readonly id: string; readonly node: string },
    query: { readonly stream: string; readonly key?: string },
  ): Promise<{ readonly socket: WebSocket; readonly hostKey: string }> {
    const path = `/s/${session.id}${SSH_PATH}?${new URLSearchParams(query).toString()}`
    const socket = new WebSocket(new URL(path, this.#address), {
      ...this.#transport,
      ...SOCKET_OPTIONS,
      headers: { ...this.#headers, cookie: nodeHint(session.node) },
      // With a mask of zeros, both ends save a pass over the data. Masks hide chosen bytes from caches, and SSH's are random.
      generateMask: (mask) => mask.fill(0),
    })
    const limit = setTimeout(() => socket.terminate(), query.key ? OPEN_MS : ANSWER_MS)
    let hostKey = ''
    socket.once('upgrade', ({ headers }) => (hostKey = String(headers[HOST_KEY_HEADER])))
    try {
      await new Promise<void>((resolve, reject) => {
        socket.on('error', reject).once('open', () => resolve(socket.pause()))
        socket.once('unexpected-response', (_request, response) => {
          this.#failureIn(response).then(reject, reject)
        })
      })
      return { socket, hostKey }
    } catch (error) {
      socket.terminate()
      throw this.#toFailure(error)
    } finally {
      clearTimeout(limit)
    }
  }

  async #failureIn(response: IncomingMessage): Promise<CommandFailure> {
    const { statusCode: status = 0 } = response
    const { code, message } = errorIn(await text(response))
    if (code === undefined || message === undefined) {
      const said = `${this.#address} responded with status ${status}, and not as an Atelier server.`
      return new Unavailable('NOT_ATELIER', said)
    }
    if (status >= 500 || status === 429 || code === 'SESSION_MOVED')
      return new Unavailable(code, message)
    const advice = code === 'TOKEN_INVALID' ? ` Run: ${ownCommand(`login ${this.#address}`)}` : ''
    return new CommandFailure(code, message + advice)
  }

  #toFailure(error: unknown): CommandFailure {
    if (error instanceof CommandFailure) return error
    const said = `Atelier does not answer at ${this.#address} (${(error as Error).message}).`
    // A hotel's network shows its own certificate until the user has signed in there.
    return new Unavailable('NOT_RUNNING', certificateFailure(this.#address, error)?.message ?? said)
  }
}

function errorIn(body: string): { code?: string; message?: string } {
  return tryOr(() => (JSON.parse(body) as { error?: object }).error ?? {}, {})
}
