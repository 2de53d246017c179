import { InvalidArgumentError, Option, type Command } from 'commander'
import { LOG_LEVELS } from '../../log.ts'

/** The flags that Atelier's plugins have in common. Most are those of Posit's Launcher. */
export interface PluginFlags {
  readonly pluginName: string
  readonly user?: string
  readonly minimumUid: number
  readonly serverUser?: string
  readonly enableDebugLogging?: boolean
  readonly unprivileged?: boolean
  readonly configFile?: string
  readonly jobExpiryHours: number
  readonly maxMessageSize?: number
  readonly pluginMetricsIntervalSeconds: number
  readonly logLevel: (typeof LOG_LEVELS)[number]
}

/** The help of --unit-cgroup-file, for the local plugin and for the Launcher, which passes it on. */
export const UNIT_CGROUP_FILE =
  "a copy of /proc/self/cgroup from the systemd unit for jobs (default: the Launcher's unit)"

/** Adds the common flags to a plugin's command. They include those of Posit's Launcher, so that any Launcher can start it. */
export function withPluginFlags(command: Command): Command {
  return command
    .option(
      '--user <name>',
      'the only account that may have jobs (default: all but system accounts)',
    )
    .option('--minimum-uid <n>', 'the smallest uid that is not a system account', Number, 1000)
    .option('--server-user <name>', 'the account of the nodes, which cannot have jobs')
    .option(
      '--config-file <file>',
      "the plugin's own configuration file, which the Launcher can reload",
    )
    .option('--job-expiry-hours <n>', 'how long to keep jobs that have ended', amount, 24)
    .option(
      '--plugin-metrics-interval-seconds <n>',
      'how often to report metrics; 0 means never',
      amount,
      60,
    )
    .option('--max-message-size <bytes>', 'the maximum size of a protocol message', amount)
    .option('--unprivileged [yes]', "only run jobs of the plugin's own account", yes)
    .addOption(
      new Option('--log-level <level>', 'the log level')
        .choices(LOG_LEVELS)
        .argParser(logLevel)
        .default('info'),
    )
    .option('--enable-debug-logging [yes]', 'log everything', yes)
    .option('--heartbeat-interval-seconds <n>', 'ignored: the plugin answers each heartbeat')
    .option('--launcher-config-file <file>', 'ignored')
    .option('--logging-dir <directory>', 'ignored: the log goes to standard error')
    .option('--rsandbox-path <file>', 'ignored: the plugin does not use rsandbox')
    .option('--thread-pool-size <n>', 'ignored: the plugin has one thread')
}

/** Parses a boolean as Posit's Launcher and SDKs write it: 1, true, 0 or false. Throws an InvalidArgumentError. */
function yes(value: string): boolean {
  if (/^(1|true|yes)$/i.test(value)) return true
  if (/^(0|false|no)$/i.test(value)) return false
  throw new InvalidArgumentError('Use 1 or 0.')
}

function amount(value: string): number {
  const number = Number(value)
  if (value !== '' && number >= 0 && Number.isFinite(number)) return number
  throw new InvalidArgumentError('Use a number of at least 0.')
}

/** Parses a log level, in upper or lower case. Throws an InvalidArgumentError. */
function logLevel(value: string): PluginFlags['logLevel'] {
  const level = LOG_LEVELS.find((each) => each === value.toLowerCase())
  if (level !== undefined) return level
  throw new InvalidArgumentError(`Allowed choices are ${LOG_LEVELS.join(', ')}.`)
}
