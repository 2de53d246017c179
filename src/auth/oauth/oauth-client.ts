import { createHash, randomBytes } from 'node:crypto'
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { fetchFromProvider } from '../openid/provider-fetch.ts'

const ANSWER_MS = 10_000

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
  readonly client_id?: string | undefined
  readonly client_secret?: string | undefined
}

/** An authorization that a browser has begun. */
export interface OAuthAttempt {
  readonly state: string
  readonly verifier: string
  readonly redirectUri: string
}

const tokenAnswer = z.object({
  access_token: z.string().regex(/^[\x21-\x7e]{1,16000}$/),
  refresh_token: z.string().max(16_000).optional(),
  expires_in: z.coerce.number().positive().max(1e9).optional().catch(undefined),
})

export type OAuthTokens = z.infer<typeof tokenAnswer>

/** Returns the address of a service and its two endpoints. */
export function endpointsOf(service: OAuthService) {
  const [, preset] = Object.entries(PRESETS).find(([kind]) => kind === service.kind) ?? []
  const url = service.url ?? preset?.url
  return {
    url,
    authorize: service.authorize_url ?? `${url}${preset?.path}/authorize`,
    token: service.token_url ?? `${url}${preset?.path}/${preset?.token}`,
  }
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
  const url = `${endpointsOf(service).authorize}?${query.toString()}`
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
  grant: Readonly<Record<string, string>>,
): Promise<OAuthTokens | undefined> {
  const { client_id = '', client_secret = '' } = service
  const { token: url } = endpointsOf(service)
  const failure = (what: string) => new AtelierError('SERVICE_FAILED', `${url} ${what}.`)
  const response = await fetchFromProvider(url, {
    method: 'POST',
    headers: { accept: 'application/json' },
    body: new URLSearchParams({ ...grant, client_id, client_secret }),
    redirect: 'manual',
    signal: AbortSignal.timeout(ANSWER_MS),
  }).catch(() => Promise.reject(failure('does not answer')))
  const body: unknown = await response.json().catch(() => undefined)
  const tokens = tokenAnswer.safeParse(body).data
  if (response.ok && tokens !== undefined) return tokens
  const { error = '', error_description: detail = '' } =
    z.record(z.string(), z.coerce.string()).safeParse(body).data ?? {}
  // GitHub has codes of its own, with the status 200. Gitea gives one code for a used token and for a wrong client secret.
  const isOfGrant = error === 'unauthorized_client' && !/client/.test(detail)
  if (isOfGrant || /^(invalid_grant|bad_refresh_token|bad_verification_code)$/.test(error)) return
  throw failure(
    `answered with status ${response.status} ${/^\w{1,60}$/.exec(error)?.[0] ?? ''}`.trim(),
  )
}
