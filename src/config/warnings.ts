import { statSync } from 'node:fs'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { execa } from 'execa'
import type { Config } from '../config.ts'
import { systemCode } from '../errors.ts'
import { appWarnings } from './app-warnings.ts'
import { configKeys, valueOf } from './keys.ts'
import { usesProvider } from './tables/auth-table.ts'

const LOOKUP_MS = 10_000
/** Atelier creates these files if they are missing. */
const CREATED = new Set(['cluster.key_file', 'launcher.key_file'])

/** Returns whether the name service knows this name in this database. */
export type IsKnown = (database: 'passwd' | 'group', name: string) => Promise<boolean>

/** The names of each database for the next call of getent, with the unknown ones among them. */
const gathering = new Map<string, { names: string[]; unknown: Promise<ReadonlySet<string>> }>()

/** Asks getent(1), once for all simultaneous calls. */
export const isKnownHere: IsKnown = async (database, name) => {
  const names: string[] = []
  const ask = () => {
    gathering.delete(database)
    return unknownAmong(database, names)
  }
  const call = gathering.get(database) ?? { names, unknown: nextTurn().then(ask) }
  gathering.set(database, call)
  call.names.push(name)
  return !(await call.unknown).has(name)
}

/** If getent fails, all names count as known, because the configuration is not at fault. */
async function unknownAmong(
  database: string,
  names: readonly string[],
): Promise<ReadonlySet<string>> {
  const { exitCode, stdout } = await execa('getent', [database, '--', ...names], {
    timeout: LOOKUP_MS,
    reject: false,
  })
  // Exit code 2: a key was not found (getent(1)).
  if (exitCode !== 2) return new Set()
  const found = new Set(stdout.toLowerCase().match(/^[^:\n]+/gm))
  return new Set(names.filter((name) => !found.has(name.toLowerCase())))
}

/** Returns warnings about values that are valid but may be mistakes. */
export async function configWarnings(config: Config, isKnown: IsKnown): Promise<readonly string[]> {
  return [
    ...smallValues(config),
    ...missingFiles(config),
    ...missingIcons(config),
    ...appWarnings(config),
    ...(await limitWarnings(config, isKnown)),
    ...(await roleWarnings(config, isKnown)),
  ]
}

/** Returns warnings about numbers that are smaller than makes sense, such as 28.000 for 28000. 0 is always deliberate. */
export function smallValues(config: Config): readonly string[] {
  return configKeys().flatMap((key) => {
    const { name, named, least } = key
    if (least === undefined) return []
    const value = valueOf(config, key)
    const values: readonly [string, unknown][] = named
      ? Object.entries(value ?? {}).map(([own, each]) => [name.replace('<name>', () => own), each])
      : [[name, value]]
    return values
      .filter(([, each]) => typeof each === 'number' && each > 0 && each < least)
      .map(([own, each]) => `${own}: ${String(each)} is unusually low; use ${least} or more`)
  })
}

function missingFiles(config: Config): readonly string[] {
  return configKeys().flatMap((key) => {
    const isFile = key.key.endsWith('_file') && !key.named && !CREATED.has(key.name)
    const path = isFile || key.name === 'placement.program' ? valueOf(config, key) : undefined
    // A folder that is closed to this account may contain the file.
    if (typeof path !== 'string' || !isMissing(path)) return []
    return [`${key.name}: ${path} does not exist`]
  })
}

function missingIcons({ apps }: Config): readonly string[] {
  return Object.entries(apps).flatMap(([name, { icon }]) =>
    icon?.startsWith('/') && isMissing(icon) ? [`apps.${name}.icon: ${icon} does not exist`] : [],
  )
}

async function limitWarnings(
  { limits, profiles, accounts }: Config,
  isKnown: IsKnown,
): Promise<readonly string[]> {
  const isCreated = (name: string) => accounts.groups.some((group) => name === `@${group}`)
  const warnings = Object.entries(limits).map(async ([name, table]) => [
    ...(isCreated(name) ? [] : await whoIsUnknown(`limits.${name}`, name, isKnown)),
    ...(table.profiles ?? [])
      .filter((profile) => !Object.hasOwn(profiles, profile))
      .map((profile) => `limits.${name}.profiles: there is no resource profile ${profile}`),
  ])
  return (await Promise.all(warnings)).flat()
}

async function roleWarnings({ auth, roles }: Config, isKnown: IsKnown): Promise<readonly string[]> {
  // This server need not know the groups of an identity provider.
  if (usesProvider(auth.method)) return []
  const warnings = Object.entries(roles).flatMap(([name, { group, over }]) => [
    whoIsUnknown(`roles.${name}.group`, `@${group}`, isKnown),
    ...[over].flat().map((each) => whoIsUnknown(`roles.${name}.over`, each, isKnown)),
  ])
  return (await Promise.all(warnings)).flat()
}

async function whoIsUnknown(key: string, name: string, isKnown: IsKnown): Promise<string[]> {
  if (name === '*') return []
  const [database, what, who] = name.startsWith('@')
    ? (['group', 'group', name.slice(1)] as const)
    : (['passwd', 'account', name] as const)
  if (await isKnown(database, who)) return []
  return [`${key}: there is no ${what} ${who} on this server`]
}

function isMissing(path: string): boolean {
  try {
    statSync(path)
    return false
  } catch (error) {
    return systemCode(error) === 'ENOENT' || systemCode(error) === 'ENOTDIR'
  }
}
