import { useMemo } from 'react'
import { isFinalJob } from '../../../jobs/workbench-job.ts'
import { useJobPages } from '../../api/job-queries.ts'
import type { JobView } from '../../api/job-view.ts'
import { useServices } from '../../api/services.tsx'
import { listQueries, NO_FILTER, type JobFilter } from './job-filter.ts'

/** The jobs that match a filter: jobs that have not ended, then ended ones, both latest first. */
interface JobList {
  /** Undefined until loaded. */
  readonly jobs: readonly JobView[] | undefined
  readonly unfinished: number
  readonly error: Error | null
  /** True if there are more on the server. */
  readonly hasMore: boolean
  readonly loadingMore: boolean
  readonly loadMore: () => void
  readonly retry: () => void
}

/** Reads the jobs that match a filter, and keeps them up to date. */
export function useJobList(filter: JobFilter): JobList {
  const { clock } = useServices()
  const queries = useMemo(() => listQueries(filter, clock.now()), [filter, clock])
  const unfinished = useJobPages(queries.unfinished)
  const ended = useJobPages(queries.ended)
  const parts = [
    ...(queries.unfinished === null ? [] : [unfinished]),
    ...(queries.ended === null ? [] : [ended]),
  ]
  const jobs = useMemo(
    () =>
      (queries.unfinished !== null && unfinished.data === undefined) ||
      (queries.ended !== null && ended.data === undefined)
        ? undefined
        : runningFirst([unfinished.data, ended.data].flatMap((data) => data?.pages ?? [])),
    [queries, unfinished.data, ended.data],
  )
  const next = parts.find(({ hasNextPage }) => hasNextPage)
  return {
    jobs,
    unfinished: jobs?.filter(({ state }) => !isFinalJob(state)).length ?? 0,
    error: parts.find(({ error }) => error !== null)?.error ?? null,
    hasMore: next !== undefined,
    loadingMore: parts.some(({ isFetchingNextPage }) => isFetchingNextPage),
    loadMore: () => void next?.fetchNextPage(),
    retry: () => parts.forEach((part) => void part.refetch()),
  }
}

/** Returns the number of the user's jobs that have not ended, as text; null until known. */
export function useUnfinishedCount(): string | null {
  const { clock } = useServices()
  const query = useMemo(() => listQueries(NO_FILTER, clock.now()).unfinished, [clock])
  const { data, hasNextPage } = useJobPages(query)
  if (data === undefined) return null
  const count = data.pages.flatMap(({ items }) => items).filter(({ state }) => !isFinalJob(state))
  return `${count.length}${hasNextPage ? '+' : ''}`
}

// For a moment, a job that has just ended may be in both lists, or still in the list of running ones. A sweep is
// in both until it ends.
function runningFirst(
  pages: readonly { readonly items: readonly JobView[] }[],
): readonly JobView[] {
  const byId = new Map<string, JobView>()
  for (const job of pages.flatMap(({ items }) => items)) {
    const id = job.sweep?.id ?? job.id
    const known = byId.get(id)
    if (known === undefined || (job.sweep === undefined && known.version <= job.version))
      byId.set(id, job)
  }
  return [...byId.values()].toSorted(
    (a, b) =>
      Number(isFinalJob(a.state)) - Number(isFinalJob(b.state)) ||
      b.createdAt.localeCompare(a.createdAt) ||
      b.id.localeCompare(a.id),
  )
}
