import { jobOutcome } from '../../jobs/job-outcome.ts'
import { parseUsedPrograms, SESSION_MARK } from '../../environments/used-programs.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { ownCommand } from '../../system/own-command.ts'
import type { CliContext } from '../context.ts'
import { printSubmitted } from './job-logs.ts'
import { connectJobs, type Options } from '../client/job-clients.ts'
import { clusterText, jobText, maintenanceText, withWarnings } from './job-texts.ts'
import { type OwnJob, OwnJobs } from '../client/own-jobs.ts'
import { print, textTable } from '../print.ts'
import { fetchPreview, programNotes, warningNotes } from './program-notes.ts'
import { withoutMissing } from '../options/resource-flags.ts'
import { isInSession } from '../client/connect.ts'
import { readSentText } from './sent-text.ts'
import { toJobBody, type NewJobOptions, SUBMIT_MS, type JobArguments } from './job-body.ts'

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
  const { name, kind, kernel } = options
  const body = { ...toJobBody(context, wanted), ...withoutMissing({ name }) }
  const clients = await connectJobs(context, options)
  const text =
    body.script && isInSession(context, options) ? await readSentText(body.script, kind) : undefined
  const job = await new OwnJobs({ client: clients.api.waitingUpTo(SUBMIT_MS) }).submit(body, text)
  if (job.maintenance) context.stderr.write(`${maintenanceText(job)}\n`)
  const ofSession = context.environment['ATELIER_PROGRAMS']
  const image = context.environment['ATELIER_IMAGE']
  if (image !== undefined && job.options?.image == null) {
    context.stderr.write(
      `atelier: Warning: The job runs outside the image of this session. To run it there, add --image ${image}.\n`,
    )
  } else if (ofSession !== undefined) {
    const preview = await fetchPreview(clients.api, body)
    const notes = [
      ...programNotes(preview.items, parseUsedPrograms(ofSession, SESSION_MARK)),
      // A followed job prints its warnings itself.
      ...(options.follow ? [] : warningNotes(preview, kernel)),
    ]
    for (const note of notes) context.stderr.write(`atelier: ${note}\n`)
  }
  await printSubmitted(context, options, job, clients)
}

/** Submits a job again and prints the id of the new job or, with --follow, its output. */
export async function runAgain(
  context: CliContext,
  idOrName: string,
  options: Options & RunAgainOptions,
): Promise<void> {
  const clients = await connectJobs(context, options)
  const jobs = new OwnJobs({ client: clients.api.waitingUpTo(SUBMIT_MS) })
  const job = await jobs.withId(idOrName, (id) => jobs.runAgain(id, options.sameImage))
  await printSubmitted(context, options, job, clients)
}

export async function listJobs(context: CliContext, options: Options & ListOptions): Promise<void> {
  const { state, failed, allUsers, limit } = options
  const { jobs } = await connectJobs(context, options)
  const items = await jobs.list({
    limit,
    ...(state && { state: state.join(',') }),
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
  print(context, options, { text, json: { items } })
  if (state?.includes('Failed') && !state.includes('Finished')) {
    context.stderr.write(
      'atelier: --state takes the states of the API, in which a script that exits with an error is Finished. To list such jobs too, use --failed instead of --state.\n',
    )
  }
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

export async function stopJob(
  context: CliContext,
  idOrName: string,
  options: Options & StopOptions,
): Promise<void> {
  const { jobs } = await connectJobs(context, options)
  const { task, force = false } = options
  const job = await jobs.withId(idOrName, async (id) => {
    if (task === undefined) return jobs.stop({ id }, force)
    await jobs.stopTask(id, task)
    return jobs.get(id)
  })
  print(context, options, { text: `${job.id}  ${jobOutcome(job)}`, json: job })
}

function runTime({ startedAt, endedAt }: OwnJob): string {
  if (startedAt === null) return ''
  const until = endedAt === null ? Date.now() : Date.parse(endedAt)
  return `${Math.max(0, Math.round((until - Date.parse(startedAt)) / 1000))} s`
}
