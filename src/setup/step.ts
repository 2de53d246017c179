import type { Config } from '../config.ts'
import type { Answers } from './answers.ts'
import type { SetupRecord } from './record.ts'
import type { Server, Surroundings } from './server.ts'
import type { Site } from './site.ts'

/** What one run of setup is asked to do. */
export interface SetupRequest {
  readonly answers: Answers
  readonly origin: Origin
  /** The secrets that the administrator has given in this run. */
  readonly secrets: Readonly<
    Partial<Record<'adminPassword' | 'clientSecret' | 'databaseUrl', string | undefined>>
  >
  /** Random values, for the secrets that do not exist yet. */
  readonly random: { readonly password: string; readonly clusterKey: string }
  /** Whether to close the homes that other users can enter; undefined if this run has not asked. */
  readonly closesHomes?: boolean | undefined
  /** The file to write for further nodes. */
  readonly siteFile?: string | undefined
  /** A file of "atelier ide pack". */
  readonly idesFile?: string | undefined
}

/** Where the site comes from. Only the backups of a server that setup has made contain a `site`. */
export type Origin =
  | { readonly kind: 'new'; readonly site?: undefined }
  | { readonly kind: 'join'; readonly site: Site }
  | {
      readonly kind: 'restore'
      readonly file: string
      readonly madeAt: string
      readonly clusterKey: string
      readonly site: Site | undefined
      /** True if a node of that site becomes its first server. */
      readonly isPromotion?: boolean
    }

export interface PlanInput extends SetupRequest, Surroundings {
  readonly server: Server
  readonly record: SetupRecord | undefined
}

export interface StepContext extends PlanInput {
  /** The configuration that the server will have, and the text of its file. */
  readonly config: Config
  readonly configText: string
}

/** One part of the setup. A run that was killed repeats the step, so its plan must allow for actions that are done. */
export interface Step {
  /** The name in the record. It must not change. */
  readonly name: string
  readonly title: string
  /**
   * The answers that the step depends on. A finished step runs again only if they change, so that another version of
   * Atelier or a larger server changes nothing.
   */
  readonly inputs?: unknown
  /** The names of earlier steps after which this one runs again. */
  readonly follows?: readonly string[]
  /** True if the step must run although its inputs are the same. */
  readonly isDue?: boolean
  /** Returns what the step does, and what prevents it. Called only if the step must run. */
  plan(): StepPlan
}

export interface StepPlan {
  readonly actions?: readonly (Action | false | undefined)[]
  readonly conflicts?: readonly (string | false | undefined)[]
  /** What the record has once the step is done. */
  readonly notes?: Pick<SetupRecord, 'basis' | 'displaced' | 'accounts'>
}

export type Action = RunAction | WriteAction

export interface RunAction {
  readonly kind: 'run'
  readonly command: readonly string[]
  /** The standard input, and the part of it that is never printed. */
  readonly input?: string
  readonly secret?: string
  readonly mayFail?: boolean
  /** A lock file. While the command fails and names it, setup waits and tries again. */
  readonly waitsFor?: string
  /** True to show only its errors. */
  readonly isQuiet?: boolean
  /** A command that restores the earlier state after a failure. */
  readonly undo?: readonly string[] | undefined
  /** What to do after a failure, if the command does not say it. */
  readonly advice?: string
}

export interface WriteAction {
  readonly kind: 'write'
  readonly path: string
  /** The content, a command that prints it, or a function that needs the results of earlier steps. */
  readonly content: string | Buffer | { readonly outputOf: readonly string[] } | (() => string)
  /** The content is a secret unless all accounts may read it. */
  readonly readers: 'all' | 'node' | 'root'
  /** What happens to a file that setup did not write, or that was edited. By default, that is a conflict. */
  readonly existing?: 'keep' | 'replace' | undefined
  /** True if the content includes the administrator's own work, so that no later run replaces it. */
  readonly isEdited?: boolean
}

export function run(...command: readonly string[]): RunAction {
  return { kind: 'run', command }
}

export function write(
  path: string,
  content: WriteAction['content'],
  readers: WriteAction['readers'] = 'all',
): WriteAction {
  return { kind: 'write', path, content, readers }
}

/** True if this or an earlier run of the step has changed the server. */
export function hasBegun({ record }: Pick<PlanInput, 'record'>, step: string): boolean {
  return record?.steps[step]?.isBegun === true
}

export function wasInterrupted(input: Pick<PlanInput, 'record'>, step: string): boolean {
  return hasBegun(input, step) && input.record?.steps[step]?.isDone === false
}
