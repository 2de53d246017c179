import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { withProfile } from '../../placement/chosen-resources.ts'
import type { Profiles } from '../../placement/grants.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Precondition, Sessions } from '../../sessions/sessions.ts'
import type { Api } from '../api.ts'
import { checkChoice, type ClusterChoiceDeps } from './cluster-choices.ts'
import { requireRun, seenRunQuery } from './seen-run.ts'
import {
  etagOf,
  etagsHeader,
  parsePrecondition,
  sessionResponse,
  type SessionExtras,
  sessionJson,
} from './session-json.ts'

export interface RestartDeps extends ClusterChoiceDeps {
  readonly sessions: Pick<
    Sessions,
    'changeResources' | 'findSession' | 'restartSession' | 'moveSession'
  >
  readonly extras: SessionExtras
  readonly profiles: Pick<Profiles, 'list'>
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
  query: seenRunQuery,
  headers: {
    'if-match': etagsHeader
      .optional()
      .describe('Apply the change only if the session has this ETag.'),
  },
  body: z
    .strictObject({
      profile: z.string().min(1).max(100).optional().describe('Another resource profile.'),
      stop: z
        .boolean()
        .optional()
        .describe(
          'With `profile`: stop the session if it has not ended. It then starts again automatically.',
        ),
    })
    .optional(),
  errors: [
    'SESSION_NOT_FOUND',
    'SESSION_NOT_LOST',
    'VERSION_CONFLICT',
    'PRECONDITION_FAILED',
    'STATE_CHANGED',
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
  responses: {
    202: {
      description:
        'The session, in state Starting, or with `willResume` after `stop`. A lost session starts on another server if one is available.',
      headers: { ETag: 'The version of the session, in quotes.' },
      body: sessionResponse,
    },
  },
} as const

const moveSession = {
  id: 'moveSession',
  method: 'post',
  path: '/sessions/{id}/move',
  summary: 'Move a session away from a server whose maintenance is announced',
  description: 'The session stops, and starts again on another node with the same id and URL.',
  params: { id: z.string() },
  errors: ['SESSION_NOT_FOUND', 'SESSION_ENDED', 'SESSION_NOT_MOVABLE', 'VERSION_CONFLICT'],
  responses: { 202: { description: 'The session, in state Stopping.', body: sessionResponse } },
} as const

/** Routes that start a session again: after its end, or on another node before a maintenance. */
export function restartRoutes(api: Api, deps: RestartDeps): void {
  const { sessions, extras } = deps
  api.add('sessions', restartSession, async (request) => {
    const { user, origin, params, query, headers, body: change } = request
    const [isSeenRun, matches] = [requireRun(query.run), parsePrecondition(headers['if-match'])]
    const only: Precondition = (session) => isSeenRun(session) && (matches?.(session) ?? true)
    const { state, profile, cluster, options: before } = await sessions.findSession(user, params.id)
    const resources =
      change?.profile === undefined
        ? undefined
        : withProfile({ profile, options: before }, change.profile, await deps.profiles.list(user))
    const options = resources === undefined ? before : (resources.options ?? null)
    const stops = change?.stop === true && resources !== undefined
    if ((stops || isFinal(state)) && (cluster !== null || options !== null)) {
      await checkChoice(user, 'sessions', { cluster, options }, deps)
    }
    const session = await (stops
      ? sessions.changeResources(user, params.id, resources, only, origin)
      : sessions.restartSession(user, params.id, only, origin, resources))
    const body = sessionJson(session, extras)
    return { status: 202, headers: { ETag: etagOf(session) }, body }
  })

  api.add('sessions', moveSession, async ({ user, origin, params }) => {
    const session = await sessions.findSession(user, params.id)
    if (!extras.maintenance?.canMove(session)) throw new AtelierError('SESSION_NOT_MOVABLE')
    const moving = await sessions.moveSession(user, params.id, origin)
    return { status: 202, body: sessionJson(moving, extras) }
  })
}
