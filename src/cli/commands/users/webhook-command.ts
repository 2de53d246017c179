import type { Command } from 'commander'
import { apiCommand } from '../../api-command.ts'
import type { ConfigOptions } from '../../options/config-options.ts'
import { connect } from '../../client/connect.ts'
import type { CliContext } from '../../context.ts'
import type { JsonOption } from '../../describe.ts'
import { OwnSchedules } from '../../client/own-schedules.ts'
import { print } from '../../print.ts'
import type { UserOption } from '../../options/user-option.ts'

type Options = ConfigOptions & JsonOption & UserOption & { readonly replace?: boolean }

export function webhookSecretCommand(context: CliContext): Command {
  return apiCommand('webhook-secret', {
    summary: 'show the secret that signs your webhooks',
    description:
      'Prints the secret that signs the webhooks of your jobs, as specified by Standard Webhooks. Receivers use it to verify that a message comes from this server. Keep it secret.',
    examples: [
      ['atelier job webhook-secret', 'for the configuration of a receiver'],
      [
        'atelier job webhook-secret --replace',
        'creates a new secret; for one day, both secrets sign',
      ],
    ],
  })
    .option('--replace', 'replace the secret with a new one')
    .action(async (options: Options) => {
      const schedules = new OwnSchedules({ client: await connect(context, options) })
      const secret = await schedules.webhookSecret(options.replace === true)
      print(context, options, { text: secret, json: { secret } })
    })
}
