import { setTimeout as delay } from 'node:timers/promises'
import { fromWholeCharacter } from '../../service/frames.ts'
import { isFinalStatus } from '../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { RequestOf } from '../../service/plugin-requests.ts'
import type { Answers } from '../kit/answers.ts'
import { OutputAnswer } from '../kit/output-answer.ts'
import { OutputDecoder } from '../kit/output-decoder.ts'
import { ApiRefusal, type KubernetesApi, NoAnswer } from './api.ts'
import { startedPod } from './job-state.ts'
import type { KnownJob } from './job-table.ts'
import type { KubernetesJobs } from './jobs.ts'
import { CONTAINER } from './pod-patch.ts'

/** The time between two attempts to read a log, in ms. */
const RETRY_AFTER = 1_000
/** After this time without output, the connection may be dead, so it is opened again. In ms. */
const SILENCE = 300_000
/** The number of lines from which the end of a log is taken. */
const TAIL_LINES = 1_000

interface OutputStreamParts {
  readonly jobs: KubernetesJobs
  readonly api: KubernetesApi
  readonly answers: Answers
}

/** Streams the output of jobs from the logs of Kubernetes, which do not separate standard output and error. */
export class OutputStream {
  readonly #parts: OutputStreamParts
  readonly #open = new Map<number, OutputAnswer>()

  constructor(parts: OutputStreamParts) {
    this.#parts = parts
  }

  /** Sends the output, which may take as long as the job runs, or closes the stream. Throws PluginError. */
  async handle(request: RequestOf<6>): Promise<void> {
    const { requestId, acknowledged, tailBytes } = request
    if (request.cancel) return this.#open.get(requestId)?.close()
    if (acknowledged) return this.#open.get(requestId)?.acknowledge(acknowledged)
    const { jobs, answers } = this.#parts
    const { record } = jobs.find(request)
    const isPaced = acknowledged !== undefined
    const answer = new OutputAnswer({ answers, requestId, isPaced })
    this.#open.set(requestId, answer)
    try {
      if (tailBytes === undefined) {
        for await (const text of this.#follow(record.id, answer.signal)) {
          if (answer.signal.aborted) return
          await answer.send('mixed', text)
        }
      } else {
        await answer.send('mixed', await this.#tail(jobs.find(request), tailBytes))
      }
      if (!answer.signal.aborted) await answer.complete()
    } finally {
      this.#open.delete(requestId)
    }
  }

  /** Closes all streams. */
  stop(): void {
    for (const answer of this.#open.values()) answer.close()
  }

  /** Yields the whole output of a job until its end. After a break it continues at the same byte. */
  async *#follow(id: string, signal: AbortSignal): AsyncGenerator<string> {
    const decoder = new OutputDecoder()
    let position = 0
    for (;;) {
      const job = await this.#started(id, signal)
      if (job === undefined) return
      const isLast = isFinalStatus(job.record.status)
      try {
        let seen = 0
        for await (const bytes of this.#log(job, { follow: !isLast }, signal)) {
          const fresh = bytes.subarray(Math.max(0, position - seen))
          seen += bytes.length
          position += fresh.length
          const text = decoder.write(fresh)
          if (text !== '') yield text
        }
        if (isLast || signal.aborted || (await this.#hasEnded(id, signal))) return
      } catch (error) {
        // The pod is gone, and its log with it.
        if (error instanceof ApiRefusal && isLast) return
        if (!(error instanceof NoAnswer || error instanceof ApiRefusal)) throw error
        await delay(RETRY_AFTER, undefined, { signal }).catch(() => {})
      }
    }
  }

  /** Returns the end of the output so far. */
  async #tail(job: KnownJob, bytes: number): Promise<string> {
    const parts: Buffer[] = []
    const { signal } = new AbortController()
    try {
      const query = { tailLines: TAIL_LINES }
      for await (const part of this.#log(job, query, signal)) parts.push(part)
    } catch (error) {
      const message = 'The output is not available.'
      throw new PluginError(PLUGIN_ERROR.outputNotFound, message, { cause: error })
    }
    return fromWholeCharacter(Buffer.concat(parts).subarray(-bytes)).toString('utf8')
  }

  #log(
    { pods }: KnownJob,
    query: Readonly<Record<string, boolean | number>>,
    signal: AbortSignal,
  ): AsyncGenerator<Buffer> {
    const { api } = this.#parts
    const name = startedPod([...pods.values()])?.pod.metadata.name ?? ''
    const path = api.path('api/v1', 'pods', name, 'log')
    const all = { container: CONTAINER, ...query }
    return api.stream(path, { query: all, signal, silence: SILENCE })
  }

  /** Waits until a job has started, and returns it. Returns undefined if it never does. */
  async #started(id: string, signal: AbortSignal): Promise<KnownJob | undefined> {
    const find = () => {
      const job = this.#parts.jobs.find({ jobId: id, username: '*' })
      if (startedPod([...job.pods.values()]) !== undefined) return { job }
      return isFinalStatus(job.record.status) ? { job: undefined } : undefined
    }
    return (await this.#when(find, signal))?.job
  }

  /** Returns whether a job ends soon after its log. */
  async #hasEnded(id: string, closed: AbortSignal): Promise<boolean> {
    const signal = AbortSignal.any([closed, AbortSignal.timeout(RETRY_AFTER)])
    const find = () => {
      const { record } = this.#parts.jobs.find({ jobId: id, username: '*' })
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
      const unlisten = this.#parts.jobs.listen(check)
      signal.addEventListener('abort', check, { once: true })
      check()
    })
  }
}
