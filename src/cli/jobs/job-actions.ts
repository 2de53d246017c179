import { jobOutcome } from '../../jobs/job-outcome.ts'
import { parseUsedPrograms, SESSION_MARK } from '../../environments/used-programs.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { ownCommand } from '../../system/own-command.ts'
import type { CliContext } from '../context.ts'
import { printSubmitted } from './job-logs.ts'
import { connectJobs, type Options } from '../client/job-clients.ts'
import { clusterText, endOf, jobText, maintenanceText, withWarnings } from './job-texts.ts'
import { type OwnJob, OwnJobs } from '../client/own-jobs.ts'
import { print, textTable } from '../print.ts'
import { fetchPreview, programNotes, warningNotes } from './program-notes.ts'
import { withoutMissing } from '../options/resource-flags.ts'
import { Outage } from '../client/outage.ts'
import { CommandFailure, ExitWith } from '../failure.ts'
import { prepareJob } from './new-job.ts'
import { type NewJobOptions, SUBMIT_MS, type JobArguments } from './job-body.ts'

export interface SubmitOptions extends NewJobOptions {
  readonly name?: string
  readonly follow?: boolean
  readonly idOnly?: boolean
}

export interface ListOptions {
  readonly state?: readonly string[]
  readonly failed?: boolean
  readonly allUsers?: boolean
  readonly limit: number
  readonly all?: boolean
}

export interface StopOptions {
  readonly force?: boolean
  readonly task?: string
}

export interface RunAgainOptions {
  readonly sameImage?: boolean
  readonly follow?: boolean
  readonly idOnly?: boolean
}

/** Submits a job and prints its id or, with --follow, its output. */
export async function submitJob(
  context: CliContext,
  wanted: JobArguments<SubmitOptions>,
): Promise<void> {
  const { options } = wanted
  const { name, kernel } = options
  const { api, body: request, textBase64 } = await prepareJob(context, wanted)
  const body = { ...request, ...withoutMissing({ name }) }
  const clients = { api, jobs: new OwnJobs({ client: api }) }
  const job = await new OwnJobs({ client: api.waitingUpTo(SUBMIT_MS) }).submit(body, textBase64)
  if (job.maintenance) context.stderr.write(`${maintenanceText(job)}\n`)
  const ofSession = context.environment['ATELIER_PROGRAMS']
  const image = context.environment['ATELIER_IMAGE']
  if (image !== undefined && job.options?.image == null && options.inherit !== false) {
    context.stderr.write(
      `atelier: Warning: The job runs outside the image of this session. To run it there, add --image ${image}.\n`,
    )
  } else if (ofSession !== undefined) {
    const preview = await fetchPreview(clients.api, body)
    const notes = [
      ...programNotes(preview, parseUsedPrograms(ofSession, SESSION_MARK)),
      // A followed job prints its warnings itself.
      ...(options.follow ? [] : warningNotes(preview, kernel)),
    ]
    for (const note of notes) context.stderr.write(`atelier: ${note}\n`)
  }
  await printSubmitted(context, options, job, clients)
}

/** Submits jobs again and prints the ids of the new jobs or, with --follow, the output. */
export async function runAgain(
  context: CliContext,
  texts: readonly string[],
  options: Options & RunAgainOptions,
): Promise<void> {
  if (options.follow && texts.length > 1)
    throw new CommandFailure('USAGE', '--follow takes one job. To wait for several, use: job wait')
  const clients = await connectJobs(context, options)
  const jobs = new OwnJobs({ client: clients.api.waitingUpTo(SUBMIT_MS) })
  await jobs.withEach(texts, async (id) => {
    await printSubmitted(context, options, await jobs.runAgain(id, options.sameImage), clients)
  })
}

/** Prints how jobs have ended. Exits with the code of the first one that has not succeeded. */
export async function waitForJobs(
  context: CliContext,
  texts: readonly string[],
  options: Options,
): Promise<void> {
  const { jobs } = await connectJobs(context, options)
  const waiting = { outage: new Outage(context), signal: context.stopSignal() }
  const codes: number[] = []
  await jobs.withEach(texts, async (id) => {
    const job = await jobs.ended(id, waiting)
    const text = `${job.id}  ${jobOutcome(job)}  ${withWarnings(job.reason, job.warnings)}`
    print(context, options, { text: text.trim(), json: job })
    codes.push(endOf(job).code)
  })
  const failure = codes.find((code) => code !== 0)
  if (failure !== undefined) throw new ExitWith(failure)
}

export async function listJobs(context: CliContext, options: Options & ListOptions): Promise<void> {
  const { state, failed, allUsers } = options
  const limit = options.all ? Infinity : options.limit
  const { jobs } = await connectJobs(context, options)
  const { items, hasMore } = await jobs.list({
    limit,
    ...(state && { outcome: state.join(',') }),
    ...(failed && { failed: 'true' as const }),
    ...(allUsers && { user: '*' }),
  })
  const hasIds = items.some(({ clusterJobId }) => clusterJobId !== undefined)
  const rows = items.map((job) => [
    job.id,
    ...(allUsers ? [job.user] : []),
    job.name,
    jobOutcome(job),
    job.exitCode === null ? '' : String(job.exitCode),
    formatTime(job.createdAt),
    runTime(job),
    ...(hasIds ? [clusterText(job)] : []),
    withWarnings(job.waitsFor ?? job.reason, job.warnings),
  ])
  const headings = ['ID', ...(allUsers ? ['USER'] : []), 'NAME', 'STATE', 'EXIT', 'SUBMITTED']
  const nothing =
    state || failed
      ? 'No jobs match.'
      : `No jobs found. Submit one with: ${ownCommand('job submit FILE')}`
  const text =
    rows.length === 0
      ? nothing
      : textTable([...headings, 'RAN', ...(hasIds ? ['CLUSTER'] : []), 'REASON'], rows)
  print(context, options, { text, json: { items, hasMore } })
  if (hasMore)
    context.stderr.write(
      `atelier: There are more than these ${limit} jobs. To list all, add --all.\n`,
    )
}

export async function showJob(
  context: CliContext,
  idOrName: string,
  options: Options,
): Promise<void> {
  const { jobs } = await connectJobs(context, options)
  const job = await jobs.find(idOrName)
  if (job.taskCount === undefined) return print(context, options, { text: jobText(job), json: job })
  const tasks = await jobs.tasks(job.id)
  const rows = tasks.map(({ index, state, exitCode, reason }) => [
    String(index),
    jobOutcome({ state, exitCode, desired: job.desired }),
    String(exitCode ?? ''),
    reason ?? '',
  ])
  const text = `${jobText(job)}\n\n${textTable(['TASK', 'STATE', 'EXIT', 'REASON'], rows)}`
  print(context, options, { text, json: { ...job, tasks } })
}

export async function stopJobs(
  context: CliContext,
  texts: readonly string[],
  options: Options & StopOptions,
): Promise<void> {
  const { jobs } = await connectJobs(context, options)
  const { task, force = false } = options
  await jobs.withEach(texts, async (id) => {
    if (task !== undefined) await jobs.stopTask(id, task)
    const job = await (task === undefined ? jobs.stop({ id }, force) : jobs.get(id))
    print(context, options, { text: `${job.id}  ${jobOutcome(job)}`, json: job })
  })
}

function runTime({ startedAt, endedAt }: OwnJob): string {
  if (startedAt === null) return ''
  const until = endedAt === null ? Date.now() : Date.parse(endedAt)
  return `${Math.max(0, Math.round((until - Date.parse(startedAt)) / 1000))} s`
}
