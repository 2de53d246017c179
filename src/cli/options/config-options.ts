import { existsSync } from 'node:fs'
import type { Command } from 'commander'
import type { CliContext } from '../context.ts'

/** The default path of a server's configuration file. */
const SYSTEM_CONFIG = '/etc/atelier/atelier.toml'

export interface ConfigOptions {
  readonly config?: string
  readonly set?: readonly string[]
}

/** Adds the options that select the configuration. */
export function withConfig(command: Command): Command {
  const set = (setting: string, before: readonly string[] = []) => [...before, setting]
  return command
    .option('--config <file>', `the configuration file (default: ${SYSTEM_CONFIG}, if it exists)`)
    .option(
      '--set <key=value>',
      'set a configuration key, for example server.port=8080; repeatable',
      set,
    )
}

/** Returns the path of the configuration file in use, if there is one. */
export function configFile(
  { environment }: CliContext,
  options: ConfigOptions,
): string | undefined {
  // An empty variable counts as not set.
  const named = options.config ?? (environment['ATELIER_CONFIG'] || undefined)
  return named ?? (existsSync(SYSTEM_CONFIG) ? SYSTEM_CONFIG : undefined)
}
