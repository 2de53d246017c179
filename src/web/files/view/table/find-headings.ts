import { isNumber, type TextRecord, usualWidth } from './records.ts'

/** The number of titles and remarks that may precede the headings. */
const MAX_TITLES = 30

/** Returns the record with the headings, which may follow comments and titles. */
export function findHeadings(all: readonly TextRecord[]): TextRecord | undefined {
  const records = all.filter((each) => filled(each) > 0 && !/^"?sep=."?$/i.test(each.text))
  const firstData = records.findIndex(({ text }) => !/^"?#/.test(text))
  if (firstData === -1) return records[0]
  const data = records.slice(firstData)
  const [first, second] = data
  if (first === undefined) return undefined
  const width = usualWidth(data)

  // VCF and NumPy write the headings as the last comment.
  const comment = records[firstData - 1]
  if (comment?.cells.length === width && width > 1) {
    if (!/^"?#[# ]/.test(comment.text) || first.cells.every(isNumber)) return comment
  }

  const isFull = (record: TextRecord) =>
    record.cells.length >= width - 1 &&
    (filled(record) > width / 2 || (record.cells[0] === '' && filled(record) === width - 1))
  if (isFull(first)) return first
  // R writes a single column with row names as one heading above rows of two values.
  if (width === 2 && first.cells.length === 1 && second?.line === first.line + 1) {
    if (isNumber(second.cells[1] ?? '') || /^"[^",;]*"$/.test(first.text)) return first
  }
  const at = data.slice(0, MAX_TITLES).findIndex(isFull)
  const full = data[at]
  if (full === undefined) return first
  const followsTitles = data.slice(0, at).every((record) => filled(record) === 1)
  const followsGap = full.line > (data[at - 1]?.line ?? 0) + 1
  return followsTitles || followsGap || !full.cells.some(isNumber) ? full : first
}

/** True if the rows begin with a name that has no heading, as R writes them. */
export function hasRowNames(headings: TextRecord, rows: readonly TextRecord[]): boolean {
  const width = headings.cells.length + 1
  const wider = rows.filter(({ cells }) => cells.length === width)
  return (
    rows.length > 0 &&
    wider.length === rows.length &&
    // Otherwise each row merely ends with a separator.
    wider.some(({ cells, text }) => cells.at(-1)?.trim() !== '' || text.endsWith('""'))
  )
}

function filled({ cells }: TextRecord): number {
  return cells.filter((cell) => cell.trim() !== '').length
}
