import { Command } from 'commander'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { startContext } from '../../services/start-context.ts'

export function startCommand(context: CliContext): Command {
  const command = describe(withJson(withConfig(new Command('start'))), {
    summary: 'run everything on this machine: database, Launcher and node',
    description:
      'Runs the built-in Postgres (unless you set database.url), the Launcher and a node on this machine, and restarts them if they fail. It prints a link that signs you in. Stop it with Ctrl-C. Sessions keep running and are available again after the next start. SIGHUP reloads the configuration.',
    examples: [
      ['atelier start', 'on http://127.0.0.1:8787, with data in your own data directory'],
      [
        'atelier start --set server.port=8080 --set data.directory=/srv/atelier',
        'a second Atelier next to the first',
      ],
      ['atelier start --config /etc/atelier/atelier.toml', 'with this configuration file'],
    ],
  })
  return command.action((options: ConfigOptions & JsonOption) => start(context, options))
}

async function start(context: CliContext, options: ConfigOptions & JsonOption): Promise<void> {
  const { startAtelier } = await import('../../../supervisor/start.ts')
  await startAtelier(
    await startContext(context, options, (onFiles) => readConfig(context, options, onFiles)),
  )
}
