import type { Ides } from '../../ides/ides.ts'
import type { Versions } from '../../environments/versions.ts'
import type { AllowedCommands } from '../requests/allowed-commands.ts'
import { type CommandedJob, type JobAccess, jobCommand, type JobCommand } from './job-command.ts'
import type { JobTexts } from '../requests/submitted-text.ts'

interface CommandResolverDeps {
  readonly homeOf: (user: string) => Promise<string>
  readonly versions: Pick<Versions, 'choose'>
  readonly ides: Pick<Ides, 'jupyter' | 'jupyterBuild' | 'rPaths' | 'repositories' | 'rserver'>
  readonly texts: Pick<JobTexts, 'get'>
  /** Returns the ids of a schedule's jobs whose readers may still get a mail. */
  readonly unmailedJobs?: (schedule: string) => Promise<readonly string[]>
  /** Returns the commands that are currently allowed. */
  readonly commands: () => AllowedCommands
}

/**
 * Builds the commands of jobs after looking up the home directory, the chosen versions and Jupyter.
 */
export class CommandResolver {
  readonly #deps: CommandResolverDeps

  constructor(deps: CommandResolverDeps) {
    this.#deps = deps
  }

  /**
   * Returns the command for a job. Throws VERSION_UNUSABLE, IDE_MISSING, IDE_INSTALLING,
   * COMMAND_UNKNOWN or BAD_REQUEST if the job cannot run, and temporary errors such as
   * LAUNCHER_UNAVAILABLE.
   */
  async of(job: CommandedJob & { readonly user: string }, access?: JobAccess): Promise<JobCommand> {
    // Only notebooks need a Python with a Jupyter kernel.
    const ide = job.kind === 'notebook' ? 'jupyterlab' : 'vscode'
    return jobCommand(job, {
      home: await this.#deps.homeOf(job.user),
      versions: await this.#deps.versions.choose(job.user, ide, job),
      commands: this.#deps.commands(),
      access,
      jupyterBuild: this.#deps.ides.jupyterBuild,
      rPaths: this.#deps.ides.rPaths,
      repositories: this.#deps.ides.repositories,
      rserver: this.#deps.ides.rserver,
      text: await this.#deps.texts.get(job.textDigest),
      ...(job.schedule != null &&
        job.results?.keep !== undefined && {
          unmailed: await this.#deps.unmailedJobs?.(job.schedule),
        }),
      ...(job.kind === 'notebook' && { jupyter: await this.#deps.ides.jupyter(job.cluster) }),
    })
  }
}
