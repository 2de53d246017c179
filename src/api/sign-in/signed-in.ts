import type { IncomingMessage } from 'node:http'
import { Stream } from 'node:stream'
import type { Context, Middleware, Next } from 'koa'
import type { AccessCheck, AuditEvent, Origin } from '../../audit/audit-event.ts'
import type { ApiTokens } from '../../auth/api-tokens.ts'
import { isBearer, isOurBearer, readSessionBearer } from '../../auth/bearer.ts'
import type { PageKeys } from '../../auth/page-keys.ts'
import type { SignIns } from '../../auth/sign-ins.ts'
import type { AccountCache, Role } from '../../auth/account-access.ts'
import { type Scope, SCOPES } from '../../auth/api-token.ts'
import type { JobTokens } from '../../auth/job-tokens.ts'
import { SESSION_SCOPES, type SessionTokens } from '../../auth/credentials.ts'
import type { HeldRoles } from '../../auth/roles/roles.ts'
import type { UserAccess } from '../../auth/users/user-access.ts'
import { BY_OPERATOR } from '../../auth/users/user.ts'
import type { Right } from '../../config/tables/roles-table.ts'
import { AtelierError } from '../../errors.ts'
import type { FailureLimit } from '../rate-limit.ts'

/** The request state after authentication. */
export interface SignedIn {
  user: string
  /** The role of this request: the user's current role, or "user" without `mayUsePower`. */
  role: Role
  /**
   * True if this request may use rights beyond the user's own work. False for the token of a session, and for a page that
   * is not Atelier's own.
   */
  mayUsePower: boolean
  /** The user's roles from `[roles]`. Administrators and sessions have none. */
  roles?: HeldRoles | undefined
  /** The right with which a role may use the requested operation on other users. */
  right?: Right | undefined
  /** True for a user without an account, who may use only the operations `forReaders`. */
  onlyReads?: true
  /** True if a command on the server acts for the user. */
  isByOperator?: boolean
  /** The scopes of this request. A signed-in browser has all of them. */
  scopes: readonly Scope[]
  /** When the token expires; null without a token, or if it never expires. */
  expiresAt: Date | null
  /**
   * The session that sent the request, identified by the token in its environment; null for other
   * clients.
   */
  session: string | null
  /** The job that sent the request with the token in its environment. */
  job?: string | undefined
  /** The owner of a genuine token, also if the owner has no access. `id` is that of an API token. */
  token?: { readonly user: string; readonly id: string | undefined }
  /** The access check that this request has passed. */
  access?: AccessCheck
  /** The origin of this request's changes, for the audit log and the stores. */
  origin?: Origin | undefined
  /** Records an event with that origin. */
  record?: ((event: AuditEvent) => void) | undefined
  /** Notifies the audit log that the request acts as an administrator, on the work of `owner` if there is one. */
  usesPower?: ((owner: string | undefined) => void) | undefined
}

export interface SignedInDeps {
  readonly signIns: Pick<SignIns, 'reader' | 'used' | 'follow' | 'renewal'>
  readonly apiTokens: Pick<ApiTokens, 'verify' | 'isRemembered' | 'follow'>
  readonly sessionTokens: Pick<SessionTokens, 'verify' | 'follow'>
  readonly jobTokens: Pick<JobTokens, 'verify' | 'follow'>
  readonly pageKeys: Pick<PageKeys, 'senderOf'>
  /** The current roles of token owners. */
  readonly accounts: Pick<AccountCache, 'of'> & Pick<UserAccess, 'accessCheck'>
  /** True for a browser request over TLS. */
  readonly isSecure: (request: IncomingMessage) => boolean
  /** Counts invalid tokens. */
  readonly failures: Pick<FailureLimit, 'guard'>
}

/** Calls `end` when a sign-in or token becomes invalid. Returns a function that stops listening. */
type Follow = (end: () => void) => () => void

/**
 * Authenticates a request: by an API token or session token if there is one, otherwise by the
 * cookie. Other Authorization headers belong to a proxy in front and are ignored. A response in
 * progress is aborted if its sign-in ends or its token is revoked or expires. Throws NOT_SIGNED_IN
 * or, for a token, TOKEN_INVALID, ACCOUNT_REFUSED, TOO_MANY_REQUESTS after many failures from the
 * same client, or DATABASE_UNAVAILABLE.
 */
export function signedIn(deps: SignedInDeps): Middleware<SignedIn> {
  return async (ctx, next) => {
    ctx.set('Cache-Control', 'no-store')
    if (isByToken(ctx.req)) await byToken(ctx, next, ctx.req.headers.authorization, deps)
    else await byCookie(ctx, next, deps)
  }
}

async function byCookie(ctx: Context, next: Next, deps: SignedInDeps): Promise<void> {
  const { signIns, isSecure } = deps
  const notSignedIn = () => refused(ctx, new AtelierError('NOT_SIGNED_IN'))
  const visitor = await signIns.reader(ctx.req)
  if (visitor === undefined) throw notSignedIn()
  const { user, signIn } = visitor
  const role = visitor.role === 'reader' ? 'user' : visitor.role
  if (visitor.role === 'reader') ctx.state['onlyReads'] = true
  ctx.state['access'] = deps.accounts.accessCheck(user)
  if (isByPerson(ctx.req)) signIns.used(signIn)
  const cookie = await signIns.renewal(signIn, isSecure(ctx.req))
  if (cookie !== undefined) ctx.append('Set-Cookie', cookie)
  const sender = deps.pageKeys.senderOf(ctx.req, user)
  // A session's script could read a window that shows the response, but not a download.
  if (sender === 'navigation') ctx.set('Content-Disposition', 'attachment')
  const rights = rightsOf(role, sender !== 'other-page')
  const state: SignedIn = { user, ...rights, scopes: SCOPES, expiresAt: null, session: null }
  Object.assign(ctx.state, state, { isByOperator: signIn.id.startsWith(BY_OPERATOR) })
  try {
    await whileValid(ctx, (end) => signIns.follow(visitor, end), notSignedIn, next)
  } catch (error) {
    const lacksRole = error instanceof AtelierError && error.code === 'ADMINISTRATORS_ONLY'
    throw lacksRole && rights.role !== role ? new AtelierError('OWN_PAGES_ONLY') : error
  }
}

/** Returns the rights of a request. Code in a session or job acts as a normal user, whatever rights the owner has. */
function rightsOf(role: Role, mayUsePower: boolean): Pick<SignedIn, 'role' | 'mayUsePower'> {
  return { role: mayUsePower ? role : 'user', mayUsePower }
}

async function byToken(
  ctx: Context,
  next: Next,
  authorization: string,
  deps: SignedInDeps,
): Promise<void> {
  const { signIns, accounts } = deps
  const pass = await passOf(ctx, authorization, deps)
  const { user, scopes, expiresAt, session, job } = pass
  ctx.state['token'] = { user, id: pass.id } satisfies SignedIn['token']
  // Before the next wait, during which the token may be revoked.
  ctx.state['access'] = accounts.accessCheck(user)
  const standing = await accounts.of(user)
  if (!standing.admitted) throw new AtelierError('ACCOUNT_REFUSED', standing.why)
  const rights = rightsOf(standing.role, session === null && job === undefined)
  Object.assign(ctx.state, { user, ...rights, scopes, expiresAt, session, job } satisfies SignedIn)
  const follow: Follow = (end) => {
    const leaves = [
      pass.follow(end),
      signIns.follow({ user, role: standing.role, signIn: undefined }, end),
    ]
    return () => leaves.forEach((leave) => leave())
  }
  await whileValid(ctx, follow, () => refused(ctx, new AtelierError('TOKEN_INVALID')), next)
}

/**
 * True if the request authenticates with an API token or session token. A proxy in front may use
 * Authorization for its own passwords or tokens while the browser sends our cookie; such headers do
 * not count.
 */
export function isByToken(
  request: IncomingMessage,
): request is IncomingMessage & { headers: { authorization: string } } {
  const { authorization, cookie } = request.headers
  if (authorization === undefined) return false
  return isOurBearer(authorization) || (cookie === undefined && isBearer(authorization))
}

/** The access that an API token or session token grants. */
interface Pass extends Omit<SignedIn, 'role' | 'mayUsePower'> {
  readonly id?: string
  readonly follow: Follow
}

// Recently verified tokens are cheap to check, so they are exempt from the limit on failures of
// their address.
async function passOf(ctx: Context, authorization: string, deps: SignedInDeps): Promise<Pass> {
  const { apiTokens, sessionTokens, jobTokens, failures } = deps
  const session = sessionTokens.verify(authorization)
  if (session !== undefined) {
    const { id, user } = session
    const follow: Follow = (end) => sessionTokens.follow(session, end)
    return { user, scopes: SESSION_SCOPES, expiresAt: null, session: id, follow }
  }
  const job = jobTokens.verify(authorization)
  if (job !== undefined) {
    const follow: Follow = (end) => jobTokens.follow(job, end)
    return {
      user: job.user,
      scopes: ['read'],
      expiresAt: null,
      session: null,
      job: job.id,
      follow,
    }
  }
  let wrong: unknown = new AtelierError('TOKEN_INVALID')
  const attempt = async () => {
    try {
      if (readSessionBearer(authorization) !== undefined) throw sessionIsOver()
      return await apiTokens.verify(authorization)
    } catch (error) {
      if (!(error instanceof AtelierError && error.code === 'TOKEN_INVALID')) throw error
      wrong = error
      return undefined
    }
  }
  const isRemembered = apiTokens.isRemembered(authorization)
  const token = await (isRemembered ? attempt() : failures.guard(ctx, attempt))
  if (token === undefined) throw refused(ctx, wrong)
  const { user, scopes, expiresAt } = token
  const follow: Follow = (end) => apiTokens.follow(token, end)
  return { id: token.id, user, scopes, expiresAt, session: null, follow }
}

function sessionIsOver(): AtelierError {
  return new AtelierError(
    'TOKEN_INVALID',
    'This token is invalid, or its session or job has ended or was restarted. After a lock of its user, a session needs a restart to get a valid token.',
  )
}

/**
 * Adds the WWW-Authenticate header to a 401 response (RFC 9110, 11.6.1; RFC 6750, 3). With the
 * scheme Bearer, browsers show no password prompt.
 */
function refused(ctx: Context, error: unknown): unknown {
  const { code } = error instanceof AtelierError ? error : {}
  if (code === 'NOT_SIGNED_IN') ctx.set('WWW-Authenticate', 'Bearer')
  if (code === 'TOKEN_INVALID') ctx.set('WWW-Authenticate', 'Bearer error="invalid_token"')
  return error
}

/**
 * Runs the request and ends streams when the access becomes invalid. Other requests complete, such
 * as one that revokes its own token.
 */
async function whileValid(
  ctx: Context,
  follow: Follow,
  error: () => unknown,
  next: Next,
): Promise<void> {
  let ended = false
  const isStream = () => ctx.body instanceof Stream
  const leave = follow(() => {
    ended = true
    // A response from another node may be a stream too.
    if (ctx.respond === false || (ctx.res.headersSent && isStream())) ctx.res.destroy()
  })
  ctx.res.once('close', leave)
  await next()
  if (ended && isStream()) throw error()
}

/**
 * Header that our pages send if the user was active recently; pages also send many requests on
 * their own.
 */
export const PERSON_HEADER = 'x-atelier-person'

/**
 * True if the request shows user activity, which extends the sign-in: it changes something, opens a
 * page, or comes from a page that was used recently. Event streams and background requests do not
 * count.
 */
export function isByPerson({
  method,
  headers,
}: Pick<IncomingMessage, 'method' | 'headers'>): boolean {
  if (method !== 'GET' && method !== 'HEAD') return true
  return headers['sec-fetch-mode'] === 'navigate' || headers[PERSON_HEADER] !== undefined
}
