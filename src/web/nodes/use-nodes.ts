import {
  useMutation,
  useQueryClient,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import type { DeadlineChange } from '../../nodes/cluster-node.ts'
import { useServices } from '../api/services.tsx'
import { KEYS } from '../api/session-cache.ts'
import type { NodeSessionView, NodeView } from './node-view.ts'
import { useChange, useItems } from '../api/use-read.ts'

// Events report changes; this poll is for lost events.
const SLOW_MS = 30_000
const RETRY_MS = 5000
const SESSIONS_MS = 5000

export function useNodes(): UseQueryResult<readonly NodeView[]> {
  return useItems(KEYS.nodes, '/nodes', {
    refetchInterval: ({ state }) => (state.status === 'error' ? RETRY_MS : SLOW_MS),
  })
}

/** Reads the sessions of a node, of all users, again and again while they are shown. */
export function useNodeSessions(name: string): UseQueryResult<readonly NodeSessionView[]> {
  const path = `/nodes/${encodeURIComponent(name)}/sessions`
  return useItems(KEYS.nodeSessions(name), path, { refetchInterval: SESSIONS_MS })
}

export function useDrainNode(
  verb: 'drain' | 'undrain',
  body?: DeadlineChange,
): UseMutationResult<NodeView, Error, NodeView> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: ({ name }: NodeView) =>
      api.request<NodeView>('POST', `/nodes/${encodeURIComponent(name)}/${verb}`, body && { body }),
    onSuccess: (node) =>
      queries.setQueryData<readonly NodeView[]>(KEYS.nodes, (known) =>
        known?.map((each) => (each.name === node.name ? node : each)),
      ),
  })
}

export function useRemoveNode(): UseMutationResult<null, Error, NodeView> {
  return useChange(KEYS.nodes, (api, { name }) =>
    api.request<null>('DELETE', `/nodes/${encodeURIComponent(name)}`),
  )
}
