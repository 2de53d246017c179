import { Command } from 'commander'
import { ConfigError } from '../../../config.ts'
import type { Check } from '../../../monitoring/doctor/check.ts'
import type { Examined } from '../../../monitoring/doctor/examine.ts'
import { createLog } from '../../../log.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { configFile, withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { CommandFailure, EXIT, ExitWith } from '../../failure.ts'
import { pamProgram } from '../../plugins/login-flags.ts'
import { readPassword } from '../../read-password.ts'

interface DoctorOptions extends ConfigOptions, JsonOption {
  readonly user?: string
  readonly password?: boolean
  readonly url?: string
  readonly partition?: string
  readonly account?: string
  readonly qos?: string
  readonly only?: readonly string[]
  readonly skip?: readonly string[]
}

const MORE_HELP =
  'The manual has more help: /manual/administrators/troubleshooting.html on this server, or docs/administrators/troubleshooting.md.'

export function doctorCommand(context: CliContext): Command {
  return describe(withJson(withConfig(new Command('doctor'))), {
    summary: 'find problems on this server and show how to fix them',
    description:
      'Checks this server, its database, the other nodes of its cluster, users and their home directories, and starts each IDE once. For each problem, it says how to fix it. Atelier need not be running; checks that need it are then skipped. The command changes nothing and cleans up after itself. Run it as root if possible. Exit code 1 means that a check failed.',
    examples: [
      ['atelier doctor', 'before the first start, and whenever there is a problem'],
      ['atelier doctor --user alice', "also checks alice's account, home directory and sessions"],
      ['atelier doctor --only database cluster', 'only the checks of these areas'],
      ['atelier doctor --skip sessions --json', 'all checks but those with sessions, for programs'],
    ],
  })
    .option('--user <name>', 'the account to check, for which the doctor also starts sessions')
    .option('--password', 'also check the password of --user, from a prompt or standard input')
    .option('--url <url>', 'the URL of Atelier for browsers (default: routing.public_url)')
    .option('--partition <name>', "the partition of the job on Slurm (default: the user's)")
    .option('--account <name>', "the Slurm account that this job charges (default: the user's)")
    .option('--qos <name>', "the QOS of this job (default: the user's)")
    .option('--only <names...>', 'run only these checks or areas')
    .option('--skip <names...>', 'skip these checks or areas')
    .action((options: DoctorOptions) => runDoctor(context, options))
}

async function runDoctor(context: CliContext, options: DoctorOptions): Promise<void> {
  const { SUITE } = await import('../../../monitoring/doctor/suite.ts')
  const suite = chosen(SUITE, options)
  const examined = await examinedBy(context, options, suite)
  const { countResults, reportText } = await import('../../../monitoring/doctor/report.ts')
  const counts = countResults(examined)
  const answer = { version: context.version, ok: counts.failed === 0, counts, checks: examined }
  context.stdout.write(`${options.json ? JSON.stringify(answer) : reportText(examined)}\n`)
  if (counts.failed === 0) return
  if (!options.json) context.stdout.write(`${MORE_HELP}\n`)
  throw new ExitWith(EXIT.error)
}

async function examinedBy(
  context: CliContext,
  options: DoctorOptions,
  suite: readonly Check[],
): Promise<readonly Examined[]> {
  const { prepareContext } = await import('../../../monitoring/doctor/prepare-context.ts')
  const { runChecks } = await import('../../../monitoring/doctor/run-checks.ts')
  const config = tryConfig(context, options)
  if (config instanceof ConfigError) return [badConfiguration(config)]
  const { name: self, root } = context.account
  const caller = root ? context.environment['SUDO_USER'] : self
  const program = (name: Parameters<typeof pamProgram>[0]) => [context.execPath, pamProgram(name)]
  const prepared = prepareContext({
    config,
    configFile: configFile(context, options),
    version: context.version,
    account: context.account,
    pam: { account: program('account'), authenticate: program('authenticate') },
    user: options.user,
    caller: caller === 'root' ? undefined : caller,
    password: options.password ? await readPassword(context) : undefined,
    url: options.url,
    slurm: { partition: options.partition, account: options.account, qos: options.qos },
    log: createLog('silent', 'doctor'),
    signal: context.stopSignal(),
  })
  try {
    return await runChecks(suite, prepared, options.json ? undefined : context.stdout)
  } finally {
    await prepared.close()
  }
}

function tryConfig(context: CliContext, options: ConfigOptions) {
  try {
    return readConfig(context, options)
  } catch (error) {
    if (error instanceof ConfigError) return error
    throw error
  }
}

/** Returns the only result if the configuration is invalid, since all other checks need it. */
function badConfiguration({ problems }: ConfigError): Examined {
  return {
    name: 'configuration',
    area: 'server',
    looksAt: 'the configuration',
    result: 'failed',
    says: `${problems.join('. ')}.`,
    mend: `Correct this first; all other checks need it. To see all keys, run: ${ownCommand('config example')}`,
    milliseconds: 0,
  }
}

function chosen(suite: readonly Check[], { only, skip = [] }: DoctorOptions): readonly Check[] {
  const isNamed = (names: readonly string[]) => (check: Check) =>
    names.includes(check.name) || names.includes(check.area)
  const known = new Set(suite.flatMap(({ name, area }) => [area, name]))
  const unknown = [...(only ?? []), ...skip].find((name) => !known.has(name))
  if (unknown !== undefined) {
    throw new CommandFailure(
      'USAGE',
      `Unknown check ${unknown}. Valid names are: ${[...known].join(', ')}`,
    )
  }
  return suite
    .filter((check) => only === undefined || isNamed(only)(check))
    .filter((check) => !isNamed(skip)(check))
}
