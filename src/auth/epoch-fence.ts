import { EventEmitter } from 'node:events'
import type { IncomingHttpHeaders } from 'node:http'
import { stringifySetCookie } from 'cookie'
import { AtelierError } from '../errors.ts'
import type { Session } from '../sessions/session.ts'
import { cookieValues } from './credentials.ts'

const COOKIE = 'atelier-epoch'
/** Longer than any network failure that a page stays open for. An expired cookie is set again. */
const COOKIE_SECONDS = 7 * 24 * 3600

/**
 * Keeps a browser that has reached a restarted session away from its old IDE. A node that is cut off from the database does
 * not hear of the restart, so the browser carries the epoch in a cookie. The cookie needs no signature, because it only
 * affects the owner's own session.
 */
export class EpochFence extends EventEmitter<{ superseded: [id: string] }> {
  readonly #readAgain: (id: string) => Promise<Session | undefined>

  /** `readAgain` reads a session from the database, and throws if that is unavailable. */
  constructor(readAgain: (id: string) => Promise<Session | undefined>) {
    super()
    this.#readAgain = readAgain
  }

  /** Returns true if the browser has seen a later epoch of the session. */
  isBehind({ epoch }: Session, headers: IncomingHttpHeaders): boolean {
    return epochIn(headers) > epoch
  }

  /**
   * Emits `superseded` and returns the session as the database has it, even with the old epoch, because a failover may have
   * lost the restart. Throws NODE_UNREACHABLE without the database, and SESSION_NOT_FOUND.
   */
  async catchUp({ id }: Session): Promise<Session> {
    this.emit('superseded', id)
    const session = await this.#readAgain(id).catch((cause: unknown) => {
      const message =
        'This session was restarted, and this server cannot find out where it runs now. Try again.'
      throw new AtelierError('NODE_UNREACHABLE', message, { cause })
    })
    if (session === undefined) throw new AtelierError('SESSION_NOT_FOUND')
    return session
  }

  /** Returns the Set-Cookie header for a response of the session, unless the browser knows its epoch. */
  cookieFor(
    { id, epoch }: Session,
    headers: IncomingHttpHeaders,
    isSecure: () => boolean,
  ): string | undefined {
    if (epochIn(headers) === epoch) return undefined
    return stringifySetCookie({
      name: COOKIE,
      value: String(epoch),
      path: `/s/${id}/`,
      httpOnly: true,
      sameSite: 'lax',
      secure: isSecure(),
      maxAge: COOKIE_SECONDS,
    })
  }
}

/** A session that was never restarted has the epoch 1, and needs no cookie. */
function epochIn(headers: IncomingHttpHeaders): number {
  if (headers.cookie?.includes(COOKIE) !== true) return 1
  // The last value has the longest path, so it is ours even if another host of the domain has set one.
  return Number(cookieValues(headers, COOKIE).at(-1)) || 1
}
