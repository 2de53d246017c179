import { posix } from 'node:path'
import { formatTime } from '../../system/formats/format-time.ts'
import { CommandFailure } from '../failure.ts'
import type { OwnJob } from '../client/own-jobs.ts'
import { valueWords } from '../../jobs/groups/sweep-words.ts'
import { jobOutcome } from '../../jobs/job-outcome.ts'
import { SECRETS_VARIABLE } from '../../jobs/requests/job-variables.ts'
import { FALLBACK_VARIABLE } from '../../jobs/requests/allow-fallback.ts'

/** Resolves a path of the server relative to `directory`, which is undefined on another computer. */
export function absolutePath(path: string, directory: string | undefined): string {
  if (posix.isAbsolute(path)) return posix.normalize(path)
  if (directory !== undefined) return posix.join(directory, path)
  throw new CommandFailure(
    'USAGE',
    `Jobs and sessions use the files of the server. Give the whole path that ${path} has there.`,
  )
}

/**
 * Returns the variables for a job. `NAME=VALUE` sets a value; `NAME` copies it from our environment, which keeps
 * secrets off the command line. Throws a CommandFailure if `NAME` is not set.
 */
export function parseVariables(
  wanted: readonly string[],
  environment: NodeJS.ProcessEnv,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    wanted.map((text): [string, string] => {
      const equals = text.indexOf('=')
      if (equals >= 0) return [text.slice(0, equals), text.slice(equals + 1)]
      const value = environment[text]
      if (value !== undefined) return [text, value]
      throw new CommandFailure('USAGE', `--env ${text}: this variable is not set in this terminal.`)
    }),
  )
}

export interface VariableOptions {
  readonly env?: readonly string[]
  readonly secret?: readonly string[]
  readonly allowFallback?: boolean
}

/** Returns the variables of a job with the options `--env`, `--secret` and `--allow-fallback`. Throws like `parseVariables`. */
export function readEnvironmentOptions(
  { env = [], secret, allowFallback }: VariableOptions,
  own: NodeJS.ProcessEnv,
) {
  if (secret?.some((name) => !/^\w+$/.test(name)))
    throw new CommandFailure('USAGE', '--secret takes only the name of a secret.')
  return {
    ...parseVariables(env, own),
    ...(secret && { [SECRETS_VARIABLE]: secret.join(' ') }),
    ...(allowFallback !== undefined && { [FALLBACK_VARIABLE]: allowFallback ? 'yes' : 'no' }),
  }
}

/** The exit code for a lost job: EX_TEMPFAIL of sysexits(3). */
export const EXIT_LOST = 75

/** Returns the exit code for a job that has ended and, unless it finished normally, a sentence. */
export function endOf(job: OwnJob): { readonly code: number; readonly sentence?: string } {
  if (job.state === 'Finished') return { code: job.exitCode ?? 1 }
  const why = job.reason === null ? '' : ` ${job.reason}`
  const code = job.state === 'Lost' ? EXIT_LOST : job.exitCode || 1
  return { code, sentence: `Job ${job.id} is ${job.state}.${why}` }
}

/** Names the cluster of a session or job, with its id there. */
export function clusterText({
  cluster,
  clusterJobId,
}: {
  readonly cluster?: string | null | undefined
  readonly clusterJobId?: string | undefined
}): string {
  return clusterJobId === undefined ? (cluster ?? '') : `${cluster} job ${clusterJobId}`
}

/** Describes a job, one fact per line. */
export function jobText(job: OwnJob): string {
  const lines: [string, string | number | null | undefined][] = [
    ['Id', job.id],
    ['Name', job.name],
    ['State', jobOutcome(job) + (job.exitCode === null ? '' : `, exit code ${job.exitCode}`)],
    ['Reason', job.waitsFor ?? job.reason],
    ...(job.warnings ?? []).map((warning): [string, string] => ['Warning', warning]),
    ['Starts', job.expectedStart && `about ${formatTime(job.expectedStart)}`],
    ['Limit', job.endsAt && `ends at ${formatTime(job.endsAt)}`],
    ['Runs', job.script ?? job.command],
    ['Arguments', job.args.length === 0 ? null : JSON.stringify(job.args)],
    ['Sweep', job.sweep && `${job.sweep.id} ${valueWords(job.sweep.values)}`],
    ['After', job.after?.join(' ')],
    ['Attempt', job.retries && `${job.attempt ?? 1} of ${job.retries + 1}`],
    ['Repeats', job.repeats],
    ['Retry', job.retryJob],
    ['Variables', job.environmentNames.join(' ')],
    ['Folder', job.workingDirectory],
    ['Python', job.python],
    ['R', job.r],
    ['Kernel', job.kernel],
    ['Cluster', clusterText(job)],
    ['Profile', job.profile],
    ['Image', [job.options?.image, job.imageDigest].filter(Boolean).join(' ')],
    ['#SBATCH', appliedDirectives(job)],
    ...directiveNotes(job).map((note): [string, string] => ['Note', note]),
    ['Node', job.node],
    ['Host', job.host],
    ['Session', job.session],
    ['Schedule', job.schedule],
    ['Submitted', formatTime(job.createdAt)],
    ['Started', job.startedAt && formatTime(job.startedAt)],
    ['Ended', job.endedAt && formatTime(job.endedAt)],
    ['CPU', job.cpuSeconds === null ? null : `${job.cpuSeconds.toFixed(1)} s`],
    ['Memory', peakText(job)],
    ['Output', job.outputBytes === null ? null : `${job.outputBytes} bytes`],
  ]
  return factLines(lines)
}

/** Formats facts, one per line, without those that have no value. */
export function factLines(
  facts: readonly (readonly [name: string, value: string | number | null | undefined])[],
): string {
  return facts
    .filter(([, value]) => value !== null && value !== undefined && value !== '')
    .map(([name, value]) => `${name.padEnd(10)} ${value}`)
    .join('\n')
}

/** Appends the warnings of a job to a sentence. */
export function withWarnings(sentence: string | null, warnings: readonly string[] = []): string {
  return [sentence ?? '', ...warnings.map((warning) => `Warning: ${warning}`)].join(' ').trim()
}

function appliedDirectives({ directives = [] }: OwnJob): string {
  return directives.flatMap(({ effect, text }) => (effect === 'applied' ? text : [])).join(' ')
}

/** Says which `#SBATCH` lines of a job do not apply as they are written, with one text for each reason. */
export function directiveNotes({ directives = [] }: Pick<OwnJob, 'directives'>): string[] {
  const reasons = new Set(directives.flatMap(({ reason }) => reason ?? []))
  return [...reasons].map((reason) => {
    const texts = directives.filter((each) => each.reason === reason).map(({ text }) => text)
    return `${texts.join(' ')}: ${reason}`
  })
}

function peakText({ peakMemoryBytes, isPeakExact }: OwnJob): string | null {
  if (peakMemoryBytes === null) return null
  return `${mib(peakMemoryBytes)} MiB peak${isPeakExact ? '' : ' (sampled)'}`
}

export function runTime({ startedAt, endedAt }: Pick<OwnJob, 'startedAt' | 'endedAt'>): string {
  if (startedAt === null) return ''
  const until = endedAt === null ? Date.now() : Date.parse(endedAt)
  return `${Math.max(0, Math.round((until - Date.parse(startedAt)) / 1000))} s`
}

export function mib(bytes: number): number {
  return Math.ceil(bytes / 1024 / 1024)
}

/** Says when a maintenance stops a session or job; empty if none is announced. */
export function maintenanceText({ maintenance }: Pick<OwnJob, 'maintenance'>): string {
  if (maintenance === undefined) return ''
  const why = maintenance.reason === null ? '' : ` (${maintenance.reason})`
  return `Stops for maintenance at ${formatTime(maintenance.at)}${why}. ${maintenance.keeps ?? ''}`.trim()
}
