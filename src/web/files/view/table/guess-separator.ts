import {
  isNumber,
  isSeparator,
  readRecords,
  type Separator,
  SEPARATORS,
  type TextStart,
  usualWidth,
} from './records.ts'

const SAMPLE_RECORDS = 300
const BY_EXTENSION: Readonly<Record<string, Separator>> = { tsv: '\t', tab: '\t', psv: '|' }
/** A separator that splits fewer of the records alike is part of the values. */
const FITS = 0.25

/**
 * Returns the separator that the file or its extension names, or else the one that splits the first 300 records best.
 * Papa Parse's own guess reads ten lines, and is misled by titles and decimal commas.
 */
export function guessSeparator(start: TextStart, extension: string): Separator {
  const declared = /^"?sep=(.)"?[\r\n]/i.exec(start.text)?.[1] ?? ''
  if (isSeparator(declared)) return declared
  const named = Object.hasOwn(BY_EXTENSION, extension) ? BY_EXTENSION[extension] : undefined
  if (named !== undefined) return named
  if (isColumnOfDecimals(start)) return ';'
  const [best] = Object.keys(SEPARATORS)
    .filter(isSeparator)
    .filter((separator) => separator !== ' ' && start.text.includes(separator))
    .map((separator) => ({ separator, fit: fitOf(start, separator) }))
    .toSorted((a, b) => b.fit - a.fit)
  // R's write.table separates quoted names with spaces.
  if (/^"[^"\n]*" "/.test(start.text)) return ' '
  if (best !== undefined && best.fit > FITS) return best.separator
  return extension !== 'csv' && fitOf(start, ' ') > FITS ? ' ' : ','
}

/** Rates from 0 to 1 how well a separator gives records of one width, with values that contain no other separator. */
function fitOf(start: TextStart, separator: Separator): number {
  const all = readRecords(start, separator, SAMPLE_RECORDS).filter(({ text }) => text.trim() !== '')
  const data = all.filter(({ text }) => !text.startsWith('#'))
  const records = data.length > 0 ? data : all
  const split = records.filter(({ cells, hasBadQuotes }) => cells.length > 1 && !hasBadQuotes)
  const width = usualWidth(split)
  const alike = split.filter(({ cells }) => cells.length === width)
  if (alike.length === 0) return 0
  const clean = alike.filter(({ cells, text }) =>
    cells.every((cell) => !/[\t;|,]/.test(cell) || isNumber(cell) || text.includes(`"${cell}"`)),
  )
  return (split.length + alike.length + clean.length) / 3 / records.length
}

/** Recognises one column of numbers with decimal commas, which has no separator to count. */
function isColumnOfDecimals(start: TextStart): boolean {
  const [heading, ...rest] = readRecords(start, ';', SAMPLE_RECORDS).map(({ text }) => text)
  return (
    heading?.includes(',') === false &&
    rest.some((text) => text.includes(',')) &&
    rest.every((text) => /^(?:-?[\d.]+(?:,\d+)?|NA|)$/.test(text))
  )
}
