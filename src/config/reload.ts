import { isDeepStrictEqual } from 'node:util'
import { type Config, ConfigError } from '../config.ts'
import { withoutCredentials } from './database-url.ts'
import { configKeys, valueOf, type ConfigKey } from './keys.ts'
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
    changed: changed.map(({ name }) => name),
    needRestart: differing.filter((key) => !applies(key)).map(({ name }) => name),
  }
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
