import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query'
import type { DashboardJson, RunningJson, SeriesJson } from '../../api/admin/dashboard-json.ts'
import type { WorkSort } from '../../database/history/running-work.ts'
import { ApiError } from '../api/api.ts'
import { useServices } from '../api/services.tsx'
import { useRead } from '../api/use-read.ts'
import { type SpanName, SPANS } from './chart-points.ts'
import type { LauncherState } from './cluster-problems.ts'

const NOW_MS = 10_000
const SERIES_MS = 60_000

/** Sessions and jobs that have not ended, of all users or of one. */
interface WorkList {
  readonly items: readonly RunningJson[]
  readonly more: boolean
}

/** Reads the state of the cluster, again and again while the page is open. */
export function useDashboard(): UseQueryResult<DashboardJson> {
  const { api } = useServices()
  return useQuery({
    queryKey: ['dashboard', 'now'],
    queryFn: ({ signal }) => api.request<DashboardJson>('GET', '/dashboard', { signal }),
    refetchInterval: NOW_MS,
  })
}

export function useLauncher(): UseQueryResult<LauncherState> {
  const { api } = useServices()
  return useQuery({
    queryKey: ['dashboard', 'launcher'],
    queryFn: ({ signal }) =>
      api.request<{ clusters: LauncherState }>('GET', '/launcher', { signal }).then(
        ({ clusters }) => clusters,
        (error: unknown) => {
          if (error instanceof ApiError && error.code === 'LAUNCHER_UNAVAILABLE')
            return 'silent' as const
          throw error
        },
      ),
    refetchInterval: NOW_MS,
  })
}

/** Reads the sessions and jobs that have not ended, of one user or of all. */
export function useWork(user: string | null, sort: WorkSort): UseQueryResult<WorkList> {
  const query = new URLSearchParams({ ...(user !== null && { user }), sort })
  return useRead<WorkList>(['dashboard', 'work', user, sort], `/dashboard/work?${query}`, {
    refetchInterval: NOW_MS,
    placeholderData: keepPreviousData,
  })
}

/** Reads the samples of the time span that ends now. */
export function useSeries(span: SpanName): UseQueryResult<SeriesJson> {
  const { api, clock } = useServices()
  return useQuery({
    queryKey: ['dashboard', 'series', span],
    queryFn: ({ signal }) => {
      const { ms, step } = SPANS[span]
      const to = clock.now()
      const query = new URLSearchParams({
        from: new Date(to - ms).toISOString(),
        to: new Date(to).toISOString(),
        step: String(step),
      })
      return api.request<SeriesJson>('GET', `/dashboard/history?${query.toString()}`, { signal })
    },
    refetchInterval: SERIES_MS,
    placeholderData: keepPreviousData,
  })
}
