import { z } from 'zod'
import { jobOutcome } from '../../jobs/job-outcome.ts'
import type { ApiClient } from '../client/api-client.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure, ExitWith } from '../failure.ts'
import { withWork } from '../client/find-work.ts'
import { ownCommand } from '../../system/own-command.ts'
import { followJob } from '../client/follow-job.ts'
import { connectJobs, type Options, type JobClients } from '../client/job-clients.ts'
import { directiveNotes, endOf } from './job-texts.ts'
import { Outage } from '../client/outage.ts'
import { type OwnJob, SETTLED } from '../client/own-jobs.ts'
import { print } from '../print.ts'
import { INCOMPLETE_OUTPUT } from '../../jobs/job-sentences.ts'

const EXIT_INTERRUPTED = 130
/** How long to wait for existing output if the server does not answer, in ms. */
const PATIENCE_MS = 15_000
const linesBody = z.looseObject({ total: z.int(), at: z.int() })

export interface LogOptions {
  readonly follow?: boolean
  readonly tail?: number
  readonly sinceLine?: number
}

/** Prints the output of a job and, with `follow`, new output until the job ends. */
export async function followLogs(
  context: CliContext,
  idOrName: string,
  options: Omit<Options, 'json'> & LogOptions,
): Promise<void> {
  const clients = await connectJobs(context, options)
  const { id, state, warnings } = await withWork(clients, idOrName, {
    job: (job) => clients.jobs.get(job),
    sweep: async (sweep) => {
      await clients.sweeps.get(sweep)
      throw new CommandFailure(
        'USAGE',
        `${idOrName} is a sweep, and each of its jobs has its own output. To list them, run: ${ownCommand(`job show ${sweep}`)}`,
      )
    },
  })
  const from = await firstByte(clients.api, id, options)
  // A node may still be storing the output of a job that has ended.
  const hasEnded = SETTLED.has(state) && state !== 'Lost'
  const until = options.follow ? 'end' : 'now'
  await follow(context, clients, { id, from, until, hasEnded, mayHaveOutput: true })
  if (warnings?.includes(INCOMPLETE_OUTPUT)) context.stderr.write(`atelier: ${INCOMPLETE_OUTPUT}\n`)
  if (options.follow) await endAs(context, {}, id, clients)
}

async function firstByte(
  client: ApiClient,
  id: string,
  { tail, sinceLine }: LogOptions,
): Promise<number> {
  if (tail === undefined && sinceLine === undefined) return 0
  const look = async (from: number) => {
    const path = `/api/v1/jobs/${encodeURIComponent(id)}/lines?from=${from}&count=1`
    return linesBody.parse(await client.request('GET', path))
  }
  if (sinceLine !== undefined) return (await look(sinceLine - 1)).at
  const { total } = await look(0)
  return (await look(Math.max(0, total - (tail ?? 0)))).at
}

/** Prints the id and state of a new job or, with `follow`, its output; then exits with its exit code. */
export async function printSubmitted(
  context: CliContext,
  options: Options & { readonly follow?: boolean; readonly idOnly?: boolean },
  job: OwnJob,
  clients: JobClients,
): Promise<void> {
  for (const note of directiveNotes(job)) context.stderr.write(`atelier: ${note}\n`)
  if (!options.follow) {
    print(context, options, {
      text: options.idOnly ? job.id : `${job.id}  ${jobOutcome(job)}`,
      json: job,
    })
    return
  }
  // On standard error, because standard output is for the job's output.
  context.stderr.write(`atelier: Submitted job ${job.id}.\n`)
  const isJson = options.json === true
  await follow(context, clients, { id: job.id, from: 0, until: 'end', isJson })
  await endAs(context, options, job.id, clients)
}

interface Followed {
  readonly id: string
  readonly from: number
  readonly until: 'now' | 'end'
  /** True to wait until the whole output is stored, also with `now`. */
  readonly hasEnded?: boolean
  readonly mayHaveOutput?: boolean
  /** True if standard output is for JSON only. */
  readonly isJson?: boolean
}

async function follow(
  context: CliContext,
  clients: JobClients,
  { isJson = false, hasEnded = false, mayHaveOutput = false, ...wanted }: Followed,
): Promise<void> {
  const { stdout, stderr } = context
  const signal = context.stopSignal()
  const write = async (type: 'stdout' | 'stderr', text: string | Buffer) => {
    if (type === 'stderr' || isJson) stderr.write(text)
    // Waits until the text is written; otherwise all output could pile up in memory.
    else await new Promise<void>((resolve) => stdout.write(text, () => resolve()))
  }
  const outage = new Outage(context)
  const answered = () => outage.over()
  const givesUp = patience(outage, clients, wanted)
  try {
    await followJob({
      client: clients.api,
      ...wanted,
      until: hasEnded ? 'end' : wanted.until,
      mayHaveOutput,
      write,
      answered,
      givesUp,
      signal,
    })
  } catch (error) {
    throw signal.aborted ? new ExitWith(EXIT_INTERRUPTED) : error
  }
}

/**
 * Returns the function that decides when to stop reconnecting. It never waits for a lost job. Existing output is worth
 * a short wait; new output is worth any wait.
 */
function patience(
  outage: Outage,
  { jobs }: JobClients,
  { id, until }: Pick<Followed, 'id' | 'until'>,
): (error: unknown) => Promise<boolean> {
  return async (error) => {
    if (!(error instanceof CommandFailure)) return false
    if (until === 'now' && outage.lasts > PATIENCE_MS) throw error
    if (until === 'end') outage.failed(error)
    const isLost = (await jobs.get(id).catch(() => undefined))?.state === 'Lost'
    if (until === 'now' && isLost) throw error
    return isLost
  }
}

/** Follows the retries of a job, and exits with the exit code of its last attempt. */
async function endAs(
  context: CliContext,
  options: Options,
  id: string,
  clients: JobClients,
): Promise<void> {
  const { jobs } = clients
  const job = await jobs.ended(id, { outage: new Outage(context), signal: context.stopSignal() })
  if (job.retryJob !== undefined) {
    context.stderr.write(`atelier: Job ${id} did not succeed. Its retry is ${job.retryJob}.\n`)
    await follow(context, clients, {
      id: job.retryJob,
      from: 0,
      until: 'end',
      isJson: options.json === true,
    })
    return endAs(context, options, job.retryJob, clients)
  }
  if (job.repeats !== undefined)
    for (const change of (await jobs.record(id)).changes)
      context.stderr.write(`atelier: Since job ${job.repeats}: ${change}\n`)
  const { code, sentence } = endOf(job)
  if (sentence !== undefined) context.stderr.write(`atelier: ${sentence}\n`)
  if (options.json) context.stdout.write(`${JSON.stringify(job)}\n`)
  if (code !== 0) throw new ExitWith(code)
}
