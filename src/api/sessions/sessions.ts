import type { IncomingMessage } from 'node:http'
import { z } from 'zod'
import { pageResponse } from '../response-fields.ts'
import { SESSION_SORTS, sessionPage } from './session-page.ts'
import { isAsleep, savesWorkspace, type Session } from '../../sessions/session.ts'
import { isFinal, SESSION_STATES } from '../../placement/session-state.ts'
import { ideName } from './ide-name.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import {
  fingerprintOf,
  idempotencyKey,
  queryFlag,
  queryInteger,
  queryList,
  querySearch,
  queryUser,
  stopFields,
} from '../request-fields.ts'
import { checkChoice, type ClusterChoiceDeps } from './cluster-choices.ts'
import {
  amongAll,
  keptWork,
  requestedUsers,
  type Caller,
  isByRole,
  requireAdministrator,
} from '../others.ts'
import { removeSessionFor, stopSessionFor } from '../stops.ts'
import { PERSON_HEADER, type SignedIn } from '../sign-in/signed-in.ts'
import { requireRun, seenRunQuery } from './seen-run.ts'
import { checkFolder, type FolderCheckDeps } from './check-folder.ts'
import {
  renameBody,
  sessionResponse,
  type SessionExtras,
  sessionJson,
  startBody,
  etagOf,
  etagsHeader,
  namesVersion,
  parsePrecondition,
} from './session-json.ts'

export interface SessionDeps extends ClusterChoiceDeps, Pick<FolderCheckDeps, 'fileServers'> {
  readonly externalClusters: ClusterChoiceDeps['externalClusters'] &
    FolderCheckDeps['externalClusters']
  readonly sessions: Sessions
  readonly extras: SessionExtras
  readonly clientOf: (request: IncomingMessage) => { readonly scheme: string }
}

const ETAG = { ETag: 'The version of the session, in quotes.' }
const params = { id: z.string() }
const ifMatch = etagsHeader
  .optional()
  .describe('Apply the change only if the session has this ETag.')

const listSessions = {
  id: 'listSessions',
  right: 'view',
  method: 'get',
  path: '/sessions',
  summary: 'List your sessions',
  description:
    'Administrators with the scope "admin" can list the sessions of other users, but cannot open them.',
  query: {
    state: queryList(SESSION_STATES).optional().describe('Filter by state.'),
    ide: ideName.optional().describe('Filter by IDE.'),
    q: querySearch.describe('Only sessions whose name or id contains this text.'),
    sort: z.enum(SESSION_SORTS).default('createdAt').describe('A minus means latest first.'),
    limit: queryInteger(1, 200, 50).describe('Maximum number of items.'),
    user: queryUser,
    cursor: z.string().max(500).optional().describe('The `next` value of the previous page.'),
  },
  errors: ['ADMINISTRATORS_ONLY'],
  responses: { 200: pageResponse(sessionResponse) },
} as const

const startSession = {
  id: 'startSession',
  method: 'post',
  path: '/sessions',
  summary: 'Start a session',
  headers: { 'idempotency-key': idempotencyKey.optional() },
  body: startBody,
  needsTerms: true,
  errors: [
    'IDE_NOT_ALLOWED',
    'IDE_MISSING',
    'IDE_INSTALLING',
    'VERSION_UNUSABLE',
    'PROFILE_UNKNOWN',
    'CLUSTER_UNKNOWN',
    'LIMIT_REACHED',
    'IDEMPOTENCY_KEY_REUSED',
    'ADMINISTRATORS_ONLY',
    'FOLDER_NOT_FOUND',
    'FOLDER_CLOSED',
    'NODE_NOT_FOUND',
    'NO_NODE',
    'GPUS_IN_USE',
    'LAUNCHER_UNAVAILABLE',
  ],
  responses: {
    201: {
      description: 'The new session, in state Starting.',
      headers: {
        ...ETAG,
        Location: 'The URL of the session.',
        'Idempotency-Replayed':
          '`true` if an earlier request with the same key started the session.',
      },
      body: sessionResponse,
    },
  },
} as const

const getSession = {
  id: 'getSession',
  method: 'get',
  path: '/sessions/{id}',
  summary: 'Get a session',
  params,
  headers: {
    'if-none-match': etagsHeader
      .optional()
      .describe('Return the session only if its ETag differs.'),
  },
  errors: ['SESSION_NOT_FOUND'],
  responses: {
    200: { description: 'The session.', headers: ETAG, body: sessionResponse },
    304: { description: 'The session still has the version in If-None-Match.', headers: ETAG },
  },
} as const

const renameSession = {
  id: 'renameSession',
  method: 'patch',
  path: '/sessions/{id}',
  summary: 'Rename a session',
  params,
  headers: { 'if-match': ifMatch },
  body: renameBody,
  errors: ['SESSION_NOT_FOUND', 'VERSION_CONFLICT', 'PRECONDITION_FAILED'],
  responses: {
    200: { description: 'The session as it is now.', headers: ETAG, body: sessionResponse },
  },
} as const

const stopSessionRun = {
  id: 'stopSessionRun',
  right: 'stop',
  method: 'post',
  path: '/sessions/{id}/stop',
  summary: 'Stop a session',
  description:
    'A session that has ended keeps its saved state, so the request can be repeated. Administrators with the scope "admin" can stop the sessions of other users.',
  params,
  query: seenRunQuery,
  body: z.strictObject(stopFields).optional(),
  errors: ['SESSION_NOT_FOUND', 'VERSION_CONFLICT', 'STATE_CHANGED'],
  responses: {
    202: {
      description: 'The session, which is stopping or has ended.',
      headers: ETAG,
      body: sessionResponse,
    },
  },
} as const

const removeSession = {
  id: 'removeSession',
  method: 'post',
  path: '/sessions/{id}/remove',
  summary: 'Remove a session that has ended',
  description:
    'The saved state of RStudio goes to the bin of its owner. Restoring it there brings the session back, with a new id.',
  params,
  query: seenRunQuery,
  errors: ['SESSION_NOT_FOUND', 'SESSION_NOT_ENDED', 'VERSION_CONFLICT', 'STATE_CHANGED'],
  responses: { 204: { description: 'The session was removed.' } },
} as const

const stopSession = {
  id: 'stopSession',
  right: 'stop',
  method: 'delete',
  path: '/sessions/{id}',
  summary: 'Stop a session, or remove one that has ended',
  description:
    'The effect depends on the state of the session, so prefer `/stop` and `/remove`. Administrators with the scope "admin" can stop the sessions of other users.',
  params,
  query: {
    force: queryFlag('Kill it at once, without asking it to stop first.'),
  },
  headers: { 'if-match': ifMatch },
  errors: ['SESSION_NOT_FOUND', 'VERSION_CONFLICT', 'PRECONDITION_FAILED'],
  responses: {
    202: {
      description: 'The session, in state Stopping, or Stopped if its server is lost.',
      headers: ETAG,
      body: sessionResponse,
    },
    204: { description: 'The session had already ended and was removed.' },
  },
} as const

export function sessionRoutes(api: Api, deps: SessionDeps): void {
  const { sessions, extras } = deps
  const shown = (session: Session) => ({
    headers: { ETag: etagOf(session) },
    body: sessionJson(session, extras),
  })
  // A role reads the log with `getSessionLog`, which needs its own right and has an audit entry.
  const shownTo = (reader: Caller, session: Session) => {
    const json = sessionJson(session, extras)
    if (!isByRole(reader, session)) return json
    return { ...json, logTail: null, ...(json.app && { app: { ...json.app, fields: {} } }) }
  }

  api.add('read', listSessions, async (request) => {
    const { query } = request
    const { user, users } = await requestedUsers(request, query.user)
    const [owners, kept] = [new Set(users), new Set(users && (await keptWork(request)))]
    const isShown = (session: Session) => !users || owners.has(session.user) || kept.has(session.id)
    const owned =
      user === undefined ? sessions.allSessions().filter(isShown) : sessions.listSessions(user)
    const found = owned.filter((session) => !isAsleep(session))
    const elsewhere = found.filter(({ cluster, state }) => cluster !== null && !isFinal(state))
    if (elsewhere.length > 0) await extras.outlook?.refresh(elsewhere)
    const all = found.map((session) => shownTo(request, session))
    return { status: 200, body: sessionPage(all, query) }
  })

  api.add('sessions', startSession, async (request) => {
    const { user, origin, body, headers, ctx } = request
    if (body.node !== null) requireAdministrator(request)
    const key = headers['idempotency-key']
    const once =
      key === undefined ? undefined : { key, fingerprint: fingerprintOf(ctx.request.body) }
    // Most sessions choose nothing, and must not wait for the Launcher.
    if (body.cluster !== null || body.options !== null) {
      await checkChoice(user, 'sessions', body, deps)
    }
    await checkFolder(user, body, deps)
    const address = `${deps.clientOf(ctx.req).scheme}://${ctx.host}`
    const { session, replayed } = await sessions.startSession(
      user,
      { ...body, origin, address },
      once,
    )
    const { headers: etag, body: started } = shown(session)
    const location = { Location: `/api/v1/sessions/${session.id}` }
    const reported = replayed ? { 'Idempotency-Replayed': 'true' } : {}
    return { status: 201, headers: { ...etag, ...location, ...reported }, body: started }
  })

  api.add('read', getSession, async ({ user, params, headers }) => {
    const session = await sessions.findSession(user, params.id)
    if (session.cluster !== null && !isFinal(session.state)) {
      await extras.outlook?.refresh([session])
    }
    const known = headers['if-none-match']
    if (known === undefined || !namesVersion(known, session.version)) {
      return { status: 200, ...shown(session) }
    }
    return { status: 304, headers: { ETag: etagOf(session) } }
  })

  api.add('sessions', renameSession, async ({ user, params, headers, body }) => {
    const only = parsePrecondition(headers['if-match'])
    return { status: 200, ...shown(await sessions.renameSession(user, params.id, body, only)) }
  })

  const findReached = async (request: SignedIn, id: string) =>
    (await amongAll(request, () => sessions.lookUp(id))) ??
    (await sessions.findSession(request.user, id))
  const accepted = (reader: Caller, session: Session) =>
    ({ status: 202, headers: { ETag: etagOf(session) }, body: shownTo(reader, session) }) as const

  api.add('sessions', stopSessionRun, async (request) => {
    const session = await findReached(request, request.params.id)
    const how = { force: false, ...request.body, only: requireRun(request.query.run) }
    return accepted(request, await stopSessionFor(request, sessions, session, how))
  })

  api.add('sessions', removeSession, async (request) => {
    const session = await findReached(request, request.params.id)
    await removeSessionFor(request, sessions, session, requireRun(request.query.run))
    return { status: 204 }
  })

  api.add('sessions', stopSession, async (request) => {
    const { params, query, headers } = request
    const only = parsePrecondition(headers['if-match'])
    const known = await findReached(request, params.id)
    const session = isFinal(known.state) ? await sessions.readSession(known.user, known.id) : known
    if (isFinal(session.state)) {
      // An open page of release 0.5.0 also sends this request for "Stop".
      if (request.ctx.get(PERSON_HEADER) !== '' && savesWorkspace(session)) {
        throw new AtelierError('STATE_CHANGED', 'This session has ended. Reload the page.')
      }
      await removeSessionFor(request, sessions, session, only)
      return { status: 204 }
    }
    const force = query.force === 'true'
    return accepted(request, await stopSessionFor(request, sessions, session, { force, only }))
  })
}
