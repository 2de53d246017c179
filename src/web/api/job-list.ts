import type { JobView } from './job-view.ts'
import { newerOf } from './session-list.ts'
import type { Page } from './session-view.ts'

export function pagesHave(pages: readonly Page<JobView>[], id: string): boolean {
  return pages.some(({ items }) => items.some((job) => job.id === id))
}

/** Updates a job in the pages that contain it; the other pages stay the same objects. */
export function withJob(pages: readonly Page<JobView>[], job: JobView): readonly Page<JobView>[] {
  return pages.map((page) => {
    if (!pagesHave([page], job.id)) return page
    const items = page.items.map((known) => (known.id === job.id ? newerOf(known, job) : known))
    return { ...page, items }
  })
}
