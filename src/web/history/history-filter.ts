import {
  END_STATES,
  WORK_KINDS,
  type EndState,
  type WorkKind,
} from '../../database/history/history-entry.ts'
import { IDE_NAME, type IdeName } from '../../config/ide-names.ts'

export interface HistoryFilter {
  /** Only for administrators; null is all users. */
  readonly user: string | null
  readonly kind: WorkKind | null
  readonly ide: IdeName | null
  readonly state: EndState | null
  /** The first and last day, as `2026-01-31`. */
  readonly from: string | null
  readonly to: string | null
}

export const NO_HISTORY_FILTER: HistoryFilter = {
  user: null,
  kind: null,
  ide: null,
  state: null,
  from: null,
  to: null,
}

/** Parses the query of a page into a filter; ignores unknown parts. */
export function parseHistoryFilter(query: string): HistoryFilter {
  const parameters = new URLSearchParams(query)
  const one = <T extends string>(name: string, words: readonly T[]): T | null =>
    words.find((word) => word === parameters.get(name)) ?? null
  const user = parameters.get('user')?.trim().slice(0, 200) ?? ''
  return {
    user: user === '' ? null : user,
    kind: one('kind', WORK_KINDS),
    ide: IDE_NAME.exec(parameters.get('ide') ?? '')?.[0] ?? null,
    state: one('state', END_STATES),
    from: parseDay(parameters.get('from')),
    to: parseDay(parameters.get('to')),
  }
}

/** Writes a filter as a query without question mark; empty if the filter hides nothing. */
export function historyFilterQuery(filter: HistoryFilter): string {
  const given = Object.entries(filter).filter(([, value]) => value !== null)
  return new URLSearchParams(Object.fromEntries(given) as Record<string, string>).toString()
}

/** Builds the query for the API; days begin and end in the browser's time zone. */
export function apiQuery(
  filter: HistoryFilter,
  everybody: boolean,
  more: Readonly<Record<string, string>> = {},
): string {
  const { user, kind, ide, state, from, to } = filter
  const given = {
    user: everybody ? (user ?? '*') : null,
    // Only sessions have an IDE.
    kind: ide === null ? kind : 'session',
    ide,
    state,
    from: from === null ? null : startOf(from, 0),
    to: to === null ? null : startOf(to, 1),
  }
  const entries = Object.entries(given).filter(([, value]) => value !== null)
  const texts = Object.fromEntries(entries) as Record<string, string>
  return new URLSearchParams({ ...texts, ...more }).toString()
}

/** Returns the text if it is a day, such as `2026-01-31`. */
export function parseDay(text: string | null): string | null {
  if (text === null || !/^\d{4}-\d\d-\d\d$/.test(text)) return null
  return Number.isNaN(Date.parse(text)) ? null : text
}

/** Returns when a day, or a later one, begins in the browser's time zone. */
export function startOf(day: string, daysLater: number): string {
  const [year = 0, month = 1, date = 1] = day.split('-').map(Number)
  return new Date(year, month - 1, date + daysLater).toISOString()
}
