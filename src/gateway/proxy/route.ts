import type { IncomingMessage } from 'node:http'
import type { Admission, SessionAccess } from '../../auth/session-access.ts'
import type { SshAccess, SshAdmission } from '../../auth/ssh-access.ts'
import { AtelierError } from '../../errors.ts'
import {
  nodeUnreachable,
  type Peer,
  type Peers,
  sessionLost,
} from '../../nodes/peers/known-peers.ts'
import type { SealedHops } from '../../nodes/peers/sealed-hops.ts'
import type { VisitorAccess, VisitorAdmission } from '../../publications/apps/visitor-access.ts'
import type { Activity } from '../../sessions/idle/activity.ts'
import type { WebApp } from '../../sessions/web-apps/app-address.ts'
import type { Ide } from '../../ides/ide.ts'
import { findPageFolder, findPart, type Part, PARTS_PATH } from '../../ides/view-scope.ts'
import { isSshPath, isSshUse } from '../../ides/ssh/protocol.ts'
import { WEB_APP_USE } from '../../ides/web-app-use.ts'
import { type Held, type Location, type Session } from '../../sessions/session.ts'
import { isFinal } from '../../placement/session-state.ts'
import { isNavigation } from './navigation.ts'
import { isOwnPage, type Sandbox } from './sandbox.ts'
import type { AppAddress, Apps, SessionFacts, Target } from './target.ts'
import type { PeerTargets, SessionTargets } from './targets.ts'

/**
 * The destination of a URL: a session's IDE, a web app on a port of the session, or a redirect that
 * adds the missing slash after the id or port.
 */
type Route = IdeRoute | AppRoute | { readonly kind: 'redirect'; readonly location: string }

/** A URL of a session's IDE. That of a sandboxed page or of its parts is `/s/<id>/.view/<pass>/…`. */
interface IdeRoute {
  readonly kind: 'session'
  readonly id: string
  readonly rest: string
  readonly pass?: string
  /** Set for a request to the own address of a published app; see `publishedRequestUrl`. */
  readonly isPublished?: true
}

/** A URL inside a session: its IDE, or a web app that it serves. */
export type SessionRoute = Exclude<Route, { kind: 'redirect' }>

/**
 * The destination of a web app URL: `/s/<id>/p/<port>/…`, or `/s/<id>/a/<port>/…` for an app that
 * expects this prefix in its requests. `appRequestUrl` returns the URL of an app at its own address.
 */
interface AppRoute extends AppAddress {
  readonly kind: 'app'
  readonly id: string
  readonly rest: string
}

/** The next hop of a request: the session itself, or the node that holds it. */
type Hop =
  | { readonly kind: 'session'; readonly location: Location }
  | { readonly kind: 'node'; readonly peer: Peer }

export interface RoutingFacts {
  /** The name of this node. */
  readonly node: string
  /**
   * True if another node forwarded the request. It is then never forwarded again, except once by a
   * relay.
   */
  readonly isForwarded: boolean
  /** True if this node is a relay: the previous one cannot reach the holder of the session. */
  readonly isRelay?: boolean
  readonly peers: Pick<Peers, 'get'>
}

const SESSION_URL = /^\/s\/([A-Za-z0-9_-]{1,64})(\/[^?#]*)?(\?[^#]*)?$/
/** One to five digits without a leading zero. RStudio itself uses `/p/` with eight digits. */
const APP_PATH = /^\/([pa]|\.app)\/([1-9]\d{0,4})(\/.*)?$/
const VIEW_PATH = /^\/\.view\/([\w.-]+)(\/.*)$/
const PUBLISHED = '/.published'
const MAX_PORT = 65_535
const NO_ID = /^\/s\/?(?:\?|$)/
const NOT_PRINTABLE_ASCII = /[^\x21-\x7e]/
const MAY_BE_AMBIGUOUS = /%|\\|\.\.|\/\//

/**
 * Parses a request's URL, for both access control and routing. `rest` begins with a slash and
 * includes the query. Throws BAD_REQUEST for URLs that browsers do not send and that an IDE could
 * interpret as another path.
 */
export function parseRoute(url: string): Route {
  const [, id, path, query = ''] = SESSION_URL.exec(url) ?? []
  if (NO_ID.test(url)) throw new AtelierError('NOT_FOUND')
  if (id === undefined || NOT_PRINTABLE_ASCII.test(url)) throw new AtelierError('BAD_REQUEST')
  if (path === undefined) return { kind: 'redirect', location: `/s/${id}/${query}` }
  if (MAY_BE_AMBIGUOUS.test(path) && !isPlainPath(path)) throw new AtelierError('BAD_REQUEST')
  const [, pass, viewed] = VIEW_PATH.exec(path) ?? []
  if (pass !== undefined) return { kind: 'session', id, rest: viewed + query, pass }
  if (path.startsWith(`${PUBLISHED}/`))
    return { kind: 'session', id, rest: path.slice(PUBLISHED.length) + query, isPublished: true }
  return appRoute(id, path, query) ?? { kind: 'session', id, rest: path + query }
}

function appRoute(id: string, path: string, query: string): Route | undefined {
  const [, kind, digits, rest] = APP_PATH.exec(path) ?? []
  const port = Number(digits)
  if (kind === undefined || port > MAX_PORT) return undefined
  const prefix = `/s/${id}/${kind}/${port}`
  if (rest === undefined) return { kind: 'redirect', location: `${prefix}/${query}` }
  // Check again, because the path begins differently without its prefix.
  if (!isPlainPath(rest)) throw new AtelierError('BAD_REQUEST')
  const hasOwnAddress = kind === '.app'
  return {
    kind: 'app',
    id,
    port,
    prefix: hasOwnAddress ? '' : prefix,
    keepsPrefix: kind === 'a',
    hasOwnAddress,
    rest: rest + query,
  }
}

/**
 * Returns the URL with which nodes handle a request to the own address of a web app: like all traffic
 * of its session, below `/s/<id>/`. Browsers cannot use it, because `SessionAccess` checks the host.
 */
export function appRequestUrl({ id, port }: WebApp, url: string): string {
  return `/s/${id}/.app/${port}${url}`
}

/** Like `appRequestUrl`, for the session of a published app. */
export function publishedRequestUrl(id: string, url: string): string {
  return `/s/${id}${PUBLISHED}${url}`
}

/**
 * False if a parser could interpret the path as outside its prefix, as a host name, or as invalid.
 */
function isPlainPath(path: string): boolean {
  let decoded: string
  try {
    decoded = decodeURIComponent(path).replaceAll('\\', '/')
  } catch {
    return false
  }
  return !decoded.startsWith('//') && !decoded.includes('\0') && !decoded.split('/').includes('..')
}

/**
 * Returns the next hop of a request to `session`. Throws SESSION_NOT_READY while it starts,
 * SESSION_ENDED after its end, SESSION_LOST while its server is lost, SESSION_SUSPENDED,
 * IDE_UNREACHABLE if it has no address, and the errors of `holderOf`.
 */
export function nextHop(
  session: Pick<Session, 'state' | 'stateAt' | 'reasonCode' | 'node' | 'location'>,
  facts: RoutingFacts,
): Hop {
  const { location, state } = session
  if (isFinal(state)) throw new AtelierError('SESSION_ENDED')
  if (state === 'Starting') throw new AtelierError('SESSION_NOT_READY')
  if (state === 'Lost') throw sessionLost(session)
  // Waiting requests would take up all connections that the browser has for this server.
  if (session.reasonCode === 'suspended') throw new AtelierError('SESSION_SUSPENDED')
  if (location === null) throw new AtelierError('IDE_UNREACHABLE')
  // Every node can reach the agent of a session on another host directly.
  const peer = location.kind === 'address' ? undefined : holderOf(session, facts)
  return peer === undefined ? { kind: 'session', location } : { kind: 'node', peer }
}

/**
 * Returns the node that holds the session, if it is not this one. Throws SESSION_MOVED if the
 * request was already forwarded, so that it never passes through more than two nodes, or three with
 * a relay; SESSION_LOST; and NODE_UNREACHABLE for an unknown or failed node.
 */
export function holderOf(
  session: Omit<Held, 'id'>,
  { node, isForwarded, isRelay = false, peers }: RoutingFacts,
): Peer | undefined {
  // Every node can answer for a session on an external cluster.
  if (session.node === node || session.cluster != null) return undefined
  if (isForwarded && !isRelay) throw new AtelierError('SESSION_MOVED')
  if (session.state === 'Lost') throw sessionLost(session)
  const holder = peers.get(session.node)
  // A second relay could lead back to the first one.
  const isOutOfReach = isRelay && holder?.via !== undefined
  if (holder === undefined || holder.failed || isOutOfReach) {
    const purpose = session.isJob ? 'job output' : 'session'
    throw nodeUnreachable(session.node, holder?.since, undefined, purpose)
  }
  return holder
}

/** Returns the path for the IDE, with exactly the bytes that the browser sent. */
export function idePath(id: string, rest: string, keepsPrefix: boolean): string {
  return keepsPrefix ? `/s/${id}${rest}` : rest
}

export function appPath(route: AppRoute): string {
  return route.keepsPrefix ? route.prefix + route.rest : route.rest
}

/** The destination of an authorized request: the next target, with the path to use there. */
export interface Destination {
  readonly session: Session
  readonly path: string
  readonly target: Target
  /** Detects user activity. */
  readonly signs: Pick<Ide, 'isUse' | 'isUseFrame'>
  /** Path and query below the session's prefix. */
  readonly rest: string
  /** The user's access. */
  readonly admission: Admission
  /** Records that the user is active. */
  readonly used: () => void
  /** Set if the target is an IDE, and the response is not one of its own pages. */
  readonly sandbox: Sandbox | undefined
}

const SSH_USE: Destination['signs'] = { isUse: () => false, isUseFrame: isSshUse }

export interface RouteDeps {
  readonly access: Pick<SessionAccess, 'admit' | 'admitToApp' | 'admitWithPass'>
  readonly sshAccess: Pick<SshAccess, 'admit'>
  readonly visitors?: Pick<VisitorAccess, 'admit'>
  readonly facts: SessionFacts
  readonly hops: SealedHops
  readonly peers: Peers
  readonly apps: Apps
  readonly targets: SessionTargets
  readonly peerTargets: PeerTargets
  /** Records the use of sessions on this node. */
  readonly activity: Pick<Activity, 'used'>
}

/**
 * Authorizes a request or upgrade and determines its next hop. Both share one URL parser and one
 * access check, so that the checked session is always the one that gets the bytes. Throws
 * AtelierError before anything is sent upstream.
 */
export async function resolveTarget(
  request: IncomingMessage,
  kind: 'request' | 'upgrade',
  route: SessionRoute,
  deps: RouteDeps,
): Promise<Destination> {
  const { facts, peers, apps, targets, peerTargets, activity } = deps
  const { isForwarded, isRelay } = parseForwarding(request, route.id, deps.hops)
  let admission = await admit(request, route, kind, deps)
  if (admission.session.state === 'Starting') {
    // Another node may already know about the end of the start. If the database is unavailable, use
    // the known state.
    await peers.refresh(route.id).catch(() => undefined)
    admission = await admit(request, route, kind, deps)
  }
  const { session } = admission
  const hop = nextHop(session, { node: facts.node, isForwarded, isRelay, peers })
  const { rest } = route
  const ide = facts.ides.get(session.ide)
  const used = (): void => {
    // The session's own node detects its use. Each node must extend the sign-in.
    if (hop.kind === 'session') activity.used(session.id)
    admission.used()
  }
  const sshHeaders = 'sshHeaders' in admission ? admission.sshHeaders : undefined
  const signs = sshHeaders ? SSH_USE : route.kind === 'app' ? WEB_APP_USE : ide
  // No spread here: V8 would create new hidden classes for each request.
  const destination = (path: string, target: Target, sandbox?: Sandbox): Destination => {
    return { session, admission, rest, signs, used, path, target, sandbox }
  }
  // Forward the full URL; the other node parses it.
  if (hop.kind === 'node') return destination(request.url ?? '', peerTargets.of(hop.peer))
  if (sshHeaders) return destination(rest, targets.ofSsh(session, hop.location, sshHeaders))
  if ('visitorHeaders' in admission)
    return destination(rest, targets.ofPublished(session, hop.location, admission.visitorHeaders))
  if (route.kind === 'session') {
    const part = 'part' in admission ? admission.part : undefined
    const below = part === undefined ? rest : `${PARTS_PATH}/${part.depth}${rest}`
    const isOwn = part === undefined && (ide.pages === undefined || isOwnPage(ide.pages, rest))
    const target = targets.ofIde(session, hop.location)
    const sandbox = isOwn ? undefined : { rest, part }
    return destination(idePath(session.id, below, ide.keepsPrefix), target, sandbox)
  }
  const [app] = await apps.find(session, route.port)
  if (app === undefined) throw new AtelierError('PORT_NOT_SERVED')
  const target = targets.ofApp(session, route, app.listener)
  if (kind === 'request') await target.prepare?.(request.headers.host ?? '')
  return destination(appPath(route), target)
}

function admit(
  request: IncomingMessage,
  route: SessionRoute,
  kind: 'request' | 'upgrade',
  { access, sshAccess, visitors }: RouteDeps,
): Promise<Admission | SshAdmission | PartAdmission | VisitorAdmission> {
  if (route.kind === 'session' && route.isPublished) {
    if (visitors === undefined) throw new AtelierError('NOT_FOUND')
    return visitors.admit(request, route.id, kind)
  }
  if (route.kind === 'session' && route.pass !== undefined) {
    if (kind === 'upgrade') throw new AtelierError('NOT_FOUND')
    return admitToView(request, route, route.pass, access)
  }
  if (kind === 'upgrade' && route.kind === 'session' && isSshPath(route.rest))
    return sshAccess.admit(request, route.id)
  return route.kind === 'app' && route.hasOwnAddress
    ? access.admitToApp(request, route, kind)
    : access.admit(request, route.id, kind)
}

type PartAdmission = Admission & { readonly part: Part }

/** A page in the folder of the pass opens with the user's cookie, if the request has it. All other requests get only parts. */
async function admitToView(
  request: IncomingMessage,
  { id, rest }: IdeRoute,
  pass: string,
  access: RouteDeps['access'],
): Promise<Admission | PartAdmission> {
  if (request.method !== 'GET' && request.method !== 'HEAD')
    throw new AtelierError('METHOD_NOT_ALLOWED')
  const admission = await access.admitWithPass(request, id, pass)
  if (isNavigation(request) && findPageFolder(rest)?.startsWith(admission.folder)) {
    const withCookie = await access.admit(request, id, 'request').catch(() => undefined)
    if (withCookie !== undefined) return withCookie
  }
  const part = findPart(admission.folder, rest)
  if (part === undefined) throw new AtelierError('SESSION_NOT_FOUND')
  return { ...admission, part }
}

/**
 * Returns whether another node forwarded the request for this session. Throws HOP_REFUSED for a
 * false claim.
 */
export function parseForwarding(
  request: IncomingMessage,
  sessionId: string,
  hops: Pick<SealedHops, 'open'>,
): Required<Pick<RoutingFacts, 'isForwarded' | 'isRelay'>> {
  const hop = hops.open(request)
  if (hop !== undefined && hop.session !== sessionId) throw new AtelierError('HOP_REFUSED')
  return { isForwarded: hop !== undefined, isRelay: hop?.relay === true }
}
