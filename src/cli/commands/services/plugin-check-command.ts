import { resolve } from 'node:path'
import { Command } from 'commander'
import {
  type AtelierPaths,
  INSTALLATION,
  installationOf,
  NODE_PROGRAM,
} from '../../../launcher/service/job.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'

export function pluginCheckCommand(context: CliContext): Command {
  const command = describe(withJson(new Command('check')), {
    summary: 'check whether a Launcher plugin follows the protocol',
    description:
      'Starts a plugin, written in any language, like the Launcher does: with its flags, its own scratch directory, and the protocol on standard input and output. It submits, controls and watches small shell jobs and restarts the plugin. Then it reports which checks passed, which failed, what the plugin does not support, and whether it can run sessions. See docs/reference/plugins.md.',
    examples: [
      ['atelier plugin check ./my-plugin', 'with jobs of your own account'],
      ['atelier plugin check ./my-plugin --user alice', 'as root, with jobs of alice'],
      ['atelier plugin check python3 -- my_plugin.py --fast', 'a plugin with its own arguments'],
      ['atelier plugin check ./my-plugin --only restart restart-killed', 'only these two checks'],
      [
        'atelier plugin check ./my-plugin --skip suspend-resume --json',
        'all checks but one, for programs',
      ],
    ],
  })
  return command
    .argument('<plugin>', 'the program of the plugin')
    .argument('[args...]', 'arguments for the plugin, after --')
    .option('--user <name>', 'the account for the jobs (default: your own; required for root)')
    .option('--timeout <seconds>', 'how long to wait for each response', Number, 30)
    .option('--skip <checks...>', 'skip these checks')
    .option('--only <checks...>', 'run only these checks')
    .option('--config-file <file>', 'the configuration file of the plugin, passed as --config-file')
    .option('--plugin-name <name>', 'the name of the Launcher cluster', 'Check')
    .option(
      '--server-user <name>',
      'the account of the server, passed as --server-user (default for root: nobody)',
    )
    .option('--image <name>', 'the container image for all jobs, if the plugin needs one')
    .option('--node-path <file>', 'the program Node on the hosts of jobs (default: as here)')
    .option('--installation-path <directory>', 'Atelier on the hosts of jobs (default: as here)')
    .option('--verbose', 'show what the plugin writes to standard error')
    .action((plugin: string, args: string[], options: CheckOptions) =>
      runChecks(context, plugin, args, options),
    )
}

interface CheckOptions extends JsonOption {
  readonly user?: string
  readonly timeout: number
  readonly skip?: readonly string[]
  readonly only?: readonly string[]
  readonly configFile?: string
  readonly pluginName: string
  readonly serverUser?: string
  readonly image?: string
  readonly nodePath?: string
  readonly installationPath?: string
  readonly verbose?: boolean
}

async function runChecks(
  context: CliContext,
  plugin: string,
  args: readonly string[],
  options: CheckOptions,
): Promise<void> {
  const { account, environment, stderr, stdout } = context
  const { skip = [], only = [], json, configFile } = options
  const user = options.user ?? (account.root ? undefined : account.name)
  if (user === undefined) {
    throw new CommandFailure(
      'USAGE',
      'Plugins do not run jobs as root. Name an account with --user.',
    )
  }
  if (!(options.timeout > 0)) {
    throw new CommandFailure('USAGE', '--timeout must be a number of seconds.')
  }
  const { checkPlugin, SUITE } = await import('../../../launcher/conformance/suite.ts')
  const { pluginStarter } = await import('../../../launcher/conformance/running-plugin.ts')
  const { countVerdicts, sessionSupport, summaryText, verdictText } =
    await import('../../../launcher/conformance/report.ts')
  const unknown = [...skip, ...only].find((name) => !SUITE.some((check) => check.name === name))
  if (unknown !== undefined) {
    const names = SUITE.map(({ name }) => name).join(', ')
    throw new CommandFailure('USAGE', `Unknown check ${unknown}. Valid names are: ${names}`)
  }
  const verdicts = await checkPlugin({
    start: pluginStarter({
      command: plugin.includes('/') ? resolve(plugin) : plugin,
      args,
      environment,
      log: (text) => void (options.verbose && stderr.write(text)),
    }),
    user,
    timeout: options.timeout * 1000,
    flags: {
      pluginName: options.pluginName,
      serverUser: options.serverUser ?? (account.root ? 'nobody' : undefined),
      unprivileged: !account.root,
      configFile: configFile === undefined ? undefined : resolve(configFile),
      metricsIntervalSeconds: 1,
    },
    image: options.image,
    paths: placesFor(context, args, options),
    skip,
    only,
    onVerdict: (verdict) => {
      if (!json && verdict.result !== 'skipped') stdout.write(`${verdictText(verdict)}\n`)
    },
    signal: context.stopSignal(),
  })
  const counts = countVerdicts(verdicts)
  const sessions = sessionSupport(verdicts)
  const report = { plugin, user, counts, sessions, checks: verdicts }
  if (json) stdout.write(`${JSON.stringify(report)}\n`)
  else stdout.write(`\n${summaryText(verdicts)}\n${sessions ? `${sessions.message}\n` : ''}`)
  if (counts.fail > 0) {
    throw new CommandFailure(
      'PLUGIN_FAILS',
      `The plugin failed ${counts.fail === 1 ? 'one check' : `${counts.fail} checks`}.`,
    )
  }
}

/** Returns the paths that the Launcher would send to the plugin with these arguments. */
function placesFor(
  { execPath, script }: CliContext,
  args: readonly string[],
  { nodePath, installationPath }: CheckOptions,
): AtelierPaths {
  // These plugins take the paths from their own configuration.
  const isOurs = /(^| )plugin (slurm|kubernetes)( |$)/.test(args.join(' '))
  return {
    node: nodePath ?? (isOurs ? NODE_PROGRAM : execPath),
    installation: installationPath ?? (isOurs ? INSTALLATION : installationOf(script)),
  }
}
