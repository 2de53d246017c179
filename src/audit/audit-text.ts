import { visibleText } from '../log/visible-text.ts'
import type { AuditEntry } from './audit-entry.ts'
import type { Detail } from './audit-event.ts'

/** Returns the details of an entry that have a value, as names and texts, in the order of the names. */
export function detailTexts({
  details,
}: Pick<AuditEntry, 'details'>): readonly (readonly [string, string])[] {
  return Object.entries(details)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => [visibleText(name), visibleText(textOf(value))] as const)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
}

function textOf(value: Detail): string {
  return Array.isArray(value) ? value.join(', ') || 'none' : String(value)
}
