import { createHmac } from 'node:crypto'
import type { Anchor, AuditEntry, WaitingEntry } from './audit-entry.ts'

/** The key of the hashes. It is not in the database, so write access there cannot forge a hash. */
export interface ChainKey {
  readonly fingerprint: string
  readonly secret: Uint8Array
}

/** Derives the key of the hashes from a cluster key. */
export function chainKey(clusterKey: {
  readonly fingerprint: string
  derive(purpose: string): Uint8Array
}): ChainKey {
  return { fingerprint: clusterKey.fingerprint, secret: clusterKey.derive('audit log') }
}

/** Returns the entries as they continue a chain that ends with `last`. */
export function chained(
  waiting: readonly WaitingEntry[],
  { last, key, now }: { last: Anchor | undefined; key: ChainKey; now: Date },
): readonly AuditEntry[] {
  let before = last ?? { number: 0, hash: '' }
  return waiting.map((entry) => {
    const placed = {
      number: before.number + 1,
      ...entry,
      storedAt: now.toISOString(),
      key: key.fingerprint,
      previous: before.hash,
    }
    const hashed = { ...placed, hash: hashOf(placed, key) }
    before = hashed
    return hashed
  })
}

/** True if a node with this key wrote or erased the entry as it is, at its place. */
export function isGenuine(entry: AuditEntry, key: ChainKey): boolean {
  const { erased } = entry.details
  return (
    entry.hash === hashOf(entry, key) || (erased !== undefined && erased === sealOf(entry, key))
  )
}

/** Vouches for an entry whose personal fields were replaced. It keeps its hash, to which the next entry and anchors refer. */
export function sealErased(entry: AuditEntry, key: ChainKey): AuditEntry {
  const keyed = { ...entry, key: key.fingerprint }
  return { ...keyed, details: { ...entry.details, erased: sealOf(keyed, key) } }
}

function sealOf(entry: AuditEntry, key: ChainKey): string {
  return hashOf({ ...entry, details: { ...entry.details, erased: [entry.hash] } }, key).slice(0, 32)
}

// Stored hashes depend on this form, so it must never change.
function hashOf(entry: Omit<AuditEntry, 'hash'>, { secret }: ChainKey): string {
  const { number, id, at, storedAt, node, action, user, actor, address, key, previous } = entry
  // Postgres does not keep the order of keys.
  const details = Object.entries(entry.details).toSorted(([a], [b]) => (a < b ? -1 : 1))
  const fields = [number, id, at, storedAt, node, action, user, actor, address, details]
  return createHmac('sha256', secret)
    .update(JSON.stringify([...fields, key, previous]))
    .digest('hex')
}
