import {
  MONTH,
  monthOf,
  USAGE_FIGURES,
  USAGE_KEYS,
  type UsageKey,
} from '../../database/history/usage-report.ts'
import { readSort, sortWord, type Sort } from '../list/sort.ts'

export const USAGE_SORTS = ['name', 'users', ...USAGE_FIGURES] as const

/** What the page of usage shows. Null stands for the default. */
export interface UsageFilter {
  readonly by: UsageKey
  readonly from: string | null
  readonly to: string | null
  readonly user: string | null
  readonly group: string | null
  readonly sort: Sort<(typeof USAGE_SORTS)[number]> | null
}

/** Reads a filter from the query of an address, and ignores invalid values. */
export function parseUsageFilter(query: string): UsageFilter {
  const values = new URLSearchParams(query)
  const month = (key: string) => MONTH.exec(values.get(key) ?? '')?.[0] ?? null
  return {
    by: USAGE_KEYS.find((key) => key === values.get('by')) ?? 'user',
    from: month('from'),
    to: month('to'),
    user: values.get('user') || null,
    group: values.get('group') || null,
    sort: readSort(values.get('sort'), USAGE_SORTS) ?? null,
  }
}

/** Writes a filter as the query of an address. Without `sort`, the API takes the same query. */
export function usageQuery({ sort, ...filter }: UsageFilter): string {
  const entries = Object.entries({ ...filter, sort: sort && sortWord(sort) })
  return new URLSearchParams(
    entries.flatMap(([key, value]) => (value === null ? [] : [[key, value]])),
  ).toString()
}

/** Returns the filter that explains a row: the users of a group or a month, or the months of a user. */
export function detailsFilter(filter: UsageFilter, name: string): UsageFilter {
  const plain = { ...filter, sort: null }
  if (filter.by === 'user') return { ...plain, by: 'month', user: name }
  if (filter.by === 'group') return { ...plain, by: 'user', group: name }
  return { ...plain, by: 'user', from: name, to: name }
}

/** Returns the months to choose from, latest first: those of three years, and the `chosen` ones. */
export function offeredMonths(now: Date, chosen: readonly string[]): readonly string[] {
  const recent = Array.from({ length: 36 }, (_, index) => monthOf(now, -index))
  return [...new Set([...recent, ...chosen])].toSorted().toReversed()
}

/** Formats a month such as 2026-11 as "November 2026". */
export function formatMonth(month: string): string {
  return new Date(month).toLocaleDateString([], { month: 'long', year: 'numeric', timeZone: 'UTC' })
}
