/** The number of matching lines to search for automatically; the search for more starts when the user goes there. */
export const ENOUGH_MATCHES = 5000

const MIN_BLOCK = 2000
const MAX_BLOCK = 500_000

/** The response of `GET /jobs/{id}/search`. */
export interface SearchResponse {
  readonly matches: readonly { readonly line: number; readonly text: string }[]
  /** The line to continue from; null at the end of the output. */
  readonly next: number | null
}

/** A search. The lines from `from` to before `to` were searched, and `lines` are the matching ones, in order. */
export interface Search {
  readonly text: string
  readonly matchCase: boolean
  readonly from: number
  readonly to: number
  /** True if the search has reached the end. */
  readonly ended: boolean
  /** True if the output has grown since then. */
  readonly more: boolean
  readonly lines: readonly number[]
  /** The index in `lines` of the selected match; null before the first one. */
  readonly current: number | null
  /** The match that the user waits for. */
  readonly going: 'next' | 'previous' | null
  /** Says that the search continued from the other end. */
  readonly notice: string | null
}

/** The next part to search: the lines from `from` to before `until`. */
export interface SearchPart {
  readonly from: number
  readonly until: number | null
}

/** Creates a search that begins at the top visible line. */
export function newSearch(text: string, matchCase: boolean, top: number): Search {
  const blank = { ended: false, more: false, lines: [], current: null, notice: null }
  return { text, matchCase, from: top, to: top, ...blank, going: 'next' }
}

/** Returns the next part to search; null if everything was searched or enough was found. */
export function nextPart(search: Search): SearchPart | null {
  const { from, to, ended, more, going, lines } = search
  const enough = lines.length >= ENOUGH_MATCHES
  const before = from === 0 ? null : { from: Math.max(0, from - blockOf(search)), until: from }
  const after = ended && !more ? null : { from: to, until: null }
  if (going === 'previous') return before ?? after
  if (going === 'next') return after ?? before
  return enough ? null : (after ?? before)
}

/** Adds the response for a part to the search; `outputLines` is the number of lines at that time. */
export function withResponse(
  search: Search,
  part: SearchPart,
  response: SearchResponse,
  outputLines: number,
): Search {
  const { until } = part
  const found = response.matches.map(({ line }) => line)
  if (until === null) {
    const last = search.lines.at(-1) ?? -1
    // The last line may be incomplete, so it is searched again when the output grows.
    const to = response.next ?? Math.max(search.to, outputLines - 1)
    const isEnd = response.next === null
    const lines = [...search.lines, ...found.filter((line) => line > last)]
    return arrived({
      ...search,
      lines,
      to,
      ended: search.ended || isEnd,
      more: search.ended && !isEnd,
    })
  }
  const before = found.filter((line) => line < until)
  const current = search.current === null ? null : search.current + before.length
  return arrived({ ...search, lines: [...before, ...search.lines], from: part.from, current })
}

/** Goes to the next or previous match. */
export function gone(search: Search, going: 'next' | 'previous'): Search {
  return arrived({ ...search, going, notice: null })
}

/** Notes that the output has grown. */
export function withMoreOutput(search: Search): Search {
  return search.ended && !search.more ? { ...search, more: true } : search
}

/** Returns the line of the selected match; null if there is none. */
export function currentLine({ lines, current }: Search): number | null {
  return current === null ? null : (lines[current] ?? null)
}

/** True if all of the output was searched, except for new lines. */
export function isSearched({ from, ended }: Search): boolean {
  return from === 0 && ended
}

// Estimates how many lines contain a few hundred matches, for the search backwards.
function blockOf({ from, to, lines }: Search): number {
  const seen = to - from
  if (lines.length === 0) return Math.max(MIN_BLOCK, seen)
  return Math.round(Math.min(Math.max((seen / lines.length) * 300, MIN_BLOCK), MAX_BLOCK))
}

function arrived(search: Search): Search {
  const { going, current, lines } = search
  if (going === null) return search
  const wanted = going === 'next' ? (current ?? -1) + 1 : (current ?? lines.length) - 1
  if (wanted >= 0 && wanted < lines.length) return { ...search, current: wanted, going: null }
  // There may be more matches at either end.
  if (!isSearched(search)) return search
  if (lines.length === 0) return { ...search, current: null, going: null }
  const notice = going === 'next' ? 'Continued from the top.' : 'Continued from the end.'
  return { ...search, current: going === 'next' ? 0 : lines.length - 1, going: null, notice }
}
