import { z } from 'zod'
import { ApiCalls } from './api-calls.ts'

/** A token in the API. A loose object, so that --json prints all fields. */
export const tokenBody = z.looseObject({
  id: z.string(),
  name: z.string(),
  scopes: z.array(z.string()),
  createdAt: z.string(),
  expiresAt: z.string().nullable(),
  lastUsedAt: z.string().nullable(),
})
const createdBody = tokenBody.extend({ token: z.string() })

/** An API token as the API lists it, without the token itself. */
type OwnToken = z.infer<typeof tokenBody>

/** A new API token. Only this response contains the token itself. */
type CreatedToken = z.infer<typeof createdBody>

export class OwnTokens extends ApiCalls {
  /** Returns all tokens, oldest first. */
  async list(): Promise<readonly OwnToken[]> {
    const answer = await this.client.request('GET', '/api/v1/tokens')
    return z.object({ items: z.array(tokenBody) }).parse(answer).items
  }

  /** Creates a token, which never expires if `expiresInDays` is null. */
  async create(wanted: {
    readonly name: string
    readonly scopes: readonly string[]
    readonly expiresInDays: number | null
  }): Promise<CreatedToken> {
    return createdBody.parse(await this.client.request('POST', '/api/v1/tokens', wanted))
  }

  async revoke(id: string): Promise<void> {
    await this.client.request('DELETE', `/api/v1/tokens/${encodeURIComponent(id)}`)
  }
}
