import type { ClusterChoice } from '../../../placement/cluster-choices.ts'

/** The number of jobs of a user, and the limit; `most` is null if there is none. */
interface JobCount {
  readonly used: number
  readonly most: number | null
}

export interface JobChoices {
  readonly clusters: readonly ClusterChoice[]
  readonly commands: readonly {
    readonly name: string
    readonly title: string
    /** True if it accepts additional arguments. */
    readonly arguments: boolean
  }[]
  readonly limits: { readonly running: JobCount; readonly waiting: JobCount }
}
