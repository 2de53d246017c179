import type { IncomingMessage } from 'node:http'
import type { Context } from 'koa'
import { z } from 'zod'
import {
  beginAuthorization,
  endpointsOf,
  type OAuthAttempt,
} from '../../auth/oauth/oauth-client.ts'
import type { AttemptCookies } from '../../auth/openid/attempts.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import { sourceOf, usesSource } from '../../config/tables/credentials-table.ts'
import { type Connections, GIT_SCOPES } from '../../credentials/connections/connections.ts'
import type { Credentials, NamedCredential } from '../../credentials/credentials.ts'
import type { SigningKeys } from '../../credentials/issuer/signing-keys.ts'
import type { KeptStore } from '../../credentials/kept-credentials.ts'
import { AtelierError } from '../../errors.ts'
import { type AuditedDeps, recordRequest } from '../admin/audited-requests.ts'
import type { Api } from '../api.ts'

/** A connection that a user has begun. */
export type ConnectAttempt = OAuthAttempt & { readonly user: string; readonly name: string }

export interface CredentialDeps extends AuditedDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly credentials: Credentials
  readonly signingKeys: SigningKeys
  readonly connections: Connections
  readonly kept: KeptStore
  readonly attempts: AttemptCookies<ConnectAttempt>
  readonly isSecure: (request: IncomingMessage) => boolean
}

const credentialResponse = z
  .object({
    name: z.string(),
    kind: z.string(),
    source: z
      .enum(['issuer', 'oauth', 'kerberos'])
      .describe('Users connect only the source oauth.'),
    service: z.string().nullable().describe('The role or address that it is for.'),
    revokes: z
      .boolean()
      .optional()
      .describe('True if disconnecting also revokes the tokens at the service.'),
    state: z.enum(['ready', 'missing', 'lapsed']),
    endsAt: z.iso.datetime().nullable().describe('When it ends despite renewals.'),
  })
  .meta({ id: 'Credential', description: 'A credential that your sessions and jobs get.' })

export type CredentialJson = Readonly<z.input<typeof credentialResponse>>

const listCredentials = {
  id: 'listCredentials',
  method: 'get',
  path: '/credentials',
  summary: 'List your credentials for other services',
  description: 'Only sessions and jobs can fetch their content.',
  errors: ['NAME_SERVICE_UNAVAILABLE'],
  responses: {
    200: {
      description: 'The credentials.',
      body: z.object({ items: z.array(credentialResponse) }),
    },
  },
} as const

const ofConnection = {
  path: '/credentials/{name}/connection',
  params: { name: z.string().max(100) },
} as const

const beginConnection = {
  ...ofConnection,
  id: 'beginConnection',
  ownPagesOnly: true,
  method: 'post',
  summary: 'Begin to connect an OAuth service',
  errors: ['CREDENTIAL_REFUSED'],
  responses: {
    200: {
      description: 'Where the browser goes. The service sends it back to /settings.',
      body: z.object({ url: z.string() }),
    },
  },
} as const

const finishConnection = {
  id: 'finishConnection',
  ownPagesOnly: true,
  method: 'post',
  path: '/credentials/connections',
  summary: 'Finish connecting an OAuth service, in the browser that began it',
  body: z
    .strictObject({ state: z.string().max(200), code: z.string().max(8000) })
    .meta({ id: 'FinishConnection' }),
  errors: ['CREDENTIAL_REFUSED', 'SERVICE_FAILED'],
  responses: { 204: { description: 'The service is connected.' } },
} as const

const disconnect = {
  ...ofConnection,
  id: 'disconnect',
  method: 'delete',
  summary: 'Delete your OAuth tokens or your Kerberos ticket',
  description: 'Also revokes the tokens at a service that offers this.',
  errors: ['SERVICE_FAILED'],
  responses: { 204: { description: 'Atelier has none.' } },
} as const

const rotateSigningKey = {
  id: 'rotateSigningKey',
  administrators: true,
  method: 'post',
  path: '/credentials/signing-keys',
  summary: 'Publish a new key that signs tokens',
  body: z
    .strictObject({
      afterSeconds: z
        .int()
        .min(0)
        .max(31_536_000)
        .describe('When it begins to sign. 0 also withdraws all other keys.'),
    })
    .meta({ id: 'RotateSigningKey' }),
  errors: ['CREDENTIAL_REFUSED'],
  responses: {
    201: { description: 'The key is published.', body: z.object({ signsFrom: z.iso.datetime() }) },
  },
} as const

/** Routes with which users see and connect their credentials. None returns a token. */
export function credentialRoutes(api: Api, deps: CredentialDeps): void {
  const { live, credentials, connections, kept, attempts, signingKeys, isSecure } = deps
  const browserOf = ({ req }: Context) => ({ headers: req.headers, secure: isSecure(req) })
  const serviceOf = async (user: string, name: string): Promise<NamedCredential> => {
    const found = (await credentials.of(user)).allowed.find(([each]) => each === name)
    if (found && sourceOf(found[1]) === 'oauth') return found
    throw new AtelierError('CREDENTIAL_REFUSED', 'You have no service of this name to connect.')
  }

  api.add('read', listCredentials, async ({ user }) => {
    const items: CredentialJson[] = []
    for (const [name, table] of (await credentials.of(user)).allowed) {
      const source = sourceOf(table)
      const own = source === 'issuer' ? undefined : await kept.find(user, name)
      const isOver = own?.endsAt != null && own.endsAt <= new Date()
      items.push({
        name,
        kind: table.kind,
        source,
        service: table.role ?? endpointsOf(table).url ?? null,
        ...(source === 'oauth' && { revokes: endpointsOf(table).revoke !== undefined }),
        state: isOver ? 'lapsed' : own || source === 'issuer' ? 'ready' : 'missing',
        endsAt: own?.endsAt?.toISOString() ?? null,
      })
    }
    return { status: 200, body: { items } }
  })

  api.add('sessions', beginConnection, async ({ user, params, ctx }) => {
    const [name, table] = await serviceOf(user, params.name)
    const origin =
      live.config.routing.public_url ?? `${isSecure(ctx.req) ? 'https' : 'http'}://${ctx.host}`
    const scopes = table.scopes ?? GIT_SCOPES[table.kind] ?? []
    const { attempt, url } = beginAuthorization(table, {
      redirectUri: `${origin}/settings`,
      scopes,
    })
    ctx.append('Set-Cookie', [
      ...(await attempts.store({ ...attempt, user, name }, browserOf(ctx))),
    ])
    return { status: 200, body: { url } }
  })

  api.add('sessions', finishConnection, async ({ user, origin, body, ctx }) => {
    const attempt = await attempts.find(body.state, browserOf(ctx))
    if (attempt?.user !== user) {
      throw new AtelierError(
        'BAD_REQUEST',
        'This attempt has expired, or it began in another browser. Connect again.',
      )
    }
    ctx.append('Set-Cookie', attempts.clear(attempt, isSecure(ctx.req)))
    await connections.connect(user, await serviceOf(user, attempt.name), attempt, body.code, origin)
    recordRequest(deps, ctx, {
      action: 'credential.connected',
      user,
      details: { name: attempt.name },
    })
    return { status: 204 }
  })

  api.add('sessions', disconnect, async ({ user, params: { name }, ctx }) => {
    const event = { action: 'credential.disconnected', user, details: { name } } as const
    const own = await kept.find(user, name)
    if (await kept.remove(user, name)) recordRequest(deps, ctx, event)
    if (own !== undefined) await connections.revoke(own)
    return { status: 204 }
  })

  api.add('admin', rotateSigningKey, async ({ body }) => {
    if (!usesSource(live.config, 'issuer')) {
      throw new AtelierError('CREDENTIAL_REFUSED', 'No table in [credentials] needs signed tokens.')
    }
    return {
      status: 201,
      body: { signsFrom: (await signingKeys.rotate(body.afterSeconds)).toISOString() },
    }
  })
}
