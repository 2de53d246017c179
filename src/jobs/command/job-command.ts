import { dirname } from 'node:path'
import { AtelierError } from '../../errors.ts'
import { SETUP_VARIABLE } from '../../sessions/ide-start.ts'
import { type AllowedCommands, allowedWords } from '../requests/allowed-commands.ts'
import type { Variables } from '../requests/job-variables.ts'
import { jobInput, READ_INPUT } from './job-input.ts'
import { type CommandedJob, jobValues, type ValuesContext } from './job-values.ts'

export type { CommandedJob } from './job-values.ts'

/**
 * The variable that contains the job's id. ATELIER_JOB_ID contains the id of its Launcher job,
 * which identifies the job's processes.
 */
const JOB_ID_VARIABLE = 'ATELIER_WORKBENCH_JOB_ID'

export interface JobCommand {
  readonly exe: string
  readonly args: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  /** Absolute path. */
  readonly workingDirectory: string
  /** The job's program and its submitted text. */
  readonly stdin?: string
}

export interface JobAccess {
  readonly program: { readonly node: string; readonly script: string }
  /** The node's address and the job's token. */
  readonly variables: Variables
}

/** The data that a job's command needs in addition to the request. */
export interface JobContext extends ValuesContext {
  /** The commands that administrators allow. */
  readonly commands: AllowedCommands
  /** The text of the job's file as it was submitted. */
  readonly text?: Buffer | undefined
  /** What the command `atelier` needs; undefined if the job has no such command. */
  readonly access?: JobAccess | undefined
}

/**
 * Returns the command for a job. The script and its arguments are passed as arguments and never
 * become part of a shell program. Throws COMMAND_UNKNOWN or BAD_REQUEST for a command that is not
 * allowed, and IDE_MISSING for a notebook without Jupyter.
 */
export function jobCommand(job: CommandedJob, context: JobContext): JobCommand {
  const { id, kind, script, args, batch } = job
  const environment = {
    ...batch?.applied?.environment,
    ...job.environment,
    ...context.access?.variables,
    [JOB_ID_VARIABLE]: id,
  }
  const workingDirectory =
    job.workingDirectory ?? (script === null ? context.home : dirname(script))
  const withRuntime = (words: readonly string[]) => ({
    exe: '/bin/sh',
    args: ['-c', READ_INPUT, 'job', ...words],
    stdin: jobInput(kind, jobValues(job, context), context.text),
    environment,
    workingDirectory,
  })
  if (kind === 'command') {
    const command = allowedWords(job, context.commands)
    if (job.notify?.files?.length) return withRuntime([command.exe, ...command.args])
    return { ...command, environment, workingDirectory }
  }
  if (script === null) throw new AtelierError('BAD_REQUEST', 'The job has no script to run.')
  if (kind === 'notebook' && context.jupyter === undefined)
    throw new AtelierError(
      'IDE_MISSING',
      'A notebook needs Jupyter, which is not installed on the server.',
    )
  return withRuntime([script, ...args])
}

/** Adds the variables with a job's secrets and credentials. If these have a shell program, the command runs that first. */
export function withVariables(command: JobCommand, given: Variables): JobCommand {
  const environment = { ...given, ...command.environment }
  if (given[SETUP_VARIABLE] === undefined) return { ...command, environment }
  const script = `eval "unset ${SETUP_VARIABLE}; $${SETUP_VARIABLE}"; exec "$@"`
  const args = ['-c', script, 'job', command.exe, ...command.args]
  return { ...command, exe: '/bin/sh', args, environment }
}
