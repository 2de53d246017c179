import { isDeepStrictEqual } from 'node:util'
import { type Config, ConfigError } from '../config.ts'
import { withoutCredentials } from './database-url.ts'
import { configKeys, namedTable, valueOf, type ConfigKey } from './keys.ts'
import { configSchema } from './schema.ts'

/** The result of reading the configuration while the program runs. */
interface Reload {
  /** The configuration from now on: the current one with the reloadable keys of the new one. */
  readonly config: Config
  /** The changed keys that apply at once. */
  readonly changed: readonly string[]
  /** The changed keys that need a restart. */
  readonly needRestart: readonly string[]
}

/** Applies the reloadable keys of `next` to `present`. Throws a ConfigError if they contradict the other keys. */
export function planReload(present: Config, next: Config): Reload {
  const differing = configKeys().filter(
    (key) => !isDeepStrictEqual(inOrder(present, key), inOrder(next, key)),
  )
  const [before, after] = [present, next].map(({ database }) => withoutCredentials(database.url))
  const applies = ({ name, reloadable }: ConfigKey) =>
    reloadable || (name === 'database.url' && before === after)
  const changed = differing.filter(applies)
  const config: Record<string, unknown> = structuredClone(present)
  for (const key of changed) {
    const path = key.table.split('.')
    if (key.named)
      put(
        config,
        path,
        path.reduce<unknown>((at, name) => asTable(at)[name], next),
      )
    else put(config, [...path, key.key], valueOf(next, key))
  }
  const { data, error } = configSchema.safeParse(config)
  if (data === undefined) {
    const keys = error.issues.map(({ path }) => path.join('.'))
    throw new ConfigError(
      keys.map((key) => `${key}: this change needs a restart, because a key in use depends on it`),
    )
  }
  return {
    config: data,
    changed: nameChanges(changed, present, next),
    needRestart: nameChanges(
      differing.filter((key) => !applies(key)),
      present,
      next,
    ),
  }
}

/** Returns what the administrator has edited, given the keys that differ. */
function nameChanges(keys: readonly ConfigKey[], present: Config, next: Config): readonly string[] {
  const tables = new Set(keys.filter(({ named }) => named).map(({ table }) => table))
  return [
    ...keys.filter(({ named }) => !named).map(({ name }) => name),
    ...[...tables].flatMap((table) =>
      nameTableChanges(
        keys.filter((key) => key.named && key.table === table),
        present,
        next,
      ),
    ),
  ]
}

/** Returns the edits among the tables of one kind, such as `limits`. `keys` all belong to that kind. */
function nameTableChanges(
  keys: readonly ConfigKey[],
  present: Config,
  next: Config,
): readonly string[] {
  const [first] = keys
  if (first === undefined) return []
  const values = (config: Config, key: ConfigKey) =>
    new Map(Object.entries(valueOf(config, key) ?? {}))
  const before = [...values(present, first).keys()]
  const after = [...values(next, first).keys()]
  const keptBefore = before.filter((name) => after.includes(name))
  const keptAfter = after.filter((name) => before.includes(name))
  const only = (names: readonly string[], what: string) =>
    names
      .filter((name) => !keptBefore.includes(name))
      .map((name) => `${namedTable(first.table, name)} (${what})`)
  const edited = keys.flatMap((key) => {
    const [old, now] = [values(present, key), values(next, key)]
    return keptAfter
      .filter((name) => !isDeepStrictEqual(old.get(name), now.get(name)))
      .map((name) => `${namedTable(key.table, name)}.${key.key}`)
  })
  const reordered = isDeepStrictEqual(keptBefore, keptAfter) ? [] : [`${first.table} (order)`]
  return [...edited, ...only(after, 'added'), ...only(before, 'removed'), ...reordered]
}

/** Returns the configuration with another value of one key; undefined if that makes it invalid. */
export function withValue(
  config: Config,
  path: readonly string[],
  value: unknown,
): Config | undefined {
  const changed: Record<string, unknown> = structuredClone(config)
  put(changed, path, value)
  return configSchema.safeParse(changed).data
}

function put(table: Record<string, unknown>, path: readonly string[], value: unknown): void {
  const [name = '', ...rest] = path
  if (rest.length > 0) put(asTable((table[name] ??= {})), rest, value)
  else table[name] = value
}

function asTable(value: unknown): Record<string, unknown> {
  return value as Record<string, unknown>
}

// Order matters: the first profile is the default, and the last matching group's limits win.
function inOrder(config: Config, key: ConfigKey): unknown {
  const value = valueOf(config, key)
  return key.named && typeof value === 'object' && value !== null ? Object.entries(value) : value
}
