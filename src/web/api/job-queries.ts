import {
  useInfiniteQuery,
  useQuery,
  useQueryClient,
  type InfiniteData,
  type UseInfiniteQueryResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import type { JobRecordJson } from '../../api/jobs/job-record.ts'
import { isFinalJob } from '../../jobs/workbench-job.ts'
import { JOB_KEYS } from './job-cache.ts'
import type { JobTask } from '../../launcher/service/job.ts'
import type { UsedProgram } from '../../environments/used-programs.ts'
import type { JobView, UsageSample } from './job-view.ts'
import { useServices } from './services.tsx'
import { newerOf } from './session-list.ts'
import type { Page } from './session-view.ts'
import { useItems, useRead } from './use-read.ts'

// Events report changes; this poll is for lost events.
const SLOW_MS = 60_000
const USAGE_MS = 5000
// No event reports the usage of running jobs.
const RUNNING_MS = 10_000
const RETRY_MS = 5000

export function useJob(id: string): UseQueryResult<JobView> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useQuery({
    queryKey: JOB_KEYS.job(id),
    queryFn: async ({ signal }) => {
      const read = await api.request<JobView>('GET', `/jobs/${encodeURIComponent(id)}`, { signal })
      return newerOf(queries.getQueryData(JOB_KEYS.job(id)), read)
    },
    refetchInterval: ({ state }) => {
      if (state.status === 'error') return RETRY_MS
      return state.data !== undefined && waits(state.data) ? RUNNING_MS : SLOW_MS
    },
  })
}

/** Reads the Python and R that a job runs. A running job is asked until it has noted them, for at most a minute. */
export function useJobPrograms({
  id,
  state,
  kind,
  startedAt,
}: JobView): UseQueryResult<readonly UsedProgram[]> {
  return useItems(['job-programs', id, state], `/jobs/${encodeURIComponent(id)}/programs`, {
    enabled: startedAt !== null && kind !== 'command',
    staleTime: Infinity,
    placeholderData: (before, query) => (query?.queryKey[1] === id ? before : undefined),
    refetchInterval: ({ state: { data, dataUpdateCount } }) =>
      state === 'Running' && data?.length === 0 && dataUpdateCount < 30 ? 2000 : false,
  })
}

/** Reads the tasks of an array, again after each change of its job. */
export function useJobTasks({ id, version }: JobView): UseQueryResult<readonly JobTask[]> {
  return useItems(['job-tasks', id, version], `/jobs/${encodeURIComponent(id)}/tasks`, {
    staleTime: Infinity,
    gcTime: 0,
    placeholderData: (before, query) => (query?.queryKey[1] === id ? before : undefined),
  })
}

// No event reports a job's place in its queue.
function waits({ state }: JobView): boolean {
  return state === 'Pending'
}

/** Reads the commit and the packages of a job, again after its end. A running job notes them within its first seconds. */
export function useJobRecord({
  id,
  state,
  kind,
  startedAt,
}: JobView): UseQueryResult<JobRecordJson> {
  return useRead<JobRecordJson>(
    ['job-record', id, state],
    `/jobs/${encodeURIComponent(id)}/record`,
    {
      enabled: startedAt !== null && kind !== 'command',
      staleTime: Infinity,
      placeholderData: (before, query) => (query?.queryKey[1] === id ? before : undefined),
      refetchInterval: ({ state: { dataUpdateCount } }) =>
        state === 'Running' && dataUpdateCount < 3 ? USAGE_MS : false,
    },
  )
}

/** Reads jobs page by page, latest first. `query` is a query string without a cursor; null reads nothing. */
export function useJobPages(
  query: string | null,
): UseInfiniteQueryResult<InfiniteData<Page<JobView>, string | null>> {
  const { api } = useServices()
  return useInfiniteQuery({
    queryKey: JOB_KEYS.list(query ?? ''),
    queryFn: ({ pageParam, signal }) => {
      const asked = new URLSearchParams(query ?? '')
      if (pageParam !== null) asked.set('cursor', pageParam)
      return api.request<Page<JobView>>('GET', `/jobs?${asked.toString()}`, { signal })
    },
    enabled: query !== null,
    initialPageParam: null as string | null,
    getNextPageParam: ({ next }) => next,
    refetchInterval: ({ state }) => {
      if (state.status === 'error') return RETRY_MS
      const runs = state.data?.pages.some(({ items }) =>
        items.some((job) => job.state === 'Running' || waits(job)),
      )
      return runs === true ? RUNNING_MS : SLOW_MS
    },
  })
}

/** Reads the usage of a job over time: every five seconds while it runs, and once after its end. */
export function useJobUsage(job: JobView): UseQueryResult<readonly UsageSample[]> {
  const { api } = useServices()
  const ended = isFinalJob(job.state)
  return useQuery({
    queryKey: [...JOB_KEYS.usage(job.id), ended],
    queryFn: async ({ signal }) => {
      const path = `/jobs/${encodeURIComponent(job.id)}/usage`
      return (await api.request<{ samples: readonly UsageSample[] }>('GET', path, { signal }))
        .samples
    },
    enabled: job.startedAt !== null,
    refetchInterval: ended ? false : USAGE_MS,
    placeholderData: (known) => known,
  })
}
