import type { KubernetesApi } from './api.ts'
import type { JobState } from './job-state.ts'
import type { JobTable } from './job-table.ts'
import { MARKS } from './labels.ts'
import { type ApiJob, apiJob, apiPod, pageOf } from './objects.ts'

/** Reads and changes the objects of jobs, and enters each answer in the table. All methods throw the errors of the API. */
export class JobObjects {
  readonly #parts: { readonly api: KubernetesApi; readonly table: JobTable }

  constructor(parts: { readonly api: KubernetesApi; readonly table: JobTable }) {
    this.#parts = parts
  }

  async readJob(id: string): Promise<ApiJob> {
    const { api, table } = this.#parts
    const job = await api.get(api.path('apis/batch/v1', 'jobs', id), apiJob)
    table.seeJob(job)
    return job
  }

  async readPods(id: string): Promise<void> {
    const { api, table } = this.#parts
    const query = { labelSelector: `${MARKS.id}=${id}` }
    const { items } = await api.get(api.path('api/v1', 'pods'), pageOf(apiPod), { query })
    for (const pod of items) table.seePod(pod)
  }

  async changeJob(id: string, change: object): Promise<void> {
    const { api, table } = this.#parts
    table.seeJob(await api.patch(api.path('apis/batch/v1', 'jobs', id), change, apiJob))
  }

  /** Ends a job with this result. Kubernetes then deletes its pod. */
  async endJob(id: string, result: JobState): Promise<void> {
    const annotations = { [MARKS.result]: JSON.stringify(result) }
    await this.changeJob(id, { metadata: { annotations }, spec: { parallelism: 0 } })
  }
}
