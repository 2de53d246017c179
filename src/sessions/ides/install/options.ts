import type { Log } from '../../../log.ts'
import type { IdeName } from '../../session.ts'
import type { InstallProgress } from './steps.ts'

/** The options of an installation. */
export interface InstallOptions {
  readonly ide: IdeName
  /** Where to install IDEs: `dataPaths(config).ides`. */
  readonly directory: string
  /** The caller's environment: PATH, HOME and the package registry. */
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly log: Log
  readonly report: (progress: InstallProgress) => void
  readonly signal: AbortSignal
  /** Whether the caller is root. If so, the installation may add Debian packages, and sessions run as other accounts. */
  readonly root: boolean
  /** Whether to update installed IDEs to newer versions. */
  readonly update?: boolean
  /** An account that sessions run as, if it is known. */
  readonly account?: string
}
