import { join } from 'node:path'
import { pid } from 'node:process'
import { setTimeout as delay } from 'node:timers/promises'
import { isFinalStatus } from '../../../service/job.ts'
import type { RequestOf } from '../../../service/plugin-requests.ts'
import type { Answers } from '../answers.ts'
import { OutputAnswer } from '../output-answer.ts'
import { OutputDecoder } from '../output-decoder.ts'
import type { BatchSystem } from '../batch-system.ts'
import type { AccountCommands } from './commands.ts'
import { accountOf, batchJobOf, type BatchRecord } from './record.ts'
import type { BatchJobs } from './jobs.ts'

type OutputRequest = RequestOf<6>
type OutputType = 'stdout' | 'stderr'

/** How long to wait for an output file that does not exist yet, in ms. */
const RETRY_AFTER = 250
/** After so many attempts, the file must be on the compute node only. */
const TRIES_HERE = 12
/** The longest pause if the compute node does not have the file either, in ms. Each attempt is work for the batch system. */
const LONGEST_PAUSE = 30_000

/** The dependencies of the streams of output and usage. */
export interface StreamParts {
  readonly system: Pick<BatchSystem, 'inside' | 'idVariable'>
  readonly jobs: BatchJobs
  readonly commands: AccountCommands
  readonly answers: Answers
}

/** Streams the output of jobs from their files in the homes. */
export class OutputStream {
  readonly #parts: StreamParts
  readonly #open = new Map<number, OutputAnswer>()

  constructor(parts: StreamParts) {
    this.#parts = parts
  }

  /** Sends the output, which may take as long as the job runs, or closes the stream. Throws PluginError. */
  async handle(request: OutputRequest): Promise<void> {
    const { requestId, acknowledged, tailBytes } = request
    if (request.cancel) return this.#open.get(requestId)?.close()
    if (acknowledged) return this.#open.get(requestId)?.acknowledge(acknowledged)
    const job = this.#parts.jobs.find(request)
    const isPaced = acknowledged !== undefined
    const answer = new OutputAnswer({ answers: this.#parts.answers, requestId, isPaced })
    this.#open.set(requestId, answer)
    try {
      const types = outputTypes(request, job)
      if (tailBytes === undefined) void this.#awaitExit(job, answer.signal)
      await Promise.all(
        types.map(async (type) => {
          const texts =
            tailBytes === undefined
              ? this.#follow(job, type, answer.signal)
              : this.#read(job, type, `--bytes=${Math.ceil(tailBytes / types.length)}`, answer)
          for await (const text of texts) {
            if (answer.signal.aborted) return
            await answer.send(type, text)
          }
        }),
      )
      if (!answer.signal.aborted) await answer.complete()
    } finally {
      this.#open.delete(requestId)
    }
  }

  /** Closes all streams. */
  stop(): void {
    for (const answer of this.#open.values()) answer.close()
  }

  /**
   * Yields the whole output of a job until its end. After the end it opens the file again, because only then does a file
   * server show everything that another node has written. tail(1) also ends if this plugin is killed.
   */
  async *#follow(
    found: BatchRecord,
    type: OutputType,
    closed: AbortSignal,
  ): AsyncGenerator<string> {
    const decoder = new OutputDecoder()
    const end = this.#endOf(found, closed)
    let position = 0
    let tries = 0
    let pause = RETRY_AFTER
    try {
      const job = (await this.#parts.jobs.whenBegun(found.id, end.signal)) ?? found
      for (let isLast = false; !isLast && !closed.aborted; tries++) {
        isLast = end.signal.aborted
        const from = `--bytes=+${position + 1}`
        const isAway = position === 0 && tries > TRIES_HERE && 'inside' in this.#parts.system
        const wait = isAway ? ['--follow'] : ['--follow', `--pid=${pid}`]
        const args = isLast ? [from] : [...wait, from]
        const where = isAway && !isLast ? 'there' : 'here'
        for await (const bytes of this.#tail(
          job,
          job[type],
          args,
          isLast ? closed : end.signal,
          where,
        )) {
          position += bytes.length
          const text = decoder.write(bytes)
          if (text !== '') yield text
        }
        if (isAway) pause = Math.min(2 * pause, LONGEST_PAUSE)
        if (!isLast) await delay(pause, undefined, { signal: end.signal }).catch(() => {})
      }
    } finally {
      end.stop()
    }
  }

  /** Reports when the job writes its exit code, so that a stream ends soon even if the batch system is rarely asked. */
  async #awaitExit(job: BatchRecord, closed: AbortSignal): Promise<void> {
    const { jobs } = this.#parts
    const end = this.#endOf(job, closed)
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
    { signal }: Pick<OutputAnswer, 'signal'>,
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
    const { system, commands } = this.#parts
    const words = ['tail', ...args, '--', file]
    const inside = where === 'there' ? system.inside?.(batchJobOf(job), words) : undefined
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

  /** Returns a signal that is aborted when the job ends or `closed` is aborted. */
  #endOf(job: BatchRecord, closed: AbortSignal): { signal: AbortSignal; stop(): void } {
    const end = new AbortController()
    const abort = () => end.abort()
    closed.addEventListener('abort', abort, { once: true })
    const check = ({ id, status }: BatchRecord) => {
      if (id === job.id && isFinalStatus(status)) abort()
    }
    const unlisten = this.#parts.jobs.listen(check)
    check(job)
    return {
      signal: end.signal,
      stop: () => {
        unlisten()
        closed.removeEventListener('abort', abort)
      },
    }
  }
}

/** Returns the requested outputs. A job may write both to the same file, which is read only once. */
function outputTypes({ outputType }: OutputRequest, job: BatchRecord): OutputType[] {
  if (outputType === 0) return ['stdout']
  if (outputType === 1) return ['stderr']
  return job.stdout === job.stderr ? ['stdout'] : ['stdout', 'stderr']
}
