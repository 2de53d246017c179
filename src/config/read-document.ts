import { readFileSync } from 'node:fs'
import { parse, TomlError } from 'smol-toml'
import { correctLine } from './diagnostics/correct-line.ts'
import { decodeText } from './decode-text.ts'
import { keyLines, type KeyLine, pathOfRow, type TomlPath } from './diagnostics/key-lines.ts'
import { whyUnread } from './secret-files.ts'
import type { Table } from './settings.ts'

/** How many lines are corrected to find more mistakes, because each correction parses the whole file again. */
const MAX_CORRECTED = 20

/** A mistake in the configuration, with its place. */
export interface Problem {
  /** The line in the file; 0 without a line. */
  readonly line: number
  readonly text: string
}

interface Document {
  readonly table: Table
  readonly lines: readonly KeyLine[]
  readonly problems: readonly Problem[]
}

/** Reads the configuration file. Without a file, the document is empty. */
export function readDocument(file: string | undefined): Document {
  if (file === undefined) return unreadable()
  try {
    const text = decodeText(readFileSync(file))
    if (typeof text === 'string') return parseDocument(file, text)
    return unreadable(problemAt(file, text.line, `the file ${text.says}`))
  } catch (error) {
    return unreadable({ line: 0, text: `${file}: the file ${whyUnread(error)}` })
  }
}

/** Parses a document. It corrects common mistakes, which are problems nevertheless, to find the mistakes after them. */
function parseDocument(file: string, text: string): Document {
  // Some editors still write the line ends of old Macs, which TOML does not know.
  const rows = text.split(text.includes('\n') ? '\n' : '\r')
  const problems: Problem[] = []
  let mistake = mistakeIn(rows)
  while (mistake !== undefined) {
    const { line, message } = mistake
    const correction = problems.length < MAX_CORRECTED ? correctLine(rows, line - 1) : undefined
    const next = correction && mistakeIn(rows.with(line - 1, correction.line))
    if (correction === undefined || (next !== undefined && next.line <= line)) {
      const [reason = ''] = message.split('\n')
      return unreadable(...problems, problemAt(file, line, repeated(rows, line) ?? reason))
    }
    problems.push(problemAt(file, line, correction.says))
    rows[line - 1] = correction.line
    mistake = next
  }
  const toml = rows.join('\n')
  return { table: parse(toml), lines: keyLines(toml), problems }
}

/** Explains a line that defines a key or a table again. Returns undefined if the line has another mistake. */
function repeated(rows: readonly string[], line: number): string | undefined {
  const before = rows
    .slice(0, line - 1)
    .map((row) => `${row}\n`)
    .join('')
  const row = rows[line - 1] ?? ''
  const path = pathOfRow(before, row.trimEnd())
  const first = path && keyLines(before).find((each) => isEqual(each.path, path))
  if (first === undefined) return undefined
  const name = first.path
    .map((part) => (/^[\w-]+$/.test(String(part)) ? part : JSON.stringify(part)))
    .join('.')
  return /^\s*\[/.test(row)
    ? `the table [${name}] already begins in line ${first.line}; move the keys below this line there`
    : `${name} is already set in line ${first.line}; keep only one of them`
}

function isEqual(one: TomlPath, other: TomlPath): boolean {
  return one.length === other.length && one.every((part, place) => part === other[place])
}

function mistakeIn(rows: readonly string[]): TomlError | undefined {
  try {
    parse(rows.join('\n'))
    return undefined
  } catch (error) {
    if (error instanceof TomlError) return error
    throw error
  }
}

function unreadable(...problems: readonly Problem[]): Document {
  return { table: {}, lines: [], problems }
}

function problemAt(file: string, line: number, says: string): Problem {
  return { line, text: `${file}, line ${line}: ${says}` }
}
