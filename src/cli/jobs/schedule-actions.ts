import type { PublishedJson } from '../../api/publications/published.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { ownCommand } from '../../system/own-command.ts'
import type { ConfigOptions } from '../options/config-options.ts'
import { connect } from '../client/connect.ts'
import type { CliContext } from '../context.ts'
import type { JsonOption } from '../describe.ts'
import { CommandFailure } from '../failure.ts'
import { OwnSchedules, type OwnSchedule } from '../client/own-schedules.ts'
import { print, textTable } from '../print.ts'
import { publicUrl } from '../publications/public-url.ts'
import { type ReaderOptions, toReaders } from '../publications/publish.ts'
import { withoutMissing } from '../options/resource-flags.ts'
import type { UserOption } from '../options/user-option.ts'
import { withWarnings } from './job-texts.ts'
import { fetchPreview, warningNotes } from './program-notes.ts'
import {
  toJobFields,
  type JobOptions,
  type NewJobOptions,
  SUBMIT_MS,
  type JobArguments,
} from './job-body.ts'
import { decidingRun, FILE_MISSING, successCount } from '../../jobs/schedules/last-runs.ts'
import { prepareJob } from './new-job.ts'

type Options = ConfigOptions & JsonOption & UserOption

export interface EditOptions extends JobOptions {
  readonly cron?: string
  /** The schedule to follow. */
  readonly after?: string
  readonly timeZone?: string
  readonly name?: string
  readonly missed?: string
  readonly overlap?: string
}

export interface CreateOptions extends EditOptions, NewJobOptions, ReaderOptions {
  /** The name of the publication of its results. */
  readonly publish?: string
  readonly code?: boolean
  readonly paused?: boolean
}

export async function createSchedule(
  context: CliContext,
  wanted: JobArguments<CreateOptions>,
): Promise<void> {
  const { options } = wanted
  if ((options.cron ?? options.after) === undefined)
    throw new CommandFailure('USAGE', 'Say when the schedule runs, with --cron or --after.')
  const publishing = { name: options.publish, readers: toReaders(options), showsCode: options.code }
  if (publishing.name === undefined && (publishing.readers ?? publishing.showsCode) !== undefined)
    throw new CommandFailure(
      'USAGE',
      '--to, --everybody, --private and --code need --publish. For mail, use --send-to.',
    )
  const { api: client, body: request } = await prepareJob(context, wanted)
  const schedules = new OwnSchedules({ client: client.waitingUpTo(SUBMIT_MS) })
  const body = {
    timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    ...(await timing(options, schedules)),
    enabled: options.paused !== true,
    request,
  }
  const schedule = await schedules.create(body)
  if (publishing.name !== undefined) {
    const route = `/api/v1/schedules/${schedule.id}/publish`
    const { publication, warnings } = (await client
      .request('POST', route, publishing)
      .catch(async (error: unknown) => {
        await schedules.remove(schedule)
        throw error
      })) as PublishedJson
    const address = publicUrl(context, client, options, publication)
    for (const note of [...warnings, `Each good result will be at ${address}`])
      context.stderr.write(`atelier: ${note}\n`)
  }
  for (const note of warningNotes(await fetchPreview(client, request), options.kernel))
    context.stderr.write(`atelier: ${note}\n`)
  print(context, options, { text: line(schedule), json: schedule })
  await warnOfEnd(context, schedules)
}

export async function listSchedules(context: CliContext, options: Options): Promise<void> {
  const schedules = await own(context, options)
  const items = await schedules.list()
  const warnings = await Promise.all(items.map((each) => schedules.lastWarnings(each)))
  const missing = items.length > 0 ? await schedules.withoutFile() : []
  const rows = items.map((schedule, index) => {
    const { id, name, cron, timeZone, lastProblem, lastRuns } = schedule
    return [
      id,
      name,
      cron,
      timeZone,
      nextRun(schedule),
      lastRuns ? successCount(lastRuns) : '',
      missing.includes(id)
        ? FILE_MISSING
        : withWarnings(lastProblem ?? decidingRun(lastRuns)?.problem ?? null, warnings[index]),
    ]
  })
  const text =
    rows.length === 0
      ? `You have no schedules. Create one with: ${ownCommand('schedule create')}`
      : textTable(['ID', 'NAME', 'CRON', 'TIME ZONE', 'NEXT', 'SUCCEEDED', 'PROBLEM'], rows)
  print(context, options, { text, json: { items } })
  if (items.some(({ enabled }) => enabled)) await warnOfEnd(context, schedules)
}

export async function showSchedule(
  context: CliContext,
  wanted: string,
  options: Options,
): Promise<void> {
  const schedules = await own(context, options)
  const schedule = await schedules.find(wanted)
  const { id, name, cron, timeZone, missed, overlap, request, lastJob, lastRuns = [] } = schedule
  const lastProblem = (await schedules.withoutFile()).includes(id)
    ? FILE_MISSING
    : (schedule.lastProblem ?? decidingRun(lastRuns)?.problem ?? null)
  const { folder, html, keep } = request.results ?? {}
  const files = request.notify?.files?.join(', ')
  const readers = request.notify?.documentTo?.join(', ')
  const python = request.python ?? schedule.pythonEnvironment
  const facts = {
    id,
    name,
    runs: request.script ?? request.command ?? '',
    ...(python && { python }),
    ...(folder && { results: folder }),
    ...(html && { html }),
    ...(keep && { keep }),
    ...(readers && { readers }),
    ...(files && { files }),
    ...(request.retries && { retries: request.retries }),
    ...(schedule.follows ? { after: schedule.follows } : { cron: `${cron} (${timeZone})` }),
    next: nextRun(schedule),
    last: timeOrNever(schedule.lastAt ?? lastRuns.find(({ job }) => job !== null)?.at ?? null),
    job: lastJob ?? 'none',
    missed,
    overlap,
    problem: withWarnings(lastProblem, await schedules.lastWarnings(schedule)) || 'none',
  }
  const text = Object.entries(facts).map(([fact, value]) => `${fact.padEnd(8)} ${value}`)
  const runs = lastRuns.map(({ at, job, outcome, problem }) => [
    formatTime(at),
    job ?? '',
    outcome,
    problem ?? '',
  ])
  if (runs.length > 0) text.push('', textTable(['RUN', 'JOB', 'RESULT', 'PROBLEM'], runs))
  print(context, options, { text: text.join('\n'), json: schedule })
}

export async function editSchedule(
  context: CliContext,
  wanted: string,
  options: Options & EditOptions,
): Promise<void> {
  const schedules = await own(context, options)
  const request = toJobFields(context, options)
  const changes = {
    ...(await timing(options, schedules)),
    ...(Object.keys(request).length > 0 && { request }),
  }
  const changed = await schedules.change(await schedules.find(wanted), changes)
  print(context, options, { text: line(changed), json: changed })
}

/** `atelier schedule pause` and `atelier schedule resume` */
export async function setEnabled(
  context: CliContext,
  wanted: string,
  enabled: boolean,
  options: Options,
): Promise<void> {
  const schedules = await own(context, options)
  const changed = await schedules.change(await schedules.find(wanted), { enabled })
  print(context, options, { text: line(changed), json: changed })
}

export async function runSchedule(
  context: CliContext,
  wanted: string,
  options: Options & { readonly idOnly?: boolean },
): Promise<void> {
  const schedules = await own(context, options)
  const job = await schedules.run(await schedules.find(wanted))
  print(context, options, { text: options.idOnly ? job.id : `${job.id}  ${job.state}`, json: job })
}

export async function deleteSchedule(
  context: CliContext,
  wanted: string,
  options: Options,
): Promise<void> {
  const schedules = await own(context, options)
  const schedule = await schedules.find(wanted)
  await schedules.remove(schedule)
  const { id } = schedule
  print(context, options, { text: `${id}  deleted`, json: { id, deleted: true } })
}

async function own(context: CliContext, options: Options): Promise<OwnSchedules> {
  return new OwnSchedules({ client: (await connect(context, options)).waitingUpTo(SUBMIT_MS) })
}

async function warnOfEnd({ stderr }: CliContext, schedules: OwnSchedules): Promise<void> {
  const end = await schedules.accessEnd()
  if (end === null) return
  stderr.write(
    `Your schedules and API tokens stop at ${formatTime(end)} unless you sign in with a browser before.\n`,
  )
}

function line(schedule: OwnSchedule): string {
  return `${schedule.id}  ${schedule.enabled ? 'next ' : ''}${nextRun(schedule)}`
}

async function timing(options: EditOptions, schedules: OwnSchedules): Promise<object> {
  const { cron, after, timeZone, name, missed, overlap } = options
  const follows = after === undefined ? undefined : (await schedules.find(after)).id
  return withoutMissing({ cron, follows, timeZone, name, missed, overlap })
}

function nextRun({ enabled, nextAt, follows }: OwnSchedule): string {
  if (!enabled) return 'paused'
  return follows && nextAt === null ? `after ${follows}` : timeOrNever(nextAt)
}

function timeOrNever(time: string | null): string {
  return time === null ? 'never' : formatTime(time)
}
