import { combineLists, type SweepTable } from '../../jobs/groups/sweep-values.ts'
import { progressWords, sweepOutcome, versionWarnings } from '../../jobs/groups/sweep-words.ts'
import { jobOutcome } from '../../jobs/job-outcome.ts'
import { kindOfFile } from '../../jobs/requests/file-kinds.ts'
import { hasDocument } from '../../jobs/requests/job-result.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import type { JobClients, Options } from '../client/job-clients.ts'
import { Outage } from '../client/outage.ts'
import { pollUntil } from '../client/own-jobs.ts'
import type { OwnSweep } from '../client/own-sweeps.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure, ExitWith } from '../failure.ts'
import { print, textTable } from '../print.ts'
import type { JobArguments, NewJobOptions } from './job-body.ts'
import { EXIT_LOST, factLines, mib, runTime } from './job-texts.ts'

const POLL_MS = 1000

export interface SweepOptions {
  readonly each?: readonly string[]
  readonly eachRow?: string
}

/** Returns the values that the options give; undefined for a single job. Throws a CommandFailure or BAD_REQUEST. */
export async function sweepTableOf({
  file = '',
  args,
  options,
}: JobArguments<NewJobOptions & SweepOptions>): Promise<SweepTable | undefined> {
  const { each, eachRow, env = [] } = options
  if (eachRow === undefined) return each && requireSeveral(combineLists(each))
  // Loaded on demand, because the parser would delay every other command.
  const { readSweepTable, requireHeader } = await import('./sweep-table.ts')
  const table = await readSweepTable(eachRow)
  // A document refuses the names that are not its parameters.
  if (!hasDocument(options.kind ?? kindOfFile(file)))
    requireHeader(table, eachRow, [file, ...args, ...env])
  return combineLists(each ?? [], table)
}

/** One row usually means that the shell has split a list, or that the list has another syntax. */
function requireSeveral(table: SweepTable): SweepTable {
  if (table.rows.length > 1) return table
  throw new CommandFailure(
    'USAGE',
    '--each: these values give only one job. Join them with commas, such as file=a.csv,b.csv, or write a range without braces, such as seed=1..10.',
  )
}

/** Prints the id of a sweep or, with `follow`, its progress until it ends; then exits like `awaitSweep`. */
export async function printSubmittedSweep(
  context: CliContext,
  options: Options & { readonly follow?: boolean; readonly idOnly?: boolean },
  sweep: OwnSweep,
  clients: JobClients,
): Promise<void> {
  if (!options.follow)
    return print(context, options, {
      text: options.idOnly ? sweep.id : sweepLine(sweep),
      json: sweep,
    })
  context.stderr.write(`atelier: Submitted sweep ${sweep.id}.\n`)
  const code = await awaitSweep(context, options, sweep.id, clients)
  if (code !== 0) throw new ExitWith(code)
}

/** Waits until no job of a sweep runs or waits, and prints how it has ended. Returns 0 if all of its jobs have succeeded. */
export async function awaitSweep(
  context: CliContext,
  options: Options & { readonly follow?: boolean },
  id: string,
  clients: JobClients,
): Promise<number> {
  let shown = ''
  const hasSettled = (sweep: OwnSweep) => {
    const progress = progressWords(sweep)
    if (options.follow && progress !== shown) context.stderr.write(`atelier: ${progress}\n`)
    shown = progress
    return sweep.counts.waiting + sweep.counts.running === 0
  }
  const waiting = { outage: new Outage(context), signal: context.stopSignal() }
  const sweep = await pollUntil(() => clients.sweeps.get(id), hasSettled, waiting, POLL_MS)
  print(context, options, { text: sweepLine(sweep), json: sweep })
  for (const warning of versionWarnings(await clients.sweeps.versions(id)))
    context.stderr.write(`atelier: Warning: ${warning}\n`)
  const outcome = sweepOutcome(sweep)
  return outcome === 'Finished' ? 0 : outcome === 'Lost' ? EXIT_LOST : 1
}

export async function showSweep(
  context: CliContext,
  options: Options,
  id: string,
  { sweeps }: JobClients,
): Promise<void> {
  const sweep = await sweeps.get(id)
  const [jobs, versions] = await Promise.all([sweeps.jobs(id), sweeps.versions(id)])
  const versionOf = new Map(
    versions.flatMap((version, index) => version.jobs.map((job) => [job, String(index + 1)])),
  )
  const isMixed = versions.length > 1
  const names = Object.keys(jobs[0]?.values ?? {})
  const rows = jobs.map((job) => [
    job.id,
    ...Object.values(job.values),
    jobOutcome(job) + (job.attempt > 1 ? ` (attempt ${job.attempt})` : ''),
    String(job.exitCode ?? ''),
    runTime(job),
    job.peakMemoryBytes === null ? '' : `${mib(job.peakMemoryBytes)} MiB`,
    ...(isMixed ? [versionOf.get(job.id) ?? ''] : []),
    job.reason ?? '',
  ])
  const facts = factLines([
    ['Sweep', sweep.id],
    ['Name', sweep.name],
    ['State', `${sweepOutcome(sweep)}: ${progressWords(sweep)}`],
    ...versionWarnings(versions).map((warning) => ['Warning', warning] as const),
    ['Runs', sweep.script ?? sweep.command],
    ['Submitted', formatTime(sweep.createdAt)],
    ['Ended', sweep.endedAt && formatTime(sweep.endedAt)],
  ])
  const headings = [
    'JOB',
    ...names,
    'STATE',
    'EXIT',
    'RAN',
    'PEAK',
    ...(isMixed ? ['CODE'] : []),
    'REASON',
  ]
  print(context, options, {
    text: `${facts}\n\n${textTable(headings, rows)}`,
    json: { ...sweep, jobs, versions },
  })
}

export function sweepLine(sweep: OwnSweep): string {
  return `${sweep.id}  ${sweepOutcome(sweep)}  ${progressWords(sweep)}`
}
