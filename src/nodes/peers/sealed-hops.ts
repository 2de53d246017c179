import { createHmac, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { z } from 'zod'
import { AtelierError, type ErrorCode } from '../../errors.ts'
import { tryJson } from '../../system/fallbacks.ts'

/** The header with which a node forwards a browser's request to another node. */
export const HOP_HEADER = 'x-atelier-hop'

/** Headers that tell another node, never a browser, why a forwarded request was not accepted. */
const REFUSALS = { SESSION_MOVED: 'x-atelier-moved', NODE_STOPPING: 'x-atelier-stopping' } as const

/** Increase this when nodes of two versions cannot understand each other's headers. */
const PROTOCOL = 1
/** Maximum length of the header in characters; real values are much shorter. */
const MAX_LENGTH = 2048
/**
 * Maximum difference between two nodes' clocks, in ms: each may differ from the database's clock by
 * 30 s.
 */
const CLOCKS_APART_MS = 60_000
const TOO_OLD =
  'This request took more than a minute from one server to the next, or their clocks differ. Try again. If it happens again, an administrator can find the cause with: atelier doctor'

const hopSchema = z.strictObject({
  /** The id of the requested session; `-` if there is none. */
  session: z.string(),
  /** The names of the two nodes. */
  from: z.string(),
  to: z.string(),
  /** The number of nodes that have forwarded the request. */
  hop: z.int(),
  /** Set if the receiver may forward the request once more, because `from` cannot reach its node. */
  relay: z.literal(true).optional(),
  /** When it was forwarded, in ms since 1970. */
  time: z.int(),
  /** The browser as the first node saw it. */
  client: z.strictObject({ address: z.string(), scheme: z.enum(['http', 'https']) }),
})

/** The information that a node adds to a forwarded request. */
type Hop = Readonly<z.output<typeof hopSchema>>

/** The client as the outermost server sees it. Behind a load balancer, its address is not the socket's. */
export type Client = Readonly<Hop['client']>

/**
 * The parts of the request line that the seal covers: the method, and the path with query as sent.
 */
interface RequestLine {
  readonly method?: string | undefined
  readonly url?: string | undefined
}

/** Seals and verifies forwarded requests between nodes that share a key. */
export class SealedHops {
  readonly #key: Buffer
  readonly #node: string
  readonly #now: () => number
  /** The property in which a request keeps its result. With a WeakMap, V8 would keep each request until a full collection. */
  readonly #opened = Symbol('hop')

  constructor(deps: {
    /** The cluster's key for forwarded requests. */
    key: Buffer
    /** The name of this node. */
    node: string
    /** Returns the current time in ms since 1970. */
    now?: () => number
  }) {
    this.#key = deps.key
    this.#node = deps.node
    this.#now = deps.now ?? Date.now
  }

  /** Returns the header value for a forwarded request. Use it once and immediately. */
  seal(line: RequestLine, hop: Pick<Hop, 'session' | 'to' | 'client' | 'relay'>): string {
    // No spread here: V8 would create new hidden classes for each request.
    const { session, to, client, relay } = hop
    const from = this.#node
    return sealHop(this.#key, line, { session, to, client, relay, from, hop: 1, time: this.#now() })
  }

  /**
   * Returns the information from the forwarding node; undefined for a browser's own request. Throws
   * HOP_REFUSED if the seal is invalid, for another node, or older than a minute. Treating such a
   * request as a browser's would let two nodes forward it in circles.
   */
  open(request: IncomingMessage): Hop | undefined {
    const header = request.headers[HOP_HEADER]
    if (header === undefined) return undefined
    const results = request as unknown as Record<symbol, Hop | AtelierError | undefined>
    const opened = (results[this.#opened] ??= this.#check(request, String(header)))
    if (opened instanceof AtelierError) throw opened
    return opened
  }

  #check(request: IncomingMessage, header: string): Hop | AtelierError {
    const hop = openHop(this.#key, request, header)
    if (hop?.to !== this.#node || hop.hop !== 1) return new AtelierError('HOP_REFUSED')
    const isNew = Math.abs(this.#now() - hop.time) <= CLOCKS_APART_MS
    return isNew ? hop : new AtelierError('HOP_REFUSED', TOO_OLD)
  }
}

/** Returns the header for the response to another node, if that node can retry after this error. */
export function refusalHeader(code: ErrorCode): string | undefined {
  return code === 'SESSION_MOVED' || code === 'NODE_STOPPING' ? REFUSALS[code] : undefined
}

/** Returns why another node did not accept a request; undefined for a normal response. */
export function parseRefusal(
  status: number,
  headers: IncomingHttpHeaders,
): AtelierError | undefined {
  if (status === 421 && headers[REFUSALS.SESSION_MOVED] !== undefined) {
    return new AtelierError('SESSION_MOVED')
  }
  if (status === 503 && headers[REFUSALS.NODE_STOPPING] !== undefined) {
    return new AtelierError('NODE_STOPPING')
  }
  return undefined
}

/** Returns the value of the header: the hop, and an HMAC-SHA256 over it and the request line. */
function sealHop(key: Buffer, line: RequestLine, hop: Hop): string {
  const text = Buffer.from(JSON.stringify(hop)).toString('base64url')
  return `${text}.${sealOf(key, line, text).toString('base64url')}`
}

/**
 * Verifies and decodes the header in constant time; undefined if it was not sealed with this key
 * for this request.
 */
function openHop(key: Buffer, line: RequestLine, header: string): Hop | undefined {
  const [text = '', seal = '', ...more] = header.length > MAX_LENGTH ? [] : header.split('.')
  const given = Buffer.from(seal, 'base64url')
  const expected = sealOf(key, line, text)
  if (more.length > 0 || given.length !== expected.length || !timingSafeEqual(given, expected))
    return
  return hopSchema.safeParse(tryJson(Buffer.from(text, 'base64url').toString())).data
}

function sealOf(key: Buffer, { method, url }: RequestLine, text: string): Buffer {
  const sealed = JSON.stringify([PROTOCOL, method, url, text])
  return createHmac('sha256', key).update(sealed).digest()
}
