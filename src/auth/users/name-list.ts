import Papa from 'papaparse'

/** The largest list of users, in bytes. */
export const LIST_BYTES = 2 * 1024 * 1024

const TITLE = /^(user|login|account|name|uid|id)[\s_-]*(name|id)?s?$/i

/** The users that a list names, and its other values in that column. */
export interface ListedUsers {
  readonly names: ReadonlySet<string>
  readonly unknown: readonly string[]
}

/**
 * Finds the `known` users in a list: one name on each line, or a table with commas, semicolons or tabs. In a table, the
 * column with the most users counts. Letter case matters only between two known names. Throws if the file is no list.
 */
export function readNameList(file: Uint8Array, known: readonly string[]): ListedUsers {
  if (file.length > LIST_BYTES) throw new Error('The list is larger than 2 MiB.')
  const text = decoded(file).replaceAll(/\r\n?/g, '\n')
  if (text.includes('\0')) throw new Error('The list is not text. Save a spreadsheet as CSV.')
  const spellings = new Map<string, string | undefined>()
  for (const name of known) {
    spellings.set(name.toLowerCase(), spellings.has(name.toLowerCase()) ? undefined : name)
  }
  const exact = new Set(known)
  const userOf = (cell: string) => (exact.has(cell) ? cell : spellings.get(cell.toLowerCase()))
  const columns = [',', ';', '\t'].flatMap((delimiter) => columnsOf(text, delimiter))
  const lists = columns.map((cells) => ({
    names: new Set(cells.flatMap((cell) => userOf(cell) ?? [])),
    unknown: cells.filter((cell, row) => !userOf(cell) && !(row === 0 && TITLE.test(cell))),
  }))
  const [best] = lists.toSorted((a, b) => b.names.size - a.names.size)
  return best ?? { names: new Set(), unknown: [] }
}

/** Returns the cells of each column that are not empty. */
function columnsOf(text: string, delimiter: string): readonly (readonly string[])[] {
  const columns: string[][] = []
  for (const row of Papa.parse<string[]>(text, { delimiter, comments: '#' }).data) {
    for (const [index, cell] of row.entries()) {
      if (cell.trim() !== '') (columns[index] ??= []).push(cell.trim().normalize())
    }
  }
  return Object.values(columns)
}

/** Spreadsheets save text as UTF-8, UTF-16 or Windows-1252. */
function decoded(file: Uint8Array): string {
  const [first, second] = file
  if (first === 0xff || (first !== 0 && second === 0)) {
    return new TextDecoder('utf-16le').decode(file)
  }
  if (first === 0xfe || first === 0) return new TextDecoder('utf-16be').decode(file)
  const text = new TextDecoder().decode(file)
  return text.includes('\ufffd') ? new TextDecoder('windows-1252').decode(file) : text
}
