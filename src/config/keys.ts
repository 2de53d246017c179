import { z } from 'zod'
import type { Config } from '../config.ts'
import type { TomlPath } from './diagnostics/key-lines.ts'
import { rightValue } from './diagnostics/right-value.ts'
import { KEY_FACTS, type KeyFacts } from './key-facts.ts'
import { configSchema } from './schema.ts'

export interface ConfigKey extends KeyFacts {
  /** Table and key, such as `server.port`. */
  readonly name: string
  /** The table, such as `server`, or `launcher.clusters` for a nested table of tables. */
  readonly table: string
  readonly key: string
  /** True in a table that exists once per name, such as `profiles.large`; `name` then contains `<name>`. */
  readonly named: boolean
  /** The JSON type of its value, such as `integer`. */
  readonly type: string | undefined
  /** Its default, if it is the same on every machine. */
  readonly standard: unknown
  /** What its value must be, for a sentence such as "it must be …". */
  readonly right: string
}

/** Returns every key of the configuration file, in the order of the schema. */
export function configKeys(): readonly ConfigKey[] {
  return Object.entries(configSchema.shape).flatMap(([table, schema]) => keysOf(table, schema))
}

function keysOf(table: string, schema: z.core.$ZodType): readonly ConfigKey[] {
  const entries = Object.entries(tableShape(schema))
  const isInner = ([, value]: [string, z.core.$ZodType]) => isNamed(value)
  return [
    ...entries
      .filter((entry) => !isInner(entry))
      .map(([key, value]) => configKey({ table, key, named: isNamed(schema) }, value)),
    ...entries.filter(isInner).flatMap(([key, value]) => keysOf(`${table}.${key}`, value)),
  ]
}

/** Returns the key at this path, or undefined for a table or an unknown key. */
export function keyAt(path: TomlPath): ConfigKey | undefined {
  return configKeys().find(({ table, key, named }) => {
    const tables = table.split('.')
    return (
      tables.every((part, place) => path[place] === part) &&
      path[tables.length + (named ? 1 : 0)] === key
    )
  })
}

export function configTables(): readonly string[] {
  const withKeys = configKeys().map(({ table }) => table)
  return [...new Set([...withKeys, ...Object.keys(configSchema.shape)])]
}

/** Returns the value of a key, or its values by name in a named table. Undefined if it has neither value nor default. */
export function valueOf(config: Config, { table, key, named }: ConfigKey): unknown {
  const values = table.split('.').reduce<object>((values, part) => tableIn(values, part), config)
  if (!named) return within(values, key)
  const byName = Object.entries(values).map(([name, value]) => [name, within(value, key)])
  return byName.length === 0 ? undefined : Object.fromEntries(byName)
}

/** Returns the header of a named table without its brackets, such as `limits."@staff"`. */
export function namedTable(table: string, name: string): string {
  return `${table}.${/^[\w-]+$/.test(name) ? name : JSON.stringify(name)}`
}

function tableIn(values: object, name: string): object {
  const table = within(values, name)
  return typeof table === 'object' && table !== null ? table : {}
}

function within(values: object, key: string): unknown {
  return Object.entries(values).find(([name]) => name === key)?.[1]
}

function configKey(
  { table, key, named }: Pick<ConfigKey, 'table' | 'key' | 'named'>,
  schema: z.core.$ZodType,
): ConfigKey {
  const name = named ? `${table}.<name>.${key}` : `${table}.${key}`
  const facts = KEY_FACTS.get(schema)
  if (facts === undefined) throw new Error(`the key ${name} has no description`)
  const standard = schema instanceof z.ZodDefault ? schema.def.defaultValue : undefined
  const json = z.toJSONSchema(schema)
  return {
    ...facts,
    name,
    table,
    key,
    named,
    type: typeof json.type === 'string' ? json.type : undefined,
    standard: facts.otherwise === undefined ? standard : undefined,
    right: facts.right ?? rightValue(json, facts.unit),
  }
}

function isNamed(schema: z.core.$ZodType): boolean {
  return withDefault(schema) instanceof z.ZodRecord
}

function withDefault(schema: z.core.$ZodType): z.core.$ZodType {
  return schema instanceof z.ZodPrefault || schema instanceof z.ZodDefault
    ? schema.unwrap()
    : schema
}

function tableShape(schema: z.core.$ZodType): Readonly<Record<string, z.core.$ZodType>> {
  const table = withDefault(schema)
  const inner = table instanceof z.ZodRecord ? table.valueType : table
  if (inner instanceof z.ZodObject) return inner.shape
  throw new Error('the configuration consists of tables of keys')
}
