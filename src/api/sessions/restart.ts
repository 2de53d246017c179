import { z } from 'zod'
import { isFinal } from '../../sessions/session.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Api } from '../api.ts'
import { checkChoice, type ClusterChoiceParts } from './cluster-choices.ts'
import {
  etagOf,
  etagsHeader,
  preconditionOf,
  sessionAnswer,
  type SessionExtras,
  sessionJson,
} from './session-json.ts'

/** Dependencies of the restart route. */
export interface RestartParts extends ClusterChoiceParts {
  readonly sessions: Pick<Sessions, 'findSession' | 'restartSession'>
  readonly extras: SessionExtras
}

const restartSession = {
  id: 'restartSession',
  method: 'post',
  path: '/sessions/{id}/restart',
  summary: 'Start a session again that has ended or is lost',
  needsTerms: true,
  description:
    'The session keeps its id and URL, so that open pages connect again and can save their work.',
  params: { id: z.string() },
  headers: {
    'if-match': etagsHeader
      .optional()
      .describe('Apply the change only if the session has this ETag.'),
  },
  errors: [
    'SESSION_NOT_FOUND',
    'SESSION_NOT_LOST',
    'VERSION_CONFLICT',
    'PRECONDITION_FAILED',
    'IDE_NOT_ALLOWED',
    'IDE_MISSING',
    'IDE_INSTALLING',
    'VERSION_UNUSABLE',
    'PROFILE_UNKNOWN',
    'CLUSTER_UNKNOWN',
    'LIMIT_REACHED',
    'LAUNCHER_UNAVAILABLE',
    'NO_NODE',
    'GPUS_IN_USE',
  ],
  answers: {
    202: {
      description:
        'The session, in state Starting. A lost session starts on another server if one is available.',
      headers: { ETag: 'The version of the session, in quotes.' },
      body: sessionAnswer,
    },
  },
} as const

/** `POST /sessions/:id/restart`: starts a session again that has ended or is lost. */
export function restartRoutes(api: Api, parts: RestartParts): void {
  const { sessions, extras } = parts
  api.add('sessions', restartSession, async ({ user, origin, params, headers }) => {
    const only = preconditionOf(headers['if-match'])
    const { state, cluster, options } = await sessions.findSession(user, params.id)
    if (isFinal(state) && (cluster !== null || options !== null)) {
      await checkChoice(user, 'sessions', { cluster, options }, parts)
    }
    const session = await sessions.restartSession(user, params.id, only, origin)
    const body = sessionJson(session, extras)
    return { status: 202, headers: { ETag: etagOf(session) }, body }
  })
}
