import { isFinal, SESSION_STATES, type SessionState } from '../../placement/session-state.ts'
import { IDE_NAME, type IdeName } from '../../config/ide-names.ts'
import type { SessionView } from '../api/session-view.ts'
import { ideTitle } from '../ides/ide-title.ts'
import { sortWord } from '../list/sort.ts'
import { NEWEST_FIRST, parseSort, type SessionSort } from './session-sort.ts'

/** The values of the state filter: all that have not ended, all that have, or one state. */
export const STATE_FILTERS = ['running', 'ended', ...SESSION_STATES] as const

export interface SessionFilter {
  readonly text: string
  readonly state: (typeof STATE_FILTERS)[number] | null
  readonly ide: IdeName | null
  readonly sort: SessionSort
}

export const NO_FILTER: SessionFilter = { text: '', state: null, ide: null, sort: NEWEST_FIRST }

const MAX_TEXT_LENGTH = 200

/** Parses the query of a page, such as `q=tax&state=running&ide=vscode&sort=-cpu`; ignores unknown parts. */
export function parseFilter(query: string): SessionFilter {
  const parameters = new URLSearchParams(query)
  const state = parameters.get('state')?.toLowerCase()
  return {
    text: (parameters.get('q') ?? '').slice(0, MAX_TEXT_LENGTH),
    state: STATE_FILTERS.find((each) => each.toLowerCase() === state) ?? null,
    ide: IDE_NAME.exec(parameters.get('ide') ?? '')?.[0] ?? null,
    sort: parseSort(parameters.get('sort')),
  }
}

/** Writes a filter as a query without question mark; empty if it hides nothing and keeps the default order. */
export function filterQuery({ text, state, ide, sort }: SessionFilter): string {
  const parameters = new URLSearchParams()
  if (text !== '') parameters.set('q', text)
  if (state !== null) parameters.set('state', state.toLowerCase())
  if (ide !== null) parameters.set('ide', ide)
  const word = sortWord(sort)
  if (word !== sortWord(NEWEST_FIRST)) parameters.set('sort', word)
  return parameters.toString()
}

/** True if the filter may hide sessions. */
export function isHiding({ text, state, ide }: SessionFilter): boolean {
  return text.trim() !== '' || state !== null || ide !== null
}

/** Returns the sessions that match: name, IDE, state, node and reason contain every word of the text. */
export function matching(
  sessions: readonly SessionView[],
  { text, state, ide }: SessionFilter,
): readonly SessionView[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean)
  return sessions.filter(
    (session) =>
      (ide === null || session.ide === ide) &&
      hasState(session.state, state) &&
      words.every((word) => searched(session).includes(word)),
  )
}

function hasState(state: SessionState, wanted: SessionFilter['state']): boolean {
  if (wanted === null) return true
  if (wanted === 'running') return !isFinal(state)
  if (wanted === 'ended') return isFinal(state)
  return state === wanted
}

function searched({ name, ide, app, state, node, reason }: SessionView): string {
  return `${name ?? ''}\n${ideTitle({ ide, app })}\n${state}\n${node}\n${reason ?? ''}`.toLowerCase()
}
