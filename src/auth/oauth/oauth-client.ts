import { createHash, randomBytes } from 'node:crypto'
import type { Configuration, CustomFetch } from 'openid-client'
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { fetchFromProvider } from '../openid/provider-fetch.ts'
import { refusesClient } from '../openid/secret-methods.ts'

const ANSWER_SECONDS = 10

/** The known services, with the paths below their address. */
const PRESETS = {
  github: { url: 'https://github.com', path: '/login/oauth', token: 'access_token' },
  gitlab: { url: 'https://gitlab.com', path: '/oauth', token: 'token' },
  gitea: { url: undefined, path: '/login/oauth', token: 'access_token' },
}

/** An application at an OAuth 2 service, as the configuration describes it. */
export interface OAuthService {
  /** A key of `PRESETS`. Other kinds need both endpoints. */
  readonly kind: string
  readonly url?: string | undefined
  readonly authorize_url?: string | undefined
  readonly token_url?: string | undefined
  readonly revoke_url?: string | undefined
  readonly client_id?: string | undefined
  readonly client_secret?: string | undefined
}

/** An authorization that a browser has begun. */
export interface OAuthAttempt {
  readonly state: string
  readonly verifier: string
  readonly redirectUri: string
}

const lifetime = z.coerce.number().positive().max(1e9).optional().catch(undefined)
const tokenResponse = z.object({
  access_token: z.string().regex(/^[\x21-\x7e]{1,16000}$/),
  refresh_token: z.string().max(16_000).optional(),
  expires_in: lifetime,
  refresh_token_expires_in: lifetime,
})

/** What an error of openid-client says about the answer. The error itself must not reach a log, because it may contain tokens. */
const refusal = z.object({
  status: z.number().optional().catch(undefined),
  error: z
    .string()
    .regex(/^\w{1,60}$/)
    .catch(''),
  error_description: z.string().catch(''),
  cause: z.object({ status: z.number() }).optional().catch(undefined),
})

export type OAuthTokens = z.infer<typeof tokenResponse>

/** Returns the address of a service and its endpoints. */
export function endpointsOf(service: OAuthService) {
  const [, preset] = Object.entries(PRESETS).find(([kind]) => kind === service.kind) ?? []
  const url = service.url ?? preset?.url
  return {
    url,
    authorize: service.authorize_url ?? `${url}${preset?.path}/authorize`,
    token: service.token_url ?? `${url}${preset?.path}/${preset?.token}`,
    revoke: service.revoke_url ?? revocationOf(service, url),
  }
}

function revocationOf(
  { kind, client_id }: OAuthService,
  url: string | undefined,
): string | undefined {
  if (kind === 'gitlab') return `${url}/oauth/revoke`
  if (kind !== 'github') return undefined
  const api = url === PRESETS.github.url ? 'https://api.github.com' : `${url}/api/v3`
  return `${api}/applications/${client_id}/token`
}

/** Begins the code flow with PKCE. Returns the attempt to remember, and the address to which the browser goes. */
export function beginAuthorization(
  service: OAuthService,
  { redirectUri, scopes }: { readonly redirectUri: string; readonly scopes: readonly string[] },
): { readonly attempt: OAuthAttempt; readonly url: string } {
  const [state, verifier] = [randomBytes(24).toString('hex'), randomBytes(32).toString('hex')]
  const query = new URLSearchParams({
    response_type: 'code',
    client_id: service.client_id ?? '',
    redirect_uri: redirectUri,
    ...(scopes.length > 0 && { scope: scopes.join(' ') }),
    state,
    code_challenge: createHash('sha256').update(verifier).digest('base64url'),
    code_challenge_method: 'S256',
  })
  const { authorize } = endpointsOf(service)
  const url = `${authorize}${authorize.includes('?') ? '&' : '?'}${query.toString()}`
  return { attempt: { state, verifier, redirectUri }, url }
}

/** Returns the grant that exchanges the code of an attempt. */
export function codeGrant({ verifier, redirectUri }: OAuthAttempt, code: string) {
  return {
    grant_type: 'authorization_code',
    code,
    code_verifier: verifier,
    redirect_uri: redirectUri,
  }
}

/** Requests tokens. Returns undefined if the service refuses the grant, and throws SERVICE_FAILED for any other failure. */
export async function requestTokens(
  service: OAuthService,
  { grant_type: type = '', ...parameters }: Readonly<Record<string, string>>,
  seconds = ANSWER_SECONDS,
): Promise<OAuthTokens | undefined> {
  const { genericGrantRequest } = await import('openid-client')
  try {
    return tokenResponse.parse(
      await asClient(service, seconds, (client) => genericGrantRequest(client, type, parameters)),
    )
  } catch (failure) {
    const { error, error_description: detail } = refusal.parse(failure)
    // GitHub has codes of its own. Gitea gives one code for a used token and for a wrong client secret.
    const isOfGrant = error === 'unauthorized_client' && !/client/.test(detail)
    if (isOfGrant || /^(invalid_grant|bad_refresh_token|bad_verification_code)$/.test(error))
      return undefined
    throw serviceFailed(endpointsOf(service).token, failure)
  }
}

/** Revokes tokens, if their service has a way to do that. Throws SERVICE_FAILED. */
export async function revokeTokens(service: OAuthService, tokens: OAuthTokens): Promise<void> {
  const { revoke: url } = endpointsOf(service)
  if (url === undefined) return
  const { tokenRevocation } = await import('openid-client')
  try {
    if (service.kind === 'github') return await revokeAtGitHub(url, service, tokens)
    // A service that revokes a refresh token should end its access tokens too (RFC 7009).
    const token = tokens.refresh_token ?? tokens.access_token
    await asClient(service, ANSWER_SECONDS, (client) => tokenRevocation(client, token))
  } catch (failure) {
    throw serviceFailed(url, failure)
  }
}

async function revokeAtGitHub(
  url: string,
  service: OAuthService,
  { access_token }: OAuthTokens,
): Promise<void> {
  const authorization = `Basic ${btoa(`${service.client_id}:${service.client_secret}`)}`
  const { ok, status, body } = await fetchFromProvider(url, {
    method: 'DELETE',
    headers: { authorization, 'content-type': 'application/json' },
    body: JSON.stringify({ access_token }),
    redirect: 'manual',
    signal: AbortSignal.timeout(ANSWER_SECONDS * 1000),
  })
  await body?.cancel()
  if (!ok) throw new Error('GitHub has refused the request', { cause: { status } })
}

/** Sends a request with the client's secret in its body, and again with HTTP Basic if the service does not take it there. */
async function asClient<T>(
  service: OAuthService,
  seconds: number,
  send: (client: Configuration) => Promise<T>,
): Promise<T> {
  const library = await import('openid-client')
  const { token, revoke } = endpointsOf(service)
  const server = {
    issuer: token,
    token_endpoint: token,
    ...(revoke && { revocation_endpoint: revoke }),
  }
  const sendWith = (method: typeof library.ClientSecretPost) => {
    const { client_id: id = '', client_secret: secret } = service
    const client = new library.Configuration(
      server,
      id,
      undefined,
      secret ? method(secret) : library.None(),
    )
    client[library.customFetch] = fetchPlainOAuth
    client.timeout = seconds
    // The administrator has chosen the scheme.
    library.allowInsecureRequests(client)
    return send(client)
  }
  return sendWith(library.ClientSecretPost).catch((failure: unknown) => {
    if (!refusesClient(failure)) throw failure
    return sendWith(library.ClientSecretBasic)
  })
}

/** Gives the library answers in the form of RFC 6749. It could not verify an ID token, and GitHub sends errors with status 200. */
const fetchPlainOAuth: CustomFetch = async (url, init) => {
  const response = await fetchFromProvider(url, init)
  const body: unknown = await response.json().catch(() => ({}))
  if (!response.ok || refusal.safeParse(body).data?.error) {
    return Response.json(body, { status: Math.max(response.status, 400) })
  }
  return Response.json({ ...tokenResponse.safeParse(body).data, token_type: 'bearer' })
}

function serviceFailed(url: string, failure: unknown): AtelierError {
  const { cause, status = cause?.status, error } = refusal.parse(failure)
  const what =
    status === undefined
      ? 'does not answer as an OAuth service'
      : `answered with status ${status} ${error}`
  return new AtelierError('SERVICE_FAILED', `${url} ${what.trim()}.`)
}
