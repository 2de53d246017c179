import type { IncomingMessage } from 'node:http'
import type { Audit, AuditAction } from '../audit/audit-event.ts'
import { HOUR_MS, Repeats } from '../audit/repeats.ts'
import { isFinal, type Session } from '../sessions/session.ts'
import type { Clients } from './clients.ts'
import type { SignIn } from './credentials.ts'

/** A forgotten tab sends requests day and night, which get one entry in this time. */
const BACKGROUND_MS = 24 * HOUR_MS

interface AuditedAccessParts extends Pick<Clients, 'clientOf' | 'isFromPeer'> {
  readonly audit: Audit
  readonly repeats?: Repeats
}

/** Records which users open sessions and web apps, and which are refused. Every request to a session passes here. */
export class AuditedAccess {
  readonly #parts: Required<AuditedAccessParts>

  constructor({ audit, clientOf, isFromPeer, repeats = new Repeats() }: AuditedAccessParts) {
    this.#parts = { audit, clientOf, isFromPeer, repeats }
  }

  /** Records an admitted request. `port` is that of a web app. */
  opened(request: IncomingMessage, signIn: SignIn, session: Session, port?: number): void {
    if (isFinal(session.state)) return
    if (signIn.user === session.user) this.#record('session.opened', request, signIn, session)
    else this.#record('app.opened', request, signIn, session, port)
  }

  /** Records a refused request. `port` is that of a web app. */
  refused(request: IncomingMessage, signIn: SignIn, session: Session, port?: number): void {
    this.#record(
      port === undefined ? 'session.refused' : 'app.refused',
      request,
      signIn,
      session,
      port,
    )
  }

  #record(
    action: AuditAction,
    request: IncomingMessage,
    signIn: SignIn,
    { id, epoch, user }: Session,
    port?: number,
  ): void {
    const { audit, clientOf, isFromPeer, repeats } = this.#parts
    // The first node has recorded it.
    if (isFromPeer(request)) return
    const { address } = clientOf(request)
    const isPage = request.headers['sec-fetch-dest'] === 'document'
    const key = `${action} ${signIn.id} ${id} ${epoch} ${port} ${address}`
    if (!repeats.isNew(key, isPage ? HOUR_MS : BACKGROUND_MS)) return
    const details = { session: id, run: epoch, port, means: 'browser' }
    audit.record({ action, user, actor: signIn.user, address, details })
  }
}
