import type { InfiniteData, QueryClient } from '@tanstack/react-query'
import { pagesHave, withJob } from './job-list.ts'
import type { JobView } from './job-view.ts'
import { newerOf } from './session-list.ts'
import type { Page } from './session-view.ts'

export const JOB_KEYS = {
  lists: ['jobs'],
  /** One list: the pages for the query string `query`. */
  list: (query: string) => ['jobs', query],
  job: (id: string) => ['job', id],
  usage: (id: string) => ['job-usage', id],
} as const

type JobPages = InfiniteData<Page<JobView>, unknown>

/** Writes jobs from actions and events into the query cache; older versions never replace newer ones. */
export class JobCache {
  readonly #queries: QueryClient

  constructor({ queries }: { queries: QueryClient }) {
    this.#queries = queries
  }

  /** Stores a job unless a newer version is known. If its state has changed, reads all lists again. */
  async apply(job: JobView): Promise<void> {
    const changed = this.latest(job.id)?.state !== job.state
    this.#queries.setQueryData<JobView>(JOB_KEYS.job(job.id), (known) => newerOf(known, job))
    // Lists show only whole sweeps, whose progress they poll. The first row reports a new one.
    if (job.sweep !== undefined) {
      if (changed && job.sweep.index === 0)
        await this.#queries.invalidateQueries({ queryKey: JOB_KEYS.lists })
      return
    }
    for (const [queryKey, list] of this.#lists()) {
      if (list === undefined || !pagesHave(list.pages, job.id)) continue
      this.#queries.setQueryData<JobPages>(queryKey, {
        ...list,
        pages: [...withJob(list.pages, job)],
      })
    }
    // Only the server knows which lists a new or changed job belongs to.
    if (changed) await this.#queries.invalidateQueries({ queryKey: JOB_KEYS.lists })
  }

  /** Returns the newest known version of a job. */
  latest(id: string): JobView | undefined {
    const views = this.#lists().flatMap(([, list]) => list?.pages.flatMap(({ items }) => items))
    const found = views.find((job) => job?.id === id)
    const own = this.#queries.getQueryData<JobView>(JOB_KEYS.job(id))
    return found === undefined ? own : newerOf(own, found)
  }

  /** Reads all visible jobs again. */
  async refresh(): Promise<void> {
    await Promise.all([
      this.#queries.invalidateQueries({ queryKey: JOB_KEYS.lists }),
      this.#queries.invalidateQueries({ queryKey: ['job'] }),
      this.#queries.invalidateQueries({ queryKey: ['job-usage'] }),
    ])
  }

  #lists(): [queryKey: readonly unknown[], list: JobPages | undefined][] {
    return this.#queries.getQueriesData<JobPages>({ queryKey: JOB_KEYS.lists })
  }
}
