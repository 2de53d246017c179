import { LiveConfig, type ReloadReport } from '../../config/live-config.ts'
import type { OnSecretFiles } from '../../config/load.ts'
import { SecretWatch } from '../../config/watch-secrets.ts'
import type { Config } from '../../config.ts'
import { createLog } from '../../log.ts'
import type { StartContext } from '../../supervisor/start-context.ts'
import type { CliContext } from '../context.ts'
import type { JsonOption } from '../describe.ts'
import { print } from '../print.ts'

/**
 * Returns what the commands that start and supervise processes need: output for the terminal, a configuration that
 * SIGHUP reloads with `readConfig`, and the installation of missing IDEs once the node serves. Throws ConfigError.
 */
export async function startContext(
  context: CliContext,
  options: JsonOption,
  readConfig: (onSecretFiles: OnSecretFiles) => Config,
): Promise<StartContext> {
  const secrets = new SecretWatch()
  const read = () => readConfig((files) => secrets.follow(files))
  const live = new LiveConfig(read())
  const { installMissing } = await import('../../supervisor/install-missing.ts')
  const log = createLog(terminalLevel(live.config), 'start')
  live.onChange((config) => (log.level = terminalLevel(config)))
  const say = (line: string, facts: object = {}) =>
    print(context, options, { text: line, json: { message: line, ...facts } })
  const report = (reports: readonly ReloadReport[]) => {
    for (const { text, about } of reports) say(`${text}: ${about.join('; ') || 'none'}`)
  }
  const reload = () => report(live.reload(read))
  secrets.start(live, report)
  const signal = context.stopSignal(reload)
  const { account, environment, script } = context
  const { root } = account
  const terminal = options.json ? { write: (text: string) => say(text.trimEnd()) } : context.stdout
  return {
    live,
    log,
    print: say,
    script,
    root,
    signal,
    reload,
    environment,
    self: account.name,
    onReady: (config) => installMissing({ config, log, root, environment, signal, terminal }),
  }
}

// The terminal shows only errors; the logs of the processes have the rest.
function terminalLevel({ log }: Config): 'debug' | 'error' {
  return log.level === 'debug' ? 'debug' : 'error'
}
