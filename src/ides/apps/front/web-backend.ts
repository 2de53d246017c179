import { once } from 'node:events'
import { Agent, type IncomingMessage, request as send, type ServerResponse } from 'node:http'
import { pipeline } from 'node:stream'
import { callbackify } from 'node:util'
import { awaitReply, relayReply } from '../../runtime/relay.ts'
import type { AppAddress } from './app-address.ts'
import type { Backend } from './backend.ts'
import type { FrontSettings } from './protocol.ts'

/** How long a connection to the app waits for the next request, in ms. Some servers close theirs after two seconds. */
const IDLE_MS = 1000
const READY_MS = 30_000

interface WebDeps {
  readonly settings: FrontSettings
  readonly address: Pick<AppAddress, 'connect'>
  readonly secret: string
  /** Gets the status with which the app has refused a WebSocket. */
  readonly onRefusal: (status: number) => void
  /** Replaces the usual rule for the status with which the app is ready. */
  readonly isWorking?: ((status: number) => boolean) | undefined
}

/** Forwards requests and WebSockets to a web app, with the path and the secret that its table asks for. */
export function webBackend({ settings, address, secret, onRefusal, isWorking }: WebDeps): Backend {
  const { prefix, secretHeader, readyPath } = settings
  const [name, scheme] = secretHeader?.split(': ') ?? []
  const added = name ? { [name.toLowerCase()]: scheme ? `${scheme} ${secret}` : secret } : {}
  const agent = new Agent({ keepAlive: true, timeout: IDLE_MS })
  const connect = callbackify(() => address.connect())
  agent.createConnection = (_options, done) => void (done && connect(done))

  const ask = ({ method, url, headers }: Pick<IncomingMessage, 'method' | 'url' | 'headers'>) => {
    // With this header, an app that keeps the path would have it twice.
    const { 'x-forwarded-prefix': _, ...withoutPrefix } = headers
    const all = { ...(prefix === '' ? headers : withoutPrefix), ...added }
    return send({ agent, method, path: prefix + url, headers: all })
  }

  const askWhetherReady = async () => {
    const sent = ask({ method: 'GET', url: readyPath ?? '/', headers: {} }).end()
    try {
      const signal = AbortSignal.timeout(READY_MS)
      const [{ statusCode = 500 }] = (await once(sent, 'response', { signal })) as [IncomingMessage]
      return isWorking?.(statusCode) ?? (readyPath === undefined || statusCode < 400)
    } catch {
      return false
    } finally {
      sent.on('error', () => {}).destroy()
    }
  }
  let asking: Promise<boolean> | undefined

  return {
    // The first page of an app may take longer than the node waits, so the node's next question shares the request.
    isReady: () => (asking ??= askWhetherReady().finally(() => (asking = undefined))),
    respond(request, response) {
      awaitReply(request.pipe(ask(request)), response)
        .then((reply) => relayReply(reply, response))
        .catch(() => fail(response))
    },
    upgrade(request, socket, head) {
      const sent = ask(request).end()
      socket.on('error', () => {}).once('close', () => sent.destroy())
      sent.on('error', () => socket.destroy())
      sent.on('response', ({ statusCode = 502 }) => {
        onRefusal(statusCode)
        socket.end(
          `HTTP/1.1 ${statusCode} Refused\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`,
        )
      })
      sent.on('upgrade', ({ rawHeaders }, upstream, rest) => {
        const lines = rawHeaders.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`))
        socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1')
        socket.write(rest)
        upstream.setTimeout(0).write(head)
        pipeline(socket, upstream, () => {})
        pipeline(upstream, socket, () => {})
      })
    },
  }
}

function fail(response: ServerResponse): void {
  if (response.headersSent) return void response.destroy()
  const headers = { 'content-type': 'text/plain; charset=utf-8', connection: 'close' }
  response
    .writeHead(502, headers)
    .end('The app does not answer. Reload this page, or read the log of its session.\n')
}
