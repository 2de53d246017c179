import {
  keepPreviousData,
  useInfiniteQuery,
  useMutation,
  useQueryClient,
  type InfiniteData,
  type UseInfiniteQueryResult,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import { useEffect } from 'react'
import type { UserDetailsJson, UserJson } from '../../api/users/user-json.ts'
import { useServices } from '../api/services.tsx'
import type { Page } from '../api/session-view.ts'
import { useRead } from '../api/use-read.ts'

const KEY = 'users'
/** No event reports the changes of other users. */
const READ_MS = 5000

/** A request below the path of a user. */
interface UserChange {
  readonly method: 'PUT' | 'POST' | 'DELETE'
  readonly path: string
  readonly body?: object
}

/** Returns the address of a user's page. The name is in the query, where any character survives the router. */
export function userAddress(name: string): string {
  return `/admin/user?${new URLSearchParams({ name }).toString()}`
}

/** Reads the users whose name or subject contains `text`. It reads all pages, because the browser sorts them. */
export function useUsers(text: string): UseInfiniteQueryResult<InfiniteData<Page<UserJson>>> {
  const { api } = useServices()
  const users = useInfiniteQuery({
    queryKey: [KEY, 'list', text],
    initialPageParam: '',
    queryFn: ({ pageParam: after, signal }) => {
      const query = new URLSearchParams({ text, after, limit: '200' }).toString()
      return api.request<Page<UserJson>>('GET', `/users?${query}`, { signal })
    },
    getNextPageParam: ({ next }: Page<UserJson>) => next,
    placeholderData: keepPreviousData,
    // Each user costs a lookup in the name service.
    refetchOnWindowFocus: false,
  })
  const { hasNextPage, isFetching, isError, fetchNextPage, data } = users
  useEffect(() => {
    if (data !== undefined && hasNextPage && !isFetching && !isError) void fetchNextPage()
  }, [data, hasNextPage, isFetching, isError, fetchNextPage])
  return users
}

/** Reads a user with sessions, jobs, tokens and schedules. */
export function useUser(name: string): UseQueryResult<UserDetailsJson> {
  return useRead([KEY, 'one', name], pathOf(name), { refetchInterval: READ_MS })
}

/** Changes a user, and reads the users again. The caller reports a failure. */
export function useChangeUser(name: string): UseMutationResult<unknown, Error, UserChange> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: ({ method, path, body }: UserChange) =>
      api.request<unknown>(method, pathOf(name) + path, { body }),
    onSettled: () => queries.invalidateQueries({ queryKey: [KEY] }),
  })
}

function pathOf(name: string): string {
  return `/users/${encodeURIComponent(name)}`
}
