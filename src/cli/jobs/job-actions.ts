import { progressWords, sweepOutcome } from '../../jobs/groups/sweep-words.ts'
import { hasSucceeded, jobOutcome } from '../../jobs/job-outcome.ts'
import { parseUsedPrograms, SESSION_MARK } from '../../environments/used-programs.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { ownCommand } from '../../system/own-command.ts'
import type { CliContext } from '../context.ts'
import { printSubmitted } from './job-logs.ts'
import { findWork, withEachWork, withWork } from '../client/find-work.ts'
import { connectJobs, jobClients, type JobClients, type Options } from '../client/job-clients.ts'
import {
  clusterText,
  endOf,
  factLines,
  jobText,
  maintenanceText,
  runTime,
  withWarnings,
} from './job-texts.ts'
import type { OwnJob } from '../client/own-jobs.ts'
import { print, textTable } from '../print.ts'
import { fetchPreview, programNotes, warningNotes } from './program-notes.ts'
import { type ResourceFlags, toResourceFields, withoutMissing } from '../options/resource-flags.ts'
import { Outage } from '../client/outage.ts'
import { CommandFailure, ExitWith } from '../failure.ts'
import {
  awaitSweep,
  printSubmittedSweep,
  showSweep,
  sweepLine,
  type SweepOptions,
  sweepTableOf,
} from './sweep-actions.ts'
import { prepareJob } from './new-job.ts'
import { type NewJobOptions, SUBMIT_MS, type JobArguments } from './job-body.ts'

export interface SubmitOptions extends NewJobOptions, SweepOptions {
  readonly after?: readonly string[]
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

export interface ShowOptions {
  readonly packages?: boolean
}

export interface StopOptions {
  readonly force?: boolean
  readonly reason?: string
  readonly task?: string
}

export interface RunAgainOptions extends Pick<ResourceFlags, 'cpus' | 'memory' | 'time'> {
  readonly failed?: boolean
  readonly sameImage?: boolean
  readonly follow?: boolean
  readonly idOnly?: boolean
}

/** Submits a job or a sweep, and prints its id or, with --follow, its output. */
export async function submitJob(
  context: CliContext,
  wanted: JobArguments<SubmitOptions>,
): Promise<void> {
  const { options } = wanted
  const table = await sweepTableOf(wanted)
  const { api, body: request, textBase64 } = await prepareJob(context, wanted, table?.rows.flat())
  const clients = jobClients(api)
  const patient = jobClients(api.waitingUpTo(SUBMIT_MS))
  const earlier =
    options.after && (await findWork(clients, options.after, { prefersUnfinished: true }))
  const body = {
    ...request,
    ...withoutMissing({ name: options.name, after: earlier?.map(({ id }) => id) }),
  }
  if (table !== undefined) {
    const sweep = await patient.sweeps.submit({ ...body, textBase64 }, table)
    await printNotes(context, options, { body, image: request.options?.image }, clients)
    return printSubmittedSweep(context, options, sweep, clients)
  }
  const job = await patient.jobs.submit(body, textBase64)
  if (job.maintenance)
    context.stderr.write(`${maintenanceText(job)}
`)
  await printNotes(context, options, { body, image: job.options?.image }, clients)
  await printSubmitted(context, options, job, clients)
}

/** Says how the programs of a submitted job differ from those of this session. */
async function printNotes(
  context: CliContext,
  options: SubmitOptions,
  job: { readonly body: object; readonly image: string | null | undefined },
  { api }: JobClients,
): Promise<void> {
  const ofSession = context.environment['ATELIER_PROGRAMS']
  const image = context.environment['ATELIER_IMAGE']
  if (image !== undefined && job.image == null && options.inherit !== false) {
    context.stderr.write(
      `atelier: Warning: The job runs outside the image of this session. To run it there, add --image ${image}.\n`,
    )
  } else if (ofSession !== undefined) {
    const preview = await fetchPreview(api, job.body)
    const notes = [
      ...programNotes(preview, parseUsedPrograms(ofSession, SESSION_MARK)),
      // A followed job prints its warnings itself.
      ...(options.follow ? [] : warningNotes(preview, options.kernel)),
    ]
    for (const note of notes) context.stderr.write(`atelier: ${note}\n`)
  }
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
  const { jobs, sweeps } = jobClients(clients.api.waitingUpTo(SUBMIT_MS))
  const { failed = false, sameImage = false } = options
  const resources = toResourceFields(options).options
  const body = resources && { options: resources }
  await withEachWork(clients, texts, {
    job: async (id) => {
      if (failed) requireFailure(await jobs.get(id))
      await printSubmitted(context, options, await jobs.runAgain(id, sameImage, body), clients)
    },
    sweep: async (id) =>
      printSubmittedSweep(
        context,
        options,
        await sweeps.runAgain(id, { failed, sameImage }, body),
        clients,
      ),
  })
}

function requireFailure(job: OwnJob): void {
  if (job.endedAt !== null && !hasSucceeded(job) && job.retryJob === undefined) return
  const state =
    job.retryJob === undefined ? `is ${jobOutcome(job)}` : `has the retry ${job.retryJob}`
  throw new CommandFailure('STATE_CHANGED', `Job ${job.id} ${state}, so --failed repeats nothing.`)
}

/** Prints how jobs have ended. Exits with the code of the first one that has not succeeded. */
export async function waitForJobs(
  context: CliContext,
  texts: readonly string[],
  options: Options,
): Promise<void> {
  const clients = await connectJobs(context, options)
  const waiting = { outage: new Outage(context), signal: context.stopSignal() }
  const codes: number[] = []
  await withEachWork(clients, texts, {
    job: async (id) => {
      let job = await clients.jobs.ended(id, waiting)
      while (job.retryJob !== undefined) job = await clients.jobs.ended(job.retryJob, waiting)
      const text = `${job.id}  ${jobOutcome(job)}  ${withWarnings(job.reason, job.warnings)}`
      print(context, options, { text: text.trim(), json: job })
      codes.push(endOf(job).code)
    },
    sweep: async (id) => void codes.push(await awaitSweep(context, options, id, clients)),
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
    // Programs get every job.
    ...(!options.json && { onePerSweep: 'true' as const }),
  })
  const hasIds = items.some(({ clusterJobId }) => clusterJobId !== undefined)
  const rows = items.map((job) => {
    const { id, outcome, exit, ran, cluster, reason } = listedFacts(job)
    return [
      id,
      ...(allUsers ? [job.user] : []),
      job.name,
      outcome,
      exit,
      formatTime(job.createdAt),
      ran,
      ...(hasIds ? [cluster] : []),
      reason,
    ]
  })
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

/** Returns the cells of a job in the list, or those of the sweep for which it stands. */
function listedFacts(job: OwnJob) {
  const { sweep } = job
  if (sweep?.counts !== undefined) {
    const progress = { size: sweep.size, counts: sweep.counts }
    const reason = `Sweep: ${progressWords(progress)}.`
    return {
      id: sweep.id,
      outcome: sweepOutcome(progress),
      exit: '',
      ran: '',
      cluster: job.cluster ?? '',
      reason,
    }
  }
  const reason = [job.waitsFor ?? job.reason, job.retryJob && `Its retry is ${job.retryJob}.`]
  return {
    id: job.id,
    outcome: jobOutcome(job),
    exit: String(job.exitCode ?? ''),
    ran: runTime(job),
    cluster: clusterText(job),
    reason: withWarnings(reason.filter(Boolean).join(' '), job.warnings),
  }
}

export async function showJob(
  context: CliContext,
  idOrName: string,
  options: Options & ShowOptions,
): Promise<void> {
  const clients = await connectJobs(context, options)
  await withWork(clients, idOrName, {
    job: (id) => showOneJob(context, options, id, clients),
    sweep: (id) => showSweep(context, options, id, clients),
  })
}

async function showOneJob(
  context: CliContext,
  options: Options & ShowOptions,
  id: string,
  { jobs }: JobClients,
): Promise<void> {
  const job = await jobs.get(id)
  if (options.packages) {
    const record = await jobs.record(id)
    const rows = record.packages.map(({ language, name, version }) => [language, name, version])
    const text =
      rows.length === 0
        ? 'This job has noted no packages.'
        : textTable(['LANGUAGE', 'PACKAGE', 'VERSION'], rows)
    return print(context, options, { text, json: record })
  }
  const facts = [
    jobText(job),
    options.json || job.startedAt === null ? '' : recordText(await jobs.record(id)),
  ]
    .join('\n')
    .trim()
  if (job.taskCount === undefined) return print(context, options, { text: facts, json: job })
  const tasks = await jobs.tasks(job.id)
  const rows = tasks.map(({ index, state, exitCode, reason }) => [
    String(index),
    jobOutcome({ state, exitCode, desired: job.desired }),
    String(exitCode ?? ''),
    reason ?? '',
  ])
  const text = `${facts}\n\n${textTable(['TASK', 'STATE', 'EXIT', 'REASON'], rows)}`
  print(context, options, { text, json: { ...job, tasks } })
}

function recordText({
  git,
  packages,
  changes,
}: Awaited<ReturnType<JobClients['jobs']['record']>>): string {
  return factLines([
    ['Commit', git && `${git.commit}${git.hasChanges ? ', with uncommitted changes' : ''}`],
    ['Packages', packages.length === 0 ? null : `${packages.length}; to list them, add --packages`],
    ...changes.map((change) => ['Changed', change] as const),
  ])
}

export async function stopJobs(
  context: CliContext,
  texts: readonly string[],
  options: Options & StopOptions,
): Promise<void> {
  const clients = await connectJobs(context, options)
  const { jobs, sweeps } = clients
  const { task, force = false, reason } = options
  await withEachWork(clients, texts, {
    job: async (id) => {
      if (task !== undefined) await jobs.stopTask(id, task)
      const job = await (task === undefined ? jobs.stop({ id }, { force, reason }) : jobs.get(id))
      print(context, options, { text: `${job.id}  ${jobOutcome(job)}`, json: job })
    },
    sweep: async (id) => {
      if (task !== undefined) {
        await sweeps.get(id)
        throw new CommandFailure('USAGE', 'A sweep has no tasks. Stop one of its jobs by its id.')
      }
      const sweep = await sweeps.stop(id, { force, reason })
      print(context, options, { text: sweepLine(sweep), json: sweep })
    },
  })
}
