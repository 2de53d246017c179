import { type AST, ParseError, parseTOML } from 'toml-eslint-parser'

/** A place in a TOML document: the keys that lead to it, and indexes in lists. */
export type TomlPath = readonly (string | number)[]

/** A key, table or element, and its line, counted from 1. */
export interface KeyLine {
  readonly path: TomlPath
  readonly line: number
}

/** Finds the lines of all keys, since smol-toml returns no positions. An invalid document has none. */
export function keyLines(toml: string): readonly KeyLine[] {
  return entriesOf(toml).flatMap((entry) =>
    entry.type === 'TOMLTable' ? tableLines(entry) : pairLines(entry, []),
  )
}

/** Returns the path that `row` would define after the document `before`; undefined if it defines none. */
export function pathOfRow(before: string, row: string): TomlPath | undefined {
  const [header] = entriesOf(row)
  if (header?.type === 'TOMLTable') return header.resolvedKey
  // The value may continue in the next rows, and a quoted key may contain an equals sign.
  const [pair] = [...row.matchAll(/=/g)].flatMap(({ index }) =>
    keyLines(`${row.slice(0, index)}=0`),
  )
  const table = entriesOf(before).findLast((entry) => entry.type === 'TOMLTable')
  return pair && [...(table?.resolvedKey ?? []), ...pair.path]
}

/** Returns the line of `path`. For a table without a header, returns the line of its first entry. */
export function findLine(lines: readonly KeyLine[], path: TomlPath): number | undefined {
  const inside = lines.filter((each) => path.every((part, index) => each.path[index] === part))
  const exact = inside.find((each) => each.path.length === path.length)
  return (exact ?? inside[0])?.line
}

function entriesOf(toml: string): readonly (AST.TOMLKeyValue | AST.TOMLTable)[] {
  try {
    return parseTOML(toml, { tomlVersion: '1.1' }).body[0].body
  } catch (error) {
    if (error instanceof ParseError) return []
    throw error
  }
}

function tableLines({ resolvedKey: path, loc, body }: AST.TOMLTable): readonly KeyLine[] {
  // The first table of a list also begins the list.
  const paths = path.at(-1) === 0 ? [path.slice(0, -1), path] : [path]
  return [
    ...paths.map((each) => ({ path: each, line: loc.start.line })),
    ...body.flatMap((pair) => pairLines(pair, path)),
  ]
}

function pairLines({ key, value }: AST.TOMLKeyValue, table: TomlPath): readonly KeyLine[] {
  const names = key.keys.map((part) => (part.type === 'TOMLBare' ? part.name : part.value))
  return valueLines(value, [...table, ...names])
}

function valueLines(value: AST.TOMLContentNode, path: TomlPath): readonly KeyLine[] {
  const own = { path, line: value.loc.start.line }
  switch (value.type) {
    case 'TOMLArray':
      return [own, ...value.elements.flatMap((each, at) => valueLines(each, [...path, at]))]
    case 'TOMLInlineTable':
      return [own, ...value.body.flatMap((pair) => pairLines(pair, path))]
    default:
      return [own]
  }
}
