import { setTimeout as delay } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import { AtelierError } from '../../errors.ts'
import type { JobUsage } from '../../launcher/service/job.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Log } from '../../log.ts'
import { type HeldLock, tryLock } from '../../system/process-lock.ts'
import type { JobBatch } from '../batch/job-batch.ts'
import { lastErrorLine } from './last-error-line.ts'
import type { OutputFiles } from './output-files.ts'
import { OutputCollector } from './output-collector.ts'
import { MIN_ROOM, type OutputRoom } from './output-room.ts'
import { UsageCollector } from './usage-collector.ts'
import type { UsageTotals } from './usage-writer.ts'
import { INCOMPLETE_OUTPUT } from '../job-sentences.ts'

const AGAIN_MS = 500

/**
 * Waits for a lock, for example if an earlier process of the same node is still ending. Returns
 * undefined if `signal` is aborted. An error is logged only once.
 */
async function holdLock(
  file: string,
  { signal, log }: { readonly signal: AbortSignal; readonly log: Log },
): Promise<HeldLock | undefined> {
  let isTold = false
  while (!signal.aborted) {
    try {
      const lock = await tryLock(file)
      if (lock !== undefined) return lock
    } catch (error) {
      if (!isTold) log.error({ err: error, file }, 'cannot store the output of jobs')
      isTold = true
    }
    await delay(AGAIN_MS, undefined, { signal }).catch(() => undefined)
  }
  return undefined
}

/** How long the end of a job waits for more output, in ms since the last output. */
const PATIENCE_MS = 10_000
/** How often it checks in that time that the Launcher answers. */
const CHECKS = 2

/** Totals of a job that has ended. */
interface OutputTotals extends UsageTotals {
  /** Null if unknown. */
  readonly outputBytes: number | null
  /** The last line on stderr of a job that ended with an error. */
  readonly lastError?: string | undefined
  readonly warnings?: readonly string[]
}

interface FollowedJob {
  readonly id: string
  readonly user: string
  /** The id of its Launcher job; null while unknown. */
  readonly jobId: string | null
  readonly exitCode?: number | null
  readonly batch?: JobBatch
}

interface Followed {
  readonly user: string
  readonly output: OutputCollector
  readonly usage: UsageCollector
  /** Resolves when everything is stored, or following has stopped. */
  readonly kept: Promise<void>
}

export interface RoomRequest {
  readonly user: string
  readonly size: number
  readonly needed: number
  /** The sizes of the user's outputs that this node is storing, by job. They include this one. */
  readonly growing: ReadonlyMap<string, number>
}

interface JobOutputsDeps {
  readonly filesOf: (id: string) => OutputFiles
  /**
   * A lock held while writing, because two processes of one node must not write at the same time.
   */
  readonly lockFile: string
  readonly launcher: Pick<LauncherClusters, 'get' | 'output' | 'usageOf' | 'discardOutput'>
  /** Returns how large an output may become. */
  readonly room: (request: RoomRequest) => Promise<OutputRoom>
  /** Called with each measurement of a job. */
  readonly measured?: ((usage: JobUsage) => void) | undefined
  readonly log: Log
  /** In ms; default PATIENCE_MS. */
  readonly patience?: number
}

/** Stores the output and resource use of this node's jobs. */
export class JobOutputs {
  readonly #deps: JobOutputsDeps
  readonly #patience: number
  readonly #followed = new Map<string, Followed>()
  /** The Launcher's ids of the jobs whose long output is stored, until their end is in the database. */
  readonly #storedTwice = new Map<string, string>()
  /** The latest of these ids whose copy is deleted. A step with an outdated row would otherwise wait for that copy forever. */
  readonly #discarded = new LRUCache<string, true>({ max: 10_000 })
  readonly #stopping = new AbortController()
  #locking: Promise<HeldLock | undefined> | undefined

  constructor(deps: JobOutputsDeps) {
    this.#deps = deps
    this.#patience = deps.patience ?? PATIENCE_MS
  }

  /** Starts to follow a job if the Launcher knows it. Can be called repeatedly. */
  follow({ id, user, jobId }: FollowedJob): void {
    if (jobId === null || this.#stopping.signal.aborted || this.#followed.has(id)) return
    if (this.#discarded.has(jobId)) return
    const files = this.#deps.filesOf(id)
    const deps = {
      runId: jobId,
      files,
      launcher: this.#deps.launcher,
      log: this.#deps.log,
    }
    const room = (size: number, needed: number) =>
      this.#deps.room({ user, size, needed, growing: this.#sizesOf(user) })
    const output = new OutputCollector({ ...deps, id, room })
    const usage = new UsageCollector({ ...deps, measured: this.#deps.measured })
    const kept = this.#keep(output, usage).then(() => {
      if (output.isComplete && output.size > MIN_ROOM) this.#storedTwice.set(id, jobId)
    })
    this.#followed.set(id, { user, output, usage, kept })
  }

  #sizesOf(user: string): ReadonlyMap<string, number> {
    const own = [...this.#followed].filter(([, followed]) => followed.user === user)
    return new Map(own.map(([id, { output }]) => [id, output.size]))
  }

  /** Returns the warnings that a followed job has printed so far. */
  warningsOf(id: string): readonly string[] {
    return this.#followed.get(id)?.output.warnings ?? []
  }

  /** True while some output of the job may not be stored yet. */
  isFollowing(id: string): boolean {
    return this.#followed.has(id)
  }

  /**
   * Resolves with the totals of an ended job when its output is stored, or after 10 s without new
   * output. Storing continues in the background if necessary. Throws NODE_STOPPING after `stop` was
   * called.
   */
  async finish(job: FollowedJob): Promise<OutputTotals> {
    if (this.#stopping.signal.aborted) throw new AtelierError('NODE_STOPPING')
    this.follow(job)
    const followed = this.#followed.get(job.id)
    if (followed === undefined)
      return { outputBytes: null, cpuSeconds: null, peakMemoryBytes: null }
    const { output, usage } = followed
    await this.#untilQuiet(followed, job.jobId ?? '')
    if (!output.isComplete && this.#stopping.signal.aborted) throw new AtelierError('NODE_STOPPING')
    if (!output.isComplete)
      this.#deps.log.warn({ job: job.id }, 'the output of a job is not completely stored')
    await usage.stop()
    const ended = this.ended(job.id)
    if (output.isComplete) await ended
    const lastError = job.exitCode ? await this.#lastError(job) : undefined
    const warnings = output.isComplete ? output.warnings : [INCOMPLETE_OUTPUT, ...output.warnings]
    return { ...usage.totals, outputBytes: output.size, lastError, warnings }
  }

  /** Forgets an ended job when its output is stored. */
  async ended(id: string): Promise<void> {
    const followed = this.#followed.get(id)
    if (followed === undefined) return
    await followed.kept
    await followed.usage.stop()
    if (this.#followed.get(id) === followed) this.#followed.delete(id)
  }

  /** Like `ended`, for a job whose end is in the database. The Launcher may then delete its own copy of the output. */
  async recorded(id: string): Promise<void> {
    await this.ended(id)
    const runId = this.#storedTwice.get(id)
    if (runId === undefined) return
    this.#storedTwice.delete(id)
    this.#discarded.set(runId, true)
    await this.#deps.launcher.discardOutput(runId).catch((error: unknown) => {
      this.#deps.log.debug({ err: error, job: id }, 'the copy of an output stays until it expires')
    })
  }

  /** Stops following all jobs. Output written in the meantime is read after the restart. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    const all = [...this.#followed.values()]
    await Promise.all(all.flatMap(({ output, usage }) => [output.stop(), usage.stop()]))
    await (await this.#locking)?.release()
  }

  /** Only time in which output could arrive and be stored counts as quiet, so not an outage of the Launcher or a full disk. */
  async #untilQuiet({ output, kept }: Followed, runId: string): Promise<void> {
    let isOver = false
    const over = kept.then(() => (isOver = true))
    for (let quiet = 0; quiet < CHECKS && !isOver;) {
      const { taken } = output
      const waiting = new AbortController()
      const { signal } = waiting
      let isAnswered = false
      // Most outputs are complete within the first wait, which therefore asks nothing.
      const wait = () => delay(this.#patience / CHECKS / 2, undefined, { signal })
      const check = wait()
        .then(() => {
          this.#deps.launcher.get(runId).then(
            () => (isAnswered = true),
            () => undefined,
          )
          return wait()
        })
        .catch(() => undefined)
      await Promise.race([over, check])
      waiting.abort()
      quiet = isAnswered && !output.isTroubled && taken === output.taken ? quiet + 1 : 0
    }
  }

  async #lastError({ id, batch }: FollowedJob): Promise<string | undefined> {
    const { files, array } = batch?.applied ?? {}
    // The output of an array ends with its last task, which may have succeeded.
    const isJoined = !array && !!files?.output && ['', files.output].includes(files.error)
    try {
      return await lastErrorLine(this.#deps.filesOf(id), isJoined)
    } catch (error) {
      this.#deps.log.warn({ err: error, job: id }, 'cannot read the last error line of a job')
      return undefined
    }
  }

  async #keep(output: OutputCollector, usage: UsageCollector): Promise<void> {
    this.#locking ??= holdLock(this.#deps.lockFile, {
      signal: this.#stopping.signal,
      log: this.#deps.log,
    })
    if ((await this.#locking) === undefined) return
    usage.start()
    await output.start()
  }
}
