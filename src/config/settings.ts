import { parse } from 'smol-toml'
import { tryOr } from '../system/fallbacks.ts'
import type { TomlPath } from './diagnostics/key-lines.ts'

export type Table = Record<string, unknown>

/** A parsed `--set key=value`. */
export interface Setting {
  /** The text as the user wrote it. */
  readonly text: string
  readonly table: Table
}

export function isTable(value: unknown): value is Table {
  return (
    typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date)
  )
}

/** Parses `key=value`. The key is TOML; the value is TOML if possible, else text. Returns undefined for any other form. */
export function readSetting(text: string): Setting | undefined {
  const equals = text.indexOf('=')
  const key = text.slice(0, equals)
  const value = text.slice(equals + 1)
  if (equals < 1 || /[\r\n#]/.test(key)) return undefined
  // A line break would start another key.
  const asToml = /[\r\n]/.test(value) ? undefined : tryParse(`${key} = ${value}`)
  const table = asToml ?? tryParse(`${key} = ${tomlText(value)}`)
  return table && { text, table }
}

/** Merges `over` into `table` recursively, without changing `over`. */
export function merge(table: Table, over: Table): void {
  for (const [key, value] of Object.entries(over)) {
    const present = Object.hasOwn(table, key) ? table[key] : undefined
    const inner: Table = isTable(present) ? present : {}
    if (isTable(value)) merge(inner, value)
    // An assignment would treat `__proto__` differently from other keys.
    Object.defineProperty(table, key, { value: isTable(value) ? inner : value, ...PLAIN })
  }
}

/** Returns whether this table sets `path`, something inside it, or a table around it as a whole. */
export function sets(table: Table, path: TomlPath): boolean {
  let here: unknown = table
  for (const part of path) {
    if (!isTable(here)) return true
    if (!Object.hasOwn(here, part)) return false
    here = here[part]
  }
  return true
}

const PLAIN = { configurable: true, enumerable: true, writable: true }

// TOML's basic strings use the escapes of JSON.
function tomlText(text: string): string {
  return JSON.stringify(text).replaceAll('\u007f', String.raw`\u007f`)
}

/** Parses a TOML document. Returns undefined if it is invalid. */
export function tryParse(toml: string): Table | undefined {
  return tryOr(() => parse(toml), undefined)
}
