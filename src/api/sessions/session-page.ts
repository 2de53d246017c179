import type { IdeName } from '../../config/ide-names.ts'
import type { SessionState } from '../../placement/session-state.ts'
import { readCursor, writeCursor } from '../request-fields.ts'
import type { SessionJson } from './session-json.ts'

/** Sort orders of the session list. A minus means latest first. */
export const SESSION_SORTS = ['createdAt', '-createdAt', 'lastUsedAt', '-lastUsedAt'] as const

export interface SessionQuery {
  readonly state?: readonly SessionState[] | undefined
  readonly ide?: IdeName | undefined
  /** Text in the name or id, ignoring case. */
  readonly q?: string | undefined
  readonly sort: (typeof SESSION_SORTS)[number]
  readonly limit: number
  /** The `next` value of the previous page. */
  readonly cursor?: string | undefined
}

/** One page of a list. `next` is the cursor of the next page, or null on the last page. */
interface SessionPage {
  readonly items: readonly SessionJson[]
  readonly next: string | null
}

interface Place {
  readonly time: number
  readonly id: string
}

/**
 * Returns the page that `query` asks for. It begins after the cursor's place, so that sessions that
 * come or go between two requests cause no gaps or duplicates. Only when sorted by last use can a
 * session that is used in between be missed. Throws BAD_REQUEST for a cursor of another list.
 */
export function sessionPage(sessions: readonly SessionJson[], query: SessionQuery): SessionPage {
  const { sort, limit, cursor } = query
  const after = cursor === undefined ? undefined : readCursor(cursor, sort)
  const field = sort.endsWith('createdAt') ? 'createdAt' : 'lastUsedAt'
  const direction = sort.startsWith('-') ? -1 : 1
  const placed = sessions
    .filter((session) => isWanted(session, query))
    .map((session) => ({ session, time: Date.parse(session[field]), id: session.id }))
    .filter((place) => after === undefined || direction * compare(place, after) > 0)
    .sort((a, b) => direction * compare(a, b))
  const page = placed.slice(0, limit)
  const last = placed.length > limit ? page.at(-1) : undefined
  return {
    items: page.map(({ session }) => session),
    next: last === undefined ? null : writeCursor({ sort, time: last.time, id: last.id }),
  }
}

function compare(a: Place, b: Place): number {
  if (a.time !== b.time) return a.time - b.time
  return a.id < b.id ? -1 : Number(a.id > b.id)
}

function isWanted({ id, name, ide, state }: SessionJson, wanted: SessionQuery): boolean {
  const text = wanted.q?.toLowerCase() ?? ''
  return (
    (wanted.state === undefined || wanted.state.includes(state)) &&
    (wanted.ide === undefined || wanted.ide === ide) &&
    (id.includes(text) || (name ?? '').toLowerCase().includes(text))
  )
}
