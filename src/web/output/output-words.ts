import { formatBytes } from '../../system/formats/format-usage.ts'
import type { OutputSize } from './output-line.ts'
import { currentLine, isSearched, type Search } from './search-state.ts'
import { formatLargeCount } from '../../system/formats/format-count.ts'

/** Formats a number with thousands separators: `1,500,000`. */
function formatNumber(count: number): string {
  return count.toLocaleString('en')
}

/** Formats the size of the output: `1,500,000 lines, 100 MiB`. */
export function sizeWords({ lines, bytes }: Pick<OutputSize, 'lines' | 'bytes'>): string {
  return `${formatLargeCount(lines, 'line')}, ${formatBytes(bytes)}`
}

/** Describes a search: the current match and the number of matching lines so far. */
export function searchWords(search: Search, searching: boolean): string {
  const { lines, current, going, notice } = search
  const searched = isSearched(search)
  if (lines.length === 0) return searched ? 'No line matches' : searching ? 'Searching…' : ''
  const count = formatLargeCount(lines.length, 'line')
  const more = searching ? ' so far, searching…' : ' or more'
  const line = currentLine(search)
  if (going !== null && searching) return `Searching, ${count} so far`
  if (searched && current !== null) {
    return `${formatNumber(current + 1)} of ${count}${notice === null ? '' : `. ${notice}`}`
  }
  return `${line === null ? '' : `Line ${formatNumber(line + 1)}, `}${count}${searched ? '' : more}`
}

/** Parses a typed line number into a line, from 0; null if it is not a number. */
export function parseLineNumber(text: string, lines: number): number | null {
  const digits = text.trim().replaceAll(/[,.'\s]/g, '')
  if (!/^\d+$/.test(digits) || lines === 0) return null
  return Math.min(Math.max(Number(digits), 1), lines) - 1
}

/** Returns the label of the button that scrolls to the end, with the number of new lines. */
export function toEndWords(fresh: number): string {
  return fresh > 0 ? `Jump to the end, ${formatLargeCount(fresh, 'new line')}` : 'Jump to the end'
}
