import type { Log } from '../../log.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'
import type { InstallProgress } from './steps.ts'

/** The extensions of VS Code that all users get. */
export interface ExtensionChoice {
  /** Such as `ms-python.python`, optionally with `@` and a version. */
  readonly names: readonly string[]
  /** The URL of the gallery's API, if it is not code-server's own. */
  readonly gallery?: string | undefined
  /** A folder whose .vsix files are installed instead of the gallery's. */
  readonly vsixDirectory?: string | undefined
}

/** What Jupyter's own environment contains. */
export interface JupyterChoice {
  /** Requirements for pip besides Jupyter itself, such as extensions. */
  readonly packages: readonly string[]
  readonly versions: 'tested' | 'newest'
}

export interface InstallOptions {
  readonly ide: BuiltInIde
  /** Where to install IDEs: `dataPaths(config).ides`. */
  readonly directory: string
  /** The caller's environment: PATH, HOME and the package registry. */
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly log: Log
  readonly report: (progress: InstallProgress) => void
  readonly signal: AbortSignal
  /** Whether the caller is root. If so, the installation may add system packages, and sessions run as other accounts. */
  readonly root: boolean
  /** Whether to update installed IDEs to newer versions. */
  readonly update?: boolean
  /** An account that sessions run as, if it is known. */
  readonly account?: string
  /** Without it, the extensions of VS Code stay as they are. */
  readonly extensions?: ExtensionChoice
  /** The default is Jupyter alone, in the tested versions. */
  readonly jupyter?: JupyterChoice
  /** Whether RStudio gets the newest R although the server has an older one. The default is true. */
  readonly newestR?: boolean
  /** Reports a problem with which the IDE still works. */
  readonly warn?: (text: string) => void
}
