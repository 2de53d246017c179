import {
  keepPreviousData,
  useInfiniteQuery,
  type InfiniteData,
  type UseInfiniteQueryResult,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import { useEffect } from 'react'
import type { UserDetailsJson, UserJson } from '../../api/users/user-json.ts'
import { withSeen } from '../../system/seen-query.ts'
import { useServices } from '../api/services.tsx'
import type { Page } from '../api/session-view.ts'
import { useChange, useRead } from '../api/use-read.ts'

/** The beginning of the keys of all queries about users. */
export const USERS_KEY = 'users'
/** No event reports the changes of other users. */
const READ_MS = 5000

type UserPage = Page<UserJson> & { readonly group?: string }

/** A request below the path of a user. */
interface UserChange {
  readonly method: 'PUT' | 'POST' | 'DELETE'
  readonly path: string
  readonly body?: object
  /** The state of the user on which the change rests. */
  readonly accessVersion?: string | undefined
}

/** Returns the address of a user's page. The name is in the query, where any character survives the router. */
export function userAddress(name: string): string {
  return `/admin/user?${new URLSearchParams({ name }).toString()}`
}

/** Reads the users whose name or subject contains `text`, of one group or of all. It reads all pages, because the browser sorts them. */
export function useUsers(text: string, group = ''): UseInfiniteQueryResult<InfiniteData<UserPage>> {
  const { api } = useServices()
  const users = useInfiniteQuery({
    queryKey: [USERS_KEY, 'list', text, group],
    initialPageParam: '',
    queryFn: ({ pageParam: after, signal }) => {
      const query = new URLSearchParams({ text, group, after, limit: '200' }).toString()
      return api.request<UserPage>('GET', `/users?${query}`, { signal })
    },
    getNextPageParam: ({ next }: UserPage) => next,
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
  return useRead([USERS_KEY, 'one', name], userPath(name), { refetchInterval: READ_MS })
}

/** Changes a user, and reads the users again. The caller reports a failure. */
export function useChangeUser(name: string): UseMutationResult<unknown, Error, UserChange> {
  return useChange([USERS_KEY], (api, { method, path, body, accessVersion }) =>
    api.request<unknown>(method, withSeen(userPath(name) + path, { accessVersion }), { body }),
  )
}

export function userPath(name: string): string {
  return `/users/${encodeURIComponent(name)}`
}
