import { appendFileSync, chmodSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import koffi from 'koffi'
import type { Test } from 'tap'
import { FileBin } from '../../src/files/bin.ts'
import { Relocations } from '../../src/files/relocation.ts'
import { Uploads } from '../../src/files/uploads.ts'
import {
  teamOrder,
  type TeamReport,
  type TeamWork,
} from '../../src/launcher/service/team-folders.ts'
import { type Account, nameService } from '../../src/system/accounts/accounts.ts'
import { workOnTeamFolder } from '../../src/teams/folder/team-folder.ts'
import { makeAccount } from '../fixtures/identity/accounts.ts'

const setresuid = koffi.load('libc.so.6').func('setresuid', 'int', ['int', 'int', 'int'])

/** An account with its supplementary groups. */
export interface Person extends Account {
  readonly groups: readonly number[]
}

/** Calls `act` as a real account, so that the kernel decides. Nothing else may run in this process meanwhile. */
export async function as<T>(person: Person, act: () => T | Promise<T>, umask = 0o022): Promise<T> {
  const before = process.umask(umask)
  process.setgroups?.([...person.groups])
  process.setgid?.(person.gid)
  setresuid(person.uid, person.uid, 0)
  try {
    return await act()
  } finally {
    becomeRoot(before)
  }
}

/** Returns whether the kernel lets a person do this. */
export function can(person: Person, act: () => unknown): Promise<boolean> {
  return as(person, act).then(
    () => true,
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'EACCES' || error.code === 'EPERM') return false
      throw error
    },
  )
}

export const writes = (person: Person, path: string) => can(person, () => appendFileSync(path, '+'))
export const reads = (person: Person, path: string) => can(person, () => readFileSync(path))
export const textOf = (person: Person, path: string) => as(person, () => readFileSync(path, 'utf8'))

/** Returns the entries that an order has left, each as `reason: path`. */
export function leftBy({ unchanged, problem }: TeamReport): readonly string[] {
  if (problem !== null) throw new Error(problem)
  return unchanged
    .flatMap(({ reason, paths }) => paths.map((path) => `${reason}: ${path}`))
    .toSorted()
}

function becomeRoot(umask: number): void {
  setresuid(0, 0, 0)
  process.setgid?.(0)
  process.setgroups?.([])
  process.umask(umask)
}

/** Returns what the page Files uses for a person. Call its methods with `as`. */
export function filesOf({ home, uid }: Person) {
  const bin = new FileBin({ home, dataHome: join(home, '.local/share'), uid })
  return { bin, uploads: new Uploads({ bin }), relocations: new Relocations({ bin, home }) }
}

/** Returns an entry for the members of an order. */
export const grant = ({ uid }: Person, role: 'editor' | 'reader') => ({
  isGroup: false,
  id: uid,
  canWrite: role === 'editor',
})

/** A directory of team folders, and four accounts. Cat and Dan are in the group `lab`. */
export type TeamDisk = Awaited<ReturnType<typeof teamDisk>>

/** Creates the accounts with their homes, and the directory, on the file system of `base`. All accounts can write to `base`. */
export async function teamDisk(t: Test, base: string) {
  const group = `t-${crypto.randomUUID().slice(0, 8)}`
  const person = async (groups: readonly string[] = []): Promise<Person> => {
    const account = await makeAccount(t, { groups, options: ['--base-dir', '/tmp'] })
    const gids = await Promise.all(groups.map((name) => nameService.findGroup(name)))
    const home = join(base, account.name)
    const made = { ...account, home, groups: gids.map((found) => found?.gid ?? NaN) }
    await as(made, () => mkdirSync(home, 0o700))
    return made
  }
  const [keeper, ann, bob] = [await person(), await person(), await person()]
  const [cat, dan] = [await person([group]), await person([group])]
  const directory = keeper.home
  await as(keeper, () => chmodSync(directory, 0o755))
  /** Does an order in this process, and returns the last report. */
  const order = (work: Pick<TeamWork, 'operation' | 'name'> & Partial<TeamWork>): TeamReport => {
    const reports: TeamReport[] = []
    const before = process.umask(0o022)
    try {
      const usual = { ...teamOrder.parse(work), directory, keeper, minimumUid: 1000 }
      workOnTeamFolder({ ...usual, ...work }, (report) => reports.push(report))
    } finally {
      becomeRoot(before)
    }
    return reports.at(-1) as TeamReport
  }
  let count = 0
  /** Creates a team's folder. Its `apply` gives it other members, and `copy` also allows copies. */
  const team = (grants: TeamWork['grants']) => {
    const name = `team-${++count}`
    const apply = (later: TeamWork['grants'], asker?: Person) =>
      order({ operation: 'apply', name, grants: later, asker: asker?.uid ?? null })
    const copy = (later: TeamWork['grants'], asker?: Person) =>
      order({ operation: 'apply', name, grants: later, asker: asker?.uid ?? null, mayCopy: true })
    const problem = order({ operation: 'create', name }).problem ?? apply(grants).problem
    if (problem !== null) throw new Error(problem)
    return { name, apply, copy, at: (path = '') => join(directory, name, path) }
  }
  return { keeper, ann, bob, cat, dan, lab: cat.groups[0] ?? NaN, base, directory, order, team }
}
