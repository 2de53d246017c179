import type { Config } from '../config.ts'
import {
  configNews,
  ownVariables,
  resolvedConfig,
  type StartContext,
  type Stops,
} from './start-context.ts'
import { logFile, SupervisedProcess } from './supervised-process.ts'

const LAUNCHER_STOP_MS = 5_000

/** Runs a Launcher and restarts it if it fails. `config` returns the complete current configuration. */
export function superviseLauncher(
  config: () => Config,
  { context, stops }: { readonly context: StartContext; readonly stops: Stops },
): void {
  // Without the database's URL, because the Launcher starts other users' programs.
  const reported = () => ({ ...config(), database: {} })
  const launcher = new SupervisedProcess({
    name: 'launcher',
    script: context.script,
    args: ['launcher'],
    environment: () => ({ ...ownVariables(context), ...resolvedConfig(reported()) }),
    logFile: logFile(config(), 'launcher.log'),
    onReload: context.reload,
    log: context.log,
  })
  // Sent even without changes, because plugins then reload their own configuration.
  context.live.onReload(() => launcher.send(configNews(reported())))
  stops.push(() => launcher.stop(LAUNCHER_STOP_MS))
  launcher.start()
}
