import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { sessionsNamed } from '../../ides/ssh/host-name.ts'
import { type Limits, requireSsh } from '../../placement/limits.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Api } from '../api.ts'
import { sessionResponse, type SessionExtras, sessionJson } from './session-json.ts'

export interface SshHostDeps {
  readonly sessions: Pick<Sessions, 'listSessions' | 'lookUp'>
  readonly userLimits: Pick<Limits, 'of'>
  readonly extras: SessionExtras
}

const getSshHost = {
  id: 'getSshHost',
  method: 'get',
  path: '/ssh-hosts/{name}',
  summary: 'Find the session that a name means for SSH',
  description:
    'The name is the id of a session, its name, or its name in lower case with hyphens between the words. A session that runs wins over one that has ended. If no session has the name, it may be the beginning of an id, with at least four characters.',
  params: { name: z.string().max(200) },
  errors: ['SSH_NOT_ALLOWED', 'SESSION_NOT_FOUND', 'SESSION_AMBIGUOUS'],
  responses: { 200: { description: 'The session.', body: sessionResponse } },
} as const

export function sshHostRoutes(api: Api, { sessions, userLimits, extras }: SshHostDeps): void {
  api.add('ssh', getSshHost, async ({ user, params: { name } }) => {
    requireSsh(await userLimits.of(user))
    const find = () =>
      sessionsNamed(sessions.listSessions(user), name, ({ state }) => isFinal(state))
    // Another node may have started the session a moment ago.
    if (find().length === 0 && /^\w+$/.test(name)) await sessions.lookUp(name)
    const found = find()
    const [session] = found
    if (session === undefined)
      throw new AtelierError('SESSION_NOT_FOUND', `You have no session ${name}.`)
    if (found.length > 1) {
      const ids = found.map(({ id }) => id).join(', ')
      const how = found.every(({ id }) => id.startsWith(name))
        ? 'have an id that begins with'
        : 'are named'
      const message = `Several sessions ${how} ${name}. Use one of these ids: ${ids}`
      throw new AtelierError('SESSION_AMBIGUOUS', message)
    }
    return { status: 200, body: sessionJson(session, extras) }
  })
}
