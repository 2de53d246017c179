import { readFile } from 'node:fs/promises'
import { AtelierError } from '../../errors.ts'
import { GatheredLookups } from './gathered-lookups.ts'
import { sharedCall } from '../shared-call.ts'
import { runDirectly, type RunLookup } from './lookup-shells.ts'
import { SSSD_CURE } from './sssd.ts'

const LOOKUP_MS = 10_000
/** Returns the time for a lookup of several names, in ms. If it takes longer, each name gets its own. */
const sharedLimit = (names: readonly string[]) => Math.min(2000 + 20 * names.length, LOOKUP_MS)
/** Separated by zeros, because group names in directories may contain spaces. */
const GROUP_NAMES = ['--groups', '--name', '--zero', '--']

/** The exit code of getent(1) if a key was not found. */
const NOT_FOUND = 2
/** The entry for such a key. */
const MISSING = ''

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
    this.#outage = sharedCall(deps.outage)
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

  /**
   * Returns the accounts in /etc/passwd that are no members of a group. A lookup of each would read that file each time. It
   * returns none for a group of a directory, which may hide its members.
   */
  async nonMembers(group: string): Promise<ReadonlySet<string>> {
    // getent would take digits for an id, and no argument can contain a zero byte.
    if (/^\d+$|\0/.test(group)) return new Set()
    const [name, , gid, listed = ''] = (await this.#entry('group', group))?.split(':') ?? []
    if (name !== undefined && !(await this.#isLocal('group', name))) return new Set()
    const members = new Set(listed.split(',').map((member) => member.trim()))
    const accounts = (await readDatabase('passwd'))
      .split('\n')
      .flatMap((line) => parsePasswd(line) ?? [])
    const others = accounts.filter(
      (account) => String(account.gid) !== gid && !members.has(account.name),
    )
    return new Set(others.map((account) => account.name))
  }

  async #passwdLine(name: string): Promise<string> {
    if (!/^[^-\0:/\s][^\0:/\s]*$/.test(name)) return ''
    return (await this.#entry('passwd', name)) ?? ''
  }

  async #lacksDirectoryGroup(name: string, groups: readonly string[]): Promise<boolean> {
    const lost = (this.#local.get(name) ?? []).filter((group) => !groups.includes(group))
    return (await Promise.all(lost.map((group) => this.#isLocal('group', group)))).includes(false)
  }

  async #entry(database: 'passwd' | 'group', key: string): Promise<string | undefined> {
    const earlier = await this.#outage()
    const alone = () => entryOfOne(this.run, database, key)
    const entry = await (database === 'passwd' ? this.#accounts.get(key, alone) : alone())
    if (entry !== MISSING) return entry
    if (database === 'passwd' && this.#local.has(key)) return undefined
    // Before and after the lookup, because the directory may have started or stopped meanwhile.
    const outage = earlier ?? (await this.#outage())
    if (outage !== undefined) throw unavailable(`${outage} ${SSSD_CURE}`)
    return undefined
  }
}

async function entryOfOne(run: RunLookup, database: string, key: string): Promise<string> {
  const { stdout, exitCode } = await run(['getent', database, '--', key], LOOKUP_MS)
  if (exitCode === 0) return stdout
  if (exitCode === NOT_FOUND) return MISSING
  throw unavailable(`"getent ${database}" has failed or did not end.`)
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
  const { stdout, exitCode } = await run(['id', ...GROUP_NAMES, ...names], sharedLimit(names))
  const lists = stdout.split('\0\0').slice(0, -1)
  // It also fails if a group has no name.
  if (exitCode === undefined || lists.length !== names.length) return new Map()
  return new Map(names.map((name, place) => [name, lists[place] ?? '']))
}

async function accountsOfMany(
  run: RunLookup,
  names: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const { stdout, exitCode } = await run(['getent', 'passwd', '--', ...names], sharedLimit(names))
  // After a timeout, the last line may be incomplete.
  const lines = exitCode === undefined ? [] : stdout.split('\n').filter((line) => line !== '')
  const entries = new Map(lines.map((line) => [line.slice(0, line.indexOf(':')), line]))
  const others = names.filter((name) => !entries.has(name))
  // A line for a user id or for another spelling has another name, so it may belong to one of the others.
  const areMissing = exitCode === NOT_FOUND && lines.length + others.length === names.length
  if (areMissing) for (const name of others) entries.set(name, MISSING)
  return entries
}

/** Compares two names as a directory does that ignores letter case. */
export function isSameIgnoringCase(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase()
}

const namesInFile = {
  passwd: sharedCall(() => readNames('passwd')),
  group: sharedCall(() => readNames('group')),
}

async function isInFile(database: 'passwd' | 'group', name: string): Promise<boolean> {
  return (await namesInFile[database]()).has(name)
}

async function readNames(database: 'passwd' | 'group'): Promise<ReadonlySet<string>> {
  return new Set((await readDatabase(database)).match(/^[^:\n]+(?=:)/gm))
}

function readDatabase(database: 'passwd' | 'group'): Promise<string> {
  return readFile(`/etc/${database}`, 'utf8').catch(() => '')
}

function unavailable(why: string): AtelierError {
  return new AtelierError('NAME_SERVICE_UNAVAILABLE', undefined, { cause: new Error(why) })
}
