import type { AuditEntry } from './audit-entry.ts'
import type { AuditFilter, AuditPart, AuditStore } from './audit-store.ts'

interface AuditSearch {
  /** Only entries with a lower number count; by default all. */
  readonly before?: number | undefined
  readonly limit: number
  /** True when the search should return what it has. By default it continues to the oldest entry. */
  readonly isOver?: () => boolean
}

/** Returns the latest entries that match. `next` is the value of `before` with which the search continues. */
export async function searchEntries(
  store: Pick<AuditStore, 'list'>,
  filter: AuditFilter,
  { before, limit, isOver = () => false }: AuditSearch,
): Promise<AuditPart> {
  const entries: AuditEntry[] = []
  let next = before
  do {
    // One extra entry shows whether there are more.
    const part = await store.list(filter, { before: next, limit: limit + 1 - entries.length })
    entries.push(...part.entries)
    if (entries.length > limit)
      return { entries: entries.slice(0, limit), next: entries[limit - 1]?.number }
    next = part.next
  } while (next !== undefined && !isOver())
  return { entries, next }
}
