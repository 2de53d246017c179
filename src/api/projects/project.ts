/**
 * Why a folder counts as a project: an RStudio project file, a folder that VS Code or JupyterLab
 * had open, a Git working copy, or a team folder.
 */
export const PROJECT_KINDS = ['rstudio', 'vscode', 'jupyter', 'git', 'team'] as const

/** A kind of project. */
export type ProjectKind = (typeof PROJECT_KINDS)[number]

/** A folder in which the user works. */
export interface Project {
  /** Absolute path of the folder. */
  readonly path: string
  /** Last part of the path. */
  readonly name: string
  /** If several kinds apply, the first one in the list. */
  readonly kind: ProjectKind
  /** Taken from the times of its files; null if unknown. */
  readonly lastUsedAt: Date | null
  /** The current Git branch; null without one. */
  readonly branch: string | null
}

/** Where Jupyter keeps the unsaved versions of notebooks, below the home directory. */
export const UNSAVED_FOLDER = '/.local/share/atelier/jupyter/unsaved/'

/** A version of a notebook that a closed tab has left unsaved. */
export interface UnsavedNotebook {
  /** Absolute path of the notebook. */
  readonly path: string
  /** Absolute path of the version, which is a notebook too. */
  readonly versionPath: string
  readonly keptAt: Date
  /** True if the notebook was moved or deleted. */
  readonly missing: boolean
}

/** The projects found in a home directory. */
export interface FoundProjects {
  /** Last used first. */
  readonly projects: readonly Project[]
  /** Newest first. */
  readonly unsavedNotebooks: readonly UnsavedNotebook[]
  /** False if the search ran out of time. */
  readonly complete: boolean
}
