import type { IncomingMessage, RequestListener, Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { AtelierError } from '../errors.ts'
import { appOfHost } from '../sessions/web-apps/app-address.ts'
import { endWithError } from './http-server.ts'
import { escapeHtml } from '../system/formats/escape-html.ts'
import type { CertificatePair } from './certificate-pair.ts'

interface HttpsAddress {
  /** The public URL of the cluster, if configured. */
  readonly publicUrl: string | undefined
  /** The domain of web apps (`routing.app_domain`), if configured. */
  readonly appDomain?: string | undefined
  readonly port: number
  readonly certificate: Pick<CertificatePair, 'isFor' | 'names'>
}

/**
 * Returns the HTTPS URL to which an HTTP request is redirected: on the public URL, or on the
 * requested host if the certificate matches it, or on the first host of the certificate. Web apps
 * keep their own host. Undefined if there is none, or if the request has no path.
 */
export function toHttps(
  { url = '', headers }: Pick<IncomingMessage, 'url' | 'headers'>,
  { publicUrl, appDomain, port, certificate }: HttpsAddress,
): string | undefined {
  if (!url.startsWith('/')) return undefined
  const requested = `http://${headers.host ?? ''}`
  const app = appOfHost(headers.host, appDomain)
  if (app === 'invalid') return undefined
  if (publicUrl?.startsWith('https:')) {
    const atelier = new URL(publicUrl)
    if (app !== undefined) atelier.hostname = new URL(requested).hostname
    return atelier.origin + url
  }
  const { hostname = '' } = URL.canParse(requested) ? new URL(requested) : {}
  const isOurs = hostname !== '' && certificate.isFor(hostname.replace(/^\[|\]$/g, ''))
  const host = isOurs ? hostname : certificate.names[0]
  return host === undefined ? undefined : new URL(`https://${host}:${port}`).origin + url
}

/** True if both ends of the connection are on this machine. */
export function isFromHere(
  socket: Partial<Pick<Socket, 'remoteAddress' | 'localAddress'>>,
): boolean {
  const { remoteAddress, localAddress } = socket
  if (remoteAddress === undefined) return false
  return remoteAddress === localAddress || /^(?:::ffff:)?127\.|^::1$/.test(remoteAddress)
}

/**
 * Redirects a browser to another address of ours with the same method and body. The response also
 * contains a link for clients that do not follow redirects. The status 308 makes the redirect
 * permanent.
 */
export function sendRedirect(
  url: string,
  request: IncomingMessage,
  response: ServerResponse,
  status: 307 | 308 = 307,
): void {
  const address = escapeHtml(url)
  const body = `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><title>Another address · Atelier</title></head>
<body><main><h1>Atelier is at another address.</h1><p><a href="${address}">${address}</a></p></main></body>
</html>
`
  response.writeHead(status, {
    location: url,
    'cache-control': 'no-store',
    'content-type': 'text/html; charset=utf-8',
    'content-security-policy': "default-src 'none'",
    'x-content-type-options': 'nosniff',
    'content-length': Buffer.byteLength(body),
    // The rest of the request body would be parsed as the next request.
    ...(request.complete ? undefined : { connection: 'close' }),
  })
  response.end(body)
}

/** Makes a plain HTTP server redirect everything to HTTPS permanently, except `/health`. */
export function redirectToHttps(
  server: Server,
  deps: {
    readonly toHttps: (request: IncomingMessage) => string | undefined
    /** Handles `/health`. */
    readonly control: RequestListener
    readonly guard: { refusalOf(request: IncomingMessage): AtelierError | undefined }
  },
): void {
  const { toHttps, control, guard } = deps
  server.on('request', (request, response) => {
    const refusal = guard.refusalOf(request)
    if (refusal !== undefined) return endWithError(request.socket, refusal)
    if (request.url === '/health') return control(request, response)
    const url = toHttps(request)
    if (url === undefined) return endWithError(request.socket, new AtelierError('MISDIRECTED'))
    sendRedirect(url, request, response, 308)
  })
  server.on('upgrade', (_request, socket) => {
    // Node no longer handles errors of an upgraded socket. Without a listener, a connection reset
    // would end the process.
    socket.on('error', () => socket.destroy())
    endWithError(socket, new AtelierError('MISDIRECTED'))
  })
}
