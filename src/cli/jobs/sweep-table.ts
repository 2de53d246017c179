import { isUtf8 } from 'node:buffer'
import { readFile } from 'node:fs/promises'
import Papa from 'papaparse'
import { errorMessage } from '../../errors.ts'
import { VALUE_NAME, type SweepTable } from '../../jobs/groups/sweep-values.ts'
import { CommandFailure } from '../failure.ts'

/** Reads the file of `--each-row`. Throws a CommandFailure. */
export async function readSweepTable(path: string): Promise<SweepTable> {
  const content = await readFile(path).catch((error: unknown) => {
    throw new CommandFailure('USAGE', `--each-row: ${errorMessage(error)}`)
  })
  if (!isUtf8(content) || content.includes(0))
    throw refusal(path, 'is no text in UTF-8. Save it as "CSV UTF-8".')
  return parseSweepTable(content.toString(), path)
}

/** Parses a table whose first line has the names. Commas, semicolons or tabs separate its columns. */
export function parseSweepTable(text: string, path: string): SweepTable {
  const [header = ''] = /^.*[^\s,;].*$/m.exec(text) ?? []
  // Only the header decides, because values may have decimal commas.
  const delimiter = ['\t', ';'].find((separator) => header.includes(separator)) ?? ','
  const { data, errors } = Papa.parse<string[]>(text.replaceAll(/\r\n?/g, '\n'), {
    delimiter,
    newline: '\n',
  })
  if (errors[0] !== undefined)
    throw refusal(path, `has a stray quote in row ${(errors[0].row ?? 0) + 1}.`)
  const [first, ...lines] = data
    .map((cells, index) => ({ number: index + 1, cells: cells.map((cell) => cell.trim()) }))
    .filter(({ cells }) => cells.some((cell) => cell !== ''))
  if (first === undefined || lines.length === 0)
    throw refusal(path, 'needs a row with names, and one row for each job.')
  const uneven = lines.find(({ cells }) => cells.length !== first.cells.length)
  if (uneven !== undefined) {
    const counts = `${uneven.cells.length} in row ${uneven.number}, but ${first.cells.length} in row ${first.number}`
    throw refusal(
      path,
      `has different numbers of columns: ${counts}. Its first row must have the names, with no title above it. A value that contains "${delimiter}" needs quotes, with no space before them.`,
    )
  }
  // R and pandas write the numbers of the rows into a first column without a name.
  const isKept = (name: string, column: number) =>
    name !== '' || (column > 0 && lines.some(({ cells }) => cells[column] !== ''))
  const columns = [...first.cells.entries()].filter(([column, name]) => isKept(name, column))
  const invalid = columns.find(([, name]) => !VALUE_NAME.test(name))
  if (invalid !== undefined)
    throw refusal(
      path,
      `has “${invalid[1]}” as the name of column ${invalid[0] + 1}. Its first row must have names of letters, digits and _.`,
    )
  return {
    names: columns.map(([, name]) => name),
    rows: lines.map(({ cells }) => columns.map(([column]) => cells[column] ?? '')),
  }
}

/**
 * Refuses the table of a script unless the command line names one of its columns. Otherwise a list without a header would
 * silently lose its first row. Throws a CommandFailure.
 */
export function requireHeader({ names }: SweepTable, path: string, words: readonly string[]): void {
  if (names.some((name) => words.some((word) => word.includes(`{${name}}`)))) return
  const places = names.map((name) => `{${name}}`).join(' ')
  throw refusal(
    path,
    `begins with the names ${names.join(', ')}. If that is its header, say where the values go: add ${places} to the arguments.`,
  )
}

function refusal(path: string, problem: string): CommandFailure {
  return new CommandFailure('USAGE', `--each-row: ${path} ${problem}`)
}
