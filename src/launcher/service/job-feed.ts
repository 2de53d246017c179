import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterLog } from './cluster-log.ts'
import type { Job } from './job.ts'
import { PLUGIN_ERROR, PluginError } from './plugin-error.ts'
import type { PluginProcess } from './plugin-process.ts'
import { statusRequest } from './plugin-requests.ts'
import { RESPONSES } from './protocol.ts'

export type JobListener = (job: Job) => void

/** The time between two attempts to follow a plugin, in ms. */
const RETRY_AFTER = 500

interface JobFeedDeps {
  readonly plugin: PluginProcess
  readonly readJob: (id: string) => Promise<Job | undefined>
  readonly log: ClusterLog
}

/**
 * Follows the status of every job, across restarts of the plugin, and passes complete jobs to listeners. After a
 * restart, it passes all jobs again. It caches nothing and reads each changed job from the plugin.
 */
export class JobFeed {
  readonly #deps: JobFeedDeps
  readonly #listeners = new Set<JobListener>()
  readonly #stopping = new AbortController()
  readonly #changed = new Set<string>()
  #reading: Promise<void> | undefined
  #following: Promise<void> | undefined

  /** `readJob` reads a job by its id in the plugin, and may throw a PluginError. */
  constructor(deps: JobFeedDeps) {
    this.#deps = deps
  }

  start(): void {
    this.#following = this.#follow(this.#stopping.signal)
  }

  /** Stops, and resolves after the last call of a listener. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#following
    await this.#reading
  }

  /** Calls `listener` with each change from now on, until the returned function is called. */
  listen(listener: JobListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.#deps.plugin.ready(signal)
        const statuses = this.#deps.plugin.connection.stream(statusRequest(), RESPONSES.status)
        const abort = () => statuses.destroy()
        signal.addEventListener('abort', abort, { once: true })
        try {
          for await (const { id } of statuses) this.#noteChange(id)
        } finally {
          signal.removeEventListener('abort', abort)
        }
      } catch (error) {
        if (signal.aborted) return
        this.#deps.log.debug({ err: error }, 'Cannot follow the status of the jobs')
      }
      await delay(RETRY_AFTER, undefined, { signal }).catch(() => {})
    }
  }

  #noteChange(id: string): void {
    this.#changed.add(id)
    this.#reading ??= this.#readChanged()
  }

  async #readChanged(): Promise<void> {
    for (const id of this.#changed) {
      this.#changed.delete(id)
      const job = await this.#read(id)
      if (job !== undefined) for (const listener of this.#listeners) listener(job)
    }
    this.#reading = undefined
  }

  async #read(id: string): Promise<Job | undefined> {
    try {
      return await this.#deps.readJob(id)
    } catch (error) {
      // After any other error, the job has expired, or the plugin has exited and will report every job after its
      // restart.
      if (error instanceof PluginError && error.errorCode === PLUGIN_ERROR.timeout) {
        this.#deps.log.warn({ job: id }, 'Cannot read a changed job; trying again')
        this.#changed.add(id)
      }
      return undefined
    }
  }
}
