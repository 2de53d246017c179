import { z } from 'zod'
import type { ApiTokens } from '../../auth/api-tokens.ts'
import type { Api } from '../api.ts'
import { createdTokenResponse, createTokenBody, tokenResponse, tokenJson } from './token-json.ts'

export interface TokenDeps {
  readonly apiTokens: Pick<ApiTokens, 'listTokens' | 'createToken' | 'revokeToken'>
}

const listTokens = {
  id: 'listTokens',
  method: 'get',
  path: '/tokens',
  summary: 'List your API tokens, oldest first',
  responses: {
    200: {
      description: 'All tokens, including those that expired in the last 30 days.',
      body: z.object({ items: z.array(tokenResponse) }),
    },
  },
} as const

const createToken = {
  id: 'createToken',
  method: 'post',
  path: '/tokens',
  summary: 'Create an API token',
  needsTerms: true,
  ownPagesOnly: true,
  description:
    'A token can only create tokens with its own scopes that expire no later than it does.',
  body: createTokenBody,
  errors: ['TOO_MANY_TOKENS'],
  responses: {
    201: { description: 'The new token, which is shown only once.', body: createdTokenResponse },
  },
} as const

const revokeToken = {
  id: 'revokeToken',
  method: 'delete',
  path: '/tokens/{id}',
  summary: 'Revoke an API token',
  params: { id: z.string() },
  errors: ['TOKEN_NOT_FOUND'],
  responses: { 204: { description: 'The token was revoked.' } },
} as const

export function tokenRoutes(api: Api, { apiTokens }: TokenDeps): void {
  api.add('admin', listTokens, async ({ user }) => {
    const items = await apiTokens.listTokens(user)
    return { status: 200, body: { items: items.map(tokenJson) } }
  })

  api.add('admin', createToken, async ({ user, scopes, expiresAt, origin, body }) => {
    const by = { user, scopes, expiresAt }
    const { apiToken, token } = await apiTokens.createToken(by, { ...body, origin })
    return { status: 201, body: { ...tokenJson(apiToken), token } }
  })

  api.add('admin', revokeToken, async ({ user, origin, params }) => {
    await apiTokens.revokeToken(user, params.id, origin)
    return { status: 204 }
  })
}
