import type { IncomingMessage } from 'node:http'
import type { Audit, AuditEvent } from '../audit/audit-event.ts'
import { Repeats } from '../audit/repeats.ts'
import { asAtelierError, AtelierError } from '../errors.ts'
import { FORWARDING_HEADER, SEED_HEADER } from '../ides/ssh/protocol.ts'
import { type Limits, requireSsh, type UserLimits } from '../placement/limits.ts'
import type { Session } from '../sessions/session.ts'
import type { AccountCache } from './account-access.ts'
import { type ApiToken, requireScope } from './api-token.ts'
import type { ApiTokens } from './api-tokens.ts'
import { readBearer, tokenFingerprint } from './bearer.ts'
import type { Clients } from './clients.ts'
import type { ClusterKey } from './cluster-key.ts'
import type { Admission } from './session-access.ts'
import type { SignIns } from './sign-ins.ts'

/** The access of a WebSocket to the SSH front of a session. */
export interface SshAdmission extends Admission {
  /** What the front must know, as headers. */
  readonly sshHeaders: Readonly<Record<string, string>>
}

interface SshAccessDeps extends Pick<Clients, 'clientOf' | 'isFromPeer'> {
  readonly apiTokens: Pick<ApiTokens, 'verify' | 'isRemembered' | 'follow'>
  /** Runs an attempt, and counts it against the client if it returns undefined. Throws TOO_MANY_REQUESTS. */
  readonly guard: <T>(
    request: IncomingMessage,
    attempt: () => Promise<T | undefined>,
  ) => Promise<T | undefined>
  readonly accounts: Pick<AccountCache, 'of'>
  readonly signIns: Pick<SignIns, 'follow'>
  readonly sessions: { get(id: string): Promise<Session | undefined> }
  readonly userLimits: Pick<Limits, 'of'>
  readonly clusterKey: Pick<ClusterKey, 'derive'>
  readonly audit: Audit
}

/** Checks and records SSH connections. They need an API token of the session's owner, so no web page can open one. */
export class SshAccess {
  readonly #deps: SshAccessDeps
  readonly #refusals = new Repeats()
  /** The open WebSockets, by the function that closes them. */
  readonly #open = new Map<() => void, { readonly user: string; readonly forwards: boolean }>()

  constructor(deps: SshAccessDeps) {
    this.#deps = deps
  }

  /** Throws TOKEN_INVALID, ACCOUNT_REFUSED, FORBIDDEN_SCOPE, SESSION_NOT_FOUND, SSH_NOT_ALLOWED or SESSION_ENDED. */
  async admit(request: IncomingMessage, id: string): Promise<SshAdmission> {
    const { accounts, sessions, userLimits, clusterKey, apiTokens, signIns } = this.#deps
    const token = await this.#tokenOf(request)
    const { user } = token
    const [standing, session] = await Promise.all([accounts.of(user), sessions.get(id)])
    const about = { session: id, run: session?.epoch, means: 'token', byToken: token.id }
    const event = { user: session?.user, actor: user }
    let limits: UserLimits
    try {
      if (!standing.admitted) throw new AtelierError('ACCOUNT_REFUSED', standing.why)
      requireScope(token.scopes, 'ssh')
      if (session?.user !== user) throw new AtelierError('SESSION_NOT_FOUND')
      requireSsh((limits = await userLimits.of(user)))
    } catch (error) {
      const details = { ...about, reason: asAtelierError(error).code }
      if (session !== undefined)
        this.#recordRefusal(request, { ...event, action: 'session.refused', details })
      throw error
    }
    if (session.state === 'Stopping') throw new AtelierError('SESSION_ENDED')
    const forwards = limits.sshForwarding !== false
    return {
      session,
      sshHeaders: {
        // All sessions of a user have one host key, so that clients keep one line for them.
        [SEED_HEADER]: clusterKey.derive(`ssh host key ${user}`).toString('hex'),
        [FORWARDING_HEADER]: forwards ? 'yes' : 'no',
      },
      used: () => undefined,
      renewal: async () => undefined,
      follow: (end) => {
        this.#open.set(end, { user, forwards })
        const leaves = [
          apiTokens.follow(token, end),
          signIns.follow({ user, role: standing.role, signIn: undefined }, end),
          () => this.#open.delete(end),
        ]
        return () => leaves.forEach((leave) => leave())
      },
      upgraded: () => {
        const query = new URLSearchParams(request.url?.split('?')[1])
        const details = { ...about, connection: query.get('stream'), resumed: !query.has('key') }
        this.#record(request, { ...event, action: 'session.ssh-connected', details })
      },
    }
  }

  /** Closes the WebSockets that the present limits do not allow. Their clients learn the reason when they resume. */
  async applyLimits(): Promise<void> {
    for (const [end, { user, forwards }] of this.#open) {
      const limits = await this.#deps.userLimits.of(user).catch(() => undefined)
      if (limits?.ssh === false || (forwards && limits?.sshForwarding === false)) end()
    }
  }

  async #tokenOf(request: IncomingMessage): Promise<ApiToken> {
    const { apiTokens, guard } = this.#deps
    const { authorization = '' } = request.headers
    const attempt = () =>
      apiTokens.verify(authorization).catch((error: unknown) => {
        if (asAtelierError(error).code === 'TOKEN_INVALID') return undefined
        throw error
      })
    const isRemembered = apiTokens.isRemembered(authorization)
    const token = await (isRemembered ? attempt() : guard(request, attempt))
    if (token !== undefined) return token
    const error = new AtelierError('TOKEN_INVALID')
    const text = readBearer(authorization)
    const details = { reason: error.message, fingerprint: text && tokenFingerprint(text) }
    this.#recordRefusal(request, { action: 'token.refused', details })
    throw error
  }

  #recordRefusal(request: IncomingMessage, event: AuditEvent): void {
    const key = JSON.stringify([event, this.#deps.clientOf(request).address])
    if (this.#refusals.isNew(key)) this.#record(request, event)
  }

  #record(request: IncomingMessage, event: AuditEvent): void {
    const { audit, clientOf, isFromPeer } = this.#deps
    // The first node records it.
    if (!isFromPeer(request)) audit.record({ ...event, address: clientOf(request).address })
  }
}
