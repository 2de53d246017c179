import { randomUUID } from 'node:crypto'
import { Argument, Command } from 'commander'
import { MAIL_ADDRESS } from '../../../system/formats/mail-address.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption, withJson } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { type ConfigOptions, withConfig } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import { print } from '../../print.ts'

export function mailCommand(context: CliContext): Command {
  const test = describe(withJson(withConfig(new Command('test'))), {
    summary: 'send a test mail',
    description:
      'Sends one mail from this server with the settings of the table [mail]. Atelier need not be running.',
    examples: [
      ['atelier mail test you@example.com', 'fails with the reason if the mail server refuses it'],
    ],
  })
    .addArgument(new Argument('<address>', 'the recipient'))
    .action(async (to: string, options: ConfigOptions & JsonOption) => {
      if (!MAIL_ADDRESS.test(to))
        throw new CommandFailure('USAGE', 'Give one address, such as you@example.com.')
      const config = readConfig(context, options)
      const { sendMail } = await import('../../../deliveries/mail/smtp.ts')
      const message = {
        id: randomUUID(),
        to,
        date: new Date(),
        subject: 'Test mail of Atelier',
        text: 'The settings for mail work.',
      }
      const { problem } = await sendMail(config, message)
      if (problem !== null) throw new CommandFailure('FAILED', problem)
      print(context, options, {
        text: `${config.mail.host} has accepted a mail for ${to}. Check that it arrives.`,
        json: { to },
      })
    })
  return new Command('mail')
    .summary('test the settings for mail')
    .description('The mail that Atelier sends to users and to their readers.')
    .addCommand(test)
}
