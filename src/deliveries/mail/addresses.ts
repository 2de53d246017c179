import type { Config } from '../../config.ts'
import { MAIL_ADDRESS } from '../../system/formats/mail-address.ts'

export const NO_MAIL = 'This server sends no mail. An administrator can set mail.host.'
export const NO_ADDRESS =
  'Atelier knows no mail address for you. An administrator can set mail.domain.'

/** Returns a user's address: that from the identity provider, the name if it is one, or the name at the site's domain. */
export function addressOf(
  user: string,
  ofProvider: string | null,
  config: Pick<Config, 'mail'>,
): string | undefined {
  const { domain = '' } = config.mail
  return [ofProvider ?? '', user, `${user}@${domain}`].find((each) => MAIL_ADDRESS.test(each))
}

/** Returns why the site sends no document to this address; undefined if it does. */
export function readerProblem(address: string, config: Pick<Config, 'mail'>): string | undefined {
  const domains = config.mail.reader_domains.map((each) => each.toLowerCase())
  if (domains.length === 0)
    return 'This server sends no documents. An administrator can set mail.reader_domains.'
  if (!MAIL_ADDRESS.test(address))
    return `“${address}” is not one plain address, such as name@${domains[0]}.`
  if (domains.some((domain) => address.toLowerCase().endsWith(`@${domain}`))) return undefined
  return `Documents may go only to addresses at ${domains.join(', ')}, and not to ${address}.`
}
