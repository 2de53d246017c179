import type { Log } from '../../../log.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { RequestOf } from '../../service/plugin-requests.ts'
import { RESPONSE } from '../../service/protocol.ts'
import { type Answers, Subscribers } from '../kit/answers.ts'
import type { JobRecord } from '../kit/job-record.ts'
import { ApiRefusal, type KubernetesApi } from './api.ts'
import type { KubernetesJobs } from './jobs.ts'
import { MARKS, selectorOf } from './labels.ts'
import { pageOf, podMetrics, quantity } from './objects.ts'
import { asPluginError } from './submission.ts'

const MB = 1_048_576

interface UsageStreamParts {
  readonly jobs: KubernetesJobs
  readonly api: KubernetesApi
  readonly answers: Answers
  /** The name of the Launcher cluster. */
  readonly cluster: string
  /** The time between two reports, in ms. Clusters measure about every 15 s. */
  readonly interval: number
  readonly log: Log
}

/** Streams the resource usage of jobs from the metrics API, with one request for all jobs. */
export class UsageStream {
  readonly #parts: UsageStreamParts
  readonly #subscribers = new Subscribers()
  #timer: NodeJS.Timeout | undefined

  constructor(parts: UsageStreamParts) {
    this.#parts = parts
  }

  /** Opens or closes the stream of a request. Throws a PluginError if the job is not running, or without a metrics API. */
  async handle(request: RequestOf<7>): Promise<void> {
    if (request.cancel) {
      this.#subscribers.delete(request.requestId)
      if (this.#subscribers.isEmpty) this.stop()
      return
    }
    if (this.#parts.jobs.find(request).record.status !== 'Running') {
      throw new PluginError(PLUGIN_ERROR.jobNotRunning, 'The job is not running.')
    }
    try {
      await this.#read()
    } catch (error) {
      if (!(error instanceof ApiRefusal)) throw asPluginError(error)
      const message = 'The resource usage is not available, because the cluster has no metrics API.'
      throw new PluginError(PLUGIN_ERROR.notSupported, message, { cause: error })
    }
    this.#subscribers.add(request)
    this.#timer ??= setInterval(() => void this.#send(), this.#parts.interval).unref()
    await this.#send()
  }

  /** Ends the streams of a job that has ended. */
  async end(job: JobRecord): Promise<void> {
    const sequences = this.#subscribers.sequences(job)
    this.#subscribers.deleteJob(job.id)
    if (this.#subscribers.isEmpty) this.stop()
    await this.#parts.answers.sendToAll(sequences, { messageType: RESPONSE.usage, complete: true })
  }

  /** Stops all measurements. */
  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  async #send(): Promise<void> {
    const { jobs, answers, log } = this.#parts
    try {
      const measured = await this.#read()
      for (const job of jobs.requested({ jobId: '*', username: '*' })) {
        const usage = measured.get(job.id)
        if (usage === undefined || job.status !== 'Running') continue
        const fields = { messageType: RESPONSE.usage, ...usage, complete: false }
        await answers.sendToAll(this.#subscribers.sequences(job), fields)
      }
    } catch (error) {
      log.debug({ err: error }, 'Cannot read the resource usage of jobs')
    }
  }

  /** Returns the usage of each job by its id. */
  async #read() {
    const { api, cluster } = this.#parts
    const query = { labelSelector: selectorOf(cluster) }
    const path = api.path('apis/metrics.k8s.io/v1beta1', 'pods')
    const { items } = await api.get(path, pageOf(podMetrics), { query })
    return new Map(
      items.map(({ metadata, containers }) => {
        const sum = (what: string) =>
          containers.reduce((total, { usage }) => total + quantity(usage[what]), 0)
        const usage = { cpuPercent: 100 * sum('cpu'), residentMemory: sum('memory') / MB }
        return [metadata.labels[MARKS.id] ?? '', usage]
      }),
    )
  }
}
