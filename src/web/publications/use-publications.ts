import type { UseMutationResult, UseQueryResult } from '@tanstack/react-query'
import type {
  PublicationJson,
  PublicationListJson,
  VersionJson,
} from '../../api/publications/publication-json.ts'
import type { Api } from '../api/api.ts'
import { useChange, useItems, useRead } from '../api/use-read.ts'

export const PUBLICATIONS = ['publications']
const FAST_MS = 1000
const SLOW_MS = 15_000

/** A publication as its owner or an administrator gets it. */
export interface Managed {
  readonly publication: PublicationJson
  readonly managed: NonNullable<PublicationJson['managed']>
}

export function usePublications(isAll = false): UseQueryResult<PublicationListJson> {
  return useRead([...PUBLICATIONS, 'list', isAll], `/publications${isAll ? '?all=true' : ''}`, {
    refetchInterval: ({ state }) => (state.data?.items.some(isStarting) ? FAST_MS : SLOW_MS),
  })
}

export function usePublication(id: string): UseQueryResult<PublicationJson> {
  return useRead([...PUBLICATIONS, 'one', id], apiPath(id), {
    refetchInterval: ({ state }) => (state.data && isStarting(state.data) ? FAST_MS : SLOW_MS),
  })
}

export function useVersions({
  id,
  current,
}: PublicationJson): UseQueryResult<readonly VersionJson[]> {
  return useItems([...PUBLICATIONS, 'versions', id, current?.id], `${apiPath(id)}/versions`)
}

/** Sends its argument to a route below a publication. */
export function useAction<T = unknown>(
  { id }: PublicationJson,
  method: Parameters<Api['request']>[0],
  route = '',
): UseMutationResult<T, Error, object | undefined> {
  return useChange(PUBLICATIONS, (api, body) =>
    api.request<T>(method, apiPath(id) + route, { body }),
  )
}

function apiPath(id: string): string {
  return `/publications/${encodeURIComponent(id)}`
}

function isStarting({ managed }: PublicationJson): boolean {
  return managed?.next != null || managed?.state === 'starting'
}
