import type { IncomingMessage } from 'node:http'
import { z } from 'zod'
import type { AccountCache } from '../../auth/account-access.ts'
import { AtelierError } from '../../errors.ts'
import type { Client } from '../../nodes/peers/sealed-hops.ts'
import type { JobPort } from '../../launcher/service/job.ts'
import {
  type BrowserAddress,
  appAddress,
  openingPath,
} from '../../sessions/web-apps/app-address.ts'
import { type AppSharing, sharedAppsOf } from '../../sessions/web-apps/app-sharing.ts'
import { type Session, type SharedApp } from '../../sessions/session.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { WebAppPorts } from '../../sessions/web-apps/web-app-ports.ts'
import { textOrNull } from '../response-fields.ts'
import type { Api } from '../api.ts'
import { requireRun, seenRunQuery } from './seen-run.ts'

export interface PortDeps {
  readonly sessions: Pick<Sessions, 'findSession' | 'shareApp' | 'allSessions'>
  readonly ports: Pick<WebAppPorts, 'list'>
  readonly sharing: Pick<AppSharing, 'allowed' | 'isOpenTo' | 'requireAllowed'>
  readonly accounts: Pick<AccountCache, 'of'>
  readonly clientOf: (request: IncomingMessage) => Client
  readonly appDomain: () => string | undefined
}

const portResponse = z
  .object({
    port: z.int(),
    process: z.string().describe('Name of the program that listens.'),
    title: z
      .string()
      .describe('For people: the script or tool and its folder, such as `app.py in sales`.'),
    url: z.string().describe('The path of the web app at this address: `/s/<id>/p/<port>/`.'),
    address: textOrNull.describe(
      "The web app's own address, such as `http://8050--<id>.localhost:8787/`, for a browser that uses Atelier at the address of this request. Null if this server has no domain for web apps.",
    ),
  })
  .meta({
    id: 'Port',
    description: "A port on the host's loopback where a program of the session listens.",
  })

const audience = {
  everyone: z.boolean().describe('True if everybody who is signed in may open the app.'),
  users: z.array(z.string()).describe('The users who may open the app.'),
}

const sharedResponse = z
  .object({ port: z.int(), ...audience })
  .meta({ id: 'SharedPort', description: 'A web app that the owner has opened for others.' })

const ofSession = { id: z.string() }
const ofPort = { ...ofSession, port: z.coerce.number().int().min(1).max(65_535) }

const listPorts = {
  id: 'listPorts',
  method: 'get',
  path: '/sessions/{id}/ports',
  summary: 'List the ports where programs of a session listen, such as web apps',
  description: 'Without the ports of notebook kernels and language servers.',
  params: ofSession,
  errors: [
    'SESSION_NOT_FOUND',
    'LAUNCHER_UNAVAILABLE',
    'SESSION_MOVED',
    'SESSION_LOST',
    'NODE_UNREACHABLE',
  ],
  atHolder: true,
  responses: {
    200: {
      description: 'The complete list.',
      body: z.object({
        items: z.array(portResponse),
        shared: z.array(sharedResponse).describe('The web apps that are open for other users.'),
        sharing: z
          .enum(['nobody', 'users', 'everyone'])
          .describe(
            'The users to whom you can give access to web apps: no others, users that you name, or also all signed-in users at once.',
          ),
      }),
    },
  },
} as const

const sharePort = {
  id: 'sharePort',
  method: 'put',
  path: '/sessions/{id}/ports/{port}/sharing',
  summary: 'Open a web app of a session for other users',
  description:
    'They open it at `/apps/<id>/<port>/` and see nothing else of the session. A new request replaces the previous one.',
  params: ofPort,
  query: seenRunQuery,
  body: z
    .strictObject({
      everyone: audience.everyone.default(false),
      users: audience.users.max(200).default([]),
    })
    .refine(({ everyone, users }) => everyone || users.length > 0, {
      error: 'name at least one user, or set everyone to true',
    })
    .meta({ id: 'PortSharing' }),
  errors: [
    'SESSION_NOT_FOUND',
    'SESSION_ENDED',
    'SHARING_NOT_ALLOWED',
    'APP_ADDRESS_MISSING',
    'STATE_CHANGED',
  ],
  responses: { 200: { description: 'The app is open for them.', body: sharedResponse } },
} as const

const unsharePort = {
  id: 'unsharePort',
  method: 'delete',
  path: '/sessions/{id}/ports/{port}/sharing',
  summary: 'Close a web app for all other users at once',
  params: ofPort,
  errors: ['SESSION_NOT_FOUND'],
  responses: { 204: { description: 'Only the owner can open the app.' } },
} as const

const listSharedApps = {
  id: 'listSharedApps',
  method: 'get',
  path: '/shared-apps',
  summary: 'List the web apps that other users have opened for you',
  responses: {
    200: {
      description: 'The complete list, sorted by owner.',
      body: z.object({
        items: z.array(
          z
            .object({
              session: z.string().describe('The id of the session.'),
              name: textOrNull.describe('The name of the session.'),
              port: z.int(),
              owner: z.string(),
              url: z.string().describe('The path that opens the app: `/apps/<id>/<port>/`.'),
            })
            .meta({ id: 'SharedApp' }),
        ),
      }),
    },
  },
} as const

/** Lists the ports of a session, and opens and closes web apps for other users. */
export function portRoutes(api: Api, deps: PortDeps): void {
  const { sessions, ports, sharing, accounts, clientOf, appDomain } = deps
  const browserOf = (request: IncomingMessage): BrowserAddress => ({
    scheme: clientOf(request).scheme,
    host: request.headers.host,
  })

  api.add('read', listPorts, async ({ user, params, ctx }) => {
    const session = await sessions.findSession(user, params.id)
    const items = portsJson(session, await ports.list(session), browserOf(ctx.req), appDomain())
    const shared = sharedAppsOf(session).map(sharedJson)
    return { status: 200, body: { items, shared, sharing: sharing.allowed } }
  })

  api.add('sessions', sharePort, async ({ user, origin, params, query, body, ctx }) => {
    const { id, port } = params
    const users = body.everyone ? null : body.users
    sharing.requireAllowed(users)
    for (const name of body.users) {
      const standing = await accounts.of(name)
      if (!standing.admitted)
        throw new AtelierError('BAD_REQUEST', `users: ${name}: ${standing.why}`)
    }
    // Another program may have the port in a later run.
    requireRun(query.run)(await sessions.findSession(user, id))
    // Below Atelier's own address, the app could act as the users who open it.
    if (appAddress({ id, port }, browserOf(ctx.req), appDomain()) === undefined) {
      throw new AtelierError('APP_ADDRESS_MISSING')
    }
    await sessions.shareApp(user, id, port, users, origin)
    return { status: 200, body: sharedJson({ port, users }) }
  })

  api.add('sessions', unsharePort, async ({ user, origin, params }) => {
    await sessions.shareApp(user, params.id, params.port, undefined, origin)
    return { status: 204 }
  })

  api.add('read', listSharedApps, async ({ user }) => {
    const others = sessions
      .allSessions()
      .filter((session) => session.user !== user && !isFinal(session.state))
    const shared = others.flatMap((session) =>
      sharedAppsOf(session)
        .filter(({ port }) => sharing.isOpenTo(session, port, user))
        .map(({ port }) => ({
          session: session.id,
          name: session.name,
          port,
          owner: session.user,
          url: openingPath({ id: session.id, port }),
        })),
    )
    const items = []
    for (const app of shared) if ((await accounts.of(app.owner)).admitted) items.push(app)
    return { status: 200, body: { items: items.toSorted((a, b) => (a.owner < b.owner ? -1 : 1)) } }
  })
}

// List each port once, even if it is served at two addresses.
function portsJson(
  { id }: Pick<Session, 'id'>,
  ports: readonly JobPort[],
  browser: BrowserAddress,
  domain: string | undefined,
) {
  const byPort = new Map(ports.toReversed().map((each) => [each.port, each]))
  return [...byPort.values()]
    .sort((a, b) => a.port - b.port)
    .map(({ port, process, title = process }) => {
      const address = appAddress({ id, port }, browser, domain)
      const url = `/s/${id}/p/${port}/`
      return { port, process, title, url, address: address === undefined ? null : `${address}/` }
    })
}

function sharedJson({ port, users }: Pick<SharedApp, 'port' | 'users'>) {
  return { port, everyone: users === null, users: [...(users ?? [])] }
}
