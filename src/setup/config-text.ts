import { parse } from 'smol-toml'
import { type Config, ConfigError } from '../config.ts'
import { describeIssues } from '../config/diagnostics/describe-issues.ts'
import { keyAt } from '../config/keys.ts'
import { configSchema } from '../config/schema.ts'
import { isTable, merge, type Table } from '../config/settings.ts'
import { errorMessage } from '../errors.ts'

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
