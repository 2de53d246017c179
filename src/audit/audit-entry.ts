import { randomUUID } from 'node:crypto'
import { z } from 'zod'
import type { AuditEvent, Detail } from './audit-event.ts'

/** Maximum length of a name or address. */
const MAX_NAME_LENGTH = 256
/** Maximum length of a text in the details, which fits any path. */
const MAX_TEXT_LENGTH = 4096
/** Maximum number of details, and of texts in a list. */
const MAX_ITEMS = 200

export const detailsSchema = z.record(
  z.string(),
  z.union([z.string(), z.number(), z.boolean(), z.null(), z.array(z.string()).readonly()]),
)

export const waitingSchema = z.object({
  id: z.uuid(),
  at: z.iso.datetime(),
  /** The node that saw it; null if the entry comes from the inbox, which needs no key. */
  node: z.string().nullable(),
  action: z.string(),
  user: z.string().nullable(),
  actor: z.string().nullable(),
  address: z.string().nullable(),
  details: detailsSchema,
})

/** An entry that is not in the chain yet. Its id lets a node store it only once. */
export type WaitingEntry = Readonly<z.infer<typeof waitingSchema>>

/** An entry of the chain. */
export interface AuditEntry extends WaitingEntry {
  /** The place in the chain, from 1 and without gaps. */
  readonly number: number
  /** When a node added it to the chain, by that node's clock. Retention counts from here. */
  readonly storedAt: string
  /** The fingerprint of the cluster key from which the key of `hash` is derived. */
  readonly key: string
  /** The hash of the entry before it; empty for the first one. */
  readonly previous: string
  /** The keyed hash of all other fields. */
  readonly hash: string
}

/** Number and hash of an entry, which vouch for the whole chain up to it. */
export type Anchor = Pick<AuditEntry, 'number' | 'hash'>

/** Creates the entry for an event. Postgres returns it unchanged, whatever its texts contain. */
export function waitingEntry(event: AuditEvent, node: string | null, at: Date): WaitingEntry {
  const name = (text: string | null | undefined) =>
    text == null ? null : keptText(text, MAX_NAME_LENGTH)
  return {
    id: randomUUID(),
    at: at.toISOString(),
    node,
    action: event.action,
    user: name(event.user),
    actor: name(event.actor),
    address: name(event.address),
    details: keptDetails(event.details ?? {}),
  }
}

/** Returns details of a limited size. Values that are no `Detail` become their JSON text. */
export function keptDetails(details: object): Record<string, Detail> {
  return Object.fromEntries(
    Object.entries(details)
      .filter(([, value]) => value !== undefined)
      .slice(0, MAX_ITEMS)
      .map(([name, value]) => [keptText(name, MAX_NAME_LENGTH), keptDetail(value)]),
  )
}

function keptDetail(value: unknown): Detail {
  if (value === null || typeof value === 'boolean') return value
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value)
  if (!Array.isArray(value)) return keptText(asText(value), MAX_TEXT_LENGTH)
  const kept = value.slice(0, MAX_ITEMS).map((item) => keptText(asText(item), MAX_NAME_LENGTH))
  return value.length > MAX_ITEMS ? [...kept, '…'] : kept
}

function asText(value: unknown): string {
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '')
}

// Postgres cannot store NUL and unpaired surrogates, which the cut itself can leave.
function keptText(text: string, most: number): string {
  const cut = text.length > most ? `${text.slice(0, most)}…` : text
  return cut.replaceAll(/[\0\p{Surrogate}]/gu, '\uFFFD')
}
