import type { IncomingMessage } from 'node:http'
import type { Audit, AuditAction } from '../audit/audit-event.ts'
import { HOUR_MS, Repeats } from '../audit/repeats.ts'
import { type Session } from '../sessions/session.ts'
import { isFinal } from '../placement/session-state.ts'
import type { Clients } from './clients.ts'
import type { SignIn } from './credentials.ts'

/** A forgotten tab sends requests day and night, which get one entry in this time. */
const BACKGROUND_MS = 24 * HOUR_MS
/** For this time, further requests of an owner skip `Repeats`, whose key would slow down the proxy. */
const SKIP_MS = 10_000

interface AuditedAccessDeps extends Pick<Clients, 'clientOf' | 'isFromPeer'> {
  readonly audit: Audit
  /** Returns the time in ms, by a monotonic clock. */
  readonly now?: () => number
}

/** Records which users open sessions and web apps, and which are refused. Every request to a session passes here. */
export class AuditedAccess {
  readonly #deps: Required<AuditedAccessDeps>
  readonly #repeats: Repeats
  readonly #lastUse = new WeakMap<Session, { signIn: string; address: string; at: number }>()

  constructor({ audit, clientOf, isFromPeer, now = () => performance.now() }: AuditedAccessDeps) {
    this.#deps = { audit, clientOf, isFromPeer, now }
    this.#repeats = new Repeats(now)
  }

  /** Records an admitted request. `port` is that of a web app. */
  opened(request: IncomingMessage, signIn: SignIn, session: Session, port?: number): void {
    if (isFinal(session.state)) return
    if (signIn.user !== session.user) this.#record('app.opened', request, signIn, session, port)
    else if (!this.#continues(request, signIn, session))
      this.#record('session.opened', request, signIn, session)
  }

  /** Records a refused request. `port` is that of a web app. */
  refused(request: IncomingMessage, signIn: SignIn, session: Session, port?: number): void {
    const action = port === undefined ? 'session.refused' : 'app.refused'
    this.#record(action, request, signIn, session, port)
  }

  /** True for a request that needs no entry, because its browser has just used the session. */
  #continues(request: IncomingMessage, { id }: SignIn, session: Session): boolean {
    const { clientOf, isFromPeer, now } = this.#deps
    if (isFromPeer(request)) return true
    const { address } = clientOf(request)
    const last = this.#lastUse.get(session)
    const at = now()
    if (last?.signIn === id && last.address === address && at - last.at < SKIP_MS)
      return !isPage(request)
    this.#lastUse.set(session, { signIn: id, address, at })
    return false
  }

  #record(
    action: AuditAction,
    request: IncomingMessage,
    signIn: SignIn,
    { id, epoch, user }: Session,
    port?: number,
  ): void {
    const { audit, clientOf, isFromPeer } = this.#deps
    // The first node has recorded it.
    if (isFromPeer(request)) return
    const { address } = clientOf(request)
    const key = `${action} ${signIn.id} ${id} ${epoch} ${port} ${address}`
    if (!this.#repeats.isNew(key, isPage(request) ? HOUR_MS : BACKGROUND_MS)) return
    const details = { session: id, run: epoch, port, means: 'browser' }
    audit.record({ action, user, actor: signIn.user, address, details })
  }
}

function isPage({ headers }: IncomingMessage): boolean {
  return headers['sec-fetch-dest'] === 'document'
}
