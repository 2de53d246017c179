import { dirname } from 'node:path'
import { AtelierError } from '../../errors.ts'
import type { EnvironmentContext } from '../../environments/environment-values.ts'
import type { ChosenVersions } from '../../environments/language-version.ts'
import type { Program } from '../../ides/ide.ts'
import { SETUP_VARIABLE } from '../../sessions/ide-start.ts'
import { type AllowedCommands, allowedWords } from '../requests/allowed-commands.ts'
import { programsFile, programsMark } from './job-programs.ts'
import { batchFilesScript, fileScript, notebookScript } from './job-scripts.ts'
import type { JobRequest, WorkbenchJob } from '../workbench-job.ts'
import { recordFilesScript } from '../mail/reader-files.ts'
import type { Variables } from '../requests/job-variables.ts'

/**
 * The variable that contains the job's id. ATELIER_JOB_ID contains the id of its Launcher job,
 * which identifies the job's processes.
 */
const JOB_ID_VARIABLE = 'ATELIER_WORKBENCH_JOB_ID'
/**
 * The variable that contains the program that runs notebooks. As an argument, the program would
 * fill process lists.
 */
const RUNNER_VARIABLE = 'ATELIER_RUN_NOTEBOOK'

export interface JobCommand {
  readonly exe: string
  readonly args: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  /** Absolute path. */
  readonly workingDirectory: string
  /** The submitted text in base64. */
  readonly stdin?: string
}

export type CommandedJob = JobRequest &
  Pick<WorkbenchJob, 'id'> &
  Partial<Pick<WorkbenchJob, 'schedule' | 'createdAt' | 'batch' | 'textDigest' | 'imageDigest'>>

export interface JobAccess {
  readonly program: { readonly node: string; readonly script: string }
  /** The node's address and the job's token. */
  readonly variables: Variables
}

/** The data that a job's command needs in addition to the request. */
export interface JobContext {
  /** Home directory of the user. */
  readonly home: string
  readonly versions: ChosenVersions
  /** The commands that administrators allow. */
  readonly commands: AllowedCommands
  /** Jupyter's build, which has the template of personal Python environments. */
  readonly jupyterBuild?: string
  readonly rPaths?: EnvironmentContext['rPaths']
  readonly repositories?: EnvironmentContext['repositories']
  readonly rserver?: EnvironmentContext['rserver']
  /** The text of the job's file as it was submitted. */
  readonly text?: Buffer | undefined
  /** The ids of the schedule's jobs whose results must stay for a mail. */
  readonly unmailed?: readonly string[] | undefined
  /** What the command `atelier` needs; undefined if the job has no such command. */
  readonly access?: JobAccess | undefined
  /** For notebooks only: Jupyter, and the Python program that runs a notebook with it. */
  readonly notebooks?: {
    readonly jupyter: Pick<Program, 'words' | 'binDirectory'>
    readonly runner: string
  }
}

/**
 * Returns the command for a job. The script and its arguments are passed as arguments and never
 * become part of a shell program. Throws COMMAND_UNKNOWN or BAD_REQUEST for a command that is not
 * allowed, and IDE_MISSING for a notebook without Jupyter.
 */
export function jobCommand(job: CommandedJob, context: JobContext): JobCommand {
  const command = plainCommand(job, context)
  const script = recordFilesScript(job)
  if (script === undefined) return command
  return { ...command, exe: '/bin/sh', args: ['-c', script, 'job', command.exe, ...command.args] }
}

function plainCommand(
  job: CommandedJob,
  {
    home,
    versions,
    commands,
    jupyterBuild,
    rPaths,
    repositories,
    rserver,
    text,
    unmailed,
    access,
    notebooks,
  }: JobContext,
): JobCommand {
  const { id, kind, script, args, batch } = job
  const environment = {
    ...batch?.applied?.environment,
    ...job.environment,
    ...access?.variables,
    [JOB_ID_VARIABLE]: id,
  }
  const workingDirectory = job.workingDirectory ?? (script === null ? home : dirname(script))
  if (kind === 'command') {
    return { ...allowedWords(job, commands), environment, workingDirectory }
  }
  if (script === null) throw new AtelierError('BAD_REQUEST', 'The job has no script to run.')
  const environments = {
    versions,
    rPaths,
    repositories,
    rserver,
    textBytes: text?.length,
    submittedAt: job.createdAt,
    schedule: job.schedule ?? undefined,
    ignoresFirstLine: job.schedule != null && job.followsFirstLine !== true,
    kernel: job.kernel,
    hasImage: job.options?.image != null,
    program: access?.program,
    id,
    results: job.results,
    unmailed,
    hasReaders: job.notify?.documentTo !== undefined,
    batch,
    // A schedule keeps an environment of the server, which means nothing in an image.
    kept: job.imageDigest === undefined ? (job.keptEnvironment ?? '') : '',
    isReleasedSchedule:
      job.schedule != null &&
      job.imageDigest === undefined &&
      versions.python === undefined &&
      job.keptEnvironment === undefined,
    record: job.createdAt && { file: programsFile(home, job.createdAt), mark: programsMark(id) },
    ...(jupyterBuild !== undefined && { jupyterBuild }),
  }
  const byShell = (program: string, ...words: readonly string[]) => ({
    exe: '/bin/sh',
    args: ['-c', program, 'job', script, ...words],
    ...(text && { stdin: text.toString('base64') }),
  })
  if (kind === 'notebook') {
    if (notebooks === undefined)
      throw new AtelierError(
        'IDE_MISSING',
        'A notebook needs Jupyter, which is not installed on the server.',
      )
    return {
      ...byShell(notebookScript(notebooks.jupyter, environments), ...args),
      environment: { ...environment, [RUNNER_VARIABLE]: notebooks.runner },
      workingDirectory,
    }
  }
  const plain = byShell(fileScript(kind, environments), ...args)
  const withFiles = batch?.applied && batchFilesScript(batch.applied.files)
  const outer = withFiles === undefined ? [] : ['-c', withFiles, 'job', plain.exe]
  return { ...plain, args: [...outer, ...plain.args], environment, workingDirectory }
}

/** Adds the variables with a job's secrets and credentials. If these have a shell program, the command runs that first. */
export function withVariables(command: JobCommand, given: Variables): JobCommand {
  const environment = { ...given, ...command.environment }
  if (given[SETUP_VARIABLE] === undefined) return { ...command, environment }
  const script = `eval "unset ${SETUP_VARIABLE}; $${SETUP_VARIABLE}"; exec "$@"`
  const args = ['-c', script, 'job', command.exe, ...command.args]
  return { ...command, exe: '/bin/sh', args, environment }
}
