import { ACTION_FILTERS } from '../../audit/audit-event.ts'
import { parseDay, startOf } from '../history/history-filter.ts'

/** The filter of the audit log. An empty text hides nothing. Days have the form `2026-01-31`. */
export type AuditPageFilter = Readonly<Record<'user' | 'action' | 'search' | 'from' | 'to', string>>

/** Parses the query of the page into a filter; ignores unknown parts. */
export function parseAuditFilter(query: string): AuditPageFilter {
  const parameters = new URLSearchParams(query)
  const text = (name: string) => parameters.get(name)?.slice(0, 200) ?? ''
  return {
    user: text('user'),
    action: ACTION_FILTERS.includes(text('action')) ? text('action') : '',
    search: text('search'),
    from: parseDay(text('from')) ?? '',
    to: parseDay(text('to')) ?? '',
  }
}

/** Writes the fields that are not empty as a query without question mark. */
export function toQuery(fields: Readonly<Record<string, string>>): string {
  return new URLSearchParams(Object.entries(fields).filter(([, text]) => text !== '')).toString()
}

/** Returns the filter as the API takes it; days begin and end in the browser's time zone. */
export function apiFilter({ user, action, search, from, to }: AuditPageFilter): AuditPageFilter {
  const start = (day: string, later: number) => (parseDay(day) === null ? '' : startOf(day, later))
  return {
    user: user.trim(),
    action,
    search: search.trim(),
    from: start(from, 0),
    to: start(to, 1),
  }
}
