/** A difference between two versions. */
export interface Change {
  readonly title: string
  /** Lines that begin with `-` are only in the older version, and those with `+` only in the newer one. */
  readonly lines: readonly string[]
}

/** A version of a file that a save in Jupyter or RStudio has replaced, or that a closed tab has not saved. */
export interface FileVersion {
  readonly id: string
  readonly kind: 'earlier' | 'unsaved'
  /** Where it is stored. */
  readonly path: string
  readonly savedAt: string
  readonly size: number
  /** The changes in one sentence. */
  readonly summary: string
  readonly changes: readonly Change[]
}

export interface FileVersions {
  /** Unsaved versions, then earlier ones, each newest first. */
  readonly items: readonly FileVersion[]
  /** What users should know about the list. */
  readonly notes: readonly string[]
}

/** A file that has versions. */
export interface VersionedFile {
  readonly path: string
  readonly name: string
  readonly count: number
  readonly size: number
  /** When its last version was kept. */
  readonly keptAt: string
  /** True if no file has this path any more. */
  readonly missing: boolean
}

export interface VersionedFiles {
  readonly items: readonly VersionedFile[]
  /** True if the user has turned off earlier versions. */
  readonly isOff: boolean
}
