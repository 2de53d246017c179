import { isEntra } from '../../../auth/openid/identity.ts'
import type { Config } from '../../../config.ts'
import { usesProvider } from '../../../config/tables/auth-table.ts'
import { PostgresMailStore } from '../../../database/stores/deliveries/mail-store.ts'
import { addressOf } from '../../../deliveries/mail/addresses.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { type Check, type Finding, ok, skipped, warning } from '../check.ts'

/** Finds users without a trusted address from the identity provider. */
export const mailAddresses: Check = {
  name: 'mail-addresses',
  area: 'users',
  looksAt: 'the mail addresses from the identity provider',
  isFor: ({ mail, auth }) => mail.host !== undefined && usesProvider(auth.method),
  dependsOn: ['database'],
  async run({ config, database }) {
    if (!usesProvider(config.auth.method)) return skipped('Users sign in at no identity provider.')
    const store = new PostgresMailStore({ database: await database() })
    return judgeAddresses(await store.usersWithoutAddress(config.auth.lifetime_seconds), config)
  },
}

/** Returns the finding for these users, who have no address from the provider. */
export function judgeAddresses(
  users: readonly string[],
  config: Pick<Config, 'auth' | 'mail'>,
): Finding {
  const unreachable = users.filter((user) => addressOf(user, null, config) === undefined)
  const describe = (names: readonly string[]) =>
    `The identity provider sent no trusted address for ${formatCount(names.length, 'user')}, such as ${names[0]}`
  if (unreachable.length > 0)
    return warning(`${describe(unreachable)}, so they get no mail.`, fixFor(config))
  const [first] = users
  if (first === undefined) return ok('No user lacks an address from the identity provider.')
  const message = `${describe(users)}, whose mail goes to ${addressOf(first, null, config)}.`
  // In Entra ID, a user's name often differs from the address, and a new application sends no trusted address.
  return usesEntra(config) ? warning(message, fixFor(config)) : ok(message)
}

function fixFor(config: Pick<Config, 'auth'>): string {
  const { method, openid_mail_claim: claim, oauth_service: service } = config.auth
  if (service === 'github' || service === 'gitea') return 'Set mail.domain.'
  const when = "The change applies at each user's next sign-in."
  if (method === 'saml') return `Let the provider send the attribute mail. ${when}`
  if (claim !== undefined)
    return `Let the provider send an address in the claim ${claim}, or correct auth.openid_mail_claim. ${when}`
  const fix = usesEntra(config)
    ? 'Add the optional claims email and xms_edov to the ID token'
    : 'Let the provider send the claims email and email_verified'
  return `${fix}, or name a claim that you trust in auth.openid_mail_claim. ${when}`
}

function usesEntra({ auth }: Pick<Config, 'auth'>): boolean {
  return auth.method === 'openid' && isEntra(auth.openid_issuer)
}
