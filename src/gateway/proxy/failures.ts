import type { IncomingMessage, ServerResponse } from 'node:http'
import { asAtelierError, type AtelierError, type ErrorCode } from '../../errors.ts'
import type { Log } from '../../log.ts'
import { refusalHeader, type SealedHops } from '../../nodes/peers/sealed-hops.ts'
import { appUnreachable } from '../../sessions/web-apps/session-ports.ts'
import { tryOr } from '../../system/fallbacks.ts'
import { sendError } from './error-responses.ts'
import type { Target } from './target.ts'

/** A misconfigured load balancer affects every WebSocket, so log it only once per interval. */
const LOG_AGAIN_MS = 60_000

/**
 * Responds to errors, and logs those that administrators should know about. An unreachable IDE is
 * logged only once.
 */
export class Failures {
  readonly #deps
  readonly #homeOf: (request: IncomingMessage) => string | undefined
  #balancerLoggedAt = -Infinity

  constructor(deps: {
    readonly log: Log
    readonly hops: Pick<SealedHops, 'open'>
    /** Returns the address of Atelier for a request to the own address of a web app, if it is known. */
    readonly homeOf?: (request: IncomingMessage) => string | undefined
  }) {
    this.#deps = deps
    this.#homeOf = deps.homeOf ?? (() => undefined)
  }

  /**
   * Sends the error to the browser, if it is still connected, and logs it. `target` is the
   * destination of the request, if it was determined.
   */
  send(request: IncomingMessage, response: ServerResponse, thrown: unknown, target?: Target): void {
    const error = asErrorOf(target, asAtelierError(thrown))
    const { code, cause: err } = error
    if (code === 'CLIENT_GONE') {
      response.destroy()
      return
    }
    if (code === 'INTERNAL') {
      this.#deps.log.error({ err, ...nameOf(target) }, 'a request to a session failed')
    } else if (isUnreachable(code) && target?.reachable === true) {
      target.reachable = false
      const what = target.peer
        ? 'another node does not respond'
        : 'the IDE of a session does not respond'
      this.#deps.log.warn({ err, code, ...nameOf(target) }, what)
    }
    if (code === 'UPGRADE_LOST') this.#logBalancer()
    this.mark(request, response, code)
    sendError(request, response, error, this.#homeOf(request))
  }

  /**
   * Adds a header that tells another node the reason, so that it can retry. Browsers never get this
   * header.
   */
  mark(request: IncomingMessage, response: ServerResponse, code: ErrorCode): void {
    const header = refusalHeader(code)
    if (header === undefined || response.headersSent) return
    if (this.#isFromPeer(request)) response.setHeader(header, '1')
  }

  #logBalancer(): void {
    const now = performance.now()
    if (now - this.#balancerLoggedAt < LOG_AGAIN_MS) return
    this.#balancerLoggedAt = now
    this.#deps.log.warn(
      'WebSocket requests arrive without their Upgrade header, so IDEs cannot work. Configure the load balancer to use HTTP/1.1 and to forward the headers Upgrade and Connection, as in nginx/snippets/atelier-proxy.conf.',
    )
  }

  #isFromPeer(request: IncomingMessage): boolean {
    return tryOr(() => this.#deps.hops.open(request) !== undefined, false)
  }
}

function nameOf(target: Target | undefined): { session?: string | undefined; node?: string } {
  return target?.peer ? { node: target.peer.name } : { session: target?.sessionId }
}

/** Converts errors of a web app. Its availability is the user's concern and is not logged. */
function asErrorOf(target: Target | undefined, error: AtelierError): AtelierError {
  if (target?.port === undefined || !isUnreachable(error.code)) return error
  return appUnreachable(target.port, error.cause)
}

function isUnreachable(code: ErrorCode): boolean {
  return code === 'IDE_UNREACHABLE' || code === 'IDE_TIMEOUT' || code === 'NODE_UNREACHABLE'
}
