import { lstatSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { execa } from 'execa'
import type { Event } from '../history.ts'
import type { Permission } from './events.ts'
import type { Lab } from './lab.ts'
import type { Person } from './person.ts'

/** Records which records people can find, and what the kernel lets each account do. No action may run meanwhile. */
export async function inspectFiles(lab: Lab): Promise<void> {
  const { recorder, administrator, teams, programs } = lab
  const began = recorder.now()
  const paths = await findInFolders(lab, [
    '(',
    '-name',
    'records-*',
    '-o',
    '-name',
    'folder-*',
    '-type',
    'd',
    ')',
    '!',
    '-path',
    '*/.atelier-copy-*',
  ])
  // Erased people too, because the next account may get their uid.
  const people = new Set([administrator, ...lab.people, ...programs.map(({ person }) => person)])
  const permissions = new Map<Person | undefined, readonly string[]>()
  for (const person of people) {
    const input = paths.map((path) => `${path}\n`).join('')
    permissions.set(
      person,
      (await person.shell(`bash ${lab.tools}/try-paths.sh`, input)).split('\n'),
    )
  }
  const found: Record<string, number[]> = {}
  const seen = new Map<string, Event<'permissions'>['seen'][number]>()
  for (const [at, path] of paths.entries()) {
    const can = (person: Person | undefined) => (permissions.get(person)?.[at] ?? '') as Permission
    const team = teams.find((each) => path.startsWith(`${each.path}/`))
    for (const person of people) {
      const home = path.startsWith(`${person.home}/`) ? 'own home' : 'other home'
      const facts = {
        person: person.id,
        place: team ? (team.roles.get(person) ?? 'other team') : home,
        can: can(person),
        strangerCan: can(administrator),
      } as const
      seen.set(JSON.stringify(facts), { ...facts, path })
    }
    for (const [id = '', number] of recordsIn(path)) {
      const writer = programs.find((each) => each.id === id)?.person
      if ([writer, team?.owner].some((person) => can(person).includes('r')))
        (found[id] ??= []).push(Number(number))
    }
  }
  lab.journal.read()
  recorder.add('records', { began, found })
  recorder.add('permissions', { seen: [...seen.values()] })
}

/** Returns the paths in all homes and team folders that pass these tests of `find`. */
export async function findInFolders(
  { run }: Lab,
  tests: readonly string[],
): Promise<readonly string[]> {
  const tops = ['home', 'teams'].map((name) => join(run.root, name))
  // It fails if a job removes a temporary folder meanwhile.
  return (await execa('find', [...tops, ...tests], { lines: true, reject: false })).stdout
}

function recordsIn(path: string): readonly (readonly string[])[] {
  if (
    !basename(path).startsWith('records-') ||
    path.includes('/copies/') ||
    !lstatSync(path).isFile()
  )
    return []
  return readFileSync(path, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => line.split(' '))
}
