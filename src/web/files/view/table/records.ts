import Papa from 'papaparse'

/** The separators, by how rarely values contain them. The earlier one wins a tie. */
export const SEPARATORS = {
  '\t': 'Tab',
  ';': 'Semicolon',
  '|': 'Vertical bar',
  ',': 'Comma',
  ' ': 'Spaces',
} as const

export type Separator = keyof typeof SEPARATORS

export function isSeparator(text: string): text is Separator {
  return Object.hasOwn(SEPARATORS, text)
}

/** The text at the start of a file. */
export interface TextStart {
  readonly text: string
  readonly isWhole: boolean
}

/** A line of a file, or several if a quoted value has line breaks. */
export interface TextRecord {
  /** The number of its first line, from 1. */
  readonly line: number
  readonly text: string
  readonly cells: readonly string[]
  readonly hasBadQuotes: boolean
}

/** Splits a text into at most `most` records. Leaves out a last record that the size limit may have cut. */
export function readRecords(
  start: TextStart,
  separator: Separator,
  most: number,
): readonly TextRecord[] {
  const lines = start.text.replaceAll(/\r\n?/g, '\n')
  const text = separator === ' ' ? withSingleSpaces(lines) : lines
  const read = (escape: string) => split({ ...start, text }, { separator, escape, most })
  const faults = (records: readonly TextRecord[]) => records.filter((each) => each.hasBadQuotes)
  const standard = read('"')
  if (faults(standard).length === 0 || !text.includes('\\"')) return standard
  // R's write.table escapes quotes with a backslash.
  const escaped = read('\\')
  return faults(escaped).length < faults(standard).length ? escaped : standard
}

/** True for a number in the notation of any country. */
export function isNumber(cell: string): boolean {
  return /^[-+]?[.,]?\d[\d.,' \u00a0]*(?:e[-+]?\d+|%)?$/i.test(cell.trim())
}

/** Returns the most frequent number of cells. The larger number wins a tie. */
export function usualWidth(records: readonly TextRecord[]): number {
  const counts = new Map<number, number>()
  for (const { cells } of records) counts.set(cells.length, (counts.get(cells.length) ?? 0) + 1)
  return [...counts].toSorted(([a, m], [b, n]) => n - m || b - a)[0]?.[0] ?? 0
}

function withSingleSpaces(text: string): string {
  return text.replaceAll(/"(?:[^"\\\n]|\\.)*"| +/g, (found: string, at: number) => {
    if (found.startsWith('"')) return found
    return [text[at - 1], text[at + found.length]].some((next) => (next ?? '\n') === '\n')
      ? ''
      : ' '
  })
}

function split(
  { text, isWhole }: TextStart,
  { separator, escape, most }: { separator: Separator; escape: string; most: number },
): readonly TextRecord[] {
  const records: TextRecord[] = []
  let line = 1
  for (let at = 0; at < text.length && records.length < most;) {
    const { data, errors, meta } = parseRecord(text, at, {
      delimiter: separator,
      escapeChar: escape,
    })
    let source = text.slice(at, at + Math.max(meta.cursor, 1))
    let cells = data[0] ?? ['']
    const isOpen = errors.some(({ code }) => code === 'MissingQuotes')
    const isInvalid = errors.some(({ code }) => code === 'InvalidQuotes')
    if (isOpen && !isInvalid && !isWhole) break
    if (isOpen || (isInvalid && source.trimEnd().includes('\n'))) {
      // A stray quote must not swallow the following rows.
      source = /^[^\n]*\n?/.exec(source)?.[0] ?? source
      cells = source.replace('\n', '').split(separator)
    }
    if (!isWhole && !source.endsWith('\n')) break
    records.push({ line, text: source.replace(/\n$/, ''), cells, hasBadQuotes: errors.length > 0 })
    line += source.split('\n').length - 1
    at += source.length
  }
  return records
}

/**
 * Parses the record at an offset. Papa Parse gets few lines at first, because after an invalid quote it searches all of
 * its input for a valid one.
 */
function parseRecord(
  text: string,
  at: number,
  dialect: { delimiter: Separator; escapeChar: string },
): Papa.ParseResult<string[]> {
  for (let end = at; ; end += end - at) {
    end = text.indexOf('\n', end) + 1 || text.length
    const result = Papa.parse<string[]>(text.slice(at, end), {
      ...dialect,
      newline: '\n',
      preview: 1,
      fastMode: false,
    })
    const continues = result.errors.length === 1 && result.errors[0]?.code === 'MissingQuotes'
    if (!continues || end === text.length) return result
  }
}
