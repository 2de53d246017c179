import type { TeamRole } from '../../../src/teams/team.ts'

/** What the kernel lets an account do with a file or folder. */
export type Permission = '' | 'r' | 'w' | 'rw'

/** The events of the lab. People appear by their id, which outlasts a rename. */
export interface LabEvents {
  /** An action has ended. `subject` is the program, folder, session or person that it chose. */
  action: {
    readonly person: string
    readonly name: string
    readonly began: number
    readonly subject: string
    readonly error?: string
  }
  /** The script or secret `key` got a new value between `began` and now. If it is not certain, the old one may have stayed. */
  value: {
    readonly key: string
    readonly value: string
    readonly began: number
    readonly isCertain: boolean
  }
  /** Atelier has accepted a program that writes records, or with `job` one that reports what it was given. */
  program: {
    readonly program: string
    readonly person: string
    readonly began: number
    readonly job?: {
      readonly script: string
      readonly isScheduled: boolean
      readonly parameter: string
      readonly variable: string
      readonly title: string
      /** How many mails it sends if it succeeds. */
      readonly mails: number
    }
  }
  /** A line that a program has written to the journal. */
  journal: {
    readonly program: string
    readonly says: 'began' | 'wrote' | 'result' | 'done' | 'failed'
    readonly words: readonly string[]
  }
  /** A person did something that may end this program, or that deletes its records. */
  excuse: { readonly program: string; readonly why: 'stopped' | 'no access' | 'deleted' }
  /** What Atelier says about the end of a program's job. */
  'job-ended': { readonly program: string; readonly id: string; readonly failure: string | null }
  /** The numbers of each program's records that its user, or the owner of their team, can read. */
  records: { readonly began: number; readonly found: Readonly<Record<string, readonly number[]>> }
  /** Where a file of a session's saved state is, and whether its user has asked to remove the session. */
  'saved-state': {
    readonly session: string
    readonly isRemoved: boolean
    readonly where: 'home' | 'bin' | 'nowhere'
  }
  /** One path for each combination of person, place and permission that an inspection has met. */
  permissions: {
    readonly seen: readonly {
      readonly person: string
      readonly path: string
      /** What the place is to this person. */
      readonly place: TeamRole | 'other team' | 'own home' | 'other home'
      readonly can: Permission
      /** What an account can do that was never in a team. */
      readonly strangerCan: Permission
    }[]
  }
  /** What a person got at the address of a published report, and what the model allows. Null is a refusal. */
  reading: {
    readonly person: string
    readonly owner: string
    readonly read: string | null
    readonly expected: string | null
  }
  /** A marked text in an answer or mail to a person, in a table, in a log or in the arguments of a process. */
  sighting: {
    readonly mark: string
    readonly source: 'answer' | 'table' | 'log' | 'process' | 'mail'
    readonly where: string
  }
  /** The SMTP server has received a mail. */
  mail: { readonly id: string; readonly subject: string }
  /** Atelier has erased this person. */
  erased: { readonly person: string }
}
