import type { z } from 'zod'
import type { TomlPath } from './key-lines.ts'
import { configKeys, configTables, keyAt } from '../keys.ts'
import { namedTable } from '../named-tables.ts'
import { nearest } from './nearest.ts'
import type { Mistake } from '../secret-files.ts'
import { isTable } from '../settings.ts'

const MAX_VALUE_LENGTH = 60

/** Describes what the schema found wrong and what would be right, without the values of secrets. */
export function describeIssues(issues: readonly z.core.$ZodIssue[], raw: unknown): Mistake[] {
  return issues.flatMap((issue) => {
    const path = issue.path.map((part) => (typeof part === 'symbol' ? String(part) : part))
    if (issue.code === 'invalid_key') return [{ path, says: namedTable(tableAt(path)).badName }]
    // The schema checks several keys together and has its own message.
    if (issue.code === 'custom') return [{ path, says: issue.message }]
    if (issue.code !== 'unrecognized_keys') return [{ path, says: describeValue(path, raw) }]
    return issue.keys.map((key) => ({
      path: [...path, key],
      says: describeUnknown([...path, key], raw),
    }))
  })
}

function describeUnknown(path: TomlPath, raw: unknown): string {
  const named = namedPlace(path)
  const dotted = named === undefined ? undefined : dottedName(path, named, raw)
  if (dotted !== undefined) return dotted
  const table = path.slice(0, Math.max(1, named ?? 1)).join('.')
  const name = path.map((part, place) => (place === named ? '<name>' : part)).join('.')
  const tables = configTables().filter((each) => !each.includes('.'))
  const keys = configKeys().flatMap(({ name: known, secret }) =>
    secret ? [known, `${known}_file`] : [known],
  )
  const what = isTable(valueAt(raw, path)) ? 'table' : 'key'
  const meant = nearest(name, path.length === 1 ? [...tables, ...keys] : keys)
  if (meant !== undefined) {
    const said = named === undefined ? '' : String(path[named])
    return `unknown ${what}; did you mean ${meant.replace('<name>', said)}?`
  }
  const siblings = keys.filter((key) => key.startsWith(`${table}.`))
  const known = siblings.length > 0 ? siblings : tables
  return `unknown ${what}; valid names are: ${known.join(', ')}`
}

/** Explains a name with dots and without quotes, which TOML reads as a table within a table. */
function dottedName(path: TomlPath, named: number, raw: unknown): string | undefined {
  const table = path.slice(0, named).join('.')
  const inner = valueAt(raw, path)
  if (!isTable(inner) || path.length < named + 2 || !namedTable(table).dots) return undefined
  const name = path.slice(named)
  for (let entries = Object.entries(inner); entries.length === 1;) {
    const [key, value] = entries[0] ?? []
    if (key === undefined || !isTable(value)) break
    name.push(key)
    entries = Object.entries(value)
  }
  return `a name with dots needs quotes; write it as: [${table}.${JSON.stringify(name.join('.'))}]`
}

/** Explains a key directly in a table that exists once per name, such as `sessions` in [limits]. */
function withoutName(path: TomlPath): string | undefined {
  const own = configKeys().find(
    ({ named, name }) => named && name.replace('.<name>', '') === path.join('.'),
  )
  if (own === undefined) return undefined
  const { example } = namedTable(own.table)
  const name = /^[\w-]+$/.test(example) ? example : JSON.stringify(example)
  return `belongs in a table with a name; write it below [${own.table}.${name}]`
}

function describeValue(path: TomlPath, raw: unknown): string {
  const unnamed = isTable(valueAt(raw, path)) ? undefined : withoutName(path)
  if (unnamed !== undefined) return unnamed
  const known = keyAt(path)
  const value = valueAt(raw, path)
  const right = known?.right ?? 'a table of keys'
  const ownLength = known === undefined ? 2 : known.name.split('.').length
  const inside = path.length > ownLength
  const whole = inside ? `the whole value must be ${right}` : `it must be ${right}`
  if (known?.secret) return `is not valid; ${whole}`
  if (value === undefined) return `is missing; ${whole}`
  const thousands = known?.type === 'integer' && known.unit ? withoutDot(value) : ''
  return `is ${shown(value)}; ${whole}${thousands}`
}

/** Explains a dot that separates thousands, as in 14.400. */
function withoutDot(value: unknown): string {
  if (typeof value !== 'number' || Number.isInteger(value)) return ''
  const whole = Math.round(value * 1000)
  if (Math.abs(whole - value * 1000) > 1e-6) return ''
  return `. A dot begins a fraction: for ${value.toFixed(3)}, write ${whole}`
}

/** Returns the position of a user-chosen name in this path, if there is one. */
function namedPlace(path: TomlPath): number | undefined {
  const within = configKeys().find(({ named, table }) => {
    const tables = table.split('.')
    return named && tables.every((part, place) => path[place] === part)
  })
  const place = within?.table.split('.').length
  return place !== undefined && place < path.length ? place : undefined
}

function tableAt(path: TomlPath): string {
  const tables = configTables().filter((table) =>
    table.split('.').every((part, place) => path[place] === part),
  )
  return tables.sort((a, b) => b.length - a.length)[0] ?? ''
}

function valueAt(raw: unknown, path: TomlPath): unknown {
  let here = raw
  for (const part of path) {
    if (typeof here !== 'object' || here === null) return undefined
    here = Object.entries(here).find(([key]) => key === String(part))?.[1]
  }
  return here
}

function shown(value: unknown): string {
  const text = typeof value === 'bigint' ? String(value) : JSON.stringify(value)
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text
}
