import { setTimeout as delay } from 'node:timers/promises'
import { fromWholeCharacter } from '../../service/frames.ts'
import { isFinalStatus } from '../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { RequestOf } from '../../service/plugin-requests.ts'
import type { OutputResponse, OutputSource } from '../kit/output-response.ts'
import type { JobRecord } from '../kit/job-record.ts'
import { OutputDecoder } from '../kit/output-decoder.ts'
import { ApiRefusal, type KubernetesApi, NoResponse } from './api.ts'
import { startedPod } from './job-state.ts'
import type { KnownJob } from './job-table.ts'
import type { KubernetesJobs } from './jobs.ts'
import { keptFrom, keptOutputOf, type LogSource, logSourceOf } from './kept-output.ts'

/** The time between two attempts to read a log, in ms. */
const RETRY_AFTER = 1_000
/** After this time without output, the connection may be dead, so it is opened again. In ms. */
const SILENCE = 300_000
/** The number of lines from which the end of a log is taken. */
const TAIL_LINES = 1_000

interface JobOutputDeps {
  readonly jobs: KubernetesJobs
  readonly api: KubernetesApi
}

/** Streams the output of jobs from the logs of Kubernetes, which do not separate standard output and error, or from what a Job has kept. */
export class JobOutput implements OutputSource {
  readonly #deps: JobOutputDeps

  constructor(deps: JobOutputDeps) {
    this.#deps = deps
  }

  async send(request: RequestOf<6>, response: OutputResponse): Promise<void> {
    const { jobs } = this.#deps
    const job = jobs.find(request)
    if (request.tailBytes !== undefined) {
      await response.send('mixed', await this.#tail(job, request.tailBytes))
      return response.complete()
    }
    for await (const text of this.#follow(job.record, response.signal)) {
      if (response.signal.aborted) return
      await response.send('mixed', text)
    }
    if (response.signal.aborted) return
    await response.complete()
    jobs.noteDelivery(job.record.id)
  }

  /** Yields the whole output of a job until its end. After a break it continues at the same byte. */
  async *#follow({ id, tags }: JobRecord, signal: AbortSignal): AsyncGenerator<string> {
    const decoder = new OutputDecoder(tags)
    let position = 0
    for (;;) {
      const job = await this.#started(id, signal)
      if (job === undefined) return
      const isLast = isFinalStatus(job.record.status)
      const source = logSourceOf(job.pods)
      const kept = keptOutputOf(job.job)
      if (source === undefined || (kept !== undefined && kept.skipped <= position)) break
      try {
        let seen = 0
        for await (const bytes of this.#log(source, { follow: !isLast }, signal)) {
          const fresh = bytes.subarray(Math.max(0, position - seen))
          seen += bytes.length
          position += fresh.length
          const text = decoder.write(fresh)
          if (text !== '') yield text
        }
        if (isLast || signal.aborted || (await this.#hasEnded(id, signal))) return
      } catch (error) {
        // The pod is gone, and its log with it.
        if (error instanceof ApiRefusal && isLast) break
        if (!(error instanceof NoResponse || error instanceof ApiRefusal)) throw error
        await delay(RETRY_AFTER, undefined, { signal }).catch(() => {})
      }
    }
    const kept = await this.#kept(id)
    if (kept !== undefined) yield decoder.write(keptFrom(kept, position))
  }

  /** Returns what a job has kept of its output. Its pod may be gone before the changed Job is reported. */
  async #kept(id: string) {
    const { jobs } = this.#deps
    const { job } = jobs.find({ jobId: id, username: '*' })
    return keptOutputOf(job) ?? keptOutputOf((await jobs.reread(id))?.job ?? job)
  }

  /** Returns the end of the output so far. */
  async #tail({ job, pods, record }: KnownJob, bytes: number): Promise<string> {
    const source = logSourceOf(pods)
    const kept = keptOutputOf(job)
    const isEnough = kept !== undefined && (kept.skipped === 0 || kept.bytes.length >= bytes)
    const end =
      source === undefined || isEnough
        ? (await this.#kept(record.id))?.bytes
        : await this.#lastLines(source)
    if (end === undefined) {
      throw new PluginError(PLUGIN_ERROR.outputNotFound, 'The output is not available.')
    }
    return fromWholeCharacter(end.subarray(-bytes)).toString('utf8')
  }

  /** Returns the last lines of a log; undefined if it cannot be read. */
  async #lastLines(source: LogSource): Promise<Buffer | undefined> {
    const parts: Buffer[] = []
    try {
      for await (const part of this.#log(source, { tailLines: TAIL_LINES })) parts.push(part)
      return Buffer.concat(parts)
    } catch {
      return undefined
    }
  }

  #log(
    { pod, container }: LogSource,
    query: Readonly<Record<string, boolean | number>>,
    signal?: AbortSignal,
  ): AsyncGenerator<Buffer> {
    const { api } = this.#deps
    const path = api.path('api/v1', 'pods', pod, 'log')
    const all = { container, ...query }
    return api.stream(path, { query: all, signal, silence: SILENCE })
  }

  /** Waits until a job has started or ended, and returns it. Returns undefined if `signal` is aborted before that. */
  #started(id: string, signal: AbortSignal): Promise<KnownJob | undefined> {
    const find = () => {
      const job = this.#deps.jobs.find({ jobId: id, username: '*' })
      const hasStarted = startedPod([...job.pods.values()]) !== undefined
      return hasStarted || isFinalStatus(job.record.status) ? job : undefined
    }
    return this.#when(find, signal)
  }

  /** Returns whether a job ends soon after its log. */
  async #hasEnded(id: string, closed: AbortSignal): Promise<boolean> {
    const signal = AbortSignal.any([closed, AbortSignal.timeout(RETRY_AFTER)])
    const find = () => {
      const { record } = this.#deps.jobs.find({ jobId: id, username: '*' })
      return isFinalStatus(record.status) || undefined
    }
    return (await this.#when(find, signal)) ?? false
  }

  /** Waits until `find` returns a value. Returns undefined if `signal` is aborted before that. */
  #when<T>(find: () => T | undefined, signal: AbortSignal): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const check = () => {
        try {
          const found = find()
          if (found !== undefined || signal.aborted) finish(found)
        } catch (error) {
          unlisten()
          reject(error instanceof Error ? error : new Error(String(error)))
        }
      }
      const finish = (found: T | undefined) => {
        unlisten()
        signal.removeEventListener('abort', check)
        resolve(found)
      }
      const unlisten = this.#deps.jobs.listen(check)
      signal.addEventListener('abort', check, { once: true })
      check()
    })
  }
}
