import type { AuditEntry } from '../../audit/audit-entry.ts'
import { allEntries, type AuditFilter, type AuditStore } from '../../audit/audit-store.ts'
import { visibleText } from '../../log/visible-text.ts'
import { csvLine } from './history-csv.ts'

/** The formats of an export, with their media types. */
export const EXPORT_TYPES = { jsonl: 'application/x-ndjson', csv: 'text/csv' } as const

const COLUMNS = ['at', 'action', 'user', 'actor', 'address', 'node'] as const

/** Writes the selected entries line by line, oldest first. Only JSON lines have all fields. */
export async function* auditExport(
  store: Pick<AuditStore, 'list'>,
  format: keyof typeof EXPORT_TYPES,
  filter: AuditFilter,
): AsyncGenerator<string> {
  if (format === 'csv') yield `\ufeff${csvLine(['number', ...COLUMNS, 'details', 'hash'])}`
  for await (const entry of allEntries(store, filter)) {
    yield format === 'csv' ? csvOf(entry) : `${visibleText(JSON.stringify(entry))}\n`
  }
}

function csvOf(entry: AuditEntry): string {
  const texts = [...COLUMNS.map((name) => entry[name]), JSON.stringify(entry.details), entry.hash]
  return csvLine([entry.number, ...texts.map((text) => text && visibleText(text))])
}
