import * as z from 'zod'
import { parseAddress } from './transport.ts'
import type { Member, MemberMeta } from './membership.ts'

/**
 * Maximum size of a member's properties in bytes of JSON: an update must fit into a datagram
 * together with others.
 */
export const MAX_META_BYTES = 400

const printable = /^[\x20-\x7e]+$/
const shortText = z.string().min(1).max(200).regex(printable)
const url = shortText.regex(/^https?:\/\/[^\s/?#@]+(?:\/[^\s?#]*)?$/)

/**
 * Properties of newer versions. Members forward them unchanged, so that an older version does not
 * drop them.
 */
const extra = z.union([z.string().max(200), z.number(), z.boolean()])

/** The properties of a member as they are sent, with one letter per key. */
export const wireMetaSchema = z
  .object({
    /** name */
    n: shortText,
    /** boot id */
    b: shortText,
    /** started at */
    t: z.int().nonnegative(),
    /** URL */
    u: url,
    /** version */
    v: shortText,
    /** sessions */
    s: z.int().nonnegative(),
    /** load */
    l: z.number().nonnegative(),
    /** draining */
    d: z.literal(1).optional(),
    /** URL of its metrics */
    m: url.optional(),
    /** names of members to which it cannot connect, one a line */
    x: z.string().min(1).max(200).optional(),
    /** shutdown: 1 if it leaves soon, 2 if it is gone */
    g: z.literal([1, 2]).optional(),
  })
  .catchall(extra)
  .refine((meta) => metaBytes(meta) <= MAX_META_BYTES)

export type WireMeta = z.infer<typeof wireMetaSchema>

/** The properties of a member do not fit into a datagram. Nothing was sent. */
export class MetaTooLargeError extends Error {
  readonly code = 'META_TOO_LARGE'

  constructor(bytes: number) {
    super(
      `The properties that this node publishes need ${bytes} bytes, but the maximum is ${MAX_META_BYTES}. ` +
        'Shorten its name, URL or version.',
    )
    this.name = 'MetaTooLargeError'
  }
}

/**
 * Converts a member's properties to their wire format. Throws a MetaTooLargeError, or a TypeError
 * that names an invalid property.
 */
export function toWire(
  {
    name,
    bootId,
    startedAt,
    url,
    meta,
  }: Pick<Member, 'name' | 'bootId' | 'startedAt' | 'url' | 'meta'>,
  going?: 1 | 2,
): WireMeta {
  const { version, sessions, load, draining, metricsUrl, unreachable = [] } = meta
  const wire = {
    n: name,
    b: bootId,
    t: startedAt,
    u: url,
    v: version,
    s: sessions,
    l: rounded({ load }).load,
    ...(draining && { d: 1 as const }),
    ...(metricsUrl !== undefined && { m: metricsUrl }),
    ...(unreachable.length > 0 && { x: unreachable.join('\n') }),
    ...(going && { g: going }),
  }
  // Measure with the longest possible numbers, so that the size cannot exceed the limit later.
  const bytes = metaBytes({ ...wire, s: 999_999, l: 9999.99, d: 1, g: 2 })
  if (bytes > MAX_META_BYTES) throw new MetaTooLargeError(bytes)
  const checked = wireMetaSchema.safeParse(wire)
  if (!checked.success) {
    const key = String(checked.error.issues[0]?.path[0])
    throw new TypeError(
      `invalid ${NAMES[key] ?? key} of a member: ${String(wire[key as keyof typeof wire])}`,
    )
  }
  return checked.data
}

/** Rounds the load to two decimals; smaller changes are not worth publishing. */
export function rounded<Meta extends Pick<MemberMeta, 'load'>>(meta: Meta): Meta {
  return { ...meta, load: Math.round(meta.load * 100) / 100 }
}

/** Converts the wire format back to a member's properties. */
export function metaFromWire({ v, s, l, d, m, x }: WireMeta): MemberMeta {
  return {
    version: v,
    sessions: s,
    load: l,
    draining: d === 1,
    ...(m !== undefined && { metricsUrl: m }),
    ...(x !== undefined && { unreachable: x.split('\n') }),
  }
}

const NAMES: Readonly<Record<string, string>> = {
  n: 'name',
  b: 'boot id',
  t: 'start time',
  u: 'URL',
  v: 'version',
  s: 'number of sessions',
  l: 'load',
  m: 'URL of its metrics',
  x: 'names of unreachable members',
}

function metaBytes(wire: object): number {
  return Buffer.byteLength(JSON.stringify(wire))
}

const TYPE_BYTES = 1
const LENGTH_BYTES = 2
const COMPOUND = 0
const UPDATE = 14
const MAX_INCARNATION_AHEAD_MS = 24 * 3_600_000

/**
 * The numbers of swim's message types, without the types for compound, compressed and encrypted
 * messages.
 */
const TYPES: ReadonlyMap<number | undefined, Message['type']> = new Map([
  [10, 'ping'],
  [11, 'pingreq'],
  [12, 'sync'],
  [13, 'ack'],
  [UPDATE, 'update'],
])

const address = z
  .string()
  .max(64)
  .refine((text) => parseAddress(text) !== undefined)
const seq = z.object({ seq: z.int().nonnegative() })
const update = z.object({
  host: address,
  state: z.literal([0, 1, 2]),
  incarnation: z.int().positive(),
  meta: wireMetaSchema,
  /** The member whose own probe of a suspect has failed. */
  accuser: address.optional(),
  /** How many ms ago the member was marked as gone. */
  goneFor: z.int().nonnegative().optional(),
})
const pingReq = seq.extend({ destination: address })
const sync = update.extend({ state: z.literal(0) })

/**
 * An update about one member: its address, its state (0 alive, 1 suspect, 2 gone) and its
 * incarnation.
 */
export type Update = z.infer<typeof update>

/** A single swim message. */
export type Message =
  | { readonly type: 'ping'; readonly data: Seq }
  | { readonly type: 'pingreq'; readonly data: Seq & { readonly destination: string } }
  | { readonly type: 'sync'; readonly data: Update }
  | { readonly type: 'ack'; readonly data: Seq }
  | { readonly type: 'update'; readonly data: Update }

interface Seq {
  readonly seq: number
}

/**
 * Parses the messages in an opened datagram, and counts invalid ones. A datagram that is not a list
 * of messages counts as one invalid message. `now` is in ms since 1970. Never throws.
 */
export function parseDatagram(
  payload: Buffer,
  now: number,
): { messages: readonly Message[]; malformed: number } {
  const parts = splitDatagram(payload)
  if (!parts) return { messages: [], malformed: 1 }
  const messages = parts
    .map((part) => parseMessage(part, now))
    .filter((message) => message !== undefined)
  return { messages, malformed: parts.length - messages.length }
}

/** Returns the content of a datagram with one update. */
export function encodeUpdate(data: Update): Buffer {
  return Buffer.concat([Buffer.of(UPDATE), Buffer.from(JSON.stringify(data))])
}

/** Splits a compound message; undefined if its lengths are inconsistent. */
function splitDatagram(payload: Buffer): readonly Buffer[] | undefined {
  if (payload.length < TYPE_BYTES) return undefined
  if (payload[0] !== COMPOUND) return [payload]
  let at = TYPE_BYTES + LENGTH_BYTES
  if (payload.length < at) return undefined
  const count = payload.readUInt16LE(TYPE_BYTES)
  const parts: Buffer[] = []
  while (parts.length < count) {
    if (payload.length < at + LENGTH_BYTES) return undefined
    const length = payload.readUInt16LE(at)
    at += LENGTH_BYTES
    if (length < TYPE_BYTES || payload.length < at + length) return undefined
    parts.push(payload.subarray(at, at + length))
    at += length
  }
  return at === payload.length && count > 0 ? parts : undefined
}

function parseMessage(part: Buffer, now: number): Message | undefined {
  const json = parseJson(part.subarray(TYPE_BYTES))
  const type = TYPES.get(part[0])
  if (type === undefined || json === undefined) return undefined
  if (type === 'sync' || type === 'update') {
    const data = timely((type === 'sync' ? sync : update).safeParse(json).data, now)
    return data && { type, data }
  }
  if (type === 'pingreq') {
    const { data } = pingReq.safeParse(json)
    return data && { type, data }
  }
  const { data } = seq.safeParse(json)
  return data && { type, data }
}

/**
 * Rejects incarnations far in the future. They are based on the clock, and such an update could
 * never be refuted.
 */
function timely(data: Update | undefined, now: number): Update | undefined {
  return data && data.incarnation <= now + MAX_INCARNATION_AHEAD_MS ? data : undefined
}

function parseJson(text: Buffer): unknown {
  try {
    return JSON.parse(text.toString('utf8'))
  } catch {
    return undefined
  }
}
