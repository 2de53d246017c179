import {
  useMutation,
  useQuery,
  useQueryClient,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import type { ClusterChoice } from '../../placement/cluster-choices.ts'
import type { IdeStatus } from '../../ides/ide.ts'
import type { VersionView } from '../../environments/language-version.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Profile } from '../../placement/chosen-resources.ts'
import type { Api } from './api.ts'
import { useServices } from './services.tsx'
import { KEYS } from './session-cache.ts'
import { mergedList, newerOf } from './session-list.ts'
import type {
  Items,
  LimitsView,
  Me,
  Page,
  RunningCode,
  SessionChoices,
  SessionView,
} from './session-view.ts'
import { useRead, useItems } from './use-read.ts'

// Events report changes; this poll is for lost events.
/** No event reports the number of free GPUs. */
const GPUS_MS = 5000
const SLOW_MS = 60_000
const FAST_MS = 2000
const RETRY_MS = 5000
const ELSEWHERE_MS = 15_000

const PAGE = 200

export function useMe(): UseQueryResult<Me> {
  return useRead(KEYS.me, '/me', {
    staleTime: Infinity,
    // A page that stays open must learn that the user's access ends.
    refetchInterval: ({ state }) => (state.status === 'error' ? RETRY_MS : 600_000),
  })
}

/** Reads the path of the user's home directory; null while it is unknown. */
export function useHome(): string | null {
  return (
    useRead<{ path: string }>(KEYS.home, '/me/home', { staleTime: Infinity }).data?.path ?? null
  )
}

/** Reads the IDEs of the server, every two seconds during an installation. */
export function useIdes(): UseQueryResult<readonly IdeStatus[]> {
  return useItems(KEYS.ides, '/ides', {
    refetchInterval: ({ state }) =>
      state.data?.some((ide) => ide.state === 'installing') === true ? FAST_MS : SLOW_MS,
  })
}

export function useVersions(): UseQueryResult<readonly VersionView[]> {
  return useItems(KEYS.versions, '/versions', { staleTime: SLOW_MS })
}

export function useProfiles(): UseQueryResult<readonly Profile[]> {
  return useItems(KEYS.profiles, '/profiles', { staleTime: SLOW_MS })
}

/** Reads the Launcher clusters where the user can start a session. */
export function useSessionChoices(): UseQueryResult<readonly ClusterChoice[]> {
  const { api } = useServices()
  return useQuery({
    queryKey: KEYS.sessionChoices,
    queryFn: async ({ signal }) =>
      (await api.request<SessionChoices>('GET', '/session-choices', { signal })).clusters,
    refetchOnMount: 'always',
    staleTime: SLOW_MS,
    refetchInterval: ({ state }) =>
      state.data?.some(({ nodeGpus }) => nodeGpus) === true && GPUS_MS,
  })
}

export function useLimits(): UseQueryResult<LimitsView> {
  return useRead(KEYS.limits, '/limits')
}

/** Asks the server to search for Python and R versions again. */
export function useRescan(): UseMutationResult<readonly VersionView[], Error, void> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: async () =>
      (await api.request<Items<VersionView>>('GET', '/versions?rescan=true')).items,
    onSuccess: (versions) => queries.setQueryData(KEYS.versions, versions),
  })
}

/** Installs ipykernel for the Python with the given id, and then calls `onAdded` with that id. */
export function useAddKernel(
  onAdded: (id: string) => void,
): UseMutationResult<VersionView, Error, string> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (id) => api.request<VersionView>('POST', '/versions/kernel', { body: { id } }),
    onSuccess: (added) => {
      queries.setQueryData<readonly VersionView[]>(KEYS.versions, (versions) =>
        versions?.map((version) =>
          version.id === added.id && version.language === 'python' ? added : version,
        ),
      )
      onAdded(added.id)
    },
  })
}

export function useSessions(): UseQueryResult<readonly SessionView[]> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useQuery({
    queryKey: KEYS.sessions,
    queryFn: async ({ signal }) => {
      const items = await allPages<SessionView>(api, '/sessions', signal)
      return mergedList(queries.getQueryData(KEYS.sessions) ?? [], items)
    },
    refetchInterval: ({ state }) => {
      if (state.status === 'error') return RETRY_MS
      // No event reports why a session waits in another cluster, or when its time limit ends it.
      const isElsewhere = state.data?.some(
        (session) => session.cluster != null && !isFinal(session.state),
      )
      const nextAt = state.dataUpdatedAt + (isElsewhere === true ? ELSEWHERE_MS : SLOW_MS)
      // Each event restarts the timer, and those about usage arrive more often than that.
      return Math.max(FAST_MS, nextAt - Date.now())
    },
  })
}

export function useRunningCode({
  id,
  state,
}: Pick<SessionView, 'id' | 'state'>): UseQueryResult<RunningCode> {
  return useRead(KEYS.running(id), `/sessions/${encodeURIComponent(id)}/running`, {
    enabled: state === 'Active' || state === 'Idle',
    refetchOnMount: 'always',
  })
}

/** Reads one session: every two seconds while it starts or stops, even if the page is hidden. */
export function useSession(id: string): UseQueryResult<SessionView> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useQuery({
    queryKey: KEYS.session(id),
    queryFn: async ({ signal }) => {
      const path = `/sessions/${encodeURIComponent(id)}`
      const read = await api.request<SessionView>('GET', path, { signal })
      return newerOf(queries.getQueryData(KEYS.session(id)), read)
    },
    refetchInterval: ({ state }) =>
      state.data?.state === 'Starting' || state.data?.state === 'Stopping' ? FAST_MS : SLOW_MS,
    refetchIntervalInBackground: true,
  })
}

export async function allPages<T>(
  api: Pick<Api, 'request'>,
  path: string,
  signal: AbortSignal,
): Promise<readonly T[]> {
  const items: T[] = []
  for (let next: string | null = ''; next !== null;) {
    const query = new URLSearchParams({ limit: String(PAGE), ...(next !== '' && { cursor: next }) })
    const page: Page<T> = await api.request<Page<T>>('GET', `${path}?${query.toString()}`, {
      signal,
    })
    items.push(...page.items)
    next = page.next
  }
  return items
}
