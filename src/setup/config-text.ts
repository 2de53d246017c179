import { isDeepStrictEqual } from 'node:util'
import { parse, stringify } from 'smol-toml'
import { type AST, parseTOML } from 'toml-eslint-parser'
import { type Config, ConfigError } from '../config.ts'
import { describeIssues } from '../config/diagnostics/describe-issues.ts'
import { keyAt } from '../config/keys.ts'
import { configSchema } from '../config/schema.ts'
import { isTable, merge, type Table, tryParse } from '../config/settings.ts'
import { errorMessage } from '../errors.ts'

/** Values by table and key. */
export type Settings = Readonly<Record<string, Readonly<Table>>>

/** Returns a configuration without reading its secrets, whose files may not exist yet. Throws a ConfigError. */
export function parseConfig(text: string): Config {
  const raw = { data: { directory: '/var/lib/atelier' } }
  merge(raw, withExampleSecrets(parseTable(text), []))
  const result = configSchema.safeParse(raw)
  if (result.success) return result.data
  const mistakes = describeIssues(result.error.issues, raw)
  throw new ConfigError(mistakes.map(({ path, says }) => `${path.join('.')}: ${says}`))
}

/** Parses TOML. Throws a ConfigError. */
export function parseTable(text: string): Table {
  try {
    return parse(text)
  } catch (error) {
    // The other lines quote the text, which may have a secret.
    const line = error instanceof Error && 'line' in error ? `line ${String(error.line)}: ` : ''
    throw new ConfigError([line + errorMessage(error).split('\n')[0]])
  }
}

function withExampleSecrets(table: Table, path: readonly string[]): Table {
  const entries = Object.entries(table).map(([name, value]) => {
    if (isTable(value)) return [name, withExampleSecrets(value, [...path, name])]
    const key = name.endsWith('_file') ? keyAt([...path, name.slice(0, -5)]) : undefined
    return key?.secret ? [key.key, key.example] : [name, value]
  })
  return Object.fromEntries(entries)
}

/** Returns each value of a table with its path, also those of inner tables and lists. */
export function listValues(
  value: unknown,
  path: readonly string[] = [],
): readonly { readonly path: readonly string[]; readonly value: unknown }[] {
  if (Array.isArray(value)) return value.flatMap((item) => listValues(item, path))
  if (!isTable(value)) return [{ path, value }]
  return Object.entries(value).flatMap(([name, inner]) => listValues(inner, [...path, name]))
}

/**
 * Sets keys in a TOML document, and keeps its comments and all other lines. Returns undefined if the document's form
 * prevents that, for example if it has one of the tables inline.
 */
export function withSettings(text: string, settings: Settings): string | undefined {
  let edited = text
  for (const [table, values] of Object.entries(settings)) {
    for (const [key, value] of Object.entries(values)) {
      edited = withSetting(edited, table, key, value)
      if (tryParse(edited) === undefined) return undefined
    }
  }
  const expected = parseTable(text)
  merge(expected, settings)
  // The parser's tables have no prototype.
  const plain = (table: unknown): unknown => JSON.parse(JSON.stringify(table))
  return isDeepStrictEqual(plain(parseTable(edited)), plain(expected)) ? edited : undefined
}

function withSetting(text: string, table: string, key: string, value: unknown): string {
  const line = stringify({ [key]: value }).trim()
  const entries = parseTOML(text, { tomlVersion: '1.1' }).body[0].body
  const section = entries
    .filter((entry) => entry.type === 'TOMLTable')
    .find(({ resolvedKey }) => isDeepStrictEqual(resolvedKey, [table]))
  if (section === undefined) return `${text.trimEnd()}\n\n[${table}]\n${line}\n`
  const pair = section.body.find((candidate) => keyOf(candidate) === key)
  if (pair !== undefined) return text.slice(0, pair.range[0]) + line + text.slice(pair.range[1])
  const [rest = ''] = /^.*/.exec(text.slice(section.range[1])) ?? []
  const end = section.range[1] + rest.length
  return `${text.slice(0, end)}\n${line}${text.slice(end)}`
}

function keyOf({ key }: AST.TOMLKeyValue): string {
  return key.keys.map((part) => (part.type === 'TOMLBare' ? part.name : part.value)).join('.')
}
