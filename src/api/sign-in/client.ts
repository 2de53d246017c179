import { createPublicKey, type KeyObject, publicEncrypt } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { z } from 'zod'
import { CLIENT_DAYS, CLIENT_SCOPES } from '../../auth/api-token.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import { createTokenBody } from './token-json.ts'
import type { TokenDeps } from './tokens.ts'

const CLIENT = new URL('../../client.js', import.meta.url)

const getClient = {
  id: 'getClient',
  method: 'get',
  path: '/client',
  summary: 'Download the client for your own computer',
  responses: {
    200: { description: 'The client.', texts: { 'text/javascript': 'A program for Node.' } },
  },
} as const

const allowClient = {
  id: 'allowClient',
  method: 'post',
  path: '/client/token',
  summary: 'Create the API token of a client',
  description: `The page that "atelier login" opens calls this. The token has the scopes ${CLIENT_SCOPES.join(', ')}, and lasts ${CLIENT_DAYS} days.`,
  needsTerms: true,
  ownPagesOnly: true,
  body: z.strictObject({
    name: createTokenBody.shape.name,
    key: z.string().max(1000).describe("The client's public RSA key: SPKI in base64url."),
  }),
  errors: ['TOO_MANY_TOKENS'],
  responses: {
    201: {
      description: 'The token, encrypted so that it can pass through a URL.',
      body: z.object({ code: z.string().describe('RSA-OAEP with SHA-256, in base64url.') }),
    },
  },
} as const

const revokeOwnToken = {
  id: 'revokeOwnToken',
  method: 'delete',
  path: '/client/token',
  summary: 'Revoke the API token of this request',
  responses: { 204: { description: 'The token was revoked, or the request has none.' } },
} as const

/** Routes that give users the client for their own computers, and sign it in and out. */
export function clientRoutes(
  api: Api,
  { apiTokens, version }: TokenDeps & { readonly version: string },
): void {
  api.addOpen(getClient, async () => {
    const head = `#!/usr/bin/env node\nconst ATELIER_VERSION = ${JSON.stringify(version)};\n`
    return {
      status: 200,
      headers: { 'Content-Disposition': 'attachment; filename="atelier.js"' },
      text: { type: 'text/javascript', content: head + (await readFile(CLIENT, 'utf8')) },
    }
  })

  api.add('admin', allowClient, async ({ user, scopes, expiresAt, origin, body }) => {
    const key = rsaKey(body.key)
    const { token } = await apiTokens.createToken(
      { user, scopes, expiresAt },
      { name: body.name, scopes: CLIENT_SCOPES, expiresInDays: CLIENT_DAYS, origin },
    )
    const code = publicEncrypt({ key, oaepHash: 'sha256' }, Buffer.from(token))
    return { status: 201, body: { code: code.toString('base64url') } }
  })

  api.add('read', revokeOwnToken, async ({ user, origin }) => {
    if (origin?.byToken !== undefined) await apiTokens.revokeToken(user, origin.byToken, origin)
    return { status: 204 }
  })
}

function rsaKey(text: string): KeyObject {
  try {
    const key = createPublicKey({
      key: Buffer.from(text, 'base64url'),
      format: 'der',
      type: 'spki',
    })
    const { modulusLength = 0, publicExponent } = key.asymmetricKeyDetails ?? {}
    const isRsa = key.asymmetricKeyType === 'rsa' && publicExponent === 65_537n
    if (isRsa && modulusLength >= 2048) return key
  } catch {
    // The message below says what would be right.
  }
  throw new AtelierError(
    'BAD_REQUEST',
    'key: must be a public RSA key of at least 2048 bits. Open the whole address that "atelier login" prints.',
  )
}
