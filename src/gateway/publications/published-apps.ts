import type { IncomingMessage, ServerResponse } from 'node:http'
import { asAtelierError, AtelierError } from '../../errors.ts'
import { HOP_HEADER } from '../../nodes/peers/sealed-hops.ts'
import { publicationOfHost } from '../../publications/apps/app-host.ts'
import type { AppSessions } from '../../publications/apps/app-sessions.ts'
import { pausedUntil } from '../../publications/apps/next-app-step.ts'
import type { VisitorAccess } from '../../publications/apps/visitor-access.ts'
import type { Waker } from '../../publications/apps/waker.ts'
import type { KnownPublications } from '../../publications/known-publications.ts'
import { publicationPath } from '../../publications/publication.ts'
import type { Visits } from '../../publications/visits.ts'
import { formatDuration } from '../../system/formats/format-duration.ts'
import { type AppSignInDeps, homeOfApp, SIGN_IN_PATH, signInAtApp } from '../app-sign-in.ts'
import { redirectResponse, sendError, sendResponse } from '../proxy/error-responses.ts'
import { isNavigation } from '../proxy/navigation.ts'
import { publishedRequestUrl } from '../proxy/route.ts'
import type { AppRequests, DataPlane } from '../request-guard.ts'
import { WAKE_PATH, type WakeState, wakingPage } from './waking-page.ts'

/** How long the page that waits goes without news, in ms. */
const POLL_MS = 2000
/** How long an action in an open page waits for its app, in ms. */
const ACTION_MS = 50_000
const PAGE_POLICY =
  "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self'"

interface PublishedAppsDeps extends AppSignInDeps {
  readonly domain: () => string | undefined
  readonly known: Pick<KnownPublications, 'get'>
  readonly visitors: Pick<VisitorAccess, 'visit'>
  readonly waker: Waker
  readonly appSessions: Pick<AppSessions, 'find'>
  readonly visits: Visits
  readonly proxy: Pick<DataPlane, 'handle'>
  /** Gets the requests for all other hosts. */
  readonly others: AppRequests
  readonly onError: (error: unknown) => void
}

/**
 * Serves the own addresses of published apps. Opening a page or acting in it wakes the app. What a forgotten tab sends on
 * its own to connect again does not.
 */
export class PublishedApps implements AppRequests {
  readonly #deps: PublishedAppsDeps

  constructor(deps: PublishedAppsDeps) {
    this.#deps = deps
  }

  handle(request: IncomingMessage, response: ServerResponse): boolean {
    const id = this.#publicationOf(request)
    if (id === undefined) return this.#deps.others.handle(request, response)
    this.#respond(id, request, response).catch((thrown: unknown) => {
      const error = asAtelierError(thrown)
      if (error.code === 'INTERNAL') this.#deps.onError(thrown)
      const home = homeOfApp(this.#deps, { publication: id }, request)
      if (error.code !== 'NOT_SIGNED_IN') return sendError(request, response, error, home)
      if (isNavigation(request) && home !== undefined) return this.#sendHome(id, request, response)
      sendError(request, response, new AtelierError('PUBLICATION_NOT_FOUND'), home)
    })
    return true
  }

  refusalOf(request: IncomingMessage): AtelierError | undefined {
    const id = this.#publicationOf(request)
    if (id === undefined) return this.#deps.others.refusalOf(request)
    const session = this.#deps.waker.awakeSession(id)
    const { url = '' } = request
    if (session === undefined || !url.startsWith('/'))
      return new AtelierError('PUBLICATION_NOT_FOUND')
    request.url = publishedRequestUrl(session.id, url)
    return undefined
  }

  #publicationOf({ headers }: IncomingMessage): string | undefined {
    // The first node has already done all this.
    return headers[HOP_HEADER] === undefined
      ? publicationOfHost(headers.host, this.#deps.domain())
      : undefined
  }

  async #respond(id: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { visitors, waker, visits, proxy, clientOf } = this.#deps
    const { url = '', method } = request
    const [path] = url.split('?', 1)
    if (!url.startsWith('/')) throw new AtelierError('BAD_REQUEST')
    if (path === SIGN_IN_PATH)
      return signInAtApp(this.#deps, { publication: id }, request, response)
    const { publication, reader } = await visitors.visit(request, 'request')
    if (path === WAKE_PATH) {
      await waker.wake(id, AbortSignal.timeout(POLL_MS))
      const headers = { 'content-type': 'application/json', 'cache-control': 'no-store' }
      request.resume()
      return sendResponse(request, response, {
        status: 200,
        headers,
        body: JSON.stringify(this.#stateOf(id)),
      })
    }
    const opensPage = isNavigation(request)
    if (publication.current?.form !== 'app') {
      if (opensPage) return this.#sendHome(id, request, response)
      throw new AtelierError('PUBLICATION_NOT_FOUND')
    }
    if (opensPage) visits.note(publication, reader.user, clientOf(request).address)
    if (method !== 'GET' && method !== 'HEAD') await waker.wake(id, AbortSignal.timeout(ACTION_MS))
    const session = waker.awakeSession(id)
    if (session !== undefined) {
      request.url = publishedRequestUrl(session.id, url)
      return proxy.handle(request, response)
    }
    if (!opensPage) throw new AtelierError('APP_ASLEEP')
    // The start need not wait for the page's first question.
    waker.wake(id, AbortSignal.timeout(POLL_MS)).catch(() => undefined)
    sendResponse(request, response, {
      status: 503,
      headers: {
        'content-type': 'text/html; charset=utf-8',
        'content-security-policy': PAGE_POLICY,
        'cache-control': 'no-store',
        'retry-after': '1',
      },
      body: wakingPage(publication.name, this.#stateOf(id).message),
    })
  }

  #stateOf(id: string): WakeState {
    const { known, waker, appSessions } = this.#deps
    const publication = known.get(id)
    if (publication?.current?.form !== 'app' || waker.awakeSession(id) !== undefined)
      return { isOver: true, message: '', pauseMs: 0 }
    const pauseMs = pausedUntil(publication.crash) - Date.now()
    if (pauseMs > 0) {
      const wait = formatDuration(Math.ceil(pauseMs / 1000) * 1000)
      const message = `The app has failed or could not start. Its owner ${publication.user} can see why. The next attempt is in ${wait}.`
      return { isOver: false, message, pauseMs: Math.min(pauseMs, 5000) }
    }
    const {
      cluster = null,
      reason = null,
      state,
    } = appSessions.find(publication, publication.current) ?? {}
    const usual =
      cluster === null
        ? 'The app was asleep. It opens in a moment.'
        : `The app starts as soon as ${cluster} has room for it.`
    return { isOver: false, message: (state === 'Starting' && reason) || usual, pauseMs: 0 }
  }

  #sendHome(id: string, request: IncomingMessage, response: ServerResponse): void {
    const home = homeOfApp(this.#deps, { publication: id }, request) ?? ''
    sendResponse(request, response, redirectResponse(302, home + publicationPath(id, request.url)))
  }
}
