import { join } from 'node:path'
import { LiveConfig, type ReloadReport } from '../../config/live-config.ts'
import { loadConfig, type OnSecretFiles } from '../../config/load.ts'
import { configSchema } from '../../config/schema.ts'
import { SecretWatch } from '../../config/watch-secrets.ts'
import type { Config } from '../../config.ts'
import type { Log } from '../../log.ts'
import { configMessage, RELOAD_MESSAGE, RESOLVED_CONFIG } from '../../supervisor/messages.ts'
import type { CliContext } from '../context.ts'
import { configFile, type ConfigOptions } from './config-options.ts'

/** Reads the configuration. Throws ConfigError. */
export function readConfig(
  context: CliContext,
  options: ConfigOptions,
  onSecretFiles?: OnSecretFiles,
): Config {
  const resolved = context.environment[RESOLVED_CONFIG]
  if (resolved !== undefined && context.parent) return configSchema.parse(JSON.parse(resolved))
  const { account, environment } = context
  const data = environment['XDG_DATA_HOME'] || join(account.home, '.local', 'share')
  return loadConfig({
    file: configFile(context, options),
    settings: options.set ?? [],
    dataDirectory: account.root ? '/var/lib/atelier' : join(data, 'atelier'),
    onSecretFiles,
  })
}

/**
 * Returns a configuration for a long-running process, and a log that follows its log level. `onHangUp` reads the file
 * again. Below `atelier start`, it asks that process to do so, and gets the new configuration from there.
 * After `watchSecrets`, a changed file with a secret needs no signal.
 */
export function followConfig(
  context: CliContext,
  options: ConfigOptions,
  logOf: (config: Config) => Log & { level: string },
): { live: LiveConfig; log: Log; onHangUp: () => void; watchSecrets: () => void } {
  const secrets = new SecretWatch()
  const read = () => readConfig(context, options, (files) => secrets.follow(files))
  const live = new LiveConfig(read())
  const log = logOf(live.config)
  live.onChange(({ log: { level } }) => (log.level = level))
  const tell = (reports: readonly ReloadReport[]) => {
    for (const { level, text, about } of reports) log[level]({ about }, text)
  }
  context.parent?.onMessage((message) => {
    const known = configMessage.safeParse(message)
    if (known.success) tell(live.reload(() => known.data.config))
  })
  return {
    live,
    log,
    onHangUp() {
      if (context.parent) context.parent.send(RELOAD_MESSAGE)
      else tell(live.reload(read))
    },
    watchSecrets: () => secrets.start(live, tell),
  }
}
