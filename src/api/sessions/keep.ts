import { z } from 'zod'
import { missingScope } from '../../auth/api-token.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Api } from '../api.ts'
import { dateOrNull, queryFlag } from '../request-fields.ts'
import { sessionResponse, type SessionExtras, sessionJson } from './session-json.ts'

export interface KeepDeps {
  readonly sessions: Sessions
  readonly extras: SessionExtras
}

const keepBody = z
  .strictObject({
    until: dateOrNull.describe('Null to apply the normal limits again.'),
  })
  .meta({ id: 'KeepSession', description: 'Until when to keep a session.' })

const keepSession = {
  id: 'keepSession',
  method: 'put',
  path: '/sessions/{id}/keep',
  summary: 'Keep a session until a given time, regardless of its limits',
  description: 'The token of a session can keep only that session.',
  fromSessions: true,
  params: { id: z.string() },
  query: { onlyLonger: queryFlag('If the session is kept until a later time, leave that time.') },
  body: keepBody,
  errors: ['SESSION_NOT_FOUND', 'VERSION_CONFLICT'],
  responses: { 200: { description: 'The session as it is now.', body: sessionResponse } },
} as const

/** `PUT /sessions/:id/keep`: keeps a session until a given time, regardless of its limits. */
export function keepRoutes(api: Api, { sessions, extras }: KeepDeps): void {
  api.add('sessions', keepSession, async ({ user, session, params, query, body }) => {
    if (session !== null && session !== params.id) throw missingScope('sessions')
    const onlyLonger = query.onlyLonger === 'true'
    const kept = await sessions.keepSession(user, params.id, body.until, { onlyLonger })
    return { status: 200, body: sessionJson(kept, extras) }
  })
}
