import {
  useMutation,
  useQueryClient,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import type { NodeJson, NodeSessionJson } from '../../api/nodes/node-json.ts'
import type { DeadlineChange } from '../../nodes/cluster-node.ts'
import { withSeen } from '../../system/seen-query.ts'
import { useServices } from '../api/services.tsx'
import { KEYS } from '../api/session-cache.ts'
import { useChange, useItems } from '../api/use-read.ts'

// Events report changes; this poll is for lost events.
const SLOW_MS = 30_000
const RETRY_MS = 5000
const SESSIONS_MS = 5000

export function useNodes(): UseQueryResult<readonly NodeJson[]> {
  return useItems(KEYS.nodes, '/nodes', {
    refetchInterval: ({ state }) => (state.status === 'error' ? RETRY_MS : SLOW_MS),
  })
}

/** Reads the sessions of a node, of all users, again and again while they are shown. */
export function useNodeSessions(name: string): UseQueryResult<readonly NodeSessionJson[]> {
  const path = `/nodes/${encodeURIComponent(name)}/sessions`
  return useItems(KEYS.nodeSessions(name), path, { refetchInterval: SESSIONS_MS })
}

export function useDrainNode(
  verb: 'drain' | 'undrain' | 'retire',
  body?: DeadlineChange,
): UseMutationResult<NodeJson, Error, NodeJson> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: ({ name, drainVersion }: NodeJson) =>
      api.request<NodeJson>(
        'POST',
        withSeen(`/nodes/${encodeURIComponent(name)}/${verb}`, { drainVersion }),
        body && { body },
      ),
    onError: () => queries.invalidateQueries({ queryKey: KEYS.nodes }),
    onSuccess: (node) =>
      queries.setQueryData<readonly NodeJson[]>(KEYS.nodes, (known) =>
        known?.map((each) => (each.name === node.name ? node : each)),
      ),
  })
}

export function useRemoveNode(): UseMutationResult<null, Error, NodeJson> {
  return useChange(KEYS.nodes, (api, { name, startedAt }) =>
    api.request<null>('DELETE', withSeen(`/nodes/${encodeURIComponent(name)}`, { startedAt })),
  )
}

export function useDeclareDead(): UseMutationResult<NodeJson, Error, NodeJson> {
  return useChange(KEYS.nodes, (api, { name, startedAt }) =>
    api.request<NodeJson>(
      'POST',
      withSeen(`/nodes/${encodeURIComponent(name)}/declare-dead`, { startedAt }),
    ),
  )
}
