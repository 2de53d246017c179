import { readFileSync } from 'node:fs'
import { parse, TomlError } from 'smol-toml'
import { requireUtf8 } from './require-utf8.ts'
import { keyLines, type KeyLine, pathOfRow, type TomlPath } from './diagnostics/key-lines.ts'
import { keyAt } from './keys.ts'
import { whyUnread } from './secret-files.ts'
import type { Table } from './settings.ts'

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
    const text = requireUtf8(readFileSync(file))
    if (typeof text === 'string') return parseDocument(file, text)
    return unreadable(problemAt(file, text.line, `the file ${text.says}`))
  } catch (error) {
    return unreadable({ line: 0, text: `${file}: the file ${whyUnread(error)}` })
  }
}

function parseDocument(file: string, text: string): Document {
  // Some editors still write the line ends of old Macs, which TOML does not know.
  const toml = text.includes('\n') ? text : text.replaceAll('\r', '\n')
  try {
    return { table: parse(toml), lines: keyLines(toml), problems: [] }
  } catch (error) {
    if (!(error instanceof TomlError)) throw error
    return unreadable(problemAt(file, error.line, explain(error, toml.split('\n'))))
  }
}

/** Returns the parser's reason, with what the key of that line needs. It never quotes the line, which may have a secret. */
function explain({ line, message }: TomlError, rows: readonly string[]): string {
  const before = rows.slice(0, line - 1).join('\n')
  const row = rows[line - 1] ?? ''
  const path = pathOfRow(`${before}\n`, row.trimEnd()) ?? []
  const name = path
    .map((part) => (/^[\w-]+$/.test(String(part)) ? part : JSON.stringify(part)))
    .join('.')
  const first = keyLines(`${before}\n`).find((key) => isEqual(key.path, path))
  if (first !== undefined) {
    return /^\s*\[/.test(row)
      ? `the table [${name}] already begins in line ${first.line}; move the keys below this line there`
      : `${name} is already set in line ${first.line}; keep only one of them`
  }
  const [reason = ''] = message.split('\n')
  const key = keyAt(path)
  return key === undefined ? reason : `${reason}; ${name} must be ${key.right}`
}

function isEqual(one: TomlPath, other: TomlPath): boolean {
  return one.length === other.length && one.every((part, place) => part === other[place])
}

function unreadable(...problems: readonly Problem[]): Document {
  return { table: {}, lines: [], problems }
}

function problemAt(file: string, line: number, says: string): Problem {
  return { line, text: `${file}, line ${line}: ${says}` }
}
