import { isDeepStrictEqual } from 'node:util'
import { stringify } from 'smol-toml'
import { type AST, parseTOML } from 'toml-eslint-parser'
import { isTable, merge, type Table, tryParse } from '../config/settings.ts'

type Path = readonly string[]

/**
 * Changes those keys of a TOML document that differ between `before` and `settings`, and keeps its comments and all other
 * lines. Returns undefined if the document's form prevents that, for example if it has one of the tables inline.
 */
export function withSettings(
  text: string,
  settings: Table,
  before: Table = {},
): string | undefined {
  const paths = [...listPaths(before), ...listPaths(settings)]
  let edited = text
  for (const path of paths.filter((path) => !isSameAt(path, before, settings))) {
    if (isSameAt(path, tryParse(edited), settings)) continue
    const value = valueAt(settings, path)
    edited = value === undefined ? without(edited, path, settings) : withValue(edited, path, value)
    const result = tryParse(edited)
    if (result === undefined) return undefined
    // An empty table stands for no key, so the document may have more in it.
    if (!isTable(valueAt(result, path)) && !isSameAt(path, result, settings)) return undefined
  }
  return edited
}

/** Returns the values that `table` has for the keys of `keys`, except for those that `except` has. */
export function pickValues(table: Table, keys: Table, except: Table = {}): Table {
  const picked: Table = {}
  for (const path of listPaths(keys).filter((path) => valueAt(except, path) === undefined)) {
    const value = valueAt(table, path)
    if (value !== undefined)
      merge(picked, path.reduceRight((inner, name) => ({ [name]: inner }), value) as Table)
  }
  return picked
}

/** Returns the path of each value, list and empty table. */
function listPaths(table: Table): readonly Path[] {
  return Object.entries(table).flatMap(([name, value]) => {
    const inner = isTable(value) ? listPaths(value) : []
    return inner.length === 0 ? [[name]] : inner.map((path) => [name, ...path])
  })
}

function valueAt(table: Table | undefined, path: Path): unknown {
  return path.reduce<unknown>((here, name) => (isTable(here) ? here[name] : undefined), table)
}

/** Compares as JSON, because the parser's tables have no prototype. */
function isSameAt(path: Path, one: Table | undefined, other: Table): boolean {
  return JSON.stringify(valueAt(one, path)) === JSON.stringify(valueAt(other, path))
}

function withValue(text: string, path: Path, value: unknown): string {
  const table = isTable(value) ? path : path.slice(0, -1)
  const line = isTable(value) ? '' : stringify({ [`${path.at(-1)}`]: value }).trim()
  const pair = findPair(text, path)
  if (pair !== undefined)
    return (
      text.slice(0, pair.value.range[0]) + line.replace(/^.*? = /, '') + text.slice(pair.range[1])
    )
  const section = findSection(text, table)
  if (section === undefined) {
    const header = table.map((name) => (/^[\w-]+$/.test(name) ? name : JSON.stringify(name)))
    return `${text.trimEnd()}\n\n[${header.join('.')}]\n${line}\n`
  }
  const [rest = ''] = /^.*/.exec(text.slice(section.range[1])) ?? []
  const end = section.range[1] + rest.length
  return `${text.slice(0, end)}\n${line}${text.slice(end)}`
}

/** Removes a key. A table that is left empty goes too, because its mere name may mean something, as that of a profile does. */
function without(text: string, path: Path, settings: Table): string {
  const pair = findPair(text, path)
  const edited = pair === undefined ? text : withoutNode(text, pair)
  const table = pair === undefined ? path : path.slice(0, -1)
  const section = findSection(edited, table)
  const isLeftOver = section?.body.length === 0 && valueAt(settings, table) === undefined
  return isLeftOver ? withoutNode(edited, section) : edited
}

function withoutNode(text: string, { range }: AST.TOMLNode): string {
  return text.slice(0, range[0]) + text.slice(range[1]).replace(/^[ \t]*\r?\n/, '')
}

function entriesOf(text: string) {
  return parseTOML(text, { tomlVersion: '1.1' }).body[0].body
}

function findSection(text: string, path: Path): AST.TOMLTable | undefined {
  return entriesOf(text)
    .filter((entry) => entry.type === 'TOMLTable')
    .find(({ resolvedKey }) => isDeepStrictEqual(resolvedKey, path))
}

function findPair(text: string, path: Path): AST.TOMLKeyValue | undefined {
  for (const entry of entriesOf(text)) {
    const [table, pairs] =
      entry.type === 'TOMLTable' ? [entry.resolvedKey, entry.body] : [[], [entry]]
    const pair = pairs.find(({ key }) => isDeepStrictEqual([...table, ...namesOf(key)], path))
    if (pair !== undefined) return pair
  }
  return undefined
}

function namesOf({ keys }: AST.TOMLKey): Path {
  return keys.map((part) => (part.type === 'TOMLBare' ? part.name : part.value))
}
