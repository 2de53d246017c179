import type { IncomingMessage } from 'node:http'
import { stringifySetCookie } from 'cookie'
import { AtelierError } from '../errors.ts'
import { isHostOf, type WebApp } from '../sessions/web-apps/app-address.ts'
import { isPublished, type Session } from '../sessions/session.ts'
import { NODE_HINT, nodeHint } from '../system/node-hint.ts'
import type { Role } from './account-access.ts'
import { type AppCookie, plainSignIn } from './app-passes.ts'
import type { AuditedAccess } from './audited-access.ts'
import { comesFromUs } from './clients.ts'
import type { SignIn } from './credentials.ts'
import type { EpochFence } from './epoch-fence.ts'
import type { SignIns, Visitor } from './sign-ins.ts'
import type { ViewPass, ViewPasses } from './view-passes.ts'

/** The access of a request to a session. */
export interface Admission {
  readonly session: Session
  /** Records user activity, which extends the sign-in. */
  used(): void
  /** Calls `end` once when the sign-in ends. Returns a function that cancels this. */
  follow(end: () => void): () => void
  /** Returns the Set-Cookie header for the response if the cookie needs renewal. */
  renewal(): Promise<string | undefined>
  /** Called when the session has accepted the WebSocket. */
  upgraded?(): void
  /** Returns a pass with which a sandboxed page in this folder loads its parts. */
  passFor?(folder: string): string | undefined
}

/** Determines which users may open a web app at its own address. */
interface AppAudience {
  /** Returns whether the owner of the session has opened the app for this user. */
  isOpenTo(session: Session, port: number, user: string): boolean
  /** Calls `end` once when the user may no longer open the app. Returns a function that cancels this. */
  follow(session: Session, port: number, user: string, end: () => void): () => void
}

interface SessionAccessDeps {
  readonly signIns: Pick<
    SignIns,
    'visitor' | 'visitorWith' | 'roleOf' | 'used' | 'follow' | 'renewal' | 'renewed'
  >
  /** Returns whether a browser sent this request over TLS. */
  readonly isSecure: (request: IncomingMessage) => boolean
  /** Returns a session from memory, because every request needs one, or looks up an unknown one. */
  readonly sessions: { get(id: string): Session | undefined | Promise<Session | undefined> }
  /** The cookies at the own addresses of web apps. */
  readonly appCookie: Pick<AppCookie, 'open' | 'seal'>
  readonly audience: AppAudience
  /** Without it, sandboxed pages get no parts. */
  readonly views?: {
    readonly passes: Pick<ViewPasses, 'open' | 'seal'>
    readonly addressOf: (request: IncomingMessage) => string
  }
  readonly fence?: EpochFence
  /** True if a load balancer chooses among several nodes, so that responses name the node of their session. */
  readonly hintsNode?: boolean
  readonly audited?: Pick<AuditedAccess, 'opened' | 'refused'>
}

export class SessionAccess {
  readonly #deps: SessionAccessDeps

  constructor(deps: SessionAccessDeps) {
    this.#deps = deps
  }

  /**
   * Returns the session if the request comes from its owner and from our own pages. Throws NOT_SIGNED_IN without a
   * valid sign-in, and SESSION_NOT_FOUND in all other cases, so that users cannot find out which sessions exist.
   */
  async admit(
    request: IncomingMessage,
    id: string,
    kind: 'request' | 'upgrade',
  ): Promise<Admission> {
    if (!comesFromUs(request, kind)) throw new AtelierError('SESSION_NOT_FOUND')
    const { signIns, isSecure, sessions, fence, audited } = this.#deps
    const visitor = await signIns.visitor(request)
    if (visitor === undefined) throw new AtelierError('NOT_SIGNED_IN')
    const known = await sessions.get(id)
    if (known?.user !== visitor.user) {
      if (known !== undefined) audited?.refused(request, visitor.signIn, known)
      throw new AtelierError('SESSION_NOT_FOUND')
    }
    // It may be another person's code, which must not get Atelier's origin.
    if (isPublished(known)) throw new AtelierError('SESSION_NOT_FOUND')
    audited?.opened(request, visitor.signIn, known)
    const session = fence?.isBehind(known, request.headers) ? await fence.catchUp(known) : known
    return {
      session,
      used: () => signIns.used(visitor.signIn),
      follow: (end) => signIns.follow(visitor, end),
      // A response has room for one cookie. The next one renews the sign-in.
      renewal: async () =>
        fence?.cookieFor(session, request.headers, () => isSecure(request)) ??
        (await signIns.renewal(visitor.signIn, isSecure(request))) ??
        this.#hintFor(request, session, `/s/${id}/`),
      passFor: (folder) => this.#passFor(request, { session: id, folder, signIn: visitor.signIn }),
    }
  }

  /**
   * Returns the session of a sandboxed page, and the folder of that page. The pass must be for this session and this client,
   * and its sign-in must last. Throws SESSION_NOT_FOUND. The caller checks that the request is for a part of the page.
   */
  async admitWithPass(
    request: IncomingMessage,
    id: string,
    sealed: string,
  ): Promise<Admission & { readonly folder: string }> {
    const { signIns, sessions, views } = this.#deps
    const pass = views?.passes.open(sealed)
    const isValid = pass?.session === id && pass.address === views?.addressOf(request)
    const visitor = isValid ? await signIns.visitorWith(pass.signIn, request) : undefined
    const session = visitor && (await sessions.get(id))
    if (!pass || !visitor || session?.user !== visitor.user)
      throw new AtelierError('SESSION_NOT_FOUND')
    return {
      session,
      folder: pass.folder,
      // A page must not keep its reader signed in.
      used: () => {},
      follow: (end) => signIns.follow(visitor, end),
      renewal: async () => undefined,
    }
  }

  /**
   * Returns the session of a web app for a request to the app's own address. The request must come from the app's own
   * pages, and the app must be open for its user. Throws like `admit`.
   */
  async admitToApp(
    request: IncomingMessage,
    app: WebApp,
    kind: 'request' | 'upgrade',
  ): Promise<Admission> {
    // Without this check, cookies from elsewhere could make an app part of Atelier's own address.
    if (!isHostOf(app, request.headers.host)) throw new AtelierError('NOT_FOUND')
    if (!comesFromUs(request, kind)) throw new AtelierError('SESSION_NOT_FOUND')
    const { signIns, isSecure, appCookie, audited } = this.#deps
    const secure = isSecure(request)
    const pass = appCookie.open(request.headers, app, secure)
    const visitor = pass && (await signIns.visitorWith(pass.signIn, request))
    if (pass === undefined || visitor === undefined) throw new AtelierError('NOT_SIGNED_IN')
    const { signIn } = visitor
    const { session, owner } = await this.#opened(request, app, signIn)
    audited?.opened(request, signIn, session, app.port)
    return {
      session,
      used: () => signIns.used(signIn),
      follow: (end) => this.#followApp(session, app, { visitor, owner }, end),
      renewal: async () => {
        const renewed = signIns.renewed(signIn)
        if (renewed === undefined) return this.#hintFor(request, session, '/')
        return appCookie.seal(app, { ...pass, signIn: renewed }, secure)
      },
    }
  }

  /** Returns the session of a web app that the user of this sign-in may open. Throws SESSION_NOT_FOUND. */
  async sessionOfApp(request: IncomingMessage, app: WebApp, signIn: SignIn): Promise<Session> {
    return (await this.#opened(request, app, signIn)).session
  }

  #passFor(request: IncomingMessage, pass: Omit<ViewPass, 'address'>): string | undefined {
    const { views } = this.#deps
    const signIn = plainSignIn(pass.signIn)
    return views?.passes.seal({ ...pass, signIn, address: views.addressOf(request) })
  }

  /** Returns the Set-Cookie header with the session's node, unless the browser has sent it. */
  #hintFor(request: IncomingMessage, { node }: Session, path: string): string | undefined {
    const { hintsNode, isSecure } = this.#deps
    if (!hintsNode || `${request.headers.cookie};`.includes(`${nodeHint(node)};`)) return undefined
    const secure = isSecure(request)
    return stringifySetCookie({
      name: NODE_HINT,
      value: node,
      path,
      httpOnly: true,
      sameSite: 'lax',
      secure,
    })
  }

  /** An app is open only while its owner has access. `owner` is the owner's role. */
  async #opened(
    request: IncomingMessage,
    { id, port }: WebApp,
    signIn: SignIn,
  ): Promise<{ session: Session; owner: Role }> {
    const { sessions, audience, signIns, audited } = this.#deps
    const session = await sessions.get(id)
    if (session !== undefined && isOpenTo(session, port, signIn.user, audience)) {
      const owner = await signIns.roleOf(session.user)
      if (owner !== undefined) return { session, owner }
    }
    if (session !== undefined) audited?.refused(request, signIn, session, port)
    throw new AtelierError('SESSION_NOT_FOUND')
  }

  #followApp(
    session: Session,
    { port }: WebApp,
    { visitor, owner }: { readonly visitor: Visitor; readonly owner: Role },
    end: () => void,
  ): () => void {
    const { signIns, audience } = this.#deps
    const leaves = [signIns.follow(visitor, end)]
    if (session.user !== visitor.user) {
      leaves.push(
        audience.follow(session, port, visitor.user, end),
        signIns.follow({ user: session.user, role: owner, signIn: undefined }, end),
      )
    }
    return () => leaves.forEach((leave) => leave())
  }
}

function isOpenTo(session: Session, port: number, user: string, audience: AppAudience): boolean {
  return !isPublished(session) && (session.user === user || audience.isOpenTo(session, port, user))
}
