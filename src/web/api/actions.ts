import { useMutation, type UseMutationResult } from '@tanstack/react-query'
import { useLocation } from 'wouter'
import type { StartJson } from '../../api/sessions/session-json.ts'
import {
  requestRemoval,
  requestStop,
  type SeenSession,
  type StopChoice,
} from '../../sessions/request-stop.ts'
import { withSeen } from '../../system/seen-query.ts'
import { labelOf } from '../ides/ide-title.ts'
import { showProblem } from '../shell/show-problem.ts'
import type { Api } from './api.ts'
import { useServices } from './services.tsx'
import type { SessionView } from './session-view.ts'
import { usePostOnce } from './use-read.ts'

/**
 * Creates a session and opens its start page. The caller reports a failure. `pathIn` returns the first page below the
 * session's address.
 */
export function useCreateSession(
  onError?: (error: Error) => void,
  pathIn?: (sessionId: string) => string,
): UseMutationResult<SessionView, Error, StartJson> {
  const { cache } = useServices()
  const [, navigate] = useLocation()
  const post = usePostOnce<SessionView>()
  return useMutation({
    mutationFn: (body: StartJson) => post('/sessions', body),
    onSuccess: async (session) => {
      await cache.apply(session)
      navigate(`/sessions/${session.id}`, { state: { path: pathIn?.(session.id) } })
    },
    ...(onError === undefined ? {} : { onError }),
  })
}

/**
 * Starts a session again that has ended or is lost, and opens its start page. It keeps its address, so that a tab that is
 * still open connects again.
 */
export function useRestartSession(): UseMutationResult<SessionView, Error, SessionView> {
  const { api, cache } = useServices()
  const [, navigate] = useLocation()
  return useMutation({
    mutationFn: ({ id, run }: SessionView) =>
      api.request<SessionView>('POST', withSeen(`/sessions/${id}/restart`, { run })),
    onSuccess: async (session) => {
      await cache.apply(session)
      navigate(`/sessions/${session.id}`)
    },
    onError: (error, session) => {
      showProblem(`${labelOf(session)} could not be started again`, error)
      void cache.refresh()
    },
  })
}

/** Starts a session again with another resource profile. Stops it first if it runs. */
export function useChangeProfile(): SessionChange<{ profile: string }> {
  return useSessionChange('started with this profile', (api, path, { session, profile }) =>
    api.request('POST', withSeen(`${path}/restart`, { run: session.run }), {
      body: { profile, stop: true },
    }),
  )
}

/** Moves a session to another server before a maintenance. The caller reports a failure. */
export function useMoveSession(): UseMutationResult<SessionView, Error, SessionView> {
  const { api, cache } = useServices()
  return useMutation({
    mutationFn: ({ id }: SessionView) => api.request<SessionView>('POST', `/sessions/${id}/move`),
    onSuccess: (session) => cache.apply(session),
  })
}

/** Renames a session; an empty name removes the name. */
export function useRenameSession(): SessionChange<{ name: string }> {
  // Without a version: the last rename wins, even if the session has changed since.
  return useSessionChange('renamed', (api, path, { name }) =>
    api.request('PATCH', path, { body: { name: name === '' ? null : name } }),
  )
}

/** Stops a session, by force if wanted. */
export function useStopSession(): SessionChange<{ force?: boolean }> {
  return useSessionChange('stopped', (api, _path, { session, force = false }) =>
    stopSession(api, session, { force }),
  )
}

/** Removes a session that has ended. */
export function useRemoveSession(): SessionChange<object> {
  return useSessionChange('removed', (api, _path, { session }) => removeSession(api, session))
}

export async function stopSession(
  api: Api,
  session: SeenSession,
  choice: StopChoice,
): Promise<SessionView> {
  return (await requestStop(api.request.bind(api), session, choice)) as SessionView
}

export async function removeSession(api: Api, session: SeenSession): Promise<null> {
  await requestRemoval(api.request.bind(api), session)
  return null
}

/** Changes a session, and shows the answer in all lists. `done` completes "… could not be". */
export function useSessionChange<Wish>(
  done: string,
  send: (
    api: Api,
    path: string,
    request: Wish & { session: SessionView },
  ) => Promise<SessionView | null>,
): SessionChange<Wish> {
  const { api, cache } = useServices()
  return useMutation({
    mutationFn: (request) => send(api, `/sessions/${request.session.id}`, request),
    onSuccess: (answer, { session }) =>
      answer === null ? cache.remove(session.id) : cache.apply(answer),
    onError: (error, { session }) => {
      showProblem(`${labelOf(session)} could not be ${done}`, error)
      void cache.refresh()
    },
  })
}

export type SessionChange<Wish> = UseMutationResult<unknown, Error, Wish & { session: SessionView }>
