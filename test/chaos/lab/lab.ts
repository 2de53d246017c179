import { join } from 'node:path'
import type { TeamRole } from '../../../src/teams/team.ts'
import type { Event, Recorder } from '../history.ts'
import type { Random } from '../random.ts'
import type { Run } from '../sandbox.ts'
import type { Site } from '../site/site.ts'
import type { Journal } from './journal.ts'
import type { Person } from './person.ts'
import type { ReceivedMail } from '../../fixtures/network/smtp-server.ts'

export interface Team {
  readonly name: string
  readonly path: string
  readonly owner: Person
  readonly roles: Map<Person, TeamRole>
}

/** A folder with records. While an action uses it, it is not in `Lab.folders`. */
export interface Folder {
  readonly name: string
  /** A home or a team's folder. */
  place: string
  /** The person who removed it, and its path in the bin. */
  removed?: { readonly by: Person; readonly path: string } | undefined
}

/** A program that a person has started. */
export interface Program {
  readonly id: string
  readonly person: Person
  readonly folder?: Folder | undefined
  readonly script?: string
  readonly session?: string | undefined
  /** The name of its job, until the lab has seen that job's end. */
  title?: string | undefined
  isExcused?: true
}

/** The last version of a person's publication, and its readers. */
export interface Report {
  readonly url: string
  readonly text: string
  readonly people: readonly Person[]
  readonly teams: readonly Team[]
}

/** The site, and the model of what its people have done. */
export interface Lab {
  readonly run: Run
  readonly site: Site
  readonly recorder: Recorder
  readonly journal: Journal
  /** What the SMTP server has received, and the history does not have yet. */
  readonly mails: ReceivedMail[]
  /** The copy of programs/, which all accounts can read. */
  readonly tools: string
  readonly administrator: Person
  /** The first two own a team each, and the first has a role over the others. A newcomer takes the place of an erased person. */
  readonly people: Person[]
  readonly teams: Team[]
  readonly folders: Set<Folder>
  readonly programs: Program[]
  /** By their owners, also those who were erased. */
  readonly reports: Map<Person, Report>
  /** Returns a name such as `folder-7`. */
  readonly newName: (prefix: string) => string
}

/** One turn of a person. */
export interface Turn {
  readonly lab: Lab
  readonly person: Person
  readonly random: Random
  /** Names what the action has chosen, for the history. An action that names nothing had nothing to do. */
  readonly about: (subject: string) => void
}

/** Something that a person or the administrator does. It does only what the manual allows, and throws if that fails. */
export interface Action {
  /** How often it is drawn, relative to the others. */
  readonly weight: number
  readonly run: (turn: Turn) => Promise<void>
}

/** Returns the home and the team folders in which a person may write. */
export function writableFolders({ teams }: Lab, person: Person): readonly string[] {
  const own = teams.filter(({ roles }) => (roles.get(person) ?? 'reader') !== 'reader')
  return [person.home, ...own.map(({ path }) => path)]
}

export function pathOf({ place, name }: Folder): string {
  return join(place, name)
}

/** Records that these programs may end early, or with `deleted` that their records may be gone. */
export function excuse(
  lab: Lab,
  why: Event<'excuse'>['why'],
  isMeant: (program: Program) => boolean,
): void {
  for (const program of lab.programs.filter(isMeant)) {
    if (why !== 'deleted' && hasEnded(lab, program)) continue
    program.isExcused = true
    lab.recorder.add('excuse', { program: program.id, why })
  }
}

export function hasEnded({ journal }: Lab, { id, title }: Program): boolean {
  return title === undefined && journal.hasReported(id, 'done', 'failed', 'result')
}

/** Returns the cluster for a new session or job. */
export function clusterOf({ lab, random }: Turn): { readonly cluster?: string } {
  return lab.run.scenario === 'lab-slurm' && random.chance(50) ? { cluster: 'Slurm' } : {}
}
