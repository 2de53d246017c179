import { ConfigError } from '../config.ts'
import { describeIssues } from './diagnostics/describe-issues.ts'
import { findLine, type KeyLine, type TomlPath } from './diagnostics/key-lines.ts'
import { readDocument, type Problem } from './read-document.ts'
import { configSchema, type Config } from './schema.ts'
import { readSecretFiles, type Mistake, type SecretFile } from './secret-files.ts'
import { isTable, merge, readSetting, sets, type Setting } from './settings.ts'

export type OnSecretFiles = (files: readonly SecretFile[]) => void

interface ConfigSources {
  readonly file?: string | undefined
  /** `key=value` each. Settings override the file, and later settings override earlier ones. */
  readonly settings?: readonly string[]
  /** The default of `data.directory`. */
  readonly dataDirectory: string
  /** Gets the files with secrets that a valid configuration names. */
  readonly onSecretFiles?: OnSecretFiles | undefined
}

/**
 * Reads the configuration: defaults, then the TOML file, then settings. Throws a ConfigError that lists all mistakes,
 * each with its place, its key, what is wrong and what would be right.
 */
export function loadConfig({
  file,
  settings = [],
  dataDirectory,
  onSecretFiles,
}: ConfigSources): Config {
  const document = readDocument(file)
  const problems: string[] = []
  const applied: Setting[] = []
  for (const text of settings) {
    const setting = readSetting(text)
    if (setting) applied.push(setting)
    else problems.push(`--set ${text}: write it as key=value, for example server.port=8080`)
  }
  const raw = document.table
  for (const { table } of applied) merge(raw, table)
  const secrets = readSecretFiles(raw)
  const data = (raw['data'] ??= {})
  if (isTable(data)) data['directory'] ??= dataDirectory

  const result = configSchema.safeParse(raw)
  const issues = result.success ? [] : describeIssues(result.error.issues, raw)
  const places = { file, lines: document.lines, applied }
  const found = [...secrets.mistakes, ...issues].map((mistake) => placed(mistake, places))
  const inOrder = [...document.problems, ...found].sort((a, b) => a.line - b.line)
  problems.push(...inOrder.map(({ text }) => text))
  if (!result.success || problems.length > 0) throw new ConfigError(problems)
  onSecretFiles?.(secrets.files)
  return result.data
}

interface Places {
  readonly file: string | undefined
  readonly lines: readonly KeyLine[]
  readonly applied: readonly Setting[]
}

function placed({ path, says }: Mistake, places: Places): Problem {
  const { place, line } = placeOf(path, places)
  return { line, text: `${place}${path.join('.')}: ${says}` }
}

// A key that is not at its own path may be set as `<key>_file`, or be missing in a table that exists.
function placeOf(
  path: TomlPath,
  { file, lines, applied }: Places,
): { place: string; line: number } {
  for (const candidate of [
    path,
    [...path.slice(0, -1), `${path.at(-1)}_file`],
    path.slice(0, -1),
  ]) {
    if (candidate.length === 0) break
    const setting = applied.findLast(({ table }) => sets(table, candidate))
    if (setting) return { place: `--set ${keyOf(setting)}: `, line: Infinity }
    const line = findLine(lines, candidate)
    if (line !== undefined) return { place: `${file}, line ${line}: `, line }
  }
  return { place: '', line: 0 }
}

// Without the value, because it may be a secret.
function keyOf({ text }: Setting): string {
  return text.slice(0, text.indexOf('='))
}
