import type { JobView } from './job-view.ts'
import type { Page } from './session-view.ts'

/** Returns the newer of two versions of a job; if they are equal, the second, which has fresher usage. */
export function newerJob(known: JobView | undefined, reported: JobView): JobView {
  return known !== undefined && known.version > reported.version ? known : reported
}

export function pagesHave(pages: readonly Page<JobView>[], id: string): boolean {
  return pages.some(({ items }) => items.some((job) => job.id === id))
}

/** Updates a job in the pages that contain it; the other pages stay the same objects. */
export function withJob(pages: readonly Page<JobView>[], job: JobView): readonly Page<JobView>[] {
  return pages.map((page) => {
    if (!pagesHave([page], job.id)) return page
    const items = page.items.map((known) => (known.id === job.id ? newerJob(known, job) : known))
    return { ...page, items }
  })
}
