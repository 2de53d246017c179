import type { IncomingMessage, ServerResponse } from 'node:http'
import { finished } from 'node:stream/promises'
import { comesFromUs } from '../auth/clients.ts'
import type { SessionAccess } from '../auth/session-access.ts'
import type { SignIns } from '../auth/sign-ins.ts'
import { AtelierError } from '../errors.ts'
import { HOP_HEADER } from '../nodes/peers/sealed-hops.ts'
import { appAddress, appOfHost, type WebApp } from '../sessions/web-apps/app-address.ts'
import { type AppSignInDeps, homeOfApp, SIGN_IN_PATH, signInAtApp } from './app-sign-in.ts'
import { hasBody } from './http-server.ts'
import { redirectResponse, sendResponse, sendError } from './proxy/error-responses.ts'
import { appRequestUrl } from './proxy/route.ts'
import { type AppRequests, isSessionTraffic } from './request-guard.ts'
import { appOfReferrer, misplaced } from './root-requests.ts'

const OPENING_PATH = /^\/apps\/([a-z0-9]{1,50})\/([1-9]\d{0,4})(\/[^#]*)?$/

/** Safari asks DNS for names below localhost, which other browsers resolve themselves. */
function canResolve(userAgent = '', address: string): boolean {
  const isSafari = /\bVersion\/\S+ .*\bSafari\//.test(userAgent) && !/Chrom|Android/.test(userAgent)
  return !isSafari || !new URL(address).hostname.endsWith('.localhost')
}

interface WebAppsDeps extends AppSignInDeps {
  /** Returns the configured domain of web apps (`routing.app_domain`). */
  readonly domain: () => string | undefined
  readonly signIns: Pick<SignIns, 'visitor'>
  readonly access: Pick<SessionAccess, 'sessionOfApp'>
}

/**
 * Gives each web app its own address, so that the browser separates it from Atelier and from other
 * apps. `/apps/<id>/<port>/` at Atelier's address checks the sign-in and redirects to the app's
 * address with a one-time code. There the browser gets a cookie that is valid for this app only.
 * All further requests go through the session proxy.
 */
export class WebApps implements AppRequests {
  readonly #deps: WebAppsDeps

  constructor(deps: WebAppsDeps) {
    this.#deps = deps
  }

  handle(request: IncomingMessage, response: ServerResponse): boolean {
    // The first node has already done this.
    if (request.headers[HOP_HEADER] !== undefined) return false
    const { url = '' } = request
    const app = appOfHost(request.headers.host, this.#deps.domain())
    if (app === undefined && isSessionTraffic(url)) return false
    const answer = this.#responderFor(request, app)
    if (answer === undefined) {
      if (typeof app === 'object') request.url = appRequestUrl(app, url)
      return false
    }
    answer(response).catch((error: unknown) => {
      // The links of the error page need the URL that the session proxy would get.
      if (typeof app === 'object') request.url = appRequestUrl(app, url)
      sendError(request, response, error, this.homeOf(request))
    })
    return true
  }

  refusalOf(request: IncomingMessage): AtelierError | undefined {
    if (request.headers[HOP_HEADER] !== undefined) return undefined
    const { url = '' } = request
    const app = appOfHost(request.headers.host, this.#deps.domain())
    if (app === 'invalid' || !url.startsWith('/')) return new AtelierError('NOT_FOUND')
    if (app === undefined) return misplaced(url)
    request.url = appRequestUrl(app, url)
    return undefined
  }

  /**
   * Returns the address of Atelier that the browser uses, for a request to the own address of a web
   * app. Undefined if it is not known.
   */
  homeOf(request: IncomingMessage): string | undefined {
    const app = appOfHost(request.headers.host, this.#deps.domain())
    return typeof app === 'object' ? homeOfApp(this.#deps, app, request) : undefined
  }

  /** Returns the function that responds to a request; undefined if a plane must handle it. */
  #responderFor(
    request: IncomingMessage,
    app: WebApp | 'invalid' | undefined,
  ): ((response: ServerResponse) => Promise<void>) | undefined {
    const { url = '' } = request
    const refused = (error: AtelierError) => () => Promise.reject(error)
    if (app === 'invalid') return refused(new AtelierError('NOT_FOUND'))
    if (app !== undefined) {
      if (!url.startsWith('/')) return refused(new AtelierError('BAD_REQUEST'))
      if (url.split('?', 1)[0] !== SIGN_IN_PATH) return undefined
      return (response) => signInAtApp(this.#deps, app, request, response)
    }
    const [, id, port, rest] = OPENING_PATH.exec(url) ?? []
    if (id !== undefined) {
      return (response) => this.#open({ id, port: Number(port) }, rest, request, response)
    }
    const location = appOfReferrer(request)
    if (location !== undefined) {
      return async (response) => {
        // The browser sends the body again to the new address.
        if (hasBody(request)) await finished(request.resume())
        sendResponse(request, response, redirectResponse(307, location))
      }
    }
    const error = misplaced(url)
    return error && refused(error)
  }

  /** Redirects a signed-in user from Atelier's address to the app's. */
  async #open(
    app: WebApp,
    rest = '/',
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const { signIns, access, clientOf, codes, domain } = this.#deps
    if (!comesFromUs(request, 'request')) throw new AtelierError('SESSION_NOT_FOUND')
    const visitor = await signIns.visitor(request)
    if (visitor === undefined) throw new AtelierError('NOT_SIGNED_IN')
    const session = await access.sessionOfApp(request, app, visitor.signIn)
    const { host } = request.headers
    const { scheme } = clientOf(request)
    const address = appAddress(app, { scheme, host }, domain())
    const isKnown = address !== undefined && canResolve(request.headers['user-agent'], address)
    // Browsers keep no cookies of another site in a frame.
    const isFrame = String(request.headers['sec-fetch-dest'] ?? '').endsWith('frame')
    if (isKnown && !isFrame) {
      const home = new URL(`${scheme}://${host}`).origin
      const code = codes.create(app, { signIn: visitor.signIn, home }, rest)
      const location = `${address}${SIGN_IN_PATH}?code=${code}`
      return sendResponse(request, response, redirectResponse(302, location))
    }
    // Below Atelier's address, a page can do everything that its user can.
    if (session.user !== visitor.user) throw new AtelierError('APP_ADDRESS_MISSING')
    const path = `/s/${app.id}/p/${app.port}${rest}`
    sendResponse(request, response, redirectResponse(302, path))
  }
}
