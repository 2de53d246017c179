import type { Anchor, AuditEntry, WaitingEntry } from './audit-entry.ts'

/** What a node needs to know to continue the chain, all from one moment. */
export interface ChainEnd {
  readonly last: Anchor | undefined
  /** The oldest entries of the inbox, into which triggers and commands write. */
  readonly inbox: readonly WaitingEntry[]
  /** The entries with the requested ids or number that the chain has. */
  readonly found: readonly AuditEntry[]
  /** The last entry that reports the deletion of old entries. */
  readonly pruned: AuditEntry | undefined
}

/** Selects entries. All given conditions must hold. */
export interface AuditFilter {
  /** The user whom an entry concerns, or its actor. */
  readonly user?: string | undefined
  /** The users whom an entry may concern. Its actor does not count. */
  readonly users?: readonly string[] | undefined
  /** An action, or the part of its name before the dot. */
  readonly action?: string | undefined
  /** Text in the address, the node or a value of the details, in any letter case. */
  readonly search?: string | undefined
  readonly from?: Date | undefined
  /** The first time that is left out. */
  readonly to?: Date | undefined
}

/** A part of the chain: the newest entries before a number, or the oldest after one. */
export type AuditPage = { readonly limit: number } & (
  | { readonly before: number | undefined }
  | { readonly after: number }
)

/** The entries that match in a part of the chain. There may be none although more follow. */
export interface AuditPart {
  readonly entries: readonly AuditEntry[]
  /** The value of `before` or `after` for the next part; undefined at the end of the chain. */
  readonly next: number | undefined
}

/** The audit log in the database. Every method throws DATABASE_UNAVAILABLE. */
export interface AuditStore {
  end(wanted: { ids: readonly string[]; number: number | undefined }): Promise<ChainEnd>
  /**
   * Adds entries and removes them from the inbox. Returns false, and changes nothing, if another
   * node has continued the chain first.
   */
  append(entries: readonly AuditEntry[]): Promise<boolean>
  /** Examines a limited number of entries, so that its time does not grow with the log. */
  list(filter: AuditFilter, page: AuditPage): Promise<AuditPart>
  /** Returns the last entry that was stored before this time. */
  lastBefore(time: Date): Promise<AuditEntry | undefined>
  /** Deletes the entries up to this number, which an entry `audit.pruned` must have announced. */
  prune(through: number): Promise<void>
}

const ENTRIES_AT_ONCE = 1000

/** Reads all selected entries after a number, oldest first. */
export async function* allEntries(
  store: Pick<AuditStore, 'list'>,
  filter: AuditFilter,
  after = 0,
): AsyncGenerator<AuditEntry> {
  for (let last: number | undefined = after; last !== undefined;) {
    const part: AuditPart = await store.list(filter, { after: last, limit: ENTRIES_AT_ONCE })
    yield* part.entries
    last = part.next
  }
}

/** Returns the number up to which an entry `audit.pruned` says that retention deleted entries. */
export function prunedThrough({ action, node, details }: AuditEntry): number {
  const { through } = details
  // Without a node, the entry comes from the inbox, into which others can write.
  return action === 'audit.pruned' && node !== null && typeof through === 'number' ? through : 0
}
