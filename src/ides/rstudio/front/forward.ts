import {
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request as send,
  type ServerResponse,
} from 'node:http'
import type { Socket } from 'node:net'
import { homedir } from 'node:os'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { connectToSocket } from '../../../system/full-backlog.ts'
import { awaitReply, relayReply } from '../../runtime/relay.ts'
import type { Call, Reply, Watcher } from './calls.ts'
import { requestWholeText, checkSave } from './checked-save.ts'
import { adaptEvents } from './events.ts'
import { frameScript, opensFrame, withScript } from './page.ts'
import type { PageParts } from './page-parts.ts'
import type { SessionState } from './session-state.ts'
import { shareUpload } from './shared-upload.ts'

export const WATCHERS = new Map<string, Watcher>([
  ['/rpc/save_document_diff', requestWholeText],
  ['/rpc/save_document', checkSave],
  ['/rpc/complete_upload', shareUpload],
])

/** The page of `browseVignettes()`, whose links begin at the root of R's own help server. */
const VIGNETTES = /\/session\/Rvig\.\w+\.html$/

/** Connects to a unix socket. Returns undefined if nothing listens there. */
export async function tryConnect(path: string): Promise<Socket | undefined> {
  return connectToSocket(path).catch(() => undefined)
}

export function sendJson(response: ServerResponse, body: unknown): void {
  const headers = { 'content-type': 'application/json', 'cache-control': 'no-store' }
  response.writeHead(200, headers).end(JSON.stringify(body))
}

/** Makes the page send a request again as soon as the session can take it. */
export function respondWithRetry(response: ServerResponse): void {
  response.writeHead(503).end()
}

/** Returns the path of a request without its query. */
export function pathOf({ url = '' }: IncomingMessage): string {
  return url.split('?', 1)[0] ?? ''
}

interface Target extends Pick<Call, 'history' | 'log'> {
  readonly socket: Socket
  /** The path of that socket, for further connections. */
  readonly socketPath: string
  readonly headers?: OutgoingHttpHeaders
  /** The body of the request, if the caller has read it. */
  readonly body?: string | undefined
  /** The path of the session, if links in R's help need it. */
  readonly prefix?: string
  readonly state: Pick<SessionState, 'protectProject'>
  readonly pageParts: Pick<PageParts, 'noteEvent'>
  readonly stop: AbortSignal
}

/**
 * Forwards a request to rsession or RStudio Server on a connection of its own. Changes the few responses that Atelier
 * adapts, and streams all others. Rejects if the connection fails.
 */
export async function forward(
  request: IncomingMessage,
  response: ServerResponse,
  to: Target,
): Promise<void> {
  const watcher = WATCHERS.get(pathOf(request))
  if (watcher !== undefined) return forwardWatched(request, response, to, watcher)
  const adapt = adapterOf(request, to)
  const isFrame = opensFrame(request)
  const answer = await exchange(request, response, to, isFrame || adapt !== undefined)
  const { connection: _, ...received } = answer.headers
  const status = answer.statusCode ?? 502
  const isReadable = status === 200 && received['content-encoding'] === undefined
  if (isFrame && isReadable && adapt === undefined && received['content-type']?.includes('/html')) {
    const { 'content-length': _length, ...headers } = received
    await pipeline(answer, response.writeHead(status, headers), { end: false })
    return void response.end(frameScript())
  }
  if (adapt === undefined || !isReadable) return relayReply(answer, response)
  const body = adapt(await text(answer))
  // R announces its save, and RStudio would then block the page with a progress message that never ends.
  if (to.stop.aborted) return respondWithRetry(response)
  const { 'transfer-encoding': __, ...rest } = received
  response.writeHead(status, { ...rest, 'content-length': Buffer.byteLength(body) }).end(body)
}

/** Sends a request, and returns the response. `isRead` asks for one without compression. */
function exchange(
  request: IncomingMessage,
  response: ServerResponse,
  to: Target,
  isRead: boolean,
  path = request.url,
): Promise<IncomingMessage> {
  const headers = {
    ...request.headers,
    ...to.headers,
    ...(isRead && { 'accept-encoding': 'identity' }),
    connection: 'close',
  }
  const { method } = request
  const sent = send({ createConnection: () => to.socket, method, path, headers })
  if (to.body === undefined) request.pipe(sent)
  else sent.end(to.body)
  return awaitReply(sent, response)
}

/** Lets a watcher act before and after a call. R gets the call unless the watcher replies without sending it. */
async function forwardWatched(
  request: IncomingMessage,
  response: ServerResponse,
  to: Target,
  watcher: Watcher,
): Promise<void> {
  // R may end while the watcher works, and a closed socket gives a request no error.
  to.socket.on('error', () => {})
  response.once('close', () => to.socket.destroy())
  const body = await text(request)
  let sent: Promise<{ answer: IncomingMessage; json: string }> | undefined
  const ask = async () => {
    if (!to.socket.writable) throw new Error('R has closed the connection.')
    const answer = await exchange(request, response, { ...to, body }, true)
    return { answer, json: await text(answer) }
  }
  const call = JSON.parse(body) as Partial<Call>
  const reply = await watcher({
    params: call.params ?? [],
    home: homedir(),
    history: to.history,
    log: to.log,
    async request(method, params) {
      const other = JSON.stringify({ ...call, method, params })
      const headers = { ...to.headers, 'content-length': Buffer.byteLength(other) }
      const target = { ...to, socket: await connectToSocket(to.socketPath), headers, body: other }
      const answer = await exchange(request, response, target, true, `/rpc/${method}`)
      const json = await text(answer)
      return answer.statusCode === 200 ? (JSON.parse(json) as Reply) : {}
    },
    async send() {
      const { answer, json } = await (sent ??= ask())
      return answer.statusCode === 200 && 'result' in (JSON.parse(json) as Reply)
    },
  })
  if (reply !== undefined) return sendJson(response, reply)
  const { answer, json } = await (sent ?? ask())
  const { connection: _, ...headers } = answer.headers
  response.writeHead(answer.statusCode ?? 502, headers).end(json)
}

function adapterOf(
  request: IncomingMessage,
  { state, prefix, pageParts }: Target,
): ((body: string) => string) | undefined {
  const path = pathOf(request)
  if (path === '/') return withScript
  if (path === '/events/get_events') return (json) => adaptEvents(json, pageParts.noteEvent)
  if (prefix !== undefined && VIGNETTES.test(path)) {
    return (html) => html.replaceAll(/(?<=href=['"])(?=\/(?:library|doc)\/)/g, `${prefix}/help`)
  }
  if (path !== '/rpc/client_init') return undefined
  return (body) => {
    state.protectProject()
    return body
  }
}
