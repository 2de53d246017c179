import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { asAtelierError, AtelierError, type ErrorCode } from '../../errors.ts'
import { openingPath, type WebApp } from '../../sessions/web-apps/app-address.ts'
import { escapeHtml } from '../../system/formats/escape-html.ts'
import { isNavigation } from './navigation.ts'
import { parseRoute } from './route.ts'
import { statusPage } from './status-page.ts'

/** Interval of automatic reloads, in seconds. */
const RELOAD_SECONDS = 5

const ADVICE: Partial<Record<ErrorCode, string>> = {
  IDE_UNREACHABLE:
    'It may be busy or about to stop. Wait a moment and try again. If that does not help, check on your sessions page whether it is still running.',
  IDE_TIMEOUT:
    'A long computation can delay its response. Wait a moment and try again. Your work is not affected.',
  SESSION_NOT_FOUND:
    'It may have ended and been removed, or the link may belong to another user. You can find all your sessions on your sessions page.',
  NOT_SIGNED_IN: 'Sign in to Atelier, and open the session or web app from there.',
}
const APP_NOT_FOUND =
  'This web app does not exist or is not open for you. Its owner may have closed it, or its session may have ended.'
const SIGNED_OUT = 'Your sign-in has ended. Sign in again in a new tab, and keep this one open.'
const OTHER_ADVICE =
  'Wait a moment and try again. If the problem persists, contact your administrator.'
const PERMANENT: readonly ErrorCode[] = [
  'SESSION_NOT_FOUND',
  'NOT_FOUND',
  'NOT_SIGNED_IN',
  'LINK_REFUSED',
  'PUBLICATION_NOT_FOUND',
]
/** The sections of the manual that explain an error. */
const EXPLAINED: Partial<Record<ErrorCode, string>> = {
  IDE_UNREACHABLE: '/manual/administrators/troubleshooting.html#the-session-does-not-answer',
  NODE_UNREACHABLE:
    '/manual/administrators/troubleshooting.html#the-server-that-runs-this-session-or-job-does-not-answer',
  SESSION_LOST: '/manual/administrators/troubleshooting.html#the-server-of-this-session-is-lost',
  PORT_NOT_SERVED: '/manual/users/web-apps.html',
}
/** Temporary errors; the page reloads automatically. */
const TEMPORARY: readonly ErrorCode[] = [
  'NODE_UNREACHABLE',
  'NODE_STOPPING',
  'SESSION_LOST',
  'SESSION_MOVED',
  'SESSION_SUSPENDED',
]

/**
 * The status with which JupyterHub refuses requests to a stopped server. JupyterLab then says that the server is gone; with
 * any other status, it says nothing.
 */
const ENDED_STATUS = 424
/** Matches requests to an IDE, and not those to a web app of its session. */
const IDE_URL = /^\/s\/[^/]+\/(?![pa]\/\d|\.published\/)/

/** A response that Atelier itself sends to a request for a session. */
interface HttpResponse {
  readonly status: number
  readonly headers: OutgoingHttpHeaders
  readonly body: string
}

/**
 * Returns the response for an error: an HTML page for navigation, JSON for programs. Users who open
 * a session that is starting or has ended are redirected to its page in the control plane. `home` is
 * the address of Atelier, if it is known, for requests to the own address of a web app.
 */
export function errorResponse(
  error: AtelierError,
  request: Pick<IncomingMessage, 'method' | 'headers' | 'url'>,
  home?: string,
): HttpResponse {
  const app = appAtOwnAddress(request.url)
  // Responses below /api/ are always JSON, even in a browser tab.
  const navigation = isNavigation(request) && request.url?.startsWith('/api/') !== true
  if (error.code === 'NOT_SIGNED_IN') {
    if (!navigation && isFromIdePage(request)) return signedOutResponse()
    // Programs get the same response as for a missing session.
    if (!navigation) return errorResponse(new AtelierError('SESSION_NOT_FOUND'), request)
    if (app === undefined) {
      return redirectResponse(302, `/sign-in?next=${encodeURIComponent(request.url ?? '/')}`)
    }
    if (home !== undefined) return redirectResponse(302, home + openingPath(app, app.rest))
  }
  const { code, status } = error
  const isOfSession = code === 'SESSION_NOT_READY' || code === 'SESSION_ENDED'
  if (navigation && isOfSession && app === undefined) {
    return redirectResponse(302, sessionPage(request.url ?? ''))
  }
  const headers: OutgoingHttpHeaders = {
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  }
  if (status === 503) headers['retry-after'] = '1'
  if (!navigation) {
    headers['content-type'] = 'application/json; charset=utf-8'
    const isOfIde = IDE_URL.test(request.url ?? '')
    return {
      status: isOfIde && code === 'SESSION_ENDED' ? ENDED_STATUS : status,
      headers,
      // JupyterLab shows the field `message`.
      body: JSON.stringify({ ...error.toJSON(), ...(isOfIde && { message: error.message }) }),
    }
  }
  headers['content-type'] = 'text/html; charset=utf-8'
  headers['content-security-policy'] = "default-src 'none'; style-src 'unsafe-inline'"
  const isOfApp = app !== undefined || request.url?.startsWith('/apps/') === true
  const shown =
    isOfApp && code === 'SESSION_NOT_FOUND' ? new AtelierError(code, APP_NOT_FOUND) : error
  const isOfPublication =
    code.startsWith('PUBLICATION_') || /^\/(?:p|s\/[^/]+\/\.published)\//.test(request.url ?? '')
  return {
    status,
    headers,
    body: errorPage(shown, app === undefined ? (home ?? '') : home, isOfPublication),
  }
}

/** On plain HTTP, browsers send no Fetch Metadata. */
function isFromIdePage({ headers, url = '' }: Pick<IncomingMessage, 'headers' | 'url'>): boolean {
  const isFromPage = headers['sec-fetch-site'] === 'same-origin' || headers.referer !== undefined
  return isFromPage && IDE_URL.test(url) && appAtOwnAddress(url) === undefined
}

/** The same for all ids, so it reveals no session. The pages of IDEs repeat a request that has this status. */
function signedOutResponse(): HttpResponse {
  const error = new AtelierError('NOT_SIGNED_IN', SIGNED_OUT)
  return {
    status: ENDED_STATUS,
    headers: { 'cache-control': 'no-store', 'content-type': 'application/json; charset=utf-8' },
    body: JSON.stringify({ ...error.toJSON(), message: error.message }),
  }
}

/** Redirects a browser to another path of this server. */
export function redirectResponse(status: 302 | 307 | 308, location: string): HttpResponse {
  return { status, headers: { location, 'cache-control': 'no-store' }, body: '' }
}

/**
 * Sends the response. If the request body has not arrived completely, also closes the connection;
 * otherwise the rest would be parsed as the next request.
 */
export function sendResponse(
  request: IncomingMessage,
  response: ServerResponse,
  { status, headers, body }: HttpResponse,
): void {
  if (response.headersSent || response.destroyed) {
    response.destroy()
    return
  }
  response.writeHead(status, {
    ...headers,
    'content-length': Buffer.byteLength(body),
    ...(request.complete && response.shouldKeepAlive ? undefined : { connection: 'close' }),
  })
  response.end(body)
}

/** Responds with an error. Errors that are not in `ERRORS` become INTERNAL. `home` is as in `errorResponse`. */
export function sendError(
  request: IncomingMessage,
  response: ServerResponse,
  error: unknown,
  home?: string,
): void {
  sendResponse(request, response, errorResponse(asAtelierError(error), request, home))
}

function appAtOwnAddress(url = ''): (WebApp & { readonly rest: string }) | undefined {
  const [, id, port, rest] = /^\/s\/([^/]+)\/\.app\/(\d+)(\/.*)$/.exec(url) ?? []
  return id === undefined || rest === undefined ? undefined : { id, port: Number(port), rest }
}

function sessionPage(url: string): string {
  const route = parseRoute(url)
  return route.kind === 'redirect' ? '/' : `/sessions/${route.id}`
}

/**
 * Builds the error page for a user who opened a session: what happened and what to do next. Works
 * without scripts. `home` is the address of the user's sessions without a trailing slash.
 */
function errorPage(
  { code, status, message }: AtelierError,
  home: string | undefined,
  isOfPublication: boolean,
): string {
  const [path, label] = isOfPublication
    ? ['/publications', 'All publications']
    : ['/', 'My sessions']
  const sessions = home === undefined ? '' : `<a href="${escapeHtml(home + path)}">${label}</a>`
  const section = home === undefined ? undefined : EXPLAINED[code]
  const manual = section ? `<a href="${escapeHtml(home + section)}">Manual</a>` : ''
  // An empty link target reloads the page. The first sentence of the message becomes the heading,
  // and the rest explains what to do next.
  const [heading = message, next = ADVICE[code] ?? OTHER_ADVICE] = message.split(/(?<=[.!?]) (.+)/s)
  const retry = PERMANENT.includes(code) ? '' : '<a class="first" href="">Try again</a>'
  const isTemporary = TEMPORARY.includes(code)
  const refresh = isTemporary ? `\n<meta http-equiv="refresh" content="${RELOAD_SECONDS}">` : ''
  const waiting = isTemporary ? `\n  <p>This page reloads every ${RELOAD_SECONDS} seconds.</p>` : ''
  return statusPage(heading, {
    head: refresh,
    body: `<p>${escapeHtml(next)}</p>${waiting}
  <nav aria-label="What to do next">${retry}${sessions}${manual}</nav>
  <small>Atelier · ${status} ${code}</small>`,
  })
}
