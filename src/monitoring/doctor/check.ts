import type { Config } from '../../config.ts'
import type { DoctorContext } from './doctor-context.ts'

/** The areas of checks, in the order of the report. */
export const AREAS = ['server', 'database', 'cluster', 'users', 'sessions', 'slurm'] as const

export type Area = (typeof AREAS)[number]

export const RESULTS = ['ok', 'warning', 'failed', 'skipped'] as const

export interface Finding {
  readonly result: (typeof RESULTS)[number]
  /** What the check found, in a sentence. */
  readonly says: string
  /** How to fix it, if there is something to fix. */
  readonly mend?: string
  /** Replaces `dependsOn` of the check for this finding. */
  readonly dependsOn?: readonly string[]
}

/** A check of the system. It changes nothing and cleans up after itself. */
export interface Check {
  /** A short name, for the options --only and --skip. */
  readonly name: string
  readonly area: Area
  /** What the check examines, in a few words. */
  readonly looksAt: string
  /** The names of the checks whose failure explains a failure of this one. The doctor then reports only the cause. */
  readonly dependsOn?: readonly string[]
  /** Returns whether the check makes sense with this configuration. Without this function, it always does. */
  isFor?(config: Config): boolean
  /** Returns the result. An error that it throws counts as a failure, and a CheckSkipped as a reason to skip the check. */
  run(context: DoctorContext): Promise<Finding>
}

export const ok = (says: string): Finding => ({ result: 'ok', says })

/** It works but could be better. */
export const warning = (says: string, mend: string): Finding => ({ result: 'warning', says, mend })

/** It does not work. */
export const failed = (says: string, mend: string): Finding => ({ result: 'failed', says, mend })

/** The check does not apply, or cannot run now. */
export const skipped = (says: string): Finding => ({ result: 'skipped', says })
