import { z } from 'zod'
import { type ApiToken, SCOPE_HELP, SCOPES } from '../../auth/api-token.ts'
import { time } from '../response-fields.ts'
import { lineOfText } from '../request-fields.ts'

const scopes = z.array(z.enum(SCOPES)).min(1).describe(SCOPE_HELP)

export const createTokenBody = z
  .strictObject({
    name: lineOfText(100).min(1).describe('A name of your choice.'),
    scopes,
    expiresInDays: z
      .int()
      .min(1)
      .max(3650)
      .nullable()
      .describe('How long the token is valid; null for no expiry.'),
  })
  .meta({ id: 'CreateToken', description: 'A new API token.' })

/** An API token in the list, without the token itself. */
export const tokenResponse = z
  .object({
    id: z.string(),
    name: z.string(),
    scopes,
    createdAt: time,
    expiresAt: time.nullable().describe('Null if it never expires.'),
    lastUsedAt: time.nullable().describe('Accurate to the minute; null if never used.'),
  })
  .meta({ id: 'Token', description: 'An API token, without the token itself.' })

export const createdTokenResponse = tokenResponse
  .extend({ token: z.string().describe('The token. It is shown only once; keep it secret.') })
  .meta({ id: 'CreatedToken', description: 'A newly created API token.' })

export function tokenJson({ id, name, scopes: own, ...times }: ApiToken) {
  return {
    id,
    name,
    scopes: own,
    createdAt: times.createdAt.toISOString(),
    expiresAt: times.expiresAt?.toISOString() ?? null,
    lastUsedAt: times.lastUsedAt?.toISOString() ?? null,
  }
}
