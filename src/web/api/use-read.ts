import {
  type QueryKey,
  useQuery,
  type UseQueryOptions,
  type UseQueryResult,
} from '@tanstack/react-query'
import { useServices } from './services.tsx'
import type { Items } from './session-view.ts'

type Options<T> = Omit<UseQueryOptions<T>, 'queryKey' | 'queryFn'>

/** Reads the response at a path of the API. */
export function useRead<T>(
  queryKey: QueryKey,
  path: string,
  options?: Options<T>,
): UseQueryResult<T> {
  const { api } = useServices()
  return useQuery({
    queryKey,
    queryFn: ({ signal }) => api.request<T>('GET', path, { signal }),
    ...options,
  })
}

/** Reads the items of a list that has no pages. */
export function useItems<T>(
  queryKey: QueryKey,
  path: string,
  options?: Options<readonly T[]>,
): UseQueryResult<readonly T[]> {
  const { api } = useServices()
  return useQuery({
    queryKey,
    queryFn: async ({ signal }) => (await api.request<Items<T>>('GET', path, { signal })).items,
    ...options,
  })
}
