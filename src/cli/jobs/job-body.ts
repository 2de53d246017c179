import { cwd } from 'node:process'
import type { JobKind } from '../../jobs/workbench-job.ts'
import { loginInUse } from '../client/connect.ts'
import type { Options } from '../client/job-clients.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import { type ResourceFlags, toResourceFields, withoutMissing } from '../options/resource-flags.ts'
import { absolutePath, readEnvironmentOptions, type VariableOptions } from './job-texts.ts'

/** How long a submission may take, in ms. The server waits up to 20 s for the script. */
export const SUBMIT_MS = 30_000

/** The options of `withJobOptions`. */
export interface JobOptions extends VariableOptions {
  readonly kernel?: string
  readonly python?: string
  readonly r?: string
  readonly workdir?: string
  readonly webhook?: string
  readonly webhookFormat?: string
  readonly mail?: boolean
  readonly retries?: number
  // False removes the value from a schedule.
  readonly sendTo?: readonly string[] | false
  readonly sendFile?: readonly string[] | false
  readonly results?: string | false
  readonly html?: string | false
  readonly keep?: number | false
}

export interface NewJobOptions extends JobOptions, ResourceFlags {
  readonly command?: string
  readonly kind?: JobKind
  /** False to take nothing over from the session. */
  readonly inherit?: boolean
}

/** The words and options of a command that creates a job or a schedule. */
export interface JobArguments<More> {
  readonly file: string | undefined
  readonly args: readonly string[]
  /** All words after the name of the command. */
  readonly words: readonly string[]
  readonly options: Options & More
}

/** Returns the request for a new job, or for the job of a new schedule. */
export function toJobBody(context: CliContext, wanted: JobArguments<NewJobOptions>) {
  const { options } = wanted
  const { command, kind } = options
  const words = wanted.file === undefined ? [] : [wanted.file, ...wanted.args]
  // With --command, all words are arguments of the command.
  const [file, args] = command === undefined ? [wanted.file, wanted.args] : [undefined, words]
  if (command === undefined && file === undefined) {
    throw new CommandFailure('USAGE', 'Name a file to run, or use --command NAME.')
  }
  return {
    ...withoutMissing({ command, kind }),
    ...(file !== undefined && { script: pathOnServer(context, options, file) }),
    args,
    environment: {},
    ...toResourceFields(options),
    ...toJobFields(context, options),
  }
}

/** Returns the fields of a request for those of the options that were given. */
export function toJobFields(context: CliContext, options: Options & JobOptions) {
  const { kernel, python, r, workdir, webhook, webhookFormat, mail, sendTo, env, secret } = options
  const { sendFile, results: folder, html, keep } = options
  const notify = withoutMissing({
    mail,
    webhookFormat,
    documentTo: sendTo === false ? [] : sendTo,
    files: sendFile === false ? [] : sendFile,
  })
  const results = {
    ...(folder !== undefined && { folder: folder ? pathOnServer(context, options, folder) : null }),
    ...(html !== undefined && { html: html || 'none' }),
    ...(keep !== undefined && { keep: keep === false ? null : keep }),
  }
  return {
    ...withoutMissing({ kernel, python, r, webhook, retries: options.retries }),
    ...(workdir !== undefined && { workingDirectory: pathOnServer(context, options, workdir) }),
    ...((env ?? secret ?? options.allowFallback) !== undefined && {
      environment: readEnvironmentOptions(options, context.environment),
    }),
    ...(Object.keys(notify).length > 0 && { notify }),
    ...(Object.keys(results).length > 0 && { results }),
  }
}

function pathOnServer(context: CliContext, options: Options, path: string): string {
  return absolutePath(path, loginInUse(context, options) === undefined ? cwd() : undefined)
}
