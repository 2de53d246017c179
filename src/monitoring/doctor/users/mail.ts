import type { Config } from '../../../config.ts'
import { usesProvider } from '../../../config/tables/auth-table.ts'
import { tryEnvelope } from '../../../deliveries/mail/smtp.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { type Check, failed, ok, warning } from '../check.ts'

/** Offers the SMTP server a recipient at each domain, because Postfix refuses a client or sender only then. Sends no mail. */
export const mail: Check = {
  name: 'mail',
  area: 'users',
  looksAt: 'the SMTP server (mail.host)',
  isFor: (config) => config.mail.host !== undefined,
  async run({ config }) {
    const { host, port, domain, from } = config.mail
    const recipients = trialRecipients(config)
    for (const recipient of recipients) {
      const problem = await tryEnvelope(config, recipient)
      if (problem === undefined) continue
      return failed(
        problem,
        `Correct the table [mail], or let the mail server accept mail of this server from ${from} to ${recipient}. docs/administrators/mail.md lists the usual errors.`,
      )
    }
    if (domain === undefined && !usesProvider(config.auth.method)) {
      return warning('Users get mail only if their name is an address.', 'Set mail.domain.')
    }
    if (config.routing.public_url === undefined)
      return warning('Mails have no links to Atelier.', 'Set routing.public_url.')
    return ok(
      `${host}:${port} does not refuse this server or its sender. Some servers, such as Exchange, do so only after the content, so send a mail: ${ownCommand('mail test')} ADDRESS`,
    )
  },
}

/** Returns one address for each domain of users and readers. It prefers the sender's, because servers may accept anything for postmaster. */
function trialRecipients({ mail }: Pick<Config, 'mail'>): readonly string[] {
  const { from = '', domain, reader_domains } = mail
  const ownDomain = from.slice(from.indexOf('@') + 1).toLowerCase()
  const domains = [domain ?? ownDomain, ...reader_domains].map((name) => name.toLowerCase())
  return [...new Set(domains)].map((name) => (name === ownDomain ? from : `postmaster@${name}`))
}
