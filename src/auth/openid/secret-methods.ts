import { z } from 'zod'

/** How a client sends its secret: in the body of a request, or in its header. */
export type SecretMethod = 'client_secret_post' | 'client_secret_basic'

/**
 * Returns the methods to try, in order. The metadata lists what the provider knows, and not what it demands of this client.
 * The body comes first, because some providers do not decode the header correctly. The header is the specification's default.
 */
export function orderSecretMethods(
  supported: readonly string[] | undefined,
  lastAccepted: SecretMethod | undefined,
): readonly SecretMethod[] {
  if (!supported?.includes('client_secret_post')) return ['client_secret_basic']
  if (!supported.includes('client_secret_basic')) return ['client_secret_post']
  const methods: readonly SecretMethod[] = ['client_secret_post', 'client_secret_basic']
  return lastAccepted === 'client_secret_basic' ? methods.toReversed() : methods
}

const response = z
  .object({ status: z.unknown().optional(), error: z.unknown().optional() })
  .catch({})

/** Returns whether an error of openid-client refuses the client. The provider has then not used the code or token. */
export function refusesClient(failure: unknown): boolean {
  const { status, error } = response.parse(failure)
  return error === 'invalid_client' || (status === 401 && error !== 'invalid_grant')
}
