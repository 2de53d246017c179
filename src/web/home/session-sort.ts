import { isFinal, SESSION_STATES } from '../../placement/session-state.ts'
import { newestFirst } from '../api/session-list.ts'
import type { SessionView } from '../api/session-view.ts'
import { ideTitle } from '../ides/ide-title.ts'
import { readSort, sortedBy, sortWord, type Sort } from '../list/sort.ts'

export const SORT_KEYS = ['name', 'state', 'started', 'used', 'cpu', 'memory'] as const

export type SortKey = (typeof SORT_KEYS)[number]

export type SessionSort = Sort<SortKey>

/** The default order. */
export const NEWEST_FIRST: SessionSort = { by: 'started', descending: true }

/** Parses a word into an order; returns the default order for unknown words. */
export function parseSort(word: string | null): SessionSort {
  return readSort(word, SORT_KEYS) ?? NEWEST_FIRST
}

/** Sorts sessions; unknown values come last in both directions, and equal ones are sorted newest first. */
export function sorted(
  sessions: readonly SessionView[],
  { by, descending }: SessionSort,
): readonly SessionView[] {
  return sortedBy(newestFirst(sessions), (session) => valueOf(session, by), descending)
}

/** Sorts sessions; in the default order, ended sessions come last. */
export function ordered(
  sessions: readonly SessionView[],
  sort: SessionSort,
): readonly SessionView[] {
  const list = sorted(sessions, sort)
  if (sortWord(sort) !== sortWord(NEWEST_FIRST)) return list
  return list.toSorted((a, b) => Number(isFinal(a.state)) - Number(isFinal(b.state)))
}

/** Keeps the order that is on the screen and puts new sessions first, so that rows do not move under the pointer. */
export function heldOrder(
  sessions: readonly SessionView[],
  held: readonly string[],
): readonly SessionView[] {
  const places = new Map(held.map((id, place) => [id, place]))
  return sessions.toSorted((a, b) => (places.get(a.id) ?? -1) - (places.get(b.id) ?? -1))
}

function valueOf(session: SessionView, by: SortKey): string | number | null {
  switch (by) {
    case 'name':
      return session.name ?? ideTitle(session)
    case 'state':
      return SESSION_STATES.indexOf(session.state)
    case 'started':
      return Date.parse(session.startedAt)
    case 'used':
      return Date.parse(session.lastUsedAt)
    case 'cpu':
      return session.cpuPercent
    case 'memory':
      return session.memoryBytes
  }
}
