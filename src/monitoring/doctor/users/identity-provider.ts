import { describeFailure } from '../../../auth/openid/failures.ts'
import { configuredProvider } from '../../../auth/openid/configured-provider.ts'
import { redirectUri } from '../../../auth/openid/provider.ts'
import { failed, ok, skipped, warning, type Check } from '../check.ts'
import { unreadableByNode } from './provider-files.ts'
import { checkSamlProvider } from './saml-provider.ts'

/** Checks the identity provider, and shows the redirect URI that administrators register there. */
export const identityProvider: Check = {
  name: 'identity-provider',
  area: 'users',
  looksAt: 'the provider of OpenID Connect or SAML',
  async run({ config, account, publicUrl }) {
    const { method, openid_issuer: issuer } = config.auth
    if (method === 'saml') return checkSamlProvider(config, account.root)
    if (method !== 'openid') return skipped('Users do not sign in at an identity provider.')
    try {
      await configuredProvider({ live: { config } }).check()
    } catch (error) {
      return failed(
        `Nobody can sign in at ${issuer}: ${describeFailure(error)}`,
        'Compare auth.openid_issuer with the issuer that the provider shows, and check the network between this server and the provider.',
      )
    }
    const file = config.auth.openid_client_secret_file
    const closed = account.root ? await unreadableByNode(config, [file]) : undefined
    if (closed !== undefined) return closed
    if (publicUrl === undefined) {
      return warning(
        `${issuer} responds, but the redirect URI depends on the address that each browser uses.`,
        'Set routing.public_url, and register this address with the path /sign-in at the provider.',
      )
    }
    return ok(`${issuer} responds. Its redirect URI for Atelier must be ${redirectUri(publicUrl)}`)
  },
}
