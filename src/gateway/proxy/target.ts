import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import type { Pool } from 'undici'
import { AtelierError, systemCode } from '../../errors.ts'
import type { Peer } from '../../nodes/peers/known-peers.ts'
import type { Client } from '../../nodes/peers/sealed-hops.ts'
import type { Ides } from '../../ides/ides.ts'
import type { Session } from '../../sessions/session.ts'

/** Maximum size of response headers; IDEs do exceed Node's default of 16 KiB. */
export const HEADER_BYTES = 65_536

const TIMEOUTS = new Set([
  'EAGAIN',
  'ETIMEDOUT',
  'UND_ERR_CONNECT_TIMEOUT',
  'UND_ERR_HEADERS_TIMEOUT',
])
const UNREACHABLE =
  /^(?:UND_ERR_|HPE_|E(?:ACCES|CONN|HOST|NET|NOENT|NOTFOUND|NOTSOCK|PIPE|AI_AGAIN))/

/**
 * A destination of the data plane: an IDE, a web app or another node. Created once and used by all
 * requests.
 */
export interface Target {
  /** The session it belongs to; undefined for a node. */
  readonly sessionId: string | undefined
  /** The port of a web app; undefined for other targets. */
  readonly port: number | undefined
  /** The node, for targets that are nodes. */
  readonly peer?: Peer
  /** Identifies the destination. If it changes, a new target is created. */
  readonly place: string
  readonly pool: Pool
  /** Opens a separate connection for a tunnel. The connection may still be opening. */
  connect(): Promise<Socket>
  /** Finds out what `requestHeaders` must know for requests with this Host header. Never throws. */
  prepare?(host: string): Promise<void>
  requestHeaders(
    request: IncomingMessage,
    client: Client,
    sessionId: string,
  ): Record<string, string>
  /** Builds the response headers for the browser. `host` and `scheme` are those of the browser's request. */
  responseHeaders(
    headers: IncomingHttpHeaders,
    host: string | undefined,
    scheme?: string,
  ): IncomingHttpHeaders
  /**
   * Returns why a node did not accept the request, if its response says so. All other responses
   * come from the session.
   */
  refusalOf?(status: number, headers: IncomingHttpHeaders): AtelierError | undefined
  /** Returns what to call when this part of a response was written to the browser, if its memory can be used again. */
  afterWrite?(data: Buffer): ((error: Error | null | undefined) => void) | undefined
  /** False after a failure, so that it is logged once and not for each request. */
  reachable: boolean
}

/** True if connections to this target lead to the node with this name, as the holder or as a relay. */
export function passes({ peer }: Pick<Target, 'peer'>, node: string): boolean {
  return peer !== undefined && (peer.via ?? peer.name) === node
}

/** Another node as a destination of forwarded requests. */
export type PeerTarget = Target & { readonly peer: Peer }

/** The part of a web app's URL that its connections need. */
export interface AppAddress {
  readonly port: number
  /** Path of the app without a trailing slash; empty at the app's own address. */
  readonly prefix: string
  /** True if the app expects the prefix in its requests. */
  readonly keepsPrefix: boolean
  /** True if the browser uses the app at its own address and not below Atelier's. */
  readonly hasOwnAddress: boolean
}

export interface SessionFacts {
  /** The name of this node. A session's socket is reachable only on the session's own node. */
  readonly node: string
  readonly ides: Pick<Ides, 'get'>
  /** Returns the session's secret, with which its IDE was started. */
  secretOf(session: Session): string
  /** Returns the key of the agent of a session on another host. */
  agentKeyOf(session: Session): Buffer
}

/** The web apps that sessions serve on their own ports. */
export interface Apps {
  /**
   * Returns the listening sockets, preferred one first. Throws PORT_NOT_SERVED if the session does
   * not serve this port.
   */
  find(session: Session, port: number): Promise<readonly { readonly listener: string }[]>
  /**
   * Opens a connection to a process of this session, never to another program. Throws like `find`,
   * and APP_UNREACHABLE.
   */
  connect(session: Session, port: number): Promise<Socket>
}

/**
 * Converts an error between Atelier and an IDE to one of `ERRORS`. The original error, which
 * contains addresses, becomes its cause.
 */
export function upstreamError(error: unknown): AtelierError {
  if (error instanceof AtelierError) return error
  const code = systemCode(error) ?? ''
  if (TIMEOUTS.has(code)) return new AtelierError('IDE_TIMEOUT', undefined, { cause: error })
  // Undici's error for invalid HTTP always has a name, but not always a code.
  const isNoHttp = error instanceof Error && error.name === 'HTTPParserError'
  if (isNoHttp || UNREACHABLE.test(code))
    return new AtelierError('IDE_UNREACHABLE', undefined, { cause: error })
  return new AtelierError('INTERNAL', undefined, { cause: error })
}
