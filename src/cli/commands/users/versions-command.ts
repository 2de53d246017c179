import { Command } from 'commander'
import { z } from 'zod'
import { versionLines } from '../../../environments/language-version.ts'
import { connect, CONNECT_HELP, namedAtelier } from '../../client/connect.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { print } from '../../print.ts'

// A loose object, so that --json prints all fields of the API.
const answer = z.object({
  items: z.array(
    z.looseObject({
      id: z.string(),
      label: z.string(),
      kernel: z.boolean(),
      managed: z.boolean().optional(),
      rstudioProblem: z.string().optional(),
    }),
  ),
})

export function versionsCommand(context: CliContext): Command {
  const command = describe(withJson(withConfig(new Command('versions'))), {
    summary: 'show the available versions of Python and R',
    description:
      'Shows the versions of Python and R for sessions and jobs. The command searches this server with the account that sessions run as. In a session, or if ATELIER_ADDRESS names another server, it asks that server.',
    examples: [['atelier versions', 'as a list']],
  })
  return command
    .addHelpText('after', CONNECT_HELP)
    .action(async (options: ConfigOptions & JsonOption) => {
      if (namedAtelier(context.environment) !== undefined) {
        const client = await connect(context, options)
        const { items } = answer.parse(await client.request('GET', '/api/v1/versions'))
        return print(context, options, { text: versionLines(items), json: { items } })
      }
      const { listVersions } = await import('../../../supervisor/list-versions.ts')
      const { name, root } = context.account
      const text = await listVersions({
        config: readConfig(context, options),
        root,
        self: name,
        sudoUser: context.environment['SUDO_USER'],
        json: options.json === true,
      })
      context.stdout.write(`${text}\n`)
    })
}
