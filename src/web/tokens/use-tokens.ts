import {
  useMutation,
  useQueryClient,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import { useServices } from '../api/services.tsx'
import { KEYS } from '../api/session-cache.ts'
import type { CreatedToken, NewToken, TokenView } from './token-view.ts'
import { useChange, useItems } from '../api/use-read.ts'

export function useTokens(): UseQueryResult<readonly TokenView[]> {
  return useItems(KEYS.tokens, '/tokens')
}

/** Creates a token. Only the response contains its secret, so the response is not cached. */
export function useCreateToken(): UseMutationResult<CreatedToken, Error, NewToken> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (body: NewToken) => api.request<CreatedToken>('POST', '/tokens', { body }),
    gcTime: 0,
    onSuccess: () => queries.invalidateQueries({ queryKey: KEYS.tokens }),
  })
}

export function useRevokeToken(): UseMutationResult<null, Error, TokenView> {
  return useChange(KEYS.tokens, (api, { id }) =>
    api.request<null>('DELETE', `/tokens/${encodeURIComponent(id)}`),
  )
}
