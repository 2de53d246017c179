import type { TomlPath } from './key-lines.ts'
import { configKeys, configTables, keyAt, type ConfigKey } from '../keys.ts'
import { isTable, tryParse } from '../settings.ts'

/** A line that TOML refuses, corrected. */
interface Correction {
  /** The corrected line, or an empty one if only the user knows the right value. */
  readonly line: string
  /** What is wrong and what would be right, without the values of secrets. */
  readonly says: string
}

const HEADER = /^\s*\[\s*([^[\]][^\]]*?)\s*\]\s*(?:#.*)?$/
const ENTRY = /^\s*([^\s=:#]+)(\s*[=:]\s*|\s+)(.*?)\s*$/
const COMMENT = /^\s*(?:;|\/\/)/
const FENCE = /^\s*(?:```|~~~)/
const CONFLICT = /^(?:<{7}|={7}|>{7})(?: |$)/
/** The name of a table with one bracket, or with a colon as in YAML. */
const BROKEN_HEADER = /^\s*\[?\s*([\w.-]+)\s*[\]:]?\s*(?:#.*)?$/
const HEADER_AND_ENTRY = /^\s*(\[[^[\]]+\])\s*([^\s#].*?)\s*$/
const ELEMENTS = /"[^"]*"|'[^']*'|[^\s,"']+/g
const DOUBLE_QUOTES = /[“”„‟«»″＂]/g
const SINGLE_QUOTES = /[‘’‚‛′]/g
const OTHER_SPACES = /[\u00a0\u2000-\u200b\u202f\u3000]/g

const UNITS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  seconds: { s: 1, sec: 1, m: 60, min: 60, h: 3600, d: 86_400 },
  days: { d: 1, w: 7 },
  MiB: { m: 1, mb: 1, mib: 1, g: 1024, gb: 1024, gib: 1024, t: 1_048_576, tb: 1_048_576 },
}

/**
 * Corrects common mistakes in a line of a document: names and text without quotes, other quotes, a colon for an equals
 * sign, durations and so on. Returns undefined for other mistakes.
 */
export function correctLine(lines: readonly string[], index: number): Correction | undefined {
  const line = lines[index] ?? ''
  if (COMMENT.test(line)) {
    return { line: '', says: 'this line needs a "#" if it is a comment' }
  }
  if (FENCE.test(line)) {
    return { line: '', says: 'this line marks code in Markdown; remove it' }
  }
  if (CONFLICT.test(line)) {
    return {
      line: '',
      says: 'this line marks a conflict between two versions of the file; choose one version',
    }
  }
  return correctHeader(line) ?? correctEntry(line, tableAbove(lines.slice(0, index)))
}

function correctHeader(line: string): Correction | undefined {
  const [, header, entry] = HEADER_AND_ENTRY.exec(line) ?? []
  if (header !== undefined && entry !== undefined && tryParse(header) !== undefined) {
    return { line: header, says: `${header} needs a line of its own, above its keys` }
  }
  const table = BROKEN_HEADER.exec(line)?.[1] ?? ''
  const isNamed = /[[\]]/.test(line) && namedTableOf(table) !== undefined
  if (!HEADER.test(line) && (isNamed || configTables().includes(table))) {
    return corrected(`[${table}]`, ['brackets around the name of the table'])
  }
  return correctNamedHeader(line)
}

/** Quotes the name of the user's choice in a header. */
function correctNamedHeader(line: string): Correction | undefined {
  const inside = HEADER.exec(line)?.[1]
  const table = inside && namedTableOf(inside)
  if (!table) return undefined
  const name = inside.slice(table.length + 1).replaceAll(/^["'“”„‘’]|["'“”‘’]$/g, '')
  return corrected(`[${table}.${JSON.stringify(name)}]`, ['quotes around the name'])
}

function correctEntry(line: string, table: TomlPath): Correction | undefined {
  const plain = line.replaceAll(OTHER_SPACES, ' ')
  const [, written = '', between = '', whole = ''] = ENTRY.exec(plain) ?? []
  const name = correctName(written, table)
  if (name === undefined) return undefined
  const rest = whole.replace(/^=+\s*/, '')
  const toml = /^["'[{]/.test(rest) ? rest : rest.replace(/\s*(?<!\S)#.*$/, '')
  const path = [...table, ...pathIn(`${name} = 0`)]
  const key = keyAt(path)
  if (toml === '') {
    if (key === undefined || between.trim() === '') return undefined
    return { line: '', says: `${path.join('.')}: has no value; it must be ${key.right}` }
  }
  const known = key ?? secretOfFile(path)
  const value = correctValue(toml, known)
  if (value === undefined) {
    if (key === undefined) return undefined
    const shown = key.secret ? 'not valid' : toml
    return { line: '', says: `${path.join('.')}: is ${shown}; it must be ${key.right}` }
  }
  const needs = [
    ...(plain === line ? [] : ['ordinary spaces']),
    ...(name === written ? [] : ['quotes around the name']),
    ...(between.includes('=') ? [] : ['"=" after the key']),
    ...(rest === whole ? [] : ['a single "="']),
    ...(value.needs === undefined ? [] : [value.needs]),
  ]
  // The value of an unknown key may be a secret too, because its name may be misspelled.
  const isHidden = known === undefined || key?.secret === true
  const hidden = value.toml.startsWith('"') ? '"…"' : '…'
  const shown = `${name} = ${isHidden ? hidden : value.toml}`
  return corrected(`${name} = ${value.toml}`, needs, shown)
}

/** Quotes the part of a dotted key that is a name of the user's choice, if TOML requires it. */
function correctName(written: string, table: TomlPath): string | undefined {
  if (written === '' || tryParse(`${written} = 0`) !== undefined) return written || undefined
  const before = table.map((part) => `${part}.`).join('')
  const whole = `${before}${written}`
  const start = (namedTableOf(whole) ?? whole).length + 1
  if (start < before.length || start > whole.length) return undefined
  const end = whole.includes('.', start) ? whole.lastIndexOf('.') : whole.length
  const own = JSON.stringify(whole.slice(start, end))
  return `${whole.slice(before.length, start)}${own}${whole.slice(end)}`
}

/** Returns the table with names of the user's choice that this dotted key is in. */
function namedTableOf(key: string): string | undefined {
  const tables = configKeys().flatMap(({ table, named }) => (named ? [table] : []))
  return tables.find((each) => key.startsWith(`${each}.`))
}

/** Returns the secret key whose value is in a file that the key at this path names. */
function secretOfFile(path: TomlPath): ConfigKey | undefined {
  const last = String(path.at(-1))
  const key = last.endsWith('_file')
    ? keyAt([...path.slice(0, -1), last.slice(0, -'_file'.length)])
    : undefined
  return key?.secret ? key : undefined
}

/** Returns a value as TOML, with what it lacks. Returns undefined if it is no value for this key. */
function correctValue(
  value: string,
  key: ConfigKey | undefined,
): { readonly toml: string; readonly needs?: string } | undefined {
  const parses = (toml: string) => tryParse(`x = ${toml}`) !== undefined
  if (parses(value)) return { toml: value }
  const doubles = value.replaceAll(DOUBLE_QUOTES, '"')
  const straight = [doubles, doubles.replaceAll(SINGLE_QUOTES, "'")].find(parses)
  if (straight !== undefined) return { toml: straight, needs: 'straight quotes' }
  const [, shorter = '', mark] = /^(.*?)\s*([;,])(?:\s*#.*)?$/.exec(value) ?? []
  if (parses(shorter)) return { toml: shorter, needs: `no "${mark}" at the end` }
  if (key?.type === 'boolean' || /^(true|false)$/i.test(value)) {
    const isTrue = /^(true|yes|on)$/i.test(value)
    if (!isTrue && !/^(false|no|off)$/i.test(value)) return undefined
    return { toml: String(isTrue), needs: 'true or false in lower case' }
  }
  if (key?.type === 'integer' || key?.type === 'number') return correctNumber(value, key)
  if (key?.type === 'array') return correctList(value)
  if (/^["'[{]/.test(value)) return undefined
  return { toml: JSON.stringify(value), needs: 'quotes around text' }
}

/** Corrects a list in one line. All lists in the configuration contain text. */
function correctList(value: string): { readonly toml: string; readonly needs: string } | undefined {
  const inside = /^\[([^[\]{}]*)\]$/.exec(value)?.[1] ?? value
  if (/[[\]{}]/.test(inside)) return undefined
  const elements = (inside.match(ELEMENTS) ?? []).map((each) => each.replaceAll(/^["']|["']$/g, ''))
  const toml = `[${elements.map((each) => JSON.stringify(each)).join(', ')}]`
  return { toml, needs: 'a list in brackets, with quotes around each element' }
}

function correctNumber(
  value: string,
  { type, unit }: ConfigKey,
): { readonly toml: string; readonly needs: string } | undefined {
  const [, amount, suffix = ''] = /^(\d+(?:\.\d+)?)\s*([a-z]+)$/i.exec(value) ?? []
  const factor = unit && UNITS[unit]?.[suffix.toLowerCase()]
  if (factor) {
    return { toml: String(Number(amount) * factor), needs: `a number of ${unit}` }
  }
  if (/^\d{1,3}([ '.,]\d{3})+$/.test(value) && type === 'integer') {
    return { toml: value.replaceAll(/\D/g, ''), needs: 'a number without separators' }
  }
  if (/^\d+,\d+$/.test(value) && type === 'number') {
    return { toml: value.replace(',', '.'), needs: 'a decimal point' }
  }
  if (/^0+\d+$/.test(value)) {
    return { toml: String(Number(value)), needs: 'a number without leading zeros' }
  }
  return undefined
}

function corrected(line: string, needs: readonly string[], shown = line): Correction | undefined {
  if (needs.length === 0 || tryParse(line) === undefined) return undefined
  return { line, says: `this line needs ${needs.join(' and ')}; write it as: ${shown}` }
}

/** Returns the path of the last table header in these lines. */
function tableAbove(lines: readonly string[]): TomlPath {
  return pathIn(lines.findLast((line) => HEADER.test(line))?.trimEnd() ?? '')
}

/** Returns the path of the only key or table in a line. */
function pathIn(line: string): TomlPath {
  const path: string[] = []
  for (let here: unknown = tryParse(line); isTable(here);) {
    const [entry] = Object.entries(here)
    if (entry === undefined) break
    path.push(entry[0])
    here = entry[1]
  }
  return path
}
