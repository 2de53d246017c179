import Papa from 'papaparse'
import { formatCount } from '../../system/formats/format-count.ts'
import { LINUX_NAME, linuxName } from '../../system/accounts/linux-name.ts'
import { decodeText } from '../../system/formats/decode-text.ts'

/** The largest list of users, in bytes. */
export const LIST_BYTES = 2 * 1024 * 1024

const MAX_TITLE_ROWS = 20

const USER_TITLE = /^((user|login|account)[\s_-]*(name|id)?s?|uid|net[\s_-]*id|sis login id)$/i
const ADDRESS_TITLE = /^((e-?)?mail([\s_-]*(address(es)?|adresse))?|adresse de courriel)$/i
/** Titles that say too little among several columns. */
const VAGUE_TITLE = /^(name|id)s?$/i
const PERSON_TITLE = /^(first|last|given|family|full|sur)[\s_-]*names?$/i

/** A user that a list may name, with the address from the identity provider. */
interface KnownUser {
  readonly name: string
  readonly email?: string | undefined
}

/** The users that a list names, and its other values in that column. */
export interface ListedUsers {
  readonly names: ReadonlySet<string>
  readonly unknown: readonly string[]
  /** Says which column was read, and accounts for each row. */
  readonly summary: string
}

/** A table does not say which of its columns has the users. */
export class UnclearColumn extends Error {
  /** The cells of its first row. */
  readonly columns: readonly string[]

  constructor(columns: readonly string[]) {
    const choices = columns.slice(0, 20).map((cell, index) => `${index + 1} (${cell.slice(0, 40)})`)
    super(`Choose the column with the users: ${choices.join(', ')}.`)
    this.columns = columns
  }
}

/**
 * Finds the `known` users in a list: one name on each line, or a table with commas, semicolons or tabs. `column` is a title or
 * a number from 1. Without it, only the header chooses the column. Throws an UnclearColumn, or an Error if the file is no list.
 */
export function readNameList(
  file: Uint8Array,
  known: readonly KnownUser[],
  column?: string,
): ListedUsers {
  const rows = rowsOf(withoutTitleRows(textOf(file), known, column))
  const [first = ['']] = rows
  const index = columnOf(first, column)
  const title = first[index] ?? ''
  const isTitle = [USER_TITLE, ADDRESS_TITLE, VAGUE_TITLE].some((each) => each.test(title))
  const hasHeader =
    isTitle || (title.toLowerCase() === column?.toLowerCase() && !/^\d+$/.test(title))
  const cells = rows.slice(hasHeader ? 1 : 0).map((row) => row[index] ?? '')
  const values = cells.filter((cell) => cell !== '')
  const userOf = matcher(known, values, USER_TITLE.test(title))
  const names = new Set(values.flatMap((cell) => userOf(cell) ?? []))
  const unknown = values.filter((cell) => userOf(cell) === undefined)
  // The addresses may be those of supervisors, if another column has the names of other users.
  const others = new Set(known.map(({ name }) => name).filter((name) => !names.has(name)))
  if (
    column === undefined &&
    ADDRESS_TITLE.test(title) &&
    rows
      .slice(1)
      .flat()
      .some((cell) => others.has(cell))
  )
    throw new UnclearColumn(first)
  const counts = Object.entries({
    known: names.size,
    unknown: unknown.length,
    repeated: values.length - unknown.length - names.size,
    empty: cells.length - values.length,
  }).flatMap(([kind, count]) => (count > 0 || kind === 'known' ? `${count} ${kind}` : []))
  const source = `column ${hasHeader ? `"${title}"` : index + 1}`
  return {
    names,
    unknown,
    summary: `Read ${formatCount(cells.length, 'row')} of ${source}: ${counts.join(', ')}.`,
  }
}

function columnOf(first: readonly string[], wanted: string | undefined): number {
  const where = (fits: (cell: string, index: number) => boolean) =>
    first.flatMap((cell, index) => (fits(cell, index) ? index : []))
  const byHeader = [
    where((cell) => USER_TITLE.test(cell)),
    where((cell) => ADDRESS_TITLE.test(cell)),
    where((cell) => first.length === 1 && !PERSON_TITLE.test(cell)),
  ].find((found) => found.length > 0)
  const isWanted = (cell: string, index: number) =>
    (/^\d+$/.test(wanted ?? '') ? String(index + 1) : cell.toLowerCase()) === wanted?.toLowerCase()
  const [index, other] = (wanted === undefined ? byHeader : where(isWanted)) ?? []
  if (index === undefined || other !== undefined) throw new UnclearColumn(first)
  return index
}

/** Returns a function that finds the user of a name or address among these `values`. A stored address decides first. */
function matcher(known: readonly KnownUser[], values: readonly string[], areUserNames: boolean) {
  const owners = new Map<string, readonly string[]>()
  for (const { name, email } of known) {
    if (email) owners.set(email.toLowerCase(), [...(owners.get(email.toLowerCase()) ?? []), name])
  }
  const byName = nameMatcher(known, values, areUserNames)
  return (cell: string): string | undefined => {
    const [owner, other] = owners.get(cell.toLowerCase()) ?? []
    if (other === undefined) return owner ?? byName(cell)
    throw new Error(
      `The users ${owner} and ${other} have the address ${cell}. Write the name instead.`,
    )
  }
}

/** Like `matcher`, by the names alone. Letter case matters between two known names. */
function nameMatcher(
  users: readonly KnownUser[],
  values: readonly string[],
  areUserNames: boolean,
) {
  const known = users.map(({ name }) => name)
  const withAddress = new Set(users.flatMap(({ name, email }) => (email ? name : [])))
  const siteDomains = new Set(users.flatMap(({ email }) => (email ? domainOf(email) : [])))
  const exact = new Set(known)
  const spellings = new Map<string, string | undefined>()
  for (const name of known)
    spellings.set(name.toLowerCase(), spellings.has(name.toLowerCase()) ? undefined : name)
  const derived = (cell: string) =>
    LINUX_NAME.test(cell)
      ? undefined
      : [cell, cell.toLowerCase()].map(linuxName).find((name) => exact.has(name))
  const named = (cell: string) =>
    exact.has(cell) ? cell : (spellings.get(cell.toLowerCase()) ?? derived(cell))
  const domains = new Set(
    values.flatMap((cell) => (named(cell) ? [] : (cell.toLowerCase().split('@')[1] ?? []))),
  )
  const hasNames = values.some((cell) => !cell.includes('@') && named(cell))
  return (cell: string): string | undefined => {
    // "Adam" may be a first name.
    if (!areUserNames && !exact.has(cell) && /^\p{Lu}\p{Ll}+$/u.test(cell)) return undefined
    const user = named(cell) ?? named(cell.replace(/@[^@\s]+$/, ''))
    if (user === named(cell)) return user
    // The part before @ says nothing about a user with another address, or at another site.
    const isForeign = siteDomains.size > 0 && !siteDomains.has(domainOf(cell))
    if (isForeign || (user !== undefined && withAddress.has(user))) return undefined
    if (hasNames)
      throw new Error(
        `The list mixes names and addresses, so ${cell} may not be ${user}. Write the name instead.`,
      )
    if (domains.size === 1) return user
    const some = [...domains].slice(0, 5).join(', ')
    throw new Error(
      `The addresses have several domains (${some}), so ${cell} may not be ${user}. Keep only those of your site.`,
    )
  }
}

function domainOf(address: string): string {
  return address.slice(address.lastIndexOf('@') + 1).toLowerCase()
}

function textOf(file: Uint8Array): string {
  if (file.length > LIST_BYTES) throw new Error('The list is larger than 2 MiB.')
  const { text } = decodeText({ bytes: file, isWhole: true })
  if (text.includes('\0'))
    throw new Error('The list is not text. Save a spreadsheet as CSV, and text as UTF-8.')
  return text.replaceAll(/\r\n?/g, '\n').replace(/^sep=.\n/, '\n')
}

/** Empties the lines above the header, such as the name of a course. It keeps them if one could be a row of the list. */
function withoutTitleRows(text: string, known: readonly KnownUser[], column?: string): string {
  const lines = text.split('\n')
  const rows = lines
    .slice(0, MAX_TITLE_ROWS + 1)
    .map((line) =>
      line.split(/[\t;,]/).map((cell) => cell.replaceAll('"', '').trim().toLowerCase()),
    )
  const named = rows.findIndex((row) =>
    row.some((cell) => cell === column?.toLowerCase() && !/^\d+$/.test(cell)),
  )
  if (named >= 0) return lines.fill('', 0, named).join('\n')
  const isHeader = (row: readonly string[]) =>
    row.some((cell) => USER_TITLE.test(cell) || ADDRESS_TITLE.test(cell))
  const header = rows.findIndex(isHeader)
  // The lines of a title may look like a small table themselves.
  const second = rows.find(
    (row, index) => index > header && isHeader(row) && rows[index - 1]?.join('') === '',
  )
  if (second !== undefined)
    throw new Error(
      `Two rows could be the header. Name the column by its title, or remove the lines above "${second.join().slice(0, 40)}".`,
    )
  const names = new Set(known.map(({ name }) => name.toLowerCase()))
  const isData = (row: readonly string[]) =>
    row.some((cell) => names.has(cell) || cell.includes('@'))
  if (header < 1 || rows.slice(0, header).some(isData)) return text
  return lines.fill('', 0, header).join('\n')
}

/** Returns the rows that are not empty. Throws if a mistake could drop rows or shift their columns. */
function rowsOf(text: string): readonly (readonly string[])[] {
  const head = /^[^#\n].*/m.exec(text)?.[0].replaceAll(/"[^"]*"/g, '') ?? ''
  const delimiter = ['\t', ';'].find((each) => head.includes(each)) ?? ','
  const { data, errors } = Papa.parse<string[]>(text, { delimiter, comments: '#' })
  if (errors[0] !== undefined) {
    throw new Error(
      `Line ${text.slice(0, errors[0].index).split('\n').length} has a stray quote. Remove it.`,
    )
  }
  const rows = data
    .map((row) => row.map((cell) => cell.trim().normalize()))
    .filter((row) => row.some(Boolean))
  const hidesRow = (cell: string) => cell.includes('\n') && cell.includes(delimiter)
  const width = rows[0]?.length ?? 0
  const odd = rows.find(
    (row) => row.length < width || row.slice(width).some(Boolean) || row.some(hidesRow),
  )
  if (odd === undefined) return rows
  throw new Error(
    `The row that begins with "${odd[0]?.slice(0, 40)}" has fewer or more columns than the first, or spans several lines. Correct it.`,
  )
}
