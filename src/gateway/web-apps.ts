import type { IncomingMessage, ServerResponse } from 'node:http'
import { finished } from 'node:stream/promises'
import type { AppCodes, AppCookie } from '../auth/app-passes.ts'
import { comesFromUs } from '../auth/clients.ts'
import type { SessionAccess } from '../auth/session-access.ts'
import type { SignIns } from '../auth/sign-ins.ts'
import { AtelierError } from '../errors.ts'
import { type Client, HOP_HEADER } from '../nodes/peers/sealed-hops.ts'
import { appAddress, appOfHost, type WebApp } from '../sessions/web-apps/app-address.ts'
import { hasBody } from './http-server.ts'
import { redirectResponse, sendResponse, sendError } from './proxy/error-responses.ts'
import { appRequestUrl } from './proxy/route.ts'
import { type AppRequests, isSessionTraffic } from './request-guard.ts'
import { appOfReferrer, misplaced } from './root-requests.ts'

/** Where a one-time code signs the browser in at an app's own address. Apps get no such requests. */
const SIGN_IN_PATH = '/.atelier/sign-in'
const OPENING_PATH = /^\/apps\/([a-z0-9]{1,50})\/([1-9]\d{0,4})(\/[^#]*)?$/

/** Safari asks DNS for names below localhost, which other browsers resolve themselves. */
function canResolve(userAgent = '', address: string): boolean {
  const isSafari = /\bVersion\/\S+ .*\bSafari\//.test(userAgent) && !/Chrom|Android/.test(userAgent)
  return !isSafari || !new URL(address).hostname.endsWith('.localhost')
}

interface WebAppsDeps {
  /** Returns the configured domain of web apps (`routing.app_domain`). */
  readonly domain: () => string | undefined
  /** Returns the address of Atelier for browsers, if it is known. */
  readonly publicUrl: () => string | undefined
  readonly clientOf: (request: IncomingMessage) => Client
  readonly signIns: Pick<SignIns, 'visitor'>
  readonly access: Pick<SessionAccess, 'sessionOfApp'>
  readonly cookie: Pick<AppCookie, 'open' | 'seal'>
  readonly codes: Pick<AppCodes, 'create' | 'redeem'>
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
    const { domain, publicUrl, cookie, clientOf } = this.#deps
    const { headers } = request
    const app = appOfHost(headers.host, domain())
    if (typeof app !== 'object') return undefined
    const { scheme } = clientOf(request)
    const pass = cookie.open(headers, app, scheme === 'https')
    if (pass !== undefined) return pass.home
    const { hostname, port } = new URL(`http://${headers.host}`)
    // "npm start" prints this address.
    return hostname.endsWith('.localhost')
      ? new URL(`http://127.0.0.1:${port}`).origin
      : publicUrl()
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
      return (response) => this.#signIn(app, request, response)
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

  /** Signs the browser in at the app's address with a one-time code. */
  async #signIn(app: WebApp, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { clientOf, codes, cookie } = this.#deps
    if (!comesFromUs(request, 'request')) throw new AtelierError('SESSION_NOT_FOUND')
    const { scheme } = clientOf(request)
    const address = `${scheme}://${request.headers.host}`
    const code = new URL(request.url ?? '', address).searchParams.get('code') ?? ''
    const redeemed = await codes.redeem(code, app)
    // After an invalid code, the app's address asks for a new one if the browser has no cookie.
    const answer = redirectResponse(302, address + (redeemed?.path ?? '/'))
    if (redeemed?.isValid !== true) return sendResponse(request, response, answer)
    const headers = {
      ...answer.headers,
      'set-cookie': cookie.seal(app, redeemed.pass, scheme === 'https'),
    }
    sendResponse(request, response, { ...answer, headers })
  }
}
