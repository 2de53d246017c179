import { tryConnection } from '../../../deliveries/mail/smtp.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { type Check, failed, ok, warning } from '../check.ts'

/** Signs in at the SMTP server, and sends nothing. */
export const mail: Check = {
  name: 'mail',
  area: 'users',
  looksAt: 'the SMTP server (mail.host)',
  isFor: (config) => config.mail.host !== undefined,
  async run({ config }) {
    const { host, port, domain } = config.mail
    const problem = await tryConnection(config)
    if (problem !== undefined)
      return failed(
        problem,
        'Correct the table [mail]. docs/administrators/mail.md lists the usual errors.',
      )
    if (domain === undefined && !['openid', 'saml'].includes(config.auth.method)) {
      return warning('Users get mail only if their name is an address.', 'Set mail.domain.')
    }
    if (config.routing.public_url === undefined)
      return warning('Mails have no links to Atelier.', 'Set routing.public_url.')
    return ok(
      `${host}:${port} accepts the connection. To send a mail, run: ${ownCommand('mail test')} ADDRESS`,
    )
  },
}
