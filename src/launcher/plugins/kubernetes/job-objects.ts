import { setTimeout as delay } from 'node:timers/promises'
import { isFinalStatus } from '../../service/job.ts'
import { isRefusal, type KubernetesApi } from './api.ts'
import type { JobState } from './job-state.ts'
import type { JobTable } from './job-table.ts'
import { MARKS } from './labels.ts'
import { type ApiJob, apiJob, type ApiPod, apiPod, pageSchema } from './objects.ts'

const RETRY_MS = 5_000

/** The change for a Job that must have no pod. Unless it is suspended, it counts as running, and sites get alerts. */
export const NO_PODS = { parallelism: 0, suspend: true }

interface JobObjectsDeps {
  readonly api: Pick<KubernetesApi, 'path' | 'get' | 'patch'>
  readonly table: JobTable
  /** Aborted when the plugin stops. */
  readonly signal: AbortSignal
  readonly retryMs?: number
}

/** Reads and changes the objects of jobs, and enters each answer in the table. Methods throw the errors of the API. */
export class JobObjects {
  readonly #deps: JobObjectsDeps

  constructor(deps: JobObjectsDeps) {
    this.#deps = deps
  }

  async readJob(id: string): Promise<ApiJob> {
    const { api, table } = this.#deps
    const job = await api.get(api.path('apis/batch/v1', 'jobs', id), apiJob)
    table.seeJob(job)
    return job
  }

  async readPods(id: string): Promise<void> {
    const { api, table } = this.#deps
    const query = { labelSelector: `${MARKS.id}=${id}` }
    const { items } = await api.get(api.path('api/v1', 'pods'), pageSchema(apiPod), { query })
    if (items.some((pod) => this.#mayHideResult(pod))) await this.readJob(id)
    for (const pod of items) table.seePod(pod)
  }

  /** Enters a pod that a watch has reported. Never throws. */
  async enterPod(pod: ApiPod, isGone?: true): Promise<void> {
    const { table, signal, retryMs = RETRY_MS } = this.#deps
    while (!signal.aborted && this.#mayHideResult(pod, isGone)) {
      try {
        await this.readJob(pod.metadata.labels[MARKS.id] ?? '')
        break
      } catch (error) {
        // No other refusal proves that the Job has no result.
        if (isRefusal(error, 404)) break
        await delay(retryMs, undefined, { signal }).catch(() => {})
      }
    }
    table.seePod(pod, isGone)
  }

  async changeJob(id: string, change: object): Promise<void> {
    const { api, table } = this.#deps
    table.seeJob(await api.patch(api.path('apis/batch/v1', 'jobs', id), change, apiJob))
  }

  /** Ends a job with this result. Kubernetes then deletes its pod. */
  async endJob(id: string, result: JobState): Promise<void> {
    const annotations = { [MARKS.result]: JSON.stringify(result) }
    await this.changeJob(id, { metadata: { annotations }, spec: NO_PODS })
  }

  /**
   * Returns whether a pod is deleted while its job has not ended here. Another Launcher may have stored the result and then
   * removed the pod. So the Job must be read first, or the job would count as killed. That includes an unknown Job, because
   * its watch may still report an older version.
   */
  #mayHideResult({ metadata }: ApiPod, isGone = false): boolean {
    const id = metadata.labels[MARKS.id]
    const isDeleted = isGone || Boolean(metadata.deletionTimestamp)
    if (id === undefined || !isDeleted) return false
    const known = this.#deps.table.get(id)
    return known === undefined || !isFinalStatus(known.state.status)
  }
}
