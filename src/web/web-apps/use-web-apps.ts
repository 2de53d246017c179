import {
  useMutation,
  useQueryClient,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import type { Items } from '../api/session-view.ts'
import { withSeen } from '../../system/seen-query.ts'
import { useServices } from '../api/services.tsx'
import { useRead, useItems } from '../api/use-read.ts'

const FAST_MS = 2000
const SLOW_MS = 60_000

/** A port on which a program of a session listens, such as a web app. */
interface WebAppPort {
  readonly port: number
  readonly process: string
  /** The script or tool and its folder. Some plugins send none. */
  readonly title?: string
}

/** The users who can open a web app besides its owner. */
export interface AppAudience {
  readonly everyone: boolean
  readonly users: readonly string[]
}

export interface WebAppList extends Items<WebAppPort> {
  readonly shared: readonly (AppAudience & { readonly port: number })[]
  /** The other users who can get access. */
  readonly sharing: 'nobody' | 'users' | 'everyone'
}

/** A web app that another user has opened for this one. */
interface SharedApp {
  readonly session: string
  readonly name: string | null
  readonly port: number
  readonly owner: string
  readonly url: string
}

const listKey = (id: string) => ['ports', id]

/** Reads the web apps of a session, every two seconds while `wanted`. */
export function useWebApps(id: string, wanted: boolean): UseQueryResult<WebAppList> {
  return useRead(listKey(id), `/sessions/${encodeURIComponent(id)}/ports`, {
    enabled: wanted,
    refetchInterval: FAST_MS,
  })
}

/** Opens a web app of the session for others; null closes it for them. The caller reports a failure. */
export function useShareApp(
  id: string,
): UseMutationResult<unknown, Error, { port: number; audience: AppAudience | null }> {
  const { api, cache } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: ({ port, audience }: { port: number; audience: AppAudience | null }) => {
      const path = `/sessions/${encodeURIComponent(id)}/ports/${port}/sharing`
      return audience === null
        ? api.request('DELETE', path)
        : api.request('PUT', withSeen(path, { run: cache.latest(id)?.run }), { body: audience })
    },
    onSettled: () => queries.invalidateQueries({ queryKey: listKey(id) }),
  })
}

/** Reads the web apps that other users have opened for this one. */
export function useSharedApps(): UseQueryResult<readonly SharedApp[]> {
  return useItems(['shared-apps'], '/shared-apps', { refetchInterval: SLOW_MS })
}
