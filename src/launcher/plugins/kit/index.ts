// The package exports this file as `atelier/plugin-kit`. batch-system.ts has the types.
import type { BatchSystem, PluginContext } from './batch-system.ts'
import { runBatchProcess } from './batch/process.ts'

export * from './batch-system.ts'

/**
 * Runs a plugin for a batch system on standard input and output, until the Launcher closes them or SIGTERM arrives. `args` are
 * the flags of Posit's Launcher, by default those of this process. The plugin also accepts `--user`, `--minimum-uid` and
 * `--umask`, like Atelier's own plugins. Throws for invalid flags or settings.
 */
export async function runBatchPlugin(
  create: (context: PluginContext) => BatchSystem,
  args?: readonly string[],
): Promise<void> {
  await runBatchProcess(create, args)
}
