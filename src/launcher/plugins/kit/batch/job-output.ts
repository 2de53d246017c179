import { once } from 'node:events'
import { join } from 'node:path'
import { pid } from 'node:process'
import { setTimeout as delay } from 'node:timers/promises'
import { isFinalStatus, type JobStatus } from '../../../service/job.ts'
import type { RequestOf } from '../../../service/plugin-requests.ts'
import {
  type OutputResponse,
  type OutputSource,
  type OutputType,
  outputTypes,
} from '../output-response.ts'
import { OutputDecoder } from '../output-decoder.ts'
import type { BatchSystem } from '../batch-system.ts'
import type { AccountCommands } from './commands.ts'
import { accountOf, toBatchJob, type BatchRecord, isArray } from './record.ts'
import type { BatchJobs } from './jobs.ts'

/** How long to wait for an output file that does not exist yet, in ms. */
const RETRY_AFTER = 250
/** After so many attempts, the file must be on the compute node only. */
const TRIES_HERE = 12
/** The longest pause if the compute node does not have the file either, in ms. Each attempt is work for the batch system. */
const MAX_PAUSE = 30_000

export interface StreamDeps {
  readonly system: Pick<BatchSystem, 'inside' | 'idVariable'>
  readonly jobs: BatchJobs
  readonly commands: AccountCommands
}

/** Streams the output of jobs from their files in the homes. */
export class JobOutput implements OutputSource {
  readonly #deps: StreamDeps

  constructor(deps: StreamDeps) {
    this.#deps = deps
  }

  async send(request: RequestOf<6>, response: OutputResponse): Promise<void> {
    const job = this.#deps.jobs.find(request)
    // A job may write both outputs to the same file, which is read only once.
    const types = outputTypes(request).slice(0, job.stdout === job.stderr ? 1 : 2)
    if (request.tailBytes !== undefined) {
      const which = `--bytes=${Math.ceil(request.tailBytes / types.length)}`
      await send(response, types, (type) => this.#read(job, type, which, response))
    } else if (isArray(job)) {
      await this.#sendTasks(job, types, response)
    } else {
      void this.#awaitExit(job, response.signal)
      await send(response, types, (type) => this.#follow(job, type, response))
    }
    await response.complete()
  }

  /** Sends one task after the other, because a node that reconnects skips as many bytes as it has stored. */
  async #sendTasks(
    job: BatchRecord,
    types: readonly OutputType[],
    response: OutputResponse,
  ): Promise<void> {
    let isLineOpen = false
    for (const index of job.runs?.tasks ?? []) {
      const begun = this.#when(job, response.signal, (now) => stateOf(now, index) !== 'Pending')
      if (!begun.signal.aborted) await once(begun.signal, 'abort')
      begun.stop()
      if (response.signal.aborted) return
      if (stateOf(this.#current(job), index) === 'Canceled') continue
      if (types.includes('stdout'))
        await response.send('stdout', `${isLineOpen ? '\n' : ''}[… Task ${index} …]\n`)
      const last = await send(response, types, (type) => this.#follow(job, type, response, index))
      isLineOpen = last.get('stdout')?.endsWith('\n') === false
    }
  }

  /**
   * Yields the whole output of a job or task until its end. After the end it opens the file again, because only then does a file
   * server show everything that another node has written. tail(1) also ends if this plugin is killed.
   */
  async *#follow(
    found: BatchRecord,
    type: OutputType,
    response: OutputResponse,
    task?: number,
  ): AsyncGenerator<string> {
    const closed = response.signal
    const decoder = new OutputDecoder(found.tags)
    const end = this.#when(found, closed, (now) => isFinalStatus(stateOf(now, task)))
    const file = task === undefined ? found[type] : `${found[type]}-${task}`
    const mayBeAway = task === undefined && 'inside' in this.#deps.system
    let position = 0
    let tries = 0
    let pause = RETRY_AFTER
    try {
      const job = (await this.#deps.jobs.whenBegun(found.id, end.signal)) ?? found
      for (let isLast = false; !isLast && !closed.aborted; tries++) {
        isLast = end.signal.aborted
        const from = `--bytes=+${position + 1}`
        const isAway = position === 0 && tries > TRIES_HERE && mayBeAway
        const wait = isAway ? ['--follow'] : ['--follow', `--pid=${pid}`]
        const args = isLast ? [from] : [...wait, from]
        const where = isAway && !isLast ? 'there' : 'here'
        for await (const bytes of this.#tail(
          job,
          file,
          args,
          isLast ? closed : end.signal,
          where,
        )) {
          position += bytes.length
          const text = decoder.write(bytes)
          if (text !== '') yield text
        }
        if (isAway) pause = Math.min(2 * pause, MAX_PAUSE)
        if (!isLast) await delay(pause, undefined, { signal: end.signal }).catch(() => {})
      }
    } finally {
      end.stop()
    }
  }

  /** Reports when the job writes its exit code, so that a stream ends soon even if the batch system is rarely asked. */
  async #awaitExit(job: BatchRecord, closed: AbortSignal): Promise<void> {
    const { jobs } = this.#deps
    const end = this.#when(job, closed, ({ status }) => isFinalStatus(status))
    try {
      if ((await jobs.whenBegun(job.id, end.signal)) === undefined) return
      const args = ['--follow=name', '--retry', `--pid=${pid}`]
      const code = this.#tail(job, join(job.folder, 'exit-code'), args, end.signal)
      if (!(await code.next()).done) jobs.expectEnd(job.id)
      await code.return(undefined)
    } catch {
      // The next look finds the end too.
    } finally {
      end.stop()
    }
  }

  /** Yields the output that this argument of tail(1) selects. */
  async *#read(
    job: BatchRecord,
    type: OutputType,
    which: string,
    { signal }: Pick<OutputResponse, 'signal'>,
  ): AsyncGenerator<string> {
    const decoder = new OutputDecoder()
    for await (const bytes of this.#tail(job, job[type], [which], signal))
      yield decoder.write(bytes)
  }

  /**
   * Runs tail(1) as the user, because root may not read homes on a file server, and a link must not lead to the files of
   * others. It runs on this server, or in a small step of the job on its compute node. Ends without an error if the file does not
   * exist, or when `signal` is aborted.
   */
  async *#tail(
    job: BatchRecord,
    file: string,
    args: readonly string[],
    signal: AbortSignal,
    where: 'here' | 'there' = 'here',
  ): AsyncGenerator<Buffer> {
    const { system, commands } = this.#deps
    const words = ['tail', ...args, '--', file]
    const inside = where === 'there' ? system.inside?.(toBatchJob(job), words) : undefined
    const tail = commands.start(inside ?? { words }, accountOf(job))
    tail.on('error', () => tail.stdout.destroy())
    const stop = () => {
      // SIGTERM lets the batch system end the step.
      tail.kill(where === 'here' ? 'SIGKILL' : 'SIGTERM')
      tail.stdout.destroy()
    }
    signal.addEventListener('abort', stop, { once: true })
    if (signal.aborted) stop()
    try {
      for await (const bytes of tail.stdout) yield bytes as Buffer
    } catch (error) {
      // Destroying the pipe ends the loop with an error.
      if (!signal.aborted && tail.exitCode === null && tail.pid !== undefined) throw error
    } finally {
      signal.removeEventListener('abort', stop)
      stop()
    }
  }

  #current(job: BatchRecord): BatchRecord {
    return this.#deps.jobs.find({ jobId: job.id, username: '*' })
  }

  /** Returns a signal that is aborted when the job meets the condition or `closed` is aborted. */
  #when(
    job: BatchRecord,
    closed: AbortSignal,
    isMet: (now: BatchRecord) => boolean,
  ): { signal: AbortSignal; stop(): void } {
    const end = new AbortController()
    const abort = () => end.abort()
    closed.addEventListener('abort', abort, { once: true })
    const check = (now: BatchRecord) => {
      if (closed.aborted || (now.id === job.id && isMet(now))) abort()
    }
    check(this.#current(job))
    const unlisten = this.#deps.jobs.listen(check)
    return {
      signal: end.signal,
      stop: () => {
        unlisten()
        closed.removeEventListener('abort', abort)
      },
    }
  }
}

/** Sends the texts of these outputs side by side. Returns the last text of each. */
async function send(
  response: OutputResponse,
  types: readonly OutputType[],
  textsOf: (type: OutputType) => AsyncIterable<string>,
): Promise<ReadonlyMap<OutputType, string>> {
  const last = new Map<OutputType, string>()
  await Promise.all(
    types.map(async (type) => {
      for await (const text of textsOf(type)) {
        if (response.signal.aborted) return
        last.set(type, text)
        await response.send(type, text)
      }
    }),
  )
  return last
}

function stateOf({ status, tasks }: BatchRecord, task: number | undefined): JobStatus {
  if (task === undefined) return status
  const state = tasks?.find(({ index }) => index === task)?.state ?? 'Pending'
  return isFinalStatus(status) && !isFinalStatus(state) ? 'Canceled' : state
}
