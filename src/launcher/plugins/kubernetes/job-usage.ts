import type { Log } from '../../../log.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import { ApiRefusal, type KubernetesApi } from './api.ts'
import type { KubernetesJobs } from './jobs.ts'
import { MARKS, selectorOf } from './labels.ts'
import { pageSchema, podMetrics, quantity } from './objects.ts'
import { asPluginError } from './submission.ts'
import type { ReportUsage, UsageMeter } from '../kit/usage-streams.ts'

const MB = 1_048_576

interface JobUsageDeps {
  readonly jobs: KubernetesJobs
  readonly api: KubernetesApi
  /** The name of the Launcher cluster. */
  readonly cluster: string
  /** The time between two reports, in ms. Clusters measure about every 15 s. */
  readonly interval: number
  readonly log: Log
}

/** Reads the resource usage of jobs from the metrics API, with one request for all jobs. */
export class JobUsage implements UsageMeter {
  readonly #deps: JobUsageDeps
  #timer: NodeJS.Timeout | undefined

  constructor(deps: JobUsageDeps) {
    this.#deps = deps
  }

  async start(_id: string, report: ReportUsage): Promise<void> {
    try {
      await this.#read()
    } catch (error) {
      if (!(error instanceof ApiRefusal)) throw asPluginError(error)
      const message = 'The resource usage is not available, because the cluster has no metrics API.'
      throw new PluginError(PLUGIN_ERROR.notSupported, message, { cause: error })
    }
    this.#timer ??= setInterval(() => void this.#send(report), this.#deps.interval).unref()
    await this.#send(report)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  async #send(report: ReportUsage): Promise<void> {
    const { jobs, log } = this.#deps
    try {
      const measured = await this.#read()
      for (const job of jobs.requested({ jobId: '*', username: '*' })) {
        const usage = measured.get(job.id)
        if (usage !== undefined && job.status === 'Running') await report(job, usage)
      }
    } catch (error) {
      log.debug({ err: error }, 'Cannot read the resource usage of jobs')
    }
  }

  /** Returns the usage of each job by its id. */
  async #read() {
    const { api, cluster } = this.#deps
    const query = { labelSelector: selectorOf(cluster) }
    const path = api.path('apis/metrics.k8s.io/v1beta1', 'pods')
    const { items } = await api.get(path, pageSchema(podMetrics), { query })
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
