import { statSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import type { TeamJson } from '../../../src/api/teams/team-json.ts'
import type { TeamRole } from '../../../src/teams/team.ts'
import { listProcesses, type Process, signal } from '../site/processes.ts'
import { readJobs } from './jobs.ts'
import { excuse, type Lab, type Team, type Turn } from './lab.ts'
import { digestOf, newMark } from './marks.ts'
import { patiently, Person, signInAs } from './person.ts'
import { removeSessions } from './sessions.ts'

/** Far from the accounts of the machine and of tests, which end all processes of their uid. */
const FIRST_UID = 59_100

/**
 * Signs in a new person. Every second one gets an account from Atelier, and the others have one in the run's own /etc. Others
 * may pass through the home, so that a stray ACL has an effect.
 */
export async function createPerson(
  {
    run,
    site,
    recorder,
    tools,
    newName,
  }: Pick<Lab, 'run' | 'site' | 'recorder' | 'tools' | 'newName'>,
  groups: readonly string[],
): Promise<Person> {
  const id = newName('p')
  const number = Number(id.slice(1))
  const isAssigned = groups.length === 0 && number % 2 === 0
  const name = newMark('login', id)
  const home = join(run.root, 'home', isAssigned ? name : id)
  if (isAssigned) {
    await signInAs(name, { site, recorder })
  } else {
    const uid = FIRST_UID + number
    await execa`groupadd --gid ${uid} lab-${id}`
    await execa`useradd --no-log-init --create-home --uid ${uid} --gid ${uid} --groups ${groups.join()} --home-dir ${home} --shell /bin/bash ${name}`
  }
  const person = new Person({ id, name, home, uid: statSync(home).uid, isAssigned, site, recorder })
  await person.shell(`chmod 711 ~; cp ${tools}/profile.sh ~/.bash_profile`)
  await person.signIn()
  return person
}

/** Gives a person a new value of the secret that jobs report. */
export async function setSecret({ recorder }: Lab, person: Person): Promise<void> {
  const value = `${newMark('secret', person.id)} $'"\\\n`
  const change = { key: person.id, value: digestOf(value), began: recorder.now() }
  recorder.add('value', { ...change, isCertain: false })
  await person.insist('PUT', '/secrets/LAB_SECRET', { valueBase64: btoa(value) })
  recorder.add('value', { ...change, isCertain: true })
}

/** Changes or ends a membership, and waits until Atelier says that it has applied the permissions. */
export async function setRole(
  lab: Lab,
  team: Team,
  person: Person,
  role: TeamRole | undefined,
): Promise<void> {
  const path = `/teams/${team.name}/members/${person.name}`
  await lab.administrator.insist(role ? 'PUT' : 'DELETE', path, role && { role })
  if (role) team.roles.set(person, role)
  else team.roles.delete(person)
  await untilTeamsReady(lab)
}

export async function untilTeamsReady({ administrator }: Lab): Promise<void> {
  await patiently('the permissions of the teams are applied', async () => {
    const { items } = await administrator.insist<{ items: TeamJson[] }>('GET', '/teams?all=true')
    return items.every(
      ({ state, members }) => state === 'ready' && !members.some(({ isAbsent }) => isAbsent),
    )
  })
}

/** Lets the administrator deal with one of these people, between two of that person's actions. */
export function withOneOf(
  { random, about }: Turn,
  people: readonly Person[],
  work: (person: Person) => Promise<void>,
): Promise<void> {
  const person = random.pick(people)
  about(person.id)
  return person.inTurn(() => work(person))
}

/** Ends all sessions and jobs of a person, as a rename and an erasure require. */
export async function endWork(lab: Lab, person: Person): Promise<void> {
  await readJobs(lab, person)
  excuse(lab, 'stopped', (program) => program.person === person)
  const { items } = await person.insist<{ items: { id: string; enabled: boolean }[] }>(
    'GET',
    '/schedules',
  )
  for (const { id } of items.filter(({ enabled }) => enabled))
    await person.insist('PATCH', `/schedules/${id}`, { enabled: false })
  await removeSessions(person, () => true)
  await patiently('the jobs have stopped', async () => {
    const open = await readJobs(lab, person)
    for (const { id } of open) await person.request('POST', `/jobs/${id}/stop`, {})
    return open.length === 0
  })
}

/** Ends the programs that read a person's files for the pages, which would wait some minutes for further requests. */
export function endFileServers(person: Person): void {
  const found = processesOf(person).filter(({ command }) => command[1]?.endsWith('/files.js'))
  signal(
    found.map(({ pid }) => pid),
    'SIGTERM',
  )
}

/** Runs `usermod` or `userdel`, which refuse while the account has a process. */
export async function changeAccount(
  person: Person,
  program: string,
  ...args: readonly string[]
): Promise<void> {
  await patiently(`${program} finds no process of ${person.id}`, async () => {
    endFileServers(person)
    return !(await execa(program, [...args, person.name], { reject: false })).failed
  })
}

export function processesOf({ uid }: Person): readonly Process[] {
  return listProcesses().filter(
    ({ pid }) => statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid === uid,
  )
}
