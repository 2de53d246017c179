import { Command } from 'commander'
import { checkApp } from '../../app-check/check-app.ts'
import { CONNECT_HELP } from '../../client/connect.ts'
import { withConfig } from '../../options/config-options.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson } from '../../describe.ts'
import { withFields } from '../../options/field-option.ts'
import { withResources } from '../../options/resource-flags.ts'
import type { Options, StartOptions } from '../../session-actions.ts'
import { withUser } from '../../options/user-option.ts'

export function appCommand(context: CliContext): Command {
  const check = describe(withUser(withJson(withConfig(new Command('check')))), {
    summary: 'start an app as a user, and name settings that are probably wrong',
    description:
      'Starts a session of the app, opens its page with styles, scripts, links and WebSocket, and removes the session again. It names probable mistakes in port, path, origin and secret, and whether others can reach the app. The exit code is 1 if it finds something.',
    examples: [
      ['atelier app check notes --user ada', 'in the default cluster'],
      [
        'atelier app check tensorboard --field logs=/srv/runs --cluster Slurm',
        'with a value, on Slurm',
      ],
    ],
  })
  withFields(withResources(check, 'session'))
    .argument('<name>', 'the name of the app, as in [apps.NAME]')
    .option('--websocket <path>', "the path of the app's WebSocket, if the check does not find it")
    .addHelpText('after', CONNECT_HELP)
    .action((name: string, options: Options & StartOptions) => checkApp(context, name, options))
  return describe(new Command('app'), {
    summary: "check the site's own apps",
    description: 'An app is a program that the configuration offers as a kind of session.',
    examples: [['atelier app check notes', 'tries the table [apps.notes]']],
  }).addCommand(check)
}
