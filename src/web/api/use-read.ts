import {
  type QueryKey,
  useMutation,
  type UseMutationResult,
  useQuery,
  useQueryClient,
  type UseQueryOptions,
  type UseQueryResult,
} from '@tanstack/react-query'
import { useState } from 'react'
import type { Api } from './api.ts'
import { RequestKeys } from './request-keys.ts'
import { useServices } from './services.tsx'
import type { Items } from './session-view.ts'

type Options<T> = Omit<UseQueryOptions<T>, 'queryKey' | 'queryFn'>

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

/** Sends a change, and then reads the queries below `queryKey` again. Also after a failure, which may come from outdated data. */
export function useChange<T, Wish>(
  queryKey: QueryKey,
  send: (api: Api, request: Wish) => Promise<T>,
): UseMutationResult<T, Error, Wish> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (request) => send(api, request),
    onSettled: () => queries.invalidateQueries({ queryKey }),
  })
}

/** Returns a function that sends a POST. Until the request succeeds, a repetition has the same idempotency key. */
export function usePostOnce<T>(): (path: string, body?: object) => Promise<T> {
  const { api } = useServices()
  const [keys] = useState(() => new RequestKeys())
  return async (path, body) => {
    const idempotencyKey = keys.of([path, body])
    const created = await api.request<T>('POST', path, { body, idempotencyKey })
    keys.done()
    return created
  }
}
