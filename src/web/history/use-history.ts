import {
  keepPreviousData,
  useInfiniteQuery,
  type InfiniteData,
  type UseInfiniteQueryResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import type { HistoryJson, UseJson } from '../../api/admin/history-json.ts'
import { useServices } from '../api/services.tsx'
import type { Page } from '../api/session-view.ts'
import { apiQuery, type HistoryFilter } from './history-filter.ts'
import { useRead } from '../api/use-read.ts'

const PAGE = '50'

/** Reads the ended sessions and jobs that match the filter, page by page. */
export function useHistory(
  filter: HistoryFilter,
  everybody: boolean,
): UseInfiniteQueryResult<InfiniteData<Page<HistoryJson>>> {
  const { api } = useServices()
  return useInfiniteQuery({
    queryKey: ['history', filter, everybody],
    initialPageParam: '',
    queryFn: ({ pageParam, signal }) => {
      const more = { limit: PAGE, ...(pageParam !== '' && { cursor: pageParam }) }
      const query = apiQuery(filter, everybody, more)
      return api.request<Page<HistoryJson>>('GET', `/history?${query}`, { signal })
    },
    getNextPageParam: ({ next }: Page<HistoryJson>) => next,
    placeholderData: keepPreviousData,
  })
}

/** Reads the user's usage of this month. */
export function useMonth(): UseQueryResult<UseJson> {
  return useRead(['history-use'], '/history/use', { staleTime: 60_000 })
}
