import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Api } from '../api.ts'
import { sessionAnswer, type SessionExtras, sessionJson } from './session-json.ts'

/** Dependencies of the move route. */
export interface MoveParts {
  readonly sessions: Pick<Sessions, 'findSession' | 'moveSession'>
  readonly extras: SessionExtras
}

const moveSession = {
  id: 'moveSession',
  method: 'post',
  path: '/sessions/{id}/move',
  summary: 'Move a session away from a server whose maintenance is announced',
  description: 'The session stops, and starts again on another node with the same id and URL.',
  params: { id: z.string() },
  errors: ['SESSION_NOT_FOUND', 'SESSION_ENDED', 'SESSION_NOT_MOVABLE', 'VERSION_CONFLICT'],
  answers: { 202: { description: 'The session, in state Stopping.', body: sessionAnswer } },
} as const

/** `POST /sessions/:id/move`: moves a session before the deadline of its node. */
export function moveRoutes(api: Api, { sessions, extras }: MoveParts): void {
  api.add('sessions', moveSession, async ({ user, origin, params }) => {
    const session = await sessions.findSession(user, params.id)
    if (!extras.maintenance?.canMove(session)) throw new AtelierError('SESSION_NOT_MOVABLE')
    const moving = await sessions.moveSession(user, params.id, origin)
    return { status: 202, body: sessionJson(moving, extras) }
  })
}
