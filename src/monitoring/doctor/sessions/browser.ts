import { request as httpRequest, type ClientRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import type { Duplex } from 'node:stream'
import { text } from 'node:stream/consumers'
import { HOST_PREFIX } from '../../../auth/credentials.ts'
import { trustedCertificates } from '../../../system/trusted-certificates.ts'

/** How long a response may take, in ms. */
const ANSWER_MS = 15_000

export interface HttpResponse {
  readonly status: number
  readonly headers: IncomingMessage['headers']
  readonly body: string
}

/** A minimal browser for checks: it has a cookie, sends its page's origin and opens WebSockets. */
export class Browser {
  readonly address: string
  readonly #cookie: string | undefined

  constructor({ address, cookie }: { address: string; cookie?: string | undefined }) {
    this.address = new URL(address).origin
    this.#cookie = cookie
  }

  /** Returns the same browser for another address of the same cluster. */
  at(address: string): Browser {
    // With a domain for apps, nodes accept over TLS only the name that the cookie gets there.
    const prefix = address.startsWith('https:') ? HOST_PREFIX : ''
    const cookie = this.#cookie && prefix + this.#cookie.replace(HOST_PREFIX, '')
    return new Browser({ address, cookie })
  }

  /** Sends a request, with an object as JSON body. Does not follow redirects. */
  async send(method: string, path: string, body?: object): Promise<HttpResponse> {
    const request = this.#request(method, path, {
      ...(body && { 'content-type': 'application/json' }),
    })
    request.end(body && JSON.stringify(body))
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request.once('response', resolve)
      request.once('error', reject)
    })
    const { statusCode: status = 0, headers } = response
    return { status, headers, body: await text(response) }
  }

  /** Opens a WebSocket. Returns its connection, or the response if there is none. */
  async upgrade(path: string): Promise<Duplex | HttpResponse> {
    const request = this.#request('GET', path, {
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-version': '13',
      'sec-websocket-key': Buffer.from('atelier doctor !').toString('base64'),
    })
    request.end()
    return new Promise((resolve, reject) => {
      request.once('upgrade', (_response, socket) => {
        request.setTimeout(0)
        socket.on('error', () => undefined)
        resolve(socket)
      })
      request.once('response', (response) => {
        const { statusCode: status = 0, headers } = response
        text(response).then((body) => resolve({ status, headers, body }), reject)
      })
      request.once('error', reject)
    })
  }

  #request(method: string, path: string, headers: Readonly<Record<string, string>>): ClientRequest {
    const url = new URL(path, this.address)
    const options = {
      method,
      agent: false,
      headers: {
        origin: this.address,
        ...(this.#cookie !== undefined && { cookie: this.#cookie }),
        ...headers,
      },
    }
    const request =
      url.protocol === 'https:'
        ? httpsRequest(url, { ...options, ca: [...trustedCertificates()] })
        : httpRequest(url, options)
    request.setTimeout(ANSWER_MS, () => {
      request.destroy(new Error(`${url.origin} did not answer within ${ANSWER_MS / 1000} s.`))
    })
    return request
  }
}

export function isOpen(outcome: Duplex | HttpResponse): outcome is Duplex {
  return 'destroy' in outcome
}
