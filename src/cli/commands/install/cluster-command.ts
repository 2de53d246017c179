import { join } from 'node:path'
import { Command, InvalidArgumentError, Option } from 'commander'
import { dataPaths, type Config } from '../../../config.ts'
import { createLog } from '../../../log.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { print } from '../../print.ts'
import { startContext } from '../../services/start-context.ts'
import { lostSecretLines } from '../../restore-texts.ts'

const MAX_NODES = 9

type Options = ConfigOptions & JsonOption
type ResetOptions = Options & { readonly yes?: boolean; readonly oldKeyFile?: string }

export function clusterCommand(context: CliContext): Command {
  const start = describe(withJson(withConfig(new Command('start'))), {
    summary: 'run a trial cluster on this machine',
    description:
      'Runs a cluster on this machine, for developers and demos: one built-in Postgres (unless you set database.url), several nodes with a Launcher each, and a load balancer. It shares the IDEs of "atelier start" and keeps its data in the subfolder cluster of your data directory; change this with --set data.directory. Stop it with Ctrl-C. Sessions keep running and are available again after the next start.',
    examples: [
      ['atelier cluster start', 'three nodes behind http://127.0.0.1:8787'],
      ['atelier cluster start --nodes 5 --set server.port=8080', 'five nodes behind another port'],
    ],
  })
    .addOption(
      new Option('--nodes <n>', `number of nodes, 1 to ${MAX_NODES}`)
        .default(3)
        .argParser((text) => nodeCount(text)),
    )
    .action(async (options: Options & { readonly nodes: number }) => {
      const { startCluster } = await import('../../../supervisor/start-cluster.ts')
      const read = () => clusterConfig(context, options)
      await startCluster(await startContext(context, options, read), options.nodes)
    })

  const reset = describe(withJson(withConfig(new Command('reset'))), {
    summary: 'detach the database from its cluster',
    description:
      'Removes the cluster\'s identity from the database: the fingerprint of its cluster key and its protocol version. The next node that starts sets both again. Use it if the cluster key is lost or must change. First stop all sessions, because nodes with another key cannot find them, then stop all nodes. With another key, all API tokens end and all users must sign in again. To reset a cluster of "atelier cluster start", name its folder as in the second example.',
    examples: [
      ['atelier cluster reset --yes', 'after you stopped all nodes'],
      ['atelier cluster reset --yes --set data.directory=/srv/try', 'the cluster in that folder'],
    ],
  })
    .option('--yes', 'confirm the reset')
    .option(
      '--old-key-file <file>',
      'the previous cluster key, to keep the refresh tokens of users',
    )
    .action((options: ResetOptions) => forgetCluster(context, options))

  return new Command('cluster')
    .summary('run a trial cluster on this machine, or reset a cluster')
    .description(
      'Commands for a trial cluster on this machine, and for the reset of any cluster. In a real cluster, each server runs one node with "atelier node". To list the nodes, use "atelier node list".',
    )
    .addCommand(start)
    .addCommand(reset)
}

function nodeCount(text: string): number {
  if (/^[1-9]$/.test(text)) return Number(text)
  throw new InvalidArgumentError(`Use a number from 1 to ${MAX_NODES}.`)
}

/** Returns the configuration with its own data directory, below that of `atelier start`, unless the command line sets one. */
function clusterConfig(context: CliContext, options: ConfigOptions): Config {
  const config = readConfig(context, options)
  if (options.set?.some((setting) => setting.trim().startsWith('data.directory'))) return config
  return {
    ...config,
    data: { directory: join(config.data.directory, 'cluster') },
    ides: { ...config.ides, directory: dataPaths(config).ides },
  }
}

async function forgetCluster(context: CliContext, options: ResetOptions): Promise<void> {
  if (!options.yes) {
    throw new CommandFailure(
      'NOT_CONFIRMED',
      `This would detach the database from its cluster. To confirm, run: ${ownCommand('cluster reset --yes')}`,
    )
  }
  const { resetCluster } = await import('../../../supervisor/reset-cluster.ts')
  const report = await resetCluster(
    {
      config: readConfig(context, options),
      log: createLog('silent', 'cluster reset'),
      root: context.account.root,
      applicationName: 'atelier cluster reset',
    },
    options.oldKeyFile,
  )
  const tokens =
    report.revokedTokens === null
      ? 'The cluster key is unchanged, so API tokens stay valid.'
      : `The cluster key has changed. Revoked: ${formatCount(report.revokedTokens, 'API token')}.`
  const text = report.reset
    ? `The database is detached from its cluster. The next node that starts sets the new one.\n${tokens}`
    : 'The database does not belong to a cluster.'
  print(context, options, {
    text: [text, ...lostSecretLines(report.lost)].join('\n'),
    json: report,
  })
}
