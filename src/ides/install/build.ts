import type { Log } from '../../log.ts'
import type { Installed } from './installed.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'
import type { InstallOptions } from './options.ts'
import type { InstallStep } from './steps.ts'

export interface InstallBuild {
  /** The build's folder at its final path. It is empty before the first step. */
  readonly directory: string
  /** Whether the build may install system packages. */
  readonly root: boolean
  /** Variables from the caller, such as PATH, HOME and the package registry. */
  readonly environment: Readonly<Record<string, string>>
  readonly log: Log
  /** Runs a command in `cwd` (default: the build's folder) and returns its last lines. Throws like `runInstallCommand`. */
  run(words: readonly [string, ...string[]], options?: RunOptions): Promise<string>
}

export interface RunOptions {
  readonly cwd?: string
  readonly environment?: Readonly<Record<string, string>>
  readonly onLine?: (line: string) => void
  /** Stops the command before the installation ends. */
  readonly signal?: AbortSignal
}

export interface InstallPlan {
  /** Identifies the packages and how they are assembled. An existing build with the same recipe is kept. */
  readonly recipe: string
  steps(build: InstallBuild): readonly InstallStep[]
  /** Returns the versions in a completed build. Throws if it does not work. */
  versions(build: InstallBuild): Promise<Installed['versions']>
  /** Starts the IDEs of a completed build and uses them once. Throws if they do not work. */
  tryOut(build: InstallBuild): Promise<void>
  /** Returns whether a new build would contain nothing newer than this one. Throws CommandFailed if that is unknown. */
  isNewest(build: InstallBuild): Promise<boolean>
  /** Installs what lives beside a finished build, new or old. Returns the outcome, if there is something to report. */
  addOns?(options: InstallOptions): Promise<string | undefined>
  /** Installs an IDE in another way after the steps failed. Returns whether this IDE is now available. */
  rescue?(build: InstallBuild, ide: BuiltInIde): Promise<boolean>
}
