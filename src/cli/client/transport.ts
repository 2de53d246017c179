// Requests through the user's proxy and with the site's authorities, neither of which Node's `fetch` can do.
import { type Agent, type IncomingMessage, request } from 'node:http'
import { Readable } from 'node:stream'
import { getProxyForUrl } from 'proxy-from-env'
import { systemCode } from '../../errors.ts'
import { CommandFailure } from '../failure.ts'
import type { Route } from './login.ts'
import { ownCommand } from '../../system/own-command.ts'

const LOOPBACK = /^(localhost|127\.[\d.]+|\[::1\])$/
const UNKNOWN_AUTHORITY = /^(UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)|.*SELF_SIGNED)/

/** The options of requests and WebSockets for one server. */
export interface Transport {
  readonly agent?: Agent
  readonly ca?: string[]
}

export interface Sent {
  readonly method: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string
  readonly signal: AbortSignal
}

/** Returns the transport for a route. HTTPS_PROXY, HTTP_PROXY and NO_PROXY apply, but never to this computer. */
export async function createTransport({
  address,
  authorities,
  isDirect,
}: Route): Promise<Transport> {
  const proxy = isDirect || isLoopback(address) ? '' : getProxyForUrl(address)
  const trust =
    authorities === undefined
      ? {}
      : { ca: [...(await import('node:tls')).rootCertificates, authorities] }
  if (proxy === '') return trust
  const { HttpsProxyAgent } = await import('https-proxy-agent')
  return { ...trust, agent: new HttpsProxyAgent(proxy, trust) }
}

export function isLoopback(address: string): boolean {
  return LOOPBACK.test(new URL(address).hostname)
}

/** Sends a request, and returns the response without following a redirect. */
export async function send(transport: Transport, url: URL, sent: Sent): Promise<IncomingMessage> {
  const { body, ...options } = sent
  const start = url.protocol === 'https:' ? (await import('node:https')).request : request
  return new Promise((resolve, reject) => {
    start(url, { ...transport, ...options }, resolve)
      .on('error', reject)
      .end(body)
  })
}

/** Returns a `fetch` for `ApiClient`. */
export function fetchWith(transport: Transport): (url: URL, sent: Sent) => Promise<Response> {
  return async (url, sent) => {
    const response = await send(transport, url, sent).catch((error: unknown) => {
      throw certificateFailure(url.origin, error) ?? error
    })
    const { statusCode: status = 502, headers } = response
    const body = status === 204 ? (response.resume(), null) : Readable.toWeb(response)
    return new Response(body, { status, headers: { location: headers.location ?? '' } })
  }
}

/** Returns the failure for an error about the server's certificate; undefined for other errors. */
export function certificateFailure(address: string, error: unknown): CommandFailure | undefined {
  const code = systemCode(error) ?? ''
  const advice = UNKNOWN_AUTHORITY.test(code)
    ? ` If your site has its own certificate authority, run: ${ownCommand(`login ${address} --ca FILE`)}`
    : ''
  if (advice === '' && !code.includes('CERT')) return undefined
  const message = `The certificate of ${address} is not trusted: ${(error as Error).message}.${advice}`
  return new CommandFailure('CERTIFICATE', message)
}
