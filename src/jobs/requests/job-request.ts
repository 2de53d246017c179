import { AtelierError } from '../../errors.ts'
import { kindOfFile } from './file-kinds.ts'
import type { JobKind, JobRequest, Notify, Results, WorkbenchJob } from '../workbench-job.ts'

/** Null stands for the default. `html: 'none'` gives readers the notebook itself. */
export type ResultsEdit = {
  readonly [K in keyof Results]: Results[K] | null | (K extends 'html' ? 'none' : never)
}

/** A request for a job. Omitted fields get their defaults. */
export type PartialJobRequest = {
  readonly [K in Exclude<keyof JobRequest, 'kernel' | 'results'>]?: JobRequest[K] | undefined
} & {
  readonly kernel?: string | null | undefined
  readonly results?: ResultsEdit | undefined
  /** The content of the script, if the caller has read it. */
  readonly text?: Buffer | undefined
  /** The ids of the jobs and sweeps that must succeed first. */
  readonly after?: readonly string[] | undefined
  /** An earlier version of its image; by default it gets the current one. */
  readonly imageDigest?: string | undefined
}

/**
 * Adds the defaults to a request. Throws BAD_REQUEST if it names neither a script nor a command, or
 * both.
 */
export function jobRequest(request: PartialJobRequest): JobRequest {
  const { script = null, command = null } = request
  if ((script === null) === (command === null)) {
    throw new AtelierError('BAD_REQUEST', 'script: give either a script or a command.')
  }
  return {
    script,
    command,
    kind: kindOf(request),
    name: request.name || nameOf(script ?? command ?? ''),
    args: request.args ?? [],
    environment: request.environment ?? {},
    workingDirectory: request.workingDirectory ?? null,
    python: request.python ?? null,
    ...(request.keptEnvironment !== undefined && { keptEnvironment: request.keptEnvironment }),
    ...(request.followsFirstLine && { followsFirstLine: true }),
    ...(request.kernel && { kernel: request.kernel }),
    r: request.r ?? null,
    cluster: request.cluster ?? null,
    options: request.options ?? null,
    profile: request.profile ?? null,
    webhook: request.webhook ?? null,
    ...notifyField(request.notify),
    ...resultsField(request.results),
    ...(request.retries ? { retries: request.retries } : {}),
  }
}

/**
 * Gives the readers of a notebook HTML without code, unless the request chooses otherwise. It is for new requests: a stored
 * one without `html` sends the notebook itself. Throws like `jobRequest`.
 */
export function withReadersDefault<T extends PartialJobRequest>(request: T): T {
  if (request.results?.html || !sendsNotebook(jobRequest(request))) return request
  return { ...request, results: { ...request.results, html: 'without-code' } }
}

/** True if a job has readers, and they get its executed notebook with the code. */
export function sendsNotebook({
  kind,
  notify,
  results,
}: Pick<PartialJobRequest, 'kind' | 'notify' | 'results'>): boolean {
  return kind === 'notebook' && (notify?.documentTo?.length ?? 0) > 0 && results?.html === undefined
}

/** Returns the field `results` without its defaults, and no field if nothing remains. */
export function resultsField({ folder, html, keep }: ResultsEdit = {}): Pick<
  JobRequest,
  'results'
> {
  const results = {
    ...(folder && { folder }),
    ...(html && html !== 'none' && { html }),
    ...(keep && { keep }),
  }
  return Object.keys(results).length === 0 ? {} : { results }
}

/** Returns the field `notify` without its defaults, and no field if nothing remains. */
export function notifyField({
  mail,
  documentTo = [],
  files = [],
  webhookFormat = 'json',
}: Notify = {}): Pick<JobRequest, 'notify'> {
  const notify = {
    ...(mail && { mail }),
    ...(documentTo.length > 0 && { documentTo }),
    ...(files.length > 0 && { files }),
    ...(webhookFormat !== 'json' && { webhookFormat }),
  }
  return Object.keys(notify).length === 0 ? {} : { notify }
}

/** Returns the request for "Run again", without what the job's script has added. */
export function repeatedRequest(job: WorkbenchJob): JobRequest {
  // The readers of a schedule may have changed, so only its own runs send to them.
  const notify = job.schedule === null ? job.notify : { ...job.notify, documentTo: [], files: [] }
  return jobRequest({ ...job, ...job.batch?.applied?.chosen, notify })
}

function kindOf({ kind, script, command }: PartialJobRequest): JobKind {
  if (command != null) {
    if (kind === undefined || kind === 'command') return 'command'
    throw new AtelierError('BAD_REQUEST', 'kind: must be "command" for a command.')
  }
  if (kind === 'command')
    throw new AtelierError('BAD_REQUEST', 'kind: must not be "command" for a script.')
  const found = kind ?? kindOfFile(script ?? '')
  if (found !== null) return found
  const endings = '.R, .py, .sh, .bash, .sbatch, .slurm, .ipynb, .qmd or .Rmd'
  throw new AtelierError(
    'BAD_REQUEST',
    `kind: required, because the script does not end in ${endings}.`,
  )
}

/** Returns the default name of a job with this script or command. */
export function nameOf(path: string): string {
  return path
    .slice(path.lastIndexOf('/') + 1)
    .replaceAll(/[\p{Cc}\p{Cs}]/gu, '?')
    .slice(0, 100)
}
