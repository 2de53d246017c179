import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import { useServices } from '../api/services.tsx'
import type { FolderView } from './file-view.ts'

/** Reads a folder of the user; null is the home folder. */
export function useFolder(path: string | null): UseQueryResult<FolderView> {
  const { api } = useServices()
  return useQuery({
    queryKey: ['files', path],
    queryFn: async ({ signal }) => {
      const query = path === null ? '' : `?${new URLSearchParams({ path }).toString()}`
      const folder = await api.request<FolderView>('GET', `/files${query}`, { signal })
      const entries = folder.entries.map((entry) =>
        // Jobs need paths that are text.
        entry.path?.startsWith('/') === false ? { ...entry, kind: 'other' as const } : entry,
      )
      return { ...folder, entries }
    },
    // No event reports changed files.
    staleTime: 0,
    gcTime: 60_000,
  })
}
