import type { IncomingMessage, RequestListener } from 'node:http'
import { extname } from 'node:path'
import { createGunzip } from 'node:zlib'
import Koa, { type Context } from 'koa'
import type { SignIns } from '../../auth/sign-ins.ts'
import { AtelierError } from '../../errors.ts'
import { HOP_HEADER } from '../../nodes/peers/sealed-hops.ts'
import { ENCODINGS } from '../../ides/static-files/packed.ts'
import type { SharedFiles } from '../../ides/static-files/shared-files.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import { redirectResponse, sendResponse, sendError } from '../proxy/error-responses.ts'
import { isNavigation } from '../proxy/navigation.ts'
import type { DataPlane } from '../request-guard.ts'
import {
  type FileAddress,
  IDE_FILES,
  OFFER_HEADER,
  OWN_FILES,
  ownAddress,
  ownPrefix,
  ownReferrer,
  parseFileAddress,
  sessionAddress,
  sessionOfPath,
  sourceSessions,
} from './addresses.ts'
import { changeHead, ownHead } from './session-answers.ts'

const START_LIST = /^\/ide-files\/start\/([\w-]+)$/

interface IdeFilesDeps {
  readonly shared: Pick<SharedFiles, 'ids' | 'startOf' | 'open' | 'isAbsent'>
  readonly signIns: Pick<SignIns, 'visitor'>
  readonly sessions: Pick<SessionCache, 'get' | 'all'>
  readonly proxy: DataPlane
}

/**
 * Gives the static files of IDEs addresses that outlast a session, so that browsers keep the files and their compiled
 * code. `/ide-files/<id>/…` is for all users, and its bytes come from the node's installation alone.
 * `/s/~<user>/<id>/…` is for one user, and its bytes come from that user's sessions.
 */
export class IdeFiles implements DataPlane {
  readonly #deps: IdeFilesDeps
  readonly #serve: RequestListener

  constructor(deps: IdeFilesDeps) {
    this.#deps = deps
    const app = new Koa()
    app.silent = true
    app.use((ctx) =>
      this.#respond(ctx).catch((error: unknown) => {
        ctx.respond = false
        sendError(ctx.req, ctx.res, error)
      }),
    )
    const answer = app.callback()
    this.#serve = (request, response) => void answer(request, response)
  }

  /** Returns a listener that serves the shared files, and passes all other requests to `control`. */
  before(control: RequestListener): RequestListener {
    return (request, response) =>
      (request.url?.startsWith(IDE_FILES) ? this.#serve : control)(request, response)
  }

  /** Passes a request to the session proxy. A request for a page also offers the addresses to the session. */
  readonly handle: DataPlane['handle'] = (request, response) => {
    if (request.url?.startsWith(OWN_FILES)) return this.#serve(request, response)
    const { proxy, shared } = this.#deps
    const user = this.#userOfPage(request)
    if (user === undefined) return proxy.handle(request, response)
    void shared.ids().then((ids) => {
      request.headers[OFFER_HEADER] = [ownPrefix(user), ...ids].join(' ')
      if (!response.destroyed) proxy.handle(request, response)
    })
  }

  readonly upgrade: DataPlane['upgrade'] = (request, socket, head) =>
    this.#deps.proxy.upgrade(request, socket, head)

  /** Returns the owner of the session whose page a browser requests; undefined if the page gets no offer. */
  #userOfPage(request: IncomingMessage): string | undefined {
    // The node that the browser has reached decides.
    if (!isNavigation(request) || request.headers[HOP_HEADER] !== undefined) return undefined
    return this.#deps.sessions.get(sessionOfPath(request.url ?? '') ?? '')?.user
  }

  async #respond(ctx: Context): Promise<void> {
    if (ctx.method !== 'GET' && ctx.method !== 'HEAD') throw new AtelierError('METHOD_NOT_ALLOWED')
    const ide = START_LIST.exec(ctx.url)?.[1]
    if (ide !== undefined) return this.#listStart(ctx, ide)
    const address = parseFileAddress(ctx.url)
    if (address === undefined || isOpenedFromOutside(ctx.req)) throw new AtelierError('NOT_FOUND')
    if (address.owner !== undefined) return this.#requestFromSession(ctx, address)
    if (await this.#sendShared(ctx, address)) return
    if (this.#deps.shared.isAbsent(address.id, decoded(address.path))) {
      throw new AtelierError('NOT_FOUND')
    }
    // Only a session has the file. No byte of a session may be cached under the shared address.
    const location = ownAddress(address, await this.#userOf(ctx))
    ctx.respond = false
    sendResponse(ctx.req, ctx.res, redirectResponse(307, location))
  }

  async #listStart(ctx: Context, ide: string): Promise<void> {
    const { shared, signIns } = this.#deps
    const isOffered = (await signIns.visitor(ctx.req)) !== undefined
    ctx.set('cache-control', 'no-store')
    ctx.body = isOffered ? (await shared.startOf(ide)).map((file) => IDE_FILES + file) : []
  }

  /** Sends a file of the installation. Returns false if this node does not have it. */
  async #sendShared(ctx: Context, { id, path }: FileAddress): Promise<boolean> {
    const accepted = ENCODINGS.find((each) => ctx.acceptsEncodings(each) === each)
    const name = decoded(path)
    const opened = await this.#deps.shared.open(id, name, accepted ?? 'gzip')
    if (opened === undefined) return false
    const stream = opened.file.createReadStream()
    if (ctx.res.destroyed) stream.destroy()
    else ctx.res.once('close', () => stream.destroy())
    ctx.type = extname(name)
    ctx.set({
      // A page from the cache would bypass `isOpenedFromOutside`.
      'cache-control': /html/.test(ctx.type) ? 'no-store' : 'public, max-age=31536000, immutable',
      vary: 'Accept-Encoding',
      'x-content-type-options': 'nosniff',
      'content-security-policy': "frame-ancestors 'self'",
    })
    ctx.body = accepted === undefined ? stream.compose(createGunzip()) : stream
    if (accepted) ctx.set({ 'content-encoding': accepted, 'content-length': String(opened.size) })
    return true
  }

  async #requestFromSession(ctx: Context, address: FileAddress): Promise<void> {
    const { sessions, proxy } = this.#deps
    const user = await this.#userOf(ctx)
    if (address.owner !== ownPrefix(user)) throw new AtelierError('NOT_FOUND')
    const [first, second] = sourceSessions(sessions.all(), user, ctx.headers).slice(address.tried)
    if (first === undefined) throw new AtelierError('NOT_FOUND')
    const next = second && ownAddress({ ...address, tried: address.tried + 1 }, user)
    ctx.respond = false
    changeHead(ctx.res, (head) => ownHead(head, next))
    ctx.req.url = sessionAddress(address, first)
    proxy.handle(ctx.req, ctx.res)
  }

  async #userOf(ctx: Context): Promise<string> {
    const visitor = await this.#deps.signIns.visitor(ctx.req)
    if (visitor === undefined) throw new AtelierError('NOT_SIGNED_IN')
    return visitor.user
  }
}

/**
 * True if another site opens a file as a page. Everybody can guess these addresses, unlike that of a session, and the
 * pages of IDEs and extensions trust their parameters.
 */
function isOpenedFromOutside(request: IncomingMessage): boolean {
  if (!isNavigation(request) || request.headers['sec-fetch-site'] === 'same-origin') return false
  return ownReferrer(request.headers) === undefined
}

function decoded(path: string): string {
  try {
    return decodeURIComponent(path)
  } catch {
    throw new AtelierError('BAD_REQUEST')
  }
}
