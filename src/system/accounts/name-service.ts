import { readFile } from 'node:fs/promises'
import { AtelierError } from '../../errors.ts'
import { GatheredLookups } from './gathered-lookups.ts'
import { runDirectly, type RunLookup } from './lookup-shells.ts'
import { SSSD_CURE } from './sssd.ts'

const LOOKUP_MS = 10_000
/** If a lookup of several names takes longer, each name gets its own. */
const SHARED_MS = 2000
/** Separated by zeros, because group names in directories may contain spaces. */
const GROUP_NAMES = ['--groups', '--name', '--zero', '--']

export interface Account {
  readonly name: string
  readonly uid: number
  readonly gid: number
  readonly home: string
  readonly shell: string
}

/** Parses a line of passwd(5). */
export function parsePasswd(line: string): Account | undefined {
  const [name, , uid, gid, , home, shell] = line.trimEnd().split(':')
  if (!name || shell === undefined || !isId(uid) || !isId(gid)) return undefined
  return { name, uid: Number(uid), gid: Number(gid), home: home || '/', shell: shell || '/bin/sh' }
}

function isId(text: string | undefined): text is string {
  return text !== undefined && /^\d{1,10}$/.test(text)
}

/**
 * The accounts and groups of this machine (files, LDAP …). Every method throws NAME_SERVICE_UNAVAILABLE if it gets no
 * answer within 10 s, or if an outage of the directory may have falsified the answer.
 */
export class NameService {
  /** Starts getent and id. */
  run: RunLookup = runDirectly
  readonly #outage: () => Promise<string | undefined>
  readonly #isLocal: typeof isInFile
  /** The accounts that were found in /etc/passwd, with their last groups. They do not depend on the directory. */
  readonly #local = new Map<string, readonly string[]>()
  readonly #accounts = new GatheredLookups((names) => accountsOfMany(this.run, names))
  readonly #groups = new GatheredLookups((names) => groupsOfMany(this.run, names))

  constructor(deps: {
    /** Returns why the directory does not answer, or undefined. */
    readonly outage: () => Promise<string | undefined>
    readonly isLocal?: typeof isInFile
  }) {
    this.#outage = deps.outage
    this.#isLocal = deps.isLocal ?? isInFile
  }

  /** Returns the account with exactly this name. */
  async find(name: string): Promise<Account | undefined> {
    const account = await this.resolve(name)
    return account?.name === name ? account : undefined
  }

  /** Returns the account with this name, which a directory may spell in another letter case. */
  async resolve(name: string): Promise<Account | undefined> {
    const account = parsePasswd(await this.#passwdLine(name))
    // getent also finds accounts by user id, and sssd by mail address, which users can often change.
    if (account === undefined || !isSameIgnoringCase(account.name, name)) return undefined
    if (!(await this.#isLocal('passwd', account.name))) this.#local.delete(account.name)
    else if (!this.#local.has(account.name)) this.#local.set(account.name, [])
    return account
  }

  /** Returns the person's name in the account; empty if it has none. Users may be able to change it. */
  async realNameOf(name: string): Promise<string> {
    const [found, , , , comment = ''] = (await this.#passwdLine(name)).split(':')
    // Commas separate room and telephone, but a directory may write "Lovelace, Ada".
    return found === name ? comment.replace(/,(?! ).*/, '') : ''
  }

  /** Returns the name of a group as the name service spells it, or undefined if there is no such group. */
  async groupName(name: string): Promise<string | undefined> {
    return (await this.findGroup(name))?.name
  }

  /** Returns a group, whose name a directory may spell in another letter case. */
  async findGroup(wanted: string): Promise<{ name: string; gid: number } | undefined> {
    const [name, , gid] = (await this.#entry('group', wanted))?.split(':') ?? []
    return name === undefined ? undefined : { name, gid: Number(gid) }
  }

  /** Returns whether an account or group has this name or id. */
  async has(database: 'passwd' | 'group', key: string): Promise<boolean> {
    return (await this.#entry(database, key)) !== undefined
  }

  /** Returns the names of the account's groups, or undefined if there is no such account. */
  async groupsOf(name: string): Promise<readonly string[] | undefined> {
    const earlier = await this.#outage()
    const stdout = await this.#groups.get(name, () => groupsOfOne(this.run, name))
    const groups = stdout.split('\0').filter((each) => each !== '')
    // id(1) also fails if one of the groups has no name, so only an empty list is a failure.
    if (groups.length === 0) {
      if ((await this.find(name)) === undefined) return undefined
      throw unavailable(`Cannot find the groups of ${name}.`)
    }
    // id(1) omits the groups of a directory that does not answer, and still succeeds.
    const outage = earlier ?? (await this.#outage())
    const isLocal = await this.#isLocal('passwd', name)
    if (outage !== undefined && (!isLocal || (await this.#lacksDirectoryGroup(name, groups)))) {
      throw unavailable(`${outage} ${SSSD_CURE}`)
    }
    if (isLocal) this.#local.set(name, groups)
    return groups
  }

  async #passwdLine(name: string): Promise<string> {
    if (!/^[^-\0:/\s][^\0:/\s]*$/.test(name)) return ''
    return (await this.#accounts.get(name, () => this.#entry('passwd', name))) ?? ''
  }

  async #lacksDirectoryGroup(name: string, groups: readonly string[]): Promise<boolean> {
    const lost = (this.#local.get(name) ?? []).filter((group) => !groups.includes(group))
    return (await Promise.all(lost.map((group) => this.#isLocal('group', group)))).includes(false)
  }

  async #entry(database: 'passwd' | 'group', key: string): Promise<string | undefined> {
    const earlier = await this.#outage()
    const { stdout, exitCode } = await this.run(['getent', database, '--', key], LOOKUP_MS)
    if (exitCode === 0) return stdout
    // Exit code 2: a key was not found (getent(1)).
    if (exitCode !== 2) throw unavailable(`"getent ${database}" has failed or did not end.`)
    if (database === 'passwd' && this.#local.has(key)) return undefined
    // Before and after the lookup, because the directory may have started or stopped meanwhile.
    const outage = earlier ?? (await this.#outage())
    if (outage !== undefined) throw unavailable(`${outage} ${SSSD_CURE}`)
    return undefined
  }
}

async function groupsOfOne(run: RunLookup, name: string): Promise<string> {
  const { stdout, exitCode } = await run(['id', ...GROUP_NAMES, name], LOOKUP_MS)
  if (exitCode !== undefined) return stdout
  throw unavailable(`The lookup of the groups of ${name} did not end.`)
}

/** id(1) ends the groups of each name with two zeros. The lists belong to the names only if it has found all of them. */
async function groupsOfMany(
  run: RunLookup,
  names: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const { stdout, exitCode } = await run(['id', ...GROUP_NAMES, ...names], SHARED_MS)
  const lists = stdout.split('\0\0').slice(0, -1)
  if (exitCode !== 0 || lists.length !== names.length) return new Map()
  return new Map(names.map((name, place) => [name, lists[place] ?? '']))
}

async function accountsOfMany(
  run: RunLookup,
  names: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const { stdout, exitCode } = await run(['getent', 'passwd', '--', ...names], SHARED_MS)
  // After a timeout, the last line may be incomplete.
  const lines = exitCode === undefined ? [] : stdout.split('\n')
  return new Map(lines.map((line) => [line.slice(0, line.indexOf(':')), line]))
}

/** Compares two names as a directory does that ignores letter case. */
export function isSameIgnoringCase(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase()
}

async function isInFile(database: 'passwd' | 'group', name: string): Promise<boolean> {
  const lines = await readFile(`/etc/${database}`, 'utf8').catch(() => '')
  return `\n${lines}`.includes(`\n${name}:`)
}

function unavailable(why: string): AtelierError {
  return new AtelierError('NAME_SERVICE_UNAVAILABLE', undefined, { cause: new Error(why) })
}
