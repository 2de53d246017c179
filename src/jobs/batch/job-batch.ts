import type { ResourceOptions } from '../../placement/resource-options.ts'

/** What becomes of a directive. `replaced` means that a later line or a choice of the user wins. */
export const EFFECTS = ['applied', 'replaced', 'ignored', 'refused'] as const

export interface ReportedDirective {
  readonly line: number
  /** Has no values of environment variables. */
  readonly text: string
  readonly effect: (typeof EFFECTS)[number]
  /** The reason for any effect but `applied`, in sentences. */
  readonly reason: string | null
}

/** The fields of a request that directives can change. */
export interface OwnChoices {
  readonly name: string
  readonly workingDirectory: string | null
  readonly profile: string | null
  readonly options: ResourceOptions | null
}

/** The files of `--input`, `--output` and `--error` as patterns of sbatch; empty if the script names none. */
export interface BatchFiles {
  readonly input: string
  readonly output: string
  readonly error: string
  readonly append: boolean
}

/** How a job on Slurm carries out the directives that are no fields of the job. */
export interface AppliedDirectives {
  /** What the user chose without the script, because the script may have changed when the job runs again. */
  readonly chosen: OwnChoices
  /** More arguments of sbatch. They alone decide on nodes, tasks, processors, memory and GPUs. */
  readonly sbatch: readonly string[]
  /** How many tasks the job has, and how many of them may run at the same time; missing if it is no array. */
  readonly array?: { readonly tasks: number; readonly atOnce: number }
  readonly files: BatchFiles
  /** May contain secrets, like the job's own environment. */
  readonly environment: Readonly<Record<string, string>>
  /** The result of `digestOf`. */
  readonly digest: string
}

/** What the `#SBATCH` lines of a script meant when its job was submitted. */
export interface JobBatch {
  readonly directives: readonly ReportedDirective[]
  /** Missing if the job does not run on Slurm. */
  readonly applied?: AppliedDirectives
  /** True if the user's files did not respond. The job then fails if its script has directives. */
  readonly isUnread?: boolean
}
