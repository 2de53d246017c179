import { once } from 'node:events'
import { Agent, type IncomingMessage, request } from 'node:http'
import type { Socket } from 'node:net'
import { WAIT_LIMIT_MS } from '../../fixtures/until.ts'

/** Part of the names and contents of the owner's work. */
export const SECRET = 'private-work'

const WORDS: Readonly<Record<string, string>> = {
  ADMINISTRATORS_ONLY: 'admin',
  FORBIDDEN_SCOPE: 'scope',
  ACCOUNT_REFUSED: 'refused',
  FILE_CLOSED: 'closed',
  FOLDER_CLOSED: 'closed',
  FILE_NOT_FOUND: 'missing',
}
const UPGRADE = {
  connection: 'Upgrade',
  upgrade: 'websocket',
  'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
  'sec-websocket-version': '13',
}

const agent = new Agent({ keepAlive: true, timeout: 10_000 })

/** A request of the table with its values. */
interface Asked {
  readonly method: string
  readonly url: URL
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string | undefined
  /** Called when an event stream has opened. Returns the text up to which the stream is read. */
  readonly onStream?: () => Promise<string>
}

/** Sends a request to this machine, whatever host its URL has. Returns the response and its cell of the table. */
export async function sendRequest({ method, url, headers, body, onStream }: Asked) {
  const sent = request({
    host: '127.0.0.1',
    port: url.port,
    path: url.pathname + url.search,
    method: method === 'WS' || method === 'OPEN' ? 'GET' : method,
    agent,
    signal: AbortSignal.timeout(WAIT_LIMIT_MS),
    headers: {
      host: url.host,
      ...headers,
      ...(method === 'OPEN' && { 'sec-fetch-mode': 'navigate' }),
      ...(method === 'WS' && { ...UPGRADE, origin: url.origin }),
      ...(body !== undefined && { 'content-type': 'application/json' }),
    },
  })
  sent.on('upgrade', (response: IncomingMessage, socket: Socket) => {
    socket.destroy()
    sent.emit('response', response)
  })
  const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage]
  const { statusCode: status, headers: answered } = response
  const type = answered['content-type'] ?? ''
  const last = type.includes('event-stream') ? await onStream?.() : undefined
  let text = ''
  for await (const chunk of status === 101 ? [] : response.setEncoding('utf8')) {
    text += chunk
    if (last !== undefined && text.includes(last)) break
  }
  const code = /"code":"([A-Z_]+)"/.exec(text)?.[1]
  const isPage = status === 200 && type.includes('html')
  // An operation on several files reports their failures with status 200.
  const failure = status === 200 && /"problem":"/.test(text) ? code : undefined
  const word = isPage ? 'page' : (WORDS[code ?? ''] ?? failure ?? String(status))
  // Of an upload, a response shows only the progress.
  const showsWork = text.includes(SECRET) || /^\{"offset":[1-9]/.test(text)
  return { cell: word + (showsWork ? '+' : ''), headers: answered, text }
}
