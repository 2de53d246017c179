import { withSeen } from '../system/seen-query.ts'

const UPGRADING =
  'The server that answered is not upgraded yet, and would delete the saved state. Try again later.'

/** Sends a request below /api/v1, and throws an error with the API's `code`. */
export type SendRequest = (
  method: 'GET' | 'POST' | 'DELETE',
  path: string,
  options?: { readonly body?: object; readonly ifMatch?: string },
) => Promise<unknown>

/** A session as a client has seen it. */
export interface SeenSession {
  readonly id: string
  readonly run?: number | undefined
  /** Its owner, if that may be another user than the caller. */
  readonly user?: string | undefined
}

/** How to stop a session or job. */
export interface StopChoice {
  readonly force: boolean
  /** What the owner reads, if another user stops the work. */
  readonly reason?: string | undefined
}

/** Stops a session for a page or the command line, and returns the API's session. It never removes the session. */
export async function requestStop(
  send: SendRequest,
  { id, run, user }: SeenSession,
  { force, reason }: StopChoice,
): Promise<unknown> {
  const path = `/sessions/${encodeURIComponent(id)}`
  try {
    return await send('POST', withSeen(`${path}/stop`, { run }), { body: { force, reason } })
  } catch (error) {
    if (!lacksRoute(error)) throw error
  }
  // A node of release 0.5.0 has only DELETE, which removes a session that has ended.
  const session = await findSession(send, id, user)
  if (session === undefined) throw new Error('This session does not exist.')
  if (session.state === 'Stopped' || session.state === 'Failed') return session
  return send('DELETE', `${path}?force=${force}`, { ifMatch: `"${session.version}"` })
}

/** Removes a session that has ended. A node of release 0.5.0 would delete its saved state, so it is not asked to. */
export async function requestRemoval(send: SendRequest, { id, run }: SeenSession): Promise<void> {
  await send('POST', withSeen(`/sessions/${encodeURIComponent(id)}/remove`, { run })).catch(
    (error: unknown) => {
      throw lacksRoute(error) ? Object.assign(error, { message: UPGRADING }) : error
    },
  )
}

/** Uses the list, because only that shows administrators the sessions of others. */
async function findSession(send: SendRequest, id: string, user: string | undefined) {
  const page = await send('GET', withSeen('/sessions', { q: id, user }))
  const { items } = page as { items: { id: string; state: string; version: number }[] }
  return items.find((session) => session.id === id)
}

function lacksRoute(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && error.code === 'NOT_FOUND'
}
