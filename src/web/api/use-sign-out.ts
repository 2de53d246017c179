import { useMutation, useQueryClient, type UseMutationResult } from '@tanstack/react-query'
import { useLocation } from 'wouter'
import { showProblem } from '../shell/show-problem.ts'
import type { SignInReason } from '../sign-in/sign-in-reason.ts'
import { ApiError } from './api.ts'
import { useServices } from './services.tsx'
import { KEYS } from './session-cache.ts'
import type { Me } from './session-view.ts'

/** Signs out, in all browsers if wanted, and opens the sign-in page or the sign-out page of the proxy. */
export function useSignOut(): UseMutationResult<null, Error, { readonly everywhere: boolean }> {
  const { api, news } = useServices()
  const queries = useQueryClient()
  const [, navigate] = useLocation()
  const leave = (reason: SignInReason): void => {
    news.notify('signed-out')
    const url = queries.getQueryData<Me>(KEYS.me)?.signIn.signOutUrl ?? null
    navigate('/sign-in', { state: { reason } })
    queries.clear()
    if (url !== null) window.location.assign(url)
  }
  return useMutation({
    mutationFn: (body: { readonly everywhere: boolean }) =>
      api.request<null>('POST', '/sign-out', { body }),
    onSuccess: (_answer, { everywhere }) =>
      leave(everywhere ? 'signed-out-everywhere' : 'signed-out'),
    onError: (error) => {
      // The cookie is deleted anyway. The sign-in page says that other servers do not know it yet.
      if (error instanceof ApiError && error.code === 'DATABASE_UNAVAILABLE') {
        leave('signed-out-here')
      } else showProblem('You could not be signed out', error)
    },
  })
}
