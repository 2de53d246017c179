import { keepPreviousData, useQueries, type UseQueryResult } from '@tanstack/react-query'
import type { FileEntry, FolderPage, FolderQuery } from '../../../files/protocol.ts'
import type { Api } from '../../api/api.ts'
import { useServices } from '../../api/services.tsx'

export const PAGE_ENTRIES = 200

/** The API returns at most this many entries in one request. */
const MAX_ENTRIES = 2000

/** What to list, and in which order. */
export interface FolderView extends Omit<FolderQuery, 'path' | 'offset' | 'limit'> {
  /** Null for the home folder. */
  readonly path: string | null
}

/** The order and filter that stay while the user opens other folders. */
export type ListChoice = Pick<FolderView, 'sort' | 'descending' | 'hidden'>

/** The key of all queries of folders. */
export const FOLDERS = ['folders'] as const

/** Reads the pages of a folder that contain the entries from `first` to before `end`, and always the first page. */
export function useFolderPages(
  view: FolderView,
  { first, end }: { readonly first: number; readonly end: number },
): ReadonlyMap<number, UseQueryResult<FolderPage>> {
  const { api } = useServices()
  const pages = [0]
  for (let page = Math.floor(first / PAGE_ENTRIES); page * PAGE_ENTRIES < end; page++) {
    if (page > 0) pages.push(page)
  }
  const results = useQueries({
    queries: pages.map((page) => ({
      queryKey: [...FOLDERS, view, page],
      queryFn: ({ signal }: { signal: AbortSignal }) =>
        api.request<FolderPage>('GET', `/files?${queryOf(view, page, PAGE_ENTRIES)}`, { signal }),
      // No event reports changed files.
      refetchOnWindowFocus: true,
      gcTime: 60_000,
      // While the user types a filter, the previous list stays.
      ...(page === 0 && { placeholderData: keepPreviousData }),
    })),
  })
  return new Map(pages.map((page, n) => [page, results[n] as UseQueryResult<FolderPage>]))
}

/** Reads all entries of a list. */
export async function allEntries(
  api: Pick<Api, 'request'>,
  view: FolderView,
): Promise<readonly FileEntry[]> {
  const all: FileEntry[] = []
  for (let page = 0; ; page++) {
    const address = `/files?${queryOf(view, page, MAX_ENTRIES)}`
    const { entries, more } = await api.request<FolderPage>('GET', address)
    all.push(...entries)
    if (!more) return all
  }
}

function queryOf(
  { path, sort, descending, hidden, filter }: FolderView,
  page: number,
  size: number,
): string {
  return new URLSearchParams({
    ...(path !== null && { path }),
    ...(filter !== '' && { filter }),
    sort,
    descending: String(descending),
    hidden: String(hidden),
    offset: String(page * size),
    limit: String(size),
  }).toString()
}
