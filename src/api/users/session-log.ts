import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import { USER_PARAMS, type UserDeps } from './users.ts'

const getSessionLog = {
  id: 'getSessionLog',
  administrators: true,
  right: 'logs',
  method: 'get',
  path: '/users/{user}/sessions/{id}/log',
  summary: 'Get the last lines of the log of a failed session',
  description: 'The audit log records each request.',
  params: { ...USER_PARAMS, id: z.string() },
  errors: ['SESSION_NOT_FOUND'],
  responses: {
    200: {
      description: 'Why the session has failed.',
      body: z.object({
        reason: z.string().nullable(),
        logTail: z.string().nullable().describe('Null if the session has no log.'),
      }),
    },
  },
} as const

/** The route that shows administrators and roles why a session has failed. */
export function sessionLogRoutes(api: Api, { sessions }: Pick<UserDeps, 'sessions'>): void {
  api.add('admin', getSessionLog, async ({ params: { user, id }, record }) => {
    const { state, name, reason, logTail } = await sessions.findSession(user, id)
    if (state !== 'Failed') {
      const message = 'This session has not failed, so only its owner can read its log.'
      throw new AtelierError('SESSION_NOT_FOUND', message)
    }
    record?.({ action: 'session.log-read', user, details: { session: id, name } })
    return { status: 200, body: { reason, logTail } }
  })
}
